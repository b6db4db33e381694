/* history.h - what the store remembers of its past, so that followers can go on. Failures are recorded in the database.
 */
#ifndef SERVER_STORE_HISTORY_H
#define SERVER_STORE_HISTORY_H

#include "server/store/inside.h"

#define DELETIONS_KEPT 100000

/* For a primary: ends the present history, and begins one with a random name. */
void history_begin(struct database *database, struct state *state);
/* For a replica: moves to a checkpoint of its log. */
void history_follow(struct database *database, struct state *state, const struct checkpoint *reached);
/* Forgets the oldest deletions if there are clearly more than `kept`. */
void history_forget(struct database *database, struct state *state, int64_t kept);

/* Sets state->lineage. */
void history_read_lineage(struct database *database, struct state *state);
void history_adopt_lineage(struct database *database, struct state *state, const char *lineage);

/* For a primary, whose store may be the copy of a replica that was between two pages. */
void history_make_whole(struct database *database, struct state *state);

#endif
