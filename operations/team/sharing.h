/*
 * sharing.h - what the machines that share a deployment know of each other
 *
 * With the session of a deployment that is not shared, a function does nothing, and returns NULL or 0.
 */
#ifndef OPERATIONS_TEAM_SHARING_H
#define OPERATIONS_TEAM_SHARING_H

#include "operations/session/session.h"

/* "ops1-3fa9c2d7": this machine with its state directory. New string; NULL: no memory. */
char *sharing_machine_name(const memories_context *context);
/* Sets blueprint->machine. */
int sharing_put_machine(const struct session *session, struct blueprint *blueprint, memories_error **error);

/* {"machine", "warnings"} of the program that looks after the deployment from another machine. New reference. */
json_object *sharing_other_claim(const struct session *session);

/* ---- version.c, which guards deployments that are not shared too ---- */

/* Records that the nodes get programs of this version of memories. */
int sharing_note_version(struct session *session, memories_error **error);
/* The step that records the same for each new design, since releases up to 1.1.0 check nothing else. */
int sharing_note_design(struct session *session, memories_error **error);
/* Adds that record to the files with which a deployment enters shared state. */
int sharing_add_version(json_object *files, memories_error **error);
/* MEMORIES_UNSUPPORTED if they have got those of a later one, or if a later memories or plugin made the design. */
int sharing_check_version(const struct session *session, memories_error **error);
/* After a design with MEMORIES_ALLOW_DOWNGRADE is recorded: lets this version ship its programs. */
int sharing_accept_downgrade(struct session *session, memories_error **error);

#endif
