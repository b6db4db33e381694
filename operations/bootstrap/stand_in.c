/*
 * stand_in.c - places a shipment with `stand_in`, see shipment.h
 *
 * Such a shipment lists its own services and files, and takes nothing out of the bootstrap. A service of the bootstrap
 * that has the name of a shipped one is its stand-in, and runs until the shipment has arrived.
 */
#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "common/product/notes.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/bootstrap/shipment.h"

#define GATEWAY_PAIR "secret:gateway/"

/* ---- On nodes that run the programs of this installation ---- */

/* The node's own certificate has all of its addresses, so that it can be the gateway's. */
static int add_to_bootstrap(json_object *node, json_object *file)
{
    const char *part = text_after(json_get_string(file, "secret"), GATEWAY_PAIR);
    AUTO_FREE char *own = part ? text_format("secret:node/%s/%s", json_get_string(node, "name"), part) : NULL;
    json_object_object_del(file, "service");
    return json_add(json_ensure_array(json_get(node, "bootstrap"), "files"), json_ref(file)) ||
           (part && (!own || json_set_string(file, "secret", own)));
}

/* Other variables stay behind: they may name shipped files, and adding them would restart existing nodes. */
static int copy_rule_variables(json_object *service, json_object *stand_in)
{
    static const char *const names[] = { SERVER_IMPORT_KEEPS_BOTH, SERVER_FORGET_NEEDS_COUNT,
                                         SERVER_REFUSE_EMPTY_FILTERS, SERVER_IMPORT_CONVERTS_NUMBERS, NULL };
    json_each_member(json_get(service, "environment"), name, value) {
        if (text_is_listed(name, names) && json_set(json_ensure_object(stand_in, "environment"), name, json_ref(value)))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

/* On such a node the stand-in is the program itself. It gets the arguments and the files of the shipped service, which
 * leave the planned shipment. */
static int run_directly(json_object *node, json_object *planned, json_object *service, json_object *stand_in)
{
    json_object *command = json_get(service, "command");
    AUTO_JSON json_object *files = json_ref(json_get(planned, "files"));
    json_object *staying = json_set_new_array(planned, "files");
    int failed = !staying || copy_rule_variables(service, stand_in);
    json_each_while(files, file, !failed) {
        if (json_says(file, "service", json_get_string(service, "name")))
            failed = add_to_bootstrap(node, file);
        else if (!json_says(file, "path", json_string_at(command, 0)))
            failed = json_add(staying, json_ref(file));
    }
    return failed || json_object_array_put_idx(command, 0, json_ref(json_at(json_get(stand_in, "command"), 0))) ||
           json_set(stand_in, "command", json_ref(command));
}

/* ---- What is shipped ---- */

/* In a shipment the references of a file's content get their values. */
static int ship_file(json_object *shipment, json_object *file)
{
    json_object *secret = json_get(file, "secret");
    int failed = secret && json_set(file, "content", json_ref(secret));
    json_object_object_del(file, "secret");
    return failed || json_add(json_ensure_array(shipment, "files"), json_ref(file));
}

/* A service that starts the shipment's `program` finds it in the shipped folder. */
static int ship_service(json_object *node, json_object *service)
{
    json_object *command = json_get(service, "command");
    bool is_in_folder = json_says(shipment_of(node), "program", json_string_at(command, 0));
    return (is_in_folder && !json_object_set_string(json_at(command, 0), "%p/run")) ||
           shipment_add_service(node, json_ref(service));
}

static int place_service(json_object *node, json_object *planned, json_object *service, bool has_programs)
{
    json_object *services = json_get(json_get(node, "bootstrap"), "services");
    json_object *stand_in = json_find(services, "name", json_get_string(service, "name"));
    if (stand_in && has_programs && !gateway_is_wanted(node))
        return run_directly(node, planned, service, stand_in);
    json_object *shipment = shipment_ensure(node, json_get_int(planned, "port", 0));
    if (!shipment || (!has_programs && json_take_members(shipment, planned, (const char *const[]){ "program", NULL })))
        return MEMORIES_NO_MEMORY;
    if (!stand_in)
        return ship_service(node, service);
    return json_set(shipment, "stand_in", json_ref(shipment_stand_in(planned))) ||
           json_add(json_ensure_array(shipment, "services"), json_ref(service)) || shipment_add_stand_in(stand_in);
}

/* The node keeps a shipment only if a service needs one. */
static int place(json_object *node, json_object *choices)
{
    AUTO_JSON json_object *planned = json_ref(shipment_of(node));
    json_object *services = json_get(planned, "services");
    json_object_object_del(json_get(node, "bootstrap"), "shipment");
    int failed = 0;
    json_each_while(services, service, !failed)
        failed = place_service(node, planned, service, json_get_bool(choices, "own_programs", false));
    json_object *shipment = shipment_of(node), *files = json_get(planned, "files");
    if (failed || !shipment)
        return failed;
    json_each_while(files, file, !failed)
        failed = ship_file(shipment, file);
    return failed || json_take_members(shipment, planned, (const char *const[]){ "trees", NULL }) ||
           (json_get_bool(planned, "needs_haproxy", false) && gateway_install_haproxy(shipment, choices));
}

int shipments_place_stand_ins(json_object *spec, json_object *choices)
{
    json_each(json_get_array(spec, "nodes"), node)
        if (shipment_stand_in(shipment_of(node)) && place(node, choices))
            return MEMORIES_NO_MEMORY;
    return 0;
}
