/* workload_ports.c - the ports and the health check of a workload's programs, see workload.h */
#include "plugins/topologies/swarmed/plan/workload.h"

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/topologies/swarmed/plan/plan.h"
#include "sdk/kit/sites.h"

#define HEALTH_KEY "config.workload.health"

static int first_port(const struct workload *workload)
{
    return json_object_get_int(json_at(json_get(workload->asked, "ports"), 0));
}

/* A gateway checks the port that it leads to. */
static int32_t check_health(const struct workload *workload)
{
    json_object *health = json_get(workload->asked, "health");
    const char *path = json_get_string(health, "path");
    struct memories_call *call = workload->spec->call;
    int port = first_port(workload);
    if (path && !port)
        return plugin_fail(call, MEMORIES_INVALID, HEALTH_KEY, "list the workload's ports in config.workload.ports",
                           "a health check needs a port, but the workload has none");
    if (json_get_int(health, "port", port) != port)
        return plugin_fail(call, MEMORIES_INVALID, HEALTH_KEY ".port", "remove the key",
                           "the gateways of a swarm can run health checks only on the first port of workload.ports, "
                           "which is %d",
                           port);
    if (path && !gateway_can_check(path))
        return plugin_fail(call, MEMORIES_INVALID, HEALTH_KEY ".path",
                           "choose a short path without special characters, such as /up",
                           "the gateways can't request this health check path, which is too long or has unusual "
                           "characters");
    return MEMORIES_OK;
}

int32_t ports_choose(struct workload *workload)
{
    struct spec *spec = workload->spec;
    workload->server = json_find_having(workload->programs, "serves_web");
    if (!workload->server)
        workload->server = json_find(workload->programs, "name", WEB);
    if (!workload->server)
        workload->server = workload->application;

    json_object *checked = json_get(json_get(workload->asked, "health"), "port");
    if (checked && !first_port(workload))
        spec->failed |= json_add(json_ensure_array(workload->asked, "ports"), json_ref(checked));
    int32_t code = check_health(workload);
    if (code)
        return code;

    /* Through gateways, a new task serves before the previous one stops. */
    bool is_checked = json_get(json_get(workload->asked, "health"), "path");
    if (is_checked)
        sites_prefer_port(spec, first_port(workload));
    if (is_checked && !balancer_is_wanted(spec))
        balancer_front_port(spec, first_port(workload));
    return MEMORIES_OK;
}

static void add_port(struct spec *spec, json_object *entry, int64_t published, int64_t target)
{
    spec->failed |= json_add_object(json_ensure_array(entry, "ports"), JSON_INT("published", published),
                                    JSON_INT("target", target));
}

static int32_t add_published(struct spec *spec, json_object *program, json_object *entry)
{
    json_each(json_get(json_get(program, CONTAINER), "published"), port) {
        if (json_get(port, "address"))
            return plugin_fail(
                spec->call, MEMORIES_INVALID, workload_key(spec, program, "publish"),
                "remove the key `publish`: the other services can already reach every port of this service "
                "by using the service's name",
                "a swarm can't publish a port on 127.0.0.1 only");
        add_port(spec, entry, json_get_int(port, "port", 0), json_get_int(port, "target", 0));
    }
    return MEMORIES_OK;
}

static bool is_published(const struct workload *workload, int port)
{
    json_each(workload->programs, program)
        if (json_find_int(json_get(json_get(program, CONTAINER), "published"), "port", port))
            return true;
    return false;
}

/* The plan precedes the image, so a port that is not named stands in until ports_settle. */
static void add_web_port(const struct workload *workload, json_object *program, json_object *entry)
{
    json_object *container = json_get(program, CONTAINER);
    struct spec *spec = workload->spec;
    int64_t target = container ? json_get_int(container, "port", 0) : first_port(workload);
    if (!target) {
        int64_t usual = json_get_int(container, "usual_port", 0);
        spec->failed |= json_fill(
            entry, JSON_OBJECT(IMAGE_PORT, JSON_INT("usual", usual), JSON_INT("published", first_port(workload))));
        target = usual ? usual : WEB_PORT;
    }

    add_port(spec, entry, first_port(workload), target);
    spec->failed |= json_set_format(json_get(entry, "env"), "PORT", "%lld", (long long)target);
}

/* ports_settle could not tell the two apart among the gateways' targets. */
static int32_t refuse_same_target(struct spec *spec, json_object *program, json_object *entry)
{
    json_object *ports = json_get(entry, "ports"), *web = json_at(ports, 0);
    json_each_while(ports, port, json_get(entry, IMAGE_PORT))
        if (port != web && json_equal(json_get(port, "target"), json_get(web, "target")))
            return plugin_fail(spec->call, MEMORIES_INVALID, workload_key(spec, program, "publish"),
                               "set `port` to the port on which the service serves HTTP",
                               "service %s lists its port %s under `publish`, but has no `port` key, so it is unclear "
                               "whether that port also serves the HTTP requests of the service's site",
                               program_name(program), json_object_get_string(json_get(port, "target")));
    return MEMORIES_OK;
}

/* The default check of a standalone accepts every status below 500, which a gateway's check can't. */
static int32_t add_check(const struct workload *workload, json_object *entry)
{
    json_object *health = json_get(workload->asked, "health");
    const char *host;
    int32_t code = workload_read_health_host(workload->spec, workload->asked, &host);
    if (code || !json_get(health, "path"))
        return code;

    const char *path = json_get(health, "status_below") ? NULL : json_get_string(health, "path");
    json_object *http = json_set_new_object(entry, "http");
    workload->spec->failed |= json_set_optional_ref(http, "start_period_s", json_get(health, "start_period_s")) ||
                              json_fill(http, JSON_INT("port", first_port(workload)), JSON_OPTIONAL_TEXT("check", path),
                                        JSON_OPTIONAL_TEXT("check_host", host));
    return MEMORIES_OK;
}

int32_t ports_plan(const struct workload *workload, json_object *program, json_object *entry)
{
    if (json_get(program, "serves_web"))
        add_web_port(workload, program, entry);
    int32_t code = add_published(workload->spec, program, entry);
    if (code || program != workload->server)
        return code;

    json_each(json_get(workload->asked, "ports"), listed) {
        int port = json_object_get_int(listed);
        if (!json_find_int(json_get(entry, "ports"), "published", port) && !is_published(workload, port))
            add_port(workload->spec, entry, port, port);
    }
    return FIRST_FAILURE(refuse_same_target(workload->spec, program, entry), add_check(workload, entry));
}
