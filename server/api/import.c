/*
 * import.c - stores a file of notes, see bulk.h
 *
 * The file is read twice, to check it and to store it, for it may be far larger than the server's memory. The second
 * reading goes in batches, each of which is compared with the stored notes before it is written.
 */
#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/fnv.h"
#include "common/base/utf8.h"
#include "server/api/bulk.h"
#include "server/index/segment/bits.h"

#define COMPARED_IDS_MAX 1000000
/* They share a commit, and so the pages of the indexes that it writes. Other writes wait for it. */
#define BATCH_NOTES (20 * CHANGES_MAX)
#define BATCH_BYTES (5 * TRANSACTION_BYTES_MAX)
#define ALIAS_SUFFIX_BYTES sizeof "~0123456789abcdef"
#define EXAMPLES_MAX 10

/* For a note whose id the space has, with other content. By default it is replaced, except that the rule
 * import_keeps_both keeps both if the id is the number of a row. */
enum policy { EXISTING_REPLACE, EXISTING_KEEP, EXISTING_BOTH, EXISTING_DEFAULT };
static const char *const policy_names[] = { "replace", "keep", "both" };

enum verdict { NEW, SAME, REPLACED, KEPT, VERDICTS };

/* A note of the file. */
struct record {
    struct note note;
    struct arena arena;
    size_t index, line, bytes;
    enum verdict verdict;
    bool has_id, is_exported;
    const char *alias;        /* its id if its own is taken; NULL if it is never renamed */
    const char *ownerless_id; /* as in struct input */
};

struct seen_id {
    uint64_t hash, content; /* the latter is 0 unless the note may be renamed */
    uint32_t index, line;
};

struct import {
    struct request *request;
    struct bulk bulk;
    const char *id_prefix; /* or NULL */
    enum policy policy;
    bool is_dry_run;

    size_t total, stored;                           /* notes of the file; how many of the first ones are dealt with */
    uint64_t superseded[COMPARED_IDS_MAX / 64 + 1]; /* by index: a later note of the file has the same id */
    uint64_t repeated[COMPARED_IDS_MAX / 64 + 1];   /* an earlier one has, and both are kept */
    size_t counts[VERDICTS], renamed, example_count;
    struct buffer examples; /* of the notes that are replaced */
    int64_t revision;

