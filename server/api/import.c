/*
 * import.c - stores a file of notes, see bulk.h
 *
 * The file is read twice, to check it and to store it, for it may be far larger than the server's memory.
 */
#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/fnv.h"
#include "server/api/bulk.h"

#define COMPARED_IDS_MAX 1000000
/* They share a commit, and so the pages of the indexes that it writes. Other writes wait for it. */
#define BATCH_TRANSACTIONS 20
#define BATCH_BYTES (5 * TRANSACTION_BYTES_MAX) /* no further transaction is begun beyond them */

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

/* ---- The request ---- */

static struct text_source body_of(const struct request *request)
{
    return (struct text_source){ request->body, request->body_fd, request->body_bytes };
}

bool bulk_is_import(const struct request *request, enum bulk_format *format)
{
    *format = BULK_JSON_LINES;
    return bulk_find_format(request_header(request, "Content-Type"), format) || json_file_is_foreign(body_of(request));
}

static int read_charset(struct request *request, const char **charset)
{
    const char *type = request_header(request, "Content-Type"), *at = type ? strcasestr(type, "charset=") : NULL;
    if (!at)
        return 0;
    at += strlen("charset=");
    at += *at == '"';
    char *name = arena_copy(&request->arena, at, strcspn(at, "\"; "));
    if (!name)
        return problem_no_memory(&request->problem);
    for (*charset = name; *name; name++)
        *name = (char)tolower((unsigned char)*name);
    return 0;
}

static int read_options(struct request *request, struct input_options *options)
{
    options->text_name = request_parameter(request, "text");
    if (api_check_parameters(request, (const char *[]){ "text", "dates", "zone", NULL }) ||
        read_charset(request, &options->charset))
        return request->problem.status;
    if (text_equals(options->text_name, ""))
        return problem_invalid(&request->problem, "text", "name the column or property that has the notes' text");
    return date_style_parse(request_parameter(request, "dates"), request_parameter(request, "zone"), &options->dates,
                            &request->problem);
}

/* ---- Checking ---- */

struct findings {
    size_t count;
    size_t repeated;         /* of these, the notes whose id an earlier one has */
    struct buffer *warnings; /* for the answer */
};

struct seen_id {
    uint64_t hash;
    size_t line;
};

static int compare_ids(const void *one, const void *other)
{
    const struct seen_id *a = one, *b = other;
    return a->hash != b->hash ? (a->hash > b->hash) - (a->hash < b->hash) : (a->line > b->line) - (a->line < b->line);
}

static size_t count_repeated(struct seen_id *ids, size_t count, struct input *input)
{
    array_sort(ids, count, sizeof *ids, compare_ids);
    for (size_t i = 1; i < count; i++) {
        input->line = ids[i].line;
        if (ids[i].hash == ids[i - 1].hash)
            input_warn(input, WARNING_SAME_ID, "a note has the same id as one in line %zu, and replaces it",
                       ids[i - 1].line);
    }
    return input->warnings[WARNING_SAME_ID].count;
}

static int check_all(const struct bulk *unread, struct findings *findings, struct problem *problem)
{
    AUTO_BULK struct bulk bulk = *unread;
    AUTO_BUFFER struct buffer ids = { 0 };
    for (;; findings->count++) {
        AUTO_ARENA struct arena arena = { 0 };
        struct note note;
        if (bulk_next(&bulk, &arena, &note, problem))
            return problem->status;
        if (!note.text)
            break;
        if (note.id && findings->count < COMPARED_IDS_MAX) {
            struct seen_id id = { fnv1a_64(FNV1A_64_START, note.id, strlen(note.id)), bulk.input.line };
            buffer_add_bytes(&ids, &id, sizeof id);
        }
    }
    findings->repeated = count_repeated((void *)ids.data, ids.length / sizeof(struct seen_id), &bulk.input);
    input_write_warnings(&bulk.input, findings->warnings);
    return ids.failed || findings->warnings->failed ? problem_no_memory(problem) : 0;
}

/* ---- Storing ---- */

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
    const struct api *api = request->context;
    /* A file that fits into one transaction gets one, with any log. */
    size_t most_bytes =
        batch->taken < CHANGES_MAX ? TRANSACTION_BYTES_MAX : log_bulk_bytes(api->log, TRANSACTION_BYTES_MAX);
    if (batch->transaction_count && batch->transactions[batch->transaction_count - 1].count < CHANGES_MAX &&
        batch->transaction_bytes + bytes <= most_bytes)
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
    batch->changes[at] = (struct change){ .note = *note, .expected = EXPECT_ANYTHING, .keeps_times = true };
    arena_clear(&batch->arenas[at]);
    batch->arenas[at] = *arena;
    *arena = (struct arena){ 0 };
    batch->bytes += bytes;
    batch->transaction_bytes += bytes;
    batch->taken_until[batch->transaction_count - 1] = ++batch->taken;
    return 0;
}

static int store_all(struct request *request, const struct bulk *unread, struct batch *batch)
{
    AUTO_BULK struct bulk bulk = *unread;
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
    struct bulk unread = { .format = format, .input.window.source = body_of(request) };
    AUTO_BUFFER struct buffer warnings = { 0 };
    struct findings findings = { .warnings = &warnings };
    int status = read_options(request, &unread.input.options);
    if (status || (status = check_all(&unread, &findings, problem)))
        return status;

    AUTO_FREE struct batch *batch = calloc(1, sizeof *batch);
    if (!batch)
        return problem_no_memory(problem);
    batch->revision = store_checkpoint(api->store).revision;
    status = store_all(request, &unread, batch);
    empty_batch(batch);
    buffer_clear(&batch->scratch);
    if (status) /* 504: the log may have taken the transaction that got no answer */
        return problem_set(problem, status, problem->code, "%sthe first %zu of %zu notes are stored; then: %s",
                           status == 504 ? "at least " : "", batch->stored, findings.count, problem->message);
    buffer_printf(&request->answer, "{\"count\":%zu,\"revision\":%" PRId64 "%s}", findings.count - findings.repeated,
                  batch->revision, warnings.length ? warnings.data : "");
    return 0;
}
