/*
 * server_copies.c - which notes the tasks of the server have, and what may become of them
 *
 * memories-db begins no store by itself, and a task of memories-api drops no notes by itself. One order lets them do
 * both. docs/sdk/documents.md, "Data: lineage and revision", says when it may be given.
 */
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/topologies/swarmed/server/server.h"

bool copies_are_told(const struct swarm *swarm)
{
    return server_is_planned(swarm->spec) && json_get_int(swarm->spec, "revision", 0) >= REVISION_GUARD;
}

static const char *recorded_lineage(const struct swarm *swarm)
{
    return json_get_string(server_recorded(swarm->request), "lineage");
}

static bool is_as_recorded(const struct swarm *swarm, const struct server_copy *copy)
{
    return copy->lineage && text_equals(copy->lineage, recorded_lineage(swarm)) &&
           copy->revision >= json_get_int(server_recorded(swarm->request), "revision", 0);
}

/* The index of the replica that is furthest in this lineage, or in any for NULL; state->count if none has one. */
static size_t find_furthest(const struct api_state *state, const char *lineage)
{
    size_t best = state->count;
    for (size_t i = 0; i < state->count; i++) {
        const struct server_copy *copy = &state->healths[i].copy;
        if (copy->lineage && (!lineage || text_equals(copy->lineage, lineage)) &&
            (best == state->count || copy->revision > state->healths[best].copy.revision))
            best = i;
    }
    return best;
}

static bool has_written_replica(const struct api_state *state)
{
    size_t best = find_furthest(state, NULL);
    return best < state->count && state->healths[best].copy.revision > 0;
}

/* Of this lineage; NULL: of any. */
static bool has_detached(const struct api_state *state, const char *lineage)
{
    for (size_t i = 0; i < state->count; i++)
        if (state->healths[i].copy.is_detached && (!lineage || text_equals(state->healths[i].copy.lineage, lineage)))
            return true;
    return false;
}

/* ---- Status ---- */

/* A replica that is ready has just followed the primary, which therefore has at least what the replica has. */
int32_t copies_inspect(struct swarm *swarm, struct api_state *state)
{
    if (!copies_are_told(swarm))
        return MEMORIES_OK;
    size_t best = find_furthest(state, NULL);
    if (state->late || best == state->count || !is_as_recorded(swarm, &state->healths[best].copy) ||
        json_get_bool(swarm->request, "verify", false))
        return api_state_ask_database(swarm, state);
    state->database_health.copy = state->healths[best].copy;
    return MEMORIES_OK;
}

int copies_report(struct swarm *swarm, const struct api_state *state, json_object *document)
{
    if (!copies_are_told(swarm))
        return 0;
    struct server_copy primary = state->database_health.copy;
    /* It has gone back, even if not as far as the record knows, or has made up for it by other writes. */
    if (primary.lineage && has_detached(state, primary.lineage))
        primary.lineage = swarm_format(swarm, "%s-forked", primary.lineage);
    int failed = server_add_copy(document, server_database_node(swarm->spec), &primary, true);
    for (size_t i = 0; i < state->count; i++)
        if (state->healths[i].copy.lineage)
            failed |= server_add_copy(document, state->tasks[i].node->name, &state->healths[i].copy, false);
    return failed;
}

/* ---- Converge ---- */

static bool is_order_due(const struct swarm *swarm, const struct api_state *state)
{
    const struct server_copy *primary = &state->database_health.copy;
    if (server_is_ordered(swarm->request))
        return true;
    if (primary->is_absent)
        return server_may_begin(swarm->request) && !has_written_replica(state);
    /* Replicas that have missed an order have notes that were given up or replaced. */
    return !primary->is_displaced && is_as_recorded(swarm, primary) && !has_detached(state, primary->lineage) &&
           !json_get_bool(server_recorded(swarm->request), "lost", false);
}

int32_t copies_settle(struct swarm *swarm, struct api_state *state, bool *are_stuck)
{
    *are_stuck = false;
    if (!copies_are_told(swarm) || (state->count && !state->late))
        return MEMORIES_OK;
    int32_t code = api_state_ask_database(swarm, state);
    if (code || !(server_needs_person(&state->database_health) || has_detached(state, NULL)))
        return code;
    *are_stuck = !is_order_due(swarm, state);
    if (*are_stuck)
        return MEMORIES_OK;
    const char *problem;
    code = notes_give_order(swarm, &problem);
    swarm_wait_steadily(swarm,
                        state->database_health.copy.is_absent ? SERVER_DATABASE " is initializing its store"
                                                              : SERVER_API
                            " is loading the notes from " SERVER_DATABASE,
                        problem);
    return code;
}

int32_t copies_check_change(struct swarm *swarm, bool *are_needed)
{
    struct api_state state;
    *are_needed = false;
    if (!copies_are_told(swarm))
        return MEMORIES_OK;
    int32_t code = FIRST_FAILURE(api_state_read(swarm, &state), copies_settle(swarm, &state, are_needed));
    if (code || swarm->waiting || !has_written_replica(&state) || !state.late) {
        *are_needed = false;
        return code;
    }
    if (!*are_needed && state.database_health.state == SERVER_WAITING)
        swarm_wait_steadily(swarm, "waiting for " SERVER_DATABASE, state.database_health.reason);
    if (!*are_needed || !(text_equals(swarm->reason, "update") || service_restart_at(swarm, SERVER_API)))
        return MEMORIES_OK;
    return plugin_fail(swarm->call, MEMORIES_CONFLICT, SERVER_API,
                       plugin_format(swarm->call,
                                     "save the notes with: memories backup %s FILE; then restore that backup, or "
                                     "accept the loss of the notes with: memories heal %s --allow-data-loss",
                                     swarm->deployment, swarm->deployment),
                       "the tasks of " SERVER_API
                       " are not replaced, because they may hold the last copies of the notes");
}

int32_t copies_are_spare(struct swarm *swarm, bool *are_spare)
{
    struct api_state state = { 0 };
    int32_t code = api_state_ask_database(swarm, &state);
    const struct server_health *primary = &state.database_health;
    *are_spare = !code && state.database.node && primary->state == SERVER_READY && !primary->copy.is_displaced &&
                 !json_get_bool(server_recorded(swarm->request), "lost", false) &&
                 (!copies_are_told(swarm) || is_as_recorded(swarm, &primary->copy));
    return code;
}

/* ---- Backup ---- */

const struct container *copies_choose(const struct swarm *swarm, const struct api_state *state, bool has_failed)
{
    size_t best = find_furthest(state, recorded_lineage(swarm));
    if (best == state->count || !state->healths[best].copy.revision)
        return NULL;
    const struct server_copy *copy = &state->healths[best].copy;
    /* Without its task nobody knows what the volume has. A replica that has all that is on record is no worse. */
    bool is_better = state->database.node
                         ? has_failed || state->database_health.copy.is_absent || copy->is_detached
                         : is_as_recorded(swarm, copy) || json_get_bool(server_recorded(swarm->request), "lost", false);
    return is_better ? &state->tasks[best] : NULL;
}
