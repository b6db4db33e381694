/*
 * merge.h - makes segments of other segments
 *
 * Each fails with errno. EBADMSG: an input is damaged. All of an input is verified, lest damage get a new checksum.
 */
#ifndef SERVER_INDEX_MERGE_H
#define SERVER_INDEX_MERGE_H

#include "server/index/segment_factory.h"
#include "server/index/settings.h"
#include "server/index/snapshot.h"

#define MERGED_PARTS_MAX 32
#define BUILDER_BYTES_MAX ((size_t)12 << 20) /* of the heap, for the notes that are indexed at once */

/* One segment with the live notes of these neighbours, and their current vectors. The texts of a part in an earlier
 * format are read from the store, so the caller then has no reader; EBUSY if the store lends none. */
struct segment *merge_parts(const struct segment_factory *factory, const struct part *parts, size_t count,
                            enum medium medium);
/* The same in their place in a draft, which stays as it is after a failure. */
bool merge_in_draft(const struct segment_factory *factory, struct snapshot *draft, size_t first, size_t count,
                    enum medium medium);

/* Makes one patch of a draft's layers from `first` on. After a failure the draft can only be released. */
bool merge_patches(const struct segment_factory *factory, struct part *part, size_t first, enum medium medium);

/* A file with the same sections, and the clusters of its vectors. */
struct segment *merge_clusters(const struct segment_factory *factory, struct segment *segment);

/* ---- policy.c: which segments are worth writing again. Only neighbours are merged: ranking needs the order of
 * writing. ---- */

/* Neighbouring parts of a snapshot, which are to become one; none if `count` is 0. */
struct span {
    size_t first, count;
};

/* ---- What costs so little that whoever changes a draft does it ---- */

struct span policy_light_merge(const struct index_settings *settings, const struct snapshot *snapshot);
/* The first of the patches to merge; the last one if there is no need. */
size_t policy_patch_merge(const struct part *part);

/* ---- For the background ---- */

/* While notes are being loaded, it waits until a merge gains much. */
struct span policy_merge(const struct index_settings *settings, const struct snapshot *snapshot, bool is_loading);
/* The file that is next to be rid of what was deleted, and how long that may wait. `now_ms` counts from 1970. */
struct span policy_purge(const struct index_settings *settings, const struct snapshot *snapshot, int64_t now_ms,
                         int64_t *wait_ms);
struct span policy_clusters(const struct snapshot *snapshot);

#endif