    /* The batch */
    struct record records[BATCH_NOTES];
    const char *ids[BATCH_NOTES]; /* of the records that have yet to be looked up; otherwise NULL */
    size_t count, bytes;
    struct change changes[BATCH_NOTES];
    struct record *sources[BATCH_NOTES]; /* of the changes */
    struct change_list transactions[BATCH_NOTES];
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
    return bulk_find_format(request_header(request, "Content-Type"), format) || request->parameter_count ||
           json_file_is_foreign(body_of(request));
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

static int read_options(struct import *import)
{
    static const char *const names[] = { "text",     "date_column", "time_column", "dates",  "zone",
                                         "existing", "id_prefix",   "dry_run",     "advice", NULL };
    struct request *request = import->request;
    struct input_options *options = &import->bulk.input.options;
    const char *policy = request_parameter(request, "existing");
    bool gives_advice = true;
    if (api_check_parameters(request, names) || read_charset(request, &options->charset) ||
        api_read_flag(request, "dry_run", &import->is_dry_run) || api_read_flag(request, "advice", &gives_advice))
        return request->problem.status;
    options->gives_no_advice = !gives_advice;
    options->text_name = request_parameter(request, "text");
    options->date_name = request_parameter(request, "date_column");
    options->time_name = request_parameter(request, "time_column");
    if ((options->date_name || options->time_name) && import->bulk.format != BULK_CSV)
        return problem_invalid(&request->problem, NULL, "only a table has columns; in JSON, name the member \"time\"");
    import->id_prefix = text_or_null(request_parameter(request, "id_prefix"));
    while (import->policy < EXISTING_DEFAULT && !text_equals(policy, policy_names[import->policy]))
        import->policy++;
    if (policy && import->policy == EXISTING_DEFAULT)
        return problem_invalid(&request->problem, "existing", "\"%.60s\" is not replace, keep or both", policy);
    if (text_equals(options->text_name, ""))
        return problem_invalid(&request->problem, "text", "name the column or property that has the notes' text");
    return date_style_parse(request_parameter(request, "dates"), request_parameter(request, "zone"), &options->dates,
                            &request->problem);
}

static int read_note(const struct import *import, struct bulk *bulk, struct arena *arena, struct note *note,
                     struct problem *problem)
{
    int status = bulk_next(bulk, arena, note, problem);
    if (status || !note->id || !import->id_prefix)
        return status;
    AUTO_FREE char *id = text_format("%s%s", import->id_prefix, note->id);
    if (!id || !arena_keep(arena, id, &note->id))
        return problem_no_memory(problem);
    return note_check_id(id, problem) ? input_locate(&bulk->input, problem) : 0;
}

/* ---- Checking ---- */

/* In any format of a spreadsheet: 1,000 or 1 000, '001, #1, (1), 1.00E+03; but not 10.0.0.1 or 3.5.2026. */
static bool is_number(const char *id)
{
    static const char characters[] = "0123456789０１２３４５６７８９٠١٢٣٤٥٦٧٨٩#.,+()'’ \u00A0\u202F";
    const char *dot = strchr(id, '.'), *last_dot = strrchr(id, '.');
    if (dot != last_dot && (strspn(dot + 1, "0123456789") != 3 || last_dot != dot + 4))
        return false;
    size_t bytes;
    for (id += *id == '-'; *id; id += bytes) {
        for (bytes = 1; (id[bytes] & 0xC0) == 0x80;)
            bytes++;
        if (!memmem(characters, sizeof characters, id, bytes) && strncasecmp(id, "e+", 2))
            return false;
    }
    return true;
}

/* The hash in a note's alias, or 0 if it gets none. It is of the content, so the same file finds its notes again. */
static uint64_t alias_hash(struct import *import, const struct input *input, const struct note *note)
{
    const struct api *api = import->request->context;
    if (import->policy == EXISTING_DEFAULT && !api->import_keeps_both)
        return 0;
    if (!note->id || import->policy == EXISTING_REPLACE ||
        (import->policy != EXISTING_BOTH && (!input->is_row || import->id_prefix || !is_number(note->id))))
        return 0;
    buffer_truncate(&import->scratch, 0);
    note_write_members(&import->scratch, note, VECTOR_AS_BASE64);
    return fnv1a_64(FNV1A_64_START, import->scratch.data, import->scratch.length);
}

static int compare_ids(const void *one, const void *other)
{
    const struct seen_id *a = one, *b = other;
    return memcmp(a, b, offsetof(struct seen_id, index)) ?: (a->index > b->index) - (a->index < b->index);
}

/* Of the notes that share an id and are all kept, the first one has the id. */
static void mark_repetitions(struct import *import, struct seen_id *ids, size_t count)
{
    const struct seen_id *first = NULL;
    array_sort(ids, count, sizeof *ids, compare_ids);
    for (size_t i = 0; i < count; i++) {
        if (i + 1 < count && ids[i].hash == ids[i + 1].hash && ids[i].content == ids[i + 1].content) {
            bits_add(import->superseded, ids[i].index);
            import->bulk.input.line = ids[i + 1].line;
            input_warn(&import->bulk.input, WARNING_SAME_ID,
                       "a note has the same id as one in line %" PRIu32 ", and replaces it", ids[i].line);
        } else if (!first || first->hash != ids[i].hash) {
            first = &ids[i];
        } else { /* a note without an alias is sorted first, and stays so */
            bool is_earlier = first->content && ids[i].index < first->index;
            bits_add(import->repeated, is_earlier ? first->index : ids[i].index);
            first = is_earlier ? &ids[i] : first;
        }
    }
}

static int check_all(struct import *import, struct problem *problem)
{
    AUTO_BULK struct bulk bulk = import->bulk;
    AUTO_BUFFER struct buffer ids = { 0 };
    for (;; import->total++) {
        AUTO_ARENA struct arena arena = { 0 };
        struct note note;
        if (read_note(import, &bulk, &arena, &note, problem))
            return problem->status;
        if (!note.text)
            break;
        if (note.id && import->total < COMPARED_IDS_MAX) {
            struct seen_id id = { fnv1a_64(FNV1A_64_START, note.id, strlen(note.id)),
                                  alias_hash(import, &bulk.input, &note), (uint32_t)import->total,
                                  (uint32_t)bulk.input.line };
            buffer_add_bytes(&ids, &id, sizeof id);
        }
    }
    mark_repetitions(import, (void *)ids.data, ids.length / sizeof(struct seen_id));
    return ids.failed || import->scratch.failed ? problem_no_memory(problem) : 0;
}

/* ---- Comparing a batch with the stored notes ---- */

/* Whether a row is known to stand for the stored note, and does not only share its number. An export has the note's
 * first writing. A feature that is sent again with another `text=` has the old text among its tags. */
static bool is_row_of(struct note row, bool is_exported, const struct note *stored)
{
    bool keeps_text = false;
    for (size_t i = 0; i < row.tag_count; i++)
        keeps_text |= !*stored->text || !strcmp(row.tags[i].value, stored->text);
    row.text = stored->text;
    return (is_exported && row.created_us == stored->created_us) || (keeps_text && note_is_equal(&row, stored));
}

/* A vector that the file lacks stays while the text does. An export that was edited gets a new `updated`. */
static void replace(struct import *import, struct record *record, const struct note *stored)
{
    struct note *note = &record->note;
    record->verdict = REPLACED;
    if (!note->vector && stored->vector && !strcmp(note->text, stored->text)) {
        note->dimensions = stored->dimensions;
        note->vector = (void *)arena_copy(&record->arena, stored->vector, stored->dimensions * sizeof(float));
        import->scratch.failed |= !note->vector || !arena_keep(&record->arena, stored->model, &note->model);
        record->bytes += note_written_bytes(stored, &import->scratch); /* an upper bound */
    }
    if (note->created_us == stored->created_us && note->updated_us == stored->updated_us)
        note->created_us = note->updated_us = 0;
    if (import->example_count++ < EXAMPLES_MAX)
        api_add_example(&import->examples, stored);
}

static void judge(const struct note *stored, size_t index, void *context)
{
    struct import *import = context;
    struct record *record = &import->records[index];
    struct note own = record->note;
    bool has_its_times =
        (!own.created_us || own.created_us == stored->created_us) && own.updated_us <= stored->updated_us;
    bool is_alias = import->ids[index] == record->alias;
    if (!own.vector) { /* a file without it, such as an export as CSV, does not remove it */
        own.vector = stored->vector;
        own.dimensions = stored->dimensions;
        own.model = stored->model;
    }
    if (is_alias)
        record->note.id = record->alias;
    if (has_its_times && note_is_equal(&own, stored))
        record->verdict = SAME;
    else if (import->policy == EXISTING_KEEP || is_alias)
        record->verdict = KEPT;
    else if (import->policy == EXISTING_BOTH || (record->alias && !is_row_of(own, record->is_exported, stored)))
        record->note.id = record->alias;
    else
        replace(import, record, stored);
}

static bool batch_has_id(const struct import *import, const char *id)
{
    for (size_t i = 0; i < import->count; i++)
        if (!strcmp(import->records[i].note.id, id))
            return true;
    return false;
}

static void judge_ownerless(const struct note *stored, size_t index, void *context)
{
    struct import *import = context;
    struct record *record = &import->records[index];
    bool may_adopt = import->policy != EXISTING_BOTH && relation_lacks_only_owners(&record->note, stored);
    if (!may_adopt && !note_is_equal(&record->note, stored))
        return;
    if (batch_has_id(import, record->ownerless_id))
        return;

    record->note.id = record->ownerless_id;
    judge(stored, index, import);
}

/* Release 1.0.0 stored mem0's relations without owners, and so under other ids. The first owner to import such a
 * relation again adopts the note, which keeps its id. */
static int adopt_relations(struct import *import, struct problem *problem)
{
    const struct api *api = import->request->context;
    for (size_t i = 0; i < import->count; i++) {
        const struct record *record = &import->records[i];
        import->ids[i] = record->verdict == NEW ? record->ownerless_id : NULL;
    }

    return store_get_each(api->store, import->request->space, import->ids, import->count, judge_ownerless, import,
                          problem);
}

/* Aliases are looked up first, and then the ids: a note keeps its alias after the other note with its id is gone. */
static int judge_batch(struct import *import, struct problem *problem)
{
    const struct api *api = import->request->context;
    for (int round = 0; round < 2; round++) {
        for (size_t i = 0; i < import->count; i++) {
            const struct record *record = &import->records[i];
            bool has_own_id = record->has_id && record->note.id != record->alias;
            import->ids[i] = !round ? record->alias : has_own_id ? record->note.id : NULL;
        }
        if (store_get_each(api->store, import->request->space, import->ids, import->count, judge, import, problem))
            return problem->status;
    }
    if (!import->id_prefix && adopt_relations(import, problem))
        return problem->status;

    return import->scratch.failed || import->examples.failed ? problem_no_memory(problem) : 0;
}

static void tally(struct import *import, const struct record *record)
{
    struct input *input = &import->bulk.input;
    bool is_renamed = record->verdict == NEW && record->note.id == record->alias;
    import->counts[record->verdict]++;
    import->renamed += is_renamed;
    input->line = record->line;
    if (record->verdict == REPLACED && import->policy != EXISTING_REPLACE)
        input_warn(input, WARNING_REPLACED, "this replaces the note \"%.80s\", which has other content",
                   record->note.id);
    if (is_renamed && import->policy != EXISTING_BOTH)
        input_warn(input, WARNING_RENAMED,
                   "another note has this row's number as its id, so both are kept, and this one becomes \"%.80s\"; to "
                   "correct notes, edit an export and import that (with defaults: \"1.0\" the row replaces the note)",
                   record->note.id);
}

/* ---- Storing ---- */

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
    if (judge_batch(import, problem))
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
    if (read_note(import, &import->bulk, &record->arena, note, problem))
        return problem->status;
    if (!note->text || (index < COMPARED_IDS_MAX && bits_has(import->superseded, index))) {
        arena_clear(&import->records[--import->count].arena);
        return 0;
    }
    record->has_id = note->id;
    record->line = import->bulk.input.line;
    record->is_exported = import->bulk.input.is_exported;
    record->ownerless_id = import->bulk.input.ownerless_id;
    uint64_t hash = alias_hash(import, &import->bulk.input, note);
    if (hash) {
        char alias[NOTE_ID_BYTES_MAX];
        snprintf(alias, sizeof alias, "%.*s~%016" PRIx64,
                 (int)utf8_uncut_bytes(note->id, strnlen(note->id, sizeof alias - ALIAS_SUFFIX_BYTES)), note->id, hash);
        if (!arena_keep(&record->arena, alias, &record->alias))
            return problem_no_memory(problem);
        if (index < COMPARED_IDS_MAX && bits_has(import->repeated, index))
            note->id = record->alias;
    }
    note->space = import->request->space;
    if (note_ensure_id(note, &record->arena, problem))
        return problem->status;
    import->bytes += record->bytes = note_written_bytes(note, &import->scratch) + (hash ? ALIAS_SUFFIX_BYTES : 0);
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
        status = status ? status : store_batch(import, problem);
        for (import->bytes = 0; import->count;)
            arena_clear(&import->records[--import->count].arena);
    }
    if (status && !import->is_dry_run) /* 504: the log may have taken the transaction that got no answer */
        problem_set(problem, status, problem->code,
                    "%sthe first %zu of %zu notes are stored, and have replaced %zu; then: %s",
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
    int status = FIRST_FAILURE(read_options(import), check_all(import, problem),
                               log_catch_up(api->log, REVISION_LATEST, problem), store_all(import, problem));
    if (!status)
        write_answer(import, &request->answer);
    bulk_clear(&import->bulk);
    buffer_clear(&import->scratch);
    buffer_clear(&import->examples);
    return status;
}
