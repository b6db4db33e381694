/*
 * check.c - finds everything that is wrong with a configuration
 *
 * The schema is checked first, then rules between values that a schema can't express: a subnet has to be inside its
 * network, and a protocol without ports can't have some. Topologies and providers check what only they know.
 */
#include <string.h>

#include "common/product/sites.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "core/validator/address.h"
#include "core/validator/protocol.h"
#include "core/validator/schema.h"
#include "operations/config/config.h"

/* More problems than this are not reported. */
#define FINDINGS_MAX 100

struct findings {
    const memories_config *config;
    memories_error *first; /* the others are chained to it */
    unsigned count;
    bool no_memory; /* memory ran out, so a check or a message may be missing */
};

/* ---- Findings ---------------------------------------------------------------------------------------------------- */

/* hint: may be NULL. path and message are NULL if there was no memory for them. */
static void add_finding(struct findings *findings, const char *path, const char *message, const char *hint)
{
    memories_error *error = NULL;
    findings->no_memory |= !path || !message;
    if (findings->no_memory || findings->count++ >= FINDINGS_MAX)
        return;
    error_set(&error, MEMORIES_INVALID, "%s", message);
    error_where(&error, "%s", path);
    if (hint)
        error_hint(&error, "%s", hint);
    config_locate(findings->config, error);
    error_chain(&findings->first, error);
}

/* The name of a key that belongs beside `config` and was written into it, as `--set provider=…` does; or NULL. */
static const char *misplaced_key(const struct schema_problem *problem)
{
    static const char *const paths[] = { "config.topology", "config.provider", "config.name" };
    bool is_misplaced = problem->is_unknown_key && text_is_among(problem->path, paths, ARRAY_COUNT(paths));
    return is_misplaced ? strchr(problem->path, '.') + 1 : NULL;
}

/* A hint that knows more than the schema's, or NULL. New string. */
static char *better_hint(const memories_config *config, const struct schema_problem *problem)
{
    static const char *const site_keys[] = { SITE_HTTP_KEYS, "certificate", "hsts_s", "path", "to", NULL };
    const char *name = misplaced_key(problem), *dot = strchr(problem->path, '.');
    if (name)
        return text_format("put this key at the top level of the file, next to `config`; or set it with --%s", name);
    if ((name = text_after(problem->path, "config.network.")) && text_is_listed(name, site_keys))
        return text_format("this key belongs to a site: instead of `domain`, write sites: [{names: [%s], %s: …}]",
                           json_get_string_or(json_get(config->config, "network"), "domain", "example.org"), name);
    if (!config->backup || !problem->is_unknown_key || !problem->hint || !dot)
        return NULL;
    return text_format("if this key is specific to the provider that the backup came from, remove it with --set "
                       "%s=null; %s",
                       dot + 1, problem->hint);
}

static void add_problem(const struct schema_problem *problem, void *user_data)
{
    struct findings *findings = user_data;
    AUTO_FREE char *hint = better_hint(findings->config, problem);
    add_finding(findings, problem->path, problem->message, hint ? hint : problem->hint);
}

/* ---- Networks ---------------------------------------------------------------------------------------------------- */

static const char *const subnet_names[] = { "public", "private" };

static bool get_block(json_object *object, struct address_block *block, const char **text)
{
    *text = json_get_string(object, "cidr");
    return *text && address_parse(*text, block) == ADDRESS_OK;
}

static void check_subnet_inside(struct findings *findings, json_object *network, const char *name, json_object *subnet)
{
    struct address_block outer, inner;
    const char *outer_text, *inner_text;
    if (!get_block(network, &outer, &outer_text) || !get_block(subnet, &inner, &inner_text) ||
        address_contains(&outer, &inner))
        return;
    AUTO_FREE char *path = text_format("config.network.subnets.%s.cidr", name);
    AUTO_FREE char *message =
        text_format("the subnet \"%s\" is not inside the network's CIDR \"%s\"", inner_text, outer_text);
    add_finding(findings, path, message, "choose a CIDR inside config.network.cidr, or enlarge config.network.cidr");
}

