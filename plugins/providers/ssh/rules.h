/* rules.h - a deployment's table for nft(8), which filters the ports of its listeners and no others */
#ifndef MEMORIES_SSH_RULES_H
#define MEMORIES_SSH_RULES_H

#include "provider.h"

/* spec.listeners; for a topology that has none, its bootstraps' ports in that form. New reference; NULL: no memory. */
json_object *rules_listeners(json_object *spec);

/* An address or a CIDR as ADDRESS/BITS, in the call's memory. NULL: it is neither. */
const char *rules_cidr(struct memories_call *call, const char *range);

/* A file that replaces the table "inet memories_LAYOUT" in one transaction. It is the same for all hosts. */
int32_t rules_write(struct memories_call *call, json_object *spec, json_object *choices, const char **text);

#endif
