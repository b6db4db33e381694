/*
 * wire.c - changes as JSON, see wire.h
 *
 * Readers pass over the members of a change that they don't know, but not over those of its "memory". So what earlier
 * releases can't read there stands beside it: the times of writing, and the tags if one is a list.
 */
#include "server/log/wire.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/array.h"
#include "common/base/utf8.h"
#include "server/log/log.h"
#include "server/notes/members.h"

bool wire_names_note(const struct note *note)
{
    return note->space && note->id && space_is_name(note->space) && utf8_is_valid(note->id, strlen(note->id)) &&
           !note_check_id(note->id, &(struct problem){ 0 });
}

bool wire_is_history(const char *name)
{
    size_t length = strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-");
    return length && length < HISTORY_BYTES && !name[length];
}

/* ---- Writing ---- */

static void write_memory(struct buffer *buffer, const struct note *note, enum wire_lists lists)
{
    struct tag firsts[NOTE_TAG_NAMES_MAX];
    bool has_tags_beside = lists == WIRE_LISTS_BESIDE && note_has_lists(note);
    struct note memory = has_tags_beside ? note_without_lists(note, firsts) : *note;
    memory.id = NULL;
    memory.created_us = memory.updated_us = 0;
    buffer_add(buffer, "\"memory\":{");
    note_write_members(buffer, &memory, VECTOR_AS_BASE64);
    buffer_add(buffer, "}");
    note_write_times(buffer, note);
    if (has_tags_beside) {
        buffer_add(buffer, ",\"tags\":");
        tags_write(buffer, note->tags, note->tag_count);
    }
}

static void write_embedding(struct buffer *buffer, const struct change *change)
{
    buffer_printf(buffer, "\"embedding\":{\"of\":%" PRId64 ",\"model\":", change->expected);
    buffer_add_string(buffer, change->note.model);
    if (change->note.vector) {
        buffer_add(buffer, ",\"vector\":");
        vector_write_base64(buffer, change->note.vector, change->note.dimensions);
    }
    buffer_add(buffer, "}");
}

static void write_content(struct buffer *buffer, const struct change *change, enum wire_lists lists)
{
    if (change->is_deletion)
        buffer_add(buffer, "\"deleted\":true");
    else if (change->is_embedding)
        write_embedding(buffer, change);
    else
        write_memory(buffer, &change->note, lists);
}

static void write_members(struct buffer *buffer, const struct change *change, enum wire_lists lists)
{
    buffer_add_member(buffer, "\"space\":", change->note.space);
    buffer_add_member(buffer, ",\"id\":", change->note.id);
    buffer_add(buffer, ",");
    write_content(buffer, change, lists);
}

void wire_write_value(struct buffer *buffer, const struct change *change)
{
    buffer_printf(buffer, "{\"position\":%" PRIu32 ",", change->note.position);
    write_content(buffer, change, WIRE_LISTS_BESIDE);
    buffer_add(buffer, "}");
}

void wire_write_change(struct buffer *buffer, const struct change *change, enum wire_lists lists)
{
    buffer_printf(buffer, "{\"revision\":%" PRId64 ",\"position\":%" PRIu32 ",", change->note.revision,
                  change->note.position);
    write_members(buffer, change, lists);
    buffer_add(buffer, "}");
}

/* A primary that knows no lists has to refuse them, and not to lose their values. */
void wire_write_transaction(struct buffer *buffer, const struct change *changes, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        struct change change = changes[i];
        if (!change.keeps_times)
            change.note.created_us = change.note.updated_us = 0;
        buffer_printf(buffer, "{\"expected\":%" PRId64 ",", change.expected);
        write_members(buffer, &change, WIRE_LISTS_WITHIN);
        buffer_add(buffer, "}\n");
    }
}

/* ---- Reading ---- */

static int read_number(struct json_reader *reader, int64_t least, int64_t most, int64_t *number,
                       struct problem *problem)
{
    if (json_reader_integer(reader, number) && *number >= least && *number <= most)
        return 0;
    return problem_invalid(problem, NULL, "expected a whole number from %" PRId64 " to %" PRId64, least, most);
}

static int read_boolean(struct json_reader *reader, bool *value, struct problem *problem)
{
    return json_reader_boolean(reader, value) ? 0 : member_mismatch(reader, "true or false", problem);
}

static int read_embedding_member(struct json_reader *reader, struct json_span name, struct arena *arena,
                                 struct change *change, struct problem *problem)
{
    if (json_span_is(name, "of"))
        return read_number(reader, 1, INT64_MAX, &change->expected, problem);
    if (json_span_is(name, "model"))
        return member_read_model(reader, arena, &change->note.model, problem);
    if (json_span_is(name, "vector"))
        return vector_read(reader, arena, &change->note.vector, &change->note.dimensions, problem);
    json_reader_skip(reader, NULL);
    return 0;
}

