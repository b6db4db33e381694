/*
 * generation.h - one process of HAProxy, with the ports and routes that it was started with
 *
 * When ports or routes change, the next generation takes over the listeners. The former one retires: it accepts no more
 * clients, but goes on checking, following and holding for those that it has. HAProxy's own soft stop would end all
 * that.
 */
#ifndef NODE_INGRESS_GENERATION_H
#define NODE_INGRESS_GENERATION_H

#include "common/base/buffer.h"
#include "common/service/gateway/haproxy.h"
#include "common/service/program/daemon.h"
#include "node/ingress/configuration.h"
#include "node/ingress/pairs.h"
#include "node/ingress/servers.h"
#include "node/ingress/stats.h"

/* ---- placeholder.c: makes HAProxy hold requests while no server works ----
 *
 * HAProxy refuses a request at once if a backend has no server, but queues it if all servers are busy. So each backend
 * has a last fallback, the placeholder, which takes one request at a time and is busy for ever: this process sends it a
 * request without an end, and is also the server that never answers it. The first real server that passes its check
 * takes the queue, and `timeout queue` limits the wait. */

/* At first all zero. */
struct placeholders {
    struct placeholder {
        int client, server; /* both ends of the request */
    } items[INGRESS_ROUTES_MAX * MODE_ENTRY];
    size_t count;
    int64_t fed_ms;
};

/* For HAProxy's file: a section that is there once, the lines in each backend, and the section behind that. */
void placeholder_write_common(struct buffer *text);
void placeholder_write_rules(struct buffer *text);
void placeholder_write_frontend(struct buffer *text, enum mode mode, unsigned id);

/* Sends the endless requests to the HAProxy that has just started in this directory with these settings. */
int placeholders_occupy(struct placeholders *placeholders, const char *directory, const struct settings *settings,
                        struct problem *problem);

/* Keeps the requests from timing out, if it is called every few seconds. Fails if one has ended. */
int placeholders_feed(struct placeholders *placeholders, struct problem *problem);

void placeholders_clear(struct placeholders *placeholders);

/* ---- generation.c ---- */

struct generation {
    struct haproxy haproxy;
    struct scratch scratch;
    int messages; /* the end of the pipe on which HAProxy's messages come */
    struct placeholders placeholders;
    struct loaded_pairs pairs;
    struct arena arena;
    struct known_route {
        struct ingress_route route; /* as route_remember leaves it */
        bool is_check_outdated;
        uint64_t listed;          /* for entry_list_servers */
    } routes[INGRESS_ROUTES_MAX]; /* at HAProxy's start */
    size_t route_count;
    unsigned https_port; /* of its sites, or 0 */
    struct stats stats;
    bool has_stats;    /* `stats` was read after the last command */
    int64_t silent_ms; /* for how long HAProxy has not answered */
    bool is_closing, is_in_maintenance, is_retired;
};

/* What all generations are to do now. */
struct desired_state {
    const struct settings *settings;
    const struct servers *wanted; /* for each route */
    const struct stats *newest;   /* of the generation that has the checks of `settings` */
    bool are_targets_held;
    bool is_closing; /* HTTP clients are told to close their connections */
};

/* `initial`: as in ingress_write_configuration. The problem has no secret; HAProxy's own messages go to the log. */
int generation_start(const char *program, const struct haproxy_setup *setup, const struct initial_servers *initial,
                     struct generation **generation, struct problem *problem);

/* Whether the process has ended, or is of no use any more. `problem` then says why. */
bool generation_has_failed(struct generation *generation, struct problem *problem);

/* Brings the generation's servers to the desired state, and reads its statistics. */
int generation_reconcile(struct generation *generation, const struct desired_state *desired, bool retires,
                         struct problem *problem);

/* The route of these settings for which a backend of the generation works now, or NULL. */
const struct ingress_route *generation_find_route(struct generation *generation, const struct backend *backend,
                                                  const struct settings *settings);

/* Kills the process. Takes NULL. */
void generation_end(struct generation *generation);

/* ---- reconcile.c: gives a backend of a running HAProxy the servers that it should have ----
 *
 * Each call compares the wanted servers with HAProxy's statistics and remembers nothing, so what has failed is done at
 * the next call. No server is ever deleted, which is not safe in HAProxy 2.6 while requests refer to it: an unused one
 * gets a new address. */

/* A server that is not `wanted` finishes its requests. A new one gets none before it has passed its check. While the
 * targets `are_held`, only fallbacks are wanted. `has_changed` becomes true if the statistics are out of date now. */
int reconcile_servers(const char *directory, const struct backend *backend, const struct servers *wanted, bool are_held,
                      bool *has_changed, struct problem *problem);

/* The same for a route's entry. It gets the wanted targets that work in the route's `checked` backend. */
int reconcile_entry(const char *directory, const struct backend *entry, const struct backend *checked,
                    const struct servers *wanted, bool are_held, bool *has_changed, struct problem *problem);

/* Whether reconcile_servers has a slot for each wanted server. If not, it leaves some out. */
bool backend_has_slots(const struct backend *backend, const struct servers *wanted);

/* For a backend whose check is not the route's any more, since HAProxy can't be given another one: its servers work
 * just while those of `model` do. */
int reconcile_health(const char *directory, const struct backend *backend, const struct backend *model,
                     bool *has_changed, struct problem *problem);

/* Does nothing unless the server is taken out, and has only streams left: HAProxy can't close these alone. */
int backend_close_streams(const char *directory, const struct backend *backend, const struct slot *slot,
                          struct problem *problem);

#endif
