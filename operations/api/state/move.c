/*
 * move.c - memories_state_push and memories_state_pull
 *
 * One write to the place decides a move: the beginning of the log, or its end. As long as it is unknown whether that
 * has happened, this machine's record has PENDING_MOVE, and nobody works on it. The move's token is in that mark and
 * in the log's audit trail, by which the next call finds out.
 *
 *     push: upload the bundles; mark the record; begin the log with a copy; remove the record
 *     pull: download keys and bundles; copy the record, with the mark; end the log; remove the mark
 */

#include "core/base/crypto.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "operations/api/export.h"
#include "operations/api/state/verb.h"
#include "operations/bundle/intake.h"
#include "operations/record/find.h"
#include "operations/record/pending.h"
#include "operations/record/record.h"
#include "operations/session/versions.h"
#include "operations/shared/bundles.h"
#include "operations/shared/cache.h"
#include "operations/shared/secrets.h"
#include "operations/shared/shared.h"

#define TOKEN_BYTES 8

struct move {
    const char *verb;
    memories_context *context;
    struct state *state;
    const char *id;
    json_object *mark; /* {"verb", "address", "token"} */
    struct hold own, shared;
    struct replica *replica; /* as last read; NULL if the place has nothing of the deployment */
};

/* ---- The mark ---- */

/* Also in the audit trail of the store that the deployment leaves. */
static int make_mark(struct move *move, struct store *from, memories_error **error)
{
    char token[2 * TOKEN_BYTES + 1];
    if (random_hex(token, sizeof token, error))
        return MEMORIES_FAILED;
    json_replace(&move->mark, json_object_new_object());
    if (json_fill(move->mark, JSON_TEXT("verb", move->verb), JSON_TEXT("address", place_address(move->state->place)),
                  JSON_TEXT("token", token)))
        return error_no_memory(error);
    return store_audit_add(from, move->id, move->verb, move->mark, error);
}

/* mark NULL: it is removed. */
static int write_mark(struct move *move, json_object *mark, memories_error **error)
{
    AUTO_JSON json_object *changes = json_object_new_object();
    if (pending_put(changes, move->own.record, PENDING_MOVE, json_ref(mark)))
        return error_no_memory(error);
    return store_deployment_update(move->own.store, move->id, move->own.lease->fence, changes, error);
}

/* Takes the lease of this machine's record, and the mark of an interrupted call that this one repeats. */
static int hold_own(struct move *move, memories_error **error)
{
    int failed = hold_begin(&move->own, move->context, move->context->store, move->id, error);
    if (failed)
        return failed;
    json_replace(&move->mark, json_ref(pending_get(move->own.record, PENDING_MOVE)));
    bool is_same = text_equals(json_get_string(move->mark, "verb"), move->verb) &&
                   text_equals(json_get_string(move->mark, "address"), place_address(move->state->place));
    return is_same ? 0 : pending_refuse_moving(move->own.record, error);
}

static int remove_own(struct move *move, memories_error **error)
{
    int failed = store_deployment_delete(move->own.store, move->id, move->own.lease->fence, error);
    hold_end(&move->own);
    return failed;
}

/* What the log's audit trail says of the mark. */
enum trace { TRACE_NONE, TRACE_LAST, TRACE_OVERTAKEN /* by another pull, or a deletion */ };

static int look(struct move *move, enum trace *trace, memories_error **error)
{
    *trace = TRACE_NONE;
    int failed = verb_read(move->state, move->id, &move->replica, error);
    if (failed || !move->replica || !move->mark)
        return failed;
    AUTO_JSON json_object *audit = store_audit_list(move->replica->store, move->id, STORE_ALL, error);
    json_each(audit, entry) {
        const char *event = json_get_string(entry, "event");
        if (json_equal(json_get(entry, "detail"), move->mark))
            *trace = TRACE_LAST;
        else if (*trace == TRACE_LAST && (text_equals(event, "pull") || text_equals(event, "deleted")))
            *trace = TRACE_OVERTAKEN;
    }
    return audit ? 0 : MEMORIES_FAILED;
}

static bool is_live(const struct move *move)
{
    return move->replica && !move->replica->has_ended;
}

/* mark: that of the copy, or NULL. */
static int copy(const struct hold *from, struct store *to, json_object *mark, json_object *files,
                memories_error **error)
{
    json_object *record = from->record;
    if (pending_put(record, record, PENDING_MOVE, json_ref(mark)))
        return error_no_memory(error);
    int failed = export_keep_references(from->store, to, record, error);
    return failed ? failed : store_deployment_copy(from->store, to, record, files, error);
}

/* ---- What can't move ---- */

/* Such work may depend on its store's key, or on other files of the state directory. */
static int refuse_unfinished(json_object *record, memories_error **error)
{
    const char *status = record_status(record);
    if (!record_is_under_way(status) && !text_equals(status, "interrupted") && !pending_get(record, PENDING_ACTION) &&
        !pending_get(record, PENDING_RESTORING))
        return 0;
    error_set(error, MEMORIES_CONFLICT, "%s has an unfinished operation", record_id(record));
    error_hint(error, "finish the operation first: memories resume %s", record_id(record));
    return MEMORIES_CONFLICT;
}

