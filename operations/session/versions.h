/* versions.h - keeps older versions of memories and of plugins from changing a deployment */
#ifndef OPERATIONS_SESSION_VERSIONS_H
#define OPERATIONS_SESSION_VERSIONS_H

#include "operations/session/session.h"

/* Records that the nodes get programs of this version of memories. */
int versions_note_programs(struct session *session, memories_error **error);
/* The step that records the same for each new design, since releases up to 1.1.0 check nothing else. */
int versions_note_design(struct session *session, memories_error **error);
/* Adds that record to the files with which a deployment enters shared state. */
int versions_add_file(json_object *files, memories_error **error);
/* MEMORIES_UNSUPPORTED if they have got those of a later one, or if a later memories or plugin made the design. */
int versions_check(const struct session *session, memories_error **error);
/* After a design with MEMORIES_ALLOW_DOWNGRADE is recorded: lets this version ship its programs. */
int versions_accept_downgrade(struct session *session, memories_error **error);

#endif
