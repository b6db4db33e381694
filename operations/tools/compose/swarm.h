/* swarm.h - the parts of the translation for the topology swarmed, see compose.h */
#ifndef OPERATIONS_TOOLS_COMPOSE_SWARM_H
#define OPERATIONS_TOOLS_COMPOSE_SWARM_H

#include "operations/tools/compose/compose.h"

/* swarm_health.c */
void swarm_carry_health(struct import_service *service);

/* swarm_scheduling.c: `deploy`; after ports and mounts. */
void swarm_carry_scheduling(struct import_service *service);

/* swarm_mounts.c: for struct import_target. */
bool swarm_takes_size(struct import *import, const char *key, const char *what, long long bytes);
json_object *swarm_add_file(struct import_service *service, const struct import_file *file);
void swarm_add_volume(struct import_service *service, const char *key, const char *name, const char *path,
                      bool is_read_only);
void swarm_carry_permissions(struct import *import, const char *key, json_object *entry, json_object *file);

#endif
