/* orphans.c - objects of a deployment that are not on record, see orphans.h */
#include "operations/realize/orphans.h"

#include <string.h>

#include "common/base/buffer.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/converge/run.h"
#include "operations/session/cancel.h"
#include "operations/session/discover.h"
#include "operations/session/events.h"
#include "operations/session/options.h"
#include "operations/session/recording.h"
#include "operations/session/resources.h"
#include "operations/session/wait.h"

/* The pause between two looks for objects that are in doubt. */
#define LOOK_MS 2000
/* A cloud may still list objects for a moment after they were deleted. */
#define LAST_LOOKS_MAX 5
/* Tags contain at least this many characters of a token. */
#define TOKEN_LENGTH_MIN 8

/* ---- What is an orphan ---- */

/* Whether both are the same object. The time when its outputs were noted does not matter. */
static bool same_outputs(json_object *recorded, json_object *found)
{
    bool same = recorded && found;
    json_each_member(found, name, value)
        same = same && (!strcmp(name, "created_ms") || json_equal(json_get(recorded, name), value));
    return same;
}

/* Marks may hold the beginning of a token only. */
static bool same_token(const char *token, const char *mark)
{
    return token && mark && strlen(mark) >= TOKEN_LENGTH_MIN && !strncmp(token, mark, strlen(mark));
}

/* Whether the object is on record. A recorded resource that is still in doubt is looked for by its own token. */
static bool is_recorded(json_object *recorded, json_object *found)
{
    json_object *resource = json_get(recorded, json_get_string(found, "key")), *outputs = resource_outputs(resource);
    const char *mark = json_get_string(found, "token");
    if (outputs)
        return same_outputs(outputs, json_get(found, "outputs"));
    return resource && (!mark || same_token(resource_token(resource), mark));
}

static json_object *doubt_about(json_object *doubts, json_object *found)
{
    json_each(doubts, doubt)
        if (!strcmp(json_get_string(doubt, "key"), json_get_string(found, "key")) &&
            same_token(json_get_string(doubt, "token"), json_get_string(found, "token")))
            return doubt;
    return NULL;
}

struct search {
    struct session *session;
    json_object *recorded;
    json_object *doubts;  /* the list of store_doubt_list */
    bool only_doubts;     /* all other objects are in use */
    json_object *orphans; /* the objects that were found */
    json_object *settled; /* those of `doubts` that are resolved */
};

static bool is_orphan(const struct search *search, json_object *known, json_object *found, json_object *doubt)
{
    if (!search->only_doubts)
        return !is_recorded(known, found);
    json_object *recorded = json_get(known, json_get_string(found, "key"));
    return doubt && !(recorded && same_token(json_get_string(recorded, "token"), json_get_string(found, "token")));
}

/* A free key such as "network (stray 1)". Its form is part of the store's format: by it an object is found that has got
 * one before (*is_known). NULL then, or without memory. */
static char *key_of_orphan(json_object *known, json_object *found, bool *is_known)
{
    for (size_t number = 1;; number++) {
        AUTO_FREE char *key = text_format("%s (stray %zu)", json_get_string(found, "key"), number);
        json_object *other = key ? json_get(known, key) : NULL;
        *is_known = other && same_outputs(json_get(other, "outputs"), json_get(found, "outputs"));
        if (!other || *is_known)
            return *is_known ? NULL : STEAL(key);
    }
}

/* Adds an object. It is deleted before everything on record, because it may be inside of that, such as an instance in a
 * subnet. While the deployment runs, it does not count as a node, because the other nodes would first have to release
 * it. */
static int add_orphan(const struct search *search, json_object *known, json_object *found)
{
    /* Some providers find an object by its key alone. While the deployment runs, a new object may need that key. */
    const char *own_key = json_get_string(found, "key");
    bool keeps_key = !search->only_doubts && !json_get(known, own_key);

    bool is_known;
    AUTO_FREE char *free_key = key_of_orphan(known, found, &is_known);
    if (!free_key)
        return is_known ? 0 : MEMORIES_NO_MEMORY;

    const char *key = keeps_key ? own_key : free_key;
    json_object *orphan = json_add_new_object(search->orphans);
    return json_set_new(orphan, "depends_on", json_names(search->recorded, "key")) ||
           json_set_string(orphan, "key", key) || json_set_string(orphan, "type", json_get_string(found, "type")) ||
           json_set_string(orphan, "node", search->only_doubts ? NULL : json_get_string(found, "node")) ||
           json_set_string(orphan, "state", json_get_string(found, "state")) ||
           json_set(orphan, "inputs", json_object_new_object()) ||
           json_set(orphan, "outputs", json_ref(json_get(found, "outputs"))) || json_set(known, key, json_ref(orphan));
}

