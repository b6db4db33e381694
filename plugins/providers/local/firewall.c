/* firewall.c - a network's firewall rules as an nft(8) ruleset for each node's namespace */
#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/local/fabric.h"
#include "sdk/kit/quote.h"

/* Replaces the former table, in one transaction. */
static const char fresh_table[] = "table inet memories\n"
                                  "delete table inet memories\n";

/* The filter runs before addresses are translated. So it also applies to ports that a container engine publishes for
 * its containers. Packets of the node and its containers don't come in by eth0, and are accepted. 1 and 58 are ICMP. */
static const char head[] = "table inet memories {\n"
                           "    chain incoming {\n"
                           "        type filter hook prerouting priority mangle; policy drop;\n"
                           "        iifname != \"eth0\" accept\n"
                           "        ct state established,related accept\n"
                           "        meta l4proto { 1, 58 } accept\n";
static const char tail[] = "    }\n"
                           "}\n";

/* The part of a rule that compares the packet's source; "" for any source. */
static int32_t source_match(const char *range, const char *network_cidr, char match[80], struct problem *problem)
{
    if (!strcmp(range, "network"))
        range = network_cidr;
    char address[INET6_ADDRSTRLEN];
    size_t length = strcspn(range, "/");
    unsigned char parsed[16];
    char *end = NULL;
    unsigned long prefix = range[length] ? strtoul(range + length + 1, &end, 10) : 32;
    bool good = length < sizeof address && (!end || (*end == '\0' && end > range + length + 1));
    snprintf(address, sizeof address, "%.*s", (int)length, range);
    bool is_v4 = good && prefix <= 32 && inet_pton(AF_INET, address, parsed) == 1;
    bool is_v6 = good && prefix <= 128 && inet_pton(AF_INET6, address, parsed) == 1;
    if (!is_v4 && !is_v6)
        return problem_set(problem, MEMORIES_INVALID, "\"%s\" is not a range of addresses", range);
    if (is_v4 && prefix == 0)
        match[0] = '\0';
    else if (range[length])
        snprintf(match, 80, "%s saddr %s/%lu ", is_v4 ? "ip" : "ip6", address, prefix);
    else
        snprintf(match, 80, "%s saddr %s ", is_v4 ? "ip" : "ip6", address);
    return 0;
}

static int32_t port_match(const char *protocol, const char *ports, char match[80], struct problem *problem)
{
    unsigned first, last;
    int used = 0, fields = sscanf(ports, "%5u%n-%5u%n", &first, &used, &last, &used);
    if (fields == 1)
        last = first;
    if (fields < 1 || ports[used] || first > last || last > 65535)
        return problem_set(problem, MEMORIES_INVALID, "\"%s\" is neither a port nor a range of ports", ports);
    bool is_all = !strcmp(protocol, "all");
    snprintf(match, 80, "%s dport %u-%u ", is_all ? "meta l4proto { 6, 17 } th" : protocol, first, last);
    if (first == last)
        snprintf(match, 80, "%s dport %u ", is_all ? "meta l4proto { 6, 17 } th" : protocol, first);
    return 0;
}

/* Protocols are written as numbers, because names need /etc/protocols, which small systems don't have. False: it is not
 * a protocol. */
static bool protocol_match(const char *protocol, char match[40])
{
    size_t digits = strspn(protocol, "0123456789");
    if (!strcmp(protocol, "icmp"))
        snprintf(match, 40, "meta l4proto { 1, 58 } ");
    else if (!strcmp(protocol, "tcp") || !strcmp(protocol, "udp"))
        snprintf(match, 40, "meta l4proto %d ", !strcmp(protocol, "tcp") ? 6 : 17);
    else if (digits && digits <= 3 && !protocol[digits])
        snprintf(match, 40, "meta l4proto %s ", protocol);
    else
        match[0] = '\0';
    return match[0] || !strcmp(protocol, "all");
}

static void write_one(FILE *out, const char *source, const char *what, const char *name)
{
    fprintf(out, "        %s%saccept", source, what);
    if (name && *name) {
        fputs(" comment ", out);
        quote_nft(out, name);
    }
    fputc('\n', out);
}

/* Writes one line for each source and port, because nft refuses sets of overlapping ranges. */
static int32_t write_source(FILE *out, json_object *rule, const char *source, struct problem *problem)
{
    const char *name = json_get_string(rule, "name");
    const char *protocol = json_get_string_or(rule, "protocol", "all");
    char any_port[40];
    if (!protocol_match(protocol, any_port))
        return problem_set(problem, MEMORIES_INVALID,
                           "\"%s\" is not a valid protocol: use tcp, udp, icmp, all or a protocol number", protocol);
    json_object *ports = json_get_array(rule, "ports");
    if (!json_count(ports) || !strcmp(protocol, "icmp")) {
        write_one(out, source, any_port, name);
        return 0;
    }
    json_each_string(ports, port) {
        char match[80];
        if (port_match(protocol, port, match, problem))
            return problem->code;
        write_one(out, source, match, name);
    }
    return 0;
}

static int32_t write_rule(FILE *out, json_object *rule, const char *network_cidr, struct problem *problem)
{
    json_object *sources = json_get_array(rule, "source_ranges");
    if (!json_count(sources))
        return write_source(out, rule, "", problem);
    json_each_string(sources, source) {
        char match[80];
        if (source_match(source, network_cidr, match, problem) || write_source(out, rule, match, problem))
            return problem->code;
    }
    return 0;
}

static int32_t write_ruleset(FILE *out, json_object *firewall, const char *network_cidr, struct problem *problem)
{
    fputs(fresh_table, out);
    if (!firewall)
        return 0;
    fputs(head, out);
    json_each(json_get_array(firewall, "rules"), rule)
        if (write_rule(out, rule, network_cidr, problem))
            return problem_where(problem, "firewall rule %s", json_get_string_or(rule, "name", "without a name"));
    fputs(tail, out);
    return 0;
}

char *firewall_ruleset(json_object *firewall, const char *network_cidr, struct problem *problem)
{
    AUTO_FREE char *text = NULL;
    size_t length;
    FILE *out = open_memstream(&text, &length);
    int32_t failed = out ? write_ruleset(out, firewall, network_cidr, problem) : problem_no_memory(problem);
    if (out && (ferror(out) | fclose(out)) && !failed)
        failed = problem_no_memory(problem);
    return failed ? NULL : STEAL(text);
}
