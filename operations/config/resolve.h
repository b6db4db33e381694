/* resolve.h - gives a configuration the form that plugins expect, where users may write one value in several ways */
#ifndef OPERATIONS_CONFIG_RESOLVE_H
#define OPERATIONS_CONFIG_RESOLVE_H

#include <json-c/json.h>

/* A copy of the configuration for topologies. In config.network, the protocols of firewall rules become tcp, udp, icmp,
 * all, or a number as text. CIDRs are written as in RFC 5952 ("2001:db8::/32", not "2001:DB8:0:0::/32"). Clouds answer
 * in this form, and two texts for one value would look like a change. NULL without memory. */
json_object *config_resolve(json_object *config);

#endif