static bool is_whole(json_object *found)
{
    return json_get_string(found, "state") && json_get_string(found, "key") && json_get_string(found, "type") &&
           json_get(found, "outputs");
}

static int sort_out(struct search *search, json_object *resources)
{
    AUTO_JSON json_object *known = json_index(search->recorded, "key");
    int failed = known ? 0 : MEMORIES_NO_MEMORY;
    json_each_while(resources, found, !failed) {
        if (!json_says(found, "deployment", search->session->id) || !is_whole(found))
            continue;
        json_object *doubt = doubt_about(search->doubts, found);
        if (doubt)
            failed = json_add(search->settled, json_ref(doubt));
        if (!failed && is_orphan(search, known, found, doubt))
            failed = add_orphan(search, known, found);
    }
    return failed;
}

/* ---- Looking ---- */

static void search_clear(struct search *search)
{
    json_object_put(search->recorded);
    json_object_put(search->doubts);
    json_object_put(search->orphans);
    json_object_put(search->settled);
}

/* Whether the account may not list objects. Trying again does not help, and everything on record can be deleted all the
 * same. */
static bool may_not_list(const memories_error *error)
{
    int code = memories_error_code(error);
    return code == MEMORIES_DENIED || code == MEMORIES_UNSUPPORTED;
}

/* The objects with the deployment's tags. If the provider can't tell, *found stays NULL, and there is a warning. */
static int ask_provider(struct session *session, json_object **found, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    *found = provider_discover(session->provider, session->instance, &session->environment, NULL, &problem);
    if (*found)
        return 0;
    if (!may_not_list(problem)) {
        error_hint(&problem, "run the command again to repeat the search for leftover resources of %s", session->id);
        return error_move(error, STEAL(problem));
    }
    AUTO_FREE char *text = text_format("can't check whether %s has resources that are not recorded: %s", session->id,
                                       memories_error_message(problem));
    session_say(session, MEMORIES_EVENT_WARNING, NULL, text ? text : memories_error_message(problem));
    return 0;
}

/* What was given up and is found again has gone on record, and is deleted after all. */
static int drop_remains(struct session *session, json_object *orphans, memories_error **error)
{
    json_object *forgotten = pending_get(session->record, PENDING_FORGOTTEN);
    AUTO_JSON json_object *left = json_object_new_array();
    json_each(forgotten, entry) {
        bool is_found = false;
        json_each_while(orphans, orphan, !is_found)
            is_found = json_says(entry, "type", json_get_string(orphan, "type")) &&
                       same_outputs(json_get(entry, "outputs"), json_get(orphan, "outputs"));
        if (!is_found && json_add(left, json_ref(entry)))
            return error_no_memory(error);
    }
    if (json_count(left) == json_count(forgotten))
        return 0;
    return session_set_pending(session, PENDING_FORGOTTEN, json_count(left) ? STEAL(left) : NULL, error);
}

/* Looks once, and records what it finds. The caller has to call search_clear, also after an error. */
static int look(struct search *search, memories_error **error)
{
    struct session *session = search->session;
    AUTO_JSON json_object *answer = NULL;
    session_mark_stale(session);                        /* objects that were hidden a moment ago may be shown now */
    search->recorded = session_refresh(session, error); /* this also ends the doubts about everything that is seen */
    search->doubts = search->recorded ? store_doubt_list(session->store, session->id, error) : NULL;
    if (!search->doubts)
        return MEMORIES_FAILED;
    search->orphans = json_object_new_array();
    search->settled = json_object_new_array();
    int failed = ask_provider(session, &answer, error);
    if (!failed && sort_out(search, json_get_array(answer, "resources")))
        failed = error_no_memory(error);
    if (!failed && json_count(search->orphans))
        failed = store_resource_adopt(session->store, session->id, session->lease->fence, search->orphans, error);
    return FIRST_FAILURE(failed, drop_remains(session, search->orphans, error),
                         store_doubt_end(session->store, session->id, session->lease->fence, search->settled, error));
}

