/* charset.c - makes UTF-8 of a table's cells, see table.h */
#include "server/bulk/table.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/encoding.h"
#include "common/base/utf8.h"

/* Western words have few bytes beyond ASCII in a row; those of Cyrillic, Greek or Asian code pages have no others. */
#define WESTERN_RUN_MAX 3

/* Where Windows-1252 differs from Latin-1, from 0x80 on; 0 where it has no character. */
static const uint16_t windows_1252[] = { 0x20AC, 0x0000, 0x201A, 0x0192, 0x201E, 0x2026, 0x2020, 0x2021,
                                         0x02C6, 0x2030, 0x0160, 0x2039, 0x0152, 0x0000, 0x017D, 0x0000,
                                         0x0000, 0x2018, 0x2019, 0x201C, 0x201D, 0x2022, 0x2013, 0x2014,
                                         0x02DC, 0x2122, 0x0161, 0x203A, 0x0153, 0x0000, 0x017E, 0x0178 };

static size_t longest_run_beyond_ascii(const char *text)
{
    size_t longest = 0;
    for (size_t run = 0; *text; text++) {
        run = *text & 0x80 ? run + 1 : 0;
        longest = run > longest ? run : longest;
    }
    return longest;
}

static int refuse(struct problem *problem)
{
    return problem_invalid(problem, NULL,
                           "the file is neither valid UTF-8 nor valid Windows-1252; save it as CSV UTF-8");
}

static int convert(struct arena *arena, char **text, struct problem *problem)
{
    const unsigned char *from = (const unsigned char *)*text;
    char *to = arena_take(arena, strlen(*text) + 1, strlen("€"));
    if (!to)
        return problem_no_memory(problem);
    for (*text = to; *from; from++) {
        uint32_t character = *from - 0x80u < ARRAY_COUNT(windows_1252) ? windows_1252[*from - 0x80] : *from;
        if (!character)
            return refuse(problem);
        to += encoding_put(to, character);
    }
    *to = '\0';
    return 0;
}

/* A byte order mark overrules the Content-Type, to which some clients add ISO-8859-1 by themselves. */
static bool has_mark(const struct text_window *window)
{
    return encoding_is_utf16(window->mark, sizeof window->mark) ||
           !memcmp(window->mark, ENCODING_MARK, sizeof window->mark);
}

int charset_decode(enum charset *charset, struct input *input, struct arena *arena, char **text,
                   struct problem *problem)
{
    static const char *const western[] = { "windows-1252", "cp1252", "iso-8859-1", "latin1", "latin-1", NULL };
    const char *named = input->options.charset;
    size_t run = longest_run_beyond_ascii(*text);
    if (!run)
        return 0;
    if (named && text_is_listed(named, western) && !has_mark(&input->window))
        return convert(arena, text, problem);

    enum charset before = *charset;
    *charset = utf8_is_valid(*text, strlen(*text)) ? CHARSET_UTF8 : CHARSET_WINDOWS_1252;
    if (before && before != *charset)
        return refuse(problem);
    if (*charset == CHARSET_UTF8)
        return 0;
    if (named || run > WESTERN_RUN_MAX || has_mark(&input->window))
        return problem_invalid(problem, NULL, "the text is not UTF-8; save the file as CSV UTF-8");
    int status = convert(arena, text, problem);
    if (!status && !before)
        input_warn(input, WARNING_CHARSET,
                   "the file is not UTF-8, and is read as Windows-1252; if \"%.80s\" looks garbled, save the "
                   "file as CSV UTF-8",
                   *text);
    return status;
}
