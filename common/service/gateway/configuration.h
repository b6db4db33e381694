/* configuration.h - the text of HAProxy's files, for its versions 2.4 to 3.0 */
#ifndef COMMON_SERVICE_GATEWAY_CONFIGURATION_H
#define COMMON_SERVICE_GATEWAY_CONFIGURATION_H

#include "common/service/gateway/gateway.h"

/* HAProxy runs in the gateway's directory and finds all files there under these names, so that no path of a user's has
 * to be quoted. It looks for a key in the certificate's name with KEY_SUFFIX. */
#define TOKENS_FILE "tokens.map"
#define CERTIFICATE_FILE "certificate.pem"
#define SITE_CERTIFICATE_FILE "site-certificate.pem"
#define CLIENT_CERTIFICATE_FILE "client-certificate-%zu.pem" /* with the tunnel's index */
#define AUTHORITY_FILE "authority-%zu.pem"
#define ERROR_FILE "%d.http" /* with the status */
#define KEY_SUFFIX ".key"

#define OPEN_FILES_MIN 128

/* What the text depends on beside the settings. */
struct circumstances {
    unsigned threads;
    unsigned long open_files; /* that a process may have; at least OPEN_FILES_MIN */
    const char *hosts;        /* the text of /etc/hosts */
};

void configuration_write(struct buffer *text, const struct gateway_settings *settings,
                         const struct circumstances *circumstances);

/* policy.c: the rules of the frontend, those of another service's backend, and the file of tokens. */
void policy_write_rules(struct buffer *text, const struct gateway_settings *settings);
void policy_write_forwarding(struct buffer *text, const struct gateway_settings *settings);
/* For the backend of our own service: HAProxy warns of these rules in a frontend that begins in mode tcp. */
void policy_write_call_rates(struct buffer *text, const struct gateway_settings *settings);
void policy_write_tokens(struct buffer *text, const struct tokens *tokens);

/* The answers to HAProxy's own errors. The status is 0 behind the last one. */
int policy_error_status(size_t index);
void policy_write_error(struct buffer *text, size_t index);
/* The answer to a first request whose head is broken, too large or too slow. */
void policy_write_head_refusal(struct buffer *text);

#endif
