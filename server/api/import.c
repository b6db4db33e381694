/*
 * import.c - stores a file of notes, see bulk.h
 *
 * The file is read twice, to check it and to store it, for it may be far larger than the server's memory.
 */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "server/api/bulk.h"

#define BATCH_TRANSACTIONS 10
#define BATCH_BYTES (4 * TRANSACTION_BYTES_MAX) /* no further transaction is begun beyond them */

/* The notes for the next few transactions, each with an arena of its own. */
struct batch {
    struct change changes[BATCH_TRANSACTIONS * CHANGES_MAX];
    struct arena arenas[BATCH_TRANSACTIONS * CHANGES_MAX];
    size_t count, bytes;
    struct change_list transactions[BATCH_TRANSACTIONS];
    size_t taken_until[BATCH_TRANSACTIONS];      /* `taken` at the end of each */
    size_t transaction_count, transaction_bytes; /* the bytes are those of the last one */
    size_t taken;     /* notes of the file, with those that a later one of the same id has replaced */
    size_t stored;    /* of these */
    int64_t revision; /* of the last transaction */
    struct buffer scratch;
};

static struct bulk bulk_of(const struct request *request, enum bulk_format format)
{
    return (struct bulk){ .format = format, .window.source = { request->body, request->body_fd, request->body_bytes } };
}

static int check_all(struct request *request, enum bulk_format format, size_t *count)
{
    AUTO_BULK struct bulk bulk = bulk_of(request, format);
    for (*count = 0;; ++*count) {
        AUTO_ARENA struct arena arena = { 0 };
        struct note note;
        int status = bulk_next(&bulk, &arena, &note, &request->problem);
        if (status || !note.text)
            return status;
    }
}

static void empty_batch(struct batch *batch)
{
    while (batch->count)
        arena_clear(&batch->arenas[--batch->count]);
    batch->bytes = batch->transaction_count = 0;
}

static int commit(struct request *request, struct batch *batch)
{
    const struct api *api = request->context;
    size_t done;
    int status = log_change_each(api->log, batch->transactions, batch->transaction_count, &done, &batch->revision,
                                 &request->problem);
    if (done)
        batch->stored = batch->taken_until[done - 1];
    empty_batch(batch);
    return status;
}

/* Sees to it that the last transaction has room for a note of this size. */
static int make_room(struct request *request, struct batch *batch, size_t bytes)
{
    if (batch->transaction_count && batch->transactions[batch->transaction_count - 1].count < CHANGES_MAX &&
        batch->transaction_bytes + bytes <= TRANSACTION_BYTES_MAX)
        return 0;
    if ((batch->transaction_count == BATCH_TRANSACTIONS || batch->bytes >= BATCH_BYTES) && commit(request, batch))
        return request->problem.status;
    batch->transactions[batch->transaction_count++] = (struct change_list){ &batch->changes[batch->count], 0 };
    batch->transaction_bytes = 0;
    return 0;
}

/* Takes the note and its arena. */
static int add_note(struct request *request, struct batch *batch, struct note *note, struct arena *arena)
{
    int status = note_ensure_id(note, arena, &request->problem);
    if (status)
        return status;
    note->space = request->space;
    size_t bytes = note_written_bytes(note, &batch->scratch);
    if (batch->scratch.failed)
        return problem_no_memory(&request->problem);
    if ((status = make_room(request, batch, bytes)))
        return status;

    struct change_list *transaction = &batch->transactions[batch->transaction_count - 1];
    size_t at = batch->count - transaction->count;
    while (at < batch->count && strcmp(batch->changes[at].note.id, note->id))
        at++;
    transaction->count += at == batch->count;
    batch->count += at == batch->count;
    batch->changes[at] = (struct change){ .note = *note, .expected = EXPECT_ANYTHING };
    arena_clear(&batch->arenas[at]);
    batch->arenas[at] = *arena;
    *arena = (struct arena){ 0 };
    batch->bytes += bytes;
    batch->transaction_bytes += bytes;
    batch->taken_until[batch->transaction_count - 1] = ++batch->taken;
    return 0;
}

static int store_all(struct request *request, enum bulk_format format, struct batch *batch)
{
    AUTO_BULK struct bulk bulk = bulk_of(request, format);
    for (;;) {
        AUTO_ARENA struct arena arena = { 0 };
        struct note note;
        int status = bulk_next(&bulk, &arena, &note, &request->problem);
        if (!status && !note.text)
            return batch->count ? commit(request, batch) : 0;
        if (status || (status = add_note(request, batch, &note, &arena)))
            return status;
    }
}

int bulk_import(struct request *request, enum bulk_format format)
{
    const struct api *api = request->context;
    struct problem *problem = &request->problem;
    size_t count;
    int status = check_all(request, format, &count);
    if (status)
        return status;

    AUTO_FREE struct batch *batch = calloc(1, sizeof *batch);
    if (!batch)
        return problem_no_memory(problem);
    batch->revision = store_checkpoint(api->store).revision;
    status = store_all(request, format, batch);
    empty_batch(batch);
    buffer_clear(&batch->scratch);
    if (status) /* 504: the log may have taken the transaction that got no answer */
        return problem_set(problem, status, problem->code, "%sthe first %zu of %zu notes are stored; then: %s",
                           status == 504 ? "at least " : "", batch->stored, count, problem->message);
    buffer_printf(&request->answer, "{\"count\":%zu,\"revision\":%" PRId64 "}", count, batch->revision);
    return 0;
}
