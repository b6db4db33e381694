/* csv.c - the syntax of CSV, see csv.h */
#include "server/bulk/csv.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/encoding.h"

#define WHITE_SPACE " \t\r\n"
#define NO_BREAK_SPACE "\xC2\xA0"

/* ---- Reading ---- */

struct scanner {
    const char *at, *end;
    char separator;
};

static bool take(struct scanner *scanner, char byte)
{
    bool is_there = scanner->at < scanner->end && *scanner->at == byte;
    scanner->at += is_there;
    return is_there;
}

static void pass_spaces(struct scanner *scanner)
{
    while (take(scanner, ' ') || (scanner->separator != '\t' && take(scanner, '\t')))
        continue;
}

static bool is_at_cell_end(const struct scanner *scanner)
{
    const char *at = scanner->at;
    return at == scanner->end || *at == scanner->separator || *at == '\r' || *at == '\n';
}

static void halve_quotes(char *text)
{
    for (const char *from = text; (*text++ = *from); from++)
        from += *from == '"';
}

/* Returns the closing quote, or NULL. */
static const char *pass_quoted(struct scanner *scanner)
{
    const char *quote;
    do {
        quote = memchr(scanner->at, '"', (size_t)(scanner->end - scanner->at));
        scanner->at = quote ? quote + 1 : scanner->end;
    } while (take(scanner, '"'));
    pass_spaces(scanner);
    return quote;
}

static int read_cell(struct scanner *scanner, struct arena *arena, struct csv_cell *cell, struct problem *problem)
{
    const char *start = scanner->at, *end;
    pass_spaces(scanner);
    if ((cell->is_quoted = take(scanner, '"'))) {
        start = scanner->at;
        if (!(end = pass_quoted(scanner)) || !is_at_cell_end(scanner))
            return problem_invalid(problem, NULL,
                                   "a cell begins with a quote but does not end with a quote; enclose the whole cell "
                                   "in quotes, and double each quote inside it");
    } else {
        while (!is_at_cell_end(scanner))
            scanner->at++;
        end = scanner->at;
    }
    if (memchr(start, '\0', (size_t)(end - start)))
        return problem_invalid(problem, NULL, "a cell has a NUL byte, which can't be stored; remove it");
    if (!(cell->text = arena_copy(arena, start, (size_t)(end - start))))
        return problem_no_memory(problem);
    if (cell->is_quoted)
        halve_quotes(cell->text);
    return 0;
}

static size_t count_lines(const char *at, const char *end)
{
    size_t lines = 0;
    for (; at < end; at++)
        lines += *at == '\n' || (*at == '\r' && (at + 1 == end || at[1] != '\n'));
    return lines;
}

int csv_read_row(const struct text_window *window, char separator, struct arena *arena, struct csv_row *row,
                 struct problem *problem)
{
    struct scanner scanner = { window->at, window->end, separator };
    size_t mark = strlen(ENCODING_MARK); /* files that were joined have one before each part */
    while ((size_t)(scanner.end - scanner.at) >= mark && !memcmp(scanner.at, ENCODING_MARK, mark))
        scanner.at += mark;
    row->count = 0;
    do {
        if (row->count < CSV_CELLS_MAX) {
            if (read_cell(&scanner, arena, &row->cells[row->count++], problem))
                return problem->status;
        } else if (!is_at_cell_end(&scanner)) {
            return problem_invalid(problem, NULL, "there are more than %d columns; leave some out", CSV_CELLS_MAX);
        }
    } while (separator != CSV_ONE_COLUMN && take(&scanner, separator));
    take(&scanner, '\r');
    take(&scanner, '\n');
    if (scanner.at == scanner.end && !window->is_last)
        return problem_set(problem, 413, "too_large", "a row is limited to %zu bytes", TEXT_WINDOW_BYTES - 1);
    row->bytes = (size_t)(scanner.at - window->at);
    row->lines = count_lines(window->at, scanner.at);
    return 0;
}

static size_t space_bytes(const char *at)
{
    return text_begins_with(at, NO_BREAK_SPACE) ? strlen(NO_BREAK_SPACE) : strspn(at, WHITE_SPACE);
}

char *csv_trim(char *text)
{
    while (space_bytes(text))
        text += space_bytes(text);
    char *end = text;
    for (char *at = text; *at;) {
        size_t space = space_bytes(at);
        at += space ? space : 1;
        end = space ? end : at;
    }
    *end = '\0';
    return text;
}

bool csv_begins_as_list(const char *text)
{
    return *text == '[' && text[1 + strspn(text + 1, " ")] == '"';
}

/* ---- Writing ---- */

/* A text that begins with apostrophes gets one more, so that it is told from one that was escaped. */
bool csv_needs_escape(const char *text)
{
    static const char *const beginnings[] = { "=", "+", "-", "@", "＝", "＋", "－", "＠" };
    text += strspn(text, "'");
    while (*text != '\t' && *text != '\r' && space_bytes(text))
        text += space_bytes(text);
    for (size_t i = 0; i < ARRAY_COUNT(beginnings); i++)
        if (text_begins_with(text, beginnings[i]))
            return true;
    return (unsigned char)*text < ' ' || csv_begins_as_list(text);
}

bool csv_is_escaped(const char *text)
{
    return *text == '\'' && csv_needs_escape(text + 1);
}

static void write_cell(struct buffer *buffer, const char *opening, const char *text)
{
    buffer_add(buffer, opening);
    for (const char *quote; (quote = strchr(text, '"')); text = quote + 1) {
        buffer_add_bytes(buffer, text, (size_t)(quote - text));
        buffer_add(buffer, "\"\"");
    }
    buffer_add(buffer, text);
    buffer_add(buffer, "\"");
}

void csv_write_text(struct buffer *buffer, const char *text)
{
    write_cell(buffer, csv_needs_escape(text) ? "\"'" : "\"", text);
}

void csv_write_json(struct buffer *buffer, const char *json)
{
    write_cell(buffer, "\"", json);
}
