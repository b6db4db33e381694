/*
 * manifests.h - what the index has saved of each space
 *
 * A manifest lies in the database, and is committed after the notes that it tells of. So whichever copy of the database
 * has it, after a restore or a power failure, has given these notes the same numbers.
 */
#ifndef SERVER_STORE_MANIFESTS_H
#define SERVER_STORE_MANIFESTS_H

#include "server/store/inside.h"

#define NO_GENERATION ((int64_t)-1)

struct manifest {
    int64_t space;
    int64_t generation; /* at which the space had just these notes; or NO_GENERATION */
    const void *bytes;
    size_t length;
};

/* The store's directory, open for as long as the store is. */
int store_directory(const struct store *store);

/* In one transaction, which is no new generation. One without bytes keeps those that it has. */
int store_save_manifests(struct store *store, const struct manifest *manifests, size_t count, struct problem *problem);

/* Borrows the manifest. False if memory runs out. */
typedef bool manifest_taker(const struct manifest *manifest, void *context);

int reader_manifests(struct reader *reader, manifest_taker *take, void *context, struct problem *problem);

#endif
