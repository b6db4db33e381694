/* gateway.c - how the gateway of a load balancer gets to a node, see shipment.h */
#include "operations/bootstrap/shipment.h"

#include <string.h>

#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "common/product/gateway.h"
#include "common/product/rules.h"
#include "common/product/site_defaults.h"
#include "core/base/json.h"
#include "core/store/resource.h"

#define MEMBER "memories_gateway"
#define PROGRAM_PATH "%c/gateway/" GATEWAY_PROGRAM
/* node/updater/gateway.py makes it. */
#define ACME_STATE "%c/shipping/certificates"

/* The texts of node/scripts/install_*.sh, each behind that of retry.sh. */
extern const char script_install_haproxy[], script_install_lego[];

bool gateway_is_wanted(json_object *node)
{
    return json_get_object(json_get(node, "bootstrap"), MEMBER);
}

const char *gateway_config_key(json_object *config)
{
    json_object *network = json_get(config, "network");
    if (json_get(network, "domain"))
        return "config.network.domain";
    if (json_count(json_get(network, "sites")))
        return "config.network.sites";
    if (json_get(network, "load_balancer") && json_get_bool(network, "load_balancer", true))
        return "config.network.load_balancer";

    /* A service named web gets a gateway without a key of its own. */
    return json_get(config, "workload") ? "config.workload" : "config";
}

int64_t gateway_drain_s(json_object *spec, json_object *choices)
{
    int64_t chosen_s = json_get_int(json_get(choices, "load_balancer"), "drain_s", GATEWAY_DRAIN_S);
    return json_get_int(json_get(spec, "load_balancer"), "drain_s", chosen_s);
}

static int add_option(json_object *command, const char *option, const char *value)
{
    return json_add_string(command, option) || json_add_string(command, value);
}

/* The options that all nodes have. A passthrough balancer's packets are not addressed to the node, so the gateway
 * listens everywhere, unless the nodes may share this machine's network. New reference; NULL without memory. */
static json_object *options_of(json_object *spec, json_object *choices)
{
    json_object *chosen = json_get_object(choices, "load_balancer");
    const char *proxy = json_get_string(chosen, "proxy_from");
    AUTO_FREE char *seconds = text_format("%lld", (long long)gateway_drain_s(spec, choices));
    const char *everywhere = json_get_bool(choices, "ipv6", false) ? "::" : "0.0.0.0";
    AUTO_JSON json_object *options = json_object_new_array();
    if (!seconds ||
        add_option(options, "--listen", json_get_bool(choices, "own_programs", false) ? "%a" : everywhere) ||
        add_option(options, "--drain", seconds) || (proxy && add_option(options, "--proxy-from", proxy)))
        return NULL;
    int port = (int)json_get_int(json_get(spec, "load_balancer"), "check_port", GATEWAY_CHECK_PORT);
    AUTO_FREE char *number = text_format("%d", port);
    bool is_moved = json_get_int(spec, "port_offset", 0);
    return !number || (is_moved && add_option(options, "--port", number)) ? NULL : STEAL(options);
}

/* Where only named accounts are honoured, a node has accounts if one of its services names one. */
static bool has_named_account(json_object *node, json_object *choices)
{
    json_object *services = json_get_array(json_get(node, "bootstrap"), "services");
    json_each_while(services, service, json_get_bool(choices, "named_accounts", false)) {
        const char *user = json_get_string(service, "user");
        if (user && strcmp(user, "root"))
            return true;
    }
    return false;
}

static int add_service(json_object *node, json_object *gateway, json_object *options, json_object *choices)
{
    const char *settings = json_get_string(json_at(json_get_array(gateway, "files"), 0), "path");
    AUTO_JSON json_object *service = json_build(
        JSON_TEXT("name", GATEWAY_SERVICE), JSON_TEXT("restart", "always"),
        JSON_TEXT(has_named_account(node, choices) ? "user" : "default_user", "own"), JSON_BOOL("apart", true));
    if (!service || (json_get_bool(gateway, "low_ports", false) && json_set_bool(service, "low_ports", true)))
        return MEMORIES_NO_MEMORY;
    json_object *command = json_set_new_array(service, "command");
    return json_add_string(command, PROGRAM_PATH) || add_option(command, "--ingress", settings) ||
           json_add_all(command, options) || shipment_add_service(node, STEAL(service));
}

/* The program is no file of the service: the gateway's account must not be able to change it. */
static int add_files(json_object *shipment, json_object *given)
{
    json_object *files = json_ensure_array(shipment, "files");
    int failed = 0;
    for (size_t i = 0; !failed && i < json_count(given); i++) {
        json_object *file = json_copy(json_object_array_get_idx(given, i));
        failed =
            json_add(files, file) || json_fill(file, JSON_TEXT("mode", "0600"), JSON_TEXT("service", GATEWAY_SERVICE));
    }
    json_object *program = json_add_new_object(files);
    return failed || json_fill(program, JSON_TEXT("path", PROGRAM_PATH), JSON_TEXT("program", GATEWAY_PROGRAM));
}

