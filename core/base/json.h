/* json.h - common/base/json.h, and what of it has errors of the core */
#ifndef CORE_BASE_JSON_H
#define CORE_BASE_JSON_H

#include <memories/memories.h>

#include "common/base/json.h"

/* Documents that are nested deeper than this are refused everywhere. */
#define JSON_DEPTH_MAX 64

/* Parses a whole document. name: what it is, for errors ("the spec of topology NAME"). */
json_object *json_parse(const char *text, const char *name, memories_error **error);
/* json_text as the result of a public call. `json` is NULL if the error is set already. */
char *json_result(json_object *json, memories_error **error);

#endif
