/*
 * data_disks.h - the disks that have the nodes' data, and outlive their machines ("is_data_disk" in
 * docs/sdk/documents.md)
 *
 * A node whose machine is replaced while its data disk stays loses nothing. To the topology that is a reboot: the node
 * is not released, and does not join again.
 */
#ifndef OPERATIONS_DATA_DATA_DISKS_H
#define OPERATIONS_DATA_DATA_DISKS_H

#include "operations/session/session.h"

/* {node: resource} of the recorded data disks that are known to exist and to work. New reference; NULL: no memory. */
json_object *data_disks_sound(const struct session *session, json_object *recorded);

/* Says in a status which nodes need only new machines, and which lack their disks. 0 or MEMORIES_NO_MEMORY. */
int data_disks_judge_status(const struct session *session, json_object *recorded, json_object *status);

/* For a plan that is about to run: sets `blank_disks` and `has_successors` of the session. */
int data_disks_note_plan(struct session *session, const struct plan *plan, memories_error **error);

/* No disk can shrink. So where a design asks for less than a disk has, as the way back from an update does, it gets the
 * present size and a note. Not so for the nodes in `asked` ({name: …}, or NULL): their plan replaces the disk. */
int data_disks_keep_sizes(struct session *session, struct blueprint *blueprint, json_object *asked,
                          memories_error **error);

#endif
