/* builder.c - the shipment of the manager that builds a workload's image, and spec.release; see workload.h */
#include "plugins/topologies/swarmed/plan/workload.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "common/product/packages.h"
#include "plugins/topologies/swarmed/images/images.h"
#include "plugins/topologies/swarmed/plan/plan.h"

json_object *swarm_builder_shipment(json_object *spec)
{
    json_object *builder = json_find(json_get_array(spec, "nodes"), "name", BUILDER);
    return json_get_object(json_get_object(builder, "bootstrap"), "shipment");
}

/* ---- The image ---- */

/* What a version is built from. A secret of the build only grants access, and a timeout changes no file. */
static json_object *describe_inputs(const struct workload *workload)
{
    static const char *const of_shipment[] = { "directory", "build", "static", "keep", NULL };
    AUTO_JSON json_object *inputs =
        json_build(JSON_OPTIONAL_TEXT("rebuilt", json_get_string(workload->spec->config, "rebuilt_at")),
                   JSON_BOOL("has_data", storage_has_data(workload)));
    if (json_take_members(inputs, json_get(workload->builder, "shipment"), of_shipment) ||
        json_set_optional_ref(inputs, "packages", json_get(workload->asked, "packages")))
        return NULL;

    json_object *copy = json_copy(inputs), *build = json_get(copy, "build");
    if (build) {
        json_object_object_del(build, "secrets");
        json_object_object_del(build, "timeout_s");
    }
    return copy;
}

/* A name does not depend on the deployment, so that a restored backup finds its image. */
static const char *digest_of(struct spec *spec, json_object *inputs)
{
    const char *text = inputs ? json_object_to_json_string_ext(inputs, JSON_C_TO_STRING_PLAIN) : NULL;
    return encode_digest(spec->call, text);
}

static bool needs_build(const struct workload *workload)
{
    json_object *asked = workload->asked;
    bool has_ready_image = images_has_own(asked) && !build_dockerfile(asked);
    json_each_while(workload->programs, program, json_get(asked, "directory") && !has_ready_image)
        if (program_is_workloads(program))
            return true;
    return false;
}

int32_t builder_plan_image(struct workload *workload)
{
    struct spec *spec = workload->spec;
    json_object *directory = json_get(workload->asked, "directory");
    workload->builder = json_object_new_object();
    json_object *shipment = json_set_new_object(workload->builder, "shipment");
    spec->failed |=
        json_set_int(shipment, "port", SPEC_RECEIVER_PORT) || json_set_optional_ref(shipment, "directory", directory);
    int32_t code = build_plan(spec, workload->asked, workload->builder);
    if (code)
        return code;

    if (!needs_build(workload) && directory)
        return plugin_fail(spec->call, MEMORIES_INVALID, "config.workload.directory",
                           "remove workload.directory, and list the files that the images need in workload.files",
                           "a swarm uses workload.directory only to build an image, but every service already has a "
                           "prebuilt image");

    json_object *writer = json_set_new_object(workload->builder, "writer");
    code = storage_describe_writer(workload, writer);
    if (code || !directory)
        return code;

    AUTO_JSON json_object *inputs = describe_inputs(workload);
    spec->failed |= !writer || json_set_all(inputs, writer);
    const char *digest = digest_of(spec, inputs);
    workload->is_recipe = !build_dockerfile(workload->asked);
    workload->image = digest ? plugin_format(spec->call, WORKLOAD_REPOSITORY ":%s", digest) : NULL;
    return workload->image ? MEMORIES_OK : plugin_no_memory(spec->call);
}

/* ---- Packages ---- */

static void add_packages(struct spec *spec, json_object *bootstrap, json_object *packages)
{
    json_each(packages, package)
        if (!json_has(json_get(bootstrap, "packages"), package))
            spec->failed |= json_add(json_ensure_array(bootstrap, "packages"), json_copy(package));
}

