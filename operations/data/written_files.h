/* written_files.h - the files that an application has written beside its code, which no backup includes */
#ifndef OPERATIONS_DATA_WRITTEN_FILES_H
#define OPERATIONS_DATA_WRITTEN_FILES_H

#include "operations/session/session.h"

/* The name of the entry with "transient" if the node has containers: nothing tells whether their files are caches. */
#define WRITTEN_IN_CONTAINERS "files in containers"

/* [{"name", "node", "message"}] for each node that has such files, and with "unchecked" for each that can't say. Caches
 * have an entry with "transient". New reference; NULL without memory. */
json_object *written_files_find(struct session *session, json_object *resources);

/* Before a stop: stores that list if the deployment can be backed up while its nodes are off. Never fails. */
void written_files_remember(struct session *session);

/* Fails if `successor`, the spec of a swarm, would refuse a VOLUME of the images that run here. A node that can't say
 * passes: the swarm's builder checks them too, but a migration may reach it only during the pause. */
int written_files_check_volumes(struct session *session, json_object *successor, memories_error **error);

#endif
