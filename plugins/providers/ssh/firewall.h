/* firewall.h - the resource that keeps the rules current on the hosts
 *
 * A node brings its host's table, and takes it away (host_services.h). This resource only changes the rules where a
 * node is: on all hosts at once, before nodes are added, and without a restart. The same goes for the claim of the
 * sites (sites.h), which has the rules for ports 80 and 443. */
#ifndef MEMORIES_SSH_FIREWALL_H
#define MEMORIES_SSH_FIREWALL_H

#include "hosts.h"
#include "provider.h"

#define FIREWALL_TYPE "ssh.firewall"
#define FIREWALL_KEY "firewall"

/* For prepare: marks the nodes whose hosts are silent. They are left out until a later prepare finds them again. */
int32_t firewall_mark_silent(struct memories_call *call, struct provider *provider, const struct hosts *hosts,
                             json_object *choices);

/* For lower: adds the resource to those of the nodes, and lets their inputs refer to its rules. */
int32_t firewall_lower(struct memories_call *call, json_object *spec, json_object *choices, json_object *resources);

/* For discover: adds the resource to `changed` if a host has other rules. */
int32_t firewall_compare(struct memories_call *call, struct provider *provider, json_object *resources,
                         json_object *changed);

/* firewall_put serves create and update. Only an update logs in, and a read that finishes one or has no outputs. */
batch_slot firewall_put, firewall_read;

/* ---- rules.c: a deployment's table for nft(8), which filters the ports of its listeners and no others ---- */

/* The rule close_ports (docs/operating/defaults.md). */
bool rules_close_ports(json_object *spec);

/* spec.listeners; for a topology that has none, its bootstraps' ports in that form. New reference; NULL: no memory. */
json_object *rules_listeners(json_object *spec);

/* Whether a rule means to keep somebody from sshd's port, which is never filtered. */
bool rules_restrict_ssh(json_object *spec);

/* An address or a CIDR as ADDRESS/BITS, in the call's memory. NULL: it is neither. */
const char *rules_cidr(struct memories_call *call, const char *range);

/* A file that replaces the table "inet memories_LAYOUT" in one transaction. It is the same for all hosts. */
int32_t rules_write(struct memories_call *call, json_object *spec, json_object *choices, const char **text);

#endif