static int refuse_taken(const char *where, const char *word, memories_error **error)
{
    error_set(error, MEMORIES_CONFLICT, "%s already has a deployment %s", where, word);
    error_hint(error, "run `memories state` to see where each deployment is stored; to avoid the conflict, you can "
                      "pull a shared deployment into another state directory with --state-dir");
    return MEMORIES_CONFLICT;
}

/* ---- Push ---- */

/* Keeping a release again takes it out of the table of older versions, which is not copied. */
static int convert_releases(struct move *move, memories_error **error)
{
    AUTO_JSON json_object *release = NULL;
    int failed = store_release_find(move->own.store, move->id, STORE_LATEST_RELEASE, &release, error);
    return failed || !release
               ? failed
               : store_release_keep(move->own.store, move->id, move->own.lease->fence, release, 0, error);
}

static int begin_log(struct move *move, memories_error **error)
{
    json_object *record = move->own.record;
    const char *name = record_name(record);
    struct log other;
    if (is_live(move)) {
        error_set(error, MEMORIES_CONFLICT, "%s already has a deployment %s", place_address(move->state->place),
                  move->id);
        error_hint(error, "overwrite the shared copy with this machine's copy: memories state push %s --from-cache",
                   move->id);
        return MEMORIES_CONFLICT;
    }
    if (name && team_find(move->state->team, name, &other))
        return refuse_taken(place_address(move->state->place), name, error);
    AUTO_JSON json_object *files = shared_secrets_read(move->context, move->id, error);
    if (files && versions_add_file(files, error))
        return MEMORIES_FAILED;
    struct replica *replica = files ? replica_new(move->state, move->id, name, error) : NULL;
    if (!replica || convert_releases(move, error) || bundles_upload_all(replica, move->own.store, error))
        return MEMORIES_FAILED;
    if (!move->mark && (make_mark(move, move->own.store, error) || write_mark(move, move->mark, error)))
        return MEMORIES_FAILED;
    move->replica = replica;
    return copy(&move->own, replica->store, NULL, files, error);
}

/* After a refusal the deployment stays here, and can be worked on. */
static void give_up_push(struct move *move, int code)
{
    enum trace trace;
    if (move->mark && (code == MEMORIES_CONFLICT || code == MEMORIES_DENIED) && !look(move, &trace, NULL) &&
        trace == TRACE_NONE)
        write_mark(move, NULL, NULL);
}

static int push(struct move *move, json_object *record, bool is_shared, memories_error **error)
{
    enum trace trace;
    if (is_shared)
        return 0;
    if (text_equals(record_provider(record), UNSHARED_PROVIDER))
        return error_with_hint(error, MEMORIES_UNSUPPORTED, "docs/operating/team.md explains how to share an account",
                               "%s can't be shared: its nodes run on this machine", move->id);
    if (hold_own(move, error) || refuse_unfinished(move->own.record, error) || look(move, &trace, error))
        return MEMORIES_FAILED;
    if (trace == TRACE_NONE && begin_log(move, error)) {
        give_up_push(move, memories_error_code(*error));
        return MEMORIES_FAILED;
    }
    int failed = shared_load_secrets(move->replica->store, error); /* from now on the directory is a copy */
    return failed ? failed : remove_own(move, error);
}

/* ---- Pull ---- */

static int check_own_name(struct move *move, memories_error **error)
{
    const char *name = record_name(move->shared.record);
    AUTO_JSON json_object *other = name ? store_deployment_find(move->context->store, name, NULL) : NULL;
    return other && text_equals(record_name(other), name) ? refuse_taken(move->context->state_dir, name, error) : 0;
}

static int copy_home(struct move *move, memories_error **error)
{
    struct store *store = move->shared.store;
    if (shared_load_secrets(store, error) || bundles_fetch_all(move->replica, error) ||
        file_sync_disk(move->context->state_dir, error) || make_mark(move, store, error))
        return MEMORIES_FAILED;
    return copy(&move->shared, move->context->store, move->mark, NULL, error);
}

/* An earlier copy may be out of date. It goes only under the lease, when that call's end of the log can't arrive. */
static int end_log(struct move *move, memories_error **error)
{
    if (hold_begin(&move->shared, move->context, move->replica->store, move->id, error) ||
        (move->own.lease && remove_own(move, error)) || refuse_unfinished(move->shared.record, error) ||
        check_own_name(move, error))
        return MEMORIES_FAILED;
    struct intake *intake = intake_open(move->context->state_dir, error); /* no sweep before the record is here */
    int failed = intake ? copy_home(move, error) : MEMORIES_FAILED;
    intake_close(intake);
    return FIRST_FAILURE(failed, hold_own(move, error),
                         replica_move_out(move->replica, move->shared.lease->fence, error));
}

