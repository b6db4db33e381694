/*
 * workload_image.c - the image of a workload, which one node builds and the others get from it
 *
 * The plan names this image after its inputs, and the builder's updater loads it under that name. Two builds of the
 * same inputs differ, so a builder that was replaced may have another id under the name than the other nodes. One id is
 * chosen, the services name that id, and the name is moved to it on all nodes. So no node can run another build.
 */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/topologies/swarmed/images/images.h"
#include "plugins/topologies/swarmed/plan/plan.h"
#include "plugins/topologies/swarmed/services/services.h"
#include "sdk/kit/http.h"

/* The image has no system of its own: its containers mount the node's /usr. */
#define LABEL_HOST "memories.host"

/* What one engine has under the name. */
struct holding {
    const struct swarm_node *node;
    const char *id; /* NULL: nothing */
    bool uses_host;
};

struct survey {
    struct swarm *swarm;
    const char *name, *builder;
    struct holding *holdings; /* of the nodes that answer */
    size_t count;
    const struct holding *chosen;
};

bool image_is_workload(json_object *service)
{
    return json_get(service, "built_on");
}

json_object *workload_image_service(json_object *spec)
{
    return json_find_having(json_get_array(spec, "services"), "built_on");
}

/* ---- Who has it ---- */

static int32_t ask_for_name(struct batch *batch, const char *name)
{
    struct swarm *swarm = batch->swarm;
    const char *path = swarm_format(swarm, "/images/%s/json", name);
    array_each(swarm->nodes, swarm->count, node)
        if (node->swarm_state)
            batch_ask(batch, node, "GET", path);
    return batch_send(batch);
}

static int32_t read_holding(const struct survey *survey, const struct swarm_node *node,
                            const struct memories_http_response *response, struct holding *holding)
{
    struct memories_call *call = survey->swarm->call;
    AUTO_JSON json_object *inspected = swarm_document(response);
    const char *id = json_get_string(inspected, "Id");
    if (!id && response->status != 404)
        return plugin_fail(call, MEMORIES_TRANSIENT, node->name, NULL,
                           "can't determine whether %s has the image %s: %s", node->name, survey->name,
                           http_problem(call, response));

    *holding = (struct holding){ .node = node,
                                 .id = plugin_copy(call, id),
                                 .uses_host = label_in(json_get(inspected, "Config"), LABEL_HOST) };
    return id && !holding->id ? plugin_no_memory(call) : MEMORIES_OK;
}

static int32_t survey_take(struct survey *survey, struct swarm *swarm, json_object *service)
{
    *survey = (struct survey){ .swarm = swarm,
                               .name = json_get_string(service, "image"),
                               .builder = json_get_string(service, "built_on"),
                               .holdings = plugin_allocate(swarm->call, swarm->count * sizeof *survey->holdings) };
    if (!survey->holdings)
        return plugin_no_memory(swarm->call);

    struct batch batch = { .swarm = swarm };
    int32_t code = ask_for_name(&batch, survey->name);
    for (; !code && survey->count < batch.count; survey->count++) {
        size_t i = survey->count;
        code = read_holding(survey, batch.nodes[i], batch.responses[i], &survey->holdings[i]);
    }
    return code;
}

int32_t workload_image_is_held(struct swarm *swarm, json_object *service, bool *is_held)
{
    struct batch batch = { .swarm = swarm };
    int32_t code = ask_for_name(&batch, json_get_string(service, "image"));
    *is_held = false;
    for (size_t i = 0; !code && i < batch.count; i++)
        *is_held |= batch.responses[i]->status == 200;
    return code;
}

/* ---- Which id ---- */

static bool is_in_service(const struct swarm *swarm, const char *id)
{
    json_each(swarm->services_listed, listed)
        if (service_is_ours(swarm, listed) && json_says(service_container(service_listed_spec(listed)), "Image", id))
            return true;
    return false;
}

/* What the services run is best. Next is a copy, which is older than a different build on the builder. */
static int rank_of(const struct survey *survey, const struct holding *holding)
{
    if (is_in_service(survey->swarm, holding->id))
        return 2;
    return text_equals(holding->node->name, survey->builder) ? 0 : 1;
}

