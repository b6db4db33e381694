/*
 * key_path.h - the path of a value in a configuration, such as node_specs[0].zone
 *
 * A key with dots or other odd characters stands in brackets, as errors write it: environment["log.level"]. Shells
 * remove quotes, so they may be missing. environment.log\.level means the same.
 */
#ifndef OPERATIONS_CONFIG_KEY_PATH_H
#define OPERATIONS_CONFIG_KEY_PATH_H

#include <json-c/json.h>
#include <stdbool.h>
#include <stddef.h>

#include <memories/memories.h>

/* *steps: a new array with a string for each key and a number for each index. A leading "config" is left out. */
int key_path_parse(const char *text, json_object **steps, memories_error **error);
/* The length of the path in "path=value". */
size_t key_path_length(const char *assignment);
/* Whether one of them is the other, or leads to it. */
bool key_path_overlaps(json_object *one, json_object *other);

#endif
