/* quotas.c - whether the subscription may have the new nodes, and whether existing ones can get their sizes */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/providers/azure/kinds/kinds.h"
#include "plugins/providers/azure/prepare/prepare.h"
#include "sdk/kit/plugin.h"

#define QUOTAS_PAGE "https://portal.azure.com, Quotas"

static const char *const address_quotas[] = { "PublicIPAddresses", "StandardSkuPublicIpAddresses",
                                              "IPv4StandardSkuPublicIpAddresses" };

static json_object *find_usage(json_object *usages, const char *name)
{
    json_each(usages, usage)
        if (is_same_id(json_get_string(json_get_object(usage, "name"), "value"), name))
            return usage;
    return NULL;
}

static bool is_exceeded(json_object *usage, double count)
{
    return usage && count > 0 && json_get_double(usage, "currentValue") + count > json_get_double(usage, "limit");
}

bool quota_has_room(const struct preparation *preparation, json_object *size, size_t count)
{
    json_object *usage = find_usage(azure_preparing(preparation)->usages, json_get_string(size, "family"));
    return !is_exceeded(usage, size_number(size, "vCPUs") * (double)count);
}

/* ---- Machines ---- */

static int add(json_object *needed, const char *name, double count)
{
    return name ? json_set_new(needed, name, json_object_new_double(json_get_double(needed, name) + count)) : 0;
}

/* There are quotas of processors for the region, and for each family of sizes. */
static int add_machines(json_object *needed, json_object *size, double count)
{
    double cores = count * size_number(size, "vCPUs");
    return add(needed, "cores", cores) | add(needed, "virtualMachines", count) |
           add(needed, json_get_string(size, "family"), cores);
}

static bool is_resized(const struct demand *demand)
{
    return demand->earlier && !is_same_id(json_get_string(demand->earlier, "vm_size"), demand->chosen_type);
}

/* The properties of a node's machine; NULL: Azure has listed none. */
static json_object *machine_of(struct preparation *preparation, const struct demand *demand)
{
    json_object *machines = azure_preparing(preparation)->machines;
    const char *name = azure_machine_name(preparation->call, preparation->cloud->deployment, demand->name);
    preparation->failed |= !name;
    return json_get_object(id_find(machines, "name", name), "properties");
}

/* The controller of a resized machine's disks, if its new size does not have it; else NULL. */
static const char *missing_controller(struct preparation *preparation, const struct demand *demand)
{
    json_object *seen = is_resized(demand) ? machine_of(preparation, demand) : NULL;
    if (!seen || !text_equals(json_get_string(demand->earlier, "architecture"), demand->architecture))
        return NULL;
    const char *has = json_get_string(json_get_object(seen, "storageProfile"), "diskControllerType");
    const char *takes = size_capability(size_find(preparation, demand->chosen_type), "DiskControllerTypes");
    has = has ? has : "SCSI";
    return strcasestr(takes ? takes : "SCSI", has) ? NULL : has;
}

static int32_t check_resize(struct preparation *preparation, const struct demand *demand)
{
    struct azure_preparation *own = azure_preparing(preparation);
    if (!own->machines) {
        struct question question;
        int32_t code = preparation_list(preparation, &kind_machine, "virtualMachines.list", &question);
        own->machines = question.answer ? question.answer : preparation_keep(preparation, json_object_new_array());
        if (code)
            return code;
    }
    const char *controller = missing_controller(preparation, demand);
    if (!controller)
        return MEMORIES_OK;
    return plugin_fail(preparation->call, MEMORIES_INVALID, preparation_where(preparation, demand),
                       "choose a vm_size of the same generation as the node's current size, or create a new "
                       "deployment",
                       "the node's disks use the disk controller type %s, which the VM size %s does not support",
                       controller, demand->chosen_type);
}

/* A resize counts from the size that the machine has: after a refusal that is not the one that was chosen last. */
static void add_node(struct preparation *preparation, const struct demand *demand, json_object *needed)
{
    if (!demand->earlier || is_resized(demand))
        preparation->failed |= add_machines(needed, size_find(preparation, demand->chosen_type), 1);
    if (!is_resized(demand))
        return;
    json_object *hardware = json_get_object(machine_of(preparation, demand), "hardwareProfile");
    json_object *before = size_find(preparation, json_get_string(hardware, "vmSize"));
    if (before)
        preparation->failed |= add_machines(needed, before, -1);
}

