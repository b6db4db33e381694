/* instance_change.c - how an instance is changed step by step, and switched on or off, see instance.h */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/providers/gcp/nodes/access_config.h"
#include "plugins/providers/gcp/nodes/instance.h"
#include "plugins/providers/gcp/nodes/metadata.h"
#include "plugins/providers/gcp/nodes/ssh_keys.h"
#include "plugins/providers/gcp/nodes/user_data.h"

/* Sends one request about an instance; its operation is the answer. */
static int32_t change_one(struct objects *objects, struct object *object, json_object *seen, const char *verb,
                          json_object *body)
{
    struct rest_request request = compute_action(objects->call, seen_path(seen), verb, body);
    return object_run_request(objects, object, request, object_take_change);
}

static int32_t tell_again(struct objects *objects, struct object *object, json_object *seen)
{
    const char *node = object->operation->key + strlen(NODE_PREFIX);
    const char *name = json_get_string(object->inputs, "name");
    json_object *items;
    AUTO_JSON json_object *metadata = metadata_copy(seen, &items);
    if (!metadata)
        return plugin_no_memory(objects->call);
    int32_t code = instance_set_metadata(objects, object->inputs, &node, &name, 1, items);
    return code ? code : change_one(objects, object, seen, "setMetadata", metadata);
}

/* Nothing else: its secrets may have left the metadata, and must not come back. */
static int32_t let_in(struct objects *objects, struct object *object, json_object *seen)
{
    json_object *items;
    AUTO_JSON json_object *metadata = metadata_copy(seen, &items);
    if (!metadata || ssh_keys_set(objects->call, items, object->inputs))
        return plugin_no_memory(objects->call);
    return change_one(objects, object, seen, "setMetadata", metadata);
}

static int32_t set_type(struct objects *objects, struct object *object, json_object *seen)
{
    AUTO_JSON json_object *body = json_object_new_object();
    const char *type = instance_zonal_name(objects->call, link_name(json_get_string(seen, "zone")), "machineTypes",
                                           json_get_string(object->inputs, "machine_type"));
    if (!type || json_set_string(body, "machineType", type))
        return plugin_no_memory(objects->call);
    return change_one(objects, object, seen, "setMachineType", body);
}

/* The request is invalid if an earlier one without an answer has made the change meanwhile, which the next look shows.
 * It is also invalid if the address was released after an update was interrupted. So a refresh, which has no
 * generation, reports the instance as it is: the update that follows brings the new address. */
static void take_access(struct objects *objects, struct object *object, const struct rest_reply *reply)
{
    if (reply->error.code != MEMORIES_INVALID)
        object_take_change(objects, object, reply);
    else if (object->operation->generation)
        object_fail_unsettled(objects, object, &reply->error);
}

static int32_t change_access(struct objects *objects, struct object *object, json_object *seen)
{
    AUTO_JSON json_object *body = NULL;
    const char *verb = access_config_next_change(objects->call, seen, object->inputs, &body);
    return object_run_request(objects, object, compute_action(objects->call, seen_path(seen), verb, body), take_access);
}

/* Type, user data and public address of an instance are changed while it is stopped: the type can't be otherwise, and
 * the user data, which may contain the address, are read when it boots. */
int32_t instance_advance(struct objects *objects, struct object *object, json_object *seen)
{
    const char *runs = user_data_fingerprint(objects->call, object->inputs);
    bool same_type =
        text_equals(link_name(json_get_string(seen, "machineType")), json_get_string(object->inputs, "machine_type"));
    bool same_runs = text_equals(metadata_of(seen, RUNS_KEY), runs);
    bool same_access = access_config_fits(seen, object->inputs), is_current = same_type && same_runs && same_access;
    bool runs_now = !strcmp(instance_status(seen), "RUNNING"), is_off = !strcmp(instance_status(seen), "TERMINATED");
    if (!runs)
        return plugin_no_memory(objects->call);
    /* Google's agent on the node takes other keys while it runs. */
    if (is_current && (runs_now || is_off) && !ssh_keys_fit(objects->call, seen, object->inputs))
        return let_in(objects, object, seen);
    if (is_current && (object->operation->power_on ? !is_off : !runs_now))
        return MEMORIES_OK;
    if (is_current && is_off)
        return change_one(objects, object, seen, "start", NULL);
    if (runs_now)
        return change_one(objects, object, seen, "stop", NULL);
    if (!is_off)
        return MEMORIES_OK;
    if (!same_access) /* before the metadata, which may lose their mark */
        return change_access(objects, object, seen);
    return same_type ? tell_again(objects, object, seen) : set_type(objects, object, seen);
}

/* It begins with a look, like each of its later steps. How an earlier operation has ended says nothing of this update.
 */
int32_t instance_update(struct objects *objects)
{
    for (size_t i = 0; i < objects->count; i++)
        if (json_get(objects->items[i].outputs, "path"))
            json_object_object_del(objects->items[i].outputs, "operation");
    return objects_read(objects);
}

static int32_t compose_switch(struct objects *objects, struct object *object, struct rest_request *request)
{
    const char *path = json_get_string(object->outputs, "path");
    if (path)
        *request = compute_action(objects->call, path, object->operation->power_on ? "start" : "stop", NULL);
    else /* one of a bulk request, before any list has shown it */
        object_fail_with(objects, object, MEMORIES_FAILED, "run the command again when instances can be listed",
                         "it can't be switched, because its zone is not known yet");
    return MEMORIES_OK;
}

int32_t objects_power(struct objects *objects)
{
    return objects_run_errand(objects, &(struct errand){ compose_switch, object_take_change, NULL });
}
