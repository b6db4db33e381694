/* duplicate.c - notes that say the same, see note.h */
#include "server/notes/note.h"

#include <string.h>

#include "common/base/fnv.h"
#include "common/service/json/decimal.h"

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

static bool has_same_text(const struct note *one, const struct note *other)
{
    size_t length, other_length;
    const char *text = trimmed(one->text, &length), *other_text = trimmed(other->text, &other_length);
    return length == other_length && !memcmp(text, other_text, length);
}

static bool has_same_tags(const struct note *one, const struct note *other)
{
    for (size_t i = 0; i < one->tag_count; i++)
        if (!note_has_tag(other, &one->tags[i]))
            return false;
    return one->tag_count == other->tag_count;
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

/* Of a place only the first number counts, which tells most of them apart. */
uint32_t note_fingerprint(const struct note *note)
{
    size_t length;
    const char *text = trimmed(note->text, &length);
    uint32_t hash = (uint32_t)fnv1a_64(FNV1A_64_START, text, length);
    for (size_t i = 0; i < note->tag_count; i++)
        hash += fnv1a_32(note->tags[i].value);
    if (note->time)
        hash += (uint32_t)note->period.begins_us;
    const char *longitude = note->place ? strpbrk(note->place, "-0123456789") : NULL;
    return longitude ? hash + (uint32_t)(int32_t)(next_token(&longitude) * 1e6) : hash;
}
