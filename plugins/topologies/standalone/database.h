/* database.h - the key `database`: PostgreSQL as one more service (docs/application/database.md, node/postgresql.py) */
#ifndef PLUGINS_TOPOLOGIES_STANDALONE_DATABASE_H
#define PLUGINS_TOPOLOGIES_STANDALONE_DATABASE_H

#include "sdk/kit/spec.h"

/* Without the key, neither adds anything. */

/* After forms_expand: adds to the workload's variables, packages, files and backup commands. */
int32_t database_expand(struct spec *spec, json_object *workload);
/* Adds the service to those of a bootstrap, which are its clients. */
void database_add_service(struct spec *spec, json_object *workload, json_object *services);

#endif
