/* primary.c - the log that another server has: a replica follows its /v1/changes, and passes writes on */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "common/service/json/json_value.h"
#include "server/log/follower.h"
#include "server/log/wire.h"

#define POLL_WAIT_S 5
#define POLL_TIMEOUT_MS 15000
#define WRITE_TIMEOUT_MS 20000
#define READ_BACK_TIMEOUT_MS 20000
#define ANSWER_BYTES_MAX ((size_t)64 << 10)

struct primary {
    struct follower follower;
    /* The follower's own: where the next page begins. A page lacks the notes that were changed again behind its end,
     * so only the last page of a series gives a revision that the store really has. */
    struct checkpoint cursor;
    bool has_cursor;
    int64_t stamped; /* of the last page that the store was compared with */
};

/* ---- The primary's errors ---- */

/* A problem's code has to be a literal. */
static const char *code_of(const char *code)
{
    static const char *const known[] = { "invalid_value", "not_found", "precondition_failed", "too_large",
                                         "disk_full" };
    for (size_t i = 0; code && i < ARRAY_COUNT(known); i++)
        if (!strcmp(code, known[i]))
            return known[i];
    return "refused";
}

static int take_gap(const struct reply *reply, const char *code, struct problem *problem)
{
    if (text_equals(code, LOG_FORGOTTEN))
        return problem_set(problem, 410, LOG_FORGOTTEN,
                           "this replica has missed deletions of notes, and the primary server no longer has a record "
                           "of those deletions");
    if (reply->is_replaced)
        return problem_set(problem, 410, LOG_REPLACED, "the primary's notes were restored from a backup, or discarded");
    return problem_set(problem, 410, "gone",
                       "the primary server now has a different store of notes, or has been reset to an earlier "
                       "state of its store");
}

static int take_error(const struct reply *reply, struct problem *problem)
{
    AUTO_JSON json_object *json = reply->body.length ? json_tokener_parse(reply->body.data) : NULL;
    json_object *error = json_get_object(json, "error");
    const char *message = json_get_string(error, "message"), *where = json_get_string(error, "param");
    const char *code = json_get_string(error, "code");
    int status = reply->status;
    if (status == 410 && message)
        return take_gap(reply, code, problem);
    if (status == 401 || status == 403)
        return problem_set(problem, 503, "unavailable",
                           "the primary rejects this replica's token (%d); the token needs the permission `replicate` "
                           "in all spaces",
                           status);
    bool is_about_notes = status == 400 || status == 404 || status == 412 || status == 413;
    if (message && (is_about_notes || status == 507)) {
        problem_set(problem, status, code_of(code), "%s", message);
        return where ? problem_within(problem, "%s", where) : status;
    }
    bool is_refusal = (status >= 400 && status < 500) || (status == 503 && message);
    return problem_set(problem, is_refusal ? 503 : 504, "unavailable", "the primary responded with status %d%s%s",
                       status, message ? ": " : "", message ? message : "");
}

static int call_primary(struct follower *follower, struct call *call, struct problem *problem)
{
    int status = client_call(follower->client, call, problem);
    return status || call->reply.status == 200 ? status : take_error(&call->reply, problem);
}

/* ---- Following ---- */

static int fetch_page(struct primary *primary, struct page *page, struct problem *problem)
{
    /* After a failure, and at the start, the first answer should come at once. */
    int wait_s = follower_figures(&primary->follower.log).is_in_touch ? POLL_WAIT_S : 0;
    char path[128 + HISTORY_BYTES];
    snprintf(path, sizeof path, "/v1/changes?after=%" PRId64 "&limit=%d&wait=%d%s%s", primary->cursor.revision,
             LIMIT_MAX, wait_s, *primary->cursor.history ? "&history=" : "", primary->cursor.history);
    AUTO_CALL struct call call = { path, .deadline_ms = clock_monotonic_ms() + POLL_TIMEOUT_MS,
                                   .reply_bytes_max = WIRE_BYTES_MAX, .is_repeatable = true };
    if (call_primary(&primary->follower, &call, problem))
        return problem->status;
    if (wire_read_page(call.reply.body.data, call.reply.body.length, page, problem))
        return problem_set(problem, 503, "unavailable", "can't read the primary's changes: %s%s%s", problem->where,
                           *problem->where ? ": " : "", problem->message);
    return 0;
}

