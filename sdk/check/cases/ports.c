/* ports.c - cases for the ports of a provider's nodes: those that the firewall closes, and those that are open */
#include <netdb.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "common/base/child.h"
#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/blueprint/blueprint.h"
#include "operations/blueprint/firewall.h"
#include "sdk/check/cases/nodes.h"

/* As in specimens.json: the node listens on the ports, and sends the greeting. */
#define OPEN_PORT "18471"
#define CLOSED_PORT "18472"
#define UNNAMED_PORT "18473"
#define CLOSED_RULE "check-closed"
#define GREETING "memories-check"

#define CONNECT_TIMEOUT_S 2
#define OPENING_TIMEOUT_MS 15000

/* ---- Connections to a real node ---- */

static bool is_greeted(const char *address, const char *port)
{
    const struct addrinfo numeric = { .ai_flags = AI_NUMERICHOST | AI_NUMERICSERV, .ai_socktype = SOCK_STREAM };
    struct addrinfo *target;
    if (getaddrinfo(address, port, &numeric, &target))
        return false;

    const struct timeval limit = { .tv_sec = CONNECT_TIMEOUT_S };
    AUTO_FD int fd = socket(target->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
    bool is_connected = !connect(fd, target->ai_addr, target->ai_addrlen);
    freeaddrinfo(target);

    char greeting[sizeof GREETING] = "";
    return is_connected && recv(fd, greeting, strlen(GREETING), MSG_WAITALL) > 0 && !strcmp(greeting, GREETING);
}

static bool opens_in_time(const char *address)
{
    int64_t deadline_ms = clock_monotonic_ms() + OPENING_TIMEOUT_MS;
    while (!is_greeted(address, OPEN_PORT)) {
        if (clock_monotonic_ms() > deadline_ms)
            return false;
        clock_wait(SPECIMEN_LOOK_AGAIN_MS, NULL);
    }
    return true;
}

/* The address of the listening node, if this machine is meant to reach it. Otherwise NULL. */
static const char *direct_address(struct specimen *specimen)
{
    json_object *outputs = model_node(&specimen->rehearsal, 0)->outputs;
    bool is_public = json_get_bool(specimen_node(specimen->rehearsal.planned), "public_ip", true);
    if (!is_public || json_get_bool(outputs, "indirect", false))
        return NULL;
    return json_get_string(outputs, "address");
}

/* The node's listener is in Python, which a provider of nodes on this machine can't install. */
static bool lacks_python(struct check *check)
{
    if (!json_get_bool(check->plugin->description, "local_data", false) || child_is_found("python3"))
        return false;

    check_not_applicable(check, "python3 is not installed");
    return true;
}

/* ---- forwarding ---- */

void case_forwarding(struct check *check)
{
    if (!nodes_can_be_entered(check)) {
        check_not_applicable(check, "this test case requires a real node: see the option --log-in");
        return;
    }
    if (lacks_python(check))
        return;

    AUTO_SPECIMEN struct specimen specimen;
    if (!specimen_begin(&specimen, check, "forwarding") || !specimen_run(&specimen))
        return;

    const char *address = direct_address(&specimen);
    if (!address)
        check_not_applicable(check, "this computer has no direct route to the node");
    else if (!opens_in_time(address))
        check_fail(check, "create",
                   "forward each port listed in the bootstrap's `ports` from the node's output `address` to its "
                   "private address (placeholder %a), and open these ports according to the firewall rules",
                   "a service listens on the node's address (%%a), but its port " OPEN_PORT
                   " can't be reached at the node's output `address` %s",
                   address);
}

/* ---- firewall ---- */

/* A copy without the inputs that no update applies. New reference; NULL without memory. */
static json_object *effective_part(const struct check *check, json_object *resources)
{
    json_object *types = json_get(check->plugin->description, "resource_types");
    json_object *copy = json_copy(resources);
    json_each(copy, resource) {
        json_object *type = json_get(types, json_get_string(resource, "type"));
        json_object *inputs = json_get_object(resource, "inputs");
        json_each_string(inputs ? json_get(type, "creation_only") : NULL, input)
            json_object_object_del(inputs, input);
    }
    return copy;
}

/* A provider may encode rules in any way, but another rule has to give other inputs. */
static bool change_has_effect(struct specimen *specimen, const char *member, const char *value)
{
    struct check *check = specimen->check;
    AUTO_JSON json_object *variant = json_copy(specimen->rehearsal.planned);
    json_object *rule = json_find(specimen_rules(variant), "name", CLOSED_RULE);
    if (json_set_new(rule, member, json_tokener_parse(value)))
        return check_no_memory(check);

    memories_error *error = NULL;
    AUTO_JSON json_object *resources = specimen_lower(specimen, variant, &error);
    if (!resources) {
        check_judge_error(check, "lower", error);
        return false;
    }

    AUTO_JSON json_object *before = effective_part(check, specimen->rehearsal.resources);
    AUTO_JSON json_object *after = effective_part(check, resources);
    if (!json_equal(before, after))
        return true;
    return check_fail(check, "lower",
                      "put the firewall rules into resource inputs that are not marked `creation_only`, or set "
                      "`enforces_firewall` to false",
                      "the plugin declares `enforces_firewall`, but a change of a rule's `%s` changes no resource",
                      member);
}

/* Plain processes of this machine have no network of their own, in which packets could be filtered. */
static bool has_own_network(struct specimen *specimen)
{
    json_object *choice = json_get(json_get(specimen->rehearsal.choices, "nodes"), "node1");
    if (!blueprint_is_on_this_machine(specimen->check->plugin) ||
        !text_begins_with(json_get_string_or(choice, "address", ""), "127."))
        return true;

    check_not_applicable(specimen->check, "with this configuration, the nodes share this computer's network");
    return false;
}

/* It is for `forwarding` to report an open port that can't be reached. */
static void try_closed_ports(struct specimen *specimen)
{
    struct check *check = specimen->check;
    const char *address = direct_address(specimen);
    if (!address)
        return;

    if (!opens_in_time(address))
        check_skip(check, "even the open port " OPEN_PORT " can't be reached at %s", address);
    else if (is_greeted(address, CLOSED_PORT))
        check_fail(check, "create", "enforce the firewall rules, or set `enforces_firewall` to false",
                   "a rule restricts port " CLOSED_PORT " to another address, but this machine can reach the port");
    else if (is_greeted(address, UNNAMED_PORT))
        check_fail(check, "create", "drop all traffic that no rule allows",
                   "no rule opens port " UNNAMED_PORT ", but this machine can reach the port");
}

void case_firewall(struct check *check)
{
    json_object *description = check->plugin->description;
    if (firewall_claim_of(description) == FIREWALL_UNDECLARED)
        check_advise(check, "describe",
                     "set `enforces_firewall` to true if the provider enforces a spec's firewall "
                     "rules, and otherwise to false",
                     "the description lacks `enforces_firewall`, so users are warned that all ports may be open");
    if (firewall_claim_of(description) != FIREWALL_ENFORCED) {
        check_not_applicable(check, "the plugin does not declare that it enforces firewall rules");
        return;
    }
    if (lacks_python(check))
        return;

    AUTO_SPECIMEN struct specimen specimen;
    bool is_lowered = specimen_begin(&specimen, check, "firewall") && has_own_network(&specimen) &&
                      change_has_effect(&specimen, "source_ranges", "[\"203.0.113.99/32\"]") &&
                      change_has_effect(&specimen, "ports", "[\"" UNNAMED_PORT "\"]") &&
                      change_has_effect(&specimen, "protocol", "\"udp\"");
    if (is_lowered && nodes_can_be_entered(check) && specimen_run(&specimen))
        try_closed_ports(&specimen);
}
