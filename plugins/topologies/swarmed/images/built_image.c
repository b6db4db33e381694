/*
 * built_image.c - the images of the worker and the models, which are put together while they are sent to the nodes
 *
 * A service of the spec that has "bundles" runs such an image. At its bottom are the worker's programs, or the layers
 * of an image that the user names; on them lie the bundles. It is named after all of these, so nothing has to be read
 * to tell whether a node has it.
 *
 * The archive has the format of `docker save` (github.com/moby/docker-image-spec, v1.2). An engine does not open the
 * file of a layer that it has already (Load in Moby's image/tarexport), so these are left out.
 */
#include <string.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/topologies/swarmed/images/images.h"
#include "sdk/kit/plugin.h"

/* Before each task Docker tries to pull an image that has a name. No registry can listen on port 0. */
#define REPOSITORY "localhost:0/memories"

/* ---- Its name ---- */

bool image_is_built(json_object *service)
{
    return json_get(service, "bundles");
}

bool image_has_programs(json_object *service)
{
    return image_is_built(service) && !strcmp(json_get_string(service, "image"), WORKER_NAME);
}

static const char *pinned_programs(json_object *document, json_object *service)
{
    return json_get_string(json_get(json_get(document, "pinned"), json_get_string(service, "name")), "programs");
}

const char *built_image_name(const struct swarm *swarm, json_object *service)
{
    const char *programs = pinned_programs(swarm->spec, service);
    const char *bundles = json_object_to_json_string_ext(json_get(service, "bundles"), JSON_C_TO_STRING_PLAIN);
    const char *parts =
        bundles ? plugin_format(swarm->call, "%s %s", programs ? programs : json_get_string(service, "image"), bundles)
                : NULL;
    const char *fingerprint = encode_fingerprint(swarm, parts);
    return fingerprint ? plugin_format(swarm->call, REPOSITORY ":%s", fingerprint) : NULL;
}

static int32_t require_gdal(struct memories_call *call, json_object *request, json_object *service)
{
    const char *root = builtin_path(call, request, service, WORKER_NAME);
    const char *path = root ? plugin_format(call, "%s/has-gdal", root) : NULL;
    if (!path || !access(path, F_OK))
        return path ? MEMORIES_OK : plugin_no_memory(call);
    return plugin_fail(call, MEMORIES_UNSUPPORTED, "config.server.sources",
                       "install libgdal-dev, and build and install memories again",
                       "the configured server.sources need GDAL, but the worker was built without GDAL");
}

/* The worker's image has its own /usr, so it can't use the node's HAProxy as the other built-in images can. */
static int32_t require_haproxy(struct memories_call *call, json_object *request, json_object *service)
{
    const char *root = builtin_path(call, request, service, WORKER_NAME);
    const char *path = root ? plugin_format(call, "%s/haproxy", root) : NULL;
    if (!path || !access(path, F_OK))
        return path ? MEMORIES_OK : plugin_no_memory(call);
    return plugin_fail(call, MEMORIES_UNSUPPORTED, "config.server",
                       "run: apt-get install haproxy; if memories was built from its sources, then build and install "
                       "it again",
                       "in a swarm, the server's worker needs a copy of this machine's HAProxy, which is missing");
}

int32_t built_image_pin(struct memories_call *call, json_object *request, json_object *service, const char **installed,
                        json_object *result)
{
    const char *kept = pinned_programs(request, service);
    int32_t code = MEMORIES_OK;
    if (!kept && !*installed) {
        struct tar_stream layer;
        code = FIRST_FAILURE(layer_of_programs(call, request, service, &layer), tar_stream_digest(&layer, installed));
    }
    if (!code && !kept && json_get_bool(service, "needs_gdal", false))
        code = require_gdal(call, request, service);
    if (!code && !kept && json_says(service, "name", WORKER_NAME))
        code = require_haproxy(call, request, service);
    if (code)
        return code;
    json_object *pinned = json_set_new_object(json_ensure_object(result, "pinned"), json_get_string(service, "name"));
    return json_set_string(pinned, "programs", kept ? kept : *installed) ? plugin_no_memory(call) : MEMORIES_OK;
}

/* ---- Its layers ---- */

struct build {
    struct swarm *swarm;
    json_object *service;
    const char *name;
    struct tar_stream *layers; /* those that memories makes, from the bottom */
    const char **digests;
    size_t layer_count;
    const struct swarm_node *const *nodes;
    size_t node_count;
};

