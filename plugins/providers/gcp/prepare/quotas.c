/* quotas.c - whether the project may have so much, in the region and in all */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/providers/gcp/lower/lower.h"
#include "plugins/providers/gcp/prepare/prepare.h"
#include "sdk/kit/plugin.h"

#define QUOTAS_PAGE "https://console.cloud.google.com/iam-admin/quotas"

/* Quotas of the whole project. It also tells STATIC_ADDRESSES and IN_USE_ADDRESSES, but means global addresses. */
#define ALL_PROCESSORS "CPUS_ALL_REGIONS"
#define ALL_GPUS "GPUS_ALL_REGIONS"
static const struct {
    const char *type, *metric;
} network_quotas[] = {
    { "gcp.network", "NETWORKS" },
    { "gcp.subnetwork", "SUBNETWORKS" },
    { "gcp.router", "ROUTERS" },
    { "gcp.firewall", "FIREWALLS" },
};

/* {metric: how much} */
struct needs {
    json_object *regional, *global;
};

/* ---- What is needed ---- */

/* Most series have a quota of their own ("N2_CPUS"). A region does not tell those of the newest. */
static const char *processor_quota(struct preparation *preparation, const char *type)
{
    char metric[32] = "";
    size_t length = strcspn(type, "-");
    for (size_t i = 0; i < length && i < sizeof metric - sizeof "_CPUS"; i++)
        metric[i] = type[i] >= 'a' && type[i] <= 'z' ? (char)(type[i] - 'a' + 'A') : type[i];
    const char *own = plugin_format(preparation->call, "%s_CPUS", metric);
    return own && !series_shares_quota(type) ? own : "CPUS";
}

static void add(struct preparation *preparation, json_object *needed, const char *metric, double count)
{
    double known = json_get_double(needed, metric);
    preparation->failed |= json_set_new(needed, metric, json_object_new_double(known + count));
}

/* Of a disk that exists, what it grows by. */
static void add_disks(struct preparation *preparation, json_object *needed, const struct demand *demand)
{
    json_object *present = json_get(demand->earlier, "disks");
    const char *usual = json_get_string(demand->earlier, "disk_type");
    AUTO_JSON json_object *disks = gcp_disks_for(demand, usual ? usual : series_usual_disk(demand->chosen_type));
    preparation->failed |= !disks;
    if (demand->earlier && !present)
        return;
    json_each_member(disks, role, disk) {
        const char *type = json_get_string(disk, "type");
        int64_t more_gb = json_get_int(disk, "size", 0) - json_get_int(json_get(present, role), "size", 0);
        if (more_gb > 0 && !strncmp(type, "pd-", strlen("pd-")))
            add(preparation, needed, !strcmp(type, "pd-standard") ? "DISKS_TOTAL_GB" : "SSD_TOTAL_GB", (double)more_gb);
    }
}

/* A node that exists may need one too: network.static_ips can be turned on later. */
static bool needs_new_address(struct preparation *preparation, const struct demand *demand)
{
    const char *key = network_address_key(preparation, demand);
    return key && !json_get(demand->earlier, "access_resource") &&
           !json_get(json_get_object(preparation->earlier, "reserved"), key);
}

/* sign: 1 for a machine that comes, -1 for one that goes. */
static void add_machine(struct preparation *preparation, const struct needs *needs, const char *name, double sign)
{
    json_object *type = machine_find_type(preparation, name), *built_in = json_get_array(type, "accelerators");
    double processors = sign * json_get_double(type, "guestCpus");
    add(preparation, needs->regional, processor_quota(preparation, name), processors);
    add(preparation, needs->global, ALL_PROCESSORS, processors);
    json_each(built_in, accelerator)
        add(preparation, needs->global, ALL_GPUS, sign * (double)json_get_int(accelerator, "guestAcceleratorCount", 0));
}

/* The difference counts. The way back is always open: a refused resize may have left the node with either type. */
static void add_resize(struct preparation *preparation, const struct needs *needs, const struct demand *demand)
{
    const char *from = json_get_string(demand->earlier, "machine_type"), *to = demand->chosen_type;
    if (!from || !strcmp(from, to) || json_says(demand->earlier, "former_type", to))
        return;
    add_machine(preparation, needs, to, 1);
    add_machine(preparation, needs, from, -1);
}

static void add_gpus(struct preparation *preparation, const struct needs *needs, const struct gpu *gpu, int64_t count)
{
    if (!gpu)
        return;
    add(preparation, needs->regional, gpu->quota, (double)count);
    add(preparation, needs->global, ALL_GPUS, (double)count);
}

