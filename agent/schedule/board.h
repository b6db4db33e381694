/*
 * board.h - what the agent has last seen of all deployments, for threads that show it
 *
 * Everything is kept as text, because json-c's objects can't be shared between threads.
 */
#ifndef AGENT_SCHEDULE_BOARD_H
#define AGENT_SCHEDULE_BOARD_H

#include "agent/schedule/lanes.h"

/* records: the document of memories_records. ids: {id: anything} of the same; what is known of others is dropped. */
void board_put_records(const char *records, json_object *ids);
/* After a visit. */
void board_put_visit(const char *id, enum lane lane, const struct lane_memory *memory);
void board_clear(void);

/* false until the records have been read: it may be empty although there are deployments. */
bool board_has_records(void);

/* The entries of memories_records, each with "duties": {duty: its saved state}, "is_cheap" (whether asking its provider
 * is known to cost nothing), and as far as they are known "seen" (the document of memories_status), "error" (why there
 * is none) and "seen_ms" (by clock_ms). id: only this one; NULL: all. New reference to an array; NULL: no memory. */
json_object *board_read(const char *id);

#endif