/* ---- Doubts ---- */

/* Ends the doubts that were too old at `looked_at_ms`. *left_ms: how long an object may still be hidden; 0: none is. */
static int end_old_doubts(struct session *session, int64_t looked_at_ms, int64_t *left_ms, char **keys,
                          memories_error **error)
{
    AUTO_JSON json_object *doubts = store_doubt_list(session->store, session->id, error);
    AUTO_JSON json_object *old = json_object_new_array();
    struct buffer text = { 0 };
    *left_ms = 0;
    json_each_while(doubts, doubt, old) {
        int64_t until_ms = json_get_int(doubt, "at_ms", 0) + session_consistent_after_ms(session);
        if (until_ms <= looked_at_ms && json_add(old, json_ref(doubt)))
            return error_no_memory(error);
        if (until_ms <= looked_at_ms)
            continue;
        buffer_printf(&text, "%s%s", *left_ms ? ", " : "", json_get_string(doubt, "key"));
        *left_ms = until_ms - looked_at_ms > *left_ms ? until_ms - looked_at_ms : *left_ms;
    }
    *keys = buffer_take(&text);
    if (!doubts)
        return MEMORIES_FAILED;
    return old ? store_doubt_end(session->store, session->id, session->lease->fence, old, error)
               : error_no_memory(error);
}

/* ---- Removing what is on record while something is in doubt ---- */

/* The resource with this key: as recorded, or else as wanted. */
static json_object *resource_called(json_object *recorded, json_object *wanted, const char *key)
{
    json_object *known = json_get(recorded, key);
    return known ? known : json_get(wanted, key);
}

/* Adds to {key: true} everything that a resource depends on, directly or through others. */
static int hold_below(json_object *held, json_object *recorded, json_object *wanted, json_object *resource)
{
    int failed = 0;
    json_each_string_while(resource_dependencies(resource), key, !failed) {
        json_object *below = json_get(held, key) ? NULL : resource_called(recorded, wanted, key);
        if (below)
            failed = json_set_bool(held, key, true) || hold_below(held, recorded, wanted, below);
    }
    return failed;
}

/* It is unknown what the object depended on. It can be everything except nodes. */
static int hold_all_but_nodes(json_object *held, json_object *recorded)
{
    int failed = 0;
    json_each_member(recorded, key, resource) {
        if (!failed && !resource_node(resource))
            failed = json_set_bool(held, key, true);
    }
    return failed;
}

static bool is_unseen(json_object *resource)
{
    return resource && !resource_outputs(resource);
}

/* {key: true} of the resources that have to stay as long as something is in doubt. If an object in doubt depends on one
 * of them, deleting it would fail, or wait for the object. New reference; NULL without memory. */
static json_object *held_by(json_object *doubts, json_object *recorded, json_object *wanted)
{
    AUTO_JSON json_object *held = json_object_new_object();
    int failed = held ? 0 : MEMORIES_NO_MEMORY;
    json_each_while(doubts, doubt, !failed) {
        const char *key = json_get_string(doubt, "key");
        json_object *resource = resource_called(recorded, wanted, key);
        failed = resource ? hold_below(held, recorded, wanted, resource) : hold_all_but_nodes(held, recorded);
        if (!failed && is_unseen(json_get(recorded, key)))
            failed = json_set_bool(held, key, true);
    }
    return failed ? NULL : STEAL(held);
}

/* Deletes all resources that need not stay because of the doubts. */
static int remove_certain(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *doubts = store_doubt_list(session->store, session->id, error);
    AUTO_JSON json_object *resources = doubts ? session_recorded(session, error) : NULL;
    if (!resources)
        return MEMORIES_FAILED;
    AUTO_JSON json_object *recorded = json_index(resources, "key");
    AUTO_JSON json_object *wanted = json_index(record_resources(session->record), "key");
    AUTO_JSON json_object *held = recorded && wanted ? held_by(doubts, recorded, wanted) : NULL;
    if (!held)
        return error_no_memory(error);
    size_t others = 0;
    json_each(resources, resource)
        others += !json_get(held, resource_key(resource));
    if (!others)
        return 0;
    return session_run_engine_except(session, NULL, false, &(struct engine_exceptions){ .keys = held }, error);
}

