/* backup_data.h - reads the data of a deployment's nodes into a backup, and completes its file */
#ifndef OPERATIONS_BACKUP_BACKUP_DATA_H
#define OPERATIONS_BACKUP_BACKUP_DATA_H

#include "operations/backup/backup_output.h"
#include "operations/node/way_back.h"

/* For data that stand still, or that the topology sends out of its running nodes (slot `backup`). way: that of what
 * was stopped for it, or NULL. */
int backup_data_read(struct session *session, struct way_back *way, struct backup_output *output,
                     memories_error **error);
/* The workload is not stopped: its own commands (hooks.h) make its data stand still, and release them afterwards. */
int backup_data_read_held(struct session *session, struct backup_output *output, memories_error **error);

#endif
