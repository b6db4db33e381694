/* openings.h - the firewall's rules of a spec by which memories manages the nodes (spec.operators,
 * docs/sdk/documents.md)
 */
#ifndef PLUGINS_COMMON_OPENINGS_H
#define PLUGINS_COMMON_OPENINGS_H

#include <json-c/json.h>
#include <stddef.h>

/* How many there are, and one of them, borrowed. */
size_t openings_count(json_object *spec);
json_object *openings_rule(json_object *spec, size_t index);

/* From now on they let in these blocks (array of CIDRs), and nobody else. 0, or MEMORIES_NO_MEMORY. */
int openings_admit(json_object *spec, json_object *blocks);

#endif