static int32_t make_layers(struct build *build)
{
    struct memories_call *call = build->swarm->call;
    json_object *bundles = json_get_array(build->service, "bundles");
    size_t first = image_has_programs(build->service) ? 1 : 0, count = 0;
    build->layers = plugin_allocate(call, (json_count(bundles) + 1) * sizeof *build->layers);
    build->digests = plugin_allocate(call, (json_count(bundles) + 1) * sizeof *build->digests);
    if (!build->layers || !build->digests)
        return plugin_no_memory(call);
    int32_t code = first ? layer_of_programs(call, build->swarm->request, build->service, build->layers) : MEMORIES_OK;
    if (!code)
        code = layers_of_bundles(build->swarm, bundles, build->layers + first, &count);
    build->layer_count = first + count;
    for (size_t i = 0; !code && i < build->layer_count; i++)
        code = tar_stream_digest(&build->layers[i], &build->digests[i]);
    return code;
}

/* A label tells of each built image which layers it has: their digests, each with a space behind it. */
static bool has_layers(json_object *images, const char *digests)
{
    json_each(images, image) {
        const char *label = label_in(image, LABEL_LAYERS);
        if (label && !strncmp(label, digests, strlen(digests)))
            return true;
    }
    return false;
}

/* ---- Its archive for one node ---- */

struct archive {
    struct tar_stream stream;
    json_object *configuration, *manifest; /* owned */
    json_object *digests, *files;          /* of the layers; borrowed from these two */
    struct buffer label;
};

static void archive_close(struct archive *archive)
{
    json_object_put(archive->configuration);
    json_object_put(archive->manifest);
}
#define AUTO_ARCHIVE __attribute__((cleanup(archive_close)))

/* Returns the name of its file. */
static const char *name_layer(struct archive *archive, const char *digest)
{
    const char *file = plugin_format(archive->stream.call, "%zu.tar", json_count(archive->files));
    archive->stream.failed |= json_add_string(archive->digests, digest) || json_add_string(archive->files, file);
    buffer_printf(&archive->label, "%s ", digest ? digest : "");
    return file;
}

static void add_document(struct archive *archive, const char *name, json_object *document)
{
    const char *text = json_object_to_json_string_ext(document, JSON_C_TO_STRING_PLAIN);
    tar_stream_add(&archive->stream,
                   &(struct tar_entry){
                       .name = name, .kind = TAR_FILE, .mode = 0644, .text = plugin_copy(archive->stream.call, text) });
}

/* Images name architectures as Go does, and an engine its own as the kernel does. */
static const char *architecture_of(const struct swarm_node *node)
{
    const char *machine = json_get_string(node->info, "Architecture");
    return text_equals(machine, "x86_64") ? "amd64" : text_equals(machine, "aarch64") ? "arm64" : machine;
}

/* Of the image below, only what starts its program is kept: its health check would ask another port. */
static int begin_documents(struct archive *archive, const char *name, const struct swarm_node *node, json_object *base)
{
    static const char *const kept[] = { "Entrypoint", "Env", "WorkingDir" };
    archive->configuration = json_object_new_object();
    archive->manifest = json_object_new_array();
    json_object *settings = json_set_new_object(archive->configuration, "config");
    json_object *root = json_set_new_object(archive->configuration, "rootfs");
    json_object *entry = json_add_new_object(archive->manifest);
    archive->digests = json_set_new_array(root, "diff_ids");
    archive->files = json_set_new_array(entry, "Layers");
    int failed = json_set_string(root, "type", "layers") | json_set_string(archive->configuration, "os", "linux");
    failed |= json_set_string(archive->configuration, "architecture", architecture_of(node));
    failed |= json_set_string(archive->configuration, "created", "1970-01-01T00:00:00Z");
    failed |= json_set_string(entry, "Config", "image.json");
    failed |= json_add_string(json_set_new_array(entry, "RepoTags"), name);
    for (size_t i = 0; base && i < ARRAY_COUNT(kept); i++)
        failed |= json_set(settings, kept[i], json_ref(json_get(json_get(base, "Config"), kept[i])));
    return failed;
}

