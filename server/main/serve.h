/* serve.h - puts the server together, runs it until SIGTERM or SIGINT, and takes it apart */
#ifndef SERVER_MAIN_SERVE_H
#define SERVER_MAIN_SERVE_H

#include "common/service/http/request.h"
#include "common/service/support/problem.h"
#include "server/api/api.h"
#include "server/main/directories.h"
#include "server/main/options.h"

int serve(const struct options *options, struct problem *problem);

/* ---- guard.c: keeps a primary from beginning a store in place of one that is lost, and saves one that is being
 * lost ---- */

struct guard {
    struct api *api;
    const struct route *tables[2]; /* while the server awaits notes */
    int64_t next_rescue_ms;
};

/* Sets api->awaits_notes and api->is_replaced; and with the first, the tables. They lie in the arena. */
int guard_judge(struct guard *guard, const struct options *options, const struct finding *finding, struct arena *arena,
                struct problem *problem);

/* For daemon.tend. It ends the run when the server has to begin again, because it can have notes now. */
int64_t guard_tend(struct guard *guard);
/* Before the store is closed. */
void guard_end(struct guard *guard);

/* ---- routes.c: all that the server answers when it keeps notes ---- */

/* Without health_routes. The last one is NULL. */
extern const struct route *const route_tables[];

#endif
