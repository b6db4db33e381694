/*
 * import.c - stores a file of notes, see bulk.h
 *
 * The file is read twice, to check it and to store it, for it may be far larger than the server's memory. The second
 * reading goes in batches, each of which is compared with the stored notes before it is written.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/utf8.h"
#include "server/api/bulk.h"
#include "server/api/import_compare.h"
#include "server/api/import_file.h"
#include "server/api/import_options.h"
#include "server/index/segment/bits.h"

#define BATCH_BYTES (5 * TRANSACTION_BYTES_MAX)
#define ALIAS_SUFFIX_BYTES sizeof "~0123456789abcdef"

static struct text_source body_of(const struct request *request)
{
    return (struct text_source){ request->body, request->body_fd, request->body_bytes };
}

bool bulk_is_import(const struct request *request, enum bulk_format *format)
{
    *format = BULK_JSON_LINES;
    return bulk_find_format(request_header(request, "Content-Type"), format) || request->parameter_count ||
           request->is_for_all_spaces || json_file_is_foreign(body_of(request));
}

static void tally(struct import *import, const struct record *record)
{
    struct input *input = &import->bulk.input;
    bool is_renamed = record->verdict == NEW && record->note.id == record->alias;
    import->counts[record->verdict]++;
    import->renamed += is_renamed;
    input->line = record->line;
    if (record->verdict == REPLACED && import->policy != EXISTING_REPLACE)
        input_warn(input, WARNING_REPLACED, "this record replaces the note \"%.80s\", which has different content",
                   record->note.id);
    if (is_renamed && import->policy != EXISTING_BOTH)
        input_warn(input, WARNING_RENAMED,
                   "this row's numeric id belongs to another note, so the row is added with the id \"%.80s\"; "
                   "to correct existing notes, edit an export and import it (with the setting `defaults: "
                   "\"1.0\"`, such a row replaces the existing note)",
                   record->note.id);
}

static bool has_id(const struct change_list *transaction, const char *id)
{
    for (size_t i = 0; i < transaction->count; i++)
        if (!strcmp(transaction->changes[i].note.id, id))
            return true;
    return false;
}

/* Returns how many transactions the batch takes. Beyond the compared ids an earlier note of the file may be about to
 * change the stored one, so a note is written there even if it is the same. */
static size_t divide_batch(struct import *import)
{
    const struct api *api = import->request->context;
    /* A file that fits into one transaction gets one, with any log. */
    size_t most_bytes =
        import->total <= CHANGES_MAX ? TRANSACTION_BYTES_MAX : log_bulk_bytes(api->log, TRANSACTION_BYTES_MAX);
    size_t count = 0, change_count = 0, bytes = 0;
    struct change_list *last = NULL;
    for (struct record *record = import->records; record < import->records + import->count; record++) {
        bool is_compared = record->index < COMPARED_IDS_MAX;
        if (record->verdict == KEPT || (record->verdict == SAME && is_compared))
            continue;
        if (!last || last->count == CHANGES_MAX || bytes + record->bytes > most_bytes ||
            ((!is_compared || strchr(record->note.id, '~')) && has_id(last, record->note.id))) {
            last = &import->transactions[count++];
            *last = (struct change_list){ &import->changes[change_count], 0 };
            bytes = 0;
        }
        last->changes[last->count++] =
            (struct change){ record->note, .expected = EXPECT_ANYTHING, .keeps_times = true };
        import->sources[change_count++] = record;
        bytes += record->bytes;
    }
    return count;
}

static int store_batch(struct import *import, struct problem *problem)
{
    const struct api *api = import->request->context;
    if (import_compare_batch(import, problem))
        return problem->status;

    size_t count = import->is_dry_run ? 0 : divide_batch(import), done = 0, written = 0;
    int status = count ? log_change_each(api->log, import->transactions, count, &done, &import->revision, problem) : 0;
    for (size_t i = 0; i < done; i++)
        written += import->transactions[i].count;

    for (size_t i = 0; i < written; i++)
        if (import->changes[i].existed && import->sources[i]->verdict == NEW) /* another client was quicker */
            import->sources[i]->verdict = REPLACED;
    const struct record *end = status ? import->sources[written] : import->records + import->count;
    for (const struct record *record = import->records; record < end; record++) {
        tally(import, record);
        import->stored = record->index + 1;
    }
    return status;
}

