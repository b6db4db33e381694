/* audit.c - what was done to a deployment and what is being done: the audit trail and the journal as one list */
#include <string.h>

#include "common/base/clock.h"
#include "core/base/argument.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/context/context.h"
#include "operations/record/find.h"

/* ---- All of it ---- */

static int put_time(json_object *entry, const char *name, int64_t at_ms)
{
    return json_set_string(entry, name, CLOCK_TEXT(at_ms, true));
}

/* A line of the journal in the form that lines of the audit trail have. */
static json_object *journal_event(json_object *line)
{
    static const char *const members[] = { "key", "token", "generation", "attempt", "state", "error", NULL };
    AUTO_JSON json_object *event = json_object_new_object();
    json_object *detail = json_object_new_object();
    if (json_set(event, "detail", detail) || put_time(event, "at", json_get_int(line, "at_ms", 0)) ||
        json_set_string(event, "event", json_get_string(line, "operation")) ||
        json_set_string(event, "actor", "engine") || json_take_members(detail, line, members))
        return NULL;
    int64_t finished = json_get_int(line, "finished_at_ms", 0);
    if (finished && put_time(detail, "finished_at", finished))
        return NULL;
    return STEAL(event);
}

static int by_time(const void *a, const void *b)
{
    /* RFC 3339 in UTC with milliseconds: the order of the text is the order of time */
    return strcmp(json_get_string(*(json_object *const *)a, "at"), json_get_string(*(json_object *const *)b, "at"));
}

static int add_journal(struct store *store, const char *id, int64_t last, json_object *trail, memories_error **error)
{
    AUTO_JSON json_object *journal = store_journal_list(store, id, last, error);
    if (!journal)
        return MEMORIES_FAILED;
    json_each(journal, line) {
        json_object *event = journal_event(line);
        if (!event || json_add(trail, event))
            return error_no_memory(error);
    }
    json_object_array_sort(trail, by_time);
    if (last != STORE_ALL && json_count(trail) > (size_t)last)
        json_object_array_del_idx(trail, 0, json_count(trail) - (size_t)last);
    return 0;
}

/* The store with the deployment's trail. *record: NULL if it has none, and *problem says so. */
static struct store *find_trail(memories_context *context, const char *id, json_object **record,
                                memories_error **problem)
{
    *record = find_record(context, id, problem);
    if (*record)
        return find_store(context, record_id(*record));
    bool is_absent = memories_error_code(*problem) == MEMORIES_NOT_FOUND;
    struct store *store = is_absent ? find_store_of_deleted(context, id, NULL) : NULL;
    return store ? store : context_store(context, NULL);
}

static char *read_audit(memories_context *context, const char *id, int64_t last, memories_error **error)
{
    context_begin(context);
    if (!context_store(context, error))
        return NULL;
    AUTO_ERROR memories_error *problem = NULL;
    AUTO_JSON json_object *record = NULL;
    struct store *store = find_trail(context, id, &record, &problem);
    const char *full_id = record ? record_id(record) : id;
    AUTO_JSON json_object *trail = store_audit_list(store, full_id, last, error);
    if (!trail)
        return NULL;
    if (!record && !json_count(trail)) {
        error_move(error, STEAL(problem));
        return NULL;
    }
    if (record && add_journal(store, full_id, last, trail, error))
        return NULL;
    return json_result(trail, error);
}

char *memories_audit(memories_context *context, const char *id, memories_error **error)
{
    return read_audit(context, id, STORE_ALL, error);
}

char *memories_audit_last(memories_context *context, const char *id, uint32_t count, memories_error **error)
{
    return read_audit(context, id, count, error);
}

/* ---- Events as they happen ---- */

/* The pause between two looks at the store. Another process may be doing the work, so nothing tells of new lines. */
#define LOOK_MS 250

struct listening {
    struct store *store;
    char *id;
    int64_t last;         /* how many of the existing entries are wanted; STORE_ALL: all */
    int64_t audit_after;  /* the last entry of the audit trail that was handed out */
    int64_t journal_from; /* the first line of the journal that is new or may still change */
    json_object *told;    /* {sequence: state} of the lines from there on that were handed out */
    memories_audit_fn *on_entry;
    void *user_data;
    bool may_have_moved; /* its last entry is that of a push or pull */
    bool is_over;        /* the deployment does not exist any more, or the caller has stopped listening */
};

/* A line of the journal that is new. One that was handed out before comes again when its operation has ended, with the
 * time of the end. */
static json_object *news_of(struct listening *listening, json_object *line, bool *failed)
{
    const char *number = SHORT_TEXT(24, "%lld", (long long)json_get_int(line, "sequence", 0));
    const char *state = json_get_string(line, "state"), *before = json_get_string(listening->told, number);
    if (before && !strcmp(before, state))
        return NULL;
    json_object *event = journal_event(line);
    int64_t finished_ms = json_get_int(line, "finished_at_ms", 0);
    *failed = !event || (before && finished_ms && put_time(event, "at", finished_ms)) ||
              json_set_string(listening->told, number, state);
    return event;
}

