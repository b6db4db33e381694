/* forget_resources.c - removes resources from the record that can't be deleted, see forget_resources.h */
#include "operations/realize/forget_resources.h"

#include <stdlib.h>
#include <string.h>

#include "common/base/buffer.h"
#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/secret.h"
#include "core/store/resource.h"
#include "operations/config/care_keys.h"
#include "operations/converge/run.h"
#include "operations/record/care.h"
#include "operations/record/find.h"
#include "operations/session/events.h"
#include "operations/session/options.h"
#include "operations/session/recording.h"
#include "operations/session/resources.h"

/* ---- Who may ---- */

int forget_begin_change(memories_context *context, uint32_t flags, memories_error **error)
{
    int failed = context_begin_change(context, flags, MEMORIES_ALLOW_DATA_LOSS | MEMORIES_FORGET, error);
    if (failed || !(flags & MEMORIES_FORGET) || !context->purpose.remark)
        return failed;
    return error_with_hint(error, MEMORIES_INVALID,
                           "use MEMORIES_FORGET only in calls that a person has requested; a call that has a `purpose` "
                           "set on its context counts as automated",
                           "MEMORIES_FORGET is not allowed in automated calls");
}

struct session *forget_find_session(memories_context *context, const char *id, uint32_t flags, memories_error **error)
{
    AUTO_JSON json_object *record = find_record(context, id, error);
    if (!record)
        return NULL;
    bool forgets = flags & MEMORIES_FORGET || (pending_get(record, PENDING_FORGETTING) && !context->purpose.remark);
    if (forgets)
        return session_salvage(context, record, error);

    AUTO_SESSION struct session *session = session_partial(context, record, error);
    return session && !session_require_open(session, false, error) ? STEAL(session) : NULL;
}

bool forget_is_for_all(const struct session *session)
{
    return json_object_is_type(session_forgetting(session), json_type_boolean);
}

/* ---- Forgetting ---- */

struct forgetting {
    struct session *session;
    json_object *kept; /* {key: anything} of the recorded resources that stay; NULL: none */
    int64_t sequence;  /* of the journal's last line before the present attempt */
};

/* The resources that have yet to go. New reference. */
static json_object *find_left(const struct forgetting *work, memories_error **error)
{
    AUTO_JSON json_object *recorded = session_recorded(work->session, error);
    json_object *left = recorded ? json_except(recorded, "key", work->kept) : NULL;
    return left || !recorded ? left : error_null(error);
}

/* An error's text in the journal begins with where it happened, and has its hint on a further line. */
static json_object *reason_of(json_object *line)
{
    const char *key = json_get_string(line, "key"), *text = json_get_string(line, "error");
    if (!text)
        return json_object_new_string("the resource's deletion did not finish");
    if (!strncmp(text, key, strlen(key)) && !strncmp(text + strlen(key), ": ", 2))
        text += strlen(key) + 2;
    return json_object_new_string_len(text, (int)strcspn(text, "\n"));
}

/* {key: why it has failed} of the deletions that the present attempt has begun. New reference. */
static json_object *find_tried(const struct forgetting *work, memories_error **error)
{
    struct session *session = work->session;
    AUTO_JSON json_object *lines = store_journal_from(session->store, session->id, work->sequence + 1, error);
    AUTO_JSON json_object *tried = json_object_new_object();
    json_each_while(lines, line, tried)
        if (json_says(line, "operation", "delete") &&
            json_set_new(tried, json_get_string(line, "key"), reason_of(line)))
            return error_null(error);
    return !lines ? NULL : tried ? STEAL(tried) : error_null(error);
}

/* What is left of a resource is on record before the resource goes from there. */
static int record_remains(struct session *session, json_object *entries, memories_error **error)
{
    json_object *earlier = pending_get(session->record, PENDING_FORGOTTEN);
    AUTO_JSON json_object *keys = json_index(entries, "key"), *all = json_except(earlier, "key", keys);
    if (!keys || !all || json_add_all(all, entries))
        return error_no_memory(error);
    return session_set_pending(session, PENDING_FORGOTTEN, STEAL(all), error);
}

