/*
 * entry.h - the backend in which a route's requests begin: a site's policy, and the connections that are kept
 *
 *     "entry-N" ─┬─ a read, while the route is busy ──────> a kept connection to a target
 *                └─ any other, and a read that failed ────> "relay" ──> "http-N": a new connection, or the queue
 *
 * A target may close a kept connection just as a request is sent, and nobody can tell that from a crash. So only reads
 * use one, and they have one more attempt, which does not wait: a target that has died of a request does not get it
 * again after its restart.
 *
 * The relay is a socket of HAProxy to itself. If a target closes without an answer, HAProxy gives 502 only for the
 * first request of a client's connection. Of others, and of all in HTTP/2, it says that they may be repeated, and
 * clients do so even with a POST. Behind the relay each request is a first one.
 */
#ifndef NODE_INGRESS_ENTRY_H
#define NODE_INGRESS_ENTRY_H

#include "common/base/buffer.h"
#include "node/ingress/stats.h"

/* The text of a line for each frontend that leads to an entry. It gives the PROXY header for the relay
 * "ENTRY:TIME:SERVER", with the server to which a read has gone at that time, or none. The relay adds ":again" for one
 * that it has sent back. */
#define ENTRY_HISTORY "    unique-id-format %b:%[date(0,ms)]:%[var(txn.kept)]"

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
