/*
 * sources.h - the sources of access tokens, each in a file of its own
 *
 * All give a token in found->text, with what else they know, or report why there is none. Those that may not be
 * configured leave found->text NULL and return 0 then.
 */
#ifndef GCP_CREDENTIAL_SOURCES_H
#define GCP_CREDENTIAL_SOURCES_H

#include <json-c/json.h>

#include "plugins/common/cloud/api/url.h"
#include "plugins/providers/gcp/credentials/credentials.h"
#include "sdk/kit/plugin.h"

struct credential_search {
    struct memories_call *call;
    const struct gcp_settings *settings;
    const char *where; /* the file, or the variable, that has the document */
    int depth;         /* of credentials within others */
};

/* Credentials of any type, as Google's files have them. */
int32_t credentials_from_document(const struct credential_search *search, json_object *document,
                                  struct access_token *found);

/* service_account.c, user.c, external.c, impersonated.c */
int32_t credentials_from_service_account(const struct credential_search *search, json_object *document,
                                         struct access_token *found);
int32_t credentials_from_user(const struct credential_search *search, json_object *document,
                              struct access_token *found);
int32_t credentials_from_external_user(const struct credential_search *search, json_object *document,
                                       struct access_token *found);
int32_t credentials_from_external_account(const struct credential_search *search, json_object *document,
                                          struct access_token *found);
int32_t credentials_from_impersonation(const struct credential_search *search, json_object *document,
                                       struct access_token *found);
/* If gcloud's configuration names a service account to impersonate, `found` is exchanged for a token of that account.
 */
int32_t credentials_impersonate(const struct credential_search *search, struct access_token *found);
/* The token of another identity provider that an external account exchanges for one of Google's: in the call's memory.
 * subject_aws.c, subject_token.c */
int32_t subject_from_aws(const struct credential_search *search, json_object *document, const char **subject);
int32_t subject_from_source(const struct credential_search *search, json_object *document, const char **subject);

/* gcloud.c, metadata.c */
int32_t credentials_from_gcloud(const struct credential_search *search, struct access_token *found);
int32_t credentials_from_metadata(const struct credential_search *search, struct access_token *found);

/* A member that a document must have; NULL: reported. */
const char *credential_member(const struct credential_search *search, json_object *document, const char *name);
/* Reports a URL of the document to which no secret may be sent. */
int32_t credential_wrong_url(const struct credential_search *search, const char *name, const char *url,
                             const char *wanted);

/* ---- oauth.c: asking for access tokens: token endpoints (RFC 6749, 7523, 8693) and the IAM Service Account
 * Credentials API ---- */

/* The scope of tokens. What they allow is decided by the roles of their owner. */
#define GCP_SCOPE "https://www.googleapis.com/auth/cloud-platform"
/* The scope of tokens that only serve to impersonate a service account. */
#define GCP_SCOPE_IMPERSONATION "https://www.googleapis.com/auth/iam"

/* Adds "name=value", quoted, behind an "&" unless it is the first. value NULL: nothing. */
void oauth_form_add(struct buffer *form, const char *name, const char *value);

struct oauth_request {
    const char *url;     /* checked by the caller: secrets go there */
    json_object *client; /* a document whose client_id and client_secret, if it has them, go into a header; or NULL */
    const char *form;    /* NULL after a failed allocation, which is reported */
    const char *where;   /* for messages: the file that has the credentials */
    const char *hint;    /* what helps when they are refused */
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

/* "https://…/serviceAccounts/a@p.iam.gserviceaccount.com:generateAccessToken" -> "a@p.iam.gserviceaccount.com" */
const char *oauth_impersonated(struct memories_call *call, const char *url);

/* ---- url.c: which places may be told a secret, or asked for one ---- */

/* Google's universe of services, unless another one is configured. */
#define GCP_UNIVERSE "googleapis.com"

/* Whether it is `service` ("sts") of that universe, over https: sts.googleapis.com, sts.us-east1.rep.googleapis.com,
 * us-east1-sts.googleapis.com, sts-NAME.p.googleapis.com. A URL with a user name in it is never one. */
bool gcp_url_is_service(const char *url, const char *service, const char *universe);

/* Whether it is exactly this host, over https. */
bool gcp_url_is_host(const char *url, const char *host);

/* Whether it is a place on this machine, or one of the addresses where clouds tell a machine about itself. */
bool gcp_url_is_metadata(const char *url);

#endif
