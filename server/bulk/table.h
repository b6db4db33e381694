/* table.h - notes as the rows of a table in CSV (docs/server/import.md) */
#ifndef SERVER_BULK_TABLE_H
#define SERVER_BULK_TABLE_H

#include "common/base/arena.h"
#include "common/base/buffer.h"
#include "server/bulk/csv.h"
#include "server/bulk/input.h"
#include "server/bulk/numbers.h"
#include "server/notes/note.h"

/* ---- columns.c: what the name of a table's column means, and which row has the names ---- */

#define COLUMN_TAG_PREFIX "tag."

enum column_role {
    COLUMN_TAG,
    COLUMN_ID,
    COLUMN_TEXT,
    COLUMN_TIME,
    COLUMN_DATE,
    COLUMN_LONGITUDE,
    COLUMN_LATITUDE,
    COLUMN_X,
    COLUMN_Y,
    COLUMN_PLACE,
    COLUMN_GEOMETRY,
    COLUMN_CREATED,
    COLUMN_UPDATED,
    COLUMN_VECTOR,
    COLUMN_TAGS,
    COLUMN_ROLES,
};

struct column_meaning {
    enum column_role role;
    size_t rank; /* of several columns, that of the lowest rank gets the role; 0 for the role's own name */
};

struct column_meaning column_meaning(const char *name, const struct input_options *options);

/* Moves the window from the file's beginning to the header, past titles, and finds the separator. */
int columns_find_header(struct input *input, char *separator, struct problem *problem);

/* ---- charset.c: makes UTF-8 of a table's cells. Excel's plain "CSV" is in the code page of its machine, without a
 * mark. ---- */

/* Unknown until the first byte beyond ASCII. */
enum charset { CHARSET_UNKNOWN, CHARSET_UTF8, CHARSET_WINDOWS_1252 };

/* Leaves *text as it is, or replaces it by a copy in the arena. *charset is what the cells so far have shown. */
int charset_decode(enum charset *charset, struct input *input, struct arena *arena, char **text,
                   struct problem *problem);

/* ---- table.c ---- */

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
    struct column_numbers *numbers; /* for each column; NULL until a cell needs them */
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

/* ---- wkt.c: geometries as well-known text (OGC 06-103r4, section 7), as GDAL, QGIS and PostGIS write them into
 * tables ---- */

/* Adds the geometry as GeoJSON, without measures; geometry_read has yet to check it. False, with a part added, if the
 * text is not WKT, has a type that GeoJSON lacks, or names a reference system other than WGS 84. */
bool wkt_convert(const char *text, struct buffer *json);

#endif
