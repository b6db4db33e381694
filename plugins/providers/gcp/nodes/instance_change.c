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

typedef void refusal_fn(const struct objects *objects, struct object *object,
                        const struct memories_error_detail *error);

/* Sends one request about an instance; its operation is the answer. An error goes to `take_refusal`. */
static int32_t send_change(struct objects *objects, struct object *object, json_object *seen, const char *verb,
                           json_object *body, refusal_fn *take_refusal)
{
    const char *path = plugin_format(objects->call, "%s/%s", seen_path(seen), verb);
    const struct rest_request request = { .service = GCP_COMPUTE, .method = "POST", .path = path, .body = body };
    struct rest_reply reply;
    if (!path)
        return plugin_no_memory(objects->call);
    int32_t code = gcp_send(&gcp_of(objects)->client, objects->call, &request, 1, &reply);
    if (!code && reply.error.code)
        take_refusal(objects, object, &reply.error);
    else if (!code)
        object_answer_operation(objects, object, NULL, reply.document);
    rest_replies_clear(&reply, 1);
    return code;
}

static int32_t change_one(struct objects *objects, struct object *object, json_object *seen, const char *verb,
                          json_object *body)
{
    return send_change(objects, object, seen, verb, body, object_fail);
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
static void take_access_refusal(const struct objects *objects, struct object *object,
                                const struct memories_error_detail *error)
{
    if (error->code != MEMORIES_INVALID)
        object_fail(objects, object, error);
    else if (object->operation->generation)
        object_fail_unsettled(objects, object, error);
}

static int32_t change_access(struct objects *objects, struct object *object, json_object *seen)
{
    AUTO_JSON json_object *body = NULL;
    const char *verb = access_config_next_change(objects->call, seen, object->inputs, &body);
    return verb ? send_change(objects, object, seen, verb, body, take_access_refusal) : plugin_no_memory(objects->call);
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

static bool compose_switch(struct objects *objects, struct object *object, void *user_data,
                           struct rest_request *request)
{
    (void)user_data;
    if (!json_get_string(object->outputs, "path")) { /* one of a bulk request, before any list has shown it */
        object_fail_with(objects, object, MEMORIES_FAILED, "run the command again when instances can be listed",
                         "it can't be switched, because its zone is not known yet");
        return false;
    }
    *request = (struct rest_request){ .service = GCP_COMPUTE, .method = "POST" };
    request->path = plugin_format(objects->call, "%s/%s", json_get_string(object->outputs, "path"),
                                  object->operation->power_on ? "start" : "stop");
    return true;
}

static void take_switch(struct objects *objects, struct object *object, void *user_data, const struct rest_reply *reply)
{
    (void)user_data;
    if (reply->error.code)
        object_fail(objects, object, &reply->error);
    else
        object_answer_operation(objects, object, NULL, reply->document);
}

int32_t instance_power(struct objects *objects)
{
    static const struct errand errand = { compose_switch, take_switch };
    return objects_run_errand(objects, &errand, NULL);
}
