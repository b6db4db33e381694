/*
 * index.h - keeps a snapshot of each space in step with the store, which stays the truth
 *
 * The store's writer only notes the numbers of the notes that change. They are indexed by the first search that needs
 * them, or by a thread once they are many. Two others build, merge and save. A search waits only for its own space.
 */
#ifndef SERVER_INDEX_INDEX_H
#define SERVER_INDEX_INDEX_H

#include "server/index/figures.h"
#include "server/index/settings.h"
#include "server/index/snapshot.h"
#include "server/store/inside.h"
#include "server/words/terms.h"

struct index;

/* The store and the splitter have to outlive it. Nobody changes the store during this call, which reads no note and no
 * segment. */
int index_open(struct store *store, struct splitter *splitter, const struct index_settings *settings,
               struct index **index, struct problem *problem);
/* Saves what the next start would have to build. */
void index_close(struct index *index);

/* How many spaces have yet to be indexed, merged, clustered or saved. */
size_t index_pending(struct index *index);

struct index_figures index_figures(struct index *index);

/* Whether a visit would have to wait for many notes to be indexed. It is a hint, and false after a failure. */
bool index_is_behind(struct index *index, const char *space);

/* A reader, and a snapshot of just the notes that it sees. All zero is none. */
struct visit {
    struct reader *reader;
    struct snapshot *snapshot;
};

/* The visit has to be ended also after a failure. What is read from its snapshot counts only if that is not damaged
 * afterwards; the next visit mends it. */
int visit_begin(struct index *index, const char *space, struct visit *visit, struct problem *problem);
void visit_end(struct visit *visit);
#define AUTO_VISIT __attribute__((cleanup(visit_end)))

#endif
