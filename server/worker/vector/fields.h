/*
 * fields.h - the fields of a layer, and the values of a feature as JSON
 *
 * A feature's values are a line for each field, in the fields' order. The line of null is empty.
 */
#ifndef SERVER_WORKER_VECTOR_FIELDS_H
#define SERVER_WORKER_VECTOR_FIELDS_H

#include <ogr_api.h>

#include "common/base/arena.h"
#include "common/base/buffer.h"
#include "common/service/support/problem.h"

enum field_type {
    FIELD_STRING,
    FIELD_INTEGER,
    FIELD_INTEGER64,
    FIELD_DOUBLE,
    FIELD_FLOAT,
    FIELD_BOOLEAN,
    FIELD_DATE,
    FIELD_TIME,
    FIELD_DATE_TIME,
    FIELD_BINARY, /* in base64 */
    FIELD_ARRAY,
    FIELD_JSON, /* an object, an array, or else a string */
};

struct field {
    const char *name;
    const char *quoted_name;
    enum field_type type;
};

struct fields {
    struct field *items;
    size_t count;
};

/* They lie in the arena. */
int fields_read(OGRLayerH layer, struct arena *arena, struct fields *fields, struct problem *problem);
/* NULL if there is none of this name. */
const struct field *fields_find(const struct fields *fields, const char *name);
/* Adds a JSON array of their names and types. */
void fields_describe(struct buffer *buffer, const struct fields *fields);

void fields_add_values(struct buffer *values, const struct fields *fields, OGRFeatureH feature);
/* Adds a JSON object with all fields. */
void fields_add_properties(struct buffer *buffer, const struct fields *fields, const char *values);

/* Adds the line, with its end, that a feature has if its field has the value that a client has written so. */
int field_parse_value(const struct field *field, const char *text, struct buffer *line, struct problem *problem);

/* ---- Numbers as the JSON of features has them ---- */

/* Adds a finite number with few digits that read back as the same one. */
void number_add(struct buffer *buffer, double value);

/* To 9 places, which is 0.1 mm in degrees. The results are those that number_add writes quickly. */
double number_round(double value);

#endif
