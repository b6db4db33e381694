/*
 * permissions.c - whether the credentials may do what a change needs beyond the first published role
 *
 * That role knew disks only as parts of instances, and replaced an instance for other GPUs.
 */
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/inspect/calls.h"
#include "plugins/providers/gcp/kinds/kinds.h"
#include "plugins/providers/gcp/objects/marks.h"
#include "plugins/providers/gcp/prepare/prepare.h"

static bool gets_data_disk(const struct demand *demand)
{
    return demand->has_data_disk && !json_get_bool(demand->earlier, "data_disk", false);
}

/* Compute Engine itself is asked whether disks may be listed: Resource Manager is off in many projects. */
static void ask_for_disks(struct preparation *preparation, struct question *question)
{
    const char *path =
        plugin_format(preparation->call, "projects/%s/aggregated/disks", gcp_preparing(preparation)->project);
    const char *filter = marks_filter(preparation->call, preparation->cloud->deployment);
    *question = (struct question){ .action = "disks.aggregatedList", .member = "items" };
    question->path = filter ? url_query(preparation->call, path, "filter", filter, "maxResults", "500", NULL) : NULL;
}

size_t permissions_ask_ahead(struct preparation *preparation, struct question *questions)
{
    array_each(preparation->demands, preparation->count, demand) {
        if (gets_data_disk(demand)) {
            ask_for_disks(preparation, questions);
            return 1;
        }
    }
    return 0;
}

/* ---- What is needed ---- */

struct needs {
    json_object *permissions; /* {permission: what it is for} */
    bool may_change_speed;    /* a speed is named, and the earlier choices don't tell the present one */
    int failed;
};

static void need(struct needs *needs, const char *purpose, const char *const *permissions)
{
    for (; *permissions; permissions++)
        needs->failed |= json_set_string(needs->permissions, *permissions, purpose);
}
#define NEED(needs, purpose, ...) need(needs, purpose, (const char *const[]){ __VA_ARGS__, NULL })

static void add_disk_change(struct needs *needs, json_object *wanted, json_object *present)
{
    if (json_get_int(wanted, "size", 0) > json_get_int(present, "size", 0))
        NEED(needs, "a larger disk", "compute.disks.resize");
    if (disk_speed_differs(wanted, present) && json_get(present, "type"))
        NEED(needs, "changing a disk's performance", "compute.disks.get", "compute.disks.update");
    else if (disk_speed_differs(wanted, present))
        needs->may_change_speed = true;
}

static void add_node(struct needs *needs, const struct demand *demand, json_object *choice)
{
    if (gets_data_disk(demand))
        NEED(needs, "a separate data disk", "compute.disks.get", "compute.disks.list", "compute.disks.use");
    json_each_member(json_get(demand->earlier, "disks"), role, present)
        add_disk_change(needs, json_get(json_get(choice, "disks"), role), present);
    if (json_get(demand->earlier, "architecture") && /* discovered choices tell neither that nor GPUs */
        (!json_object_equal(json_get(demand->earlier, "has_gpu"), json_get(choice, "has_gpu")) ||
         !json_object_equal(json_get(demand->earlier, "accelerators"), json_get(choice, "accelerators"))))
        NEED(needs, "other GPUs", "compute.instances.setMachineResources", "compute.instances.setScheduling",
             "compute.instances.update", "compute.instances.updateShieldedInstanceConfig");
}

/* ---- What is granted ---- */

/* A reply with an error: Google does not tell. */
static int32_t ask_granted(struct preparation *preparation, json_object *permissions, struct rest_reply *reply)
{
    struct gcp *gcp = (struct gcp *)preparation->cloud;
    AUTO_JSON json_object *body = json_object_new_object();
    struct rest_request request = { .service = GCP_RESOURCES, .method = "POST", .body = body };
    if (!json_set_new(body, "permissions", json_keys(permissions)))
        request.path =
            plugin_format(preparation->call, "projects/%s:testIamPermissions", gcp_preparing(preparation)->project);
    preparation->failed |= calls_note(&gcp->cloud, "projects.testIamPermissions", 1);
    return gcp_send(&gcp->client, preparation->call, &request, 1, reply);
}

