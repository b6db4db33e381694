/* forwarding.c - decides which addresses need forwarders, and rewrites the variables, see forwarding.h */
#include "operations/session/forwarding.h"

#include <string.h>

#include "common/base/buffer.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/session/events.h"
#include "operations/session/login.h"
#include "operations/session/resources.h"
#include "operations/session/topology_request.h"
#include "operations/tunnel/forwarder.h"

#define PROBE_TIMEOUT_MS 1000
#define FALLBACK_PORT_STEP 10000
#define SEPARATORS ",/@?&= " /* around an address in a list or URL */

/* The work for one management port. */
struct forwarding {
    struct session *session;
    json_object *document;
    const char *port;
    json_object *targets;      /* {endpoint that a variable contains: its node} */
    json_object *replacements; /* {word of a variable: its replacement} */
};

/* ---- The variables ---- */

static bool variables_have_word(json_object *variables, const char *word)
{
    json_each_member(variables, name, value) {
        for (const char *at = json_object_get_string(value); at && *at; at += strspn(at, SEPARATORS)) {
            size_t length = strcspn(at, SEPARATORS);
            if (length == strlen(word) && !memcmp(at, word, length))
                return true;
            at += length;
        }
    }
    return false;
}

/* New string; NULL: no memory. */
static char *replace_words(const char *text, json_object *replacements)
{
    AUTO_BUFFER struct buffer result = { 0 };
    buffer_add(&result, "");
    while (*text) {
        size_t length = strcspn(text, SEPARATORS), gap = strspn(text + length, SEPARATORS);
        AUTO_FREE char *word = strndup(text, length);
        if (!word)
            return NULL;
        buffer_add(&result, json_get_string_or(replacements, word, word));
        buffer_add_bytes(&result, text + length, gap);
        text += length + gap;
    }
    return buffer_take(&result);
}

static int rewrite_document(const struct forwarding *forwarding, memories_error **error)
{
    json_each_member(json_get(forwarding->document, "variables"), name, value) {
        if (!value)
            continue;
        AUTO_FREE char *text = replace_words(json_object_get_string(value), forwarding->replacements);
        if (!text || !json_object_set_string(value, text))
            return error_no_memory(error);
    }

    json_object *forwarded = json_ensure_object(forwarding->document, "forwarded");
    json_each_member(forwarding->targets, endpoint, node) {
        if (json_set_string(forwarded, endpoint, json_get_string(forwarding->replacements, endpoint)))
            return error_no_memory(error);
    }
    return 0;
}

/* ---- Which endpoints need a forwarder ---- */