/* Of a load, only the last page gives the store another checkpoint. */
static int apply_page(struct primary *primary, const struct page *page, struct problem *problem)
{
    struct follower *follower = &primary->follower;
    struct store *store = follower->log.store;
    bool is_loading = !*follower_reached(follower).history;
    struct checkpoint reached = is_loading ? store_checkpoint(store) : page->reached;
    if (store_apply(store, page->batch.changes, page->batch.count, &reached, problem) ||
        (*page->lineage && store_adopt_lineage(store, page->lineage, problem)) ||
        (is_loading && !page->has_more && follower_end_load(follower, &page->reached, problem)))
        return problem->status;
    primary->cursor = page->reached;
    if (!page->has_more)
        follower_advance(follower, &page->reached);
    follower_is_in_touch(follower, page->latest);
    return 0;
}

/* A request from revision 0 names no history, so any primary answers it. */
static int begin_load(struct follower *follower, const struct page *first, struct problem *problem)
{
    char lineage[HISTORY_BYTES];
    if (follower->keeps_notes && *first->lineage && strcmp(first->lineage, store_lineage(follower->log.store, lineage)))
        return problem_set(problem, 410, "gone", "the primary server now has a different store of notes");
    return follower_begin_load(follower, problem);
}

static int check_copy(struct primary *primary, const struct page *page, struct problem *problem)
{
    struct follower *follower = &primary->follower;
    if (page->stamped != primary->stamped && *follower_reached(follower).history) {
        if (store_compare_stamps(follower->log.store, page->stamped, problem))
            return problem->status;
        primary->stamped = page->stamped;
    }
    return follower_check_copy(follower, problem);
}

static int follow(struct follower *follower, struct problem *problem)
{
    struct primary *primary = (struct primary *)follower;
    bool begins_load = !primary->has_cursor && !*follower_reached(follower).history;
    if (!primary->has_cursor)
        primary->cursor = begins_load ? (struct checkpoint){ 0 } : store_checkpoint(follower->log.store);
    struct page page = { 0 };
    int status = fetch_page(primary, &page, problem);
    if (!status)
        status = begins_load ? begin_load(follower, &page, problem) : check_copy(primary, &page, problem);
    if (!status)
        status = apply_page(primary, &page, problem);
    batch_clear(&page.batch);
    primary->has_cursor = !status || (status != 410 && !begins_load && !follower->keeps_notes);
    return status;
}

/* ---- Requests ---- */

static int take_receipt(const struct reply *reply, struct change *changes, size_t count, struct checkpoint *written,
                        struct problem *problem)
{
    AUTO_JSON json_object *json = reply->body.length ? json_tokener_parse(reply->body.data) : NULL;
    json_object *existed = json_get_array(json, "existed");
    const char *history = json_get_string(json, "history");
    written->revision = json_get_int(json, "revision", 0);
    if (!history || written->revision <= 0 || json_count(existed) != count)
        return problem_set(problem, 504, "outcome_unknown", "can't read the primary's response");
    snprintf(written->history, sizeof written->history, "%s", history);
    for (size_t i = 0; i < count; i++) {
        changes[i].existed = json_object_get_boolean(json_object_array_get_idx(existed, i));
        changes[i].note.revision = written->revision;
        changes[i].note.position = (uint32_t)i;
    }
    return 0;
}

static int pass_on(struct follower *follower, struct change *changes, size_t count, struct checkpoint *written,
                   struct problem *problem)
{
    AUTO_BUFFER struct buffer body = { 0 };
    wire_write_transaction(&body, changes, count);
    AUTO_CALL struct call call = { "/v1/changes", &body, "application/x-ndjson",
                                   .deadline_ms = clock_monotonic_ms() + WRITE_TIMEOUT_MS,
                                   .reply_bytes_max = ANSWER_BYTES_MAX };
    int status = call_primary(follower, &call, problem);
    if (status == 400 && strstr(problem->where, "memory.tags.")) /* this server has found them valid */
        return problem_invalid(problem, "tags",
                               "the primary server runs an earlier release, which allows only one value per tag; "
                               "give one value, or try again after the primary is updated");
    if (!status)
        status = take_receipt(&call.reply, changes, count, written, problem);
    return status == 504 ? log_outcome_is_unknown(problem) : status;
}

/* The primary's newest revision, if this checkpoint is in its past. */
static int ask_for_latest(struct follower *follower, const struct checkpoint *known, int64_t *latest,
                          struct problem *problem)
{
    const char *path = SHORT_TEXT(128 + HISTORY_BYTES, "/v1/changes?after=%" PRId64 "&limit=1&wait=0&history=%s",
                                  known->revision, known->history);
    AUTO_CALL struct call call = { path, .deadline_ms = clock_monotonic_ms() + CATCH_UP_TIMEOUT_MS,
                                   .reply_bytes_max = WIRE_BYTES_MAX, .is_repeatable = true };
    if (call_primary(follower, &call, problem))
        return problem_set(problem, 503, "unavailable", "%s", problem->message);
    struct json_reader reader = json_value_reader(json_value_member(json_value_in(&call.reply.body), "latest"));
    if (!json_reader_integer(&reader, latest))
        return problem_set(problem, 503, "unavailable", "can't read the primary's response");
    return 0;
}