static int has_doubts(struct session *session, bool *has, memories_error **error)
{
    AUTO_JSON json_object *doubts = store_doubt_list(session->store, session->id, error);
    *has = json_count(doubts);
    return doubts ? 0 : MEMORIES_FAILED;
}

static int still_in_doubt(struct session *session, const char *keys, memories_error **error)
{
    error_set(error, MEMORIES_TIMEOUT, "after %lld s it is still unknown whether %s was created",
              (long long)(session->options.timeout_ms / 1000), keys ? keys : "something");
    error_deployment_hint(error, "continue the deletion with: memories delete %s", session->id);
    return MEMORIES_TIMEOUT;
}

/* Looks once, and deletes these resources. *left_ms: how long the remaining doubts last; 0: there are none. */
static int remove_and_look(struct session *session, int64_t *left_ms, char **keys, memories_error **error)
{
    struct search search = { .session = session };
    int64_t looked_at_ms = store_now_ms(session->store);
    int failed = look(&search, error);
    search_clear(&search);
    if (!failed)
        failed = end_old_doubts(session, looked_at_ms, left_ms, keys, error);
    if (failed || !*left_ms)
        return failed;
    failed = remove_certain(session, error);
    int64_t taken_ms = store_now_ms(session->store) - looked_at_ms;
    *left_ms = taken_ms < *left_ms ? *left_ms - taken_ms : 1; /* looks for it once more */
    return failed;
}

int orphans_await(struct session *session, memories_error **error)
{
    bool doubts = false, said = false;
    int failed = session->provider->ops.provider.discover ? has_doubts(session, &doubts, error) : 0;
    while (!failed && doubts) {
        AUTO_FREE char *keys = NULL;
        int64_t left_ms = 0;
        failed = remove_and_look(session, &left_ms, &keys, error);
        doubts = left_ms;
        if (failed || !doubts)
            break;
        if (!said)
            session_printf(session, MEMORIES_EVENT_PHASE, "look",
                           "waiting up to %lld s: a request to create %s got no response, and the provider %s may not "
                           "list the new resource yet",
                           (long long)(left_ms + 999) / 1000, keys ? keys : "something", session->provider->name);
        said = true;

        AUTO_WAIT struct wait wait = wait_at_most(session, left_ms);
        failed = wait_pause(&wait, LOOK_MS, error);
        if (!failed && session_is_out_of_time(session))
            failed = still_in_doubt(session, keys, error);
    }
    return failed;
}

/* Deletes the objects that were found, if there are any. */
static int clear(struct session *session, memories_error **error)
{
    struct search search = { .session = session, .only_doubts = true };
    int failed = look(&search, error);
    size_t orphans = json_count(search.orphans);
    search_clear(&search);
    if (failed || !orphans)
        return failed;
    session_say(session, MEMORIES_EVENT_PHASE, "clear",
                "removing duplicate resources that were created when an unanswered request was "
                "retried");
    return session_run_engine(session, record_resources(session->record), false, error);
}

int orphans_remove(struct session *session, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    AUTO_FREE char *keys = NULL;
    bool doubts = false;
    int64_t looked_at_ms = store_now_ms(session->store), left_ms = 0;
    int failed = session->provider->ops.provider.discover ? has_doubts(session, &doubts, error) : 0;
    if (failed || !doubts)
        return failed;
    failed = FIRST_FAILURE(clear(session, &problem), end_old_doubts(session, looked_at_ms, &left_ms, &keys, &problem));
    if (failed == MEMORIES_CANCELLED || failed == MEMORIES_BUSY)
        return error_move(error, STEAL(problem));
    if (!failed && !left_ms)
        return 0;
    /* the deployment works, and nothing of this changes that */
    AUTO_FREE char *text =
        failed ? text_format("possible duplicate resources are not removed yet: %s; the next command on %s tries again",
                             memories_error_message(problem), session->id)
               : text_format("a request to create %s got no response; if the resource appears later, the next "
                             "command on %s removes it",
                             keys ? keys : "something", session->id);
    session_say(session, MEMORIES_EVENT_WARNING, NULL, text);
    return 0;
}

