/* firewall.c - rules of a security group, see firewall.h */
#include "plugins/providers/aws/lower/firewall.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/aws/api/failure.h"
#include "sdk/kit/plugin.h"

/* Ports of a rule without any, as AWS writes "all types" of ICMP; and none at all. */
#define ALL_TYPES (-1)
#define NO_PORTS (-2)
#define PORT_MAX 65535

/* What every account has, for IPv4 and for IPv6 each (docs.aws.amazon.com/vpc: "Amazon VPC quotas"). */
#define RULES_USUAL 60
#define RULES_QUOTA "L-0EA8095F"

/* ---- One text for each meaning ---- */

#define KEY_BYTES 160

/* An IPv6 block has many notations, and AWS answers with the shortest one; anything else stays as it is. */
static void write_source(const char *source, char *text, size_t bytes)
{
    char address[INET6_ADDRSTRLEN];
    struct in6_addr parsed;
    size_t length = strcspn(source, "/");
    snprintf(text, bytes, "%s", source);
    if (!strchr(source, ':') || length >= sizeof address)
        return;
    snprintf(address, sizeof address, "%.*s", (int)length, source);
    if (inet_pton(AF_INET6, address, &parsed) == 1 && inet_ntop(AF_INET6, &parsed, address, sizeof address))
        snprintf(text, bytes, "%s%s", address, source + length);
}

/* Protocols that AWS answers with a name, whatever it was given. */
static const char *protocol_name(const char *protocol)
{
    static const char *const names[][2] = { { "6", "tcp" }, { "17", "udp" }, { "1", "icmp" }, { "58", "icmpv6" } };
    for (size_t i = 0; protocol && i < ARRAY_COUNT(names); i++)
        if (!strcmp(protocol, names[i][0]))
            return names[i][1];
    return protocol ? protocol : "";
}

static void write_key(json_object *rule, char key[KEY_BYTES])
{
    char text[KEY_BYTES / 2];
    write_source(json_get_string_or(rule, "source", ""), text, sizeof text);
    snprintf(key, KEY_BYTES, "%s %lld-%lld %s", protocol_name(json_get_string(rule, "protocol")),
             (long long)json_get_int(rule, "from", NO_PORTS), (long long)json_get_int(rule, "to", NO_PORTS), text);
}

/* {key: null} of all of them; NULL: no memory. */
static json_object *keys_of(json_object *rules)
{
    AUTO_JSON json_object *keys = json_object_new_object();
    char key[KEY_BYTES];
    json_each(rules, rule) {
        write_key(rule, key);
        if (json_set(keys, key, NULL))
            return NULL;
    }
    return STEAL(keys);
}

json_object *firewall_rules_without(json_object *from, json_object *others)
{
    AUTO_JSON json_object *keys = keys_of(others), *left = json_object_new_array();
    char key[KEY_BYTES];
    for (size_t i = 0; keys && i < json_count(from); i++) {
        write_key(json_at(from, i), key);
        if (!json_object_object_get_ex(keys, key, NULL) && json_add(left, json_ref(json_at(from, i))))
            return NULL;
    }
    return keys ? STEAL(left) : NULL;
}

/* ---- Out of a spec ---- */

struct rules {
    json_object *list, *keys; /* the keys of what is in the list */
    int failed;
};

/* Two rules may say the same; AWS takes it once. */
static void add_rule(struct rules *rules, const char *protocol, int from, int to, const char *source)
{
    AUTO_JSON json_object *rule = json_object_new_object();
    char key[KEY_BYTES];
    rules->failed |= json_set_string(rule, "protocol", protocol);
    if (from != NO_PORTS)
        rules->failed |= json_set_int(rule, "from", from) | json_set_int(rule, "to", to);
    rules->failed |= json_set_string(rule, "source", source);
    write_key(rule, key);
    if (!json_object_object_get_ex(rules->keys, key, NULL))
        rules->failed |= json_set(rules->keys, key, NULL) | json_add(rules->list, json_ref(rule));
}

static void add_ports(struct rules *rules, json_object *asked, const char *source)
{
    const char *protocol = json_get_string(asked, "protocol");
    json_object *ports = json_get_array(asked, "ports");
    bool has_ports = protocol && (!strcmp(protocol, "tcp") || !strcmp(protocol, "udp"));
    if (!protocol || !strcmp(protocol, "all"))
        add_rule(rules, "-1", NO_PORTS, NO_PORTS, source);
    else if (!strcmp(protocol, "icmp")) /* it has another name with IPv6 */
        add_rule(rules, strchr(source, ':') ? "icmpv6" : protocol, ALL_TYPES, ALL_TYPES, source);
    else if (!strcmp(protocol, "58")) /* the only number that AWS answers with a name */
        add_rule(rules, "icmpv6", ALL_TYPES, ALL_TYPES, source);
    else if (!has_ports)
        add_rule(rules, protocol, NO_PORTS, NO_PORTS, source);
    else if (!json_count(ports))
        add_rule(rules, protocol, 0, PORT_MAX, source);
    json_each_string_while(ports, port, has_ports) {
        int from = 0, to = 0;
        int found = sscanf(port, "%d-%d", &from, &to);
        add_rule(rules, protocol, from, found == 2 ? to : from, source);
    }
}