static int finish_pull(struct move *move, memories_error **error)
{
    return FIRST_FAILURE(shared_secrets_keep(move->context, move->id, error), write_mark(move, NULL, error));
}

/* The log stays as it is, so there is nothing that a mark would have to decide. */
static int pull_cache(struct move *move, memories_error **error)
{
    struct store *store = move->shared.store;
    struct replica *replica = store_replica(store);
    if (refuse_unfinished(move->shared.record, error) || check_own_name(move, error))
        return MEMORIES_FAILED;
    struct intake *intake = intake_open(move->context->state_dir, error);
    bool failed = !intake || shared_load_secrets(store, error) || bundles_salvage(replica, error) ||
                  file_sync_disk(move->context->state_dir, error) ||
                  copy(&move->shared, move->context->store, NULL, NULL, error);
    intake_close(intake);
    hold_end(&move->shared);
    if (failed || shared_secrets_keep(move->context, move->id, error) ||
        store_audit_add(move->context->store, move->id, "from cache", NULL, error))
        return MEMORIES_FAILED;
    state_warn(move->state, move->id,
               "the shared state at %s was not updated: if it becomes available again, other machines can "
               "still use it to change %s",
               place_address(move->state->place), move->id);
    return cache_set_aside(move->state, &replica->log, error);
}

static int pull(struct move *move, json_object *record, bool is_shared, memories_error **error)
{
    enum trace trace;
    if (!is_shared && !pending_get(record, PENDING_MOVE))
        return 0;
    if (is_shared && move->context->from_cache) {
        if (hold_begin(&move->shared, move->context, find_store(move->context, move->id), move->id, error))
            return MEMORIES_FAILED;
        if (replica_is_offline(store_replica(move->shared.store)))
            return pull_cache(move, error);
        hold_end(&move->shared);
    }
    int failed = is_shared ? 0 : hold_own(move, error);
    if (failed || (!is_shared && !move->mark) || (failed = look(move, &trace, error)))
        return failed;
    if (is_live(move))
        return end_log(move, error) ? MEMORIES_FAILED : finish_pull(move, error);
    if (move->mark && !move->replica)
        context_say(move->context, MEMORIES_EVENT_WARNING, move->id, "state",
                    "the shared state no longer records who pulled this deployment: make sure that nobody else "
                    "has also run `memories state pull` for the deployment");
    if (move->mark && (!move->replica || trace == TRACE_LAST))
        return finish_pull(move, error);
    if (move->mark && remove_own(move, error))
        return MEMORIES_FAILED;
    error_set(error, MEMORIES_NOT_FOUND, "somebody else has pulled or deleted %s in the meantime", move->id);
    error_hint(error, "see who pulled or deleted the deployment with: memories events %s", move->id);
    return MEMORIES_NOT_FOUND;
}

/* ---- The calls ---- */

static void tell_if_half_moved(const struct move *move, memories_error **error)
{
    memories_error *more = NULL;
    AUTO_JSON json_object *record = store_deployment_find(move->context->store, move->id, NULL);
    if (pending_refuse_moving(record, &more))
        error_chain(error, more);
}

/* error: never NULL; the call returns its code. */
typedef int move_fn(struct move *move, json_object *record, bool is_shared, memories_error **error);

static int carry_out(const char *verb, move_fn *work, memories_context *context, const char *id, uint32_t flags,
                     memories_error **error)
{
    memories_error *problem = NULL;
    struct state *state = verb_begin_shared(context, flags & ~MEMORIES_FROM_CACHE, &problem);
    if (state)
        context->from_cache = flags & MEMORIES_FROM_CACHE;
    AUTO_JSON json_object *record = state ? find_record(context, id, &problem) : NULL;
    struct move move = { .verb = verb, .context = context, .state = state, .id = record_id(record) };
    if (record && work(&move, record, store_is_shared(find_store(context, move.id)), &problem))
        tell_if_half_moved(&move, &problem);
    hold_end(&move.shared);
    hold_end(&move.own);
    json_object_put(move.mark);
    return error_move(error, problem);
}

int memories_state_push(memories_context *context, const char *id, uint32_t flags, memories_error **error)
{
    if (!(flags & MEMORIES_FROM_CACHE))
        return carry_out("push", push, context, id, flags, error);
    memories_error *problem = NULL;
    AUTO_JSON json_object *pulled = json_object_new_array();
    struct state *state =
        verb_begin_shared(context, flags & ~(MEMORIES_FROM_CACHE | MEMORIES_ALLOW_DATA_LOSS), &problem);
    if (state)
        cached_put_back(state, id, flags & MEMORIES_ALLOW_DATA_LOSS, pulled, &problem);
    for (size_t i = 0; i < json_count(pulled); i++) {
        memories_error *more = NULL;
        carry_out("push", push, context, json_string_at(pulled, i), 0, &more);
        error_chain(&problem, more);
    }
    return error_move(error, problem);
}

int memories_state_pull(memories_context *context, const char *id, uint32_t flags, memories_error **error)
{
    return carry_out("pull", pull, context, id, flags, error);
}