/* Only the builder needs podman, but the image of a recipe uses the programs and libraries of each node. */
static void install_packages(const struct workload *workload)
{
    struct spec *spec = workload->spec;
    json_each(spec->nodes, node) {
        json_object *bootstrap = json_get(node, "bootstrap");
        if (!workload->is_recipe && !json_says(node, "name", BUILDER))
            continue;

        add_packages(spec, bootstrap, json_get(workload->asked, "packages"));
        add_packages(spec, bootstrap, json_get(workload->builder, "packages"));
        spec->failed |= workload->is_recipe && packages_require(bootstrap, "tini", "tini");
    }
}

/* ---- The shipment ---- */

static json_object *service_of(const struct workload *workload, json_object *program)
{
    return json_find(json_get(workload->spec->document, "services"), "name", program_name(program));
}

/* Docker never tells the content of a secret, which the containers of jobs need too. */
static void add_engine_service(const struct workload *workload, json_object *services, json_object *program)
{
    json_object *service = json_add_new_object(services), *planned = service_of(workload, program);
    const char *image = image_is_archive(planned) ? NULL : json_get_string(planned, "image");
    struct spec *spec = workload->spec;
    spec->failed |= json_fill(service, JSON_TEXT("name", program_name(program)), JSON_OPTIONAL_TEXT("image", image),
                              JSON_OPTIONAL_REF(IMAGE_PORT, json_get(planned, IMAGE_PORT)));
    storage_list_covered(workload, program, planned, service);

    if (json_get(planned, "secrets"))
        spec->failed |= json_set_new(service, "secrets", json_copy(json_get(planned, "secrets")));
    spec->failed |= texts_escape(spec, service);
}

static void add_engine(const struct workload *workload, json_object *shipment)
{
    json_object *engine = json_set_new_object(shipment, "engine");
    workload->spec->failed |= json_fill(
        engine, JSON_TEXT("socket", text_after(ENGINE_SOCKET, "unix://")), JSON_OPTIONAL_TEXT("image", workload->image),
        JSON_OPTIONAL_TEXT("volume", storage_has_data(workload) ? WORKLOAD_VOLUME : NULL));

    json_object *writer = json_get(workload->builder, "writer");
    workload->spec->failed |= json_set_all(engine, writer) || texts_escape(workload->spec, engine);

    json_object *services = json_set_new_array(engine, "services");
    add_engine_service(workload, services, workload->application);
    json_each(workload->programs, program)
        if (program != workload->application)
            add_engine_service(workload, services, program);
}

/* Jobs wait while their service has another version. It covers all that can change the code or make `release` due. */
static void add_version(const struct workload *workload, json_object *engine)
{
    static const char *const of_service[] = { "image", "image_archive", NULL };
    struct spec *spec = workload->spec;
    json_object *application = service_of(workload, workload->application);
    json_object *key = json_get(json_get(spec->document, "release"), "key");
    AUTO_JSON json_object *inputs =
        json_build(JSON_OPTIONAL_REF("rebuilt", json_get(spec->config, "rebuilt_at")), JSON_OPTIONAL_REF("key", key),
                   JSON_OPTIONAL_REF("env", key ? json_get(application, "env") : NULL));
    json_each(workload->programs, program) {
        json_object *image = json_add_new_object(json_ensure_array(inputs, "images"));
        spec->failed |= json_take_members(image, service_of(workload, program), of_service);
    }

    const char *version = digest_of(spec, inputs);
    spec->failed |= !version || json_set_string(engine, "version", version);
}

static int32_t complete_job(const struct workload *workload, json_object *job)
{
    struct spec *spec = workload->spec;
    json_object *program = json_find(workload->programs, "name", json_get_string_or(job, "service", ""));
    if (!program)
        program = workload->application;

    const char *where = plugin_format(spec->call, "config.workload.jobs.%s.command", json_get_string(job, "name"));
    int32_t code = texts_set_command(workload, program, json_get(job, "command"), where, job, "command");
    spec->failed |=
        texts_escape(spec, json_get(job, "command")) || json_set_string(job, "service", program_name(program));
    return code;
}

