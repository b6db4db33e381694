/* prepare.c - the preflight, see prepare.h */
#include "plugins/providers/aws/prepare/prepare.h"

#include <stddef.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/product/archive_role.h"
#include "plugins/common/cloud/inspect/calls.h"
#include "plugins/common/cloud/objects/places.h"
#include "plugins/providers/aws/lower/firewall.h"
#include "sdk/kit/plugin.h"

/* ---- Where ---- */

/* A region's name ends with its first number: "us-west-2a" and "us-west-2-lax-1a" are in us-west-2. */
const char *aws_region_of_zone(struct memories_call *call, const char *zone)
{
    const char *number = zone ? strpbrk(zone, "0123456789") : NULL;
    size_t digits = number ? strspn(number, "0123456789") : 0;
    bool fits = number && number > zone && number[-1] == '-' && number[digits];
    return fits ? plugin_format(call, "%.*s", (int)(number - zone + (ptrdiff_t)digits), zone) : NULL;
}

int32_t aws_check_region(struct memories_call *call, const char *region)
{
    return preparation_refuse_zone(call, region, aws_region_of_zone(call, region));
}

static int32_t usual_region(struct preparation *preparation, const char **region)
{
    const struct settings *settings = aws_client_settings(&aws_preparing(preparation)->client, preparation->call);
    if (settings)
        *region = settings_region(settings);
    return settings ? MEMORIES_OK : MEMORIES_INVALID;
}

static bool is_offered(const struct preparation *preparation, const struct demand *demand, const char *zone)
{
    return machine_is_offered(preparation, demand->chosen_type, zone) &&
           !(demand->has_data_disk && place_is_refused(preparation->cloud, zone, DISK_CAPACITY));
}

static bool is_in_internet(struct preparation *preparation)
{
    const struct settings *settings = aws_client_settings(&aws_preparing(preparation)->client, preparation->call);
    return settings && !aws_service_is_overridden(preparation->call, settings, &aws_ec2);
}

static const struct preparation_terms terms = {
    .type_key = "instance_type",
    .foreign_keys = { "machine_type", "vm_size" },
    .default_type = DEFAULT_INSTANCE_TYPE,
    .existing_key = "subnet_ids",
    .firewall_key = "security_group_ids",
    .block_bits_least = AWS_BLOCK_BITS_LEAST,
    .block_bits_most = AWS_BLOCK_BITS_MOST,
    .hosts_kept_first = AWS_HOSTS_KEPT_FIRST,
    .hosts_kept_last = AWS_HOSTS_KEPT_LAST,
    .region_hint = "add a region to the configuration, such as `region: us-west-2`, or set AWS_REGION",
    .region_missing = "set the region in the configuration, in AWS_REGION or in the AWS profile",
    .disks = &aws_disks,
    .image_key = "id",
    .region_of_zone = aws_region_of_zone,
    .successors = &aws_successors,
    .system_image = aws_system_image,
    .check_region = aws_check_region,
    .usual_region = usual_region,
    .is_in_internet = is_in_internet,
    .is_offered = is_offered,
};

/* ---- Questions of the first round ---- */

/* An id that somebody else uses at this moment, from another machine: it shows by its marks. */
static int ask_marks(struct preparation *preparation)
{
    json_object *parameters = json_object_new_object();
    return aws_add_filter(parameters, "key", TAG_DEPLOYMENT) |
           aws_add_filter(parameters, "value", preparation->cloud->deployment) |
           questions_add(questions_of(preparation), ASK_MARKS, parameters);
}

static int ask_existing(struct preparation *preparation)
{
    json_object *subnets = json_get_array(preparation->cloud->config, "subnet_ids");
    json_object *groups = json_get_array(preparation->cloud->config, "security_group_ids");
    int failed = 0;
    if (subnets) {
        json_object *by_subnet = json_object_new_object();
        failed |= questions_add(questions_of(preparation), ASK_SUBNETS, json_build(JSON_REF("SubnetId", subnets))) |
                  questions_filter(by_subnet, "subnet-id", json_ref(subnets)) |
                  questions_add(questions_of(preparation), ASK_INTERFACES, by_subnet);
    }
    if (groups)
        failed |= questions_add(questions_of(preparation), ASK_GROUPS, json_build(JSON_REF("GroupId", groups)));
    return failed;
}

static int ask_zones(struct preparation *preparation)
{
    const char *in_use[ZONES_USED];
    if (json_get_array(preparation->cloud->config, "subnet_ids") || preparation_zones_in_use(preparation, in_use))
        return 0;
    json_object *parameters = json_object_new_object();
    return aws_add_filter(parameters, "zone-type", "availability-zone") |
           aws_add_filter(parameters, "state", "available") |
           questions_add(questions_of(preparation), ASK_ZONES, parameters);
}

static int ask_place(struct preparation *preparation)
{
    return questions_add(questions_of(preparation), ASK_CALLER, json_object_new_object()) | ask_zones(preparation) |
           images_ask(preparation) | (preparation->earlier ? 0 : ask_marks(preparation)) | ask_existing(preparation);
}

/* ---- Judging them ---- */

