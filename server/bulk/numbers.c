/* numbers.c - how the columns of a table write their numbers, see numbers.h */
#include "server/bulk/numbers.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <stdio.h>
#include <string.h>
#include <utf8proc.h>

#include "common/base/array.h"

#define UNIT_BYTES "$€£¥% \u00A0\u202F"
#define SIGNS "+-.,' －＋．，−٫٬" /* that stand with the digits of other scripts */
#define CODE_DIGITS_MIN 9         /* as in 660 123 456 */

static bool has_unit(const char *cell)
{
    struct numeral readings[2];
    cell += strspn(cell, UNIT_BYTES);
    size_t length = strlen(cell);
    while (length && strchr(UNIT_BYTES, cell[length - 1]))
        length--;
    return numeral_readings(cell, length, readings);
}

/* Whether it would be a number if its digits were those of ASCII: １２ or ١٢. */
static bool has_other_digits(const char *cell)
{
    bool has_any = false;
    while (*cell) {
        int32_t character;
        utf8proc_ssize_t bytes = utf8proc_iterate((const uint8_t *)cell, -1, &character);
        if (bytes < 0)
            return false;

        bool is_digit = utf8proc_category(character) == UTF8PROC_CATEGORY_ND;
        if (!is_digit && !memmem(SIGNS, strlen(SIGNS), cell, (size_t)bytes))
            return false;
        has_any |= is_digit && bytes > 1;
        cell += bytes;
    }
    return has_any;
}

/* *is_local: it is a number, but not in the notation of JSON. */
static enum cell_kind kind_of(const char *cell, bool *is_local)
{
    struct numeral by_point, by_comma;
    bool has_point = numeral_read(cell, strlen(cell), '.', &by_point);
    bool has_comma = numeral_read(cell, strlen(cell), ',', &by_comma);
    *is_local = has_point ? !by_point.is_plain : has_comma;
    if (has_point && has_comma && !numeral_equals(&by_point, &by_comma))
        return CELL_AMBIGUOUS;
    if (has_point && has_comma)
        return *is_local ? CELL_GROUPED : CELL_PLAIN;
    if (has_point || has_comma)
        return has_point ? CELL_POINT : CELL_COMMA;

    if ((strpbrk(cell, "$%\xC2\xE2") && has_unit(cell)) || has_other_digits(cell))
        return CELL_UNIT;
    return isdigit((unsigned char)cell[*cell == '+']) ? CELL_CODE : CELL_TEXT;
}

bool numbers_need_survey(const char *cell)
{
    bool is_local;
    enum cell_kind kind = kind_of(cell, &is_local);
    return is_local || kind == CELL_AMBIGUOUS || kind == CELL_UNIT;
}

static size_t count_numbers(const struct column_numbers *column)
{
    size_t count = 0;
    for (enum cell_kind kind = CELL_PLAIN; kind <= CELL_AMBIGUOUS; kind++)
        count += column->counts[kind];
    return count;
}

static void keep_example(struct number_example *example, const char *cell, size_t line)
{
    if (!*example->text) {
        snprintf(example->text, sizeof example->text, "%s", cell);
        example->line = line;
    }
}

/* Such as a phone number, or 192.168.100.200. */
static bool may_be_code(const char *cell, enum cell_kind kind)
{
    struct numeral number;
    return (kind == CELL_GROUPED || kind == CELL_COMMA) && numeral_read(cell, strlen(cell), ',', &number) &&
           !strchr(number.plain, '.') && strlen(number.plain) >= CODE_DIGITS_MIN;
}

/* Addresses of IPv4 are of one form, whatever their digits. */
static size_t code_length(const char *cell)
{
    return inet_pton(AF_INET, cell, &(struct in_addr){ 0 }) == 1 ? INET_ADDRSTRLEN - 1 : strlen(cell);
}

void numbers_observe(struct column_numbers *column, const char *cell, size_t line)
{
    bool is_local;
    enum cell_kind kind = kind_of(cell, &is_local);
    if (kind <= CELL_AMBIGUOUS) {
        bool fits = !count_numbers(column) || column->code_bytes == code_length(cell);
        column->code_bytes = fits && may_be_code(cell, kind) ? code_length(cell) : 0;
    }

    column->counts[kind]++;
    keep_example(&column->examples[kind], cell, line);
    if (is_local)
        keep_example(&column->local, cell, line);
}

/* ---- Deciding ---- */

/* What is said of the columns with one kind of warning: the reason of the first, and the names of the others. */
struct remark {
    struct problem reason, others;
    size_t line;
};

static void add_remark(struct remark *remark, const struct column_numbers *column, const struct number_example *example,
                       const char *reason)
{
    if (remark->reason.status) {
        problem_invalid(&remark->others, NULL, "%s%s\"%.30s\"", remark->others.message,
                        remark->others.status ? ", " : "", column->name);
        return;
    }
    problem_invalid(&remark->reason, NULL, "\"%.30s\" in the column \"%.30s\" %s", example->text, column->name, reason);
    remark->line = example->line;
}

/* The mark that the column's own cells show, or else the client's; 0 if there is none. */
static char find_mark(const struct column_numbers *column, enum number_style style)
{
    const size_t *counts = column->counts;
    if (!counts[CELL_POINT] != !counts[CELL_COMMA])
        return counts[CELL_POINT] ? '.' : ',';
    if (style == NUMBERS_COMMA)
        return ',';
    return style == NUMBERS_POINT || (!counts[CELL_POINT] && !counts[CELL_AMBIGUOUS]) ? '.' : 0;
}

