/*
 * sources.h - the sources of access tokens, each in a file of its own
 *
 * A source puts the token into found->text, and what it knows about the owner into the other members. When it is not
 * configured, it leaves found->text NULL and returns 0. When it fails, it reports why.
 */
#ifndef AZURE_CREDENTIAL_SOURCES_H
#define AZURE_CREDENTIAL_SOURCES_H

#include "plugins/providers/azure/credentials/credentials.h"

struct azure_search {
    struct memories_call *call;
    const struct azure_settings *settings;
    const struct azure_cloud *cloud;
    enum azure_service service; /* that the token is for */
    const char *subscription;   /* the configuration's; or NULL */
};

/* An application, by the variables of Microsoft's libraries, and then by Terraform's. */
int32_t azure_credentials_from_application(const struct azure_search *search, struct access_token *found);
int32_t azure_credentials_from_az(const struct azure_search *search, struct access_token *found);
int32_t azure_credentials_from_managed_identity(const struct azure_search *search, struct access_token *found);
/* The directory in which Azure Arc's agent puts files that only permitted users can read; tests use another one. */
extern const char *azure_arc_keys;

/* ---- oauth.c: asking Microsoft Entra ID for access tokens (RFC 6749, 7523) ---- */

/* An application that proves who it is: by `secret`, or by `assertion`, a signed JWT. */
struct azure_application {
    const char *tenant, *client;
    const char *secret, *assertion; /* one of them */
    const char *where;              /* for messages: the variable or the file that has the secret */
};

/* Gets a token for the search's service. Failures are reported. *clock_offset_ms (may be NULL, else 0 before the call):
 * if this machine's clock is the reason, it gets the difference, and nothing is reported. */
int32_t azure_oauth_exchange(const struct azure_search *search, const struct azure_application *application,
                             int64_t *clock_offset_ms, struct access_token *found);

/* The URL for token requests, which is also the audience of an assertion. In the call's memory; NULL: reported. */
const char *azure_oauth_url(const struct azure_search *search, const char *tenant, const char *where);

/* The scope of tokens for the search's service: "https://management.azure.com/.default". NULL: no memory. */
const char *azure_oauth_scope(const struct azure_search *search);

/* ---- certificate.c: an application that proves who it is by a certificate and its key ---- */

/* Signs with the key in the file application->where, PEM with both or PKCS #12, and gets a token for that. password:
 * the file's, or NULL. variable: the one that names the file. Failures are reported. */
int32_t azure_certificate_exchange(const struct azure_search *search, const struct azure_application *application,
                                   const char *variable, const char *password, struct access_token *found);

#endif
