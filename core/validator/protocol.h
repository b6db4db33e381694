/* protocol.h - the protocol of a firewall rule: configurations have a name or number, plugins always get the same text
 */
#ifndef CORE_VALIDATOR_PROTOCOL_H
#define CORE_VALIDATOR_PROTOCOL_H

#include <json-c/json.h>

/* Whether the text is a protocol: "tcp", "esp", "50", "all". This is the format "protocol". */
bool protocol_valid(const char *text);
/* Whether a rule for this protocol can have ports. */
bool protocol_has_ports(const char *text);
/* The protocol that was probably meant, to be freed; or NULL. */
char *protocol_advise(const char *text);

/* The text for a valid protocol in the spec: tcp, udp, icmp, all, or the number. NULL without memory. */
json_object *protocol_resolve(const char *text);

#endif
