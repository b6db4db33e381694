/* instance_change.c - how an instance is changed step by step, and switched on or off, see instance.h */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/providers/gcp/nodes/instance.h"

/* Among the outputs of an update, until the disks have been found to be as wanted. Other looks leave them alone. */
#define DISKS_DUE "disks_due"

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

/* ---- Type and GPUs ---- */

static bool has_type(json_object *seen, json_object *inputs)
{
    return text_equals(rest_name(json_get_string(seen, "machineType")), json_get_string(inputs, "machine_type"));
}

/* An instance also shows the GPUs that are a part of its type. Only the series N1 has attached ones. */
static bool has_gpus(json_object *seen, json_object *inputs)
{
    json_object *present = json_at(json_get_array(seen, "guestAccelerators"), 0);
    json_object *wanted = json_at(json_get_array(inputs, "accelerators"), 0);
    if (wanted)
        return text_equals(rest_name(json_get_string(present, "acceleratorType")), json_get_string(wanted, "type")) &&
               json_get_int(present, "acceleratorCount", 0) == json_get_int(wanted, "count", 1);
    if (!json_get_bool(inputs, "has_gpu", false))
        return !present;
    return json_says(json_get(seen, "scheduling"), "onHostMaintenance", "TERMINATE") &&
           !text_begins_with(rest_name(json_get_string(seen, "machineType")), "n1-");
}

/* Type, GPUs and maintenance have to fit each other at all times, so other GPUs take a request that changes them
 * together. That one has to repeat the whole instance: what it leaves out is removed. */
static int32_t set_machine(struct objects *objects, struct object *object, json_object *seen)
{
    bool only_type = has_gpus(seen, object->inputs);
    AUTO_JSON json_object *body = only_type ? json_object_new_object() : json_copy(seen);
    const char *zone = rest_name(json_get_string(seen, "zone"));
    const char *type =
        instance_zonal_name(objects->call, zone, "machineTypes", json_get_string(object->inputs, "machine_type"));
    if (!type || json_set_string(body, "machineType", type))
        return plugin_no_memory(objects->call);
    if (only_type)
        return change_one(objects, object, seen, "setMachineType", body);
    struct rest_request request = { .method = "PUT", .body = body };
    if (!instance_fill_gpus(objects->call, object->inputs, zone, body))
        request.path = url_query(objects->call, seen_path(seen), "mostDisruptiveAllowedAction", "RESTART", NULL);
    return object_run_request(objects, object, request, object_take_change);
}

/* ---- Service account ---- */

static void take_account(struct objects *objects, struct object *object, const struct rest_reply *reply)
{
    struct rest_reply own = *reply;
    object_await_account(objects, object, &own.error);
    object_take_change(objects, object, &own);
}

/* A request without an address takes the account away. */
static int32_t set_account(struct objects *objects, struct object *object, json_object *seen)
{
    AUTO_JSON json_object *body = json_object_new_object();
    const char *email = json_get_string(object->inputs, "service_account");
    if (!body || (email && instance_fill_account(body, email)))
        return plugin_no_memory(objects->call);
    struct rest_request request = compute_action(objects->call, seen_path(seen), "setServiceAccount", body);
    return object_run_request(objects, object, request, take_account);
}

/* ---- Public address ---- */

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

static int32_t unmark_side(struct objects *objects, struct object *object, json_object *seen)
{
    json_object *items;
    AUTO_JSON json_object *metadata = metadata_copy(seen, &items);
    if (!metadata)
        return plugin_no_memory(objects->call);
    access_config_unmark_side(items);
    return change_one(objects, object, seen, "setMetadata", metadata);
}

static int32_t change_access(struct objects *objects, struct object *object, json_object *seen)
{
    AUTO_JSON json_object *body = NULL;
    const char *verb = access_config_next_change(objects->call, seen, object->inputs, &body);
    return object_run_request(objects, object, compute_action(objects->call, seen_path(seen), verb, body), take_access);
}

/* ---- The steps in their order ---- */

/* Type, GPUs, account, user data and public address of an instance are changed while it is stopped: the first three
 * can't be otherwise, and the user data, which may contain the address, are read when it boots. */
static int32_t advance_machine(struct objects *objects, struct object *object, json_object *seen)
{
    bool same_machine = has_type(seen, object->inputs) && has_gpus(seen, object->inputs);
    const char *account = json_get_string(object->inputs, "service_account");
    bool same_runs = instance_runs_current(objects->call, seen, object->inputs);
    /* An account that somebody else has given to an instance without one stays until the user data change. */
    bool same_account =
        account ? instance_has_account(seen, account) : !json_count(json_get(seen, "serviceAccounts")) || same_runs;
    bool same_access = access_config_fits(seen, object->inputs);
    bool is_current = same_machine && same_runs && same_account && same_access;
    bool runs_now = !strcmp(instance_status(seen), "RUNNING"), is_off = !strcmp(instance_status(seen), "TERMINATED");
    bool is_suspended = !strcmp(instance_status(seen), "SUSPENDED");
    if (plugin_lacks_memory())
        return plugin_no_memory(objects->call);
    /* Google's agent on the node takes other keys while it runs. */
    if (is_current && (runs_now || is_off) && !ssh_keys_fit(objects->call, seen, object->inputs))
        return let_in(objects, object, seen);
    if (is_suspended && (object->operation->power_on || !is_current))
        return change_one(objects, object, seen, "resume", NULL);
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
    if (!same_machine)
        return set_machine(objects, object, seen);
    /* An account goes before the user data change and comes after that, for the comparisons above to see both. */
    return !same_account && (!account || same_runs) ? set_account(objects, object, seen)
                                                    : tell_again(objects, object, seen);
}

/* Disks come first. They change while the instance runs, so that it still does if Google refuses. */
int32_t instance_advance(struct objects *objects, struct object *object, json_object *seen)
{
    int32_t code = json_get(object->outputs, DISKS_DUE) ? instance_change_disks(objects, object, seen) : MEMORIES_OK;
    if (code || object->answered)
        return code;
    json_object_object_del(object->outputs, DISKS_DUE);
    if (access_config_changes_side(seen, object->inputs))
        return unmark_side(objects, object, seen);
    return advance_machine(objects, object, seen);
}

int32_t instance_update(struct objects *objects)
{
    array_each(objects->items, objects->count, object)
        if (object->outputs && json_set_bool(object->outputs, DISKS_DUE, true))
            return plugin_no_memory(objects->call);
    return objects_update_in_steps(objects);
}

static int32_t compose_switch(struct objects *objects, struct object *object, struct rest_request *request)
{
    const char *path = json_get_string(object->outputs, "path");
    /* An update in the same run may have resumed it, so the attempts alternate. */
    bool resumes = json_get_bool(object->outputs, "suspended", false) && object->operation->attempt % 2;
    const char *start = resumes ? "resume" : "start";
    if (path)
        *request = compute_action(objects->call, path, object->operation->power_on ? start : "stop", NULL);
    else /* one of a bulk request, before any list has shown it */
        object_fail_with(objects, object, MEMORIES_FAILED,
                         "run the command again when Google Cloud can list the project's instances",
                         "the instance can't be started or stopped, because its zone is not known yet");
    return MEMORIES_OK;
}

int32_t objects_power(struct objects *objects)
{
    return objects_run_errand(objects, &(struct errand){ compose_switch, object_take_change, NULL });
}