static void check_subnets_apart(struct findings *findings, json_object *first, json_object *second)
{
    struct address_block a, b;
    const char *a_text, *b_text;
    if (!get_block(first, &a, &a_text) || !get_block(second, &b, &b_text) || !address_overlaps(&a, &b))
        return;
    AUTO_FREE char *message = text_format("\"%s\" overlaps the public subnet's \"%s\"", b_text, a_text);
    add_finding(findings, "config.network.subnets.private.cidr", message, "give each subnet a separate CIDR");
}

static void check_subnets(struct findings *findings, json_object *network)
{
    json_object *subnets = json_get_object(network, "subnets"), *enabled[ARRAY_COUNT(subnet_names)];
    for (size_t i = 0; i < ARRAY_COUNT(subnet_names); i++) {
        json_object *subnet = json_get_object(subnets, subnet_names[i]);
        enabled[i] = subnet && json_get_bool(subnet, "enabled", true) ? subnet : NULL;
        check_subnet_inside(findings, network, subnet_names[i], enabled[i]);
    }
    check_subnets_apart(findings, enabled[0], enabled[1]);
}

/* ---- Firewall ---------------------------------------------------------------------------------------------------- */

static void check_rule_ports(struct findings *findings, json_object *rule, size_t index)
{
    const char *protocol = json_object_get_string(json_get(rule, "protocol"));
    if (!protocol || !protocol_valid(protocol) || protocol_has_ports(protocol) || !json_count(json_get(rule, "ports")))
        return;
    AUTO_FREE char *path = text_format("config.network.security.rules[%zu].ports", index);
    AUTO_FREE char *message = text_format("the protocol \"%s\" has no ports", protocol);
    add_finding(findings, path, message, "omit `ports` or leave it empty, or use the protocol tcp or udp");
}

static void check_rule_name(struct findings *findings, json_object *seen, json_object *rule, size_t index)
{
    const char *name = json_get_string(rule, "name");
    json_object *first = json_get(seen, name ? name : "");
    if (!first) {
        findings->no_memory |= name && json_set_int(seen, name, (int64_t)index);
        return;
    }
    AUTO_FREE char *path = text_format("config.network.security.rules[%zu].name", index);
    AUTO_FREE char *message =
        text_format("the rule \"%s\" is already in the list, at [%s]", name, json_object_to_json_string(first));
    add_finding(findings, path, message, "give each rule a unique name");
}

static void check_rules(struct findings *findings, json_object *rules)
{
    AUTO_JSON json_object *seen = json_object_new_object();
    for (size_t i = 0; i < json_count(rules); i++) {
        json_object *rule = json_object_array_get_idx(rules, i);
        check_rule_ports(findings, rule, i);
        check_rule_name(findings, seen, rule, i);
    }
}

/* ---- Entry ------------------------------------------------------------------------------------------------------- */

/* Whether the topology's own `services` may look like those of a Compose file. */
static bool has_services_by_name(json_object *config_schema)
{
    json_object *services = json_get(json_get(config_schema, "properties"), "services");
    return services && !json_get(services, "items");
}

int config_check(const memories_config *config, const struct schema *schema, memories_error **error)
{
    struct findings findings = { .config = config };
    AUTO_JSON json_object *value = config->config ? json_ref(config->config) : json_object_new_object();
    if (!value || schema_check(schema, value, "config", add_problem, &findings) == SCHEMA_UNCHECKED)
        findings.no_memory = true;
    json_object *network = json_get_object(config->config, "network");
    check_subnets(&findings, network);
    check_rules(&findings, json_get_array(json_get_object(network, "security"), "rules"));
    if (findings.first && config->is_bare && !has_services_by_name(schema_document(schema)))
        config_explain_foreign(config->config, config->file, &findings.first);
    if (!findings.no_memory)
        return findings.first ? error_move(error, findings.first) : 0;
    memories_error_free(findings.first);
    return error_no_memory(error);
}
