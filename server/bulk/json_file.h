/*
 * json_file.h - reads notes from a file of JSON values
 *
 * Each value is a record, an array of records, or an envelope: an object with such arrays, as a FeatureCollection is.
 * A record is a note, a Feature, or one of foreign.h.
 */
#ifndef SERVER_BULK_JSON_FILE_H
#define SERVER_BULK_JSON_FILE_H

#include "server/bulk/foreign.h"
#include "server/bulk/input.h"

/* At first all zero, but for `is_geojson`. */
struct json_file {
    bool is_geojson; /* all records are Features */

    struct json_reader reader;
    const char *list; /* the name of the array that the reader is in; "" for an outermost one; or NULL */
    size_t items;     /* of it that have been begun */
    struct entity entity;
};

/* As bulk_next, but at the end the note stays as it is. */
int json_file_next(struct json_file *file, struct input *input, struct arena *arena, struct note *note,
                   struct problem *problem);

/* Whether the text begins with an array, or with a record or envelope of another program. */
bool json_file_is_foreign(struct text_source source);

#endif
