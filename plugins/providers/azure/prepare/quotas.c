/* quotas.c - whether the subscription may have the new nodes, and whether existing ones can get their sizes */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/common/plugin.h"
#include "plugins/providers/azure/kinds/kinds.h"
#include "plugins/providers/azure/prepare/prepare.h"

static json_object *find_usage(json_object *usages, const char *name)
{
    for (size_t i = 0; i < json_count(usages); i++)
        if (is_same_id(json_get_string(json_get_object(json_at(usages, i), "name"), "value"), name))
            return json_at(usages, i);
    return NULL;
}

static double amount(json_object *object, const char *name)
{
    return json_object_get_double(json_get(object, name));
}

static bool is_exceeded(json_object *usage, double count)
{
    return usage && count > 0 && amount(usage, "currentValue") + count > amount(usage, "limit");
}

bool quota_has_room(const struct preparation *preparation, json_object *size, size_t count)
{
    json_object *usage = find_usage(azure_preparing(preparation)->usages, json_get_string(size, "family"));
    return !is_exceeded(usage, size_number(size, "vCPUs") * (double)count);
}

static int32_t check(struct preparation *preparation, json_object *usages, const char *name, double count)
{
    json_object *usage = find_usage(usages, name);
    const char *other = NULL, *hint = "remove something, or ask for more: https://portal.azure.com, Quotas";
    if (!is_exceeded(usage, count))
        return MEMORIES_OK;
    for (size_t i = 0; i < preparation->count; i++) {
        json_object *size = size_find(preparation, preparation->demands[i].chosen_type);
        if (text_equals(json_get_string(size, "family"), name)) {
            other = size_alternative(preparation, &preparation->demands[i], size);
            break;
        }
    }
    return plugin_fail(preparation->call, MEMORIES_QUOTA, "quota",
                       other ? plugin_format(preparation->call, "say `vm_size: %s`, %s", other, hint) : hint,
                       "the subscription may have %.0f of %s in %s, %.0f are in use, and the nodes need %.0f more",
                       amount(usage, "limit"), name, preparation->region, amount(usage, "currentValue"), count);
}

/* ---- Machines ---- */

static int add(json_object *needed, const char *name, double count)
{
    return name ? json_set_new(needed, name, json_object_new_double(amount(needed, name) + count)) : 0;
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

/* Counts from the size that the machine has: after a refusal that is not the one that was chosen last. */
static int32_t add_resize(struct preparation *preparation, const struct demand *demand, json_object *machines,
                          json_object *needed)
{
    const char *name = azure_machine_name(preparation->call, preparation->cloud->deployment, demand->name);
    json_object *seen = NULL, *size = size_find(preparation, demand->chosen_type);
    for (size_t i = 0; !seen && i < json_count(machines); i++)
        if (is_same_id(json_get_string(json_at(machines, i), "name"), name))
            seen = json_get_object(json_at(machines, i), "properties");
    json_object *before = size_find(preparation, json_get_string(json_get_object(seen, "hardwareProfile"), "vmSize"));
    const char *has = json_get_string(json_get_object(seen, "storageProfile"), "diskControllerType");
    const char *takes = size_capability(size, "DiskControllerTypes");
    bool stays = text_equals(json_get_string(demand->earlier, "architecture"), demand->architecture);
    if (seen && stays && !strcasestr(takes ? takes : "SCSI", has ? has : "SCSI"))
        return plugin_fail(preparation->call, MEMORIES_INVALID, preparation_where(preparation, demand),
                           "choose a vm_size of the generation that it has, or deploy it as a new deployment",
                           "its disks are attached by %s, which %s does not have", has ? has : "SCSI",
                           demand->chosen_type);
    preparation->failed |= !name || add_machines(needed, size, 1) | (before ? add_machines(needed, before, -1) : 0);
    return MEMORIES_OK;
}

static int32_t check_machines(struct preparation *preparation)
{
    AUTO_JSON json_object *needed = json_object_new_object();
    struct question machines = { 0 };
    int32_t code = needed ? MEMORIES_OK : plugin_no_memory(preparation->call);
    for (size_t i = 0; !code && i < preparation->count; i++) {
        const struct demand *demand = &preparation->demands[i];
        if (!demand->earlier)
            preparation->failed |= add_machines(needed, size_find(preparation, demand->chosen_type), 1);
        if (is_resized(demand) && !machines.action)
            code = preparation_list(preparation, &kind_machine, "virtualMachines.list", &machines);
        if (!code && is_resized(demand))
            code = add_resize(preparation, demand, machines.answer, needed);
    }
    answers_clear(&machines, 1);
    if (code)
        return code;
    json_object_object_foreach(needed, name, value) {
        if (!code)
            code = check(preparation, azure_preparing(preparation)->usages, name, json_object_get_double(value));
    }
    return code;
}

/* ---- Public addresses ---- */

/* Whether a first deployment creates a NAT gateway (lower/network.c). */
static bool creates_nat(const struct preparation *preparation)
{
    if (preparation->earlier || json_get(preparation->cloud->config, "subnet_id"))
        return false;
    for (size_t i = 0; i < preparation->count; i++)
        if (!json_get_bool(preparation->demands[i].node, "public_ip", false))
            return json_get_bool(json_get_object(preparation->spec, "network"), "nat", false);
    return false;
}

static size_t count_new_addresses(const struct preparation *preparation)
{
    size_t count = (size_t)creates_nat(preparation) + balancer_needs_new_address(preparation);
    for (size_t i = 0; i < preparation->count; i++)
        count += !preparation->demands[i].earlier && json_get_bool(preparation->demands[i].node, "public_ip", false);
    return count;
}

size_t quotas_ask_ahead(struct preparation *preparation, struct question *questions)
{
    const char *path =
        plugin_format(preparation->call, "/subscriptions/%s/providers/Microsoft.Network/locations/%s/usages",
                      azure_preparing(preparation)->subscription, preparation->region);
    if (!count_new_addresses(preparation))
        return 0;
    *questions = (struct question){ .action = "usages.list",
                                    .member = "value",
                                    .path = kind_path(preparation->call, &kind_address, path, NULL) };
    return 1;
}

/* Without an answer nothing is checked: the role of an earlier release may not ask. */
static int32_t check_addresses(struct preparation *preparation)
{
    static const char *const names[] = { "PublicIPAddresses", "StandardSkuPublicIpAddresses",
                                         "IPv4StandardSkuPublicIpAddresses" };
    struct question question;
    if (!quotas_ask_ahead(preparation, &question))
        return MEMORIES_OK;
    int32_t code = preparation_ask(preparation, &question, 1);
    for (size_t i = 0; !code && i < ARRAY_COUNT(names); i++)
        code = check(preparation, question.answer, names[i], (double)count_new_addresses(preparation));
    answers_clear(&question, 1);
    return code;
}

int32_t quotas_check(struct preparation *preparation)
{
    int32_t code = check_machines(preparation);
    return code ? code : check_addresses(preparation);
}