static int catch_up(struct log *log, int64_t revision, struct problem *problem)
{
    struct follower *follower = (struct follower *)log;
    int64_t deadline_ms = clock_monotonic_ms() + CATCH_UP_TIMEOUT_MS;
    if (revision == REVISION_LATEST) {
        if (follower_await(follower, &(struct goal){ .needs_touch = true }, deadline_ms, problem))
            return problem->status;
        struct checkpoint reached = follower_reached(follower);
        if (ask_for_latest(follower, &reached, &revision, problem))
            return problem->status;
    }
    return follower_await(follower, &(struct goal){ .checkpoint.revision = revision }, deadline_ms, problem);
}

static bool is_in_past(struct follower *follower, const struct checkpoint *checkpoint)
{
    return !ask_for_latest(follower, checkpoint, &(int64_t){ 0 }, &(struct problem){ 0 });
}

/* A primary that has restarted begins another history, and its last writes before may come back as a part of that. */
static int await_write(struct follower *follower, const struct goal *written, struct problem *problem)
{
    int64_t deadline_ms = clock_monotonic_ms() + READ_BACK_TIMEOUT_MS;
    struct goal in_any_history = { .checkpoint.revision = written->checkpoint.revision };
    if (follower_await(follower, &in_any_history, deadline_ms, problem))
        return problem->status;
    struct checkpoint reached = follower_reached(follower);
    if (reached.revision >= written->checkpoint.revision && strcmp(reached.history, written->checkpoint.history) != 0 &&
        is_in_past(follower, &written->checkpoint) && is_in_past(follower, &reached))
        return 0;
    return follower_await(follower, written, deadline_ms, problem);
}

static int read_back(struct follower *follower, const struct goal *written, struct problem *problem)
{
    int64_t began_ms = clock_monotonic_ms();
    int status;
    do
        status = await_write(follower, written, problem);
    while (status && follower_hold(&follower->log, began_ms));
    return status;
}

/* A write is acknowledged when it has come back. So its client reads it here, even if the primary fails right after. */
static int change(struct log *log, struct change *changes, size_t count, int64_t *revision, struct problem *problem)
{
    struct follower *follower = (struct follower *)log;
    struct goal written = { 0 };
    if (follower_await(follower, &(struct goal){ .needs_touch = true }, clock_monotonic_ms() + CATCH_UP_TIMEOUT_MS,
                       problem) ||
        pass_on(follower, changes, count, &written.checkpoint, problem))
        return problem->status;
    *revision = written.checkpoint.revision;
    if (read_back(follower, &written, problem))
        return problem_set(problem, 504, "outcome_unknown",
                           "the primary has stored the change as revision %" PRId64
                           ", but it can't be read here yet: %s",
                           *revision, problem->message);
    return 0;
}

static void close_primary(struct log *log)
{
    follower_stop((struct follower *)log);
    free(log);
}

static bool fits_header(const char *token)
{
    for (const char *at = token; *at; at++)
        if (*at <= ' ' || *at > '~')
            return false;
    return *token;
}

int log_open_primary(struct store *store, const char *address, const char *token, struct log **log,
                     struct problem *problem)
{
    static const struct log_kind kind = { change,           catch_up,
                                          follower_figures, follower_interrupt,
                                          close_primary,    .hold = follower_hold };
    if (!token || !fits_header(token))
        return problem_invalid(problem, NULL, "the token for the primary must be printable ASCII without spaces");
    AUTO_BUFFER struct buffer headers = { 0 };
    buffer_printf(&headers, "Authorization: Bearer %s\r\n" WIRE_EMBEDDINGS_HEADER ": true\r\n", token);
    AUTO_FREE struct primary *primary = malloc(sizeof *primary);
    if (!primary || headers.failed)
        return problem_no_memory(problem);
    *primary = (struct primary){
        .follower = { .log = { .kind = &kind, .store = store }, .name = "the primary", .follow = follow }
    };
    int status = follower_start(&primary->follower, address, headers.data, problem);
    if (!status)
        *log = &STEAL(primary)->follower.log;
    return status;
}
