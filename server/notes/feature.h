/* feature.h - a note as a GeoJSON Feature (RFC 7946, section 3.2) */
#ifndef SERVER_NOTES_FEATURE_H
#define SERVER_NOTES_FEATURE_H

#include "server/notes/note.h"

/* Reads the next value as note_read does. The geometry is the place. The properties id, text, time, tags, vector and
 * model are those of the note, as are created and updated if they are instants. Others become tags. Without a text it
 * is empty. */
int feature_read(struct json_reader *reader, struct arena *arena, struct note *note, struct problem *problem);

/* Both add the members of the Feature's object, without the braces. feature_read reads them back. */

/* The whole note: its tags are an object, and it has its vector. */
void feature_write_members(struct buffer *buffer, const struct note *note);

#define TAG_FIELDS_MAX 250 /* about as many as a shapefile can have */

/* The tags of a table. A field has one type, so it is an array in all rows or in none. */
struct tag_fields {
    const char **names; /* sorted */
    bool are_arrays[TAG_FIELDS_MAX];
    size_t count;
};

/* As a row of a table, for a GIS. The properties are id, text, time, revision, created, updated and the fields; null
 * where the note has no value. A tag whose name could be mistaken, such as "time", is "tag.time". */
void feature_write_flat_members(struct buffer *buffer, const struct note *note, const struct tag_fields *fields);

/* The names of those properties with their JSON Schemas, as the members of an object. */
void feature_write_flat_schema(struct buffer *buffer, const struct tag_fields *fields, bool has_only_instants);

#endif