/* images: the built ones that the node has. base: what it tells of the user's image, or NULL. */
static struct tar_stream make_archive(const struct build *build, const struct swarm_node *node, json_object *images,
                                      json_object *base)
{
    struct memories_call *call = build->swarm->call;
    AUTO_ARCHIVE struct archive archive = { .stream = TAR_STREAM(call), .label = plugin_buffer(call) };
    json_object *below = json_get_array(json_get(base, "RootFS"), "Layers");
    archive.stream.failed = begin_documents(&archive, build->name, node, base);
    for (size_t i = 0; i < json_count(below); i++)
        name_layer(&archive, json_string_at(below, i));
    for (size_t i = 0; i < build->layer_count; i++) {
        const char *file = name_layer(&archive, plugin_format(call, "sha256:%s", build->digests[i]));
        const struct tar_entry entry = { .name = file, .kind = TAR_FILE, .mode = 0644, .stream = &build->layers[i] };
        if (!archive.label.failed && !has_layers(images, archive.label.data))
            tar_stream_add(&archive.stream, &entry);
    }
    json_object *labels = json_set_new_object(json_get(archive.configuration, "config"), "Labels");
    archive.stream.failed |= archive.label.failed || json_set_string(labels, LABEL_LAYERS, archive.label.data);
    add_document(&archive, "image.json", archive.configuration);
    add_document(&archive, "manifest.json", archive.manifest);
    tar_stream_end(&archive.stream);
    return archive.stream;
}

/* ---- Into the nodes ---- */

/* bases: the nodes' answers about the user's image, or NULL. */
static int32_t make_archives(const struct build *build, const struct memories_http_response **bases,
                             struct tar_cursor *cursors)
{
    /* {"label":["memories.layers"]} */
    static const char path[] = "/images/json?filters=%7B%22label%22%3A%5B%22" LABEL_LAYERS "%22%5D%7D";
    const struct memories_http_response **lists;
    int32_t code = swarm_ask_all(build->swarm, build->nodes, build->node_count, "GET", path, &lists);
    for (size_t i = 0; !code && i < build->node_count; i++) {
        AUTO_JSON json_object *images = swarm_document(lists[i]);
        AUTO_JSON json_object *base = swarm_document(bases ? bases[i] : NULL);
        struct tar_stream archive = make_archive(build, build->nodes[i], images, base);
        cursors[i] = TAR_CURSOR(&archive);
        if (archive.failed || (bases && !base))
            code = plugin_no_memory(build->swarm->call);
    }
    return code;
}

static int32_t send_archives(const struct build *build, const struct memories_http_response **bases)
{
    struct swarm *swarm = build->swarm;
    size_t count = build->node_count;
    struct tar_cursor *cursors = plugin_allocate(swarm->call, count * sizeof *cursors);
    if (!cursors)
        return plugin_no_memory(swarm->call);
    struct batch batch = { .swarm = swarm };
    for (size_t i = 0; i < count; i++) {
        struct memories_http_request request = image_load_request(swarm, build->nodes[i]);
        request.next_body = tar_stream_read;
        request.user_data = &cursors[i];
        batch_add(&batch, build->nodes[i], request);
    }
    int32_t code = FIRST_FAILURE(make_archives(build, bases, cursors), batch_send(&batch));
    for (size_t i = 0; !code && i < count; i++)
        code = cursors[i].failed_path ? tar_stream_fail(swarm->call, &cursors[i])
                                      : image_judge_load(swarm, build->nodes[i], batch.responses[i],
                                                         json_get_string(build->service, "name"));
    return code;
}

int32_t built_image_load(struct swarm *swarm, json_object *service, const struct swarm_node *const *nodes, size_t count)
{
    struct build build = { .swarm = swarm,
                           .service = service,
                           .name = built_image_name(swarm, service),
                           .nodes = nodes,
                           .node_count = count };
    plugin_log(swarm->call, MEMORIES_LOG_INFO, "building the image of %s on %zu node%s",
               json_get_string(service, "name"), count, count == 1 ? "" : "s");
    int32_t code = build.name ? make_layers(&build) : plugin_no_memory(swarm->call);
    if (code || image_has_programs(service))
        return code ? code : send_archives(&build, NULL);
    struct base_image base;
    return FIRST_FAILURE(base_image_pull(swarm, service, nodes, count, &base), send_archives(&build, base.answers),
                         base_image_drop(swarm, service, &base));
}
