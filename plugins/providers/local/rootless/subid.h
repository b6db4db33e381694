/* subid.h - the ranges of ids that an ordinary user may map into a user namespace (subuid(5), subgid(5)) */
#ifndef LOCAL_ROOTLESS_SUBID_H
#define LOCAL_ROOTLESS_SUBID_H

#include <stdint.h>
#include <stdio.h>
#include <sys/types.h>

#include "plugins/providers/local/node/node_client.h"

/* Container images may use the ids 0 to 65535; 0 is the user. */
#define SUBID_COUNT 65536

struct subid_range {
    uint32_t start;
    uint32_t count;
};

/* Finds the user's largest range. `lines` may have the user's name or number; `name` may be NULL. False: there is
 * none. */
bool subid_find(FILE *lines, const char *name, uid_t uid, struct subid_range *range);

/* The same from a file, which may be missing. */
bool subid_read(const char *path, const char *name, uid_t uid, struct subid_range *range);

/* ---- userns.c: creates a user namespace in which an ordinary user is root ---- */

/*
 * Forks. In the child, which is root in a user namespace of its own with 65,536 ids, returns 0 once the parent has
 * called userns_release; in the parent returns its pid, or -1 with the reason in `error`. When the parent dies before,
 * the child ends.
 */
pid_t userns_fork(int *go, struct problem *error);
int userns_release(int go);

#endif
