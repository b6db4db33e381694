/*
 * members.h - the members of the archive in a standalone's or a swarm's backup
 *
 * Each member but a directory is taken, or is a record of the node, or is named in the report.
 */
#ifndef SERVER_TRANSFER_MEMBERS_H
#define SERVER_TRANSFER_MEMBERS_H

#include "server/transfer/pax.h"

#define PLACE_BYTES 256

/* Where a member belongs, whatever the topology. */
struct location {
    char place[PLACE_BYTES]; /* the name of a swarm's volume; "": none */
    const char *path;        /* within it; "" is the place itself */
};

struct location member_locate(const struct transfer *transfer, const char *name);
/* Whether a node has written it for itself. The target's node writes its own. */
bool member_is_record(const struct location *location);
/* The kind of loss if it belongs to workload.database or workload.cache, which no other topology has; or NULL. */
const char *member_store_kind(const struct location *location);

/* A socket or a device: neither has content, and a swarm takes none. */
bool member_is_special(const struct pax_member *member);

/* As pax_walk, but the source may be a list. */
int members_walk(const struct transfer *transfer, pax_visitor *visit, void *context, struct problem *problem);

typedef bool member_test(const struct location *location, const void *context);

/* Adds all members that are not taken to the report. For a list, that also gets their number and sizes. */
int members_account(struct transfer *transfer, member_test *is_taken, const void *context, struct problem *problem);

#endif
