/* names.h - names of services, as the keys of an object, and how an error lists them */
#ifndef OPERATIONS_RECORD_NAMES_H
#define OPERATIONS_RECORD_NAMES_H

#include <json-c/json.h>

/* Adds the member "name" of each element. 0, or MEMORIES_NO_MEMORY. */
int names_add(json_object *names, json_object *services);
/* The same for the services that the bootstraps of a spec's nodes have. */
int names_add_programs(json_object *names, json_object *spec);
/* An array with the names of a spec's services or, if it has none, of those on its nodes. New reference; NULL: no
 * memory. */
json_object *names_of_services(json_object *spec);
/* The names of the nodes that have a service, or with NULL of all nodes, in the order of the spec. New reference; NULL:
 * no memory. */
json_object *names_of_hosts(json_object *record, const char *service);
/* Whether the text has this name as a whole: "node10 is down" does not name node1. */
bool names_is_in_text(const char *name, const char *text);
/* "web, db and 3 more". New string; NULL: no memory. */
char *names_list(json_object *names);

#endif
