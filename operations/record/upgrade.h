/* upgrade.h - converts a record of an earlier release to the current form, in memory */
#ifndef OPERATIONS_RECORD_UPGRADE_H
#define OPERATIONS_RECORD_UPGRADE_H

#include <json-c/json.h>

/* Applies every conversion in place. Call it before a stored record is used with plugins. A current record is not
 * written to. Returns 0 or MEMORIES_NO_MEMORY. */
int record_upgrade(json_object *record);

#endif
