/*
 * plan_worker.c - the server's worker and its local models as services of the spec
 *
 * Each worker node runs the worker and each model. Servers reach a worker by TLS. llama-server may have been built
 * without that, so a worker asks only the models on its own node, in a network that does not leave it.
 */
#include <inttypes.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/topologies/swarmed/plan/plan.h"

#define PORT MEMORIES_STRINGIFY(SERVER_PORT)
#define USER MEMORIES_STRINGIFY(WORKER_USER_ID) ":" MEMORIES_STRINGIFY(WORKER_USER_ID)
/* The container has HAProxy too. */
#define GATEWAY_MEMORY_MIB 128

static json_object *add_service(struct spec *spec, const char *name, const char *image, const char *role)
{
    json_object *service = json_add_new_object(json_get_array(spec->document, "services"));
    spec->failed |= json_set_string(service, "name", name) | json_set_string(service, "image", image);
    spec->failed |= json_set_string(service, "user", USER) || !json_set_new_array(service, "bundles");
    spec->failed |= json_set_string(service, "mode", "global");
    spec->failed |= json_set_string(json_set_new_object(service, "placement"), "role", role);
    return service;
}

static void add_bundle(struct spec *spec, json_object *service, const char *reference)
{
    json_object *bundles = json_get_array(service, "bundles");
    if (reference && !json_has_string(bundles, reference))
        SPEC_ADD_WORDS(spec, bundles, reference);
}

static void add_secret(struct spec *spec, json_object *service, const char *path, const char *content)
{
    json_object *file = plan_secret(spec, service, path, content);
    spec->failed |= json_set_int(file, "uid", WORKER_USER_ID) | json_set_int(file, "gid", WORKER_USER_ID);
}

static void add_key(struct spec *spec, const struct worker_places *places, json_object *service, json_object *model)
{
    const char *path = worker_key_path(spec, places, model);
    if (path)
        add_secret(spec, service, path, worker_key(spec, places, model));
}

/* ---- Models ---- */

static int32_t check_model(struct spec *spec, json_object *model, size_t index, const char *service)
{
    json_object *services = json_get_array(spec->config, "services");
    const char *where = plugin_format(spec->call, "config.server.models[%zu]", index);
    bool has_program = json_get(model, "program"), has_image = json_get(model, "image");
    if (json_get(model, "package"))
        return plugin_fail(spec->call, MEMORIES_INVALID, where,
                           "remove the key `package`, and set `program` or `image` instead",
                           "a swarm runs " MODEL_PROGRAM " in a container, which can't use the node's packages");
    if (has_program && has_image)
        return plugin_fail(spec->call, MEMORIES_INVALID, where, "remove either the key `program` or the key `image`",
                           "expected either the key `program` or the key `image`, found both");
    if (!has_program && !has_image)
        return plugin_fail(spec->call, MEMORIES_INVALID, where,
                           "add `program: DIRECTORY` (a release of llama.cpp that runs on the nodes), or `image: NAME` "
                           "(an image whose entry point is that program)",
                           "running the model file requires " MODEL_PROGRAM
                           ", but the configuration does not specify where the nodes get that program");
    for (size_t i = 0; i < json_count(services); i++)
        if (!strcmp(json_get_string(json_at(services, i), "name"), service))
            return plugin_fail(
                spec->call, MEMORIES_INVALID, where, "rename either the model or the service that has the same name",
                "the model's service is named %s, which is already the name of config.services[%zu]", service, i);
    return MEMORIES_OK;
}

/* It runs on the worker's C library. Returns the list that takes its arguments. */
static json_object *add_program(struct spec *spec, const struct worker_places *places, json_object *service,
                                const char *program)
{
    const char *tree = worker_bundle_path(spec, places, program);
    const char *path = tree ? plugin_format(spec->call, "%s/bin:%s", tree, tree) : NULL;
    json_object *command = json_set_new_array(service, "command");
    spec->failed |= !path || json_set_string(json_set_new_object(service, "env"), "PATH", path);
    add_bundle(spec, service, program);
    SPEC_ADD_WORDS(spec, command, MODEL_PROGRAM);
    return command;
}

/* In a node's own network Docker resolves the containers' host names. While the container is away it asks the node's
 * name servers, none of which may answer for ".invalid" (RFC 6761). */
