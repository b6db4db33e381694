/* lookup.c - finds and lists shared deployments for the core, see operations/shared/shared.h */
#include <string.h>

#include "core/base/error.h"
#include "operations/shared/cache.h"
#include "operations/shared/replica.h"
#include "operations/shared/shared.h"

/* *state: NULL, or with a catalog that is fresh; or with an old one, while the place fails. */
static int open_catalog(memories_context *context, const char *wanted, struct state **state, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    int failed = state_of(context, state, error);
    if (failed || !*state)
        return failed;
    if (!state_is_fresh(*state) && !idle_is_current(*state, wanted) && !state_refresh(*state, wanted, &problem))
        cache_sweep(*state);
    if (!(*state)->away)
        return error_move(error, STEAL(problem));
    return team_version((*state)->team) ? 0 : error_move(error, error_copy((*state)->away));
}

/* The live log with this id or name, or else the one that was deleted last. */
static const struct log *find_exact(const struct log *logs, size_t count, const char *word)
{
    const struct log *deleted = NULL;
    for (size_t i = 0; *word && i < count; i++) {
        if (strcmp(logs[i].id, word) != 0 && strcmp(logs[i].name, word) != 0)
            continue;
        if (logs[i].end == LOG_LIVE)
            return &logs[i];
        deleted = &logs[i];
    }
    return deleted;
}

/* Whether the word is the beginning of an id in this machine's store. */
static bool is_own(memories_context *context, const char *word)
{
    AUTO_JSON json_object *record = store_deployment_find(context->store, word, NULL);
    return record;
}

int shared_match(memories_context *context, const char *word, json_object *ids, bool *is_exact, memories_error **error)
{
    struct state *state;
    AUTO_FREE struct log *logs = NULL;
    size_t count = 0;
    int failed = open_catalog(context, word, &state, error);
    if (failed || !state || (failed = team_logs(state->team, &logs, &count, error)))
        return failed;
    const struct log *exact = find_exact(logs, count, word);
    *is_exact = exact;
    for (size_t i = 0; i < count; i++) {
        bool is_meant = exact ? exact == &logs[i] : !strncmp(logs[i].id, word, strlen(word));
        if (is_meant && logs[i].end == LOG_LIVE && json_add_string(ids, logs[i].id))
            return error_no_memory(error);
    }
    if (state->away && !json_count(ids) && !is_own(context, word)) /* it may be newer than the catalog */
        return error_move(error, error_copy(state->away));
    if (!exact || exact->end != LOG_MOVED_OUT)
        return 0;
    error_set(error, MEMORIES_NOT_FOUND, "there is no deployment \"%s\" in the shared state any more", word);
    error_hint(error,
               "the deployment was removed with `memories state pull`; see who removed it with: memories "
               "events %s",
               exact->id);
    return MEMORIES_NOT_FOUND;
}

/* problems: an error for each replica whose cache does not serve either. */
static int read_or_fall_back(struct state *state, struct replica *const *replicas, size_t count,
                             memories_error **problems, memories_error **error)
{
    AUTO_ERROR memories_error *of_all = state->away ? error_copy(state->away) : NULL;
    if (!of_all && replicas_read(state, replicas, count, problems, &of_all) && !state_falls_back(state, of_all))
        return error_move(error, STEAL(of_all));
    for (size_t i = 0; i < count; i++) {
        AUTO_ERROR memories_error *own = STEAL(problems[i]);
        if (own || of_all)
            replica_fall_back(replicas[i], own ? own : of_all, &problems[i]);
    }
    return 0;
}

int shared_read(memories_context *context, const char *id_or_name, struct store **store, memories_error **error)
{
    struct state *state;
    AUTO_FREE struct log *logs = NULL;
    size_t count = 0;
    int failed = open_catalog(context, id_or_name, &state, error);
    if (failed || !state || (failed = team_logs(state->team, &logs, &count, error)))
        return failed;
    const struct log *log = find_exact(logs, count, id_or_name);
    if (!log)
        return 0;
    AUTO_ERROR memories_error *problem = NULL;
    struct replica *replica = replica_of(state, log, &problem);
    if (replica && !read_or_fall_back(state, &replica, 1, &problem, &problem) && !problem)
        *store = replica->store;
    return error_move(error, STEAL(problem));
}

