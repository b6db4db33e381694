/* json_walk.h - goes through a whole document of json-c */
#ifndef COMMON_BASE_JSON_WALK_H
#define COMMON_BASE_JSON_WALK_H

#include "common/base/buffer.h"
#include "common/base/json.h"

typedef int json_text_fn(json_object *text, void *user_data);

/* Calls `visit` for each string in `value`, which it may change in place, until one call returns non-zero; that is the
 * result. path: NULL, or the path of `value`; during a call it is that of the string: "config.services[2].name". */
int json_each_text(json_object *value, struct buffer *path, json_text_fn *visit, void *user_data);

/* What takes the place of a member, or without a name of the element `index`. New reference; NULL ends the work. */
typedef json_object *json_map_fn(json_object *value, const char *name, size_t index, const void *user_data);

/* A copy of an object or array with what `map` makes of each of its values but null; `map` goes deeper by calling this
 * again. Any other value is shared. New reference; NULL if `map` has failed, or without memory. */
json_object *json_map(json_object *container, json_map_fn *map, const void *user_data);

#endif
