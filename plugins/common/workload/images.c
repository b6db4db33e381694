/* images.c - plans the services that run in containers, see workload.h */
#include "plugins/common/workload/workload.h"

#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "common/product/rules.h"

#define LOOPBACK "127.0.0.1"

/* Each key of a service with its name in `container`. The workload may have them too, for its own image. */
static const struct {
    const char *key, *member;
} keys[] = {
    { "image", "image" },
    { "image_archive", "archive" },
    { "entrypoint", "entrypoint" },
    { "image_user", "user" },
    { "working_dir", "working_dir" },
    { "volumes", "volumes" },
    { "port", "port" },
    { "publish", "publish" },
    { "depends_on", "depends_on" },
    { "disposable", "disposable" },
};

static const char *first_key(json_object *holder)
{
    for (size_t i = 0; i < ARRAY_COUNT(keys); i++)
        if (json_get(holder, keys[i].key))
            return keys[i].key;
    return NULL;
}

bool images_are_named(json_object *workload)
{
    json_each(json_get_array(workload, "services"), service)
        if (first_key(service))
            return true;
    json_each_member(json_get_object(workload, "services"), name, service)
        if (first_key(service))
            return true;
    return first_key(workload);
}

bool images_have_containers(const struct spec *spec, json_object *workload)
{
    bool is_usual = json_get(workload, ON_CLUSTER) || later_rule_applies(spec->request, RULE_CONTAINERS);
    return images_are_named(workload) || (build_dockerfile(workload) && is_usual);
}

/* ---- Checks ---- */

static int32_t check_keys(struct spec *spec, json_object *holder, bool has_image)
{
    if (json_get(holder, "image") && json_get(holder, "image_archive"))
        return plugin_fail(spec->call, MEMORIES_INVALID, workload_key(spec, holder, "image"),
                           "remove the key `image`; the archive must contain a single image",
                           "expected either `image` or `image_archive`, found both");
    if (!has_image && first_key(holder))
        return plugin_fail(spec->call, MEMORIES_INVALID, workload_key(spec, holder, first_key(holder)),
                           "remove the key, or add the key `image` or the setting `build: dockerfile`",
                           "this key applies only to a program that runs from an image, but no image is configured");

    json_each_string(json_get(holder, "volumes"), volume) {
        if (strstr(volume, "/.."))
            return plugin_fail(spec->call, MEMORIES_INVALID, workload_key(spec, holder, "volumes"),
                               "write the path without \"..\"", "expected a path without \"..\", found \"%s\"", volume);
    }
    return MEMORIES_OK;
}

static int32_t check_workload(struct spec *spec, json_object *workload)
{
    bool has_files_too = json_get(workload, "build") || json_get(workload, "static");
    if (names_image(workload) && has_files_too)
        return plugin_fail(spec->call, MEMORIES_INVALID, "config.workload",
                           "to run an image in addition to `build` or `static`, set the image on an entry of "
                           "workload.services",
                           "the workload's `image` can't be combined with `build` or `static`");
    return check_keys(spec, workload, images_has_own(workload));
}

static bool waits_for_itself(struct spec *spec, json_object *services, json_object *service)
{
    AUTO_JSON json_object *awaited = json_object_new_array();
    spec->failed |= json_add_all(awaited, json_get(service, "depends_on"));
    for (size_t i = 0; i < json_count(awaited); i++) {
        json_each_string(json_get(json_find(services, "name", json_string_at(awaited, i)), "depends_on"), name)
            spec->failed |= !json_has_string(awaited, name) && json_add_string(awaited, name);
    }
    return json_has_string(awaited, json_get_string(service, "name"));
}

static int32_t check_dependencies(struct spec *spec, json_object *services, json_object *service)
{
    const char *where = workload_key(spec, service, "depends_on");
    json_each_string(json_get(service, "depends_on"), name) {
        if (!json_get(json_find(services, "name", name), CONTAINER))
            return plugin_fail(spec->call, MEMORIES_INVALID, where, "name a service that runs from a container image",
                               "there is no such service \"%s\"", name);
    }

    if (waits_for_itself(spec, services, service))
        return plugin_fail(spec->call, MEMORIES_INVALID, where, "remove one of these dependencies",
                           "circular dependency: the service would wait for itself");
    return MEMORIES_OK;
}

/* ---- The long form ---- */

static int32_t add_container(struct spec *spec, json_object *workload, json_object *program)
{
    bool is_workloads = program == workload || !names_image(program);
    bool has_image = !is_workloads || images_has_own(workload);
    int32_t code = check_keys(spec, program, has_image);
    if (code || !has_image)
        return code;

    if (!json_get(program, "command"))
        spec->failed |= json_set_string(program, "command", IMAGE_COMMAND);
    if (!images_have_containers(spec, workload))
        return MEMORIES_OK;

    json_object *container = json_set_new_object(program, CONTAINER);
    spec->failed |= json_set_bool(container, "is_workloads", is_workloads);
    for (size_t i = 0; i < ARRAY_COUNT(keys); i++) {
        json_object *from = is_workloads && !json_get(program, keys[i].key) ? workload : program;
        spec->failed |= json_set_optional_ref(container, keys[i].member, json_get(from, keys[i].key));
    }
    return MEMORIES_OK;
}

