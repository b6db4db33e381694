/* data_script.h - runs a script that reads a node's data directory, on this machine or by a login */
#ifndef OPERATIONS_DATA_DATA_SCRIPT_H
#define OPERATIONS_DATA_DATA_SCRIPT_H

#include "operations/session/session.h"

/* These differ for a running node on this machine that has mounts of its own. */
enum data_view { DATA_AS_STORED, DATA_AS_NODE_SEES };

/* The script finds the directory in $data. Returns its output as a new string, or NULL if it has failed. */
char *data_script_run(struct session *session, json_object *resources, const char *node, enum data_view view,
                      const char *script, int64_t timeout_ms);
/* The rest of each line that has the prefix, made printable. output: may be NULL. New reference, or NULL. */
json_object *data_script_lines(const char *output, const char *prefix);

#endif