static int read_embedding(struct json_reader *reader, struct arena *arena, struct change *change,
                          struct problem *problem)
{
    *change = (struct change){ .is_embedding = true };
    if (!json_reader_enter(reader, JSON_KIND_OBJECT))
        return member_mismatch(reader, "an object", problem);
    for (struct json_span name; json_reader_member(reader, &name);)
        if (read_embedding_member(reader, name, arena, change, problem))
            return problem_within(problem, "%.*s", SPAN_SHOWN(name));
    return change->expected && change->note.model
               ? 0
               : problem_invalid(problem, NULL, "expected the fields \"of\" and \"model\" in an embedding");
}

/* The members of a change, in whichever of its forms. */
struct record {
    const char *space, *id;
    int64_t revision, position, created_us, updated_us;
    const struct tag *tags;
    size_t tag_count;
    struct change change, embedding;
};

static int read_record_member(struct json_reader *reader, struct json_span name, struct arena *arena,
                              struct record *record, struct problem *problem)
{
    if (json_span_is(name, "space"))
        return member_read_text(reader, arena, &record->space, problem);
    if (json_span_is(name, "id"))
        return member_read_text(reader, arena, &record->id, problem);
    if (json_span_is(name, "revision"))
        return read_number(reader, 1, INT64_MAX, &record->revision, problem);
    if (json_span_is(name, "position"))
        return read_number(reader, 0, UINT32_MAX, &record->position, problem);
    if (json_span_is(name, "expected"))
        return read_number(reader, EXPECT_PRESENT, INT64_MAX, &record->change.expected, problem);
    if (json_span_is(name, "deleted"))
        return read_boolean(reader, &record->change.is_deletion, problem);
    if (json_span_is(name, "memory"))
        return note_read(reader, arena, &record->change.note, problem);
    if (json_span_is(name, "created"))
        return member_read_writing_time(reader, arena, &record->created_us, problem);
    if (json_span_is(name, "updated"))
        return member_read_writing_time(reader, arena, &record->updated_us, problem);
    if (json_span_is(name, "tags"))
        return member_read_tags(reader, arena, &record->tags, &record->tag_count, problem);
    if (json_span_is(name, "embedding"))
        return read_embedding(reader, arena, &record->embedding, problem);
    json_reader_skip(reader, NULL);
    return 0;
}

static int complete_memory(const struct record *record, struct change *change, struct problem *problem)
{
    change->note.created_us = record->created_us;
    change->note.updated_us = record->updated_us;
    change->keeps_times = record->created_us || record->updated_us;
    if (!record->tag_count)
        return 0;
    change->note.tags = record->tags;
    change->note.tag_count = record->tag_count;
    return note_check_size(&change->note, problem);
}

static int read_record(struct json_reader *reader, struct arena *arena, struct change *change, struct problem *problem)
{
    struct record record = { .change.expected = EXPECT_ANYTHING };
    if (!json_reader_enter(reader, JSON_KIND_OBJECT))
        return member_mismatch(reader, "an object", problem);
    for (struct json_span name; json_reader_member(reader, &name);)
        if (read_record_member(reader, name, arena, &record, problem))
            return problem_within(problem, "%.*s", SPAN_SHOWN(name));
    if (record.change.is_deletion + (record.change.note.text != NULL) + record.embedding.is_embedding != 1)
        return problem_invalid(problem, NULL, "expected either the field \"memory\" or \"deleted\": true");
    *change = record.embedding.is_embedding ? record.embedding : record.change;
    change->note.space = record.space;
    change->note.id = record.id;
    change->note.revision = record.revision;
    change->note.position = (uint32_t)record.position;
    return change->note.text ? complete_memory(&record, change, problem) : 0;
}

static int read_change(struct json_reader *reader, struct batch *batch, struct problem *problem)
{
    struct change change = { 0 };
    if (read_record(reader, &batch->arena, &change, problem))
        return problem->status;
    if (!wire_names_note(&change.note))
        return problem_invalid(problem, NULL, "expected a valid \"space\" and \"id\"");
    return batch_add(batch, &change, problem);
}

int wire_read_value(const char *json, size_t length, struct arena *arena, struct change *change,
                    struct problem *problem)
{
    struct json_reader reader = json_reader_of(json, length);
    struct change value = { 0 };
    if (json_reader_finish(&reader, read_record(&reader, arena, &value, problem), problem))
        return problem->status;
    if (value.is_deletion || value.is_embedding != change->is_embedding)
        return problem_invalid(problem, NULL, "expected \"%s\"", change->is_embedding ? "embedding" : "memory");
    value.note.space = change->note.space;
    value.note.id = change->note.id;
    value.note.revision = change->note.revision;
    *change = value;
    return 0;
}

