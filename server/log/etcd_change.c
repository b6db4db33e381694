/*
 * etcd_change.c - changes notes by a transaction of etcd, see etcd.h
 *
 * A note's value has the time of its first writing, which comes from the note that it replaces. So each write is made
 * on the condition that this is the one which the store has. If the store was behind, etcd's refusal has the right
 * one, and the write is sent again.
 */
#include <inttypes.h>

#include "common/base/clock.h"
#include "common/base/json.h"
#include "server/log/etcd.h"
#include "server/log/wire.h"

/* etcd's default for --max-request-bytes, less what each operation needs beside its key and value. */
#define TRANSACTION_BYTES_MAX (((size_t)1536 << 10) - (2 * CHANGES_MAX + 1) * 64)
#define OPERATIONS_MAX 128 /* its default for --max-txn-ops */
/* A transaction within another may have as many operations as the outer one leaves. */
#define NESTED_DELETIONS 20
static_assert(2 + CHANGES_MAX + (CHANGES_MAX + NESTED_DELETIONS - 1) / NESTED_DELETIONS + NESTED_DELETIONS <=
                  OPERATIONS_MAX,
              "etcd's limit on operations per transaction must allow for the head key, the receipt key, "
              "all note changes, and the deletions of their embeddings");

#define ATTEMPTS_MAX 20 /* from the third on, another client has created or deleted one of the notes since the last */

/* ---- The request ---- */

/* The note that a write is taken to replace. All zero: there is none. */
struct predecessor {
    int64_t revision, created_us;
    int64_t create_revision; /* of its key, if etcd has told it */
};

struct transaction {
    struct buffer conditions, operations, questions; /* each item with a comma before it */
    size_t bytes;                                    /* of keys and values */
    bool has_notes;                                  /* it does not only delete */
    struct etcd_receipt receipt;                     /* its key is empty if there is none */
    struct predecessor predecessors[CHANGES_MAX];
    bool is_outdated; /* it was refused only for its predecessors, which are corrected now */
};

static void transaction_clear(struct transaction *transaction)
{
    buffer_clear(&transaction->conditions);
    buffer_clear(&transaction->operations);
    buffer_clear(&transaction->questions);
}

static bool writes_note(const struct change *change)
{
    return !change->is_embedding && !change->is_deletion;
}

/* As etcd_add_text, for the note's key. Returns the length of that. */
static size_t add_key(struct buffer *buffer, const char *opening, const char *prefix, const struct note *note,
                      const char *closing)
{
    AUTO_BUFFER struct buffer key = { 0 };
    buffer_printf(&key, "%s%s/%s", prefix, note->space, note->id);
    etcd_add_bytes(buffer, opening, key.data, key.length, closing);
    buffer->failed |= key.failed;
    return key.length;
}

static void begin_comparison(struct buffer *conditions, const char *result, int64_t revision)
{
    buffer_printf(conditions, ",{\"target\":\"MOD\",\"result\":\"%s\",\"mod_revision\":\"%" PRId64 "\",", result,
                  revision);
}

/* A key that is not there has the revision 0, and none has less. */
static void begin_condition(struct buffer *conditions, const struct change *change, const struct predecessor *known)
{
    if (change->is_deletion && change->expected > 0)
        begin_comparison(conditions, "EQUAL", change->expected);
    else if (change->is_deletion)
        begin_comparison(conditions, change->expected == EXPECT_ABSENT ? "LESS" : "GREATER", 0);
    else if (store_check_expectation(change, known->revision,
                                     &(struct problem){ 0 })) /* the refusal tells who is right */
        begin_comparison(conditions, "LESS", 0);
    else if (change->expected > 0 || !known->create_revision)
        begin_comparison(conditions, "EQUAL", known->revision);
    else /* this holds however often others replace the note */
        buffer_printf(conditions, ",{\"target\":\"CREATE\",\"result\":\"EQUAL\",\"create_revision\":\"%" PRId64 "\",",
                      known->create_revision);
}

static void add_condition(struct transaction *transaction, const struct change *change, const struct predecessor *known)
{
    begin_condition(&transaction->conditions, change, known);
    transaction->bytes += add_key(&transaction->conditions, "\"key\":", ETCD_NOTES, &change->note, "}");

    buffer_printf(&transaction->questions, ",{\"request_range\":{\"keys_only\":%s,",
                  change->is_deletion ? "true" : "false");
    transaction->bytes += add_key(&transaction->questions, "\"key\":", ETCD_NOTES, &change->note, "}}");
}

