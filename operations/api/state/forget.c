/* forget.c - memories_state_forget: drops a log that is damaged, or that of a deployment that was pulled */
#include "core/base/argument.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "operations/api/state/verb.h"
#include "operations/shared/cache.h"
#include "operations/shared/secrets.h"
#include "operations/shared/shared.h"

static int find_log(struct state *state, const char *word, struct log *log, memories_error **error)
{
    int failed = state_refresh(state, NULL, error);
    if (failed || team_find(state->team, word, log))
        return failed;
    return error_with_hint(error, MEMORIES_NOT_FOUND, "specify the deployment's name or its full id",
                           "there is no deployment \"%s\" in the shared state", word);
}

/* Reads as a new machine does: a log that is only behind this one's cache is of use to the others. */
static int require_damage(struct state *state, const struct log *log, memories_error **error)
{
    struct log_read read = { .log = *log };
    int failed = log_read(&read, 1, NULL, state_limits(state), error);
    AUTO_ERROR memories_error *problem = STEAL(read.error);
    log_reads_clear(&read, 1);
    if (failed || memories_error_code(problem) == MEMORIES_FAILED)
        return failed;
    if (problem)
        return error_move(error, STEAL(problem));
    error_set(error, MEMORIES_CONFLICT,
              "the shared state of %s is not damaged, so `state forget` does not remove its records", log->id);
    error_hint(error, "to move the deployment out of the shared state, run: memories state pull %s", log->id);
    return MEMORIES_CONFLICT;
}

/* What this machine has seen of the keys and records may be their last copy. */
static int keep_keys(struct state *state, const struct log *log, memories_error **error)
{
    struct replica *cached = replica_of(state, log, error);
    if (!cached || shared_load_secrets(cached->store, error) || shared_secrets_keep(state->context, log->id, error))
        return MEMORIES_FAILED;
    if (replica_number(cached) && cache_set_aside(state, log, error))
        return MEMORIES_FAILED;
    return file_sync_disk(state->context->state_dir, error);
}

static int forget(struct state *state, const struct log *log, memories_error **error)
{
    if (log->end != LOG_MOVED_OUT && (require_damage(state, log, error) || keep_keys(state, log, error)))
        return MEMORIES_FAILED;
    return FIRST_FAILURE(log_forget(log, state_limits(state), error), state_save(state, error));
}

int memories_state_forget(memories_context *context, const char *id, uint32_t flags, memories_error **error)
{
    memories_error *problem = NULL;
    struct log log;
    struct state *state = verb_begin_shared(context, flags, &problem);
    if (state && !argument_given(id, "id", &problem) && !find_log(state, id, &log, &problem))
        forget(state, &log, &problem);
    return error_move(error, problem);
}
