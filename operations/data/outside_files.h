/* outside_files.h - files that a link or a mount puts into the data directory, and that its backups omit */
#ifndef OPERATIONS_DATA_OUTSIDE_FILES_H
#define OPERATIONS_DATA_OUTSIDE_FILES_H

#include "operations/session/session.h"

/* The short search of a status, for a caller that logs in anyway and sets $data. New string, or NULL. */
char *outside_files_script(const struct session *session);

/* These add what was found to INVENTORY_EXCLUDED of the status, and return 0 or MEMORIES_NO_MEMORY. */

/* output: has the lines of that script; may be NULL. */
int outside_files_note(json_object *status, const char *node, const char *output);
/* Runs that script. */
int outside_files_glance(struct session *session, json_object *resources, const char *node, json_object *status);
/* For a backup: a complete search, if the status has seen data that are plain files. */
int outside_files_search(struct session *session, json_object *resources, json_object *status);

#endif