/* Every address of this network: its block, or those of the existing subnets. */
static void add_from_network(struct rules *rules, json_object *asked, json_object *choices)
{
    const char *cidr = json_get_string(json_get_object(choices, "network"), "cidr");
    json_object *subnets = json_get_array(choices, "subnets");
    if (cidr)
        add_ports(rules, asked, cidr);
    json_each_while(subnets, subnet, !cidr)
        add_ports(rules, asked, json_get_string(subnet, "cidr"));
}

json_object *firewall_rules(json_object *spec, json_object *choices)
{
    json_object *asked = json_get_array(json_get_object(json_get_object(spec, "network"), "firewall"), "rules");
    AUTO_JSON json_object *list = json_object_new_array(), *keys = json_object_new_object();
    struct rules rules = { .list = list, .keys = keys, .failed = !list || !keys };
    json_each_while(asked, rule, !rules.failed) {
        json_each_string(json_get_array(rule, "source_ranges"), source) {
            if (!strcmp(source, "network"))
                add_from_network(&rules, rule, choices);
            else
                add_ports(&rules, rule, source);
        }
    }
    /* A load balancer checks its members from its own subnets. */
    int port = (int)json_get_int(json_get_object(spec, "load_balancer"), "check_port", 0);
    json_each_while(json_get_array(json_get_object(choices, "load_balancer"), "subnets"), subnet, port)
        add_rule(&rules, "tcp", port, port, json_get_string(subnet, "cidr"));
    return rules.failed ? NULL : STEAL(list);
}

/* ---- The quota ---- */

/* Rules for IPv4 and for IPv6 are counted apart: the larger number. */
static size_t count_family(json_object *rules)
{
    size_t ipv6 = 0, count = json_count(rules);
    for (size_t i = 0; i < count; i++) {
        const char *source = json_get_string(json_at(rules, i), "source");
        ipv6 += source && strchr(source, ':') != NULL;
    }
    return ipv6 > count - ipv6 ? ipv6 : count - ipv6;
}

/* *allowed: how many rules a security group takes; 0: the account may not look, which a note says. */
static int32_t ask_quota(struct preparation *preparation, double *allowed)
{
    size_t which = ASK_QUOTA + questions_of(preparation)->quota_count;
    if (questions_add_quota(questions_of(preparation), "vpc", RULES_QUOTA))
        return plugin_no_memory(preparation->call);
    int32_t code =
        questions_ask(questions_of(preparation), aws_preparing(preparation), preparation->call, preparation->region);
    if (code)
        return code;
    const struct aws_list *failed = questions_error(questions_of(preparation), which);
    if (failed && failure_may_pass(failed->error.code))
        return plugin_host->fail(preparation->call, &failed->error);
    if (failed)
        preparation_note(preparation, "quota",
                         "the quota " RULES_QUOTA
                         " could not be checked (%s): if it is too low for the firewall, creating the "
                         "rules will fail",
                         failed->code ? failed->code : failed->error.message);
    json_object *answer = json_at(questions_items(questions_of(preparation), which), 0);
    *allowed = json_get_double(json_get_object(answer, "Quota"), "Value");
    return MEMORIES_OK;
}

int32_t firewall_check(struct preparation *preparation)
{
    AUTO_JSON json_object *rules = firewall_rules(preparation->spec, preparation->choices);
    size_t count = count_family(rules);
    if (!rules)
        return plugin_no_memory(preparation->call);
    if (count <= RULES_USUAL || json_get_array(preparation->cloud->config, "security_group_ids"))
        return MEMORIES_OK;
    double allowed = 0;
    int32_t code = ask_quota(preparation, &allowed);
    if (code || !allowed || (double)count <= allowed)
        return code;
    return plugin_fail(
        preparation->call, MEMORIES_QUOTA, "config.network.security.rules",
        plugin_format(preparation->call,
                      "merge address blocks or port ranges, or request a quota increase: aws service-quotas "
                      "request-service-quota-increase --service-code vpc --quota-code " RULES_QUOTA
                      " --desired-value %zu",
                      count),
        "the firewall needs %zu rules, one for each combination of address block and port range, but a security "
        "group of this account allows %.0f (quota " RULES_QUOTA ")",
        count, allowed);
}
