/* etcd_change.c - changes notes by a transaction of etcd, see etcd.h */
#include <inttypes.h>
#include <string.h>

#include "common/json.h"
#include "server/base/clock.h"
#include "server/log/etcd.h"
#include "server/log/wire.h"

/* etcd's default for --max-request-bytes, less what each operation needs beside its key and value. */
#define TRANSACTION_BYTES_MAX (((size_t)1536 << 10) - (CHANGES_MAX + 1) * 64)
#define OPERATIONS_MAX 128 /* its default for --max-txn-ops */
_Static_assert(CHANGES_MAX + 1 <= OPERATIONS_MAX, "a transaction has its changes and the head");

/* The rest is for the history of deletions, and for other keys. */
#define QUOTA_PERCENT 80
#define MEASURE_INTERVAL_MS 1000
/* Beyond etcd's own limit, so that its reason arrives. */
#define WRITE_TIMEOUT_MS 15000

/* ---- The request ---- */

struct transaction {
    struct buffer conditions, operations, questions; /* each item with a comma before it */
    size_t bytes;                                    /* of keys and values */
    bool has_notes;                                  /* it does not only delete */
};

static void transaction_clear(struct transaction *transaction)
{
    buffer_clear(&transaction->conditions);
    buffer_clear(&transaction->operations);
    buffer_clear(&transaction->questions);
}

static bool has_condition(const struct change *change)
{
    return change->expected != EXPECT_ANYTHING || change->is_deletion;
}

/* Returns the length of the key. */
static size_t add_key(struct buffer *buffer, const struct note *note)
{
    AUTO_BUFFER struct buffer key = { 0 };
    buffer_printf(&key, ETCD_NOTES "%s/%s", note->space, note->id);
    etcd_add_bytes(buffer, "key", key.data, key.length);
    buffer->failed |= key.failed;
    return key.length;
}

static void add_condition(struct transaction *transaction, const struct change *change)
{
    /* A key that is not there has the revision 0. Nothing passes as absent and is there to be deleted. */
    bool is_exact = change->expected > 0 || (change->expected == EXPECT_ABSENT && !change->is_deletion);
    const char *result = is_exact ? "EQUAL" : change->expected == EXPECT_ABSENT ? "LESS" : "GREATER";
    buffer_printf(&transaction->conditions, ",{\"target\":\"MOD\",\"result\":\"%s\",\"mod_revision\":\"%" PRId64 "\",",
                  result, is_exact ? change->expected : 0);
    transaction->bytes += add_key(&transaction->conditions, &change->note);
    buffer_add(&transaction->conditions, "}");

    buffer_add(&transaction->questions, ",{\"request_range\":{\"keys_only\":true,");
    transaction->bytes += add_key(&transaction->questions, &change->note);
    buffer_add(&transaction->questions, "}}");
}

static void add_operation(struct transaction *transaction, const struct change *change)
{
    struct buffer *operations = &transaction->operations;
    buffer_add(operations, change->is_deletion ? ",{\"request_delete_range\":{" : ",{\"request_put\":{");
    transaction->bytes += add_key(operations, &change->note);
    if (!change->is_deletion) {
        AUTO_BUFFER struct buffer value = { 0 };
        wire_write_value(&value, &change->note);
        buffer_add(operations, has_condition(change) ? "," : ",\"prev_kv\":true,");
        etcd_add_bytes(operations, "value", value.data, value.length);
        operations->failed |= value.failed;
        transaction->bytes += value.length;
        transaction->has_notes = true;
    }
    buffer_add(operations, "}}");
}

static void write_request(const struct transaction *transaction, struct buffer *body)
{
    bool has_conditions = transaction->conditions.length;
    buffer_printf(body, "{\"compare\":[%s],\"failure\":[%s],\"success\":[{\"request_put\":{",
                  has_conditions ? transaction->conditions.data + 1 : "",
                  transaction->questions.length ? transaction->questions.data + 1 : "");
    etcd_add_text(body, "key", ETCD_HEAD);
    buffer_printf(body, "}}%s]}", transaction->operations.length ? transaction->operations.data : "");
    body->failed |= transaction->conditions.failed || transaction->operations.failed || transaction->questions.failed;
}

/* ---- The reply ---- */

static json_object *item(json_object *array, size_t index)
{
    return index < json_count(array) ? json_object_array_get_idx(array, index) : NULL;
}

static int check_range(const struct change *change, json_object *range, struct problem *problem)
{
    return store_check_expectation(change, etcd_get_number(item(json_get_array(range, "kvs"), 0), "mod_revision"),
                                   problem);
}

static int explain_refusal(const struct change *changes, size_t count, json_object *responses, struct problem *problem)
{
    for (size_t i = 0, asked = 0; i < count; i++)
        if (has_condition(&changes[i]) &&
            check_range(&changes[i], json_get_object(item(responses, asked++), "response_range"), problem))
            return problem->status;
    return problem_set(problem, 503, "unavailable", "etcd has refused the change, though its conditions hold");
}

static int post(struct etcd *etcd, const char *path, const struct buffer *body, json_object **reply,
                struct problem *problem)
{
    AUTO_CALL struct call call = { path, body, .deadline_ms = monotonic_ms() + WRITE_TIMEOUT_MS };
    return etcd_call(etcd, &call, reply, problem);
}

