/*
 * restore_local.h - a backup's data into nodes that hold their data on this machine
 *
 * The new data are prepared beside the old ones. Then all nodes are switched off, and the directories change places
 * (operations/backup/exchange.h). The phases on record are those of restoration.h.
 */
#ifndef OPERATIONS_BACKUP_RESTORE_LOCAL_H
#define OPERATIONS_BACKUP_RESTORE_LOCAL_H

#include <stdbool.h>

#include "operations/session/session.h"

/* Whether the provider's nodes hold their data on this machine. */
bool restore_is_here(const struct plugin *provider);

/* Where the nodes hold their data: [{"node", "place": "%d/etcd", "path"}]. New reference. */
json_object *restore_places(struct session *session, memories_error **error);

/* Waits until what was written into the nodes' directories is on disk. */
int restore_local_sync(struct session *session, memories_error **error);

#endif
