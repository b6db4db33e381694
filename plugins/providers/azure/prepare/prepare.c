/* prepare.c - the preflight, see prepare.h */
#include "plugins/providers/azure/prepare/prepare.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/common/cloud/inspect/calls.h"
#include "plugins/providers/azure/objects/objects.h"
#include "sdk/kit/plugin.h"

#define RESOURCES_VERSION "2022-09-01"

/* ---- Where ---- */

static int32_t check_region(struct memories_call *call, const char *region)
{
    if (region[strspn(region, "abcdefghijklmnopqrstuvwxyz0123456789")] == '\0')
        return MEMORIES_OK;
    return plugin_fail(call, MEMORIES_INVALID, "region",
                       "use a name from the output of: az account list-locations --query [].name",
                       "%s is not a region of Azure", region);
}

/* `location` is Azure's own word for it. */
static int32_t usual_region(struct preparation *preparation, const char **region)
{
    json_object *placement = json_get_object(json_get_object(preparation->spec, "network"), "placement");
    struct azure *azure = (struct azure *)preparation->cloud;
    const struct azure_settings *settings = azure_client_settings(&azure->client, preparation->call);
    *region = json_get_string(placement, "location");
    if (!*region && settings)
        *region = azure_settings_location(settings).text;
    return settings ? MEMORIES_OK : MEMORIES_INVALID;
}

static bool is_in_internet(struct preparation *preparation)
{
    struct azure *azure = (struct azure *)preparation->cloud;
    return azure_client_is_at_microsoft(&azure->client, preparation->call);
}

/* ---- Questions ---- */

int32_t preparation_list(struct preparation *preparation, const struct kind *kind, const char *action,
                         struct question *question)
{
    const char *group = group_id(preparation->call, json_get_object(preparation->choices, "home"));
    const char *list = group ? plugin_format(preparation->call, "%s/providers/%s", group, kind->provider) : NULL;
    *question = (struct question){ .action = action, .member = "value" };
    question->path = kind_path(preparation->call, kind, list, NULL);
    return preparation_find(preparation, question, 1);
}

/* ---- The words and rules of Azure ---- */

/* Its zones are numbers, the same in each region, so that a zone does not tell the region. */
static const struct preparation_terms terms = {
    .type_key = "vm_size",
    .foreign_keys = { "instance_type", "machine_type" },
    .default_type = DEFAULT_SIZE,
    .existing_key = "subnet_id",
    .block_bits_least = AZURE_BLOCK_BITS_LEAST,
    .block_bits_most = AZURE_BLOCK_BITS_MOST,
    .hosts_kept_first = AZURE_HOSTS_KEPT_FIRST,
    .hosts_kept_last = AZURE_HOSTS_KEPT_LAST,
    .disks = &azure_disks,
    .is_regional = true,
    .image_key = "reference",
    .region_hint = "add a region to the configuration, such as `region: westus2`, or run: az config set "
                   "defaults.location=westus2",
    .region_missing = "set the region in the configuration or in the defaults of az",
    .successors = &azure_successors,
    .system_image = azure_system_image,
    .check_region = check_region,
    .usual_region = usual_region,
    .is_in_internet = is_in_internet,
    .is_offered = machine_is_offered,
};

/* ---- The subscription, and the group ---- */

static int32_t choose_subscription(struct preparation *preparation)
{
    struct azure *azure = (struct azure *)preparation->cloud;
    const char *before = json_get_string(json_get_object(preparation->earlier, "home"), "subscription"), *source = "";
    const char *subscription = azure_subscription(&azure->client, preparation->call, &source);
    if (!subscription)
        return MEMORIES_INVALID;
    if (before && strcasecmp(before, subscription) != 0)
        return plugin_fail(
            preparation->call, MEMORIES_CONFLICT, "subscription_id",
            plugin_format(preparation->call, "set `subscription_id: %s`, or create a new deployment", before),
            "the deployment is in the subscription %s, but %s specifies %s", before, source, subscription);
    azure_preparing(preparation)->subscription = subscription;
    return calls_forget(preparation->cloud) ? plugin_no_memory(preparation->call) : MEMORIES_OK;
}

/* If the resource group of the configuration exists already, it is used, and only the deployment's own objects in it
 * are changed. */
