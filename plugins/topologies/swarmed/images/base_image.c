/* base_image.c - the user's image below a model's file, which the nodes pull before memories builds on it */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/topologies/swarmed/images/images.h"
#include "plugins/topologies/swarmed/services/services.h"
#include "sdk/kit/http.h"
#include "sdk/kit/plugin.h"

#define PULL_TIMEOUT_MS 3600000

static const char *path_of(struct swarm *swarm, json_object *service, const char *before, const char *after)
{
    /* Without a tag or a digest an engine would pull all tags. */
    const char *image = json_get_string(service, "image"), *slash = strrchr(image, '/');
    struct buffer text = plugin_buffer(swarm->call);
    buffer_add_encoded(&text, image, strlen(image), "/:@");
    if (!strchr(slash ? slash : image, ':'))
        buffer_add(&text, ":latest");
    const char *reference = buffer_text(&text);
    return swarm_keep(swarm, reference ? plugin_format(swarm->call, "%s%s%s", before, reference, after) : NULL);
}

/* NULL if there is none. It may come as the last line of an answer with status 200. */
static const char *failure_in(struct swarm *swarm, const struct memories_http_response *response)
{
    if (response->status != 200)
        return swarm_keep(swarm, http_problem(swarm->call, response));

    const char *member = strstr(response->body, IMAGE_ERROR_MEMBER);
    AUTO_JSON json_object *detail = member ? json_tokener_parse(member + strlen(IMAGE_ERROR_MEMBER)) : NULL;
    const char *message = json_get_string(detail, "message");
    return message ? swarm_keep(swarm, plugin_copy(swarm->call, message)) : NULL;
}

static int32_t refuse(struct swarm *swarm, json_object *service, const struct swarm_node *node, const char *why)
{
    return plugin_fail(swarm->call, MEMORIES_FAILED, json_get_string(service, "name"),
                       "check the model's `image` and config.registries, or set the model's `program` instead of "
                       "`image`",
                       "%s can't pull %s: %s", node->name, json_get_string(service, "image"), why);
}

static int32_t pull(struct swarm *swarm, json_object *service, const struct swarm_node *const *nodes, size_t count)
{
    const char *path = path_of(swarm, service, "/images/create?fromImage=", "");
    struct batch batch = { .swarm = swarm, .timeout_ms = PULL_TIMEOUT_MS };
    for (size_t i = 0; i < count; i++) {
        struct memories_http_request request = swarm_request(swarm, nodes[i], "POST", path, "");
        registry_add_login(swarm, service, &request);
        batch_add(&batch, nodes[i], request);
    }
    int32_t code = batch_send(&batch);
    for (size_t i = 0; !code && i < count; i++) {
        const char *why = failure_in(swarm, batch.responses[i]);
        code = why ? refuse(swarm, service, nodes[i], why) : MEMORIES_OK;
    }
    return code;
}

int32_t base_image_pull(struct swarm *swarm, json_object *service, const struct swarm_node *const *nodes, size_t count,
                        struct base_image *base)
{
    const char *path = path_of(swarm, service, "/images/", "/json");
    *base = (struct base_image){ .pullers = plugin_allocate(swarm->call, count * sizeof *base->pullers) };
    if (!base->pullers)
        return plugin_no_memory(swarm->call);
    int32_t code = swarm_ask_all(swarm, nodes, count, "GET", path, &base->answers);
    for (size_t i = 0; !code && i < count; i++)
        if (base->answers[i]->status != 200)
            base->pullers[base->puller_count++] = nodes[i];
    if (code || !base->puller_count)
        return code;
    code = FIRST_FAILURE(pull(swarm, service, base->pullers, base->puller_count),
                         swarm_ask_all(swarm, nodes, count, "GET", path, &base->answers));
    for (size_t i = 0; !code && i < count; i++)
        if (base->answers[i]->status != 200)
            code = refuse(swarm, service, nodes[i], failure_in(swarm, base->answers[i]));
    return code;
}

/* Its layers stay as long as the built image does. An engine refuses if a container has it, which does no harm. */
int32_t base_image_drop(struct swarm *swarm, json_object *service, const struct base_image *base)
{
    const struct memories_http_response **responses;
    return swarm_ask_all(swarm, base->pullers, base->puller_count, "DELETE", path_of(swarm, service, "/images/", ""),
                         &responses);
}
