/* access.c - what a project lets us do: services that are off, permissions that are missing; see inspect.h */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/gcp/inspect/inspect.h"

/* docs/providers/gcp-role.json, a custom role as gcloud takes it */
extern const char gcp_role[];

#define STATIC_AREA "static addresses"
#define BALANCER_AREA "a load balancer"
#define DISK_AREA "data disks"
#define GPU_AREA "changes of GPUs"
#define CUSTOM_AREA "custom machine types"
#define IMAGE_AREA "images"
#define QUOTAS_AREA "quotas"
#define CONSOLE_AREA "consoles"
#define REPAIR_AREA "repairs"
#define BILLED_AREA "a quota project"

/* Permissions that few deployments need are in areas of their own, so that their lack is no failure. A name that ends
 * with a dot stands for all that begin with it. */
static const struct {
    const char *name, *area;
} optional_permissions[] = {
    { "compute.addresses.create", STATIC_AREA },
    { "compute.addresses.delete", STATIC_AREA },
    { "compute.addresses.get", STATIC_AREA },
    { "compute.addresses.use", STATIC_AREA },
    { "compute.instances.addAccessConfig", STATIC_AREA },
    { "compute.instances.deleteAccessConfig", STATIC_AREA },
    { "compute.addresses.createInternal", BALANCER_AREA },
    { "compute.addresses.deleteInternal", BALANCER_AREA },
    { "compute.addresses.useInternal", BALANCER_AREA },
    { "compute.backendServices.", BALANCER_AREA },
    { "compute.forwardingRules.", BALANCER_AREA },
    { "compute.healthChecks.", BALANCER_AREA },
    { "compute.instances.use", BALANCER_AREA },
    { "compute.networkEndpointGroups.", BALANCER_AREA },
    { "compute.networks.use", BALANCER_AREA },
    { "compute.regionBackendServices.", BALANCER_AREA },
    { "compute.regionHealthChecks.", BALANCER_AREA },
    { "compute.disks.get", DISK_AREA },
    { "compute.disks.list", DISK_AREA },
    { "compute.disks.resize", DISK_AREA },
    { "compute.disks.update", DISK_AREA },
    { "compute.disks.use", DISK_AREA },
    { "compute.instances.setMachineResources", GPU_AREA },
    { "compute.instances.setScheduling", GPU_AREA },
    { "compute.instances.update", GPU_AREA },
    { "compute.instances.updateShieldedInstanceConfig", GPU_AREA },
    { "compute.instances.attachDisk", REPAIR_AREA },
    { "compute.instances.resume", REPAIR_AREA },
    { "compute.machineTypes.get", CUSTOM_AREA },
    { "compute.images.get", IMAGE_AREA },
    { "compute.images.getFromFamily", IMAGE_AREA },
    { "compute.images.useReadOnly", IMAGE_AREA },
    { "compute.projects.get", QUOTAS_AREA },
    { "compute.instances.getSerialPortOutput", CONSOLE_AREA },
    { "serviceusage.services.use", BILLED_AREA },
};

/* A service, and the permissions that begin with its name. */
static const struct area {
    const char *name;
    const char *use;    /* what is missing without it */
    const char *status; /* of a check that fails: nothing can be deployed without compute */
    const char *role;   /* of Google's own, with all of its permissions; for the end of a command */
    bool is_service;    /* that has to be switched on */
} areas[] = {
    { "compute", "deployments", "failed", "roles/compute.admin", true },
    { "monitoring", "metrics and alerts", "warning", "roles/monitoring.editor", true },
    { "logging", "logs", "warning", "roles/logging.admin", true },
    { "iam", "service accounts for nodes", "warning",
      "roles/iam.serviceAccountAdmin, and likewise with roles/iam.serviceAccountUser", true },
    { "resourcemanager", "roles for the nodes' service accounts", "warning", "roles/resourcemanager.projectIamAdmin",
      true },
    { "serviceusage", "check of enabled APIs", "warning", "roles/serviceusage.serviceUsageViewer", false },
    { STATIC_AREA, "network.static_ips", "warning", "roles/compute.admin", false },
    { BALANCER_AREA, "network.load_balancer", "warning", "roles/compute.admin", false },
    { DISK_AREA, "creating deployments with separate data disks, and making disks larger or faster", "warning",
      "roles/compute.admin", false },
    { GPU_AREA, "changing the GPUs of an existing node", "warning", "roles/compute.admin", false },
    { CUSTOM_AREA, "types such as n2-custom-4-8192", "warning", "roles/compute.admin", false },
    { IMAGE_AREA, "the project's own images", "warning", "roles/compute.imageUser", false },
    { QUOTAS_AREA, "checking the project-wide quotas", "warning", "roles/compute.viewer", false },
    { CONSOLE_AREA, "reading the console output of a node that fails to start", "warning", "roles/compute.viewer",
      false },
    { REPAIR_AREA, "repair of a node that was suspended, or whose data disk was detached", "warning",
      "roles/compute.admin", false },
    { BILLED_AREA, "using credentials that name this project as their quota project", "warning",
      "roles/serviceusage.serviceUsageConsumer", false },
};
#define AREAS ARRAY_COUNT(areas)

