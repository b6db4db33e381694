/*
 * image.c - images that come as archives: into the nodes' engines, and what they are called there
 *
 * Such an image is named by its id, the digest of its content: no registry is asked, a name can't stand for something
 * else, and an archive that was built again is another image. The spec pins the id that the archive had at the last
 * update, so a plan shows a new build.
 *
 * The core keeps a copy of each archive, and the spec refers to that. A spec of an earlier version has the path of the
 * user's file, which may be gone or built again: then the image comes from a node that still has it. So does that of
 * the Memories Server after memories has been upgraded, until the next update.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "common/product/names.h"
#include "plugins/common/tar.h"
#include "plugins/topologies/swarmed/gateways/gateways.h"
#include "plugins/topologies/swarmed/images/images.h"
#include "plugins/topologies/swarmed/plan/plan.h"
#include "plugins/topologies/swarmed/services/services.h"

#define DIGEST_LENGTH 64

/* ---- archives ---- */

bool image_is_archive(json_object *service)
{
    return json_get(service, "image_archive") ||
           (!image_is_built(service) && !strcmp(json_get_string(service, "image"), BUILTIN_IMAGE));
}

bool image_archive_is_kept(json_object *service)
{
    return text_begins_with(json_get_string(service, "image_archive"), BUNDLE_PREFIX);
}

/* The path of a service's own archive; NULL if it has none. A copy that is lost gets a path that no file has. */
static const char *own_archive(json_object *request, json_object *service)
{
    const char *named = json_get_string(service, "image_archive");
    if (!image_archive_is_kept(service))
        return named;
    return json_get_string_or(json_get_object(request, "bundle_files"), named, "");
}

/* *path: NULL for an image that the nodes pull. */
static int32_t find_archive(struct memories_call *call, json_object *request, json_object *service, const char **path)
{
    *path = own_archive(request, service);
    if (*path || !image_is_archive(service))
        return MEMORIES_OK;
    *path = builtin_path(call, request, service, builtin_archive(request, service));
    return *path ? MEMORIES_OK : plugin_no_memory(call);
}

static const char *archive_remedy(struct swarm *swarm, json_object *service)
{
    if (json_get(service, "image_archive"))
        return "create the archive with `docker save`, and give its absolute path";

    const char *remedy = builtin_remedy(swarm->call, swarm->request, service, builtin_package(service));
    if (!remedy || service_has_gateway_image(service))
        return remedy;
    return plugin_format(swarm->call, "%s, or name another image", remedy);
}

static int32_t fail_on_archive(struct swarm *swarm, json_object *service, const char *path, const char *why)
{
    if (image_archive_is_kept(service))
        return plugin_fail(swarm->call, MEMORIES_INVALID, "config.services",
                           "create the archive with `docker save`, and give its path as image_archive",
                           "the image archive of service %s can't be used: %s", json_get_string(service, "name"), why);
    return plugin_fail(swarm->call, MEMORIES_NOT_FOUND, path, archive_remedy(swarm, service),
                       "the image archive of service %s can't be used: %s", json_get_string(service, "name"), why);
}

/* "blobs/sha256/0123…" or "0123….json": the digest in it. */
static const char *digest_in(const char *config)
{
    const char *slash = config ? strrchr(config, '/') : NULL;
    const char *digest = slash ? slash + 1 : config;
    return digest && strspn(digest, "0123456789abcdef") == DIGEST_LENGTH ? digest : NULL;
}

bool image_is_among(const char *image, json_object *tags)
{
    size_t length = strlen(image);
    json_each_string(tags, tag)
        if (tag && !strncmp(tag, image, length) && (!tag[length] || !strcmp(tag + length, ":latest")))
            return true;
    return false;
}

/* An archive may have several images: the one that has the service's name for it, or else the first. */
static json_object *find_entry(json_object *manifest, const char *image)
{
    for (size_t i = 0; i < json_count(manifest); i++)
        if (image_is_among(image, json_get_array(json_at(manifest, i), "RepoTags")))
            return json_at(manifest, i);
    return json_at(manifest, 0);
}

/* The id of the service's image in the archive. NULL, and *why, if there is none. */
static const char *find_id(struct memories_call *call, json_object *service, const char *path, const char **why)
{
    AUTO_FD int file = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    *why = file < 0 ? strerror(errno) : "the file is not an image archive";
    AUTO_FREE char *text = file < 0 ? NULL : tar_read_member(file, "manifest.json");
    AUTO_JSON json_object *manifest = json_tokener_parse(text ? text : "");
    const char *digest = digest_in(json_get_string(find_entry(manifest, json_get_string(service, "image")), "Config"));
    return digest ? plugin_format(call, "sha256:%.*s", DIGEST_LENGTH, digest) : NULL;
}

