/* server.c - how the Memories Server gets to a node, see server.h */
#include "operations/bootstrap/server.h"

#include <string.h>

#include "common/base/text.h"
#include "core/base/cleanup.h"
#include "core/base/json.h"
#include "operations/bootstrap/gateway.h"
#include "operations/bootstrap/shipment.h"

#define GATEWAY_PAIR "secret:gateway/"

static int set_program(json_object *command, const char *program)
{
    json_object *word = json_object_new_string(program);
    return !word || json_object_array_put_idx(command, 0, word);
}

/* ---- The worker ---- */

/* It is shipped to any node, since it comes with the user's files. program: NULL for the one that the node has. */
static int ship_worker(json_object *node, json_object *worker, const char *program)
{
    json_object *shipment = shipment_of(node), *services = json_get_array(worker, "services");
    int failed = json_add_all(json_ensure_array(shipment, "files"), json_get_array(worker, "files")) ||
                 json_set(shipment, "trees", json_ref(json_get_array(worker, "trees")));
    for (size_t i = 0; !failed && i < json_count(services); i++) {
        AUTO_JSON json_object *service = json_copy(json_object_array_get_idx(services, i));
        bool is_worker = service && !strcmp(json_get_string(service, "name"), WORKER_NAME);
        failed = !service || (program && is_worker && set_program(json_get(service, "command"), program)) ||
                 shipment_add_service(node, STEAL(service));
    }
    return failed;
}

/* ---- On this machine ---- */

/* The node's own certificate has all of its addresses, so that it can be the gateway's. */
static int add_own_file(json_object *files, json_object *given, const char *node)
{
    json_object *file = json_copy(given);
    const char *secret = json_get_string(given, "secret");
    if (json_add(files, file) || !secret || strncmp(secret, GATEWAY_PAIR, strlen(GATEWAY_PAIR)))
        return file ? 0 : MEMORIES_NO_MEMORY;
    AUTO_FREE char *own = text_format("secret:node/%s/%s", node, secret + strlen(GATEWAY_PAIR));
    return !own || json_set_string(file, "secret", own);
}

static int run_directly(json_object *node, json_object *service, json_object *server)
{
    json_object *files = json_ensure_array(json_get(node, "bootstrap"), "files"), *given = json_get(server, "files");
    int failed = !files || json_add_all(json_get(service, "command"), json_get_array(server, "arguments"));
    for (size_t i = 0; !failed && i < json_count(given); i++)
        failed = add_own_file(files, json_object_array_get_idx(given, i), json_get_string(node, "name"));
    json_object *worker = json_get_object(server, "worker");
    if (failed || !worker)
        return failed;
    return !shipment_ensure(node, json_get_int(server, "receiver_port", 0)) || ship_worker(node, worker, NULL);
}

/* ---- On other machines, and behind a gateway ---- */

/* In a shipment the references of a file's content get their values. No other service may read the server's keys. */
static int add_shipped_file(json_object *files, json_object *given)
{
    json_object *file = json_copy(given), *secret = json_get(given, "secret");
    if (json_add(files, file) || json_set_string(file, "service", SERVER_NAME))
        return MEMORIES_NO_MEMORY;
    json_object_object_del(file, "secret");
    return secret ? json_set(file, "content", json_ref(secret)) : 0;
}

static int add_shipped_service(json_object *shipment, json_object *service, json_object *server)
{
    json_object *shipped = json_object_new_object(), *command = json_copy(json_get(service, "command"));
    return json_add(json_set_new_array(shipment, "services"), shipped) ||
           json_set_string(shipped, "name", SERVER_NAME) || json_set_new(shipped, "command", command) ||
           set_program(command, SERVER_SHIPPED_PATH) || json_add_all(command, json_get_array(server, "arguments")) ||
           json_set_string(json_set_new_object(shipped, "environment"), "MEMORIES_SERVER_PROGRAM",
                           SERVER_SHIPPED_PATH) ||
           json_set_string(shipped, "restart", "always") ||
           json_take_members(shipped, service, (const char *const[]){ "stop_timeout_ms", NULL });
}

/* These are no packages of the bootstrap, because a node that reaches no mirror would then start nothing at all. */
int server_add_installer(json_object *shipment, json_object *choices, const char *script)
{
    if (json_get_bool(choices, "own_programs", false))
        return 0;
    json_object *command = json_object_new_array();
    return json_add(json_ensure_array(shipment, "commands"), command) || json_add_string(command, "sh") ||
           json_add_string(command, "-c") || json_add_string(command, script);
}

static int ship(json_object *node, json_object *service, json_object *server, json_object *choices)
{
    json_object *shipment = shipment_ensure(node, json_get_int(server, "receiver_port", 0));
    json_object *given = json_get_array(server, "files"), *worker = json_get_object(server, "worker");
    int failed = !shipment || json_set_bool(shipment, "is_server", true) ||
                 server_add_installer(shipment, choices, script_install_haproxy) ||
                 add_shipped_service(shipment, service, server);
    json_object *files = failed ? NULL : json_set_new_array(shipment, "files");
    for (size_t i = 0; files && !failed && i < json_count(given); i++)
        failed = add_shipped_file(files, json_object_array_get_idx(given, i));
    if (!failed && worker && json_get_bool(choices, "own_programs", false))
        failed = ship_worker(node, worker, NULL);
    else if (!failed && worker)
        failed = json_set_bool(shipment, "has_worker", true) || ship_worker(node, worker, "%p/run");
    return failed || !files || shipment_add_stand_in(service);
}

/* ---- Either ---- */

int server_place(json_object *spec, json_object *choices)
{
    json_object *nodes = json_get_array(spec, "nodes");
    int failed = 0;
    for (size_t i = 0; !failed && i < json_count(nodes); i++) {
        json_object *node = json_object_array_get_idx(nodes, i), *bootstrap = json_get(node, "bootstrap");
        AUTO_JSON json_object *server = json_ref(json_get_object(bootstrap, "memories_server"));
        AUTO_JSON json_object *services = server ? json_index(json_get_array(bootstrap, "services"), "name") : NULL;
        json_object *service = json_get(services, SERVER_NAME);
        if (server && !services)
            return MEMORIES_NO_MEMORY;
        if (!service)
            continue;
        json_object_object_del(bootstrap, "memories_server");
        bool is_direct = json_get_bool(choices, "own_programs", false) && !gateway_is_wanted(node);
        failed = is_direct ? run_directly(node, service, server) : ship(node, service, server, choices);
    }
    return failed ? MEMORIES_NO_MEMORY : 0;
}