/* ---- Disks ---- */

/* The quota of a type is named after it: PremiumDiskCount is that of Premium_LRS. */
static void add_disk(struct preparation *preparation, json_object *disk, json_object *needed)
{
    const char *type = json_get_string(disk, "type");
    const char *name = type ? plugin_format(preparation->call, "%.*sDiskCount", (int)strcspn(type, "_"), type) : NULL;
    preparation->failed |= (type && !name) || add(needed, name, 1);
}

static void add_new_disks(struct preparation *preparation, const struct demand *demand, json_object *needed)
{
    if (demand->earlier)
        return;
    AUTO_JSON json_object *disks = disks_of(&azure_disks, demand->node, 1);
    json_object *root = json_get_object(disks, "root"), *data = json_get_object(disks, "data");
    preparation->failed |= !disks;
    add_disk(preparation, root, needed);
    add_disk(preparation, data || !demand->has_data_disk ? data : root, needed);
}

/* ---- Public addresses ---- */

/* Whether a first deployment creates a NAT gateway (lower/network.c). */
static bool creates_nat(const struct preparation *preparation)
{
    if (preparation->earlier || json_get(preparation->cloud->config, "subnet_id"))
        return false;
    array_each(preparation->demands, preparation->count, demand)
        if (!json_get_bool(demand->node, "public_ip", false))
            return json_get_bool(json_get_object(preparation->spec, "network"), "nat", false);
    return false;
}

static size_t count_new_addresses(const struct preparation *preparation)
{
    size_t count = (size_t)creates_nat(preparation) + balancer_needs_new_address(preparation);
    array_each(preparation->demands, preparation->count, demand)
        count += !demand->earlier && json_get_bool(demand->node, "public_ip", false);
    return count;
}

static const char *network_usages_path(struct memories_call *call, const char *subscription, const char *region)
{
    const char *path =
        plugin_format(call, "/subscriptions/%s/providers/Microsoft.Network/locations/%s/usages", subscription, region);
    return kind_path(call, &kind_address, path, NULL);
}

size_t quotas_ask_ahead(struct preparation *preparation, struct question *questions)
{
    if (!count_new_addresses(preparation))
        return 0;
    *questions = (struct question){ .action = "usages.list", .member = "value" };
    questions->path =
        network_usages_path(preparation->call, azure_preparing(preparation)->subscription, preparation->region);
    return 1;
}

/* Without an answer nothing is checked: the role of an earlier release may not ask. */
static int32_t ask_network_usages(struct preparation *preparation)
{
    struct question question;
    if (!quotas_ask_ahead(preparation, &question))
        return MEMORIES_OK;
    int32_t code = preparation_ask(preparation, &question, 1);
    azure_preparing(preparation)->network_usages = question.answer;
    return code;
}

/* ---- All quotas ---- */

struct shortage {
    json_object *usage; /* borrowed; NULL: all suffice */
    double needed;
};

static struct shortage find_shortage(struct preparation *preparation)
{
    const struct azure_preparation *own = azure_preparing(preparation);
    AUTO_JSON json_object *needed = json_object_new_object();
    array_each(preparation->demands, preparation->count, demand) {
        add_node(preparation, demand, needed);
        add_new_disks(preparation, demand, needed);
    }
    for (size_t i = 0; i < ARRAY_COUNT(address_quotas); i++)
        preparation->failed |= add(needed, address_quotas[i], (double)count_new_addresses(preparation));
    if (preparation->failed)
        return (struct shortage){ 0 };
    json_each_member(needed, name, value) {
        json_object *usage = find_usage(own->usages, name);
        struct shortage shortage = { usage ? usage : find_usage(own->network_usages, name),
                                     json_object_get_double(value) };
        if (is_exceeded(shortage.usage, shortage.needed))
            return shortage;
    }
    return (struct shortage){ 0 };
}