static int32_t read_id(struct swarm *swarm, json_object *service, const char *path, const char **id)
{
    const char *why;
    *id = find_id(swarm->call, service, path, &why);
    return *id ? MEMORIES_OK : fail_on_archive(swarm, service, path, why);
}

static const char *pinned_id(json_object *document, json_object *service)
{
    json_object *pinned = json_get_object(json_get_object(document, "pinned"), json_get_string(service, "name"));
    return json_get_string(pinned, "image_id");
}

int image_pin(json_object *document, const char *service, const char *id)
{
    json_object *pinned = json_ensure_object(document, "pinned");
    return json_set_string(json_set_new_object(pinned, service), "image_id", id);
}

static bool is_builtin(json_object *service)
{
    return image_is_archive(service) && !json_get(service, "image_archive");
}

static bool is_of_server(json_object *service)
{
    return is_builtin(service) &&
           (server_has_service(json_get_string(service, "name")) || service_has_gateway_image(service));
}

int image_pin_archive(struct memories_call *call, json_object *request, json_object *service, json_object *result)
{
    const char *path = own_archive(request, service), *why;
    bool is_pinned = !is_of_server(service) || service_has_gateway_image(service) ||
                     server_is_planned(json_get_object(request, "spec"));
    if (is_builtin(service) && is_pinned && find_archive(call, request, service, &path))
        return MEMORIES_NO_MEMORY;
    const char *id = path ? pinned_id(request, service) : NULL;
    if (path && !id)
        id = find_id(call, service, path, &why);
    return id ? image_pin(result, json_get_string(service, "name"), id) : 0;
}

int32_t image_require(struct swarm *swarm, json_object *spec, json_object *service)
{
    const char *path = own_archive(swarm->request, service), *id;
    return path && !pinned_id(spec, service) ? read_id(swarm, service, path, &id) : MEMORIES_OK;
}

const char *image_archive_problem(const struct swarm *swarm, json_object *service)
{
    const char *path = own_archive(swarm->request, service), *why = NULL;
    const char *id = path ? find_id(swarm->call, service, path, &why) : NULL, *pinned = pinned_id(swarm->spec, service);
    if (!id)
        return why;
    return pinned && strcmp(id, pinned) != 0
               ? "the archive now contains a different build of the image than the one that was deployed"
               : NULL;
}

int image_read_configuration(struct memories_call *call, json_object *request, json_object *service,
                             json_object **configuration)
{
    const char *path;
    if (find_archive(call, request, service, &path))
        return MEMORIES_NO_MEMORY;
    AUTO_FD int file = path ? open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK) : -1;
    AUTO_FREE char *listing = file < 0 ? NULL : tar_read_member(file, "manifest.json");
    AUTO_JSON json_object *manifest = listing ? json_tokener_parse(listing) : NULL;
    const char *name = json_get_string(find_entry(manifest, json_get_string(service, "image")), "Config");
    AUTO_FREE char *text = name ? tar_read_member(file, name) : NULL;
    *configuration = text ? json_tokener_parse(text) : NULL;
    return 0;
}

/* ---- engines ---- */

static bool may_run(json_object *service, const struct swarm_node *node)
{
    return !image_is_built(service) || json_says(json_get_object(service, "placement"), "role", node->role);
}

/* The nodes that need the service's image, and have none of this id or name. */
static int32_t find_lacking(struct swarm *swarm, const struct swarm_node *const *nodes, size_t count,
                            json_object *service, const char *id, const struct swarm_node **lacking,
                            size_t *lacking_count)
{
    const struct memories_http_response **responses;
    size_t asked = 0;
    for (size_t i = 0; i < count; i++)
        if (may_run(service, nodes[i]))
            lacking[asked++] = nodes[i];
    int32_t code =
        swarm_ask_all(swarm, lacking, asked, "GET", plugin_format(swarm->call, "/images/%s/json", id), &responses);
    for (size_t i = 0; !code && i < asked; i++)
        if (responses[i]->status != 200)
            lacking[(*lacking_count)++] = lacking[i];
    return code;
}

/* *holder: a node that has the image; NULL: none of those that answer. */
static int32_t find_holder(struct swarm *swarm, const char *id, const struct swarm_node **holder)
{
    const char *path = swarm_format(swarm, "/images/%s/json", id);
    int32_t code = MEMORIES_OK;
    *holder = NULL;
    array_each_while(swarm->nodes, swarm->count, node, !code && !*holder) {
        if (!node->info)
            continue;
        const struct memories_http_response *response;
        code = swarm_send(swarm, swarm_request(swarm, node, "GET", path, NULL), &response);
        *holder = !code && response->status == 200 ? node : NULL;
    }
    return code;
}

