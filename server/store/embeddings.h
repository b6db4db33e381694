/* embeddings.h - the embeddings of notes as rows of the tables. Failures are recorded in the database. */
#ifndef SERVER_STORE_EMBEDDINGS_H
#define SERVER_STORE_EMBEDDINGS_H

#include "server/store/inside.h"

/* Carries out a change that is an embedding. It has no effect unless the note is the one that it was made for. */
struct effect embeddings_write(struct database *database, const struct change *change);

/* Whether the note with this number had an embedding. */
bool embeddings_remove(struct database *database, int64_t number);

/* Whether the note with this number has an embedding. The parts of the change lie in the arena. */
bool embeddings_read(struct database *database, int64_t number, struct arena *arena, struct change *change);

#endif
