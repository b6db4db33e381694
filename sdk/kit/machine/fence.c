/* fence.c - which accounts of a node reach the services that tell its secrets, see accounts.h */
#include "sdk/kit/machine/accounts.h"

#include "common/base/json.h"
#include "sdk/kit/machine/setup.h"

/* Where each cloud hands out tokens. Its other services stay closed. */
#define METADATA "169.254.169.254"

/* Accounts are told apart by the rules for routing: every image has ip, and a program that is refused is told so at
 * once. systemd-networkd removes rules of others unless they are said to be the kernel's. "exists": the script has run
 * before. Two cases need iptables as well. What containers send is forwarded, and is root's to these rules. And a
 * socket that is bound to a device, which needs no privilege, takes a refused destination for a neighbour on that
 * device. The table is none of Docker's, which puts its own rules first in the others. */
static const char rules[] =
    "rule() {\n"
    "    said=$(ip rule add pref \"$@\" protocol kernel 2>&1) || case $said in\n"
    "    *exists*) ;;\n"
    "    *) echo \"memories: accounts can't be kept from $service: $said\" ;;\n"
    "    esac\n"
    "}\n"
    "filter() {\n"
    "    how=$1; shift\n"
    "    ! command -v iptables >/dev/null || iptables -w -t mangle -C \"$@\" 2>/dev/null ||\n"
    "        iptables -w -t mangle $how \"$@\" || echo \"memories: iptables can't guard $service\"\n"
    "}\n"
    "admit() {\n"
    "    id=$(id -u \"$1\" 2>/dev/null) || return 0\n"
    "    rule 100 $to \"$id-$id\" lookup main\n"
    "    filter -I OUTPUT $match -m owner --uid-owner $id -j ACCEPT\n"
    "}\n"
    "for service in $services; do\n"
    "    to=\"to ${service%:*} ipproto tcp dport ${service#*:} uidrange\"\n"
    "    match=\"-p tcp -d ${service%:*} --dport ${service#*:}\"\n"
    "    for account in $agents; do admit \"$account\"; done\n"
    "    rule 101 $to 1-4294967294 prohibit\n"
    "    filter -A OUTPUT $match -m owner --uid-owner 1-4294967294 -j DROP\n"
    "    filter -I FORWARD $match -j DROP\n"
    "done\n";

/* A service that is apart, such as a gateway, has no use for a role. A build has a user id of its own, which belongs to
 * no account (node/updater/sandbox.py). A swarm's nodes build nothing, so their containers are services. */
static void append_openings(struct buffer *text, json_object *bootstrap)
{
    char account[SETUP_ACCOUNT_BYTES];
    buffer_add(text, "service=" METADATA "\nto=\"to $service uidrange\" match=\"-d $service\"\nfor account in");
    json_each(json_get_array(bootstrap, "services"), service)
        if (!setup_account_is_apart(service) && setup_account_of(&layout_default, service, account))
            buffer_printf(text, " %s", account);
    buffer_add(text, "; do admit \"$account\"; done\n");
    if (setup_has_docker(bootstrap))
        buffer_add(text, "filter -I FORWARD -i docker+ $match -j ACCEPT\n");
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
