/*
 * ready_image.c - the images of a workload's services that no node builds
 *
 * The builder pins each tag when it gets its shipment, and the core passes the pins on as "tools". The services name
 * the digest, so no node can run other code than `release` was run for. The builder also checks each image's VOLUMEs
 * (node/updater/engine_volumes.py), except those of an archive, which it does not get.
 */
#include <ctype.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/topologies/swarmed/images/images.h"

/* ---- Pins ---- */

bool image_is_ready(json_object *service)
{
    return json_get_bool(service, "of_workload", false) && !image_is_workload(service) && !image_is_archive(service);
}

const char *ready_image_find(struct swarm *swarm, json_object *service)
{
    const char *name = json_get_string(service, "image");
    if (strchr(name, '@'))
        return name;

    /* As pin_name in node/updater/entering.py. */
    const char *rebuilt = json_get_string(swarm_builder_shipment(swarm->spec), "rebuilt");
    const char *key = swarm_format(swarm, "image %s%s%s", name, rebuilt ? " " : "", rebuilt ? rebuilt : "");
    const char *digest = json_get_string(json_get(swarm->request, "tools"), key);
    return digest ? swarm_format(swarm, "%s@%s", name, digest) : NULL;
}

int32_t ready_image_reference(struct swarm *swarm, json_object *service, const char **reference)
{
    *reference = ready_image_find(swarm, service);
    if (*reference)
        return MEMORIES_OK;

    return plugin_fail(
        swarm->call, MEMORIES_NOT_FOUND, "config.workload",
        plugin_format(swarm->call, "pin the image with: memories update %s --rebuild", swarm->deployment),
        "the image %s of service %s is not pinned to a digest yet", json_get_string(service, "image"),
        json_get_string(service, "name"));
}

/* ---- The VOLUMEs of an archive ---- */

/* Without slashes at its ends. NULL: no memory. */
static const char *bare_path(struct memories_call *call, const char *path)
{
    path += strspn(path, "/");
    size_t length = strlen(path);
    while (length && path[length - 1] == '/')
        length--;
    return plugin_format(call, "%.*s", (int)length, path);
}

static bool is_covered(struct memories_call *call, const char *bare, json_object *covered)
{
    static const char *const temporary[] = { "tmp", "run", "var/run", "var/tmp", NULL };
    json_each_string(covered, path)
        if (text_equals(bare, bare_path(call, path)))
            return true;
    return text_is_listed(bare, temporary);
}

static int32_t refuse_volume(struct memories_call *call, const char *service, const char *bare)
{
    struct buffer name = plugin_buffer(call);
    buffer_printf(&name, "%s-", service);
    for (const char *at = bare; *at; at++)
        buffer_add_bytes(&name, isalnum((unsigned char)*at) ? at : "-", 1);
    if (!buffer_text(&name))
        return plugin_no_memory(call);

    const char *hint = plugin_format(call,
                                     "to keep the files on one node, add volumes: [\"%s:/%s\"] to the service; if the "
                                     "files are temporary, add disposable: [\"/%s\"]",
                                     buffer_text(&name), bare, bare);
    return plugin_fail(call, MEMORIES_INVALID, "config.workload", hint,
                       "the image of service %s has a VOLUME at /%s, whose files are lost whenever the swarm "
                       "replaces a task",
                       service, bare);
}

int32_t ready_image_check_archive(struct memories_call *call, json_object *request, json_object *service)
{
    if (!json_get_bool(service, "of_workload", false) || !json_get(service, "image_archive"))
        return MEMORIES_OK;

    AUTO_JSON json_object *configuration = NULL;
    if (image_read_configuration(call, request, service, &configuration))
        return plugin_no_memory(call);

    const char *name = json_get_string(service, "name");
    json_object *engine = json_get(swarm_builder_shipment(json_get(request, "spec")), "engine");
    json_object *covered = json_get(json_find(json_get(engine, "services"), "name", name), "covered");
    json_each_member(json_get_object(json_get(configuration, "config"), "Volumes"), path, options) {
        const char *bare = bare_path(call, path);
        if (!bare)
            return plugin_no_memory(call);
        if (!is_covered(call, bare, covered))
            return refuse_volume(call, name, bare);
    }
    return MEMORIES_OK;
}
