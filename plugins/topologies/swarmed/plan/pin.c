/*
 * pin.c - `converge` with "pin": what the services' archives say, which `plan` may not read
 *
 * That is the id of each image, and the processors that it is for. The sources of files are checked here too.
 */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/product/architecture.h"
#include "common/product/bundle.h"
#include "common/product/installation.h"
#include "common/product/omission.h"
#include "plugins/topologies/swarmed/gateways/gateways.h"
#include "plugins/topologies/swarmed/images/images.h"
#include "plugins/topologies/swarmed/plan/plan.h"
#include "plugins/topologies/swarmed/services/services.h"

/* Images name architectures as Go does. Processors of 64 bits run the programs of their predecessors, too. */
static const char *processor_for(const char *architecture)
{
    if (!strcmp(architecture, "amd64") || !strcmp(architecture, "386"))
        return "x86_64";
    return !strcmp(architecture, "arm") || !strcmp(architecture, "aarch64") ? "arm64" : architecture;
}

/* Only Docker can tell which nodes satisfy constraints. */
static int add_placement(json_object *executable, json_object *placement)
{
    static const char *const keys[] = { "role", "node", NULL };
    int failed = json_take_members(executable, placement, keys);
    if (json_count(json_get_array(placement, "constraints")))
        failed |= json_set_bool(executable, "one_is_enough", true);
    return failed;
}

static int add_executable(struct memories_call *call, json_object *result, json_object *service, size_t index,
                          const char *architecture)
{
    if (!architecture || !*architecture || !json_get_int(service, "replicas", 1))
        return 0;
    bool is_own = json_get(service, "image_archive");
    const char *what = plugin_format(call, "the image of service %s%s", json_get_string(service, "name"),
                                     is_own ? "" : ", which is included with memories,");
    const char *where = is_own ? plugin_format(call, "config.services[%zu].image_archive", index) : "config.services";
    AUTO_FREE char *remedy = architecture_remedy(text_equals(architecture, "arm64") ? "x86_64" : "arm64");
    const char *hint =
        remedy ? plugin_format(call, "%s, and use the same CPU architecture for all nodes", remedy) : NULL;
    json_object *executable = json_add_new_object(json_ensure_array(result, "executables"));
    return !what || !where || !hint || json_set_string(executable, "architecture", processor_for(architecture)) ||
           json_set_string(executable, "what", what) || json_set_string(executable, "where", where) ||
           (!is_own && json_set_string(executable, "hint", hint)) ||
           add_placement(executable, json_get_object(service, "placement"));
}

static int add_built_executable(struct memories_call *call, json_object *service, json_object *result)
{
    const char *builder = json_get_string(service, "built_on");
    const char *what = plugin_format(call, "the workload's image, which %s builds for all nodes,", builder);
    json_object *executable = json_add_new_object(json_ensure_array(result, "executables"));
    return !what ||
           json_fill(executable, JSON_TEXT("built_on", builder), JSON_TEXT("what", what),
                     JSON_TEXT("where", "config.workload"),
                     JSON_TEXT("hint", "use the same CPU architecture for all nodes")) ||
           add_placement(executable, json_get_object(service, "placement"));
}

static int pin_worker(struct memories_call *call, json_object *request, json_object *service, size_t index,
                      json_object *result)
{
    const char *program = builtin_path(call, request, service, WORKER_NAME "/" WORKER_NAME);
    return !program || builtin_pin_architecture(request, service, WORKER_NAME, result) ||
           add_executable(call, result, service, index, architecture_of_program(program));
}

/* It is no error: a configuration may be checked on another machine than the one that deploys it. */
static int warn_if_missing(struct memories_call *call, json_object *request, json_object *service, json_object *result)
{
    const char *path = builtin_path(call, request, service, builtin_archive(request, service));
    if (!path || !access(path, F_OK) || json_get(result, "notes"))
        return !path;
    const char *text =
        plugin_format(call, MISSING_PACKAGE "has the image of service %s; " MISSING_PACKAGE_HINT,
                      builtin_package(service), json_get_string(service, "name"), builtin_package(service));
    return !text || json_add_object(json_set_new_array(result, "notes"), JSON_TEXT("where", "config.services"),
                                    JSON_TEXT("text", text), JSON_BOOL("warning", true));
}

static int pin_archive(struct memories_call *call, json_object *request, json_object *service, size_t index,
                       json_object *result)
{
    if (image_is_workload(service))
        return add_built_executable(call, service, result);

    AUTO_JSON json_object *configuration = NULL;
    if (image_pin_archive(call, request, service, result) ||
        image_read_configuration(call, request, service, &configuration) ||
        ports_pin_archive(service, configuration, result))
        return MEMORIES_NO_MEMORY;
    bool is_installed = image_is_archive(service) && !json_get(service, "image_archive");
    if (is_installed && (builtin_pin_architecture(request, service, builtin_archive(request, service), result) ||
                         builtin_pin_haproxy(request, service, configuration, result) ||
                         warn_if_missing(call, request, service, result)))
        return MEMORIES_NO_MEMORY;
    return add_executable(call, result, service, index, json_get_string(configuration, "architecture"));
}

/* After the service has been pinned. It has lego in its image, or from its node. */
static int32_t require_lego(struct memories_call *call, json_object *request, json_object *service, json_object *result)
{
    json_object *pinned = json_get(json_get(result, "pinned"), GATEWAY_SERVICE);
    if (json_get(json_get(request, "pinned"), GATEWAY_SERVICE) || json_get(pinned, "haproxy") ||
        (json_get(pinned, "image_id") && !strcmp(builtin_archive(request, service), GATEWAY_IMAGE ".tar")))
        return MEMORIES_OK;

    const char *hint = "run: apt-get install lego ca-certificates; then install the package " GATEWAY_PROGRAM
                       ", or if memories was built from its sources, build and install it again";
    if (bundle_exists())
        hint = builtin_remedy(call, request, service, GATEWAY_PROGRAM);
    return plugin_fail(call, MEMORIES_UNSUPPORTED, "config.network", hint,
                       "a swarm requests its certificates with lego, but this installation has no image that contains "
                       "lego (" GATEWAY_IMAGE ".tar)");
}

static int32_t refuse_omitted_images(struct memories_call *call, json_object *services)
{
    json_each(services, service) {
        struct omission omission;
        bool is_builtin = image_is_archive(service) && !json_get(service, "image_archive");
        if (is_builtin && omission_of_program(builtin_package(service), &omission))
            return plugin_fail(call, MEMORIES_UNSUPPORTED, "config", omission.hint, "%s, which service %s needs",
                               omission.problem, json_get_string(service, "name"));
    }
    return MEMORIES_OK;
}

int32_t swarm_pin(struct memories_call *call, json_object *request)
{
    json_object *services = json_get_array(json_get_object(request, "spec"), "services");
    int32_t code = files_check_sources(call, request);
    if (code)
        return code;
    code = refuse_omitted_images(call, services);
    if (code)
        return code;

    AUTO_JSON json_object *result = json_object_new_object();
    const char *programs = NULL;
    int failed = 0;
    for (size_t i = 0; !failed && i < json_count(services); i++) {
        json_object *service = json_at(services, i);
        if (image_has_programs(service) && (code = built_image_pin(call, request, service, &programs, result)))
            return code;
        if ((code = ready_image_check_archive(call, request, service)))
            return code;
        failed = (image_has_programs(service) ? pin_worker : pin_archive)(call, request, service, i, result);
        if (!failed && service_orders_certificates(service) && (code = require_lego(call, request, service, result)))
            return code;
    }
    return plugin_result(call, failed ? NULL : STEAL(result));
}