static int read_changes(struct json_reader *reader, struct batch *batch, struct problem *problem)
{
    if (!json_reader_enter(reader, JSON_KIND_ARRAY))
        return member_mismatch(reader, "an array", problem);
    while (json_reader_item(reader))
        if (read_change(reader, batch, problem))
            return problem_within(problem, "[%zu]", batch->count);
    return 0;
}

static int read_history(struct json_reader *reader, struct page *page, char history[HISTORY_BYTES],
                        struct problem *problem)
{
    const char *name;
    if (member_read_text(reader, &page->batch.arena, &name, problem))
        return problem->status;
    if (!wire_is_history(name))
        return problem_invalid(problem, NULL,
                               "this is not a valid history identifier (the \"history\" value of a previous "
                               "response)");
    snprintf(history, HISTORY_BYTES, "%s", name);
    return 0;
}

static int read_page_member(struct json_reader *reader, struct json_span name, struct page *page,
                            struct problem *problem)
{
    if (json_span_is(name, "changes"))
        return read_changes(reader, &page->batch, problem);
    if (json_span_is(name, "history"))
        return read_history(reader, page, page->reached.history, problem);
    if (json_span_is(name, "lineage"))
        return read_history(reader, page, page->lineage, problem);
    if (json_span_is(name, "revision"))
        return read_number(reader, 0, INT64_MAX, &page->reached.revision, problem);
    if (json_span_is(name, "stamped"))
        return read_number(reader, 0, INT64_MAX, &page->stamped, problem);
    if (json_span_is(name, "latest"))
        return read_number(reader, 0, INT64_MAX, &page->latest, problem);
    if (json_span_is(name, "has_more"))
        return read_boolean(reader, &page->has_more, problem);
    json_reader_skip(reader, NULL);
    return 0;
}

static int read_page(struct json_reader *reader, struct page *page, struct problem *problem)
{
    page->reached.revision = -1;
    if (!json_reader_enter(reader, JSON_KIND_OBJECT))
        return member_mismatch(reader, "an object", problem);
    for (struct json_span name; json_reader_member(reader, &name);)
        if (read_page_member(reader, name, page, problem))
            return problem_within(problem, "%.*s", SPAN_SHOWN(name));
    if (!*page->reached.history || page->reached.revision < 0)
        return problem_invalid(problem, NULL, "expected the fields \"history\" and \"revision\"");
    for (size_t i = 0; i < page->batch.count; i++) {
        int64_t revision = page->batch.changes[i].note.revision;
        if (!revision || revision > page->reached.revision)
            return problem_invalid(
                problem, "changes",
                "a change in the page has no revision, or a higher revision than the field \"revision\" of "
                "that page of changes");
    }
    return 0;
}

int wire_read_page(const char *json, size_t length, struct page *page, struct problem *problem)
{
    struct json_reader reader = json_reader_of(json, length);
    return json_reader_finish(&reader, read_page(&reader, page, problem), problem);
}

static int read_line(const char *line, size_t length, struct batch *batch, struct problem *problem)
{
    struct json_reader reader = json_reader_of(line, length);
    if (json_reader_finish(&reader, read_change(&reader, batch, problem), problem))
        return problem->status;
    const struct note *note = &batch->changes[batch->count - 1].note;
    if (batch->changes[batch->count - 1].is_embedding)
        return problem_invalid(problem, "embedding",
                               "only the server creates embeddings; to supply your own vector, set the note's field "
                               "\"vector\" instead");
    for (size_t i = 0; i < batch->count - 1; i++)
        if (!strcmp(batch->changes[i].note.id, note->id) && !strcmp(batch->changes[i].note.space, note->space))
            return problem_invalid(problem, "id", "a transaction may change each note only once");
    return 0;
}

int wire_read_transaction(const char *lines, size_t length, struct batch *batch, struct problem *problem)
{
    for (size_t at = 0, index = 0; at < length; index++) {
        if (index == CHANGES_MAX)
            return problem_set(problem, 413, "too_large", "a transaction is limited to %d changes", CHANGES_MAX);
        const char *end = memchr(lines + at, '\n', length - at);
        size_t line_bytes = end ? (size_t)(end - lines) - at : length - at;
        if (read_line(lines + at, line_bytes, batch, problem))
            return problem_within(problem, "[%zu]", index);
        at += line_bytes + 1;
    }
    return batch->count ? 0 : problem_invalid(problem, NULL, "expected one line of JSON for each change, found none");
}

/* ---- Changes that are collected ---- */

void batch_clear(struct batch *batch)
{
    free(batch->changes);
    arena_clear(&batch->arena);
    *batch = (struct batch){ 0 };
}

int batch_add(struct batch *batch, const struct change *change, struct problem *problem)
{
    if (!ARRAY_RESERVE(batch->changes, batch->capacity, batch->count + 1))
        return problem_no_memory(problem);
    batch->changes[batch->count++] = *change;
    return 0;
}
