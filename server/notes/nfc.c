/* nfc.c - canonically equivalent texts, see nfc.h. Unicode's tables are those of utf8proc. */
#include "server/notes/nfc.h"

#include <string.h>
#include <sys/param.h>
#include <utf8proc.h>

#include "common/base/cleanup.h"

#define PARTS_MAX 4  /* of a character's canonical decomposition */
#define MARKS_MAX 30 /* in a row, as in UAX #15's stream-safe format; utf8proc takes quadratic time for more */

/* Latin, Cyrillic, kana, Han and Hangul syllables: a text of these is in NFC. */
static bool is_stable(int32_t character)
{
    return character < 0x0300 || (character >= 0x0400 && character <= 0x0482) ||
           (character >= 0x3041 && character <= 0x3096) || (character >= 0x30A0 && character <= 0x9FFF) ||
           (character >= 0xAC00 && character <= 0xD7A3);
}

static bool may_change(const char *text, size_t length)
{
    bool is_all_stable = true;
    for (size_t at = 0, marks = 0; at < length;) {
        int32_t character = (unsigned char)text[at];
        utf8proc_ssize_t bytes =
            character < 0x80 ? 1 : utf8proc_iterate((const uint8_t *)text + at, (ssize_t)(length - at), &character);
        if (bytes < 0 || marks > MARKS_MAX)
            return false;
        at += (size_t)bytes;
        if (is_stable(character)) {
            marks = 0;
            continue;
        }

        const utf8proc_property_t *property = utf8proc_get_property(character);
        marks = property->combining_class || property->category == UTF8PROC_CATEGORY_MN ? marks + 1 : 0;
        is_all_stable = false;
    }
    return !is_all_stable;
}

const char *nfc_compose(const char *text, size_t *length, struct buffer *copy)
{
    if (!may_change(text, *length))
        return text;

    AUTO_FREE uint8_t *composed = NULL;
    utf8proc_ssize_t bytes =
        utf8proc_map((const uint8_t *)text, (ssize_t)*length, &composed, UTF8PROC_STABLE | UTF8PROC_COMPOSE);
    copy->failed |= bytes < 0;
    if (!copy->failed)
        buffer_add_bytes(copy, composed, (size_t)bytes);
    if (copy->failed)
        return text;
    *length = copy->length;
    return copy->data;
}

/* The Kelvin sign, the Greek question mark and the Greek varia are equivalent to characters of ASCII. */
bool nfc_is_unique(const char *text)
{
    while ((signed char)*text > 0 && *text != 'K' && *text != ';' && *text != '`')
        text++;
    return !*text;
}

int nfc_compare(const char *one, size_t one_length, const char *other, size_t other_length, bool *has_failed)
{
    AUTO_BUFFER struct buffer one_copy = { 0 };
    AUTO_BUFFER struct buffer other_copy = { 0 };
    one = nfc_compose(one, &one_length, &one_copy);
    other = nfc_compose(other, &other_length, &other_copy);
    *has_failed |= one_copy.failed || other_copy.failed;

    int order = memcmp(one, other, MIN(one_length, other_length));
    return order ? order : (one_length > other_length) - (one_length < other_length);
}

bool nfc_equals(const char *one, const char *other, bool *has_failed)
{
    return !strcmp(one, other) ||
           (!nfc_is_unique(one) && !nfc_compare(one, strlen(one), other, strlen(other), has_failed));
}

/* Gives the characters of a text's NFD but for the marks, whose order differs between spellings. */
struct starters {
    const char *at;
    int32_t parts[PARTS_MAX];
    utf8proc_ssize_t count, next;
};

/* 0 at the end. */
static int32_t next_starter(struct starters *starters)
{
    for (;;) {
        while (starters->next < MIN(starters->count, PARTS_MAX)) {
            int32_t part = starters->parts[starters->next++];
            if (!utf8proc_get_property(part)->combining_class)
                return part;
        }

        int32_t character;
        utf8proc_ssize_t bytes = utf8proc_iterate((const uint8_t *)starters->at, -1, &character);
        if (bytes < 0 || !character)
            return 0;
        starters->at += bytes;
        starters->count = utf8proc_decompose_char(character, starters->parts, PARTS_MAX, UTF8PROC_DECOMPOSE, NULL);
        starters->next = 0;
    }
}

size_t nfc_mismatch(const char *wanted, const char *text)
{
    struct starters expected = { .at = wanted }, found = { .at = text };
    for (int32_t starter; (starter = next_starter(&found));)
        if (starter != next_starter(&expected))
            return (size_t)(found.at - text);
    return 0;
}