/* Earlier releases did not pin the server's image, so the swarm is asked. *id stays NULL if it has no such service. */
static int32_t find_running(struct swarm *swarm, const char *name, const char **id)
{
    int32_t code = swarm->services_listed || !swarm->manager ? MEMORIES_OK : swarm_read(swarm);
    json_object *listed = service_listed(swarm, name);
    if (listed && service_is_ours(swarm, listed))
        *id = plugin_copy(swarm->call, json_get_string(service_container(service_listed_spec(listed)), "Image"));
    return code;
}

/* A service keeps its built-in image as long as a node has it. */
static int32_t choose_builtin(struct swarm *swarm, json_object *service, const char *path, const char **chosen)
{
    const char *kept = pinned_id(swarm->spec, service), *why, *present = find_id(swarm->call, service, path, &why);
    const struct swarm_node *holder = NULL;
    int32_t code = MEMORIES_OK;
    if (!kept && !is_of_server(service))
        code = find_running(swarm, json_get_string(service, "name"), &kept);
    else if (!kept && server_is_outdated(swarm->spec))
        code = find_running(swarm, SERVER_API, &kept);

    if (!code && kept && !text_equals(kept, present))
        code = find_holder(swarm, kept, &holder);
    *chosen = holder ? kept : present;
    return code || *chosen ? code : fail_on_archive(swarm, service, path, why);
}

int32_t image_of(struct swarm *swarm, json_object *service, const char **image)
{
    if (image_is_workload(service))
        return workload_image_id(swarm, service, image);
    if (image_is_ready(service))
        return ready_image_reference(swarm, service, image);
    if (image_is_built(service))
        return (*image = built_image_name(swarm, service)) ? MEMORIES_OK : plugin_no_memory(swarm->call);
    const char *path, *pinned = pinned_id(swarm->spec, service);
    int32_t code = find_archive(swarm->call, swarm->request, service, &path);
    if (!code && is_of_server(service)) {
        const char **chosen = service_is_route(service)     ? &swarm->route_image
                              : service_is_gateway(service) ? &swarm->gateway_image
                                                            : &swarm->builtin_image;
        code = *chosen ? MEMORIES_OK : choose_builtin(swarm, service, path, chosen);
        *image = *chosen;
        return code;
    }
    if (!code && is_builtin(service))
        return choose_builtin(swarm, service, path, image);

    *image = pinned ? pinned : json_get_string(service, "image");
    return !code && path && !pinned ? read_id(swarm, service, path, image) : code;
}

/* For an image that its archive no longer has. */
static int32_t copy_image(struct swarm *swarm, const struct swarm_node *const *nodes, size_t count,
                          json_object *service, const char *id)
{
    const char *name = json_get_string(service, "name");
    const struct swarm_node *holder;
    int32_t code = find_holder(swarm, id, &holder);
    if (code)
        return code;
    if (!holder)
        return plugin_fail(swarm->call, MEMORIES_NOT_FOUND, json_get_string(service, "image_archive"),
                           plugin_format(swarm->call,
                                         "set an image archive in the configuration again, and run: memories update %s "
                                         "FILE",
                                         swarm->deployment),
                           "neither the archive nor any node still has the image of service %s (%s)", name, id);
    return image_copy(swarm, holder, id, nodes, count);
}

static int32_t load_one(struct swarm *swarm, const struct swarm_node *const *nodes, size_t count, json_object *service,
                        json_object *seen)
{
    const char *path, *id;
    int32_t code = find_archive(swarm->call, swarm->request, service, &path);
    if (code || (!path && !image_is_built(service)))
        return code;
    code = image_of(swarm, service, &id);
    if (code || json_get(seen, id))
        return code;
    const struct swarm_node **lacking = plugin_host->allocate(swarm->call, (count + 1) * sizeof *lacking);
    size_t lacking_count = 0;
    if (!lacking || json_set_bool(seen, id, true))
        return plugin_no_memory(swarm->call);
    code = find_lacking(swarm, nodes, count, service, id, lacking, &lacking_count);
    if (code || !lacking_count)
        return code;
    if (!path)
        return built_image_load(swarm, service, lacking, lacking_count);
    const char *why, *present = find_id(swarm->call, service, path, &why);
    if (!present || strcmp(present, id) != 0)
        return copy_image(swarm, lacking, lacking_count, service, id);

    AUTO_FD int file = open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0)
        return fail_on_archive(swarm, service, path, strerror(errno));
    return transfer_archive(swarm, file, json_get_string_or(service, "image", id), lacking, lacking_count);
}

int32_t images_load(struct swarm *swarm, const struct swarm_node *const *nodes, size_t count)
{
    AUTO_JSON json_object *seen = json_object_new_object();
    int32_t code = count ? old_images_note_coming(swarm) : MEMORIES_OK;
    json_each_while(json_get_array(swarm->spec, "services"), service, !code && count)
        code = load_one(swarm, nodes, count, service, seen);
    return code || !count ? code : workload_image_spread(swarm);
}
