/*
 * layers.c - what is in the layers of the images that memories builds: the worker's programs, and the user's bundles
 *
 * docs/internals/formats.md has the format of a bundle's manifest.
 */
#include <errno.h>
#include <fts.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/product/names.h"
#include "plugins/topologies/swarmed/images/images.h"

#define FILE_MODE 0644
#define PROGRAM_MODE 0755
#define DIRECTORY_MODE 0755
/* Docker's storage takes 125 layers, and another's image has some already. Further bundles share the last one. */
#define BUNDLE_LAYERS_MAX 32

/* Paths in a layer do not begin with a slash. */
static void add_directory(struct tar_stream *layer, const char *path, unsigned mode, unsigned owner)
{
    tar_stream_add(layer, &(struct tar_entry){ .name = path + 1, .kind = TAR_DIRECTORY, .mode = mode, .owner = owner });
}

static void add_file(struct tar_stream *layer, const char *name, bool is_program, const char *path, uint64_t bytes)
{
    unsigned mode = is_program ? PROGRAM_MODE : FILE_MODE;
    tar_stream_add(layer,
                   &(struct tar_entry){ .name = name, .kind = TAR_FILE, .mode = mode, .path = path, .bytes = bytes });
}

static void add_link(struct tar_stream *layer, const char *name, const char *target)
{
    tar_stream_add(layer, &(struct tar_entry){ .name = name, .kind = TAR_SYMBOLIC_LINK, .mode = 0777, .link = target });
}

/* ---- The worker's programs ---- */

static int by_name(const FTSENT **one, const FTSENT **other)
{
    return strcmp((*one)->fts_name, (*other)->fts_name);
}

/* `place` begins with a slash. Returns 0 or errno. */
static int add_found(struct tar_stream *layer, const FTSENT *found, const char *place)
{
    char target[PATH_MAX] = "";
    switch (found->fts_info) {
    case FTS_DP:
        return 0;
    case FTS_D:
        if (found->fts_level != FTS_ROOTLEVEL)
            add_directory(layer, place, DIRECTORY_MODE, 0);
        return 0;
    case FTS_F:
        if (found->fts_level == FTS_ROOTLEVEL)
            return ENOTDIR;
        if (!strcmp(place, "/run")) /* this script needs a shell, and lies where Docker puts secrets */
            return 0;
        add_file(layer, place + 1, found->fts_statp->st_mode & S_IXUSR, plugin_copy(layer->call, found->fts_path),
                 (uint64_t)found->fts_statp->st_size);
        return 0;
    case FTS_SL:
        if (readlink(found->fts_path, target, sizeof target - 1) < 0)
            return errno;
        add_link(layer, place + 1, target);
        return 0;
    default:
        return found->fts_errno ? found->fts_errno : EINVAL;
    }
}

static int add_tree(struct tar_stream *layer, const char *root)
{
    FTS *walk = fts_open((char *[]){ (char *)root, NULL }, FTS_PHYSICAL | FTS_COMFOLLOW | FTS_NOCHDIR, by_name);
    if (!walk)
        return errno;
    int error = 0;
    for (FTSENT *found; !error;) {
        errno = 0;
        if (!(found = fts_read(walk))) {
            error = errno;
            break;
        }
        error = add_found(layer, found, found->fts_path + strlen(root));
    }
    fts_close(walk);
    return error;
}

int32_t layer_of_programs(struct memories_call *call, json_object *request, json_object *service,
                          struct tar_stream *layer)
{
    const char *root = builtin_path(call, request, service, WORKER_NAME);
    *layer = TAR_STREAM(call);
    int error = root ? add_tree(layer, root) : ENOMEM;
    if (error)
        return plugin_fail_errno(call, error, root, builtin_remedy(call, request, service, WORKER_NAME),
                                 "can't read the worker's programs, which the server's `sources` and `models` need");
    add_directory(layer, "/run", DIRECTORY_MODE, 0);
    add_directory(layer, "/tmp", S_ISVTX | 0777, 0);
    add_directory(layer, WORKER_CACHE, S_IRWXU, WORKER_USER_ID);
    tar_stream_end(layer);
    return MEMORIES_OK;
}