static int32_t judge_group(struct preparation *preparation, const struct question *question, const char *asked,
                           json_object *home)
{
    const char *owner = json_get_string(json_get_object(question->answer, "tags"), TAG_DEPLOYMENT);
    const char *region = json_get_string(question->answer, "location"), *deployment = preparation->cloud->deployment;
    if (!asked || text_equals(owner, deployment))
        return plugin_fail(preparation->call, MEMORIES_CONFLICT, deployment,
                           "run the command again, which generates a different id for the new deployment",
                           "a resource group %s, created elsewhere, already exists in this subscription",
                           json_get_string(question->answer, "name"));
    if (owner)
        return plugin_fail(preparation->call, MEMORIES_CONFLICT, "config.network.resource_group",
                           "choose another name for the resource group, or remove the key `resource_group`",
                           "the resource group %s belongs to the deployment %s, and will be deleted with that "
                           "deployment",
                           asked, owner);
    preparation_note(preparation, "resource group",
                     "the resource group %s already exists (in %s): in this resource group, only the deployment's "
                     "own resources are changed and deleted",
                     asked, region ? region : "?");
    preparation->failed |= json_set_bool(home, "existing", true);
    return MEMORIES_OK;
}

static const char *asked_group(const struct preparation *preparation)
{
    json_object *placement = json_get_object(json_get_object(preparation->spec, "network"), "placement");
    return json_get_string(placement, "resource_group");
}

/* Asks whether the resource group exists. */
static struct question ask_group(struct preparation *preparation, const char *group)
{
    const char *path = plugin_format(preparation->call, "/subscriptions/%s/resourceGroups/%s",
                                     azure_preparing(preparation)->subscription, group);
    return (struct question){ .action = "resourceGroups.get",
                              .path = url_query(preparation->call, path, "api-version", RESOURCES_VERSION, NULL) };
}

static size_t group_ask_ahead(struct preparation *preparation, struct question *questions)
{
    if (json_get_string(json_get_object(preparation->earlier, "home"), "group"))
        return 0;
    *questions = ask_group(
        preparation, azure_group_name(preparation->call, asked_group(preparation), preparation->cloud->deployment));
    return 1;
}

static int32_t choose_group(struct preparation *preparation)
{
    struct azure_preparation *own = azure_preparing(preparation);
    json_object *earlier = json_get_object(preparation->earlier, "home");
    json_object *home = json_set_new_object(preparation->choices, "home");
    const char *asked = asked_group(preparation), *before = json_get_string(earlier, "group");
    const char *group = before ? before : azure_group_name(preparation->call, asked, preparation->cloud->deployment);
    if (!group)
        return plugin_no_memory(preparation->call);
    preparation->failed |= json_set_string(home, "subscription", own->subscription) |
                           json_set_string(home, "group", group) | json_set_string(home, "region", preparation->region);
    if (json_get_bool(earlier, "existing", false))
        preparation->failed |= json_set_bool(home, "existing", true);
    if (before)
        return MEMORIES_OK;
    struct question question = ask_group(preparation, group);
    int32_t code = preparation_find(preparation, &question, 1);
    return code || !question.answer ? code : judge_group(preparation, &question, asked, home);
}

/* ---- The slot ---- */

/* A rule for another protocol would have to let in all protocols. */
static int32_t check_protocols(struct preparation *preparation)
{
    json_object *firewall = json_get_object(json_get_object(preparation->spec, "network"), "firewall");
    json_each(json_get_array(firewall, "rules"), rule)
        if (!azure_protocol(rule))
            return plugin_fail(preparation->call, MEMORIES_INVALID, "config.network.security.rules",
                               "use tcp, udp, icmp, esp, ah or all",
                               "the rule %s is for the IP protocol %s, which an Azure security rule can't select",
                               json_get_string(rule, "name"), json_get_string(rule, "protocol"));
    return MEMORIES_OK;
}

static int32_t ask_ahead(struct preparation *preparation)
{
    static questions_of_step *const askers[] = {
        group_ask_ahead, machines_ask_ahead, images_ask_ahead, network_ask_ahead, quotas_ask_ahead, identity_ask_ahead,
    };
    return preparation_ask_ahead(preparation, askers, ARRAY_COUNT(askers));
}

static preparation_step *const steps[] = {
    preparation_choose_region,
    preparation_read_demands,
    images_choose_system,
    addresses_demand_interfaces,
    operators_ask,
    disks_choose,
    check_protocols,
    keys_choose,
    choose_subscription,
    ask_ahead,
    choose_group,
    firewall_choose,
    machines_choose,
    zones_choose,
    images_choose,
    network_choose,
    addresses_choose,
    images_keep_earlier,
    operators_choose,
    encryption_choose,
    disks_check_changes,
    identity_check,
    quotas_check,
};

int32_t azure_prepare(void *instance, struct memories_call *call, const char *request)
{
    struct azure_preparation preparation = { 0 };
    return preparation_run(&preparation.common, &terms, instance, call, request, steps, ARRAY_COUNT(steps));
}
