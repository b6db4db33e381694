/* policy.h - which segments are worth writing again. Only neighbours are merged: ranking needs the order of writing. */
#ifndef SERVER_INDEX_POLICY_H
#define SERVER_INDEX_POLICY_H

#include "server/index/settings.h"
#include "server/index/snapshot.h"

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
