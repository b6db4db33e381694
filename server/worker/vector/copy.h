/*
 * copy.h - the features of a file without a spatial index, read once
 *
 * They lie in a temporary file as they are answered. Only their ids and boxes are in memory.
 */
#ifndef SERVER_WORKER_VECTOR_COPY_H
#define SERVER_WORKER_VECTOR_COPY_H

#include "server/worker/vector/contents.h"
#include "server/worker/vector/layer.h"
#include "server/worker/vector/walk.h"

struct copy;

/* Completes the contents, which have their fields. */
int copy_create(struct layer *layer, const struct layer_choice *choice, struct contents *contents, struct copy **copy,
                struct problem *problem);
/* Takes NULL. */
void copy_destroy(struct copy *copy);

/* Many threads may call it at once. */
int copy_walk(const struct copy *copy, struct walk *walk, struct problem *problem);

#endif
