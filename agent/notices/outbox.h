/*
 * outbox.h - the notices that wait: an array, the oldest first
 *
 * Each is a notice (notice.h) with "routes", on which it has not been delivered yet.
 */
#ifndef AGENT_NOTICES_OUTBOX_H
#define AGENT_NOTICES_OUTBOX_H

#include <json-c/json.h>

#define OUTBOX_NOTICES_MAX 1000

/* Takes the notice over. A full outbox first loses its oldest incident that is over, or else its oldest notice. */
void outbox_add(json_object *outbox, json_object *notice);

/* {route: the oldest notice that waits for it}. New reference, which shares the notices. */
json_object *outbox_heads(json_object *outbox);

/* The notice with this id (notice_id) no longer waits for this route. */
void outbox_settle(json_object *outbox, const char *id, const char *route);

#endif
