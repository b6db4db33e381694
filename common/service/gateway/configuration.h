/* configuration.h - the text of HAProxy's files, for its versions 2.4 to 3.0 */
#ifndef COMMON_SERVICE_GATEWAY_CONFIGURATION_H
#define COMMON_SERVICE_GATEWAY_CONFIGURATION_H

#include "common/base/buffer.h"
#include "common/service/gateway/gateway.h"
#include "common/service/support/problem.h"

/* HAProxy runs in the gateway's directory and finds all files there under these names, so that no path of a user's has
 * to be quoted. It looks for a key in the certificate's name with KEY_SUFFIX. */
#define TOKENS_FILE "tokens.map"
#define CERTIFICATE_FILE "certificate.pem"
#define SITE_CERTIFICATE_FILE "site-certificate.pem"
#define CLIENT_CERTIFICATE_FILE "client-certificate-%zu.pem" /* with the tunnel's index */
#define AUTHORITY_FILE "authority-%zu.pem"
#define ERROR_FILE "%d.http" /* with the status */
#define KEY_SUFFIX ".key"

/* Requests that have come by TLS reach their frontend through this socket. */
#define DECRYPTED_SOCKET "decrypted"
#define IS_BY_TLS "so_name -m str " DECRYPTED_SOCKET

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
/* For the backend of our own service. */
void policy_write_call_rates(struct buffer *text, const struct gateway_settings *settings);
void policy_write_tokens(struct buffer *text, const struct tokens *tokens);

/* The answers to HAProxy's own errors. The status is 0 behind the last one. */
int policy_error_status(size_t index);
void policy_write_error(struct buffer *text, size_t index);
/* The answer to a first request whose head is broken, too large or too slow. */
void policy_write_head_refusal(struct buffer *text);

/* ---- files.c: fills the gateway's directory with what HAProxy reads ---- */

#define FILES_INHERITED_MAX (2 + GATEWAY_TUNNELS_MAX) /* one for each identity */

/* Replaces what is there. No key is written to the directory. `inherited` gets descriptors that HAProxy needs, or -1;
 * the caller closes them, also after a failure. */
int files_prepare(const struct gateway_settings *settings, int inherited[FILES_INHERITED_MAX], struct problem *problem);

/* ---- refuser.c: delivers the gateway's refusal to a client that is still sending its body ----
 *
 * HAProxy 2.6 closes the connection right behind a refusal of its own, and such a client often sees nothing but that.
 * It does keep forwarding a body to a server that has answered early. The refuser is that server: a thread that answers
 * `METHOD /DIGITS` with the bytes for which these hexadecimal digits stand, and then drops what comes, for a moment.
 *
 * To a head that it can't parse, HAProxy answers with a page of HTML, whatever `errorfile` says. So such a connection
 * is passed on as it is to a second refuser, which has one answer for everything. */

#define REFUSER_SOCKET "refuser.sock"
#define HEAD_REFUSER_SOCKET "head-refuser.sock"
#define REFUSER_CONNECTIONS_MAX 32

struct refuser;

/* Listens on a socket of this name in the directory. `only_answer` may be NULL; it has to outlast the refuser. */
int refuser_start(const char *directory, const char *name, const struct buffer *only_answer, struct refuser **refuser,
                  struct problem *problem);
/* Takes NULL. */
void refuser_stop(struct refuser *refuser);

#endif