/* A node that exists already may have an address that its cloud has picked, which the choices do not tell. Then none of
 * its programs can have been given it, so they listen on loopback too. */
static int lead_to_loopback(json_object *settings)
{
    static const char own[] = "\"%a:";
    const char *at = json_get_string(settings, "content"), *found;
    struct buffer text = { 0 };
    for (; at && (found = strstr(at, own)); at = found + strlen(own))
        buffer_printf(&text, "%.*s\"127.0.0.1:", (int)(found - at), at);
    buffer_add(&text, at ? at : "");
    AUTO_FREE char *content = buffer_take(&text);
    return content ? json_set_string(settings, "content", content) : MEMORIES_NO_MEMORY;
}

/* These are no packages of the bootstrap, because a node that reaches no mirror would then start nothing at all. */
static int add_installer(json_object *shipment, json_object *choices, const char *script)
{
    if (json_get_bool(choices, "own_programs", false))
        return 0;
    AUTO_JSON json_object *command = json_object_new_array();
    if (json_add_string(command, "sh") || add_option(command, "-c", script))
        return MEMORIES_NO_MEMORY;
    json_object *commands = json_ensure_array(shipment, "commands");
    return json_has(commands, command) ? 0 : json_add(commands, STEAL(command));
}

int gateway_install_haproxy(json_object *shipment, json_object *choices)
{
    return add_installer(shipment, choices, script_install_haproxy);
}

static int place(json_object *node, json_object *options, json_object *choices, json_object *balancer)
{
    json_object *bootstrap = json_get(node, "bootstrap");
    AUTO_JSON json_object *gateway = json_ref(json_get(bootstrap, MEMBER));
    json_object_object_del(bootstrap, MEMBER);
    json_object *files = json_get_array(gateway, "files");
    json_object *choice = json_get(json_get_object(choices, "nodes"), json_get_string(node, "name"));
    if (!json_get_string(choice, "address") && lead_to_loopback(json_object_array_get_idx(files, 0)))
        return MEMORIES_NO_MEMORY;
    json_object *shipment = shipment_ensure(node, json_get_int(gateway, "receiver_port", 0));
    if (!shipment || json_set_bool(shipment, "has_gateway", true) || add_files(shipment, files) ||
        add_service(node, gateway, options, choices))
        return MEMORIES_NO_MEMORY;
    if (json_get_bool(balancer, "direct", false) && json_set_bool(shipment, "has_direct_gateway", true))
        return MEMORIES_NO_MEMORY;
    bool orders = json_count(json_get(json_get(balancer, "acme"), "certificates"));
    return gateway_install_haproxy(shipment, choices) ||
           (orders &&
            (json_set_bool(shipment, "has_acme", true) || add_installer(shipment, choices, script_install_lego)));
}

/* A topology that was built with an older kit does not know the rule site_features, but gets the current gateway. */
static int disable_features(json_object *node)
{
    json_object *file = json_at(json_get(json_get(json_get(node, "bootstrap"), MEMBER), "files"), 0);
    AUTO_JSON json_object *settings = json_tokener_parse(json_get_string_or(file, "content", ""));
    if (!gateway_settings_have_http(settings) || json_get(settings, "retry_reads"))
        return 0;
    if (gateway_settings_disable_features(settings))
        return MEMORIES_NO_MEMORY;

    AUTO_FREE char *content = json_text(settings);
    return content ? json_set_string(file, "content", content) : MEMORIES_NO_MEMORY;
}

int gateways_place(json_object *spec, json_object *choices)
{
    AUTO_JSON json_object *options = options_of(spec, choices);
    int failed = !options;
    if (!rule_applies(spec, RULE_SITE_FEATURES))
        json_each_while(json_get_array(spec, "nodes"), node, !failed)
            failed = disable_features(node);

    json_each_while(json_get_array(spec, "nodes"), node, !failed)
        failed = gateway_is_wanted(node) && place(node, options, choices, json_get(spec, "load_balancer"));
    return failed ? MEMORIES_NO_MEMORY : 0;
}

int gateway_complete_acme(json_object *shipment, json_object *addresses)
{
    if (!json_get_bool(shipment, "has_acme", false))
        return 0;
    json_object *file = json_find(json_get_array(shipment, "files"), "service", GATEWAY_SERVICE);
    AUTO_JSON json_object *settings = json_parse(json_get_string(file, "content"), "the gateway's settings", NULL);
    json_object *acme = json_get_object(settings, "acme");
    if (json_set_string(acme, "state", ACME_STATE) || json_set(acme, "addresses", json_ref(addresses)))
        return MEMORIES_NO_MEMORY;
    AUTO_FREE char *content = json_text(settings);
    return content ? json_set_string(file, "content", content) : MEMORIES_NO_MEMORY;
}
