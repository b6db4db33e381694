/* prepare.c - the preflight, see prepare.h */
#include "plugins/providers/gcp/prepare/prepare.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/common/cloud/inspect/calls.h"
#include "plugins/common/cloud/prepare/logins.h"
#include "plugins/providers/gcp/lower/lower.h"
#include "plugins/providers/gcp/objects/marks.h"
#include "sdk/kit/plugin.h"

/* ---- Where ---- */

/* "us-west1-a" and "us-west1-ai1a" are in us-west1. */
static const char *region_of_zone(struct memories_call *call, const char *zone)
{
    const char *dash = zone ? strrchr(zone, '-') : NULL;
    bool fits = dash && dash > zone && dash[1] >= 'a' && dash[1] <= 'z' && dash[-1] >= '0' && dash[-1] <= '9';
    return fits ? plugin_format(call, "%.*s", (int)(dash - zone), zone) : NULL;
}

static int32_t check_region(struct memories_call *call, const char *region)
{
    return preparation_refuse_zone(call, region, region_of_zone(call, region));
}

static int32_t usual_region(struct preparation *preparation, const char **region)
{
    struct gcp *gcp = (struct gcp *)preparation->cloud;
    const struct gcp_settings *settings = gcp_client_settings(&gcp->client, preparation->call);
    if (!settings)
        return MEMORIES_INVALID;
    *region = gcp_settings_region(settings).text;
    if (!*region)
        *region = region_of_zone(preparation->call, gcp_settings_zone(settings).text);
    return MEMORIES_OK;
}

static bool is_in_internet(struct preparation *preparation)
{
    struct gcp *gcp = (struct gcp *)preparation->cloud;
    const struct gcp_settings *settings = gcp_client_settings(&gcp->client, preparation->call);
    const char *source;
    return settings && !gcp_service_is_overridden(settings, GCP_COMPUTE, &source);
}

/* ---- The words and rules of Google Cloud ---- */

static const struct preparation_terms terms = {
    .type_key = "machine_type",
    .foreign_keys = { "instance_type", "vm_size" },
    .default_type = DEFAULT_TYPE,
    .existing_key = "subnetwork",
    .block_bits_least = GCP_BLOCK_BITS_LEAST,
    .block_bits_most = GCP_BLOCK_BITS_MOST,
    .hosts_kept_first = GCP_HOSTS_KEPT,
    .hosts_kept_last = GCP_HOSTS_KEPT,
    .disks = &gcp_disks,
    .is_regional = true,
    .image_key = "id",
    .region_hint = "add `region: us-west1` or another region to the configuration, or set GOOGLE_REGION",
    .region_missing = "set the region in the configuration, in GOOGLE_REGION or in gcloud's configuration",
    .region_of_zone = region_of_zone,
    .successors = &gcp_successors,
    .system_image = gcp_system_image,
    .check_region = check_region,
    .usual_region = usual_region,
    .is_in_internet = is_in_internet,
    .is_offered = machine_is_offered,
};

bool prepare_has_zone(const struct preparation *preparation, const char *zone)
{
    json_each_string_while(json_get_array(gcp_preparing(preparation)->region, "zones"), text, zone)
        if (!strcmp(rest_name(text), zone))
            return true;
    return false;
}

/* ---- The project and its region ---- */

static int32_t choose_project(struct preparation *preparation)
{
    struct gcp *gcp = (struct gcp *)preparation->cloud;
    const char *before = json_get_string(json_get_object(preparation->earlier, "home"), "project"), *source = "";
    const char *project = gcp_project(&gcp->client, preparation->call, &source);
    if (!project)
        return MEMORIES_INVALID;
    if (before && strcmp(before, project) != 0)
        return plugin_fail(preparation->call, MEMORIES_CONFLICT, "project_id",
                           plugin_format(preparation->call, "set `project_id: %s`, or create a new deployment", before),
                           "the deployment is in the project %s, but %s specifies %s", before, source, project);
    gcp_preparing(preparation)->project = project;
    preparation->failed |= json_fill(preparation->choices, JSON_OBJECT("home", JSON_TEXT("project", project),
                                                                       JSON_TEXT("region", preparation->region)));
    return calls_forget(preparation->cloud) ? plugin_no_memory(preparation->call) : MEMORIES_OK;
}

/* What bears the marks of the same id was made elsewhere, or the network's name is taken. */
static int32_t judge_networks(struct preparation *preparation, const struct question *question, const char *name)
{
    const char *deployment = preparation->cloud->deployment;
    json_each(question->answer, network) {
        const char *own = json_get_string(network, "name");
        const char *of = marks_get(preparation->call, network, MARK_DEPLOYMENT);
        if (text_equals(of, deployment))
            return plugin_fail(preparation->call, MEMORIES_CONFLICT, deployment,
                               "run the command again, so that the new deployment gets a different id",
                               "a deployment %s, created elsewhere, already exists in this project: the network %s is "
                               "marked with that deployment's id",
                               deployment, own);
        if (text_equals(own, name))
            return plugin_fail(preparation->call, MEMORIES_CONFLICT, "config.network.vpc_name",
                               "choose another name for vpc_name, or remove that key; to put nodes into an existing "
                               "network, set config.subnetwork or config.vpc_network",
                               "the project %s already has a network %s%s%s", gcp_preparing(preparation)->project, name,
                               of ? ", which belongs to the deployment " : "", of ? of : "");
    }
    return MEMORIES_OK;
}

