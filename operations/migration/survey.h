/*
 * survey.h - what the data of a deployment that still serves mean for its migration
 *
 * A copy of all data would take as long as the pause. So the converter gets only a list of the files, and sorts these
 * as it will sort the members of the backup. Notes are converted on trial only if they may exceed etcd's quota.
 */
#ifndef OPERATIONS_MIGRATION_SURVEY_H
#define OPERATIONS_MIGRATION_SURVEY_H

#include "operations/transfer/transfer.h"

/* The report of converter_survey, with the "losses" of transfer_list_losses. It fails if the data can't fit. A source
 * that was locked is so afterwards too, with its record read again. New reference. */
json_object *survey_take(struct session *source, struct session *target, const struct transfer_target *wanted,
                         memories_error **error);

/* transfer_convert for a backup of the source that was written to `path`. New reference. */
memories_backup_file *survey_convert(struct session *source, struct session *target,
                                     const struct transfer_target *wanted, const char *path, memories_error **error);

#endif
