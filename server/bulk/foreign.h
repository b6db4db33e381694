/*
 * foreign.h - the records of other memory servers as notes
 *
 * Those of mem0 are what its get_all and search return. Entities and relations are those of the knowledge graph of
 * MCP's reference server (modelcontextprotocol/servers, src/memory). A record is a JSON object whose syntax is right.
 */
#ifndef SERVER_BULK_FOREIGN_H
#define SERVER_BULK_FOREIGN_H

#include "server/bulk/dates.h"
#include "server/notes/note.h"

int mem0_read(struct json_span record, const struct date_style *style, struct arena *arena, struct note *note,
              struct problem *problem);

/* Also one of mem0's graph. */
int relation_read(struct json_span record, struct arena *arena, struct note *note, struct problem *problem);

/* An entity gives a note for each observation, or one for itself if it has none. It points into its record. */
struct entity {
    struct json_reader name, type, observations;
    bool has_more;
};

/* Gives the first note, and entity_next the others. */
int entity_read(struct entity *entity, struct json_span record, struct arena *arena, struct note *note,
                struct problem *problem);
int entity_next(struct entity *entity, struct arena *arena, struct note *note, struct problem *problem);

#endif