/* The name that the network is to get; NULL: there is one already. */
static const char *new_network_name(struct preparation *preparation)
{
    json_object *config = preparation->cloud->config;
    return json_get_string(config, "subnetwork") || json_get_string(config, "vpc_network")
               ? NULL
               : gcp_network_name(preparation->call, preparation->spec, preparation->cloud->deployment);
}

/* For a new deployment also whether its id or the name of its network is taken. */
static size_t place_ask_ahead(struct preparation *preparation, struct question *questions)
{
    questions[0] = (struct question){ .action = "regions.get" };
    questions[0].path = plugin_format(preparation->call, "projects/%s/regions/%s", gcp_preparing(preparation)->project,
                                      preparation->region);
    if (preparation->earlier)
        return 1;
    questions[1] = (struct question){ .action = "networks.list", .member = "items" };
    questions[1].path =
        plugin_format(preparation->call, "projects/%s/global/networks", gcp_preparing(preparation)->project);
    return 2;
}

static int32_t ask_place(struct preparation *preparation)
{
    struct question questions[2];
    size_t count = place_ask_ahead(preparation, questions);
    int32_t code = preparation_ask(preparation, questions, count);
    gcp_preparing(preparation)->region = questions[0].answer;
    if (!code && questions[0].reason == REASON_NOT_FOUND)
        return plugin_fail(preparation->call, MEMORIES_INVALID, "config.region", REGION_HINT,
                           "Google Cloud has no region %s", preparation->region);
    if (!code)
        code = answers_check(preparation, questions, count);
    return code || count == 1 ? code : judge_networks(preparation, &questions[1], new_network_name(preparation));
}

static int32_t choose_zones(struct preparation *preparation)
{
    json_object *zones = json_get_array(gcp_preparing(preparation)->region, "zones");
    const char **names = plugin_allocate(preparation->call, (json_count(zones) + 1) * sizeof(const char *));
    if (!names)
        return plugin_no_memory(preparation->call);
    for (size_t i = 0; i < json_count(zones); i++)
        names[i] = rest_name(json_string_at(zones, i));
    return preparation_choose_zones(preparation, names, json_count(zones));
}

/* IAM and Resource Manager are off in a new project. Each is asked itself, since it is the credentials' project in
 * which it has to be on. Other refusals say nothing of what the deployment will do. */
static int32_t check_services(struct preparation *preparation)
{
    struct gcp *gcp = (struct gcp *)preparation->cloud;
    const struct watching watching = watching_of(preparation->spec, gcp->cloud.config);
    if (!watching_needs_account(&watching))
        return MEMORIES_OK;
    preparation->failed |= json_set_bool(preparation->choices, "has_account", true);
    if (json_get_bool(preparation->earlier, "has_account", false))
        return MEMORIES_OK;
    const char *project = gcp_preparing(preparation)->project;
    const struct rest_request requests[] = {
        { .service = GCP_IAM,
          .method = "GET",
          .path = plugin_format(preparation->call, "projects/%s/serviceAccounts", project) },
        { .service = GCP_RESOURCES, .method = "GET", .path = plugin_format(preparation->call, "projects/%s", project) },
    };
    struct rest_reply replies[ARRAY_COUNT(requests)];
    int32_t code = gcp_send(&gcp->client, preparation->call, requests, ARRAY_COUNT(requests), replies);
    preparation->failed |=
        calls_note(&gcp->cloud, "serviceAccounts.list", 1) | calls_note(&gcp->cloud, "projects.get", 1);
    for (size_t i = 0; !code && i < ARRAY_COUNT(replies); i++)
        if (replies[i].reason == REASON_SERVICE_OFF)
            code = plugin_host->fail(preparation->call, &replies[i].error);
    rest_replies_clear(replies, ARRAY_COUNT(replies));
    return code;
}

/* ---- The slot ---- */

static int32_t ask_ahead(struct preparation *preparation)
{
    static questions_of_step *const askers[] = {
        place_ask_ahead,   machines_ask_ahead, images_ask_ahead,
        network_ask_ahead, quotas_ask_ahead,   permissions_ask_ahead,
    };
    return preparation_ask_ahead(preparation, askers, ARRAY_COUNT(askers));
}

static int32_t choose_logins(struct preparation *preparation)
{
    return logins_choose(preparation, &(struct login_rules){ .has_users = true });
}

static preparation_step *const steps[] = {
    preparation_choose_region,
    preparation_read_demands,
    images_choose_system,
    operators_ask,
    disks_choose,
    choose_logins,
    choose_project,
    ask_ahead,
    ask_place,
    gcp_disks_learn_earlier,
    machines_choose,
    choose_zones,
    images_choose,
    network_choose,
    images_keep_earlier,
    operators_choose,
    permissions_check,
    quotas_check,
    check_services,
};

int32_t gcp_prepare(void *instance, struct memories_call *call, const char *request)
{
    struct gcp_preparation preparation = { 0 };
    return preparation_run(&preparation.common, &terms, instance, call, request, steps, ARRAY_COUNT(steps));
}
