/* token.h - an access token with what is known of its owner, and how a client keeps it between calls */
#ifndef PLUGINS_COMMON_CLOUD_TOKEN_H
#define PLUGINS_COMMON_CLOUD_TOKEN_H

#include <json-c/json.h>
#include <openssl/types.h>

#include <memories/plugin.h>

#include "common/base/json.h"
#include "sdk/kit/plugin.h"

/* The texts are in the call's memory. Those after `source` are NULL where the credentials do not tell them. */
struct access_token {
    const char *text;          /* NULL: none was found */
    int64_t expires_ms;        /* 0: not known */
    const char *source;        /* for people: "the service account key /home/me/key.json" */
    const char *principal;     /* whose it is: an e-mail address, a user's name, or an application's client id */
    const char *project;       /* Google's: the id or the number of the one that the credentials belong to */
    const char *quota_project; /* Google's: the one that requests count for */
    const char *object;        /* Azure's: the id by which roles are assigned to the principal */
    const char *tenant;        /* Azure's: the principal's directory */
    const char *secret;        /* AWS's: the secret access key, whose id is `text` */
    const char *session;       /* AWS's: the session token */
};

/* The same with texts of its own. It begins as {0}, and the client's lock guards it. */
struct kept_token {
    char *text;
    int64_t expires_ms;
    char *source, *principal, *project, *quota_project, *object, *tenant, *secret, *session;
    struct kept_token *shared; /* see token_share; or NULL */
};

/* Lets a client share its tokens with the others of this process, also later ones, that give the same two keys: all
 * that decides which token a client finds, apart from the process's environment and files. `account` may be NULL. It
 * does nothing unless the request of `open` allows it. Only tokens whose end is known are shared, so that what is on
 * disk counts again sooner or later. 0, or MEMORIES_NO_MEMORY. */
int token_share(struct kept_token *kept, json_object *request, const char *account, int service);

/* Whether there is a token that is valid for more than `margin_ms`, and is not `refused`, which may be NULL. */
bool token_lasts(struct kept_token *kept, struct memories_call *call, int64_t margin_ms, const char *refused);

/* Keeps a token in place of the earlier one. A failure is reported, and leaves none. */
int32_t token_keep(struct kept_token *kept, struct memories_call *call, const struct access_token *token);
/* Gives a call a copy, so that another thread may renew the kept one. Failures are reported. */
int32_t token_copy(const struct kept_token *kept, struct memories_call *call, struct access_token *token);
/* Overwrites and frees the texts. */
void token_forget(struct kept_token *kept);

/* ---- jwt.c: signed statements about who one is (JSON Web Tokens, RFC 7519), which clouds take and give ---- */

enum jwt_algorithm {
    JWT_RS256, /* RSASSA-PKCS1-v1_5 with SHA-256 */
    JWT_PS256, /* RSASSA-PSS with SHA-256 */
};

/* Signs with an RSA key. Services know it by a member of the header: "kid", "x5t#S256"; key_name NULL: there is none.
 * In the call's memory; NULL when there is none. */
const char *jwt_sign(struct memories_call *call, EVP_PKEY *key, enum jwt_algorithm algorithm, const char *key_member,
                     const char *key_name, json_object *claims);

/* The claims of a token, as a new object; NULL if it is not a JWT. The signature is not checked, so use them only to
 * tell people whose token it is. */
json_object *jwt_read(struct memories_call *call, const char *token);

#endif