static int remove_from_record(struct session *session, json_object *entries, memories_error **error)
{
    size_t count = json_count(entries);
    AUTO_FREE struct journal_outcome *outcomes = calloc(count, sizeof *outcomes);
    int failed = outcomes ? record_remains(session, entries, error) : error_no_memory(error);
    if (failed)
        return failed;
    for (size_t i = 0; i < count; i++) {
        json_object *entry = json_at(entries, i);
        session_say(session, MEMORIES_EVENT_WARNING, "forgotten", json_get_string(entry, "message"));
        session_audit(session, "forgotten", json_ref(entry));
        outcomes[i] = (struct journal_outcome){ .key = json_get_string(entry, "key"), .state = "absent" };
    }
    return store_journal_outcome(session->store, session->id, session->lease->fence, outcomes, count, error);
}

/* "aws.instance, instance_id i-0a1, address 203.0.113.7". Each provider has its own names for what identifies an
 * object, so these are all outputs that are text. */
static void add_identity(struct buffer *text, json_object *resource)
{
    buffer_add(text, resource_type(resource));
    json_each_member(resource_outputs(resource), name, value) {
        if (json_object_is_type(value, json_type_string) && json_object_get_string_len(value))
            buffer_printf(text, ", %s %s", name, json_object_get_string(value));
    }
}

/* The names of the secrets that a node may know: with an archive all, or else all but the agent's. New reference. */
static json_object *secrets_of_nodes(const struct session *session)
{
    json_object *topology = session->topology->description, *provider = session->provider->description;
    AUTO_JSON json_object *care = care_keys_of(record_config(session->record), topology, provider);
    AUTO_JSON json_object *others = care_keys_without(record_config(session->record), topology, provider);
    AUTO_FREE char *of_agent = care ? json_text(care) : NULL, *of_nodes = others ? json_text(others) : NULL;
    AUTO_JSON json_object *names = json_object_new_array();
    json_each_member(record_secrets(session->record), name, value) {
        AUTO_FREE char *whole = text_format("\"secret:%s\"", name), *part = text_format("secret:%s", name);
        if (!of_agent || !of_nodes || !whole || !part)
            return NULL;
        bool stays_here = strstr(of_agent, whole) && !strstr(of_nodes, part) && !care_archive_key(care);
        if (secret_is_name(name) && !stays_here && json_add_string(names, name))
            return NULL;
    }
    return STEAL(names);
}

static void add_contents(struct buffer *text, const struct session *session, json_object *secrets)
{
    buffer_add(text, "The machine may still run its programs, and hold its data, keys and tokens");
    for (size_t i = 0; i < json_count(secrets); i++)
        buffer_printf(text, "%s%s",
                      i ? ", " : "; change the secrets that the machine may know: ", json_string_at(secrets, i));
    if (!record_has_goal(session->record, "deleted"))
        buffer_printf(text, "; invalidate all of the machine's keys with: memories rotate %s --ca", session->id);
    buffer_add(text, ". ");
}

/* secrets: their names; NULL for what is no machine. */
static char *describe(const struct session *session, json_object *resource, const char *reason, json_object *secrets)
{
    struct buffer text = { 0 };
    buffer_printf(&text, "%s (", resource_key(resource));
    add_identity(&text, resource);
    buffer_printf(&text, ") is no longer tracked by memories, but was not deleted: %s. ", reason);
    if (secrets)
        add_contents(&text, session, secrets);
    buffer_printf(&text,
                  "The resource may keep costing money until you remove it manually (provider %s, deployment "
                  "%s)",
                  record_provider(session->record), session->id);
    return buffer_take(&text);
}

/* What may be left of a recorded resource, as an entry of "forgotten" (MEMORIES_FORGET). reason: why it was not
 * deleted. New reference; NULL without memory. */
static json_object *remains_of(const struct session *session, json_object *resource, const char *reason)
{
    static const char *const members[] = { "key", "type", "node", "outputs", NULL };
    static const char *const contents[] = { "programs", "data", "keys", "secrets" };
    /* Without the provider's description, whatever belongs to a node may be its machine. */
    bool has_contents =
        resource_node(resource) && (!session->provider->description || session_type_is(session, resource, "is_node"));
    has_contents |= session_type_is(session, resource, "ends_with_node");
    AUTO_JSON json_object *secrets = has_contents ? secrets_of_nodes(session) : NULL;
    AUTO_FREE char *message = describe(session, resource, reason, secrets);
    AUTO_JSON json_object *entry = json_object_new_object();
    int failed = !message || (has_contents && !secrets) || json_take_members(entry, resource, members) ||
                 json_fill(entry, JSON_TEXT("provider", record_provider(session->record)), JSON_TEXT("reason", reason),
                           JSON_TEXT("message", message), JSON_OPTIONAL_REF("secret_names", secrets));
    json_object *held = failed ? NULL : json_set_new_array(entry, "may_hold");
    for (size_t i = 0; held && has_contents && i < ARRAY_COUNT(contents); i++)
        failed |= json_add_string(held, contents[i]);
    if (held && session_type_is(session, resource, "is_data_disk"))
        failed |= json_add_string(held, "data");
    return failed || !held ? NULL : STEAL(entry);
}

