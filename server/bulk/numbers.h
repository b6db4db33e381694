/* numbers.h - how the columns of a table write their numbers: 1.234,5, 1,234.5, 1 234,5 or 1'234.5 */
#ifndef SERVER_BULK_NUMBERS_H
#define SERVER_BULK_NUMBERS_H

#include "server/bulk/input.h"
#include "server/notes/note.h"
#include "server/notes/numeral.h"

enum cell_kind {
    CELL_PLAIN,     /* 14: the same number with either decimal mark */
    CELL_GROUPED,   /* 1 234: the same too, but not in the notation of JSON */
    CELL_POINT,     /* 12.5 or 1,234,567: a number only with a decimal point */
    CELL_COMMA,     /* 12,5 or 1.234.567 */
    CELL_AMBIGUOUS, /* 1,234 or 1.234 */
    CELL_UNIT,      /* $5, 12,5 % or １２: a number only for people */
    CELL_CODE,      /* 004 or 1,2,3: it only begins as a number */
    CELL_TEXT,
    CELL_KINDS,
};

/* What the cells of one column have shown. At first all zero, but for the name. */
struct column_numbers {
    const char *name; /* of its tag */
    size_t counts[CELL_KINDS];
    struct number_example {
        char text[NUMERAL_BYTES_MAX + 1];
        size_t line;
    } examples[CELL_KINDS], local; /* the first of each kind, and the first number in another notation than JSON's */
    size_t code_bytes;             /* while all numbers are long, whole and of one length: that length */
    char mark;                     /* the result: its decimal mark; 0 if its cells stay as they are */
};

/* Whether it takes the whole column to tell what this cell means. */
bool numbers_need_survey(const char *cell);
void numbers_observe(struct column_numbers *column, const char *cell, size_t line);
/* Gives the columns their marks, and warns of what is converted and of what can't be. */
void numbers_settle(struct column_numbers *columns, size_t count, char separator, struct input *input);

/* Gives the note other tags, in the arena, with the numbers of these columns in the notation of JSON. */
int numbers_convert(const struct column_numbers *columns, size_t count, struct arena *arena, struct note *note,
                    struct problem *problem);

/* Whether the value is this cell, as it is written or converted with either mark. */
bool numbers_may_give(const char *cell, const char *value);

#endif
