/* together.c - creates many objects of a kind by one request, see objects.h */
#include "plugins/providers/azure/objects/objects.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/api/formats.h"
#include "plugins/common/cloud/inspect/calls.h"
#include "plugins/providers/azure/kinds/kinds.h"

#define DEPLOYMENT_VERSION "2022-09-01"
#define TEMPLATE_SCHEMA "https://schema.management.azure.com/schemas/2019-04-01/deploymentTemplate.json#"

struct deployment {
    const struct together *together;
    struct object **members;
    size_t count;
};

/* User data are in a secure parameter, because the template can be read in the deployment's history. */
static int32_t add_user_data(const struct objects *objects, const struct deployment *deployment, size_t number,
                             json_object *body, json_object *secrets)
{
    const char *data = NULL, *name = SHORT_TEXT(32, "m%zu", number);
    int32_t code = deployment->together->render(objects, deployment->members[number], &data);
    if (!code && (json_set_string(secrets, name, data) ||
                  json_set_format(json_get(body, "properties"), "userData", "[parameters('userData').%s]", name)))
        return plugin_no_memory(objects->call);
    return code;
}

static int32_t add_member(const struct objects *objects, const struct deployment *deployment, size_t number,
                          json_object *resources, json_object *secrets)
{
    const struct object *object = deployment->members[number];
    AUTO_JSON json_object *body = object_body(objects, object);
    if (!body || json_set_string(body, "type", object->kind->provider) |
                     json_set_string(body, "apiVersion", object->kind->version) |
                     kind_copy(body, "name", object, "name") | json_add(resources, json_ref(body)))
        return plugin_no_memory(objects->call);
    return deployment->together->render ? add_user_data(objects, deployment, number, body, secrets) : MEMORIES_OK;
}

static int32_t fill_deployment(const struct objects *objects, const struct deployment *deployment, json_object *body)
{
    json_object *properties = json_set_new_object(body, "properties");
    json_object *template = json_set_new_object(properties, "template");
    json_object *declared = json_set_new_object(json_set_new_object(template, "parameters"), "userData");
    json_object *given = json_set_new_object(json_set_new_object(properties, "parameters"), "userData");
    json_object *secrets = json_set_new_object(given, "value"), *resources = json_set_new_array(template, "resources");
    int32_t code = !secrets || json_set_string(properties, "mode", "Incremental") |
                                   json_set_string(template, "$schema", TEMPLATE_SCHEMA) |
                                   json_set_string(template, "contentVersion", "1.0.0.0") |
                                   json_set_string(declared, "type", "secureObject")
                       ? plugin_no_memory(objects->call)
                       : MEMORIES_OK;
    for (size_t i = 0; !code && i < deployment->count; i++)
        code = add_member(objects, deployment, i, resources, secrets);
    return code;
}

/* The name follows from the objects' tokens, so that the same request again is for the same deployment. */
static const char *deployment_path(const struct objects *objects, const struct deployment *deployment)
{
    struct buffer tokens = plugin_buffer(objects->call);
    char hash[SHA256_HEX];
    for (size_t i = 0; i < deployment->count; i++)
        buffer_printf(&tokens, "%s\n", deployment->members[i]->operation->token);
    const char *all = buffer_text(&tokens);
    const char *group = group_id(objects->call, json_get_object(deployment->members[0]->inputs, "home"));
    if (!all || !group || !digest_sha256_hex(all, strlen(all), hash))
        return NULL;
    return url_query(
        objects->call,
        plugin_format(objects->call, "%s/providers/Microsoft.Resources/deployments/memories-%.16s", group, hash),
        "api-version", DEPLOYMENT_VERSION, NULL);
}

static int32_t deploy(struct objects *objects, const struct deployment *deployment)
{
    AUTO_JSON json_object *body = json_object_new_object();
    struct rest_request request = { .method = "PUT", .path = deployment_path(objects, deployment), .body = body };
    AUTO_REPLY struct rest_reply reply = { 0 };
    int32_t code = request.path && body ? fill_deployment(objects, deployment, body) : plugin_no_memory(objects->call);
    if (code)
        return code;
    code = objects_exchange(objects, &request, 1, &reply);
    for (size_t i = 0; i < deployment->count; i++) {
        if (code)
            object_note_effect(objects, deployment->members[i], true);
        else
            deployment->together->take(objects, deployment->members[i], &reply);
    }
    return code;
}

static bool is_admitted(const struct together *together, json_object *inputs)
{
    return !together->admits || together->admits(inputs);
}

int32_t objects_create_together(struct objects *objects, const struct together *together)
{
    struct object **members = plugin_allocate(objects->call, objects->count * sizeof(struct object *));
    size_t count = 0;
    int32_t code = members ? MEMORIES_OK : plugin_no_memory(objects->call);
    array_each_while(objects->items, objects->count, object, !code)
        if (!object->answered && is_admitted(together, object->inputs))
            members[count++] = object;
    for (size_t at = 0; !code && count >= together->least && at < count; at += together->most) {
        size_t left = count - at;
        code = deploy(objects,
                      &(struct deployment){ together, members + at, left < together->most ? left : together->most });
    }
    return code;
}

int together_count_calls(const struct together *together, json_object *operations, const char *action,
                         json_object *calls)
{
    size_t count = 0;
    json_each(operations, operation)
        count += is_admitted(together, json_get_object(operation, "inputs"));
    if (count < together->least)
        count = 0;
    return calls_add(calls, "create", action, json_count(operations) - count) |
           calls_add(calls, "create", "deployments.createOrUpdate", (count + together->most - 1) / together->most);
}