/* ---- Lists ---- */

/* One damaged log does not hide the other deployments. */
static int add_record(json_object *records, struct replica *replica, const memories_error *problem,
                      memories_error **error)
{
    const struct log *log = &replica->log;
    if (problem) {
        AUTO_FREE char *reason = error_reason(problem);
        if (memories_error_code(problem) == MEMORIES_NOT_FOUND)
            return 0;
        state_warn(replica->state, log->id, "the state of %s can't be read: %s", log->id,
                   reason ? reason : "out of memory");
    }
    if (json_find(records, "id", log->id)) /* it is being moved in or out */
        return 0;
    if (*log->name && json_find(records, "name", log->name))
        state_warn(replica->state, log->id,
                   "on this machine, the name %s refers to a local deployment: refer to the shared deployment as %s",
                   log->name, log->id);
    AUTO_JSON json_object *found = store_deployment_list(replica->store, true, error);
    return !found ? MEMORIES_FAILED : json_add_all(records, found) ? error_no_memory(error) : 0;
}

int shared_list(memories_context *context, json_object *records, memories_error **error)
{
    struct state *state;
    AUTO_FREE struct log *logs = NULL;
    size_t count = 0, live = 0;
    int failed = open_catalog(context, NULL, &state, error);
    if (failed || !state || (failed = team_logs(state->team, &logs, &count, error)))
        return failed;
    replicas_prune(state);
    AUTO_FREE struct replica **replicas = calloc(count + 1, sizeof(struct replica *));
    AUTO_FREE memories_error **problems = calloc(count + 1, sizeof(memories_error *));
    if (!replicas || !problems)
        return error_no_memory(error);
    for (size_t i = 0; i < count; i++)
        if (logs[i].end == LOG_LIVE && !(replicas[live++] = replica_of(state, &logs[i], error)))
            return MEMORIES_FAILED;
    if (state->away && !live)
        state_warn(state, NULL, "%s can't be read, so shared deployments may be missing: %s",
                   place_address(state->place), memories_error_message(state->away));
    failed = read_or_fall_back(state, replicas, live, problems, error);
    for (size_t i = 0; i < live; i++) {
        if (!failed)
            failed = add_record(records, replicas[i], problems[i], error);
        memories_error_free(problems[i]);
    }
    return failed;
}

/* ---- New deployments ---- */

static int refuse_name(const char *name, memories_error **error)
{
    error_set(error, MEMORIES_CONFLICT, "a deployment named %s already exists", name);
    error_hint(error, "choose another --name, or update the existing deployment: memories update %s FILE", name);
    return MEMORIES_CONFLICT;
}

/* A deployment of this machine does not depend on the shared state, so only what is known counts. */
static int check_own_name(memories_context *context, const char *name, memories_error **error)
{
    struct state *state;
    struct log log;
    bool is_used = name && !open_catalog(context, NULL, &state, NULL) && state && team_find(state->team, name, &log);
    return is_used ? refuse_name(name, error) : 0;
}

/* A CI job whose address is empty or misspelt would throw the only record of its deployment away. */
static int check_unshared(const memories_context *context, memories_error **error)
{
    if (context->is_trying || context->state_address || !state_passphrase(context))
        return 0;
    error_set(error, MEMORIES_INVALID,
              "a passphrase for shared state is set, but no address is set for the shared state");
    error_hint(error, "set MEMORIES_STATE; or, for a deployment that only this machine manages, unset "
                      "MEMORIES_STATE_PASSPHRASE");
    return MEMORIES_INVALID;
}

