/*
 * json_file.h - reads notes from a file of JSON values
 *
 * Each value is a record, an array of records, or an envelope: an object with such arrays, as a FeatureCollection is.
 * A record is a note, a Feature, or one of foreign.c.
 */
#ifndef SERVER_BULK_JSON_FILE_H
#define SERVER_BULK_JSON_FILE_H

#include "server/bulk/dates.h"
#include "server/bulk/input.h"
#include "server/notes/members.h"

/* ---- foreign.c: the records of other memory servers as notes ----
 *
 * Those of mem0 are what its get_all and search return. Entities and relations are those of the knowledge graph of
 * MCP's reference server (modelcontextprotocol/servers, src/memory). A record is a JSON object whose syntax is right.
 */

int mem0_read(struct json_span record, struct input *input, struct arena *arena, struct note *note,
              struct problem *problem);

/* Adds the user, agent and run of one of mem0's memories to `owners`, whose values lie in the arena. */
int mem0_add_owners(const struct note *memory, struct tag_list *owners, struct arena *arena, struct problem *problem);

/* Also one of mem0's graph, which belongs to the owners of the memories beside it; they may be NULL. */
int relation_read(struct json_span record, const struct tag_list *owners, struct input *input, struct arena *arena,
                  struct note *note, struct problem *problem);

/* A note whose times are in any form of dates.h. With the option `text`, members that a note lacks become tags. */
int loose_note_read(struct json_span record, struct input *input, struct arena *arena, struct note *note,
                    struct problem *problem);

/* An entity gives a note for each observation, or one for itself if it has none. It points into its record. */
struct entity {
    struct json_reader name, type, observations;
    bool has_more;
};

/* Gives the first note, and entity_next the others. */
int entity_read(struct entity *entity, struct json_span record, struct arena *arena, struct note *note,
                struct problem *problem);
int entity_next(struct entity *entity, struct arena *arena, struct note *note, struct problem *problem);

/* ---- json_file.c ---- */

/* At first all zero, but for `is_geojson`. */
struct json_file {
    bool is_geojson; /* all records are Features */

    struct json_reader reader;
    const char *list; /* the name of the array that the reader is in; "" for an outermost one; or NULL */
    size_t items;     /* of it that have been begun */
    struct entity entity;
    size_t envelopes;    /* that have been begun */
    struct scout *scout; /* from the first relation in an envelope on */
    bool is_scout, has_ended;
};

void json_file_clear(struct json_file *file);

/* As bulk_next, but at the end the note stays as it is. */
int json_file_next(struct json_file *file, struct input *input, struct arena *arena, struct note *note,
                   struct problem *problem);

/* Whether the text begins with an array, or with a record or envelope of another program. */
bool json_file_is_foreign(struct text_source source);

/* Whether `stored` is this relation without its owners, and otherwise unchanged. */
bool relation_lacks_only_owners(const struct note *relation, const struct note *stored);

#endif