static int32_t choose(struct survey *survey)
{
    struct swarm *swarm = survey->swarm;
    int32_t code = swarm->services_listed || !swarm->manager ? MEMORIES_OK : swarm_read(swarm);
    if (code)
        return code;

    array_each(survey->holdings, survey->count, holding)
        if (holding->id && (!survey->chosen || rank_of(survey, holding) > rank_of(survey, survey->chosen)))
            survey->chosen = holding;
    if (survey->chosen)
        return MEMORIES_OK;

    return plugin_fail(
        swarm->call, MEMORIES_NOT_FOUND, "config.workload",
        plugin_format(swarm->call, "rebuild the image with: memories update %s --rebuild", swarm->deployment),
        "the image is missing: neither %s, which builds the image %s, nor any other node has that "
        "image",
        survey->builder, survey->name);
}

/* The choice is noted in this call's copy of the spec, so that all definitions of one call agree. */
static int32_t survey_and_choose(struct survey *survey, struct swarm *swarm, json_object *service)
{
    int32_t code = FIRST_FAILURE(survey_take(survey, swarm, service), choose(survey));
    json_each_while(json_get_array(swarm->spec, "services"), other, !code)
        if (json_says(other, "image", survey->name) && json_set_string(other, "chosen_id", survey->chosen->id))
            code = plugin_no_memory(swarm->call);
    return code;
}

int32_t workload_image_id(struct swarm *swarm, json_object *service, const char **id)
{
    struct survey survey;
    int32_t code = json_get(service, "chosen_id") ? MEMORIES_OK : survey_and_choose(&survey, swarm, service);
    *id = json_get_string(service, "chosen_id");
    return code;
}

/* ---- Who needs it ---- */

/* The builder always does: jobs run there. */
static bool needs_image(const struct survey *survey, const struct swarm_node *node)
{
    json_object *spec = survey->swarm->spec;
    json_object *planned = json_find(json_get_array(spec, "nodes"), "name", node->name);
    if (!planned || text_equals(node->name, survey->builder))
        return planned;

    json_each(json_get_array(spec, "services"), service)
        if (json_says(service, "image", survey->name) && placement_may_allow(service, planned))
            return true;
    return false;
}

static const char *system_of(const struct swarm_node *node)
{
    return json_get_string_or(node->info, "OperatingSystem", "");
}

/* "Ubuntu 24.04.1 LTS" and "Ubuntu 24.04.3 LTS" have the same libraries. */
static size_t length_without_point_release(const char *system)
{
    const char *version = system + strcspn(system, "0123456789");
    const char *end = version + strspn(version, "0123456789");
    if (*end == '.')
        end += 1 + strspn(end + 1, "0123456789");
    return (size_t)(end - system);
}

static bool is_same_system(const char *one, const char *other)
{
    size_t length = length_without_point_release(one);
    return length == length_without_point_release(other) && !strncmp(one, other, length);
}

static int32_t require_fit(const struct survey *survey, const struct swarm_node *node)
{
    struct memories_call *call = survey->swarm->call;
    const struct swarm_node *holder = survey->chosen->node;
    const char *wanted = json_get_string_or(holder->info, "Architecture", "");
    const char *present = json_get_string_or(node->info, "Architecture", "");
    if (strcmp(wanted, present) != 0)
        return plugin_fail(call, MEMORIES_UNSUPPORTED, node->name, "use the same CPU architecture for all nodes",
                           "the workload's image is built only once, for the CPU architecture %s of the node %s, but "
                           "the node %s has the architecture %s",
                           wanted, holder->name, node->name, present);

    if (survey->chosen->uses_host && !is_same_system(system_of(holder), system_of(node)))
        return plugin_fail(
            call, MEMORIES_UNSUPPORTED, node->name,
            "use the same operating system on all nodes, or build the workload from a Dockerfile",
            "the workload's image needs the libraries of %s (the operating system of %s), but %s runs %s",
            system_of(holder), holder->name, node->name, system_of(node));
    return MEMORIES_OK;
}

/* ---- Bringing it ---- */

static const char *tag_path(struct swarm *swarm, const char *id, const char *name)
{
    const char *colon = strrchr(name, ':');
    return swarm_format(swarm, "/images/%s/tag?repo=" WORKLOAD_REPOSITORY "&tag=%s", id, colon ? colon + 1 : name);
}

/* A build that loses the name gets one of its own first. By that it is found and removed like any old image. */
static int32_t rename_other_build(const struct survey *survey, const struct holding *holding)
{
    struct swarm *swarm = survey->swarm;
    plugin_log(swarm->call, MEMORIES_LOG_INFO,
               "%s has a different build of the workload's image, which is replaced with the "
               "build from %s",
               holding->node->name, survey->chosen->node->name);

    const char *path = tag_path(swarm, holding->id, holding->id);
    const struct memories_http_response *response;
    return swarm_send(swarm, swarm_request(swarm, holding->node, "POST", path, NULL), &response);
}

