/* converter.h - runs memories-transfer (server/transfer), which alone knows the formats of the data */
#ifndef OPERATIONS_TRANSFER_CONVERTER_H
#define OPERATIONS_TRANSFER_CONVERTER_H

#include "operations/archive/writer.h"
#include "operations/transfer/transfer.h"

/* Whether a text of the configuration's workload has %d. */
bool converter_names_data(json_object *config);
/* The options that say what the target, which has this spec, takes. New reference; NULL without memory. */
json_object *converter_options(struct transfer_side from, struct transfer_side to, json_object *spec);

/* Counts the data of a backup, and returns the report. With a writer, that gets them for the session's topology. New
 * reference. */
json_object *converter_run(struct session *session, const memories_backup_file *source, json_object *options,
                           struct backup_writer *writer, memories_error **error);
/* The report on a list of files (archive_list_command) in place of a backup: "left_out", the "files" and "bytes" of
 * all, and "taken_bytes". topology: whose files they are. parent: gets a scratch directory. New reference. */
json_object *converter_survey(struct session *session, const char *list, const char *topology, json_object *options,
                              const char *parent, memories_error **error);

#endif
