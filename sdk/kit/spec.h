/* spec.h - the firewall's rules for a balancer, and ports on shared hosts, beside the installed header */
#ifndef SDK_KIT_SPEC_H
#define SDK_KIT_SPEC_H

#include <memories/kit/spec.h>

#include "sdk/kit/plugin.h"

/* After spec_network: a rule for TCP ports, whatever those of the configuration say. name: NULL counts as a failed
 * allocation.
 */
void spec_add_rule(struct spec *spec, const char *name, const int *ports, size_t count, json_object *sources);
/* Adds to an array the sources of the configuration's rules that name a TCP port. Returns whether there are such. */
bool spec_add_sources(struct spec *spec, json_object *sources, int port);
/* After spec_network: opens the TCP port that leads to a program past its gateway. It is for the operators, unless
 * rules of the configuration say who may reach that program, at the port `known`. */
void spec_open_bypass(struct spec *spec, int port, int known);
/* config.logging.level as etcd and dockerd spell it. */
const char *spec_log_level(const struct spec *spec);

/* ---- Shared hosts. With other providers these add nothing to the spec. ---- */

/* Tells the provider of a port, as each opening does. source: as there. */
void spec_listen(struct spec *spec, const char *protocol, int port, const char *source);
/* Right after spec_begin: the provider may move the inner ports, which no client knows. */
void spec_let_ports_move(struct spec *spec);
/* The number that an inner TCP port has in this deployment. */
int spec_inner_port(const struct spec *spec, int usual);
/* The same, and tells the provider that the nodes listen there. */
int spec_use_inner_port(struct spec *spec, int usual);

#endif