struct access {
    struct doctor *doctor;
    const char *project, *principal;
    json_object *permissions; /* of the role; borrowed from it */
};

/* What could not be asked. Which permissions are missing is said here, so that no hint sends people to this look. */
static void add_error(struct doctor *doctor, const char *name, const char *status, const struct rest_reply *reply)
{
    const struct memories_error_detail *error = &reply->error;
    doctor_add_error(doctor, name, status, error, reply->reason == REASON_PERMISSION ? NULL : error->hint);
}

/* ---- Services ---- */

static const char *service_of(const struct area *area)
{
    return !strcmp(area->name, "resourcemanager") ? "cloudresourcemanager" : area->name;
}

/* If Google does not report the state of one service, it will not for the others either. */
static bool check_service(const struct access *access, const struct area *area, const struct rest_reply *reply)
{
    struct memories_call *call = access->doctor->call;
    const char *state = json_get_string(reply->document, "state");
    const char *name = plugin_format(call, "service %s", service_of(area));
    if (!state) {
        add_error(access->doctor, "services", "warning", reply);
        return false;
    }
    if (!strcmp(state, "ENABLED"))
        doctor_add(access->doctor, name, "ok", "on", NULL);
    else
        doctor_add(access->doctor, name, area->status,
                   plugin_format(call, "disabled in the project %s; required for: %s", access->project, area->use),
                   plugin_format(call,
                                 "enable the API, and wait a few minutes: gcloud services enable %s.googleapis.com "
                                 "--project=%s",
                                 service_of(area), access->project));
    return true;
}

/* ---- Permissions ---- */

static bool stands_for(const char *name, const char *permission)
{
    size_t length = strlen(name);
    return !strncmp(permission, name, length) && (name[length - 1] == '.' || !permission[length]);
}

static bool is_of(const char *permission, const struct area *area)
{
    for (size_t i = 0; i < ARRAY_COUNT(optional_permissions); i++)
        if (stands_for(optional_permissions[i].name, permission))
            return !strcmp(area->name, optional_permissions[i].area);
    size_t length = strlen(area->name);
    return !strncmp(permission, area->name, length) && permission[length] == '.';
}

static const char *hint_of(const struct access *access, const struct area *area)
{
    const char *who = access->principal ? access->principal : "E-MAIL";
    bool is_service_account = strstr(who, ".gserviceaccount.com");
    return plugin_format(access->doctor->call,
                         "to grant a role with these permissions, run: gcloud projects add-iam-policy-binding %s "
                         "--member=%s:%s --role=%s",
                         access->project, is_service_account ? "serviceAccount" : "user", who, area->role);
}

static void check_permissions(const struct access *access, const struct area *area, json_object *granted)
{
    struct memories_call *call = access->doctor->call;
    struct doctor_rights rights = { .missing = plugin_buffer(call) };
    json_each_string(access->permissions, permission)
        if (is_of(permission, area))
            doctor_note_right(&rights, permission, json_has_string(granted, permission));
    doctor_add_rights(access->doctor, &rights, plugin_format(call, "permissions for %s", area->name), area->status,
                      area->use, hint_of(access, area));
}

/* ---- Both ---- */

static void read_replies(const struct access *access, const struct rest_reply replies[AREAS + 1])
{
    const struct rest_reply *permissions = &replies[0];
    bool is_told = true;
    for (size_t i = 0; is_told && i < AREAS; i++)
        is_told = !areas[i].is_service || check_service(access, &areas[i], &replies[i + 1]);
    if (permissions->error.code) { /* a project that is not ours, or is not there; else it may be so for all we know */
        bool is_refused = permissions->reason == REASON_PERMISSION || permissions->status == 404;
        add_error(access->doctor, "permissions", is_refused ? "failed" : "warning", permissions);
        return;
    }
    for (size_t i = 0; i < AREAS; i++)
        check_permissions(access, &areas[i], json_get_array(permissions->document, "permissions"));
}

int32_t gcp_check_access(struct doctor *doctor, struct gcp_client *client, const char *project, const char *principal)
{
    struct memories_call *call = doctor->call;
    AUTO_JSON json_object *role = json_tokener_parse(gcp_role), *body = json_object_new_object();
    const struct access access = { doctor, project, principal, json_get_array(role, "includedPermissions") };
    struct rest_request requests[AREAS + 1] = { { .service = GCP_RESOURCES, .method = "POST", .body = body } };
    struct rest_reply replies[AREAS + 1];
    size_t count = 1;
    if (!access.permissions || json_set(body, "permissions", json_ref(access.permissions)))
        return plugin_no_memory(call);
    requests[0].path = plugin_format(call, "projects/%s:testIamPermissions", project);
    for (size_t i = 0; i < AREAS && areas[i].is_service; i++)
        requests[count++] = (struct rest_request){
            .service = GCP_USAGE,
            .method = "GET",
            .path = plugin_format(call, "projects/%s/services/%s.googleapis.com", project, service_of(&areas[i])),
        };
    int32_t code = gcp_send(client, call, requests, count, replies);
    if (!code)
        read_replies(&access, replies);
    rest_replies_clear(replies, count);
    return code;
}