/* Forgets lines that can't change any more. */
static void forget(struct listening *listening, json_object *journal)
{
    json_each(journal, line) {
        if (json_says(line, "state", "intent") || json_says(line, "state", "pending"))
            return;
        int64_t sequence = json_get_int(line, "sequence", 0);
        json_object_object_del(listening->told, SHORT_TEXT(24, "%lld", (long long)sequence));
        listening->journal_from = sequence + 1;
    }
}

static int add_news(struct listening *listening, json_object *trail, memories_error **error)
{
    AUTO_JSON json_object *journal =
        store_journal_from(listening->store, listening->id, listening->journal_from, error);
    if (!journal)
        return MEMORIES_FAILED;
    json_each(journal, line) {
        bool failed = false;
        AUTO_JSON json_object *event = news_of(listening, line, &failed);
        if (failed || (event && json_add(trail, STEAL(event))))
            return error_no_memory(error);
    }
    forget(listening, journal);
    return 0;
}

static int tell(struct listening *listening, json_object *trail, memories_error **error)
{
    size_t count = json_count(trail), first = 0;
    if (listening->last != STORE_ALL && count > (size_t)listening->last)
        first = count - (size_t)listening->last;
    for (size_t i = first; i < count && !listening->is_over; i++) {
        json_object *entry = json_object_array_get_idx(trail, i);
        AUTO_FREE char *text = json_text(entry);
        if (!text)
            return error_no_memory(error);
        listening->is_over = listening->on_entry(text, listening->user_data) != 0;
    }
    listening->last = STORE_ALL;
    return 0;
}

/* The audit trail comes before the journal, so that each operation comes after its reason. */
static int look(struct listening *listening, memories_error **error)
{
    AUTO_JSON json_object *trail = store_audit_after(listening->store, listening->id, &listening->audit_after, error);
    int failed = trail ? add_news(listening, trail, error) : MEMORIES_FAILED;
    if (failed)
        return failed;
    /* The trail of a deployment ends with "deleted", even if another deployment has taken over its name. */
    bool is_gone = json_find(trail, "event", "deleted");
    json_object_array_sort(trail, by_time);
    if (json_count(trail)) {
        json_object *latest = json_at(trail, json_count(trail) - 1);
        listening->may_have_moved = json_says(latest, "event", "push") || json_says(latest, "event", "pull");
    }
    failed = tell(listening, trail, error);
    listening->is_over = listening->is_over || is_gone;
    return failed;
}

static int refuse_moved(const struct listening *listening, memories_error **error)
{
    AUTO_JSON json_object *records = store_deployment_list(listening->store, true, error);
    if (!records || json_find(records, "id", listening->id))
        return records ? 0 : MEMORIES_FAILED;
    return error_with_hint(
        error, MEMORIES_NOT_FOUND,
        "run the command again on the machine that pulled the deployment, or, if it was pushed, on a "
        "machine that has joined the shared state",
        "%s has moved into or out of the shared state, so its records are no longer where this "
        "command was reading them",
        listening->id);
}

int memories_events(memories_context *context, const char *id, uint32_t last, int follow, memories_audit_fn *on_entry,
                    void *user_data, memories_error **error)
{
    context_begin(context);
    AUTO_ERROR memories_error *problem = NULL;
    AUTO_JSON json_object *record = NULL;
    struct store *store =
        argument_given(on_entry, "on_entry", &problem) ? NULL : find_trail(context, id, &record, &problem);
    if (!store || !id)
        return error_move(error, STEAL(problem));
    AUTO_FREE char *full_id = record ? strdup(record_id(record)) : store_audit_find_deleted(store, id);
    struct listening listening = { .store = store,
                                   .id = full_id,
                                   .last = last ? (int64_t)last : STORE_ALL,
                                   .told = json_object_new_object(),
                                   .on_entry = on_entry,
                                   .user_data = user_data };
    int failed = full_id && listening.told ? look(&listening, error) : error_no_memory(error);
    /* a deployment that does not exist any more still has a trail, under its whole id or its name */
    if (!failed && !record && !listening.audit_after)
        failed = error_move(error, STEAL(problem));
    int64_t pause_ms = LOOK_MS; /* with a long trail one look takes longer, and so does the pause */
    while (!failed && follow && record && !listening.is_over && !atomic_load(&context->cancel)) {
        clock_wait(pause_ms, &context->cancel);
        failed = store_refresh(store, error);
        int64_t began_ms = clock_monotonic_ms();
        if (!failed)
            failed = look(&listening, error);
        if (!failed && listening.may_have_moved && !listening.is_over)
            failed = refuse_moved(&listening, error);
        pause_ms = LOOK_MS + 10 * (clock_monotonic_ms() - began_ms);
    }
    json_object_put(listening.told);
    return failed;
}