static int32_t refuse_missing(struct preparation *preparation, json_object *permissions, json_object *granted)
{
    struct buffer missing = plugin_buffer(preparation->call);
    const char *project = gcp_preparing(preparation)->project, *purpose = NULL;
    json_each_member(permissions, permission, use) {
        if (json_has_string(granted, permission))
            continue;
        buffer_printf(&missing, "%s%s", purpose ? "," : "", permission);
        purpose = purpose ? purpose : json_object_get_string(use);
    }
    if (!purpose)
        return MEMORIES_OK;
    const char *names = buffer_text(&missing);
    if (!names)
        return plugin_no_memory(preparation->call);
    const char *hint = plugin_format(
        preparation->call,
        "add the permissions to your role: gcloud iam roles update memories --project=%s --add-permissions=%s%s",
        project, names,
        preparation->earlier ? "" : "; or deploy without data disks: `hardware: {storage: {keep_data: false}}`");
    return plugin_fail(preparation->call, MEMORIES_DENIED, "permissions", hint,
                       "%s needs permissions that the credentials lack in the project %s: %s", purpose, project, names);
}

/* A role that may list disks is taken to be a recent one if that spares a new deployment a round of requests, or if
 * Resource Manager does not answer. Should it lack another permission, Google's refusal names that. */
int32_t permissions_check(struct preparation *preparation)
{
    AUTO_JSON json_object *permissions = json_object_new_object();
    struct needs needs = { .permissions = permissions, .failed = !permissions };
    array_each(preparation->demands, preparation->count, demand)
        add_node(&needs, demand, json_get(json_get(preparation->choices, "nodes"), demand->name));
    if (needs.failed)
        return plugin_no_memory(preparation->call);
    bool needs_any = json_object_object_length(permissions) > 0;
    if (!needs_any && !needs.may_change_speed)
        return MEMORIES_OK;
    struct question listing;
    ask_for_disks(preparation, &listing);
    int32_t code = preparation_ask(preparation, &listing, 1);
    bool may_list = listing.reason != REASON_PERMISSION;
    if (!code && !may_list && needs.may_change_speed) {
        preparation_note(preparation, "permissions",
                         "the disks keep their current performance settings: changing them requires the permissions "
                         "compute.disks.get, .list and .update");
        preparation_stress_note(preparation);
    }
    if (code || !needs_any || (may_list && !preparation->earlier))
        return code;
    AUTO_REPLY struct rest_reply reply = { 0 };
    code = ask_granted(preparation, permissions, &reply);
    if (code || (reply.error.code && may_list))
        return code;
    return refuse_missing(preparation, permissions, json_get_array(reply.document, "permissions"));
}

/* Only permissions in the deployment's project count: a subnet or a service account may be granted by itself. */
int32_t permissions_check_creation(struct preparation *preparation, json_object *inputs)
{
    AUTO_JSON json_object *permissions = json_object_new_object();
    struct needs needs = { .permissions = permissions, .failed = !permissions };
    NEED(&needs, "a new instance", "compute.disks.create", "compute.instances.create", "compute.instances.setLabels",
         "compute.instances.setMetadata", "compute.instances.setTags");
    if (json_get(inputs, "data_disk"))
        NEED(&needs, "a new instance", "compute.disks.use");
    if (needs.failed)
        return plugin_no_memory(preparation->call);

    AUTO_REPLY struct rest_reply reply = { 0 };
    int32_t code = ask_granted(preparation, permissions, &reply);
    if (code || reply.error.code)
        return code;
    return refuse_missing(preparation, permissions, json_get_array(reply.document, "permissions"));
}