/* Removes from the list the nodes that have the id already: new inputs may have given the same image. */
static int32_t name_where_present(const struct survey *survey, const struct swarm_node **nodes, size_t *count)
{
    const char *path = tag_path(survey->swarm, survey->chosen->id, survey->name);
    const struct memories_http_response **responses;
    int32_t code = swarm_ask_all(survey->swarm, nodes, *count, "POST", path, &responses);
    if (code)
        return code;

    size_t lacking = 0;
    for (size_t i = 0; i < *count; i++)
        if (!swarm_accepted(responses[i]))
            nodes[lacking++] = nodes[i];
    *count = lacking;
    return MEMORIES_OK;
}

/* An engine with the containerd image store gives the same image another id. */
static int32_t verify(const struct survey *survey, const struct swarm_node *const *nodes, size_t count)
{
    struct swarm *swarm = survey->swarm;
    const char *path = swarm_format(swarm, "/images/%s/json", survey->name);
    const struct memories_http_response **responses;
    int32_t code = swarm_ask_all(swarm, nodes, count, "GET", path, &responses);

    for (size_t i = 0; !code && i < count; i++) {
        struct holding holding = { 0 };
        code = read_holding(survey, nodes[i], responses[i], &holding);
        if (!code && !text_equals(holding.id, survey->chosen->id))
            code = plugin_fail(swarm->call, MEMORIES_FAILED, nodes[i]->name,
                               "give all nodes a Docker Engine with the same kind of image store",
                               "%s loaded the image %s, but reports %s instead of the image ID %s", nodes[i]->name,
                               survey->name, holding.id ? holding.id : "nothing", survey->chosen->id);
    }
    return code;
}

static int32_t bring(const struct survey *survey, const struct swarm_node **nodes, size_t count)
{
    struct swarm *swarm = survey->swarm;
    int32_t code = name_where_present(survey, nodes, &count);
    if (code || !count)
        return code;

    plugin_log(swarm->call, MEMORIES_LOG_INFO, "copying the workload's image from %s to %zu node%s",
               survey->chosen->node->name, count, count == 1 ? "" : "s");
    return FIRST_FAILURE(image_copy(swarm, survey->chosen->node, survey->name, nodes, count),
                         verify(survey, nodes, count));
}

static int32_t spread(struct swarm *swarm, json_object *service)
{
    struct survey survey;
    const struct swarm_node **lacking = plugin_allocate(swarm->call, swarm->count * sizeof *lacking);
    if (!lacking)
        return plugin_no_memory(swarm->call);
    int32_t code = survey_and_choose(&survey, swarm, service);

    size_t count = 0;
    array_each_while(survey.holdings, survey.count, holding, !code) {
        if (text_equals(holding->id, survey.chosen->id) || !needs_image(&survey, holding->node))
            continue;
        lacking[count++] = holding->node;
        code = require_fit(&survey, holding->node);
        if (!code && holding->id)
            code = rename_other_build(&survey, holding);
    }
    return code || !count ? code : bring(&survey, lacking, count);
}

int32_t workload_image_is_awaited(struct swarm *swarm, bool *is_awaited)
{
    json_object *service = workload_image_service(swarm->spec);
    *is_awaited = false;
    if (json_get(json_get(swarm->request, "shipped"), BUILDER))
        return MEMORIES_OK;

    *is_awaited = ports_await_builder(swarm);
    json_each(json_get_array(swarm->spec, "services"), other)
        *is_awaited |= image_is_ready(other) && !ready_image_find(swarm, other);
    if (*is_awaited || !service)
        return MEMORIES_OK;

    bool is_held;
    int32_t code = workload_image_is_held(swarm, service, &is_held);
    *is_awaited = !is_held;
    return code;
}

int32_t workload_image_spread(struct swarm *swarm)
{
    json_object *service = workload_image_service(swarm->spec);
    if (!service)
        return MEMORIES_OK;

    /* A restore fills the volumes before the builder gets its shipment. */
    bool is_restoring = json_get_bool(swarm->request, "release_data", false), is_held = true, is_awaited = false;
    int32_t code =
        is_restoring ? workload_image_is_held(swarm, service, &is_held) : workload_image_is_awaited(swarm, &is_awaited);
    return code || !is_held || is_awaited ? code : spread(swarm, service);
}