/* Those that are to be attached, less those that are. A node that was found without a record does not tell its own. */
static void add_attached_gpus(struct preparation *preparation, const struct needs *needs, const struct demand *demand)
{
    json_object *present = json_at(json_get(demand->earlier, "accelerators"), 0);
    int64_t count = 0;
    const struct gpu *gpu = gpu_to_attach(demand->chosen_type, json_get_object(demand->hardware, "gpu"), &count);
    if (json_get(demand->earlier, "present"))
        return;
    add_gpus(preparation, needs, gpu, count);
    add_gpus(preparation, needs, gpu_find(json_get_string(present, "type")), -json_get_int(present, "count", 0));
}

static void add_new_node(struct preparation *preparation, const struct needs *needs, const struct demand *demand)
{
    add(preparation, needs->regional, "INSTANCES", 1);
    add_machine(preparation, needs, demand->chosen_type, 1);
    if (json_get_bool(demand->node, "public_ip", false))
        add(preparation, needs->regional, "IN_USE_ADDRESSES", 1);
}

static void add_network(struct preparation *preparation, json_object *needed)
{
    AUTO_JSON json_object *resources =
        gcp_network_resources(preparation->call, preparation->spec, preparation->choices);
    preparation->failed |= !resources;
    json_each(resources, resource)
        for (size_t k = 0; k < ARRAY_COUNT(network_quotas); k++)
            if (text_equals(json_get_string(resource, "type"), network_quotas[k].type))
                add(preparation, needed, network_quotas[k].metric, 1);
}

/* Of a new one. Google enforces the quotas for later ports and groups itself. */
static void add_balancer(struct preparation *preparation, json_object *needed)
{
    json_object *ports = json_get_array(json_get_object(preparation->spec, "load_balancer"), "ports");
    json_object *groups = json_get_array(json_get_object(preparation->choices, "load_balancer"), "groups");
    add(preparation, needed, "NETWORK_ENDPOINT_GROUPS", (double)json_count(groups));
    if (balancers_is_internal(preparation)) {
        add(preparation, needed, "REGIONAL_INTERNAL_LB_BACKEND_SERVICES", 1);
        return;
    }
    add(preparation, needed, "REGIONAL_EXTERNAL_NETWORK_LB_BACKEND_SERVICES", 1);
    add(preparation, needed, "EXTERNAL_NETWORK_LB_FORWARDING_RULES", (double)json_count(ports));
    add(preparation, needed, "STATIC_ADDRESSES", 1);
    add(preparation, needed, "IN_USE_ADDRESSES", 1);
}

static void add_all(struct preparation *preparation, const struct needs *needs)
{
    if (!preparation->earlier)
        add_network(preparation, needs->global);
    if (json_get(preparation->choices, "load_balancer") && !json_get(preparation->earlier, "load_balancer"))
        add_balancer(preparation, needs->regional);
    array_each_while(preparation->demands, preparation->count, demand, !preparation->failed) {
        if (needs_new_address(preparation, demand))
            add(preparation, needs->regional, "STATIC_ADDRESSES", 1);
        add_disks(preparation, needs->regional, demand);
        add_attached_gpus(preparation, needs, demand);
        if (demand->earlier)
            add_resize(preparation, needs, demand);
        else
            add_new_node(preparation, needs, demand);
    }
}

/* ---- What is left ---- */

static json_object *find_quota(json_object *owner, const char *metric)
{
    return json_find(json_get(owner, "quotas"), "metric", metric);
}

static const char *remedy_for(const char *metric, bool is_used)
{
    if (!strcmp(metric, "STATIC_ADDRESSES"))
        return is_used ? "remove network.static_ips, release unused addresses (gcloud compute addresses list), or "
                       : "remove network.static_ips, or ";
    if (!is_used)
        return "";
    return !strcmp(metric, "NETWORKS") ? "set vpc_network to an existing network, delete a network, or "
                                       : "delete unused resources, or ";
}

struct shortage {
    json_object *quota; /* borrowed; NULL: all suffice */
    const char *place;
    double needed;
};

/* owner: the region or the project, as Google tells it. */
static struct shortage shortage_in(json_object *needed, json_object *owner, const char *place)
{
    json_each_member(needed, metric, value) {
        json_object *quota = find_quota(owner, metric);
        double count = json_object_get_double(value), limit = json_get_double(quota, "limit");
        if (quota && limit >= 0 && count > 0 && json_get_double(quota, "usage") + count > limit)
            return (struct shortage){ quota, place, count };
    }
    return (struct shortage){ 0 };
}

