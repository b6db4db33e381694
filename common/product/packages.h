/* packages.h - the member "packages" of a bootstrap or a workload: [{"name": "etcd-server", "commands": ["etcd"]}] */
#ifndef COMMON_PRODUCT_PACKAGES_H
#define COMMON_PRODUCT_PACKAGES_H

#include <json-c/json.h>

/* Appends a package, and the command that it brings unless that is NULL. Borrowed; NULL without memory. */
json_object *packages_add(json_object *holder, const char *name, const char *command);
/* The same, unless the package is there. A list that others share stays as it is. 0 or MEMORIES_NO_MEMORY. */
int packages_require(json_object *holder, const char *name, const char *command);

#endif
