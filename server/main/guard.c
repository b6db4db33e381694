/* guard.c - keeps a primary from beginning a store in place of one that is lost, see serve.h */
#include "server/main/serve.h"

#include <fcntl.h>
#include <stdio.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/product/notes.h"

#define AWAITING_PAUSE_MS 100
#define SERVING_PAUSE_MS 1000
#define RESCUE_RETRY_MS 10000

/* ---- Without notes ---- */

static int refuse(struct request *request)
{
    return problem_set(&request->problem, 503, "no_notes", API_WITHOUT_NOTES);
}

static int begin(struct request *request)
{
    const struct api *api = request->context;
    request->status = 202;
    buffer_add(&request->answer, "{}");
    return data_give_order(api->data, &request->problem);
}

/* Clients are told why, where a server without these routes would say 404. */
static int plan_routes(struct guard *guard, struct arena *arena, struct problem *problem)
{
    size_t count = 2;
    for (const struct route *const *table = route_tables; *table; table++)
        for (const struct route *route = *table; route->path; route++)
            count++;
    struct route *next = arena_take(arena, count, sizeof *next);
    if (!next)
        return problem_no_memory(problem);
    guard->tables[0] = next;
    for (const struct route *const *table = route_tables; *table; table++) {
        for (const struct route *route = *table; route->path; route++) {
            *next = *route;
            next++->answer = refuse;
        }
    }
    next[0] = (struct route){ "POST", SERVER_BEGIN_PATH, RIGHT_REPLICATE, .answer = begin };
    next[1] = (struct route){ 0 };
    return 0;
}

static bool is_first_start(const char *witness)
{
    AUTO_FD int file = open(witness, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    return file >= 0;
}

int guard_judge(struct guard *guard, const struct options *options, const struct finding *finding, struct arena *arena,
                struct problem *problem)
{
    struct api *api = guard->api;
    bool is_guarded = options->expect_notes || options->witness;
    bool may_begin = options->witness ? is_first_start(options->witness) : !is_guarded;
    /* A guarded server's snapshot may be left from a backup that was cut off. */
    api->is_replaced = finding->is_ordered || (finding->is_restored && !is_guarded);
    api->awaits_notes = !finding->has_store && !finding->is_ordered && !may_begin;
    if (!api->awaits_notes)
        return 0;
    fprintf(stderr,
            "memories-server: %s has no notes; waiting until a backup is restored, or until "
            "memories-server --begin creates an empty store\n",
            options->data);
    return plan_routes(guard, arena, problem);
}

/* ---- With notes ---- */

static void rescue(struct guard *guard)
{
    const struct api *api = guard->api;
    struct problem problem;
    bool is_new;
    if (data_rescue(api->data, api->store, &is_new, &problem)) {
        fprintf(stderr,
                "memories-server: the files of the notes are gone, and the server can't save a rescue copy "
                "of the notes: %s\n",
                problem.message);
        guard->next_rescue_ms = clock_monotonic_ms() + RESCUE_RETRY_MS;
    } else if (is_new) {
        fprintf(stderr,
                "memories-server: the files of the notes were removed or replaced; their contents are saved in "
                "%s/notes.rescued, which the server will use at its next start\n",
                api->data);
    }
}

static bool is_displaced(const struct api *api)
{
    return api->store && store_check_files(api->store, &(struct problem){ 0 });
}

int64_t guard_tend(struct guard *guard)
{
    struct api *api = guard->api;
    if (api->awaits_notes)
        return data_has_order(api->data) || data_has_store_at_rest(api->data) ? -1 : AWAITING_PAUSE_MS;
    if (is_displaced(api)) {
        if (clock_monotonic_ms() >= guard->next_rescue_ms)
            rescue(guard);
        return data_has_order(api->data) ? -1 : SERVING_PAUSE_MS;
    }
    if (data_take_order(api->data))
        api->is_replaced = true;
    return SERVING_PAUSE_MS;
}

void guard_end(struct guard *guard)
{
    if (is_displaced(guard->api))
        rescue(guard);
}
