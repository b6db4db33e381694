/*
 * generation.h - one process of HAProxy, with the ports and routes that it was started with
 *
 * When ports or routes change, the next generation takes over the listeners. The former one retires: it accepts no more
 * clients, but goes on checking, following and holding for those that it has. HAProxy's own soft stop would end all
 * that.
 */
#ifndef NODE_INGRESS_GENERATION_H
#define NODE_INGRESS_GENERATION_H

#include "common/service/gateway/haproxy.h"
#include "common/service/program/scratch.h"
#include "node/ingress/configuration.h"
#include "node/ingress/pairs.h"
#include "node/ingress/placeholder.h"
#include "node/ingress/stats.h"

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
    bool is_closing, is_retired;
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

#endif
