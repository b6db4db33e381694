/*
 * import.c - stores a file of notes, see bulk.h
 *
 * The file is read twice, to check it and to store it, for it may be far larger than the server's memory.
 */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "server/api/bulk.h"

/* The notes for the next transaction, each with an arena of its own. */
struct batch {
    struct change changes[CHANGES_MAX];
    struct arena arenas[CHANGES_MAX];
    size_t count, bytes;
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
    batch->bytes = 0;
}

static int commit(struct request *request, struct batch *batch)
{
    const struct api *api = request->context;
    int status = log_change(api->log, batch->changes, batch->count, &batch->revision, &request->problem);
    if (!status)
        batch->stored = batch->taken;
    empty_batch(batch);
    return status;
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
    if ((batch->count == CHANGES_MAX || batch->bytes + bytes > TRANSACTION_BYTES_MAX) &&
        (status = commit(request, batch)))
        return status;

    size_t at = 0;
    while (at < batch->count && strcmp(batch->changes[at].note.id, note->id))
        at++;
    batch->count += at == batch->count;
    batch->changes[at] = (struct change){ .note = *note, .expected = EXPECT_ANYTHING };
    arena_clear(&batch->arenas[at]);
    batch->arenas[at] = *arena;
    *arena = (struct arena){ 0 };
    batch->bytes += bytes;
    batch->taken++;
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

    struct batch batch = { .revision = store_checkpoint(api->store).revision };
    status = store_all(request, format, &batch);
    empty_batch(&batch);
    buffer_clear(&batch.scratch);
    if (status) /* 504: the log may have taken the transaction that got no answer */
        return problem_set(problem, status, problem->code, "%sthe first %zu of %zu notes are stored; then: %s",
                           status == 504 ? "at least " : "", batch.stored, count, problem->message);
    buffer_printf(&request->answer, "{\"count\":%zu,\"revision\":%" PRId64 "}", count, batch.revision);
    return 0;
}
