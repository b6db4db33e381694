/* worker_node.c - the worker and the local models as services of a node, see worker.h */
#include <inttypes.h>

#include "common/base/json.h"
#include "plugins/common/worker.h"

#define PLACE "%c/worker/"
#define PROGRAM_HINT \
    "set the model's key `program` to a directory with a llama.cpp release, or to a conda-forge llama.cpp environment"
#define SYSTEM_PATH "/usr/local/bin:/usr/bin:/bin"

/* What is being added to one bootstrap. */
struct addition {
    struct spec *spec;
    json_object *bootstrap;
    json_object *services, *files, *trees; /* of its shipment */
    const char *address;
    struct worker_places places;
};

static bool is_on_this_machine(const struct spec *spec)
{
    return json_get_bool(spec->request, "on_this_machine", false);
}

/* Nodes on this machine may share one loopback. */
static const char *address_of(const struct spec *spec)
{
    return is_on_this_machine(spec) ? "%a" : "127.0.0.1";
}

const char *worker_endpoint(struct spec *spec)
{
    return plugin_format(spec->call, "%s:%d", address_of(spec), spec_inner_port(spec, WORKER_PORT));
}

int32_t worker_check_for_nodes(struct spec *spec)
{
    json_object *models = worker_models(spec);
    for (size_t i = 0; i < json_count(models); i++) {
        json_object *model = json_at(models, i);
        const char *where = plugin_format(spec->call, "config.server.models[%zu]", i);
        if (json_get(model, "image"))
            return plugin_fail(spec->call, MEMORIES_INVALID, where,
                               "set the model's key `program` or `package` instead of `image`",
                               "only a swarm can run a model from an image");
        if (json_get(model, "program") && json_get(model, "package"))
            return plugin_fail(spec->call, MEMORIES_INVALID, where, "remove one of the two keys",
                               "expected either `program` or `package`, found both");
        bool has_program = json_get(model, "program") || json_get(model, "package") || is_on_this_machine(spec);
        if (json_get(model, "file") && !has_program)
            return plugin_fail(spec->call, MEMORIES_INVALID, where,
                               PROGRAM_HINT ", or set package: NAME if the nodes' distribution has such a package",
                               "running the model file requires " MODEL_PROGRAM
                               ", but the configuration does not specify where the nodes get that program");
    }
    return MEMORIES_OK;
}

static void add_file(struct spec *spec, json_object *files, const char *path, const char *content)
{
    spec->failed |=
        json_add_object(files, JSON_TEXT("path", path), JSON_TEXT("content", content), JSON_TEXT("mode", "0600"));
}

/* Returns the place of the bundle on the node. */
static const char *add_tree(struct addition *addition, const char *reference)
{
    SPEC_ADD_WORDS(addition->spec, addition->trees, reference);
    return worker_bundle_path(addition->spec, &addition->places, reference);
}

static json_object *add_service(struct addition *addition, const char *name, const char *program)
{
    struct spec *spec = addition->spec;
    json_object *service = json_add_new_object(addition->services);
    spec->failed |= json_set_string(service, "name", name) | json_set_string(service, "restart", "always");
    SPEC_ADD_WORDS(spec, json_set_new_array(service, "command"), program);
    spec_set_user(spec, service, NULL);
    return service;
}

/* given: NULL for the program that this machine has. */
static void add_package(struct addition *addition, const char *given)
{
    const char *name = given ? given : "llama.cpp";
    json_object *packages = json_get_array(addition->bootstrap, "packages");
    if (json_find(packages, "name", name))
        return;
    json_object *package = json_add_new_object(packages);
    addition->spec->failed |= json_set_string(package, "name", name);
    if (!given)
        addition->spec->failed |=
            json_set_string(package, "hint", "put " MODEL_PROGRAM " into the PATH, or " PROGRAM_HINT);
    SPEC_ADD_WORDS(addition->spec, json_set_new_array(package, "commands"), MODEL_PROGRAM);
}

