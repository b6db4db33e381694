/* graph.h - what lowered resources depend on: the keys in "depends_on", and those that their inputs refer to */
#ifndef CORE_ENGINE_GRAPH_H
#define CORE_ENGINE_GRAPH_H

#include <json-c/json.h>

#include <memories/memories.h>

/* ---- reference.c: {"$output": [key, name]} in the inputs of a resource stands for an output of another resource, and
 * {"$input": [key, name]} for one of its inputs ---- */

/* Calls `found` with the key of each reference inside `value`, until the answer is not 0. Returns the last answer. */
typedef int reference_fn(const char *key, void *user_data);
int reference_each(json_object *value, reference_fn *found, void *user_data);

/* The outputs of the resource `key`; borrowed; NULL if it has none yet. */
typedef json_object *reference_outputs_fn(const char *key, void *user_data);
/* Replaces the references in `value` by outputs. *resolved: new reference (NULL: JSON null). If an output is missing,
 * MEMORIES_INTERNAL names it. */
int reference_resolve(json_object *value, reference_outputs_fn *outputs_of, void *user_data, json_object **resolved,
                      memories_error **error);

/* Resolved inputs as the provider gets them, and their text. Only here is a member that is an `$input` replaced, so
 * what many resources share is recorded once. inputs_by_key: {key: inputs}. The caller's; NULL: no memory. */
json_object *reference_fill_inputs(json_object *inputs, json_object *inputs_by_key);
char *reference_inputs_text(json_object *inputs, json_object *inputs_by_key);

/* ---- graph.c ---- */

/* Whether the resources can be created: their types are known, no key is there twice, and their dependencies exist and
 * form no circle. MEMORIES_INVALID if not. */
int graph_check(json_object *resources, json_object *resource_types, memories_error **error);

/* Calls back with each string of an array, until the answer is not 0. Returns the last answer. */
int graph_each_key(json_object *keys, reference_fn *found, void *user_data);
/* The same with the key of each dependency of a resource. One key may come more than once. */
int graph_each_dependency(json_object *resource, reference_fn *found, void *user_data);

#endif
