/* find.h - finds deployments in this machine's store and in shared state */
#ifndef OPERATIONS_RECORD_FIND_H
#define OPERATIONS_RECORD_FIND_H

#include "operations/context/context.h"

/* The record of a deployment, found by its id, its name, or the beginning of its id. New reference. */
json_object *find_record(memories_context *context, const char *id, memories_error **error);
/* The brief records of all deployments, shared ones too, the oldest first. New reference. */
json_object *find_all_records(memories_context *context, memories_error **error);
/* The store of a deployment that one of these two has found, by its whole id. For any other id, this machine's. */
struct store *find_store(memories_context *context, const char *id);
/* The store that may have the audit trail of a deployment without a record. NULL with an error. */
struct store *find_store_of_deleted(memories_context *context, const char *id_or_name, memories_error **error);

#endif
