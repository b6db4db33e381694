/* workload.c - turns the programs of config.workload into entries of config.services, see workload.h */
#include "plugins/topologies/swarmed/plan/workload.h"

#include "common/base/cleanup.h"
#include "common/base/json.h"

/* Docker wants an image's name beside its archive. */
#define ARCHIVE_IMAGE "memories-archive"

const char *program_name(json_object *program)
{
    return json_get_string_or(program, "name", ONLY_SERVICE);
}

bool program_is_workloads(json_object *program)
{
    return json_get_bool(json_get(program, CONTAINER), "is_workloads", true);
}

/* ---- One program ---- */

static void add_image(const struct workload *workload, json_object *program, json_object *entry)
{
    json_object *container = json_get(program, CONTAINER);
    struct spec *spec = workload->spec;
    if (workload->image && program_is_workloads(program)) {
        spec->failed |= json_fill(entry, JSON_TEXT("image", workload->image), JSON_TEXT("built_on", BUILDER));
        spec->failed |= workload->is_recipe && json_set_bool(entry, "host_usr", true);
        return;
    }

    spec->failed |= json_set_string(entry, "image", json_get_string_or(container, "image", ARCHIVE_IMAGE)) ||
                    json_set_optional_ref(entry, "image_archive", json_get(container, "archive"));
}

/* The entry's `command` is the image's entrypoint, so that `release` and the jobs only have to replace `arguments`. */
static int32_t add_entrypoint(const struct workload *workload, json_object *program, json_object *entry)
{
    json_object *entrypoint = json_get(json_get(program, CONTAINER), "entrypoint");
    struct spec *spec = workload->spec;
    if (json_count(entrypoint)) {
        spec->failed |= json_set_new(entry, "command", json_copy(entrypoint));
        return texts_expand(workload, json_get(entry, "command"), workload_key(spec, program, "entrypoint"));
    }

    if (entrypoint) /* Docker's way to say "none" */
        SPEC_ADD_WORDS(spec, json_set_new_array(entry, "command"), "");
    else if (json_get(entry, "host_usr")) /* a container's first process gets only the signals that it handles */
        SPEC_ADD_WORDS(spec, json_set_new_array(entry, "command"), "tini", "--");
    return MEMORIES_OK;
}

static int32_t add_arguments(const struct workload *workload, json_object *program, json_object *entry)
{
    json_object *command = json_get(program, "command"), *container = json_get(program, CONTAINER);
    json_object *entrypoint = json_get(container, "entrypoint");
    const char *where = workload_key(workload->spec, program, "command");
    bool is_images_own = container && json_count(command) == 1 && json_has_string(command, IMAGE_COMMAND);
    if (!is_images_own)
        return texts_set_command(workload, program, command, where, entry, "arguments");

    if (entrypoint && !json_count(entrypoint))
        return plugin_fail(workload->spec->call, MEMORIES_INVALID, where, "add a command",
                           "with an empty entrypoint, service %s has nothing to run", program_name(program));
    return MEMORIES_OK;
}

static int32_t add_variables(const struct workload *workload, json_object *program, json_object *entry)
{
    AUTO_JSON json_object *variables = json_object_new_object();
    struct spec *spec = workload->spec;
    spec->failed |= json_set_all(variables, json_get(workload->asked, "environment")) ||
                    json_set_all(variables, json_get(program, "environment")) ||
                    json_set_new(entry, "env", json_copy(variables));
    return texts_expand_variables(workload, entry, workload_key(spec, program, "environment"));
}

static json_object *own_or_inherited(const struct workload *workload, json_object *program, const char *key)
{
    json_object *own = json_get(program, key);
    return own ? own : json_get(workload->asked, key);
}

static void add_settings(const struct workload *workload, json_object *program, json_object *entry)
{
    static const char *const of_container[] = { "user", "working_dir", NULL };
    struct spec *spec = workload->spec;
    spec->failed |=
        json_take_members(entry, json_get(program, CONTAINER), of_container) ||
        json_set_optional_ref(entry, "stop_signal", own_or_inherited(workload, program, "stop_signal")) ||
        json_set_optional_ref(entry, "stop_timeout_ms", own_or_inherited(workload, program, "stop_timeout_ms"));
}

/* After the placement. `scale` plans again, so web grows with the swarm. A global service would do that too, but Docker
 * would have to remove it when it gets a number of replicas. */
static void add_replicas(const struct workload *workload, json_object *program, json_object *entry)
{
    json_object *asked = json_get(program, "replicas");
    if (!asked && program == workload->server)
        asked = json_get(workload->asked, "replicas");

    bool is_web = json_get(program, "serves_web") || json_says(program, "name", WEB);
    int usual = is_web && !json_get(entry, "placement") ? workload->node_count : 1;
    workload->spec->failed |= json_set_int(entry, "replicas", asked ? json_object_get_int(asked) : usual);
}

static void warn_of_gunicorn(struct spec *spec, json_object *entry)
{
    AUTO_JSON json_object *service =
        json_build(JSON_REF("name", json_get(entry, "name")), JSON_REF("command", json_get(entry, "arguments")),
                   JSON_REF("environment", json_get(entry, "env")));
    workload_warn_of_gunicorn(spec, service);
}

static int32_t add_program(const struct workload *workload, json_object *program)
{
    struct spec *spec = workload->spec;
    int32_t code = refuse_program_keys(workload, program);
    if (code)
        return code;

    json_object *entry = json_add_new_object(json_ensure_array(spec->config, "services"));
    if (json_fill(entry, JSON_TEXT("name", program_name(program)), JSON_BOOL("of_workload", true)))
        return plugin_no_memory(spec->call);
    add_image(workload, program, entry);
    add_settings(workload, program, entry);

    code = FIRST_FAILURE(add_entrypoint(workload, program, entry), add_arguments(workload, program, entry),
                         add_variables(workload, program, entry), ports_plan(workload, program, entry),
                         storage_plan(workload, program, entry));
    add_replicas(workload, program, entry);
    warn_of_gunicorn(spec, entry);
    return code;
}

/* ---- The workload ---- */

static int32_t read_programs(struct workload *workload)
{
    json_object *asked = workload->asked;
    struct spec *spec = workload->spec;
    spec->failed |= json_set_bool(asked, ON_CLUSTER, true);
    int32_t code = workload_read(spec, asked);
    if (code)
        return code;

    json_object *services = json_get_array(asked, "services");
    workload->programs = services ? json_ref(services) : json_object_new_array();
    if (!services && json_add(workload->programs, json_ref(asked)))
        return plugin_no_memory(spec->call);

    workload->application = workload_find_application(workload->programs);
    return MEMORIES_OK;
}

int32_t plan_workload(struct workload *workload, struct spec *spec, int node_count)
{
    *workload =
        (struct workload){ .spec = spec, .node_count = node_count, .asked = json_get_object(spec->config, "workload") };
    if (!workload->asked)
        return MEMORIES_OK;

    int32_t code = FIRST_FAILURE(refuse_workload_keys(spec, workload->asked), read_programs(workload),
                                 builder_plan_image(workload), ports_choose(workload));
    json_each_while(workload->programs, program, !code)
        code = add_program(workload, program);
    return !code && spec->failed ? plugin_no_memory(spec->call) : code;
}

void plan_workload_release(struct workload *workload)
{
    json_object_put(workload->programs);
    json_object_put(workload->builder);
}