static struct shortage find_shortage(struct preparation *preparation)
{
    const struct gcp_preparation *own = gcp_preparing(preparation);
    AUTO_JSON json_object *regional = json_object_new_object(), *global = json_object_new_object();
    preparation->failed |= !regional || !global;
    add_all(preparation, &(struct needs){ regional, global });
    if (preparation->failed)
        return (struct shortage){ 0 };
    struct shortage shortage = shortage_in(regional, own->region, preparation->region);
    return shortage.quota ? shortage : shortage_in(global, own->totals, "all regions together");
}

static bool fits(struct preparation *preparation)
{
    return !find_shortage(preparation).quota && !preparation->failed;
}

static int32_t refuse(struct preparation *preparation, const struct shortage *shortage)
{
    const char *project = gcp_preparing(preparation)->project;
    const char *metric = json_get_string(shortage->quota, "metric");
    const char *otherwise = plugin_format(preparation->call, "%srequest a quota increase: " QUOTAS_PAGE "?project=%s",
                                          remedy_for(metric, json_get_double(shortage->quota, "usage") > 0), project);
    const char *hint;
    int32_t code =
        quota_hint(preparation, fits, strstr(metric, "CPUS") ? machines_find_smaller : NULL, otherwise, &hint);
    if (code)
        return code;
    return plugin_fail(preparation->call, MEMORIES_QUOTA, "quota", hint,
                       "according to its quota, the project %s may have %.0f %s in %s, %.0f are in use, and the "
                       "nodes need %.0f more",
                       project, json_get_double(shortage->quota, "limit"), metric, shortage->place,
                       json_get_double(shortage->quota, "usage"), shortage->needed);
}

/* Only if a node is new, or may get another type. */
size_t quotas_ask_ahead(struct preparation *preparation, struct question *questions)
{
    bool may_grow = false;
    array_each_while(preparation->demands, preparation->count, demand, !may_grow)
        may_grow = !demand->type || !text_equals(json_get_string(demand->earlier, "machine_type"), demand->type);
    if (!may_grow)
        return 0;
    questions[0] = (struct question){ .action = "projects.get" };
    questions[0].path = plugin_format(preparation->call, "projects/%s", gcp_preparing(preparation)->project);
    return 1;
}

/* Without an answer the deployment goes on: nothing else needs the permission, and Google enforces its quotas itself.
 */
static int32_t ask_totals(struct preparation *preparation)
{
    struct question question;
    if (!quotas_ask_ahead(preparation, &question))
        return MEMORIES_OK;
    int32_t code = preparation_ask(preparation, &question, 1);
    gcp_preparing(preparation)->totals = question.answer;
    return code;
}

int32_t quotas_check(struct preparation *preparation)
{
    int32_t code = ask_totals(preparation);
    if (code)
        return code;
    struct shortage shortage = find_shortage(preparation);
    return shortage.quota ? refuse(preparation, &shortage) : MEMORIES_OK;
}

/* ---- For doctor ---- */

static void narrow(struct quota_room *room, const struct rest_reply *owner, const char *metric, double per_node)
{
    json_object *quota = find_quota(owner->document, metric);
    if (quota)
        quota_room_narrow(room, metric, json_get_double(quota, "limit"), json_get_double(quota, "usage"), per_node);
}

int32_t quotas_examine(struct doctor *doctor, struct gcp_client *client, const char *project, const char *region)
{
    struct memories_call *call = doctor->call;
    const struct rest_request requests[] = {
        { .method = "GET", .path = plugin_format(call, "projects/%s/regions/%s", project, region) },
        { .method = "GET", .path = plugin_format(call, "projects/%s", project) },
    };
    struct rest_reply replies[ARRAY_COUNT(requests)];
    int32_t code = gcp_send(client, call, requests, ARRAY_COUNT(requests), replies);
    if (!code && replies[0].reason == REASON_NOT_FOUND && replies[1].reason != REASON_NOT_FOUND) {
        doctor_refuse_region(doctor, "Google Cloud", region, REGION_HINT);
    } else if (!code && replies[0].error.code) {
        doctor_add_error(doctor, "quota", "warning", &replies[0].error, NULL);
    } else if (!code) {
        struct quota_room room = { 0 };
        narrow(&room, &replies[0], "CPUS", DEFAULT_NODE_VCPUS);
        narrow(&room, &replies[0], "INSTANCES", 1);
        narrow(&room, &replies[0], "IN_USE_ADDRESSES", 1);
        narrow(&room, &replies[0], "SSD_TOTAL_GB", 2.0 * (double)gcp_disks.root_gb); /* and a data disk like it */
        narrow(&room, &replies[1], ALL_PROCESSORS, DEFAULT_NODE_VCPUS);
        doctor_add_quota(doctor, &room, region, QUOTAS_PAGE);
    }
    rest_replies_clear(replies, ARRAY_COUNT(replies));
    return code;
}
