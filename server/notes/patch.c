/* patch.c - changes a part of a note, see note.h */
#include "server/notes/note.h"

#include <string.h>

#include "common/service/json/json_value.h"
#include "server/notes/nfc.h"

/* Names are compared without their escapes. */
static bool is_same_name(struct json_span one, struct json_span other, bool in_any_spelling, bool *has_failed)
{
    if (!in_any_spelling && !memchr(one.bytes, '\\', one.length) && !memchr(other.bytes, '\\', other.length))
        return one.length == other.length && !memcmp(one.bytes, other.bytes, one.length);
    AUTO_ARENA struct arena arena = { 0 };
    const char *left = json_span_text(one, &arena, NULL), *right = json_span_text(other, &arena, NULL);
    *has_failed |= !left || !right;
    return left && right && (in_any_spelling ? nfc_equals(left, right, has_failed) : !strcmp(left, right));
}

struct old_member {
    struct json_span name, value;
    bool is_patched;
};

/* The count if there is none. A note may have two spellings of one name, so the very same comes first. */
static size_t find_member(const struct old_member *members, size_t count, struct json_span name, bool *has_failed)
{
    for (int in_any_spelling = 0; in_any_spelling < 2; in_any_spelling++)
        for (size_t at = 0; at < count; at++)
            if (!members[at].is_patched && is_same_name(members[at].name, name, in_any_spelling, has_failed))
                return at;
    return count;
}

/* The nulls stay in the result: note_parse takes them for absent, and still refuses a name that is misspelt. */
static void merge(struct buffer *merged, struct json_span target, struct json_span patch)
{
    struct json_reader old = json_value_reader(target), changes = json_value_reader(patch);
    if (!json_reader_enter(&old, JSON_KIND_OBJECT) || !json_reader_enter(&changes, JSON_KIND_OBJECT)) {
        buffer_add_bytes(merged, patch.bytes, patch.length);
        return;
    }
    struct old_member members[NOTE_TAG_NAMES_MAX]; /* no object of a note has more */
    struct json_span name, value;
    size_t count = 0;
    while (count < NOTE_TAG_NAMES_MAX && json_reader_member(&old, &name) && json_reader_skip(&old, &value))
        members[count++] = (struct old_member){ name, value, false };

    buffer_add(merged, "{");
    while (json_reader_member(&changes, &name) && json_reader_skip(&changes, &value)) {
        size_t at = find_member(members, count, name, &merged->failed);
        buffer_printf(merged, "\"%.*s\":", SPAN_WHOLE(name));
        merge(merged, at < count ? members[at].value : (struct json_span){ 0 }, value);
        buffer_add(merged, ",");
        if (at < count)
            members[at].is_patched = true;
    }
    for (size_t i = 0; i < count; i++)
        if (!members[i].is_patched)
            buffer_printf(merged, "\"%.*s\":%.*s,", SPAN_WHOLE(members[i].name), SPAN_WHOLE(members[i].value));
    json_members_end(merged);
}

int note_patch(const struct note *note, struct json_span patch, struct arena *arena, struct note *patched,
               struct problem *problem)
{
    struct json_member vector[] = { { .name = "vector" }, { 0 } };
    if (json_members_take(patch, vector, NULL, problem))
        return problem->status;
    AUTO_BUFFER struct buffer old = { 0 };
    AUTO_BUFFER struct buffer merged = { 0 };
    buffer_add(&old, "{");
    note_write_members(&old, note, VECTOR_AS_BASE64);
    buffer_add(&old, "}");
    merge(&merged, json_value_in(&old), patch);
    if (old.failed || merged.failed)
        return problem_no_memory(problem);

    struct note result;
    if (note_parse(merged.data, merged.length, arena, &result, problem))
        return problem->status;
    if (result.id && strcmp(result.id, note->id))
        return problem_invalid(problem, "id", "the id of a note can't be changed; leave it out of the body");
    if (!vector->value.length && strcmp(result.text, note->text)) {
        result.vector = NULL;
        result.dimensions = 0;
        result.model = "";
    }
    *patched = result;
    return 0;
}
