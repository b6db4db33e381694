/* fence.c - which accounts of a node reach the services that tell its secrets, see accounts.h */
#include "sdk/kit/machine/accounts.h"

#include "common/base/json.h"
#include "sdk/kit/machine/setup.h"

/* Where each cloud hands out tokens. Its other services stay closed. */
#define METADATA "169.254.169.254"

/* Accounts are told apart by the rules for routing: every image has ip, and a program that is refused is told so at
 * once. systemd-networkd removes rules of others unless they are said to be the kernel's. "exists": the script has run
 * before. What containers send is forwarded, and is root's to these rules, so that it takes iptables, without which
 * there is no Docker. Its table is none of Docker's, which puts its own rules first in the others. */
static const char rules[] =
    "rule() {\n"
    "    said=$(ip rule add pref \"$@\" protocol kernel 2>&1) || case $said in\n"
    "    *exists*) ;;\n"
    "    *) echo \"memories: accounts can't be kept from $service: $said\" ;;\n"
    "    esac\n"
    "}\n"
    "for service in $services; do\n"
    "    to=\"to ${service%:*} ipproto tcp dport ${service#*:} uidrange\"\n"
    "    for agent in $agents; do\n"
    "        if id=$(id -u \"$agent\" 2>/dev/null); then rule 100 $to \"$id-$id\" lookup main; fi\n"
    "    done\n"
    "    rule 101 $to 1-4294967294 prohibit\n"
    "    command -v iptables >/dev/null || continue\n"
    "    set -- FORWARD -p tcp -d \"${service%:*}\" --dport \"${service#*:}\" -j DROP\n"
    "    iptables -w -t mangle -C \"$@\" 2>/dev/null || iptables -w -t mangle -I \"$@\" ||\n"
    "        echo \"memories: containers can't be kept from $service\"\n"
    "done\n";

/* A service that is apart, such as a gateway, has no use for a role. A build has a user id of its own, which belongs to
 * no account (node/updater/sandbox.py). A swarm's nodes build nothing, so their containers are services. */
static void append_openings(struct buffer *text, json_object *bootstrap)
{
    char account[SETUP_ACCOUNT_BYTES];
    buffer_add(text, "service=" METADATA "\nfor account in");
    json_each(json_get_array(bootstrap, "services"), service)
        if (!setup_account_is_apart(service) && setup_account_of(&layout_default, service, account))
            buffer_printf(text, " %s", account);
    buffer_add(text, "; do\n"
                     "    if id=$(id -u \"$account\" 2>/dev/null); then "
                     "rule 100 to $service uidrange \"$id-$id\" lookup main; fi\n"
                     "done\n");
    if (setup_has_docker(bootstrap))
        buffer_add(text, "command -v iptables >/dev/null || exit 0\n"
                         "set -- FORWARD -i docker+ -d $service -j ACCEPT\n"
                         "iptables -w -t mangle -C \"$@\" 2>/dev/null || iptables -w -t mangle -I \"$@\"\n");
}

void cloud_fence_append(struct buffer *text, const struct cloud_config *config)
{
    buffer_printf(text,
                  "mkdir -p \"$(dirname " CLOUD_FENCE_SCRIPT ")\"\n"
                  "cat >" CLOUD_FENCE_SCRIPT " <<'END'\n"
                  "#!/bin/sh\n"
                  "services='%s' agents='%s'\n"
                  "%s",
                  config->closed, config->agents ? config->agents : "", rules);
    if (config->open_to_services)
        append_openings(text, config->bootstrap);
    buffer_add(text, "END\nsh " CLOUD_FENCE_SCRIPT "\n");
}
