/* legacy.c - the Memories Server as releases have planned and recorded it, see legacy.h */
#include "operations/bootstrap/legacy.h"

#include "common/product/gateway.h"
#include "common/product/names.h"
#include "common/product/notes.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/bootstrap/shipment.h"

#define SERVER "memories-server" /* the package, the program and the service */
#define TITLE "the Memories Server"
#define SHIPPED_PATH "%c/server/" SERVER

/* node/memories_server.py. The plugins have it under another name. */
extern const char bootstrap_server_script[];

static int add_program(json_object *files, const char *program)
{
    return json_add_object(files, JSON_TEXT("path", SHIPPED_PATH), JSON_TEXT("program", program));
}

static int describe_stand_in(json_object *shipment)
{
    return json_fill(shipment, JSON_OBJECT("stand_in", JSON_TEXT("for", TITLE), JSON_TEXT("where", "config.server"),
                                           JSON_TEXT("lack", "answers only /healthz and /v1/info")));
}

/* ---- "memories_server" of a planned bootstrap ---- */

static int add_server(json_object *shipment, json_object *server, json_object *stand_in)
{
    json_object *service = json_add_new_object(json_set_new_array(shipment, "services"));
    json_object *command = json_set_new_array(service, "command"), *given = json_get(server, "files");
    int failed = json_set_string(service, "name", SERVER) || json_add_string(command, SHIPPED_PATH);
    for (size_t i = 1; !failed && i < json_count(json_get(stand_in, "command")); i++)
        failed = json_add_string(command, json_string_at(json_get(stand_in, "command"), i));
    for (size_t i = 0; !failed && i < json_count(given); i++)
        failed = json_set_string(json_at(given, i), "service", SERVER);
    return failed || json_add_all(command, json_get(server, "arguments")) ||
           json_set_string(json_set_new_object(service, "environment"), "MEMORIES_SERVER_PROGRAM", SHIPPED_PATH) ||
           json_set_string(service, "restart", "always") ||
           json_take_members(service, stand_in, (const char *const[]){ "stop_timeout_ms", NULL }) ||
           add_program(json_set_new_array(shipment, "files"), SERVER) ||
           json_add_all(json_get(shipment, "files"), given);
}

static int add_worker(json_object *shipment, json_object *worker)
{
    return json_set_string(shipment, "program", WORKER_NAME) ||
           json_add_all(json_get(shipment, "services"), json_get(worker, "services")) ||
           json_add_all(json_get(shipment, "files"), json_get(worker, "files")) ||
           json_set(shipment, "trees", json_ref(json_get(worker, "trees")));
}

static int translate_planned(json_object *bootstrap)
{
    AUTO_JSON json_object *server = json_ref(json_get_object(bootstrap, "memories_server"));
    json_object *stand_in = json_find(json_get_array(bootstrap, "services"), "name", SERVER);
    if (!server || !stand_in)
        return 0;
    json_object_object_del(bootstrap, "memories_server");
    json_object *shipment = json_set_new_object(bootstrap, "shipment"), *worker = json_get(server, "worker");
    return json_set_int(shipment, "port", json_get_int(server, "receiver_port", 0)) || describe_stand_in(shipment) ||
           json_set_bool(shipment, "needs_haproxy", true) || add_server(shipment, server, stand_in) ||
           (worker && add_worker(shipment, worker));
}

/* ---- A shipment on record ---- */

/* The flags implied the programs. The gateway was a mode of the server's program, so it is started by that path. */
static int translate_recorded(json_object *shipment)
{
    AUTO_JSON json_object *files = json_ref(json_get(shipment, "files"));
    bool is_server = json_get_bool(shipment, "is_server", false);
    bool lacks_gateway = shipment_has_gateway(shipment) && !json_find(files, "program", GATEWAY_PROGRAM) &&
                         !json_find(files, "path", SHIPPED_PATH);
    if (!is_server && !lacks_gateway)
        return 0;
    int failed = add_program(json_set_new_array(shipment, "files"), is_server ? SERVER : GATEWAY_PROGRAM) ||
                 json_add_all(json_get(shipment, "files"), files) || (is_server && describe_stand_in(shipment)) ||
                 (json_get_bool(shipment, "has_worker", false) && json_set_string(shipment, "program", WORKER_NAME));
    json_object_object_del(shipment, "is_server");
    json_object_object_del(shipment, "has_worker");
    return failed;
}

/* ---- The spec ---- */

static int describe_program(json_object *spec, json_object *server)
{
    json_object *program = json_set_new_object(spec, "own_program");
    return json_set_string(program, "name", SERVER) || json_set_string(program, "title", TITLE) ||
           json_set_string(program, "cache", SERVER_INDEX_PATH) ||
           json_set(spec, "tokens", json_ref(json_get(server, "tokens")));
}

int legacy_translate(json_object *spec)
{
    json_object *nodes = json_get_array(spec, "nodes"), *server = json_get(spec, "memories_server");
    int failed = server && !json_get(spec, "own_program") && describe_program(spec, server);
    json_each_while(nodes, node, !failed)
        failed = translate_planned(json_get(node, "bootstrap")) || translate_recorded(shipment_of(node));
    return failed ? MEMORIES_NO_MEMORY : 0;
}

/* ---- The package ---- */

/* The script needs Python in the package's place. */
static int replace_package(json_object *bootstrap, json_object *package)
{
    json_object_object_del(package, "hint");
    return json_set_string(package, "name", "python3") ||
           json_add_string(json_set_new_array(package, "commands"), "python3") ||
           json_add_object(json_ensure_array(bootstrap, "files"), JSON_TEXT("path", "/usr/local/bin/" SERVER),
                           JSON_TEXT("content", bootstrap_server_script), JSON_TEXT("mode", "0755"));
}

int legacy_replace_package(json_object *spec, json_object *description)
{
    bool is_installed = json_has_string(json_get_array(description, "own_packages"), SERVER);
    json_each_while(json_get_array(spec, "nodes"), node, !is_installed) {
        json_object *bootstrap = json_get(node, "bootstrap");
        json_object *package = json_find(json_get_array(bootstrap, "packages"), "name", SERVER);
        if (package && replace_package(bootstrap, package))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}