static bool fits(struct preparation *preparation)
{
    array_each(preparation->demands, preparation->count, demand)
        if (missing_controller(preparation, demand))
            return false;
    return !find_shortage(preparation).usage && !preparation->failed;
}

static int32_t find_size(struct preparation *preparation, quota_test *test, const char **size)
{
    *size = size_within_quotas(preparation, test);
    return MEMORIES_OK;
}

int32_t quotas_check(struct preparation *preparation)
{
    int32_t code = ask_network_usages(preparation);
    array_each_while(preparation->demands, preparation->count, demand, !code)
        if (is_resized(demand))
            code = check_resize(preparation, demand);
    if (code)
        return code;
    struct shortage shortage = find_shortage(preparation);
    if (!shortage.usage)
        return MEMORIES_OK;
    const char *otherwise =
        plugin_format(preparation->call, "%srequest a quota increase: " QUOTAS_PAGE,
                      json_get_double(shortage.usage, "currentValue") > 0 ? "delete unused resources, or " : "");
    const char *hint;
    code = quota_hint(preparation, fits, find_size, otherwise, &hint);
    if (code)
        return code;
    return plugin_fail(preparation->call, MEMORIES_QUOTA, "quota", hint,
                       "the subscription's quota allows %.0f %s in %s; %.0f are in use, and the nodes need %.0f more",
                       json_get_double(shortage.usage, "limit"),
                       json_get_string(json_get_object(shortage.usage, "name"), "value"), preparation->region,
                       json_get_double(shortage.usage, "currentValue"), shortage.needed);
}

/* ---- For doctor ---- */

static void narrow(struct quota_room *room, json_object *usages, const char *name, double per_node)
{
    json_object *usage = find_usage(usages, name);
    if (usage)
        quota_room_narrow(room, name, json_get_double(usage, "limit"), json_get_double(usage, "currentValue"),
                          per_node);
}

/* Of the default size that has the most. */
static struct quota_room default_room(json_object *sizes, json_object *usages, json_object *network_usages)
{
    struct quota_room most = { 0 };
    json_each(sizes, size) {
        struct quota_room room = { 0 };
        if (!size_is_default(size))
            continue;
        narrow(&room, usages, "cores", DEFAULT_NODE_VCPUS);
        narrow(&room, usages, json_get_string(size, "family"), DEFAULT_NODE_VCPUS);
        narrow(&room, usages, "virtualMachines", 1);
        for (size_t k = 0; k < ARRAY_COUNT(address_quotas); k++)
            narrow(&room, network_usages, address_quotas[k], 1);
        if (!most.name || room.nodes > most.nodes)
            most = room;
    }
    return most;
}

/* The cause of an error begins with its name. */
static bool is_region_unknown(const struct rest_list *list)
{
    return text_begins_with(list->error.cause, "NoRegisteredProviderFound") ||
           text_begins_with(list->error.cause, "LocationNotAvailableForResourceType");
}

int32_t quotas_examine(struct doctor *doctor, struct azure_client *client, const char *subscription, const char *region)
{
    struct memories_call *call = doctor->call;
    struct rest_list lists[] = { azure_list_at(sizes_path(call, subscription, region)),
                                 azure_list_at(usages_path(call, subscription, region)),
                                 azure_list_at(network_usages_path(call, subscription, region)) };
    int32_t code = azure_collect(client, call, lists, ARRAY_COUNT(lists));
    const struct memories_error_detail *error = lists[0].error.code ? &lists[0].error : &lists[1].error;
    if (!code && is_region_unknown(&lists[1])) {
        doctor_refuse_region(doctor, "Azure", region,
                             "choose a region from the output of: az account list-locations --query [].name");
    } else if (!code && error->code) {
        doctor_add_error(doctor, "quota", "warning", error, NULL);
    } else if (!code) {
        struct quota_room room = default_room(lists[0].items, lists[1].items, lists[2].items);
        doctor_add_quota(doctor, &room, region, QUOTAS_PAGE);
    }
    rest_lists_clear(lists, ARRAY_COUNT(lists));
    return code;
}