int orphans_remove_last(struct session *session, memories_error **error)
{
    if (!session->provider->ops.provider.discover)
        return 0;
    for (int looks = 1;; looks++) {
        struct search search = { .session = session };
        int failed = look(&search, error);
        size_t orphans = json_count(search.orphans);
        search_clear(&search);
        if (failed || !orphans)
            return failed;
        if (looks == LAST_LOOKS_MAX)
            return error_set(error, MEMORIES_FAILED,
                             "a resource that is tagged as part of %s reappears after it was removed", session->id);
        failed = session_run_engine(session, NULL, false, error);
        if (failed)
            return failed;
    }
}

/* ---- Former nodes ---- */

/* It needs no journal: the node is not on record, and the next call finds it again. */
static int retire(struct session *session, json_object *node, const char *address, bool deletes, memories_error **error)
{
    const char *key = json_get_string(node, "key"), *type = json_get_string(node, "type");
    AUTO_FREE char *outputs = json_text(json_get(node, "outputs"));
    const struct memories_operation *operation = &(struct memories_operation){
        .size = sizeof *operation, .attempt = 1, .key = key, .type = type, .token = "", .outputs = outputs
    };
    __attribute__((cleanup(operation_answer_clear))) struct operation_answer answer = { 0 };
    if (!outputs)
        return error_no_memory(error);
    int failed = call_batch(session->provider, &session->environment, deletes ? "destroy" : "power", session->instance,
                            &operation, 1, &answer, error);
    if (failed || answer.error)
        return failed ? failed : error_move(error, STEAL(answer.error));
    session_printf(session, MEMORIES_EVENT_WARNING, "forgotten", "the abandoned machine %s at %s is %s", key, address,
                   deletes ? "now deleted with its data" : "stopped, and keeps its data");
    return 0;
}

static int retire_all(struct session *session, bool deletes, memories_error **error)
{
    json_object *abandoned = json_get_array(record_choices(session->record), "abandoned");
    AUTO_JSON json_object *answer = NULL;
    if (json_count(abandoned) && session->provider->ops.provider.power &&
        !(answer = provider_discover(session->provider, session->instance, &session->environment, NULL, error)))
        return MEMORIES_FAILED;
    int failed = 0, count = 0;
    json_each_while(json_get_array(answer, "resources"), node, !failed) {
        const char *address = json_get_string(json_get(node, "outputs"), "private_address");
        if (!address || !json_has_string(abandoned, address) || !json_says(node, "deployment", session->id) ||
            !json_get_string(node, "key") || !session_type_is(session, node, "is_node"))
            continue;
        count++;
        if (deletes || !json_says(node, "state", "stopped"))
            failed = retire(session, node, address, deletes, error);
    }
    if (count || !deletes)
        return failed;
    return error_with_hint(error, MEMORIES_NOT_FOUND,
                           "to abandon a node that is still part of the deployment, specify its name: memories heal ID "
                           "--node NODE --forget",
                           "no abandoned node of %s was found on any reachable machine", session->id);
}

int orphans_stop_former(struct session *session, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    if (retire_all(session, false, &problem))
        session_printf(session, MEMORIES_EVENT_WARNING, "forgotten", "an abandoned node may still be running: %s",
                       memories_error_message(problem));
    return atomic_load(&session->context->cancel) && problem ? session_cancelled(session, error) : 0;
}

int orphans_delete_former(struct session *session, memories_error **error)
{
    if (!pending_get(session->record, PENDING_REPLACING))
        return retire_all(session, true, error);
    error_set(error, MEMORIES_CONFLICT, "a node of %s is still being replaced", session->id);
    error_hint(error,
               "abandon the node with `memories heal %s --node NODE --forget`, or finish the replacement first: "
               "memories resume %s",
               session->id, session->id);
    return MEMORIES_CONFLICT;
}
