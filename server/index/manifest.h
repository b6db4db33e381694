/* manifest.h - a snapshot as bytes for the store: the names of its files, and which of their slots count */
#ifndef SERVER_INDEX_MANIFEST_H
#define SERVER_INDEX_MANIFEST_H

#include "common/base/buffer.h"
#include "server/index/snapshot.h"

/* Parts that are not in files are left out. Returns whether it has all. The buffer is empty before. */
bool manifest_write(const struct snapshot *snapshot, struct buffer *manifest);

/* Adds the uint64_t names of its files. A manifest that is damaged, or of another format, has none. */
void manifest_list(const struct buffer *manifest, struct buffer *names);

/* Adds its parts to an empty draft, and removes the files of those that can't be used. Returns whether it has all. */
bool manifest_open(const struct buffer *manifest, int directory, struct snapshot *draft);

#endif
