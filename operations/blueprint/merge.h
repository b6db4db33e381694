/* merge.h - three-way merge of JSON documents */
#ifndef OPERATIONS_BLUEPRINT_MERGE_H
#define OPERATIONS_BLUEPRINT_MERGE_H

#include <json-c/json.h>

/* Returns `kept` with the changes that lead from `before` to `after`. New reference; NULL without memory.
 *
 * Objects are merged by field. Arrays of objects are merged by the elements' "key", "name" or "path", other arrays by
 * position, and texts by line.
 *
 * A conflict is a change to a value in which `kept` differs from `before`. The result then has the value of `after`,
 * or none if `kept` has none. conflicts: an array that gets the path of each, such as "nodes[a].role"; may be NULL. */
json_object *merge_changes(json_object *kept, json_object *before, json_object *after, json_object *conflicts);

#endif