static int find_targets(const struct forwarding *forwarding, json_object *nodes)
{
    json_each(nodes, node) {
        const char *address = json_get_string(json_get(node, "outputs"), "address");
        if (!address)
            continue;
        AUTO_FREE char *endpoint = text_format(strchr(address, ':') ? "[%s]:%s" : "%s:%s", address, forwarding->port);
        if (!endpoint)
            return MEMORIES_NO_MEMORY;
        if (variables_have_word(json_get(forwarding->document, "variables"), endpoint) &&
            json_set(forwarding->targets, endpoint, json_ref(node)))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

/* All nodes have the same firewall rules, so one connection is proof enough. */
static int probe(const struct forwarding *forwarding, bool *is_reachable, memories_error **error)
{
    AUTO_JSON json_object *endpoints = json_object_new_array();
    json_each_member(forwarding->targets, endpoint, node) {
        if (json_add_string(endpoints, endpoint))
            return error_no_memory(error);
    }

    struct session *session = forwarding->session;
    struct http_responses responses = { 0 };
    int failed = http_connect(session->environment.http, NULL, endpoints, PROBE_TIMEOUT_MS, session->environment.cancel,
                              &responses, error);
    for (size_t i = 0; !failed && i < responses.count; i++)
        *is_reachable |= !responses.items[i].error_code;
    http_responses_free(&responses);
    return failed;
}

/* ---- Starting forwarders ---- */

/* A connection from the node itself bypasses the redirects of its firewall. */
static int port_on_node(const struct forwarding *forwarding)
{
    json_object *redirects = json_get(record_spec(forwarding->session->record), "redirects");
    int port = atoi(forwarding->port);
    return (int)json_get_int(json_find_int(redirects, "port", port), "to", port);
}

static int forward_target(const struct forwarding *forwarding, const char *endpoint, int fixed_port,
                          memories_error **error)
{
    struct session *session = forwarding->session;
    json_object *node = json_get(forwarding->targets, endpoint), *outputs = json_get(node, "outputs");
    const char *address = json_get_string(outputs, "address");
    AUTO_FREE char *addresses = text_format("%s %s", address, json_get_string_or(outputs, "private_address", ""));
    if (!addresses)
        return error_no_memory(error);
    AUTO_JSON json_object *command = login_for_forwarder(session, node, error);
    if (!command)
        return MEMORIES_FAILED;

    struct forwarder forwarder = {
        .command = command, .addresses = addresses, .port = port_on_node(forwarding), .fixed_port = fixed_port
    };
    int failed = forwarder_ensure(session->context->state_dir, session->id, &forwarder, error);
    if (failed)
        return failed;

    json_object *replacements = forwarding->replacements;
    if (json_set_format(replacements, endpoint, "%s:%d", forwarder.local_address, forwarder.local_port))
        return error_no_memory(error);
    if (fixed_port && (json_set_string(replacements, address, forwarder.local_address) ||
                       json_set_format(replacements, forwarding->port, "%d", fixed_port)))
        return error_no_memory(error);
    return 0;
}

static int forward_targets(const struct forwarding *forwarding, int fixed_port, memories_error **error)
{
    json_each_member(forwarding->targets, endpoint, node) {
        int failed = forward_target(forwarding, endpoint, fixed_port, error);
        if (failed)
            return failed;
    }
    return 0;
}

/* Nodes' certificates are valid for 127.0.0.1. But a port that stands alone, as in PGPORT, applies to all hosts, and
 * scripts combine it with their own `ssh -L`. So that port is kept if possible, and the loopback addresses differ. */
static int start_forwarders(const struct forwarding *forwarding, memories_error **error)
{
    if (!variables_have_word(json_get(forwarding->document, "variables"), forwarding->port))
        return forward_targets(forwarding, 0, error);

    for (int port = atoi(forwarding->port);; port += FALLBACK_PORT_STEP) {
        AUTO_ERROR memories_error *problem = NULL;
        int failed = forward_targets(forwarding, port, &problem);
        if (!failed)
            return 0;
        if (failed != MEMORIES_CONFLICT || port + FALLBACK_PORT_STEP > UINT16_MAX)
            return error_move(error, STEAL(problem));
    }
}

static int forward_port(struct session *session, json_object *document, json_object *nodes, const char *port,
                        memories_error **error)
{
    AUTO_JSON json_object *targets = json_object_new_object(), *replacements = json_object_new_object();
    const struct forwarding forwarding = { session, document, port, targets, replacements };
    if (!targets || !replacements || find_targets(&forwarding, nodes))
        return error_no_memory(error);
    if (!json_first_entry(targets))
        return 0;

    bool is_reachable = false;
    int failed = probe(&forwarding, &is_reachable, error);
    if (failed || is_reachable)
        return failed;

    AUTO_ERROR memories_error *problem = NULL;
    if (!start_forwarders(&forwarding, &problem))
        return rewrite_document(&forwarding, error);
    session_printf(session, MEMORIES_EVENT_WARNING, "forward",
                   "this machine can't reach port %s of the nodes, and can't forward it: %s. To connect directly, list "
                   "this machine in network.operators",
                   port, memories_error_message(problem));
    return 0;
}

/* While the programs are down, a probe says nothing about the firewall. "access" means that the ports are closed. */
static bool may_need_forwarders(const struct session *session, json_object *document)
{
    if (!session->tunnels || text_equals(text_of_variable("MEMORIES_FORWARD"), "0"))
        return false;
    bool is_down = json_says(document, "status", "stopped") || json_says(document, "status", "unavailable");
    return !is_down || json_get(document, "access");
}

int forwarding_apply(struct session *session, json_object *document, memories_error **error)
{
    if (!may_need_forwarders(session, document))
        return 0;

    json_object *spec = record_spec(session->record);
    AUTO_JSON json_object *resources = session_recorded(session, error);
    if (!resources)
        return MEMORIES_FAILED;
    AUTO_JSON json_object *nodes = session_topology_nodes(session, spec, resources);
    if (!nodes)
        return error_no_memory(error);

    json_object *rules = json_get(json_get(json_get(spec, "network"), "firewall"), "rules");
    int failed = 0;
    json_each_string(json_get(json_get(spec, "operators"), "rules"), name)
        json_each_string_while(json_get(json_find(rules, "name", name), "ports"), port, !failed)
            failed = forward_port(session, document, nodes, port, error);
    return failed;
}