static int32_t add_shipment(const struct workload *workload)
{
    struct spec *spec = workload->spec;
    json_object *shipment = json_get(workload->builder, "shipment");
    json_object *bootstrap = json_get(json_find(spec->nodes, "name", BUILDER), "bootstrap");
    spec->failed |= json_set(bootstrap, "shipment", json_ref(shipment)) ||
                    json_set_optional_ref(shipment, "registries", json_get(spec->config, "registries"));
    add_engine(workload, shipment);
    add_version(workload, json_get(shipment, "engine"));

    const struct spec_opening receiver = { "memories-receiver", "tcp", SPEC_OPERATORS,
                                           (const int[]){ SPEC_RECEIVER_PORT }, 1 };
    spec_open(spec, &receiver);

    int32_t code = jobs_plan(spec, workload->asked, json_get(json_get(shipment, "engine"), "services"), shipment);
    json_each_while(json_get(shipment, "jobs"), job, !code)
        code = complete_job(workload, job);
    return code;
}

/* ---- The release command ---- */

static int add_sources(const struct workload *workload, json_object *inputs)
{
    int failed = 0;
    json_each(json_get(workload->asked, "files"), file)
        if (json_get(file, "source"))
            failed |= json_add_string(json_ensure_array(inputs, "sources"), json_get_string(file, "source"));

    if (json_get(inputs, "sources"))
        json_sort_strings(json_get(inputs, "sources"));
    return failed;
}

/* As on a standalone, a change of variables alone is no new version. */
static const char *release_key(const struct workload *workload, json_object *command)
{
    static const char *const of_ready_image[] = { "image", "archive", NULL };
    AUTO_JSON json_object *inputs = describe_inputs(workload);
    json_object *build = json_get(inputs, "build");
    if (build) {
        json_object_object_del(build, "plain");
        json_object_object_del(build, "withheld");
    }

    bool failed = json_take_members(inputs, json_get(workload->application, CONTAINER), of_ready_image) ||
                  add_sources(workload, inputs) || json_set(inputs, "command", json_ref(command));
    return failed ? NULL : digest_of(workload->spec, inputs);
}

static int32_t add_release(const struct workload *workload)
{
    struct spec *spec = workload->spec;
    json_object *command = json_get(workload->asked, "release");
    if (!command)
        return MEMORIES_OK;

    const char *key = release_key(workload, command);
    json_object *release = json_set_new_object(spec->document, "release");
    int64_t timeout_s = json_get_int(workload->asked, "release_timeout_s", RELEASE_TIMEOUT_S);
    spec->failed |= !key || json_fill(release, JSON_TEXT("service", program_name(workload->application)),
                                      JSON_INT("timeout_s", timeout_s), JSON_TEXT("key", key));
    spec->failed |= json_set_optional_ref(release, "start_period_s",
                                          json_get(json_get(workload->asked, "health"), "start_period_s"));
    return texts_set_command(workload, workload->application, command, "config.workload.release", release, "command");
}

/* ---- All of it ---- */

static int32_t check_receiver_port(struct spec *spec)
{
    bool is_taken = json_get_int(json_get(spec->config, "swarm"), "engine_port", ENGINE_PORT) == SPEC_RECEIVER_PORT;
    json_each(json_get(spec->document, "services"), service)
        is_taken |= json_find_int(json_get(service, "ports"), "published", SPEC_RECEIVER_PORT) != NULL;
    if (!is_taken)
        return MEMORIES_OK;

    return plugin_fail(
        spec->call, MEMORIES_INVALID, "config.workload", "use another port for the service or for the Docker engine",
        "port %d is reserved: " BUILDER " receives the workload's files on that port", SPEC_RECEIVER_PORT);
}

int32_t builder_plan(const struct workload *workload)
{
    if (!workload->asked)
        return MEMORIES_OK;

    install_packages(workload);
    return FIRST_FAILURE(check_receiver_port(workload->spec), add_release(workload), add_shipment(workload));
}
