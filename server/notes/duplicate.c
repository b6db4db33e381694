/* duplicate.c - notes that say the same, see note.h */
#include "server/notes/note.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/fnv.h"
#include "common/service/json/decimal.h"
#include "server/notes/nfc.h"

#define SPACE " \t\r\n"

/* The text without the white space around it. */
static const char *trimmed(const char *text, size_t *length)
{
    text += strspn(text, SPACE);
    *length = strlen(text);
    while (*length && strchr(SPACE, text[*length - 1]))
        --*length;
    return text;
}

/* Without the memory to compare spellings, texts count as different. */
static bool has_same_text(const struct note *one, const struct note *other)
{
    size_t length, other_length;
    const char *text = trimmed(one->text, &length), *other_text = trimmed(other->text, &other_length);
    return !nfc_compare(text, length, other_text, other_length, &(bool){ false });
}

static bool has_equivalent_tag(const struct note *note, const struct tag *tag)
{
    bool has_failed = false;
    for (size_t i = 0; i < note->tag_count; i++)
        if (nfc_equals(tag->name, note->tags[i].name, &has_failed) &&
            nfc_equals(tag->value, note->tags[i].value, &has_failed))
            return true;
    return false;
}

static bool has_all_tags(const struct note *note, const struct note *other)
{
    for (size_t i = 0; i < other->tag_count; i++)
        if (!note_has_tag(note, &other->tags[i]) && !has_equivalent_tag(note, &other->tags[i]))
            return false;
    return true;
}

static bool has_same_tags(const struct note *one, const struct note *other)
{
    return one->tag_count == other->tag_count && has_all_tags(one, other) && has_all_tags(other, one);
}

static bool has_same_time(const struct note *one, const struct note *other)
{
    if (!one->time || !other->time)
        return one->time == other->time;
    return one->period.begins_us == other->period.begins_us && one->period.ends_us == other->period.ends_us;
}

/* The next character of a place, or the next number: 15.10 is 15.1. */
static double next_token(const char **place)
{
    struct decimal number;
    if (!strchr("-0123456789", **place) || !decimal_scan(*place, *place + strcspn(*place, ",]"), &number))
        return *(*place)++;
    *place += number.length;
    return decimal_to_double(&number);
}

static bool is_same_place(const char *one, const char *other)
{
    if (!one || !other)
        return one == other;
    while (*one && *other)
        if (next_token(&one) != next_token(&other))
            return false;
    return !*one && !*other;
}

bool note_is_duplicate(const struct note *one, const struct note *other)
{
    return has_same_text(one, other) && has_same_time(one, other) && has_same_tags(one, other) &&
           is_same_place(one->place, other->place);
}

bool note_is_equal(const struct note *one, const struct note *other)
{
    bool is_equal = one->tag_count == other->tag_count && one->dimensions == other->dimensions &&
                    !strcmp(one->text, other->text) && !strcmp(one->time ?: "", other->time ?: "") &&
                    !strcmp(one->place ?: "", other->place ?: "");
    for (size_t i = 0; is_equal && i < one->tag_count; i++)
        is_equal = !strcmp(one->tags[i].name, other->tags[i].name) &&
                   !strcmp(one->tags[i].value, other->tags[i].value) &&
                   one->tags[i].is_listed == other->tags[i].is_listed;
    return is_equal && (!one->vector || (!strcmp(one->model, other->model) &&
                                         !memcmp(one->vector, other->vector, one->dimensions * sizeof(float))));
}

static uint32_t hash_text(const char *text, bool composes)
{
    AUTO_BUFFER struct buffer copy = { 0 };
    size_t length;
    text = trimmed(text, &length);
    if (composes)
        text = nfc_compose(text, &length, &copy);
    return (uint32_t)fnv1a_64(FNV1A_64_START, text, length);
}

static uint32_t hash_value(const char *value, bool composes)
{
    AUTO_BUFFER struct buffer copy = { 0 };
    size_t length = strlen(value);
    return fnv1a_32(composes ? nfc_compose(value, &length, &copy) : value);
}

/* Of a place only the first number counts, which tells most of them apart. */
static uint32_t hash_note(const struct note *note, bool composes)
{
    uint32_t hash = hash_text(note->text, composes);
    for (size_t i = 0; i < note->tag_count; i++)
        hash += hash_value(note->tags[i].value, composes);
    if (note->time)
        hash += (uint32_t)note->period.begins_us;
    const char *longitude = note->place ? strpbrk(note->place, "-0123456789") : NULL;
    return longitude ? hash + (uint32_t)(int32_t)(next_token(&longitude) * 1e6) : hash;
}

uint32_t note_fingerprint(const struct note *note)
{
    return hash_note(note, true);
}

uint32_t note_literal_fingerprint(const struct note *note)
{
    return hash_note(note, false);
}