static void add_value(struct transaction *transaction, const struct change *change)
{
    AUTO_BUFFER struct buffer value = { 0 };
    wire_write_value(&value, change);
    etcd_add_bytes(&transaction->operations, ",\"value\":", value.data, value.length, "");
    transaction->operations.failed |= value.failed;
    transaction->bytes += value.length;
    transaction->has_notes = true;
}

static void add_operation(struct transaction *transaction, const struct change *change)
{
    struct buffer *operations = &transaction->operations;
    buffer_add(operations, change->is_deletion ? ",{\"request_delete_range\":{" : ",{\"request_put\":{");
    transaction->bytes += add_key(operations, "\"key\":", ETCD_NOTES, &change->note, "");
    if (!change->is_deletion)
        add_value(transaction, change);
    buffer_add(operations, "}}");
}

/* Begins a transaction whose one operation, which follows, is made if the key has this revision. */
static size_t add_if_unchanged(struct buffer *buffer, const char *prefix, const struct note *note, int64_t revision)
{
    buffer_printf(buffer, "{\"compare\":[{\"target\":\"MOD\",\"result\":\"EQUAL\",\"mod_revision\":\"%" PRId64 "\",",
                  revision);
    return add_key(buffer, "\"key\":", prefix, note, "}],\"success\":[");
}

/* Each has a condition of its own, so that a note that has changed does not fail the others. */
static void add_embedding(struct transaction *transaction, const struct change *change)
{
    struct buffer *operations = &transaction->operations;
    buffer_add(operations, ",{\"request_txn\":");
    transaction->bytes += add_if_unchanged(operations, ETCD_NOTES, &change->note, change->expected);
    transaction->bytes += add_key(operations, "{\"request_put\":{\"key\":", ETCD_VECTORS, &change->note, "");
    add_value(transaction, change);
    buffer_add(operations, "}}]}}");
}

static void add_deletions_of_embeddings(struct transaction *transaction, const struct change *changes, size_t count)
{
    struct buffer *operations = &transaction->operations;
    for (size_t i = 0; i < count; i++) {
        buffer_add(operations, i % NESTED_DELETIONS ? "," : ",{\"request_txn\":{\"success\":[");
        transaction->bytes +=
            add_key(operations, "{\"request_delete_range\":{\"key\":", ETCD_VECTORS, &changes[i].note, "");
        buffer_add(operations, (i + 1) % NESTED_DELETIONS && i + 1 < count ? "}}" : "}}]}}");
    }
}

/* In place of those of an earlier attempt. */
static void add_changes(struct transaction *transaction, struct change *changes, size_t count)
{
    int64_t now_us = instant_now_us();
    transaction_clear(transaction);
    transaction->bytes = 0;
    for (size_t i = 0; i < count; i++) {
        const struct predecessor *known = &transaction->predecessors[i];
        changes[i].note.position = (uint32_t)i;
        if (writes_note(&changes[i]))
            store_stamp(&changes[i], known->revision, known->created_us, now_us);
        if (changes[i].is_embedding) {
            add_embedding(transaction, &changes[i]);
        } else {
            add_condition(transaction, &changes[i], known);
            add_operation(transaction, &changes[i]);
        }
    }
    if (count && !changes->is_embedding)
        add_deletions_of_embeddings(transaction, changes, count);
}

/* It is not counted among the bytes: the room that is left for each operation has enough to spare. */
static void add_receipt(struct transaction *transaction)
{
    const struct etcd_receipt *receipt = &transaction->receipt;
    begin_comparison(&transaction->conditions, "LESS", receipt->after_revision + 1);
    etcd_add_text(&transaction->conditions, "\"key\":", receipt->key, "}");

    etcd_add_text(&transaction->questions, ",{\"request_range\":{\"keys_only\":true,\"key\":", receipt->key, "}}");

    etcd_add_text(&transaction->operations, ",{\"request_put\":{\"key\":", receipt->key, ",");
    etcd_add_text(&transaction->operations, "\"value\":", receipt->value, "}}");
}

static void write_request(const struct transaction *transaction, struct buffer *body)
{
    bool has_conditions = transaction->conditions.length;
    buffer_printf(body, "{\"compare\":[%s],\"failure\":[%s],\"success\":[{\"request_put\":{",
                  has_conditions ? transaction->conditions.data + 1 : "",
                  transaction->questions.length ? transaction->questions.data + 1 : "");
    etcd_add_text(body, "\"key\":", ETCD_HEAD, "");
    buffer_printf(body, "}}%s]}", transaction->operations.length ? transaction->operations.data : "");
    body->failed |= transaction->conditions.failed || transaction->operations.failed || transaction->questions.failed;
}

/* ---- The reply ---- */