static int commit(struct etcd *etcd, const struct transaction *transaction, struct change *changes, size_t count,
                  int64_t *revision, struct problem *problem)
{
    AUTO_BUFFER struct buffer body = { 0 };
    write_request(transaction, &body);
    AUTO_JSON json_object *reply = NULL;
    if (post(etcd, "/v3/kv/txn", &body, &reply, problem))
        return problem->status;
    json_object *responses = json_get_array(reply, "responses");
    if (!json_get_bool(reply, "succeeded", false))
        return explain_refusal(changes, count, responses, problem);
    for (size_t i = 0; i < count; i++) {
        json_object *put = json_get_object(item(responses, i + 1), "response_put");
        changes[i].existed =
            has_condition(&changes[i]) ? changes[i].expected != EXPECT_ABSENT : json_get_object(put, "prev_kv") != NULL;
    }
    *revision = etcd_get_number(json_get_object(reply, "header"), "revision");
    etcd->used_bytes += (int64_t)transaction->bytes;
    return 0;
}

/* ---- When space runs out ---- */

static int check_quota(struct etcd *etcd, struct problem *problem)
{
    int64_t now_ms = monotonic_ms(), measured_ms = etcd->measured_ms;
    if (now_ms - measured_ms >= MEASURE_INTERVAL_MS &&
        atomic_compare_exchange_strong(&etcd->measured_ms, &measured_ms, now_ms)) {
        AUTO_BUFFER struct buffer body = { 0 };
        buffer_add(&body, "{}");
        AUTO_CALL struct call call = { "/v3/maintenance/status", &body, .deadline_ms = now_ms + ETCD_TIMEOUT_MS,
                                       .is_repeatable = true };
        AUTO_JSON json_object *reply = NULL;
        if (etcd_call(etcd, &call, &reply, problem))
            return problem_set(problem, 503, "unavailable", "%s", problem->message);
        etcd->used_bytes = etcd_get_number(reply, "dbSizeInUse");
    }
    int64_t used_bytes = etcd->used_bytes;
    if (used_bytes < etcd->quota_bytes / 100 * QUOTA_PERCENT)
        return 0;
    return problem_set(problem, 507, "no_space",
                       "etcd uses %" PRId64 " of its %" PRId64 " MiB, and notes are written up to %d %%; delete notes "
                       "or other keys and run `memories defragment`, or raise etcd's quota",
                       used_bytes >> 20, etcd->quota_bytes >> 20, QUOTA_PERCENT);
}

/* A request for one key: the note's, or else the head. */
static int post_key(struct etcd *etcd, const char *path, const struct note *note, json_object **reply,
                    struct problem *problem)
{
    AUTO_BUFFER struct buffer body = { 0 };
    buffer_add(&body, "{");
    if (note)
        add_key(&body, note);
    else
        etcd_add_text(&body, "key", ETCD_HEAD);
    buffer_add(&body, "}");
    return post(etcd, path, &body, reply, problem);
}

/* A full etcd 3.4 refuses even a transaction that only deletes. But as it takes no write, no other one can come
 * between these steps. */
static int delete_when_full(struct etcd *etcd, struct change *change, int64_t *revision, struct problem *problem)
{
    AUTO_JSON json_object *found = NULL, *head = NULL, *deleted = NULL;
    if (post_key(etcd, "/v3/kv/range", &change->note, &found, problem) || check_range(change, found, problem) ||
        post_key(etcd, "/v3/kv/deleterange", NULL, &head, problem) ||
        post_key(etcd, "/v3/kv/deleterange", &change->note, &deleted, problem))
        return problem->status;
    if (!etcd_get_number(deleted, "deleted"))
        return store_check_expectation(change, 0, problem);
    change->existed = true;
    *revision = etcd_get_number(json_get_object(deleted, "header"), "revision");
    return 0;
}

/* ---- The whole ---- */

/* Nothing is written to a cluster before the follower has recognized it. Many notes at once also wait until the store
 * has this server's earlier ones: an import that ran ahead of it would keep all reads waiting. */
static int await_follower(struct etcd *etcd, size_t count, struct problem *problem)
{
    struct goal goal = { .checkpoint.revision = count > 1 ? etcd->written_revision : 0, .needs_touch = true };
    return follower_await(&etcd->follower, &goal, monotonic_ms() + WRITE_TIMEOUT_MS, problem);
}

int etcd_change(struct log *log, struct change *changes, size_t count, int64_t *revision, struct problem *problem)
{
    struct etcd *etcd = (struct etcd *)log;
    __attribute__((cleanup(transaction_clear))) struct transaction transaction = { 0 };
    for (size_t i = 0; i < count; i++) {
        changes[i].note.position = (uint32_t)i;
        if (has_condition(&changes[i]))
            add_condition(&transaction, &changes[i]);
        add_operation(&transaction, &changes[i]);
    }
    if (transaction.bytes > TRANSACTION_BYTES_MAX)
        return problem_set(problem, 413, "too_large",
                           "these %zu notes take %zu KiB in etcd, which writes %zu KiB at once; send fewer at a time",
                           count, transaction.bytes >> 10, TRANSACTION_BYTES_MAX >> 10);
    if (await_follower(etcd, count, problem) || (transaction.has_notes && check_quota(etcd, problem)))
        return problem->status;
    int status = commit(etcd, &transaction, changes, count, revision, problem);
    if (status == 507 && count == 1 && changes->is_deletion)
        status = delete_when_full(etcd, changes, revision, problem);
    if (status == 504)
        return log_outcome_is_unknown(problem);
    if (status)
        return status;
    etcd->written_revision = *revision;
    for (size_t i = 0; i < count; i++)
        changes[i].note.revision = *revision;
    return 0;
}