int32_t images_expand(struct spec *spec, json_object *workload)
{
    json_object *services = json_get_array(workload, "services");
    int32_t code = check_workload(spec, workload);
    if (!code && json_get(workload, "command"))
        code = add_container(spec, workload, workload);
    json_each_while(services, service, !code)
        code = add_container(spec, workload, service);
    json_each_while(services, service, !code)
        code = check_dependencies(spec, services, service);

    /* An entrypoint that changes the user drops the group that opens the database's socket. */
    if (images_have_containers(spec, workload) && json_get(workload, "database") && !json_get(workload, "database_url"))
        spec->failed |= json_set_string(workload, "database_url", "tcp");
    return code;
}

/* ---- Ports ---- */

static bool has_port(json_object *ports, int64_t number)
{
    json_each(ports, port)
        if (json_object_get_int64(port) == number)
            return true;
    return false;
}

static int add_published(json_object *container, bool is_on_loopback, int64_t port, int64_t target)
{
    return json_add_object(json_ensure_array(container, "published"), JSON_INT("port", port),
                           JSON_INT("target", target), JSON_OPTIONAL_TEXT("address", is_on_loopback ? LOOPBACK : NULL));
}

/* taken: the node's ports that lead to a container. */
static int32_t publish(struct spec *spec, json_object *workload, json_object *program, json_object *taken)
{
    json_object *container = json_get(program, CONTAINER);
    json_each_string(json_get(container, "publish"), text) {
        const char *rest = text_after(text, LOOPBACK ":");
        char *end;
        long port = strtol(rest ? rest : text, &end, 10), target = strtol(end + 1, NULL, 10);
        if (port > UINT16_MAX || target > UINT16_MAX)
            return plugin_fail(spec->call, MEMORIES_INVALID, workload_key(spec, program, "publish"), NULL,
                               "expected ports from 1 to 65535, found \"%s\"", text);
        if (has_port(taken, port))
            return plugin_fail(spec->call, MEMORIES_INVALID, workload_key(spec, program, "publish"),
                               "choose another port; the first port of workload.ports belongs to the service `web`",
                               "port %ld of the node is already mapped to a container", port);

        spec->failed |= add_published(container, rest, port, target) || json_add(taken, json_object_new_int64(port));
        if (!rest && !has_port(json_get(workload, "ports"), port))
            spec->failed |= json_add(json_ensure_array(workload, "ports"), json_object_new_int64(port));
    }

    if (container)
        json_object_object_del(container, "publish");
    return MEMORIES_OK;
}

static int32_t take_web_port(struct spec *spec, json_object *workload, json_object *program, json_object *taken)
{
    json_object *container = json_get(program, CONTAINER);
    if (json_get(container, "serves_web")) {
        spec->failed |= json_add(taken, json_ref(json_at(json_get(workload, "ports"), 0)));
        return MEMORIES_OK;
    }

    if (container && json_get(program, "port"))
        return plugin_fail(
            spec->call, MEMORIES_INVALID, workload_key(spec, program, "port"),
            "to expose the port, rename the service to `web`, or use the key `publish`; other containers "
            "can already reach all ports of this service",
            "only the service `web` accepts this key, `port`");
    return MEMORIES_OK;
}

/* Without a program on the node's own network, the listed ports can only be the first container's. */
static void publish_rest(struct spec *spec, json_object *workload, json_object *programs, json_object *taken)
{
    json_each(programs, program)
        if (!json_get(program, CONTAINER))
            return;

    AUTO_JSON json_object *ports = json_object_new_array();
    json_object *health_port = json_get(json_get(workload, "health"), "port");
    spec->failed |=
        json_add_all(ports, json_get(workload, "ports")) || (health_port && json_add(ports, json_ref(health_port)));

    json_each(ports, port) {
        int64_t number = json_object_get_int64(port);
        if (!has_port(taken, number))
            spec->failed |= add_published(json_get(json_at(programs, 0), CONTAINER), false, number, number) ||
                            json_add(taken, json_ref(port));
    }
}

int32_t images_publish(struct spec *spec, json_object *workload)
{
    AUTO_JSON json_object *programs = json_object_new_array(), *taken = json_object_new_array();
    json_object *services = json_get_array(workload, "services");
    spec->failed |= services ? json_add_all(programs, services) : json_add(programs, json_ref(workload));

    int32_t code = MEMORIES_OK;
    json_each_while(programs, program, !code)
        code = take_web_port(spec, workload, program, taken);
    json_each_while(programs, program, !code)
        code = publish(spec, workload, program, taken);
    if (!code)
        publish_rest(spec, workload, programs, taken);
    return code;
}