struct settlement {
    const struct input *input;
    bool suggests_commas; /* the file may be of a locale in which 1.234 is a thousand and more */
    struct remark converted, doubtful, unreadable;
};

/* Why a column whose notation is certain is not converted; or NULL. */
static const char *find_hindrance(const struct input *input)
{
    if (input->options.numbers != NUMBERS_DEFAULT)
        return NULL;
    if (input->is_exported)
        return "is stored as text, because the values of an exported file are imported unchanged";
    return input->options.converts_numbers ? NULL : "is stored as text, which a range filter can't compare";
}

static void convert_column(struct column_numbers *column, char mark, struct settlement *settlement)
{
    const struct number_example *example = *column->local.text ? &column->local : &column->examples[CELL_AMBIGUOUS];
    struct numeral number;
    bool is_read = numeral_read(example->text, strlen(example->text), mark, &number);
    const char *hindrance = find_hindrance(settlement->input);
    if (hindrance) {
        add_remark(&settlement->doubtful, column, example, hindrance);
        return;
    }

    column->mark = mark;
    if (is_read)
        add_remark(&settlement->converted, column, example, SHORT_TEXT(64, "is read as %.40s", number.plain));
}

static void settle_column(struct column_numbers *column, struct settlement *settlement)
{
    const size_t *counts = column->counts;
    const struct number_example *examples = column->examples;
    enum number_style style = settlement->input->options.numbers;
    char mark = find_mark(column, style);
    bool is_local = *column->local.text;
    bool is_mostly_text = count_numbers(column) + counts[CELL_UNIT] < counts[CELL_TEXT];
    if (is_mostly_text && !is_local)
        return;
    if (!is_local && !counts[CELL_UNIT] && (!counts[CELL_AMBIGUOUS] || counts[CELL_CODE] || mark == '.'))
        return; /* its numbers are right as they are */

    if (counts[CELL_UNIT] || counts[CELL_CODE])
        add_remark(&settlement->unreadable, column, &examples[counts[CELL_UNIT] ? CELL_UNIT : CELL_CODE],
                   "is not a number, so the cells of this column are stored as written, and a range filter "
                   "can't compare cells that are not numbers");
    else if ((column->code_bytes || is_mostly_text) && style == NUMBERS_DEFAULT)
        add_remark(&settlement->doubtful, column, &column->local,
                   "may not be meant as a number, and is stored as text (it may be a code or an identifier)");
    else if (mark)
        convert_column(column, mark, settlement);
    else if (counts[CELL_COMMA])
        add_remark(&settlement->doubtful, column, &examples[CELL_COMMA],
                   SHORT_TEXT(96, "is stored as text, because \"%.30s\" uses a different decimal mark",
                              examples[CELL_POINT].text));
    else if (is_local)
        add_remark(&settlement->doubtful, column, &column->local,
                   "may have a decimal mark or a thousands separator, and is stored as text because of that "
                   "ambiguity");
    else if (settlement->suggests_commas)
        add_remark(&settlement->doubtful, column, &examples[CELL_AMBIGUOUS],
                   "is read as a decimal number, but its separator may be a thousands separator");
}

static void warn(struct input *input, enum warning kind, const struct remark *remark)
{
    size_t line = input->line;
    input->line = remark->line;
    if (remark->others.status)
        input_warn(input, kind, "%s (check %.120s too)", remark->reason.message, remark->others.message);
    else if (remark->reason.status)
        input_warn(input, kind, "%s", remark->reason.message);
    input->line = line;
}

void numbers_settle(struct column_numbers *columns, size_t count, char separator, struct input *input)
{
    struct settlement settlement = { input, .suggests_commas = separator != ',' };
    array_each(columns, count, column)
        settlement.suggests_commas |= column->counts[CELL_COMMA] > 0;
    array_each(columns, count, column)
        settle_column(column, &settlement);

    warn(input, WARNING_NUMBERS_CONVERTED, &settlement.converted);
    warn(input, WARNING_NUMBERS_DOUBTFUL, &settlement.doubtful);
    warn(input, WARNING_NUMBERS_UNREADABLE, &settlement.unreadable);
}

/* ---- Converting ---- */

int numbers_convert(const struct column_numbers *columns, size_t count, struct arena *arena, struct note *note,
                    struct problem *problem)
{
    struct tag *tags = NULL;
    array_each(columns, count, column) {
        for (size_t i = 0; column->mark && i < note->tag_count; i++) {
            const struct tag *tag = &note->tags[i];
            struct numeral number;
            if (tag->is_listed || strcmp(tag->name, column->name) ||
                !numeral_read(tag->value, strlen(tag->value), column->mark, &number) || number.is_plain)
                continue;
            if (!tags && !(tags = (void *)arena_copy(arena, note->tags, note->tag_count * sizeof *tags)))
                return problem_no_memory(problem);
            if (!arena_keep(arena, number.plain, &tags[i].value))
                return problem_no_memory(problem);
        }
    }

    note->tags = tags ? tags : note->tags;
    return 0;
}

bool numbers_may_give(const char *cell, const char *value)
{
    struct numeral number;
    for (const char *mark = ".,"; *mark; mark++)
        if (numeral_read(cell, strlen(cell), *mark, &number) && !strcmp(number.plain, value))
            return true;
    return !strcmp(cell, value);
}
