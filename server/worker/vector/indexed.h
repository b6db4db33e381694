/* indexed.h - features that are read from their file for each request, by its own spatial index */
#ifndef SERVER_WORKER_VECTOR_INDEXED_H
#define SERVER_WORKER_VECTOR_INDEXED_H

#include "server/worker/vector/contents.h"
#include "server/worker/vector/layer.h"
#include "server/worker/vector/walk.h"

struct indexed;

/* Takes the layer over, and completes the contents, which have their fields and must last. If the layer has no index
 * that can be used, it does neither, and gives NULL. The path is not needed afterwards. */
int indexed_open(struct layer *layer, const char *path, const struct layer_choice *choice, struct contents *contents,
                 struct indexed **indexed, struct problem *problem);
/* Takes NULL. */
void indexed_close(struct indexed *indexed);

/* Many threads may call it at once. */
int indexed_walk(struct indexed *indexed, struct walk *walk, struct problem *problem);

#endif
