/* shipment.c - what of a bootstrap reaches its node by way of the receiver, see shipment.h */
#include "operations/bootstrap/shipment.h"

#include <string.h>

#include "common/product/packages.h"
#include "common/product/specifiers.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/bootstrap/archive_service.h"

#define PLACE "%c/shipping/"
#define SCRIPT "python3", "-I", "-S", PLACE "receiver.py"

/* the text of node/receiver/receiver.py */
extern const char script_receiver[];

json_object *shipment_of(json_object *node)
{
    return json_get_object(json_get_object(node, "bootstrap"), "shipment");
}

json_object *shipment_stand_in(json_object *shipment)
{
    return json_get_object(shipment, "stand_in");
}

bool shipment_has_only_files(json_object *shipment)
{
    return json_get_bool(shipment, "only_files", false);
}

bool shipment_has_engine(json_object *shipment)
{
    return json_get(shipment, "engine");
}

bool shipment_has_containers(json_object *shipment)
{
    return json_find_having(json_get_array(shipment, "services"), "container");
}

bool shipment_builds(json_object *shipment)
{
    json_object *in_engine = json_get(json_get(shipment, "engine"), "services");
    return json_get(shipment, "build") || json_find_having(in_engine, "image") || shipment_has_containers(shipment);
}

bool shipment_prepares_versions(json_object *shipment)
{
    return json_get(shipment, "release") || shipment_builds(shipment) || json_get(shipment, "keep");
}

bool shipment_has_gateway(json_object *shipment)
{
    return json_get_bool(shipment, "has_gateway", false);
}

/* words: the last one is NULL. */
static int set_command(json_object *service, const char *const *words)
{
    json_object *command = json_set_new_array(service, "command");
    int failed = 0;
    for (; !failed && *words; words++)
        failed = json_add_string(command, *words);
    return failed;
}

/* ---- What moves ---- */

/* Keys and certificates stay: the provider gets them from the core, and renews them. */
static int move_files(json_object *bootstrap, json_object *shipment)
{
    AUTO_JSON json_object *files = json_ref(json_get_array(bootstrap, "files"));
    json_object *staying = json_set_new_array(bootstrap, "files"), *moved = json_set_new_array(shipment, "files");
    int failed = !staying || !moved;
    json_each_while(files, file, !failed)
        failed = json_add(json_get(file, "secret") ? staying : moved, json_ref(file));
    return failed;
}

static int move_commands(json_object *bootstrap, json_object *shipment)
{
    int failed = json_add_all(json_set_new_array(shipment, "commands"), json_get_array(bootstrap, "commands"));
    json_object_object_del(bootstrap, "commands");
    return failed;
}

static int become_launcher(json_object *service)
{
    const char *name = json_get_string(service, "name");
    return json_fill(service, JSON_OBJECT("environment", JSON_TEXT("MEMORIES_CONFIGURATION", "%c"),
                                          JSON_TEXT("MEMORIES_SERVICE", name))) ||
           set_command(service, (const char *const[]){ SCRIPT, "launch", "%c", name, NULL });
}

static int move_service(json_object *service, json_object *moved)
{
    static const char *const members[] = {
        "name",      "command",    "environment", "restart", "stop_timeout_ms", "stop_signal", "stops_before",
        "directory", "takes_port", "container",   NULL
    };
    json_object *settings = json_object_new_object();
    int failed = json_add(moved, settings) || json_take_members(settings, service, members);
    json_object_object_del(service, "directory");
    json_object_object_del(service, "takes_port");
    json_object_object_del(service, "container");
    return failed || become_launcher(service);
}

/* ---- What comes in its place ---- */

static int add_file(json_object *files, const char *path, const char *member, const char *value, const char *mode)
{
    return !value || json_add_object(files, JSON_TEXT("path", path), JSON_TEXT(member, value), JSON_TEXT("mode", mode));
}

static int add_files(json_object *files, const char *node)
{
    AUTO_FREE char *script = specifiers_escape(script_receiver);
    AUTO_FREE char *certificate = text_format("secret:node/%s/certificate", node);
    AUTO_FREE char *key = text_format("secret:node/%s/key", node);
    return add_file(files, PLACE "receiver.py", "content", script, "0644") ||
           add_file(files, SHIPMENT_PRIVATE "ca.crt", "secret", "secret:ca/certificate", "0644") ||
           add_file(files, SHIPMENT_PRIVATE "node.crt", "secret", certificate, "0644") ||
           add_file(files, SHIPMENT_PRIVATE "node.key", "secret", key, "0600");
}

static int set_receiver_command(json_object *receiver, json_object *shipment, const char *address,
                                const char *advertised)
{
    const char *port = SHORT_TEXT(24, "%lld", (long long)json_get_int(shipment, "port", 0));
    return set_command(receiver,
                       (const char *const[]){ SCRIPT, "serve", "%c", "%d", "%l", address, port, advertised, NULL });
}

/* It comes last, because the first service's account owns the data. A node with an engine has no launcher, so
 * `memories run` finds the updater by the receiver's variables. */
static int add_receiver(json_object *services, json_object *shipment)
{
    json_object *receiver = json_object_new_object();
    return json_add(services, receiver) || json_set_string(receiver, "name", RECEIVER_SERVICE) ||
           set_receiver_command(receiver, shipment, "%a", "%r") || json_set_string(receiver, "restart", "always") ||
           json_set_string(receiver, "user", "root") ||
           (shipment_has_engine(shipment) &&
            json_fill(receiver, JSON_OBJECT("environment", JSON_TEXT("MEMORIES_CONFIGURATION", "%c"))));
}

