/*
 * budget.h - how much memory the process may use, and for what; docs/server/search.md tells users of the shares
 *
 * What has no share is bounded by itself: SQLite's caches, and the threads of connections.
 */
#ifndef SERVER_BUDGET_BUDGET_H
#define SERVER_BUDGET_BUDGET_H

#include <stddef.h>

#define BUDGET_MIB_MIN 64

enum share {
    SHARE_ALL,
    SHARE_INDEXES, /* on the heap, of all spaces together */
    SHARE_WORK,    /* of the searches and builds that run: see allowance.h */
    SHARE_PAGE,    /* the notes of one answer to a search */
    SHARE_LISTING, /* those of one page of a listing, an export or the changes; each reader may be making one */
    SHARE_BODIES,  /* of all requests */
    SHARE_ANSWERS, /* that are being sent */
    SHARES
};

/* Any thread may ask at any time. Until budget_set is called, all shares are large. */
size_t budget_of(enum share share);

/* `limit_bytes` is 0 if nothing limits the process but the machine, which others use too. */
void budget_set(size_t limit_bytes, size_t machine_bytes);

/* Tells that so much of the heap was freed and will not be needed again at once. */
void budget_note_freed(size_t bytes);
/* Returns free heap to the kernel, if that has become worthwhile. That may take some milliseconds. */
void budget_trim_heap(void);

/* ---- limit.c ---- */

/* The least limit of the process's cgroup and of those above it, in version 1 or 2; 0: there is none. `root` stands
 * before the paths of /proc and /sys. */
size_t limit_of_cgroup(const char *root);

/* Sets the budget by the limits that hold now. `chosen_bytes` is one more, or 0. */
void limit_apply(size_t chosen_bytes);

#endif
