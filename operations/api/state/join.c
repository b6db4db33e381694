/* join.c - which shared state a context and its state directory use: set, show, init, join and leave */
#include <string.h>

#include "core/base/argument.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "operations/api/state/verb.h"
#include "operations/packing/packing.h"
#include "operations/record/find.h"
#include "operations/shared/cache.h"
#include "operations/shared/secrets.h"
#include "operations/shared/shared.h"

int memories_context_set_state(memories_context *context, const char *address, const char *passphrase,
                               memories_error **error)
{
    if (context_check(context, error))
        return MEMORIES_INVALID;
    AUTO_FREE char *address_copy = address ? strdup(address) : NULL;
    char *passphrase_copy = NULL;
    if ((address && !address_copy) || (passphrase && !(passphrase_copy = strdup(passphrase))))
        return error_no_memory(error);
    shared_close(context);
    free(context->state_address);
    text_wipe(&context->state_passphrase);
    context->state_address = STEAL(address_copy);
    context->state_passphrase = passphrase_copy;
    return 0;
}

char *memories_state(memories_context *context, memories_error **error)
{
    struct state *state;
    if (verb_begin(context, 0, error) || state_of(context, &state, error))
        return NULL;
    AUTO_JSON json_object *records = find_all_records(context, error);
    if (!records)
        return NULL;
    AUTO_JSON json_object *result = json_build(JSON_TEXT("state_dir", context->state_dir),
                                               JSON_TEXT("address", state ? place_address(state->place) : NULL));
    bool failed = !result || !json_set_new_array(result, "deployments");
    json_each_while(records, record, !failed)
        failed = json_add_object(json_get(result, "deployments"), JSON_TEXT("id", record_id(record)),
                                 JSON_TEXT("name", record_name(record)),
                                 JSON_BOOL("shared", store_is_shared(find_store(context, record_id(record)))));
    return failed ? error_null(error) : json_result(result, error);
}

/* ---- Joining ---- */

static int refuse_second(const struct state *state, memories_error **error)
{
    AUTO_FREE char *joined = NULL;
    int failed = state_joined(state->context, &joined, error);
    if (failed || !joined || !strcmp(joined, place_address(state->place)))
        return failed;
    return error_with_hint(error, MEMORIES_CONFLICT, "use another --state-dir, or first run: memories state leave",
                           "the state directory %s has already joined the shared state %s", state->context->state_dir,
                           joined);
}

/* New keys would shut out the cache of a state that was there. */
static int check_former(struct state *state, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    if (!team_version(state->team) ||
        team_refresh(state->team, NULL, NULL, state_limits(state), &problem) != MEMORIES_FAILED)
        return 0;
    if (!cache_is_empty(state->directory))
        return error_move(error, STEAL(problem));
    team_rewind(state->team);
    return 0;
}

static int create(struct state *state, memories_error **error)
{
    if (check_former(state, error))
        return MEMORIES_FAILED;
    int failed = place_probe(state->place, state_limits(state), error);
    return failed ? failed : team_create(state->team, state_limits(state), error);
}

/* The probe comes second, so that nothing is written with a wrong passphrase or to a wrong address. */
static int find(struct state *state, memories_error **error)
{
    int failed = team_refresh(state->team, NULL, NULL, state_limits(state), error);
    return failed ? failed : place_probe(state->place, state_limits(state), error);
}

static int join(memories_context *context, const char *address, const char *passphrase, uint32_t flags,
                int (*get_keys)(struct state *, memories_error **), memories_error **error)
{
    memories_error *problem = NULL;
    if (verb_begin(context, flags, &problem) || argument_given(address, "address", &problem) ||
        verb_check_passphrase(passphrase, &problem))
        return error_move(error, problem);
    shared_close(context);
    struct state *state = state_open(context, address, passphrase, &problem);
    if (state && !refuse_second(state, &problem) && !get_keys(state, &problem) && !state_save(state, &problem))
        state_join(context, place_address(state->place), &problem);
    if (state && !problem)
        verb_warn_if_short(state, passphrase);
    state_close(state);
    return error_move(error, problem);
}

int memories_state_init(memories_context *context, const char *address, const char *passphrase, uint32_t flags,
                        memories_error **error)
{
    return join(context, address, passphrase, flags, create, error);
}

int memories_state_join(memories_context *context, const char *address, const char *passphrase, uint32_t flags,
                        memories_error **error)
{
    return join(context, address, passphrase, flags, find, error);
}

int memories_state_leave(memories_context *context, uint32_t flags, memories_error **error)
{
    AUTO_STATE_LOCK int lock = -1;
    int failed = verb_begin(context, flags & ~MEMORIES_ALLOW_DATA_LOSS, error);
    if (failed)
        return failed;
    shared_close(context);
    if ((failed = verb_lock_keys(context, &lock, error)) ||
        (!(flags & MEMORIES_ALLOW_DATA_LOSS) && (failed = cached_require_copies(context, error))))
        return failed;
    AUTO_FREE char *directory = text_format("%s/shared", context->state_dir);
    failed = FIRST_FAILURE(directory ? state_join(context, NULL, error) : error_no_memory(error),
                           directory_remove(directory, error), shared_secrets_remove_all(context, error));
    packing_sweep(context);
    if (!shared_is_configured(context))
        text_wipe(&context->state_passphrase);
    return failed;
}
