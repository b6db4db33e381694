/*
 * embedder.h - the vectors of the worker's embedding model: for notes in the background, and for the texts of searches
 *
 * No write waits for it. Many threads may use it at once. Each function but the first takes NULL for a server without
 * a worker.
 */
#ifndef SERVER_EMBEDDING_EMBEDDER_H
#define SERVER_EMBEDDING_EMBEDDER_H

#include "server/log/log.h"
#include "server/relay/relay.h"

struct embedder;

/* The store, the log and the relay have to outlive it. */
int embedder_open(struct store *store, struct log *log, struct relay *relay, struct embedder **embedder,
                  struct problem *problem);
/* The server is stopping. It comes before the log and the relay are interrupted, and embedder_close after that. */
void embedder_interrupt(struct embedder *embedder);
void embedder_close(struct embedder *embedder);

/* Gives a query with a text and no vector that of the model, if there is a model. It lies in the arena. After a failure
 * the query is as it was; while the model is down, that comes at once. */
int embedder_complete_query(struct embedder *embedder, struct query *query, struct arena *arena,
                            struct problem *problem);

/* False without a model, or while the store can't be read. */
bool embedder_figures(struct embedder *embedder, struct embedding_figures *figures);

#endif