/* ---- Bundles ---- */

static const char *field(json_object *entry, size_t index)
{
    const char *text = json_string_at(entry, index);
    return text ? text : "";
}

static void add_entry(struct tar_stream *layer, const char *place, const char *objects, json_object *entry)
{
    const char *kind = field(entry, 0), *path = plugin_format(layer->call, "%s/%s", place, field(entry, 1));
    if (!path)
        layer->failed = true;
    else if (!strcmp(kind, "directory"))
        add_directory(layer, path, DIRECTORY_MODE, 0);
    else if (!strcmp(kind, "link"))
        add_link(layer, path + 1, field(entry, 2));
    else
        add_file(layer, path + 1, !strcmp(kind, "program"),
                 plugin_format(layer->call, "%s/%s", objects, field(entry, 3)),
                 (uint64_t)json_object_get_int64(json_at(entry, 2)));
}

/* Returns 0 or errno. */
static int add_manifest(struct tar_stream *layer, const char *place, json_object *directory)
{
    AUTO_FILE FILE *manifest = fopen(json_get_string(directory, "manifest"), "re");
    if (!manifest)
        return errno;
    AUTO_FREE char *line = NULL;
    size_t room = 0;
    int error = 0;
    add_directory(layer, place, DIRECTORY_MODE, 0);
    while (!error && getline(&line, &room, manifest) > 0) {
        AUTO_JSON json_object *entry = json_tokener_parse(line);
        error = entry ? 0 : EILSEQ;
        if (json_count(entry))
            add_entry(layer, place, json_get_string(directory, "objects"), entry);
    }
    if (!error && !feof(manifest))
        error = errno;
    return error;
}

/* Returns 0 or errno. */
static int add_bundle(struct tar_stream *layer, json_object *request, const char *reference)
{
    const char *file = json_get_string(json_get_object(request, "bundle_files"), reference);
    json_object *directory = json_get_object(json_get_object(request, "bundle_directories"), reference);
    const char *place = plugin_format(layer->call, BUNDLES_DIRECTORY "/%s", reference + strlen(BUNDLE_PREFIX));
    struct stat status;
    if (!place)
        return ENOMEM;
    add_directory(layer, BUNDLES_DIRECTORY, DIRECTORY_MODE, 0);
    if (directory)
        return add_manifest(layer, place, directory);
    if (!file || stat(file, &status))
        return file ? errno : ENOENT;
    add_file(layer, place + 1, false, file, (uint64_t)status.st_size);
    return 0;
}

static int largest_first(const void *first, const void *second)
{
    const struct tar_stream *one = first, *other = second;
    return (one->bytes < other->bytes) - (one->bytes > other->bytes);
}

/* An engine uses a layer again only if all below it are the same. So the largest lie lowest. */
int32_t layers_of_bundles(struct swarm *swarm, json_object *bundles, struct tar_stream *layers, size_t *count)
{
    *count = 0;
    json_each_string(bundles, bundle) {
        if (*count < BUNDLE_LAYERS_MAX)
            layers[(*count)++] = TAR_STREAM(swarm->call);
        int error = add_bundle(&layers[*count - 1], swarm->request, bundle);
        if (error)
            return plugin_fail_errno(swarm->call, error, bundle,
                                     plugin_format(swarm->call, "run: memories update %s FILE", swarm->deployment),
                                     "can't read the stored copy of a file or directory listed in config.server");
    }
    for (size_t i = 0; i < *count; i++)
        tar_stream_end(&layers[i]);
    qsort(layers, *count, sizeof *layers, largest_first);
    return MEMORIES_OK;
}
