/*
 * surroundings.h - what a deployment of another topology has to know beside the data of a backup
 *
 * These are members of a backup's header (docs/internals/formats.md): "omitted", "used", "pins" and "data_directory".
 */
#ifndef OPERATIONS_BACKUP_SURROUNDINGS_H
#define OPERATIONS_BACKUP_SURROUNDINGS_H

#include "operations/session/session.h"

/* Sets those of the members that have content. omitted: that of backup_lineage. */
int surroundings_put(struct session *session, json_object *omitted, json_object *document, memories_error **error);
/* Sets {name: text} for each item of `omitted` that has data of the deployment itself. 0 or non-zero. */
int surroundings_name_omitted(json_object *omitted, json_object *texts);
/* The pins of ready images among a node's choices, which may be NULL. New reference; NULL without memory. */
json_object *surroundings_select_pins(json_object *tools);

#endif
