/* link.c - the link between the networks of two deployments, see joins.h */
#include "plugins/providers/local/joins.h"

#include <stdio.h>
#include <string.h>

#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/providers/local/program.h"

/* Room for "t" or "f" and the digits of a network's name. */
#define LINK_NAME_BYTES (1 + FABRIC_ID_DIGITS + 1)

/* If two deployments join each other there are two links, and answers may come by either. So the kernel must not check
 * that a packet came by the way back to its source (rp_filter). New connections use the caller's own link, because its
 * routes have the lower metric. The rules replace the network's own ones for outgoing traffic. A deployment that did
 * not join the other one can't open connections by the link: it gets the same answer as without a link. */
static const char link_rules[] = "table ip memories {\n"
                                 "    chain joined { type filter hook forward priority filter; policy accept; }\n"
                                 "}\n"
                                 "flush chain ip memories joined\n"
                                 "flush chain ip memories postrouting\n"
                                 "table ip memories {\n"
                                 "    chain joined {\n"
                                 "        oifname \"f*\" ct state new reject with icmp type net-unreachable\n"
                                 "    }\n"
                                 "    chain postrouting {\n"
                                 "        oifname \"host\" snat to ip saddr map @outside\n"
                                 "        oifname \"t*\" snat to ip saddr map @outside\n"
                                 "        ct status dnat snat to ip saddr map @outside\n"
                                 "    }\n"
                                 "}\n";
#define CALLER_METRIC 10
#define CALLED_METRIC 20

static void link_names(const struct local *caller, const struct local *called, char to[LINK_NAME_BYTES],
                       char from[LINK_NAME_BYTES])
{
    struct fabric_names near, far;
    fabric_names(caller, &near);
    fabric_names(called, &far);
    snprintf(to, LINK_NAME_BYTES, "t%.*s", FABRIC_ID_DIGITS, far.space + strlen("mem-"));
    snprintf(from, LINK_NAME_BYTES, "f%.*s", FABRIC_ID_DIGITS, near.space + strlen("mem-"));
}

static int32_t run_script(const struct buffer *script, int held, const char *purpose, struct problem *problem)
{
    static const char *const shell[] = { "sh", "-s", NULL };
    if (script->failed)
        return problem_no_memory(problem);
    struct local_run run = { .arguments = shell, .input = script->data, .held = held };
    return local_run(&run, purpose, problem);
}

/* When a namespace is deleted, the other end of its links disappears some time later. So the rest of a broken link is
 * deleted first. */
static void write_link(struct buffer *out, const char *near, const char *far, const char *to, const char *from)
{
    buffer_printf(out,
                  "set -e\n"
                  "if ! { ip -n %1$s link show dev %3$s && ip -n %2$s link show dev %4$s; } >/dev/null 2>&1; then\n"
                  "    ip -n %1$s link del %3$s 2>/dev/null || true\n"
                  "    ip -n %2$s link del %4$s 2>/dev/null || true\n"
                  "    ip link add %3$s netns %1$s type veth peer name %4$s netns %2$s\n"
                  "fi\n",
                  near, far, to, from);
}

/* The fabric's own address: .2 of its first block of access addresses. */
static void fabric_address(json_object *record, char text[BLOCK_TEXT_BYTES])
{
    struct block block = { 0 };
    block_parse(json_string_at(json_get_array(record, "blocks"), 0), &block);
    block_address_format(block.address + 2, text);
}

/* One end of the link: its rules, and routes to the access addresses at the other end. It has an address of its own,
 * because private addresses may be the same in both networks, which could then not answer. */
static void write_end(struct buffer *out, const char *space, const char *link, json_object *own, json_object *other,
                      int metric)
{
    json_object *blocks = json_get_array(other, "blocks");
    char address[BLOCK_TEXT_BYTES], gateway[BLOCK_TEXT_BYTES];
    fabric_address(own, address);
    fabric_address(other, gateway);
    buffer_printf(out,
                  "ip netns exec %1$s sh -c 'echo 2 >/proc/sys/net/ipv4/conf/all/rp_filter; exec nft -f -' <<'END'\n"
                  "%2$sEND\n"
                  "ip -n %1$s addr replace %4$s/32 dev %3$s\n"
                  "ip -n %1$s link set %3$s up\n",
                  space, link_rules, link, address);
    for (size_t i = 0; i < json_count(blocks); i++) {
        struct block block;
        if (!block_parse(json_string_at(blocks, i), &block))
            continue;
        buffer_printf(out, "ip -n %s route replace %s via %s dev %s onlink metric %d\n", space, BLOCK_TEXT(block),
                      gateway, link, metric);
    }
}

int32_t link_make(const struct joined_network *caller, const struct joined_network *called, int held,
                  struct problem *problem)
{
    if (!fabric_exists(&caller->local) || !fabric_exists(&called->local))
        return 0;
    struct fabric_names near, far;
    char to[LINK_NAME_BYTES], from[LINK_NAME_BYTES];
    fabric_names(&caller->local, &near);
    fabric_names(&called->local, &far);
    link_names(&caller->local, &called->local, to, from);
    AUTO_BUFFER struct buffer script = { 0 };
    write_link(&script, near.space, far.space, to, from);
    write_end(&script, near.space, to, caller->record, called->record, CALLER_METRIC);
    write_end(&script, far.space, from, called->record, caller->record, CALLED_METRIC);
    AUTO_FREE char *purpose =
        text_format("join the networks of %s and %s", caller->local.deployment, called->local.deployment);
    int32_t failed = run_script(&script, held, purpose ? purpose : "join two networks", problem);
    /* If one of the networks was deleted in the meantime, there is nothing to link. */
    if (!failed || (fabric_exists(&caller->local) && fabric_exists(&called->local)))
        return failed;
    *problem = (struct problem){ 0 };
    return 0;
}

int32_t link_remove_others(const struct local *caller, const struct joined_network *const *called, size_t count,
                           int held, struct problem *problem)
{
    struct fabric_names names;
    fabric_names(caller, &names);
    if (!fabric_exists(caller))
        return 0;
    AUTO_BUFFER struct buffer script = { 0 };
    buffer_printf(&script,
                  "set -e\n"
                  "links=$(ip -n %s -o link show type veth)\n"
                  "for link in $(echo \"$links\" | sed -n 's/^[0-9]*: \\(t[0-9a-f]\\{%d\\}\\)@.*/\\1/p'); do\n"
                  "    case $link in\n",
                  names.space, FABRIC_ID_DIGITS);
    for (size_t i = 0; i < count; i++) {
        char to[LINK_NAME_BYTES], from[LINK_NAME_BYTES];
        link_names(caller, &called[i]->local, to, from);
        buffer_printf(&script, "    %s) ;;\n", to);
    }
    /* A link may disappear in between, with the network at its other end. */
    buffer_printf(&script,
                  "    *) ip -n %1$s link del \"$link\" || ! ip -n %1$s link show dev \"$link\" >/dev/null 2>&1 ;;\n"
                  "    esac\n"
                  "done\n",
                  names.space);
    return run_script(&script, held, "disconnect the deployment's network from other deployments' networks", problem);
}
