/* import_compare.c - decides which notes are new, kept or replaced, see import_compare.h */
#include "server/api/import_compare.h"

#include <string.h>

#define EXAMPLES_MAX 10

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

/* Whether the stored note has come from these cells, however their numbers were read then. */
static bool has_cells(struct note row, const struct tag *cells, const struct note *stored)
{
    if (!cells || row.tag_count != stored->tag_count)
        return false;
    for (size_t i = 0; i < row.tag_count; i++)
        if (strcmp(cells[i].name, stored->tags[i].name) || cells[i].is_listed != stored->tags[i].is_listed ||
            !numbers_may_give(cells[i].value, stored->tags[i].value))
            return false;

    row.tags = stored->tags;
    return note_is_equal(&row, stored);
}

/* Earlier releases stored all cells as they were written. Such a note stays the same unless the client asks. */
static bool keeps_cells(struct import *import, const struct record *record, struct note row, const struct note *stored)
{
    struct input *input = &import->bulk.input;
    row.tags = record->cells;
    if (!row.tags || input->options.numbers != NUMBERS_DEFAULT || import->policy == EXISTING_REPLACE ||
        !note_is_equal(&row, stored))
        return false;

    input->line = record->line;
    input_warn(input, WARNING_NUMBERS_STORED,
               "the note \"%.80s\" is left unchanged: the only difference from this row is that the stored "
               "note has its numbers as text values",
               stored->id);
    return true;
}

static void judge(struct import *import, size_t index, const struct note *stored)
{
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
    if (has_its_times && (note_is_equal(&own, stored) || keeps_cells(import, record, own, stored)))
        record->verdict = SAME;
    else if (has_its_times && import->policy != EXISTING_KEEP && has_cells(own, record->cells, stored))
        replace(import, record, stored);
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

static void judge_ownerless(struct import *import, size_t index, const struct note *stored)
{
    struct record *record = &import->records[index];
    bool may_adopt = import->policy != EXISTING_BOTH && relation_lacks_only_owners(&record->note, stored);
    if (!may_adopt && !note_is_equal(&record->note, stored))
        return;
    if (batch_has_id(import, record->ownerless_id))
        return;

    record->note.id = record->ownerless_id;
    judge(import, index, stored);
}

/* ---- Looking up ---- */

struct lookup {
    struct import *import;
    void (*judge)(struct import *import, size_t index, const struct note *stored);
    size_t first; /* of the records in a row that have the same space */
};

static void take_stored(const struct note *stored, size_t index, void *context)
{
    const struct lookup *lookup = context;
    lookup->judge(lookup->import, lookup->first + index, stored);
}

/* Judges the records whose `ids` are stored. */
static int look_up(struct lookup lookup, struct problem *problem)
{
    struct import *import = lookup.import;
    const struct api *api = import->request->context;
    for (size_t end = 0; lookup.first < import->count; lookup.first = end) {
        const char *space = import->records[lookup.first].note.space;
        while (end < import->count && !strcmp(import->records[end].note.space, space))
            end++;
        if (store_get_each(api->store, space, import->ids + lookup.first, end - lookup.first, take_stored, &lookup,
                           problem))
            return problem->status;
    }
    return 0;
}

/* Release 1.0.0 stored mem0's relations without owners, and so under other ids. The first owner to import such a
 * relation again adopts the note, which keeps its id. */
static int adopt_relations(struct import *import, struct problem *problem)
{
    for (size_t i = 0; i < import->count; i++) {
        const struct record *record = &import->records[i];
        import->ids[i] = record->verdict == NEW ? record->ownerless_id : NULL;
    }

    return look_up((struct lookup){ import, .judge = judge_ownerless }, problem);
}

/* Aliases are looked up first, and then the ids: a note keeps its alias after the other note with its id is gone. */
int import_compare_batch(struct import *import, struct problem *problem)
{
    for (int round = 0; round < 2; round++) {
        for (size_t i = 0; i < import->count; i++) {
            const struct record *record = &import->records[i];
            bool has_own_id = record->has_id && record->note.id != record->alias;
            const char *own_id = has_own_id ? record->note.id : NULL;
            import->ids[i] = round == 0 ? record->alias : own_id;
        }
        if (look_up((struct lookup){ import, .judge = judge }, problem))
            return problem->status;
    }
    if (!import->id_prefix && adopt_relations(import, problem))
        return problem->status;

    return import->scratch.failed || import->examples.failed ? problem_no_memory(problem) : 0;
}
