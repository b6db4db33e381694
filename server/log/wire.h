/* wire.h - changes as JSON: in /v1/changes, and as values in etcd. docs/server/storage.md has the formats. */
#ifndef SERVER_LOG_WIRE_H
#define SERVER_LOG_WIRE_H

#include "server/store/store.h"

/* ---- Changes that are collected, to be applied together ---- */

/* All zero is an empty one. */
struct batch {
    struct change *changes;
    size_t count, capacity;
    struct arena arena; /* for the parts of their notes */
};

void batch_clear(struct batch *batch);
#define AUTO_BATCH __attribute__((cleanup(batch_clear)))

int batch_add(struct batch *batch, const struct change *change, struct problem *problem);

/* ---- wire.c ---- */

/* Of a page or a transaction. It has room for CHANGES_MAX notes of which each byte needs an escape. */
#define WIRE_BYTES_MAX ((size_t)96 << 20)

/* Whether the space and the id are valid. */
bool wire_names_note(const struct note *note);
/* Whether this may be the name of a history: 1 to 63 of a-z, A-Z, 0-9, "." and "-". */
bool wire_is_history(const char *name);

/* What is read lies in the arena, or the batch. Each reader returns 400 for what it can't take. */

/* A value in etcd. The key tells the space, the id, the revision and whether it is an embedding: the change keeps
 * these. */
void wire_write_value(struct buffer *buffer, const struct change *change);
int wire_read_value(const char *json, size_t length, struct arena *arena, struct change *change,
                    struct problem *problem);

/* With this header GET /v1/changes gives the embeddings too. An earlier release would refuse a parameter. */
#define WIRE_EMBEDDINGS_HEADER "Memories-Embeddings"

/* The answer to GET /v1/changes. */
struct page {
    struct batch batch;
    struct checkpoint reached;
    char lineage[HISTORY_BYTES]; /* "" from an earlier release */
    int64_t stamped;             /* store_stamped_revision; 0 from an earlier release */
    int64_t latest;
    bool has_more;
};

enum wire_lists {
    WIRE_LISTS_WITHIN, /* the tags of "memory" are whole */
    WIRE_LISTS_BESIDE, /* for replicas, which may be of an earlier release: it has the first value of each */
};

/* One item of a page's `changes`. */
void wire_write_change(struct buffer *buffer, const struct change *change, enum wire_lists lists);
int wire_read_page(const char *json, size_t length, struct page *page, struct problem *problem);

/* The body of POST /v1/changes: 1 to CHANGES_MAX lines, each for another note, and none an embedding. */
void wire_write_transaction(struct buffer *buffer, const struct change *changes, size_t count);
int wire_read_transaction(const char *lines, size_t length, struct batch *batch, struct problem *problem);

#endif
