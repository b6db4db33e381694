/*
 * spaces.h - keeps an index for each space in step with the store
 *
 * A write is in the index before it is acknowledged. The notes that the store has at the start are loaded by a thread,
 * or by the first search that needs them; only searches of that space wait for it.
 */
#ifndef SERVER_SEARCH_SPACES_H
#define SERVER_SEARCH_SPACES_H

#include "server/search/index.h"
#include "server/store/inside.h"

struct spaces;

/* The store and the splitter have to outlive them. */
int spaces_open(struct store *store, struct splitter *splitter, struct spaces **spaces, struct problem *problem);
void spaces_close(struct spaces *spaces);

/* A reader, and an index that has all that it sees and does not change during the visit. All zero is none. */
struct visit {
    struct reader *reader;
    const struct index *index;
    struct space *locked;
};

/* The visit has to be ended also after a failure. */
int visit_begin(struct spaces *spaces, const char *name, struct visit *visit, struct problem *problem);
void visit_end(struct visit *visit);
#define AUTO_VISIT __attribute__((cleanup(visit_end)))

#endif
