/* verb.c - what the calls of memories/state.h have in common, see verb.h */
#include "operations/api/state/verb.h"

#include <errno.h>
#include <string.h>

#include "common/base/encoding.h"
#include "core/base/argument.h"
#include "core/base/error.h"

#define PASSPHRASE_BYTES_MAX 1024
#define PASSPHRASE_BYTES_SAFE 12

int verb_begin(memories_context *context, uint32_t flags, memories_error **error)
{
    context_begin_writing(context);
    if (context_check(context, error) || argument_flags(flags, 0, error))
        return MEMORIES_INVALID;
    return context_store(context, error) ? 0 : MEMORIES_FAILED;
}

struct state *verb_begin_shared(memories_context *context, uint32_t flags, memories_error **error)
{
    struct state *state = NULL;
    if (verb_begin(context, flags, error) || state_of(context, &state, error) || state)
        return state;
    error_set(error, MEMORIES_FAILED, "the state directory %s has not joined a shared state", context->state_dir);
    error_hint(error, "create a shared state with `memories state init ADDRESS`, or use `memories state join ADDRESS`");
    return NULL;
}

int verb_lock_keys(const memories_context *context, int *lock, memories_error **error)
{
    *lock = state_lock(context, true);
    if (*lock >= 0 || errno != EWOULDBLOCK)
        return 0;
    return error_with_hint(error, MEMORIES_BUSY,
                           "wait until that process has finished; `memories list` shows the operations in "
                           "progress",
                           "another process is working on a shared deployment and is using the encryption keys in %s",
                           context->state_dir);
}

int verb_check_passphrase(const char *passphrase, memories_error **error)
{
    if (text_begins_with(passphrase, ENCODING_MARK))
        return error_set(error, MEMORIES_INVALID, "the passphrase begins with a byte order mark");
    if (passphrase && *passphrase && strlen(passphrase) <= PASSPHRASE_BYTES_MAX && !strpbrk(passphrase, "\r\n"))
        return 0;
    return error_set(error, MEMORIES_INVALID, "a passphrase must be a single line of 1 to %d bytes",
                     PASSPHRASE_BYTES_MAX);
}

void verb_warn_if_short(const struct state *state, const char *passphrase)
{
    if (strlen(passphrase) < PASSPHRASE_BYTES_SAFE)
        state_warn(state, NULL,
                   "the passphrase is so short that anyone who can read %s may guess it: set a longer passphrase "
                   "with `memories state rekey`",
                   place_address(state->place));
}

int verb_read(struct state *state, const char *id, struct replica **replica, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    struct log log;
    *replica = NULL;
    int failed = state_refresh(state, id, error);
    if (failed || !team_find(state->team, id, &log) || strcmp(log.id, id) != 0)
        return failed;
    struct replica *found = replica_of(state, &log, error);
    failed = found ? replicas_read(state, &found, 1, &problem, error) : MEMORIES_FAILED;
    if (failed || memories_error_code(problem) == MEMORIES_NOT_FOUND)
        return failed;
    *replica = found;
    return error_move(error, STEAL(problem));
}
