/* rekey.c - memories_state_rekey: the three steps that operations/log/team.h describes */
#include "core/base/error.h"
#include "operations/api/state/verb.h"
#include "operations/shared/bundles.h"

static int rekey_log(struct state *state, const char *id, memories_error **error)
{
    AUTO_HOLD struct hold hold = { 0 };
    struct replica *replica;
    int failed = verb_read(state, id, &replica, error);
    if (failed || !replica || replica->has_ended)
        return failed;
    return FIRST_FAILURE(hold_begin(&hold, state->context, replica->store, id, error), bundles_rekey(replica, error),
                         store_audit_add(replica->store, id, "rekey", NULL, error), replica_compact(replica, error));
}

/* A deployment that is busy or damaged does not keep the former key in use for the others. */
static int rekey_logs(struct state *state, memories_error **error)
{
    AUTO_FREE struct log *logs = NULL;
    size_t count = 0;
    int failed = team_logs(state->team, &logs, &count, error);
    for (size_t i = 0; i < count; i++) {
        memories_error *problem = NULL;
        int code = logs[i].end == LOG_LIVE ? rekey_log(state, logs[i].id, &problem) : 0;
        if (!failed)
            failed = code;
        error_chain(error, problem);
        if (code == MEMORIES_CANCELLED || code == MEMORIES_TRANSIENT)
            break;
    }
    return failed;
}

/* Opens the state again, and reads it with this passphrase, which the context keeps only if it fits. */
static struct state *switch_to(memories_context *context, const char *passphrase, memories_error **error)
{
    struct state *state = state_open(context, place_address(context->shared->place), passphrase, error);
    if (state && !state_refresh(state, NULL, error) &&
        !memories_context_set_state(context, context->state_address, passphrase, error))
        return context->shared = state;
    state_close(state);
    return NULL;
}

/* After an interruption only the new passphrase may fit. */
static struct state *read_with_either(struct state *state, const char *passphrase, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    int failed = state_refresh(state, NULL, &problem);
    if (!failed || (failed == MEMORIES_DENIED && (state = switch_to(state->context, passphrase, NULL))))
        return state;
    error_move(error, STEAL(problem));
    return NULL;
}

static int finish(struct state *state, const char *passphrase, memories_error **error)
{
    verb_warn_if_short(state, passphrase);
    text_wipe(&state->context->state_passphrase);
    int failed = FIRST_FAILURE(text_keep(&state->context->state_passphrase, passphrase) ? state_save(state, error)
                                                                                        : error_no_memory(error),
                               rekey_logs(state, error), team_rekey_end(state->team, state_limits(state), error));
    if (!failed)
        state_warn(state, NULL,
                   "if the shared state is lost, existing backups can only be opened with the previous passphrase: "
                   "keep that passphrase, or create new backups");
    return failed ? failed : state_save(state, error);
}

int memories_state_rekey(memories_context *context, const char *new_passphrase, uint32_t flags, memories_error **error)
{
    memories_error *problem = NULL, *more = NULL;
    struct state *state = verb_begin_shared(context, flags, &problem);
    if (!state || verb_check_passphrase(new_passphrase, &problem) ||
        !(state = read_with_either(state, new_passphrase, &problem)) ||
        team_rekey_begin(state->team, new_passphrase, state_limits(state), &problem) ||
        !finish(state, new_passphrase, &problem))
        return error_move(error, problem);
    error_set(&more, memories_error_code(problem),
              "the new passphrase is in use, but some objects are still encrypted with the previous key");
    error_hint(&more, "finish the re-encryption with the same new passphrase: memories state rekey");
    error_chain(&problem, more);
    return error_move(error, problem);
}
