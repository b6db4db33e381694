/* environments.h - the environment of a configuration. It is one of its keys, so records and backups have it too. */
#ifndef OPERATIONS_CONFIG_ENVIRONMENTS_H
#define OPERATIONS_CONFIG_ENVIRONMENTS_H

#include <memories/environments.h>

#include "operations/config/config.h"

#define ENVIRONMENT_KEY "environment_name"

/* Refuses a configuration of another environment than the tree `other`, which belongs to `owner`. way_out: the advice
 * for those who mean to cross environments. */
int environment_require_same(const memories_config *config, json_object *other, const char *owner, const char *way_out,
                             memories_error **error);
/* Refuses a file with environments of which none was chosen. */
int environment_require_chosen(const memories_config *config, memories_error **error);

#endif
