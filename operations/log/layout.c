/* layout.c - the names of objects, and what a listing of them tells */
#include "operations/log/layout.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/variadic.h"
#include "operations/log/envelope.h"

#define NUMBER_DIGITS 12
#define NUMBER_MAX INT64_C(999999999999)
#define MARK_DIGITS (TEAM_MARK_BYTES - 1)

bool layout_is_word(const char *text)
{
    size_t length = strspn(text, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-");
    return length > 0 && length < TEAM_WORD_BYTES && !text[length] && text[0] != '.';
}

static PRINTF_LIKE(1, 2) struct object_name name_of(const char *format, ...)
{
    struct object_name name;
    VARIADIC_WRITE(name.text, sizeof name.text, format);
    return name;
}

struct object_name layout_catalog(int64_t version)
{
    return name_of(LAYOUT_CATALOG "%0*" PRId64, NUMBER_DIGITS, NUMBER_MAX - version);
}

struct object_name layout_namesakes(const char *word)
{
    return name_of(LAYOUT_LOGS "%s/", word);
}

struct object_name layout_log(const struct log *log)
{
    return name_of(LAYOUT_LOGS "%s/%s.%s/", log->name[0] ? log->name : log->id, log->id, log->mark);
}

struct object_name layout_record(const struct log *log, int64_t number, const char *suffix)
{
    return name_of("%s%0*" PRId64 "%s", layout_log(log).text, NUMBER_DIGITS, NUMBER_MAX - number, suffix);
}

struct object_name layout_files(const struct log *log)
{
    return name_of(LAYOUT_FILES "%s.%s/", log->id, log->mark);
}

struct object_name layout_file(const struct log *log, const char *mac, uint32_t key, int64_t at)
{
    return name_of("%s%s.%" PRIu32 ".%" PRId64, layout_files(log).text, mac, key, at);
}

int64_t layout_number(const char *name, const char *folder, const char *suffix)
{
    const char *digits = text_after(name, folder);
    if (!digits || strspn(digits, "0123456789") != NUMBER_DIGITS ||
        (suffix && !text_equals(digits + NUMBER_DIGITS, suffix)))
        return 0;
    return NUMBER_MAX - strtoll(digits, NULL, 10);
}

int64_t layout_newest(const struct place_request *listing, const char *folder, const char *suffix)
{
    int64_t number = 0;
    for (size_t i = 0; !number && i < listing->object_count; i++)
        number = layout_number(listing->objects[i].name, folder, suffix);
    return number;
}

int64_t layout_gap(const struct place_request *listing, const char *folder, int64_t first, int64_t last)
{
    for (size_t i = 0; last >= first && i < listing->object_count; i++)
        if (layout_number(listing->objects[i].name, folder, LAYOUT_ENTRY) == last)
            last--;
    return last >= first ? last : 0;
}

bool layout_mark_of(const char *name, char mark[TEAM_MARK_BYTES])
{
    const char *end = strrchr(name, '/');
    if (!end || end - name <= MARK_DIGITS)
        return false;
    const char *digits = end - MARK_DIGITS;
    memcpy(mark, digits, MARK_DIGITS);
    mark[MARK_DIGITS] = '\0';
    return digits[-1] == '.' && strspn(mark, "0123456789abcdef") == MARK_DIGITS;
}