/* Adds the remains of those of `left` that have a reason: their own in `tried`, or else `otherwise`. */
static int add_remains(struct session *session, json_object *entries, json_object *left, json_object *tried,
                       const char *otherwise)
{
    json_each(left, resource) {
        const char *own = json_get_string(tried, resource_key(resource));
        json_object *entry = own || otherwise ? remains_of(session, resource, own ? own : otherwise) : NULL;
        if ((own || otherwise) && (!entry || json_add(entries, entry)))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

/* After an attempt has failed: gives up the resources whose own deletion has failed. Those that only waited for them
 * get another attempt, unless the provider can't be asked at all, or even a further attempt has begun nothing. */
static int forget_failed(const struct forgetting *work, const memories_error *problem, bool is_first, bool *is_done,
                         memories_error **error)
{
    struct session *session = work->session;
    AUTO_JSON json_object *left = find_left(work, error), *entries = json_object_new_array();
    AUTO_JSON json_object *tried = left ? find_tried(work, error) : NULL;
    AUTO_FREE char *reason = error_reason(problem);
    if (!tried)
        return MEMORIES_FAILED;
    bool is_hopeless =
        problem->locks_out || session->plugins.unopened || (!is_first && !json_object_object_length(tried));
    if (!entries || !reason || add_remains(session, entries, left, tried, is_hopeless ? reason : NULL))
        return error_no_memory(error);
    *is_done = json_count(entries) == json_count(left);
    if (json_count(entries))
        return remove_from_record(session, entries, error);
    if (*is_done)
        session_printf(session, MEMORIES_EVENT_WARNING, "forgotten",
                       "unrecorded resources that are tagged as part of %s may remain: %s", session->id, reason);
    return 0;
}

/* ---- Attempts ---- */

static int begin_attempt(struct forgetting *work, memories_error **error)
{
    AUTO_JSON json_object *last = store_journal_list(work->session->store, work->session->id, 1, error);
    work->sequence = json_get_int(json_at(last, 0), "sequence", 0);
    return last ? 0 : MEMORIES_FAILED;
}

/* Without a refresh, which may be what hangs. */
static int delete_left(const struct forgetting *work, memories_error **error)
{
    const struct engine_exceptions exceptions = { .keys = work->kept, .reads_nothing = true };
    return session_run_engine_except(work->session, NULL, false, &exceptions, error);
}

static bool is_stopped(const memories_error *problem)
{
    for (; problem; problem = memories_error_next(problem)) {
        int code = memories_error_code(problem);
        if (code == MEMORIES_CANCELLED || code == MEMORIES_BUSY || code == MEMORIES_NO_MEMORY)
            return true;
    }
    return false;
}

/* Each attempt after the first deletes or gives up at least one resource. first: NULL if it is like the others. */
static int attempt_until_gone(struct forgetting *work, session_step *first, memories_error **error)
{
    int failed = 0;
    for (bool is_done = false; !failed && !is_done; first = NULL) {
        AUTO_ERROR memories_error *problem = NULL;
        failed = begin_attempt(work, error);
        if (failed || !(first ? first(work->session, &problem) : delete_left(work, &problem)))
            break;
        if (!problem || is_stopped(problem))
            return problem ? error_move(error, STEAL(problem)) : error_no_memory(error);
        failed = forget_failed(work, problem, first, &is_done, error);
        /* A resource that does not answer may use up the caller's time, and the others must still have theirs. */
        if (work->session->options.timeout_ms)
            session_set_timeout(work->session, work->session->context->patience_ms);
    }
    return failed;
}

static int forget(struct forgetting *work, session_step *first, memories_error **error)
{
    session_limit_silence(work->session, true);
    int failed = attempt_until_gone(work, first, error);
    session_limit_silence(work->session, false);
    return failed;
}

int forget_all(struct session *session, session_step *deletion, memories_error **error)
{
    return forget(&(struct forgetting){ .session = session }, deletion, error);
}

int forget_others(struct session *session, json_object *remaining, memories_error **error)
{
    AUTO_JSON json_object *kept = json_index(remaining, "key");
    return kept ? forget(&(struct forgetting){ session, kept, 0 }, NULL, error) : error_no_memory(error);
}
