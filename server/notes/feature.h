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

/* As a row of a table, for a GIS. The properties are id, text, time, revision, created, updated and one for each of
 * `tag_names`, which are sorted; null where the note has no value. A tag whose name could be mistaken, such as "time",
 * is "tag.time". */
void feature_write_flat_members(struct buffer *buffer, const struct note *note, const char *const *tag_names,
                                size_t tag_name_count);

/* The names of those properties with their JSON Schemas, as the members of an object. */
void feature_write_flat_schema(struct buffer *buffer, const char *const *tag_names, size_t tag_name_count,
                               bool has_only_instants);

#endif
