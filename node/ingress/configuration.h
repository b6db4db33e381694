/* configuration.h - the text of HAProxy's file for a node's gateway, for its versions 2.4 to 3.0 */
#ifndef NODE_INGRESS_CONFIGURATION_H
#define NODE_INGRESS_CONFIGURATION_H

#include "common/base/buffer.h"
#include "common/service/gateway/haproxy.h"
#include "common/service/support/problem.h"
#include "node/ingress/servers.h"
#include "node/ingress/settings.h"
#include "node/ingress/stats.h"

#define CLOSING_VARIABLE "proc.closing" /* while it is true, HTTP clients are told to close */
/* While it is true, HTTP routes respond with the maintenance page. Earlier generations follow it too, since a client
 * may still have a connection to them. */
#define MAINTENANCE_VARIABLE "proc.maintenance"
/* A request that gets the page has this mark behind its termination state in the log. */
#define MAINTENANCE_MARK_VARIABLE "txn.mark"
#define MAINTENANCE_MARK "maintenance"

#define PROXIES_FILE "proxies.list" /* `trusted_proxies` of the settings */
#define INGRESS_OPEN_FILES_MIN 1024

/* What HAProxy's file is written from. */
struct haproxy_setup {
    const struct settings *settings;
    int listeners[INGRESS_PORTS_MAX]; /* of each port */
    const char *proxy_from;           /* an IP address, or NULL */
    int request_log;                  /* the descriptor that takes the records of requests */
    bool is_draining;                 /* sites offer no HTTP/2 */
    bool maps_ipv4;                   /* the listeners may be of IPv6, and have clients of IPv4 as ::ffff:… */
    unsigned long open_files;         /* that a process may have; at least INGRESS_OPEN_FILES_MIN */
};

/* The servers of a route at HAProxy's start. */
struct initial_servers {
    struct servers wanted;
    struct servers working; /* the wanted ones that get requests at once */
};

/* `initial` has an item for each route. NULL leaves the servers out. */
void ingress_write_configuration(struct buffer *text, const struct haproxy_setup *setup,
                                 const struct initial_servers *initial);

/* What follows a server's name, in the file and in the command `add server`. */
void ingress_write_server(struct buffer *text, const struct server *server);

/* A server's maxconn, which is never reached. A server without one would take no request from the queue. */
#define SERVER_REQUESTS_MAX 1000000

/* ---- answers.c: the answers that the gateway makes itself. Each tells its cause: as text, and by Proxy-Status (RFC
 * 9209) ---- */

#define ANSWER_SENDER "memories-gateway" /* Proxy-Status begins with it */
#define MAINTENANCE_CAUSE "The site is down for maintenance."

/* The beginning of a rule that gives an answer of answers.c. A condition may follow. */
#define ANSWER(status, name) "    http-request return status " #status " errorfile " name ".http"

/* Writes a file for each answer into HAProxy's directory. */
int answers_write_files(const char *directory, const struct maintenance *maintenance, struct problem *problem);

/* The lines of `global` for the maintenance page. */
void answers_write_global(struct buffer *text, const struct maintenance *maintenance);

/* The lines of `defaults` by which HAProxy gives these answers in place of its own. */
void answers_write_defaults(struct buffer *text);

/* Why the gateway has answered with this status, by a rule or after a failure. NULL if it has no such answer. */
const char *answers_find_cause(unsigned status, bool is_by_rule);

/* ---- request_log.c: a line on standard output for each request (docs/internals/gateway.md) ----
 *
 * HAProxy writes its records to a pipe, and drops them rather than wait. A thread takes many at a time, and words them.
 */

/* Each HAProxy inherits `log->to`. The caller ends it with messages_close. */
int request_log_open(struct messages *log, struct problem *problem);

/* The lines of a frontend that make it write its records to this descriptor. */
void request_log_write_rules(struct buffer *text, enum log_detail detail, int fd);

/* Adds the line for a record, which is cut up. Adds nothing for other messages of HAProxy. */
void request_log_word(char *record, struct buffer *lines);

/* ---- entry.c: the backend in which a route's requests begin: a site's policy, and the connections that are kept ----
 *
 *     "entry-N" ─┬─ a read, while the route is busy ──────> a kept connection to a target
 *                ├─ a small write, likewise (HAProxy 3) ──> a new connection to a target
 *                └─ any other, and one that failed ───────> "relay" ──> "http-N": a new connection, or the queue
 *
 * A target may close a kept connection just as a request is sent, and nobody can tell that from a crash. So only reads
 * use one, and they have one more attempt, which does not wait: a target that has died of a request does not get it
 * again after its restart.
 *
 * The relay is a socket of HAProxy to itself. If a target closes without an answer, HAProxy 2 gives 502 only for the
 * first request of a client's connection. Of others, and of all in HTTP/2, it says that they may be repeated, and
 * clients do so even with a POST. Behind the relay each request is a first one. */

/* The text of a line for each frontend that leads to an entry. It gives the PROXY header for the relay
 * "ENTRY:TIME:SERVER", with the server to which a read has gone at that time, or none. The relay adds ":again" for one
 * that it has sent back. */
#define ENTRY_HISTORY "    unique-id-format %b:%[date(0,ms)]:%[var(txn.kept)]"

/* From this version a new connection that ends without an answer always gives 502, and pools of connections have names.
 * Each of an entry's targets has to take that name from the variable. */
#define IF_WRITES_GO_DIRECTLY ".if version_atleast(3.0)\n"
#define POOL_VARIABLE "txn.pool"

/* Names a route's servers by numbers from 0. It has to be cleared before one of them is taken out. */
#define ENTRY_SERVERS_FILE "kept-%u.map"

/* The files that these sections name. */
int entry_write_files(const char *directory, const struct settings *settings, struct problem *problem);

/* For HAProxy's file: the frontend "relay", and a route's backend up to its targets. A client of HTTP/2 may have many
 * requests, so these have limits of their own. Those beyond them wait. */
void entry_write_relay(struct buffer *text, unsigned long requests_max);
void entry_write_backend(struct buffer *text, const struct ingress_route *route, const struct settings *settings,
                         unsigned long requests_max);

/* Lets reads choose among the working servers of this backend. `listed` is a digest of those that HAProxy knows. */
int entry_list_servers(const char *directory, const struct backend *backend, uint64_t *listed, struct problem *problem);

#endif