static void add_model(struct addition *addition, json_object *model, size_t index)
{
    struct spec *spec = addition->spec;
    const char *program = json_get_string(model, "program"), *package = json_get_string(model, "package");
    int port = spec_use_inner_port(spec, WORKER_PORT + 1 + (int)index);
    json_object *service = add_service(addition, worker_model_service(spec, model), MODEL_PROGRAM);
    json_object *command = json_get(service, "command");
    SPEC_ADD_WORDS(spec, command, "--host", addition->address, "--port", plugin_format(spec->call, "%d", port));
    worker_add_model_arguments(spec, &addition->places, model, command);
    add_tree(addition, json_get_string(model, "file"));
    addition->places.model_urls[index] = plugin_format(spec->call, "http://%s:%d/v1", addition->address, port);
    spec->failed |= !addition->places.model_urls[index];
    if (!program) {
        add_package(addition, package);
        return;
    }
    const char *tree = add_tree(addition, program);
    const char *path = tree ? plugin_format(spec->call, "%s/bin:%s:" SYSTEM_PATH, tree, tree) : NULL;
    spec->failed |= !path || json_set_string(json_set_new_object(service, "environment"), "PATH", path);
}

/* A changed file restarts the services that name it, or all if none does. So the worker's variables name its keys. */
static void add_keys(struct addition *addition, json_object *worker)
{
    struct spec *spec = addition->spec;
    json_object *models = worker_models(spec);
    for (size_t i = 0; i < json_count(models); i++) {
        const char *path = worker_key_path(spec, &addition->places, json_at(models, i));
        const char *variable = plugin_format(spec->call, "MEMORIES_KEY_FILE_%zu", i);
        if (!path)
            continue;
        add_file(spec, addition->files, path, worker_key(spec, &addition->places, json_at(models, i)));
        spec->failed |= !variable || json_set_string(json_ensure_object(worker, "environment"), variable, path);
    }
}

static void add_worker(struct addition *addition)
{
    struct spec *spec = addition->spec;
    json_object *sources = worker_sources(spec), *worker = add_service(addition, WORKER_NAME, WORKER_NAME);
    SPEC_ADD_WORDS(spec, json_get(worker, "command"), "--listen", addition->address, "--port",
                   plugin_format(spec->call, "%d", spec_use_inner_port(spec, WORKER_PORT)), "--settings",
                   PLACE "settings.json", "--token", PLACE "token", "--memory-mib",
                   plugin_format(spec->call, "%" PRId64, worker_memory_mib(spec)));
    if (is_on_this_machine(spec))
        SPEC_ADD_WORDS(spec, json_get(worker, "command"), "--plain");
    json_each(sources, source)
        if (json_get(source, "path"))
            add_tree(addition, json_get_string(source, "path"));
    add_file(spec, addition->files, PLACE "settings.json", worker_settings(spec, &addition->places));
    add_file(spec, addition->files, PLACE "token", WORKER_TOKEN);
    add_keys(addition, worker);
}

void worker_add_to_node(struct spec *spec, json_object *bootstrap)
{
    json_object *shipment = json_get(bootstrap, "shipment"), *models = worker_models(spec);
    struct addition addition = {
        .spec = spec,
        .bootstrap = bootstrap,
        .services = json_get(shipment, "services"),
        .files = json_get(shipment, "files"),
        .trees = json_set_new_array(shipment, "trees"),
        .address = address_of(spec),
        .places = { .bundles = "%c/shipping/trees/", .keys = PLACE "keys/", .has_specifiers = true },
    };
    for (size_t i = 0; i < json_count(models); i++)
        if (json_get(json_at(models, i), "file"))
            add_model(&addition, json_at(models, i), i);
    add_worker(&addition);
    spec->failed |= json_set_string(shipment, "program", WORKER_NAME);
}
