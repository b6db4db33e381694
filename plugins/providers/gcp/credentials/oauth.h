/* oauth.h - asking for access tokens: token endpoints (RFC 6749, 7523, 8693) and the IAM Service Account Credentials
 * API */
#ifndef GCP_OAUTH_H
#define GCP_OAUTH_H

#include "plugins/providers/gcp/credentials/credentials.h"
#include "sdk/kit/text.h"

/* The scope of tokens. What they allow is decided by the roles of their owner. */
#define GCP_SCOPE "https://www.googleapis.com/auth/cloud-platform"
/* The scope of tokens that only serve to impersonate a service account. */
#define GCP_SCOPE_IMPERSONATION "https://www.googleapis.com/auth/iam"

/* Adds "name=value", quoted, behind an "&" unless it is the first. value NULL: nothing. */
void oauth_form_add(struct buffer *form, const char *name, const char *value);

struct oauth_request {
    const char *url;           /* checked by the caller: secrets go there */
    const char *authorization; /* header's value; NULL: none */
    const char *form;          /* NULL after a failed allocation, which is reported */
    const char *where;         /* for messages: the file that has the credentials */
    const char *hint;          /* what helps when they are refused */
};

/* Takes {"access_token", "expires_in"} into found->text and expires_ms. Failures are reported. *clock_offset_ms (may be
 * NULL, else 0 before): if the token is refused because this machine's clock is wrong, this is set to the difference,
 * and nothing is reported. */
int32_t oauth_exchange(struct memories_call *call, const struct oauth_request *request, int64_t *clock_offset_ms,
                       struct access_token *found);

/* Exchanges the token in `found` for one of a service account that its owner may impersonate. url:
 * …:generateAccessToken; delegates: [name], or NULL; lifetime_s 0: an hour. */
int32_t oauth_impersonate(struct memories_call *call, const char *url, json_object *delegates, int64_t lifetime_s,
                          const char *where, struct access_token *found);

/* "Basic …" for the client of an OAuth application; NULL without an id, or without memory (*failed). */
const char *oauth_basic(struct memories_call *call, const char *id, const char *secret, bool *failed);

/* "https://…/serviceAccounts/a@p.iam.gserviceaccount.com:generateAccessToken" -> "a@p.iam.gserviceaccount.com" */
const char *oauth_impersonated(struct memories_call *call, const char *url);

#endif