static int32_t add_model(struct spec *spec, struct worker_places *places, json_object *model, size_t index,
                         const char *role)
{
    const char *name = worker_model_service(spec, model), *program = json_get_string(model, "program");
    const char *host = plugin_format(spec->call, "%s.invalid", json_get_string(model, "name"));
    places->model_urls[index] = host ? plugin_format(spec->call, "http://%s:" PORT "/v1", host) : NULL;
    if (!name || !places->model_urls[index])
        return plugin_no_memory(spec->call);
    int32_t code = check_model(spec, model, index, name);
    if (code)
        return code;
    json_object *service = add_service(spec, name, program ? WORKER_NAME : json_get_string(model, "image"), role);
    json_object *words =
        program ? add_program(spec, places, service, program) : json_set_new_array(service, "arguments");
    SPEC_ADD_WORDS(spec, words, "--host", "0.0.0.0", "--port", PORT);
    worker_add_model_arguments(spec, places, model, words);
    add_bundle(spec, service, json_get_string(model, "file"));
    add_key(spec, places, service, model);
    spec->failed |= json_set_string(service, "hostname", host);
    SPEC_ADD_WORDS(spec, json_set_new_array(service, "networks"), MODEL_NETWORK);
    return MEMORIES_OK;
}

/* ---- The worker ---- */

/* Its settings are a secret too, since a source's URL may have one in it. */
static void add_command(struct spec *spec, const struct worker_places *places, json_object *worker)
{
    const char *const files[][3] = {
        { "--settings", SECRETS_DIRECTORY "settings.json", worker_settings(spec, places) },
        { "--token", SECRETS_DIRECTORY "token", WORKER_TOKEN },
        { "--certificate", SECRETS_DIRECTORY "gateway.pem", "secret:gateway/pem" },
    };
    json_object *command = json_set_new_array(worker, "command");
    SPEC_ADD_WORDS(spec, command, "/" WORKER_NAME, "--listen", "0.0.0.0", "--port", PORT, "--gateway", "--cache",
                   WORKER_CACHE, "--memory-mib", plugin_format(spec->call, "%" PRId64, worker_memory_mib(spec)));
    for (size_t i = 0; i < ARRAY_COUNT(files); i++) {
        SPEC_ADD_WORDS(spec, command, files[i][0], files[i][1]);
        add_secret(spec, worker, files[i][1], files[i][2]);
    }
    spec->failed |= json_set_string(json_set_new_object(worker, "env"), "PATH", "/");
}

static void add_worker(struct spec *spec, const struct worker_places *places, bool has_local_model, const char *role)
{
    json_object *sources = worker_sources(spec), *models = worker_models(spec);
    json_object *worker = add_service(spec, SERVER_WORKER, WORKER_NAME, role);
    json_object *limits = json_set_new_object(json_set_new_object(worker, "resources"), "limits");
    spec->failed |= json_set_int(limits, "memory_mb", ((worker_memory_mib(spec) + GATEWAY_MEMORY_MIB) << 20) / 1000000);
    add_command(spec, places, worker);
    json_each(sources, source)
        add_bundle(spec, worker, json_get_string(source, "path"));
    json_each(models, model)
        add_key(spec, places, worker, model);
    if (json_count(sources))
        spec->failed |= json_set_bool(worker, "needs_gdal", true);
    if (has_local_model)
        SPEC_ADD_WORDS(spec, json_set_new_array(worker, "networks"), SERVICE_NETWORK, MODEL_NETWORK);
}

int32_t plan_worker(struct spec *spec, const char *role)
{
    /* Each engine chooses the addresses of its own networks. */
    struct worker_places places = { .bundles = BUNDLES_DIRECTORY "/",
                                    .keys = SECRETS_DIRECTORY "key-",
                                    .model_addresses = "0.0.0.0/0" };
    json_object *models = worker_models(spec);
    bool has_local_model = false;
    for (size_t i = 0; i < json_count(models); i++) {
        if (!json_get(json_at(models, i), "file"))
            continue;
        int32_t code = add_model(spec, &places, json_at(models, i), i, role);
        if (code)
            return code;
        has_local_model = true;
    }
    add_worker(spec, &places, has_local_model, role);
    return MEMORIES_OK;
}
