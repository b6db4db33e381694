/* entrances.h - tells in a deployment's result where clients come in, and which DNS records lead them there */
#ifndef OPERATIONS_CONVERGE_ENTRANCES_H
#define OPERATIONS_CONVERGE_ENTRANCES_H

#include "operations/session/session.h"

/* Warns of what has changed since the result on record. resources: NULL without gateways. 0 or non-zero. */
int entrances_put(struct session *session, json_object *resources, json_object *result);

/* [{"name", "type", "value"}] for a spec's sites at these addresses or host names. New reference. */
json_object *entrances_dns_records(json_object *sites, json_object *hosts);

#endif
