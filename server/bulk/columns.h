/* columns.h - what the name of a table's column means, and which row has the names */
#ifndef SERVER_BULK_COLUMNS_H
#define SERVER_BULK_COLUMNS_H

#include "server/bulk/csv.h"
#include "server/bulk/input.h"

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
    COLUMN_TAGS,
    COLUMN_ROLES,
};

struct column_meaning {
    enum column_role role;
    size_t rank; /* of several columns, that of the lowest rank gets the role; 0 for the role's own name */
};

/* `text_name` is that of input_options. */
struct column_meaning column_meaning(const char *name, const char *text_name);

/* Moves the window from the file's beginning to the header, past titles, and finds the separator. */
int columns_find_header(struct input *input, char *separator, struct problem *problem);

#endif