/* Adds the next note of the file to the batch. */
static int add_record(struct import *import, size_t index, struct problem *problem)
{
    struct record *record = &import->records[import->count++];
    struct note *note = &record->note;
    *record = (struct record){ .index = index };
    if (import_read_note(import, &import->bulk, &record->arena, note, problem))
        return problem->status;
    if (!note->text || (index < COMPARED_IDS_MAX && bits_has(import->superseded, index))) {
        arena_clear(&import->records[--import->count].arena);
        return 0;
    }

    record->has_id = note->id;
    record->line = import->bulk.input.line;
    record->is_exported = import->bulk.input.is_exported;
    record->ownerless_id = import->bulk.input.ownerless_id;
    record->cells = import->bulk.input.cells;
    uint64_t hash = import_alias_hash(import, &import->bulk.input, note);
    if (hash) {
        char alias[NOTE_ID_BYTES_MAX];
        snprintf(alias, sizeof alias, "%.*s~%016" PRIx64,
                 (int)utf8_uncut_bytes(note->id, strnlen(note->id, sizeof alias - ALIAS_SUFFIX_BYTES)), note->id, hash);
        if (!arena_keep(&record->arena, alias, &record->alias))
            return problem_no_memory(problem);
        if (index < COMPARED_IDS_MAX && bits_has(import->repeated, index))
            note->id = record->alias;
    }

    if (note_ensure_id(note, &record->arena, problem))
        return problem->status;

    record->bytes = note_written_bytes(note, &import->scratch) + (hash ? ALIAS_SUFFIX_BYTES : 0);
    import->bytes += record->bytes;
    return import->scratch.failed ? problem_no_memory(problem) : 0;
}

/* It reads once beyond the last note, for the warnings about the file's end. */
static int store_all(struct import *import, struct problem *problem)
{
    const struct api *api = import->request->context;
    import->revision = store_checkpoint(api->store).revision;
    int status = 0;
    for (size_t index = 0; !status && index <= import->total;) {
        while (!status && index <= import->total && import->count < BATCH_NOTES && import->bytes < BATCH_BYTES)
            status = add_record(import, index++, problem);
        if (!status)
            status = store_batch(import, problem);
        for (import->bytes = 0; import->count;)
            arena_clear(&import->records[--import->count].arena);
    }

    if (status && !import->is_dry_run) /* 504: the log may have taken the transaction that got no answer */
        problem_set(problem, status, problem->code,
                    "%sthe first %zu of %zu notes are stored, and have replaced %zu existing notes; then the "
                    "import failed: %s",
                    status == 504 ? "at least " : "", import->stored, import->total, import->counts[REPLACED],
                    problem->message);
    return status;
}

static void write_answer(const struct import *import, struct buffer *answer)
{
    const size_t *counts = import->counts;
    buffer_printf(
        answer,
        "{\"count\":%zu,\"new\":%zu,\"same\":%zu,\"replaced\":%zu,\"kept\":%zu,\"renamed\":%zu,\"revision\":%" PRId64
        "%s",
        counts[NEW] + counts[SAME] + counts[REPLACED], counts[NEW], counts[SAME], counts[REPLACED], counts[KEPT],
        import->renamed, import->revision, import->is_dry_run ? ",\"dry_run\":true" : "");
    if (import->examples.length)
        buffer_printf(answer, ",\"replaces\":[%s]", import->examples.data);
    input_write_warnings(&import->bulk.input, answer);
    buffer_add(answer, "}");
}

int bulk_import(struct request *request, enum bulk_format format)
{
    const struct api *api = request->context;
    struct problem *problem = &request->problem;
    AUTO_FREE struct import *import = calloc(1, sizeof *import);
    if (!import)
        return problem_no_memory(problem);
    import->request = request;
    import->bulk = (struct bulk){ .format = format, .input.window.source = body_of(request) };

    int status = import_read_options(import);
    if (!status)
        status = import_check_file(import, problem);
    if (!status)
        status = log_catch_up(api->log, REVISION_LATEST, problem);
    if (!status)
        status = store_all(import, problem);
    if (!status)
        write_answer(import, &request->answer);

    bulk_clear(&import->bulk);
    buffer_clear(&import->scratch);
    buffer_clear(&import->examples);
    return status;
}