static int bring_receiver(json_object *node)
{
    json_object *bootstrap = json_get_object(node, "bootstrap");
    return add_files(json_ensure_array(bootstrap, "files"), json_get_string(node, "name")) ||
           packages_require(bootstrap, "python3", "python3") ||
           add_receiver(json_ensure_array(bootstrap, "services"), shipment_of(node));
}

static int split(json_object *node)
{
    json_object *bootstrap = json_get_object(node, "bootstrap"), *shipment = shipment_of(node);
    json_object *services = json_ensure_array(bootstrap, "services"), *moved = json_set_new_array(shipment, "services");
    if (shipment_has_only_files(shipment) || shipment_has_engine(shipment))
        return !moved || bring_receiver(node);
    int failed = !services || !moved || move_files(bootstrap, shipment) || move_commands(bootstrap, shipment);
    json_each_while(services, service, !failed)
        failed = move_service(service, moved);
    return failed || bring_receiver(node);
}

json_object *shipment_ensure(json_object *node, int64_t port)
{
    if (shipment_of(node))
        return shipment_of(node);
    json_object *shipment = json_set_new_object(json_get(node, "bootstrap"), "shipment");
    return json_set_int(shipment, "port", port) || bring_receiver(node) ? NULL : shipment;
}

int shipment_add_stand_in(json_object *service)
{
    AUTO_JSON json_object *stand_in = json_ref(json_get_array(service, "command"));
    return become_launcher(service) || json_add_all(json_get_array(service, "command"), stand_in);
}

int shipment_insert_service(json_object *node, json_object *service)
{
    json_object *services = json_get_array(json_get_object(node, "bootstrap"), "services");
    size_t index = json_count(services) - (shipment_of(node) != NULL);
    if (!service || (shipment_of(node) && json_add(services, json_ref(json_at(services, index)))) ||
        json_object_array_put_idx(services, index, service)) {
        json_object_put(service);
        return MEMORIES_NO_MEMORY;
    }
    return 0;
}

int shipment_add_service(json_object *node, json_object *service)
{
    int failed = shipment_insert_service(node, service);
    return failed ? failed : move_service(service, json_ensure_array(shipment_of(node), "services"));
}

int shipments_split(json_object *spec, memories_error **error)
{
    json_each(json_get_array(spec, "nodes"), node) {
        if (shipment_of(node) && !shipment_stand_in(shipment_of(node)) && split(node))
            return error_no_memory(error);
        json_object *files = json_get_array(json_get_object(node, "bootstrap"), "files");
        if (json_find_having(files, "source") || json_find_having(files, "program"))
            return error_set(error, MEMORIES_INTERNAL,
                             "topology %s: a file of node %s has the field `source`, so the node's spec (the "
                             "specification that the plugin returns) must also have the field `shipment`",
                             json_get_string(spec, "topology"), json_get_string(node, "name"));
    }
    return 0;
}

int shipments_settle_addresses(json_object *spec, json_object *choices)
{
    int failed = 0;
    json_each_while(json_get_array(spec, "nodes"), node, !failed) {
        json_object *choice = json_get(json_get_object(choices, "nodes"), json_get_string(node, "name"));
        json_object *services = json_get_array(json_get_object(node, "bootstrap"), "services");
        if (shipment_of(node) && !json_get_string(choice, "address"))
            failed = set_receiver_command(json_object_array_get_idx(services, json_count(services) - 1),
                                          shipment_of(node), "0.0.0.0", "0.0.0.0");
    }
    return failed;
}

static int name_users(json_object *services)
{
    json_object *command = json_get_array(json_object_array_get_idx(services, json_count(services) - 1), "command");
    int failed = 0;
    for (size_t i = 0; !failed && i + 1 < json_count(services); i++) {
        json_object *service = json_object_array_get_idx(services, i);
        const char *user = json_get_string(service, "user");
        AUTO_FREE char *word = text_format("%s=%s", json_get_string(service, "name"), user ? user : "root");
        failed = !word || (!json_says(service, "name", ARCHIVE_SERVICE) && json_add_string(command, word));
    }
    return failed;
}

int shipments_name_users(json_object *spec)
{
    int failed = 0;
    json_each_while(json_get_array(spec, "nodes"), node, !failed)
        failed = shipment_of(node) && name_users(json_get_array(json_get_object(node, "bootstrap"), "services"));
    return failed;
}

int shipment_rename_user(json_object *node, const char *service, const char *user)
{
    json_object *services = json_get_array(json_get_object(node, "bootstrap"), "services");
    json_object *command = shipment_of(node) ? json_get(json_at(services, json_count(services) - 1), "command") : NULL;
    AUTO_FREE char *word = text_format("%s=%s", service, user);
    for (size_t i = 0; word && i < json_count(command); i++)
        if (!strncmp(json_string_at(command, i), word, strlen(service) + 1))
            return !json_object_set_string(json_at(command, i), word);
    return !word;
}

void shipments_strip(json_object *spec)
{
    json_each(json_get_array(spec, "nodes"), node)
        if (shipment_of(node))
            json_object_object_del(json_get(node, "bootstrap"), "shipment");
}
