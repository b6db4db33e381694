/*
 * attached_disks.h - whether a machine has the data disk that memories gave it ("data_disk_input" in
 * docs/sdk/documents.md)
 *
 * A person can exchange the disk in a cloud's console, which is how a snapshot is restored. Such a disk is foreign
 * until `heal --disk` adopts it.
 */
#ifndef OPERATIONS_DATA_ATTACHED_DISKS_H
#define OPERATIONS_DATA_ATTACHED_DISKS_H

#include "operations/session/session.h"

/* The id of the foreign disk that a recorded machine has, or had when it was last seen; else NULL. */
const char *attached_disk_foreign(const struct session *session, json_object *machine);

/* What is about to happen to a node. */
enum disk_use {
    DISK_CHANGES,  /* its recorded data disk is created, changed or replaced */
    DISK_MOVES,    /* its next machine gets the recorded data disk */
    DISK_GIVEN_UP, /* its machine is deleted, and its data are not needed */
};

/* MEMORIES_CONFLICT if that would leave current data behind, or delete a disk together with the recorded machine. */
int attached_disk_check(const struct session *session, json_object *machine, enum disk_use use, memories_error **error);

/* A sentence with its remedy if the machine's disk is foreign or endangered; else *text stays NULL. New string. 0 or
 * MEMORIES_NO_MEMORY. */
int attached_disk_describe(const struct session *session, json_object *machine, char **text);

/* Makes the recorded inputs say that the machine got the disk that it has. 0 or MEMORIES_NO_MEMORY. */
int attached_disk_accept(const struct session *session, json_object *machine);

/* A look records nothing, but a foreign disk must be known after its machine is lost. This records it, unless another
 * command is at work, which does so itself. */
void attached_disk_remember(struct session *session, json_object *machine);

#endif