/* Of the first key of a range; 0 if there is none. */
static int64_t revision_in(json_object *range)
{
    return etcd_get_number(json_at(json_get_array(range, "kvs"), 0), "mod_revision");
}

static int check_range(const struct change *change, json_object *range, struct problem *problem)
{
    return store_check_expectation(change, revision_in(range), problem);
}

/* A damaged value tells no time. */
static int read_predecessor(json_object *range, struct predecessor *predecessor, struct problem *problem)
{
    json_object *pair = json_at(json_get_array(range, "kvs"), 0);
    AUTO_ARENA struct arena arena = { 0 };
    struct change change = { 0 };
    size_t bytes;
    const char *value = etcd_get_bytes(pair, "value", &arena, &bytes);
    if (!value || wire_read_value(value, bytes, &arena, &change, &(struct problem){ 0 }) >= 500)
        return problem_no_memory(problem);
    *predecessor =
        (struct predecessor){ revision_in(range), change.note.created_us, etcd_get_number(pair, "create_revision") };
    return 0;
}

static int explain_refusal(struct transaction *transaction, const struct change *changes, size_t count,
                           json_object *responses, struct problem *problem)
{
    for (size_t i = 0; i < count && !changes[i].is_embedding; i++) {
        json_object *range = json_get_object(json_at(responses, i), "response_range");
        if (check_range(&changes[i], range, problem) ||
            (writes_note(&changes[i]) && read_predecessor(range, &transaction->predecessors[i], problem)))
            return problem->status;
    }
    transaction->is_outdated = true;
    return problem_set(problem, 503, "unavailable",
                       "the write keeps conflicting with other clients that create and delete the same notes; try "
                       "again");
}

/* Only etcd's lost answer knew which notes were there before. */
static int recall_existence(struct etcd *etcd, struct etcd_receipt *receipt, struct change *change, int64_t revision,
                            struct problem *problem)
{
    AUTO_BUFFER struct buffer key = { 0 };
    AUTO_JSON json_object *pair = NULL;
    buffer_printf(&key, ETCD_NOTES "%s/%s", change->note.space, change->note.id);
    if (key.failed)
        return problem_set(problem, 504, "outcome_unknown", "out of memory");
    if (etcd_read_past(etcd, receipt, key.data, revision - 1, &pair, problem))
        return problem->status;
    change->existed = pair;
    return 0;
}

/* The receipt's key is the last of the questions. If it has changed, an earlier attempt may have been made. */
static int take_refusal(struct etcd *etcd, struct transaction *transaction, json_object *responses,
                        struct change *changes, size_t count, int64_t *revision, struct problem *problem)
{
    struct etcd_receipt *receipt = &transaction->receipt;
    json_object *last = json_get_object(json_at(responses, json_count(responses) - 1), "response_range");
    if (!*receipt->key || revision_in(last) <= receipt->after_revision)
        return explain_refusal(transaction, changes, count, responses, problem);
    int status = etcd_find_receipt(etcd, receipt, revision_in(last), revision, problem);
    for (size_t i = 0; !status && i < count; i++)
        status = recall_existence(etcd, receipt, &changes[i], *revision, problem);
    return status;
}

static int commit(struct etcd *etcd, struct transaction *transaction, struct change *changes, size_t count,
                  int64_t *revision, struct problem *problem)
{
    AUTO_BUFFER struct buffer body = { 0 };
    write_request(transaction, &body);
    AUTO_JSON json_object *reply = NULL;
    struct etcd_receipt *receipt = *transaction->receipt.key ? &transaction->receipt : NULL;
    if (receipt ? etcd_post_until_known(etcd, receipt, "/v3/kv/txn", &body, &reply, problem)
                : etcd_post(etcd, "/v3/kv/txn", &body, &reply, problem))
        return problem->status;
    if (!json_get_bool(reply, "succeeded", false))
        return take_refusal(etcd, transaction, json_get_array(reply, "responses"), changes, count, revision, problem);
    for (size_t i = 0; i < count; i++)
        changes[i].existed = changes[i].is_deletion || transaction->predecessors[i].revision;
    *revision = etcd_get_number(json_get_object(reply, "header"), "revision");
    etcd->used_bytes += 2 * (int64_t)transaction->bytes; /* until it is measured: pages may be half empty */
    return 0;
}

/* ---- When space runs out ---- */

/* A request for one key: the note's behind the prefix, or without a note that key itself. */
static int post_key(struct etcd *etcd, const char *path, const char *prefix, const struct note *note,
                    json_object **reply, struct problem *problem)
{
    AUTO_BUFFER struct buffer body = { 0 };
    if (note)
        add_key(&body, "{\"key\":", prefix, note, "}");
    else
        etcd_add_text(&body, "{\"key\":", prefix, "}");
    return etcd_post(etcd, path, &body, reply, problem);
}

