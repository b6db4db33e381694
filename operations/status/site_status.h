/* site_status.h - the certificates of a deployment's sites, as all of its gateways have them (docs/domains.md) */
#ifndef OPERATIONS_STATUS_SITE_STATUS_H
#define OPERATIONS_STATUS_SITE_STATUS_H

#include <json-c/json.h>
#include <stdint.h>

/* Adds "sites" and their warnings to a status, and takes "certificates" out of the entries of gateways_ask. Only an
 * expired certificate lowers the status. No member is blamed, since no restart would help. 0 or MEMORIES_NO_MEMORY. */
int site_status_report(json_object *sites, json_object *gateways, int64_t now_ms, json_object *status);

#endif