static int32_t judge_caller(struct preparation *preparation)
{
    int32_t code = machines_fail_question(preparation, ASK_CALLER, "AWS credentials");
    if (code)
        return code;
    json_object *caller = json_at(questions_items(questions_of(preparation), ASK_CALLER), 0);
    json_object *known = json_get_object(preparation->earlier, "home");
    const char *account = json_get_string(caller, "Account"), *before = json_get_string(known, "account");
    if (before && account && strcmp(before, account) != 0)
        return plugin_fail(preparation->call, MEMORIES_DENIED, "AWS credentials",
                           "use credentials of the deployment's account (AWS_PROFILE); to see which identity is in "
                           "use, run: memories doctor aws",
                           "the deployment is in the account %s, but the credentials belong to %s", before, account);
    if (account)
        aws_note_account(aws_preparing(preparation), account);
    json_object *home = json_set_new_object(preparation->choices, "home");
    preparation->failed |= json_set_string(home, "account", account) |
                           json_set_string(home, "region", preparation->region) |
                           json_set_string(home, "partition", aws_partition_of(preparation->region)->id);
    return MEMORIES_OK;
}

static int32_t judge_marks(struct preparation *preparation)
{
    int32_t code = machines_fail_question(preparation, ASK_MARKS, NULL);
    json_object *marked = json_at(questions_items(questions_of(preparation), ASK_MARKS), 0);
    if (code || !marked)
        return code;
    return plugin_fail(preparation->call, MEMORIES_CONFLICT, preparation->cloud->deployment,
                       "run the command again, which generates a different id for the new deployment",
                       "a deployment %s, created elsewhere, already exists in this account: %s %s is tagged with "
                       "that deployment id",
                       preparation->cloud->deployment, json_get_string(marked, "resourceType"),
                       json_get_string(marked, "resourceId"));
}

/* ---- Static addresses ---- */

/* The quota is not checked here: the addresses are allocated first, so AWS refuses before anything else is created. */
static int32_t name_static_addresses(struct preparation *preparation)
{
    array_each(preparation->demands, preparation->count, demand) {
        if (!json_get_bool(demand->node, "static_ip", false))
            continue;
        json_object *choice = json_get_object(json_get_object(preparation->choices, "nodes"), demand->name);
        preparation->failed |= json_set_format(choice, "access_resource", ADDRESS_PREFIX "%s", demand->name);
    }
    return MEMORIES_OK;
}

/* ---- The user's instance profile ---- */

static int32_t note_agent_policy(struct preparation *preparation)
{
    json_object *config = preparation->cloud->config;
    if (node_role_of(config, "iam_instance_profile") && aws_needs_agent(preparation->spec))
        preparation_note(preparation, archive_role_of(config) ? ARCHIVE_ROLE_WHERE : "config.iam_instance_profile",
                         "an instance can have only one instance profile, so the one that you configured is used: "
                         "logs and memory metrics reach CloudWatch only if the profile's role has the policy "
                         "CloudWatchAgentServerPolicy");
    return MEMORIES_OK;
}

/* ---- The slot ---- */

static int32_t check_existing(struct preparation *preparation)
{
    json_object *config = preparation->cloud->config;
    if (json_get_string(config, "vpc_id") && !json_get_array(config, "subnet_ids"))
        return plugin_fail(preparation->call, MEMORIES_UNSUPPORTED, "config.vpc_id", "add subnet_ids",
                           "vpc_id requires subnet_ids: memories does not create subnets in an existing VPC");
    if (json_get_array(config, "security_group_ids") && !json_get_array(config, "subnet_ids"))
        return plugin_fail(preparation->call, MEMORIES_INVALID, "config.security_group_ids",
                           "add subnet_ids of that VPC",
                           "security_group_ids names groups of an existing VPC, but without subnet_ids the nodes would "
                           "be placed in a new VPC");
    if (json_get_array(config, "load_balancer_subnet_ids") && !json_get_array(config, "subnet_ids"))
        return plugin_fail(preparation->call, MEMORIES_INVALID, "config.load_balancer_subnet_ids",
                           "add `subnet_ids` with subnets of the load balancer's VPC, or remove "
                           "`load_balancer_subnet_ids`",
                           "the load balancer's subnets belong to an existing VPC, but without subnet_ids the nodes "
                           "would be placed in a new VPC");
    return MEMORIES_OK;
}

static int32_t ask(struct preparation *preparation)
{
    if (calls_forget(preparation->cloud) | ask_place(preparation) | machines_ask(preparation) |
        balancer_ask(preparation) | permissions_ask(preparation))
        return plugin_no_memory(preparation->call);
    return questions_ask(questions_of(preparation), aws_preparing(preparation), preparation->call, preparation->region);
}

static preparation_step *const steps[] = {
    check_existing,
    preparation_choose_region,
    preparation_read_demands,
    images_choose_system,
    operators_ask,
    volumes_choose,
    ask,
    judge_caller,
    judge_marks,
    permissions_check,
    machines_choose,
    images_choose,
    images_check,
    volumes_check_speed,
    zones_choose,
    network_choose,
    balancer_choose,
    name_static_addresses,
    images_keep_earlier,
    modified_choose,
    note_agent_policy,
    operators_choose,
    firewall_check,
};

int32_t aws_prepare(void *instance, struct memories_call *call, const char *request)
{
    struct aws_preparation *preparation = plugin_host->allocate(call, sizeof *preparation);
    if (!preparation)
        return plugin_no_memory(call);
    int32_t code = preparation_run(&preparation->common, &terms, instance, call, request, steps, ARRAY_COUNT(steps));
    questions_clear(&preparation->questions);
    return code;
}