/* A full etcd 3.4 refuses even a transaction that only deletes. But as it takes no write, no other one can come
 * between these steps. */
static int delete_when_full(struct etcd *etcd, struct change *change, int64_t *revision, struct problem *problem)
{
    AUTO_JSON json_object *found = NULL, *head = NULL, *embedding = NULL, *deleted = NULL;
    if (post_key(etcd, "/v3/kv/range", ETCD_NOTES, &change->note, &found, problem) ||
        check_range(change, found, problem) || post_key(etcd, "/v3/kv/deleterange", ETCD_HEAD, NULL, &head, problem) ||
        post_key(etcd, "/v3/kv/deleterange", ETCD_VECTORS, &change->note, &embedding, problem) ||
        post_key(etcd, "/v3/kv/deleterange", ETCD_NOTES, &change->note, &deleted, problem))
        return problem->status;
    if (!etcd_get_number(deleted, "deleted"))
        return store_check_expectation(change, 0, problem);
    change->existed = true;
    *revision = etcd_get_number(json_get_object(deleted, "header"), "revision");
    return 0;
}

/* ---- The whole ---- */

void etcd_drop_embedding(struct etcd *etcd, const struct note *embedding)
{
    AUTO_BUFFER struct buffer body = { 0 };
    add_if_unchanged(&body, ETCD_VECTORS, embedding, embedding->revision);
    add_key(&body, "{\"request_delete_range\":{\"key\":", ETCD_VECTORS, embedding, "}}]}");
    AUTO_JSON json_object *reply = NULL;
    etcd_post(etcd, "/v3/kv/txn", &body, &reply, &(struct problem){ 0 });
}

/* Nothing is written to a cluster before the follower has recognized it. Many notes at once also wait until the store
 * has this server's earlier ones: an import that ran ahead of it would keep all reads waiting. */
static int await_follower(struct etcd *etcd, size_t count, struct problem *problem)
{
    struct goal goal = { .checkpoint.revision = count > 1 ? etcd->written_revision : 0, .needs_touch = true };
    return follower_await(&etcd->follower, &goal, clock_monotonic_ms() + ETCD_WRITE_TIMEOUT_MS, problem);
}

static int take_predecessor(const struct note *note, void *context, struct problem *problem)
{
    *(struct predecessor *)context = (struct predecessor){ .revision = note->revision, .created_us = note->created_us };
    return 0;
}

/* A read that fails only costs another attempt. */
static void guess_predecessors(struct store *store, struct transaction *transaction, const struct change *changes,
                               size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (writes_note(&changes[i]))
            store_get(store, changes[i].note.space, changes[i].note.id, take_predecessor, &transaction->predecessors[i],
                      &(struct problem){ 0 });
}

/* All attempts have one receipt, so at most one is made, even if an earlier one is still on its way. */
static int attempt(struct etcd *etcd, struct transaction *transaction, struct change *changes, size_t count,
                   int64_t *revision, struct problem *problem)
{
    for (int attempts = 1;; attempts++) {
        if (*transaction->receipt.key)
            add_receipt(transaction);
        transaction->is_outdated = false;
        int status = commit(etcd, transaction, changes, count, revision, problem);
        if (!transaction->is_outdated)
            return status;
        if (attempts == ATTEMPTS_MAX)
            return transaction->receipt.is_in_doubt ? 504 : status;
        add_changes(transaction, changes, count);
    }
}

int etcd_change(struct log *log, struct change *changes, size_t count, int64_t *revision, struct problem *problem)
{
    struct etcd *etcd = (struct etcd *)log;
    __attribute__((cleanup(transaction_clear))) struct transaction transaction = { 0 };
    if (await_follower(etcd, count, problem) || follower_check_attached(&etcd->follower, problem))
        return problem->status;
    guess_predecessors(log->store, &transaction, changes, count);
    add_changes(&transaction, changes, count);
    if (transaction.bytes > TRANSACTION_BYTES_MAX)
        return problem_set(problem, 413, "too_large",
                           "these %zu notes need %zu KiB in etcd, but a transaction is limited to %zu KiB; send "
                           "fewer at a time",
                           count, transaction.bytes >> 10, TRANSACTION_BYTES_MAX >> 10);
    if ((transaction.has_notes && etcd_check_quota(etcd, false, problem)) ||
        (log->hold_ms && count && !changes->is_embedding && etcd_new_receipt(etcd, &transaction.receipt, problem)))
        return problem->status;
    int status = attempt(etcd, &transaction, changes, count, revision, problem);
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
