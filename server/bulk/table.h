/* table.h - notes as the rows of a table in CSV (docs/server/import.md) */
#ifndef SERVER_BULK_TABLE_H
#define SERVER_BULK_TABLE_H

#include "server/bulk/charset.h"
#include "server/bulk/columns.h"
#include "server/notes/note.h"

/* Of a place that the columns lon and lat can hold. */
#define TABLE_POINT_BEGINNING "{\"type\":\"Point\",\"coordinates\":["

struct column {
    const char *name;
    struct column_meaning meaning;
};

/* At first all zero. */
struct table {
    struct arena arena;
    struct column *columns;
    size_t column_count;
    struct column *by_role[COLUMN_ROLES]; /* NULL where there is none */
    char separator;
    bool is_padded; /* the header has spaces around its names, so those around a text mean nothing either */
    bool has_sought_order;
    enum charset charset;
    size_t next_line;
};

/* As bulk_next, but at the end the note stays as it is. */
int table_next(struct table *table, struct input *input, struct arena *arena, struct note *note,
               struct problem *problem);

void table_clear(struct table *table);

/* ---- table_write.c ---- */

/* The tags that have a column of their own, sorted. A note's other tags are an object in the column "tags". */
struct tag_columns {
    const char **names;
    size_t count;
};

void table_write_header(struct buffer *buffer, const struct tag_columns *columns);
/* table_next reads it back, but for the vector. */
void table_write_row(struct buffer *buffer, const struct tag_columns *columns, const struct note *note);

#endif