/* A CI job that no longer finds its deployment would make a second one beside it. */
static int check_not_pulled(struct state *state, json_object *record, memories_error **error)
{
    const char *name = record_name(record);
    AUTO_FREE struct log *logs = NULL;
    size_t count = 0;
    int failed = team_logs(state->team, &logs, &count, error);
    const struct log *former = failed || !name ? NULL : find_exact(logs, count, name);
    if (!former || former->end != LOG_MOVED_OUT || text_equals(former->id, record_id(record)))
        return failed;
    error_set(error, MEMORIES_CONFLICT, "%s was pulled out of the shared state, and may still be running", name);
    error_hint(error,
               "push that deployment back into the shared state, choose another --name, or free the name: "
               "memories state forget %s",
               former->id);
    return MEMORIES_CONFLICT;
}

int shared_place_new(memories_context *context, json_object *record, struct store **store, memories_error **error)
{
    const char *name = record_name(record);
    if (text_equals(record_provider(record), UNSHARED_PROVIDER))
        return check_own_name(context, name, error);
    struct state *state;
    int failed = state_of(context, &state, error);
    if (failed || !state)
        return failed ? failed : check_unshared(context, error);
    AUTO_JSON json_object *own = name ? store_deployment_find(context->store, name, NULL) : NULL;
    if (own && (text_equals(record_name(own), name) || text_equals(record_id(own), name)))
        return refuse_name(name, error);
    AUTO_ERROR memories_error *problem = NULL;
    struct replica *replica = replica_new(state, record_id(record), name, &problem);
    if (replica && !check_not_pulled(state, record, &problem) &&
        !shared_upload_bundles(replica->store, record_config(record), &problem))
        *store = replica->store;
    return error_move(error, STEAL(problem));
}

/* ---- Work from the cache ---- */

void shared_offer_cache(struct store *store, memories_error **error)
{
    struct replica *replica = store_replica(store);
    const memories_error *trouble = replica ? replica->trouble : NULL;
    int code = memories_error_code(trouble);
    if (!trouble || !state_falls_back(replica->state, trouble) || code == MEMORIES_BUSY || code == MEMORIES_CONFLICT ||
        replica->state->context->from_cache || replica->state->context->purpose.remark)
        return;
    memories_error *more = NULL;
    error_set(&more, code, "no change was made to %s", replica->log.id);
    error_hint(&more, "if a rollback, restart, backup, start, stop or resume is urgent, add --from-cache to use "
                      "this machine's cached copy of the shared state");
    error_chain(error, more);
}

int shared_note_offline(struct store *store, memories_error **error)
{
    struct replica *replica = store_replica(store);
    if (!replica || !replica_is_offline(replica))
        return 0;
    const char *id = replica->log.id;
    replica_tell_trouble(replica);
    state_warn(replica->state, id,
               "working from the cache: no lock prevents other machines from changing %s, and they will not "
               "see this machine's changes until a command here can reach %s again",
               id, place_address(replica->state->place));
    return store_audit_add(store, id, "from cache", NULL, error);
}

/* ---- Without a request ---- */

struct store *shared_store(memories_context *context, const char *id)
{
    struct log log;
    if (!context->shared || !team_find(context->shared->team, id, &log) || log.end != LOG_LIVE)
        return NULL;
    for (struct replica *replica = context->shared->replicas; replica; replica = replica->next)
        if (!replica->is_new && !strcmp(replica->log.mark, log.mark))
            return replica->store;
    return NULL;
}

void shared_mark_notes(struct store *store, bool are_notes)
{
    struct replica *replica = store_replica(store);
    if (replica && !replica->is_holder)
        replica->writes_notes = are_notes;
}

bool shared_knows(memories_context *context, const char *id)
{
    struct log log;
    return context->shared && team_find(context->shared->team, id, &log);
}

bool shared_is_configured(const memories_context *context)
{
    AUTO_FREE char *address = NULL;
    return context->shared || state_address(context, &address, NULL) || address;
}

void shared_close(memories_context *context)
{
    state_close(STEAL(context->shared));
}
