/* model_files.c - looks into the files that server.models names, see packing.h */
#include "operations/packing/packing.h"

#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "common/product/names.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/config/config.h"

#define GGUF_MAGIC "GGUF"
/* The metadata come first in a file. Those of the largest vocabularies take about half of this. */
#define METADATA_BYTES_MAX ((size_t)32 << 20)
#define POOLING_KEY ".pooling_type"

static json_object *models_of(json_object *config)
{
    return json_get_array(json_get_object(config, "server"), "models");
}

/* ---- Checking ---- */

static bool is_gguf(const char *path)
{
    char head[sizeof GGUF_MAGIC] = "";
    AUTO_FD int fd = open(path, O_RDONLY | O_CLOEXEC);
    return fd >= 0 && read(fd, head, sizeof head - 1) > 0 && !strcmp(head, GGUF_MAGIC);
}

static int check_file(const memories_context *context, json_object *model, const char *digest, memories_error **error)
{
    AUTO_MANIFEST struct manifest loaded = { 0 };
    const struct manifest *manifest = packing_manifest(context, digest, &loaded);
    const char *expected = json_get_string(model, "sha256");
    AUTO_FREE char *path = packing_file(context, digest);
    if (path && !is_gguf(path))
        return error_with_hint(error, MEMORIES_INVALID,
                               "download the .gguf file itself, not a web page or a Git LFS pointer",
                               "the model's file is not in GGUF format");
    if (!manifest || !expected || !strcmp(expected, manifest->entries[0].sha256))
        return 0;
    return error_with_hint(error, MEMORIES_INVALID,
                           "download the file again, or correct the checksum under the key `sha256`",
                           "the model's file has the SHA-256 %s, not %s", manifest->entries[0].sha256, expected);
}

static int check_program(const memories_context *context, json_object *model, const char *digest,
                         memories_error **error)
{
    AUTO_MANIFEST struct manifest loaded = { 0 };
    const struct manifest *manifest = packing_manifest(context, digest, &loaded);
    if (!manifest)
        return 0;
    const struct entry *program = manifest_find(manifest, "bin/" MODEL_PROGRAM);
    program = program ? program : manifest_find(manifest, MODEL_PROGRAM);
    if (program && (program->kind == ENTRY_PROGRAM || program->kind == ENTRY_LINK))
        return 0;
    if (program && program->kind == ENTRY_FILE) {
        error_set(error, MEMORIES_INVALID, "%s in this directory is not executable", program->path);
        error_hint(error, "make the file executable with chmod +x");
    } else {
        error_set(error, MEMORIES_INVALID,
                  "expected a directory with " MODEL_PROGRAM " or bin/" MODEL_PROGRAM ", found %s",
                  manifest_is_single_file(manifest) ? "a file" : "a directory with neither");
        error_hint(error, "specify the directory of a llama.cpp release, or of its conda-forge environment");
    }
    return MEMORIES_INVALID;
}

int model_files_check(const memories_context *context, const memories_config *config, memories_error **error)
{
    static const struct {
        const char *key;
        int (*check)(const memories_context *, json_object *model, const char *digest, memories_error **);
    } checks[] = { { "file", check_file }, { "program", check_program } };
    json_object *models = models_of(config->config);
    for (size_t i = 0; i < json_count(models); i++) {
        json_object *model = json_object_array_get_idx(models, i);
        for (size_t k = 0; k < ARRAY_COUNT(checks); k++) {
            const char *digest = bundle_digest(json_get_string(model, checks[k].key));
            memories_error *problem = NULL;
            if (!digest || !checks[k].check(context, model, digest, &problem))
                continue;
            error_where(&problem, "config.server.models[%zu].%s", i, checks[k].key);
            config_locate(config, problem);
            return error_move(error, problem);
        }
    }
    return 0;
}

/* ---- For the topology ---- */

static bool names_pooling(const char *path)
{
    AUTO_FD int fd = open(path, O_RDONLY | O_CLOEXEC);
    AUTO_FREE char *head = malloc(METADATA_BYTES_MAX);
    ssize_t length = fd >= 0 && head ? read(fd, head, METADATA_BYTES_MAX) : -1;
    return length < 0 || memmem(head, (size_t)length, POOLING_KEY, strlen(POOLING_KEY));
}

int model_files_tell(const memories_context *context, json_object *request)
{
    json_each(models_of(json_get(request, "config")), model) {
        const char *file = json_get_string(model, "file"), *use = json_get_string(model, "use");
        if (!bundle_digest(file) || !use || strcmp(use, "embeddings"))
            continue;
        AUTO_FREE char *path = packing_file(context, bundle_digest(file));
        if (path && !names_pooling(path) && json_set_bool(json_ensure_object(request, "without_pooling"), file, true))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}
