/* bundles.c - the bundles in a backup, see bundles.h */
#include "operations/archive/bundles.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>

#include "common/base/array.h"
#include "common/base/io.h"
#include "core/base/error.h"
#include "core/base/json.h"

typedef int object_fn(const struct entry *entry, void *user_data, memories_error **error);

/* Calls back for the first entry of each object. One that comes with another length counts as another object, and so
 * does not pass unchecked. */
static int each_object(const struct manifest *manifest, object_fn *visit, void *user_data, memories_error **error)
{
    AUTO_JSON json_object *seen = json_object_new_object();
    int failed = 0;
    array_each_while(manifest->entries, manifest->count, entry, !failed) {
        if (!entry_has_object(entry) || json_get_int(seen, entry->sha256, -1) == (int64_t)entry->bytes)
            continue;
        failed = json_set_int(seen, entry->sha256, (int64_t)entry->bytes) ? error_no_memory(error)
                                                                          : visit(entry, user_data, error);
    }
    return failed;
}

/* A part of an open file. */
struct part {
    int fd;
    const char *name;
    uint64_t at, end;
    const atomic_int *cancel;
    struct backup_writer *copy; /* gets all that is read; or NULL */
};

static int read_part(void *user_data, void *bytes, size_t count, memories_error **error)
{
    struct part *part = user_data;
    if (atomic_load(part->cancel))
        return error_set(error, MEMORIES_CANCELLED, "stopped on request while %s was being read", part->name);
    ssize_t got = count > part->end - part->at ? 0 : read_all_at(part->fd, bytes, count, part->at);
    if (got != (ssize_t)count)
        return got < 0 ? error_set_errno(error, errno, "can't read %s", part->name)
                       : error_set(error, MEMORIES_INVALID, "%s is damaged: a file in it is truncated", part->name);
    part->at += count;
    return part->copy && backup_writer_add(part->copy, bytes, count) ? backup_writer_check(part->copy, error) : 0;
}

/* ---- Writing ---- */

struct counting {
    const char *state_dir;
    uint64_t bytes;
};

static int count_object(const struct entry *entry, void *user_data, memories_error **error)
{
    struct counting *counting = user_data;
    AUTO_FREE char *path = bundle_object_path(counting->state_dir, entry->sha256);
    struct stat info;
    if (!path)
        return error_no_memory(error);
    if (stat(path, &info) || (uint64_t)info.st_size != entry->bytes)
        return error_set(error, MEMORIES_FAILED, "the copy of %s is missing or damaged: %s", entry->path, path);
    counting->bytes += entry->bytes;
    return 0;
}

int backup_bundles_list(json_object *header, const char *state_dir, const char *digest, memories_error **error)
{
    AUTO_MANIFEST struct manifest manifest = { 0 };
    struct counting counting = { state_dir, 0 };
    int failed = FIRST_FAILURE(manifest_load(state_dir, digest, &manifest, error),
                               each_object(&manifest, count_object, &counting, error));
    if (failed)
        return failed;
    uint64_t manifest_bytes = manifest_text_bytes(&manifest);
    return json_add_object(json_ensure_array(header, "bundles"), JSON_TEXT("digest", digest),
                           JSON_INT("manifest_bytes", (int64_t)manifest_bytes),
                           JSON_INT("bytes", (int64_t)(manifest_bytes + counting.bytes)))
               ? error_no_memory(error)
               : 0;
}

struct writing {
    struct backup_writer *writer;
    const char *state_dir;
    const atomic_int *cancel;
    bool is_damaged;
};

static int write_file(struct writing *writing, const char *path, uint64_t bytes, const char *sha256,
                      memories_error **error)
{
    AUTO_FD int fd = path ? open(path, O_RDONLY | O_CLOEXEC) : -1;
    if (fd < 0)
        return path ? error_set_errno(error, errno, "can't open %s", path) : error_no_memory(error);
    struct part part = { .fd = fd, .name = path, .end = bytes, .cancel = writing->cancel, .copy = writing->writer };
    char found[BUNDLE_DIGEST_BYTES];
    int failed = intake_add(NULL, bytes, read_part, &part, found, error);
    writing->is_damaged |= !failed && strcmp(found, sha256);
    return failed;
}

static int write_object(const struct entry *entry, void *user_data, memories_error **error)
{
    struct writing *writing = user_data;
    AUTO_FREE char *path = bundle_object_path(writing->state_dir, entry->sha256);
    return write_file(writing, path, entry->bytes, entry->sha256, error);
}

static int write_bundle(struct writing *writing, const char *digest, memories_error **error)
{
    AUTO_MANIFEST struct manifest manifest = { 0 };
    AUTO_FREE char *path = bundle_manifest_path(writing->state_dir, digest);
    return FIRST_FAILURE(manifest_load(writing->state_dir, digest, &manifest, error),
                         write_file(writing, path, manifest_text_bytes(&manifest), digest, error),
                         each_object(&manifest, write_object, writing, error));
}

int backup_bundles_write(struct backup_writer *writer, json_object *header, const char *state_dir,
                         const atomic_int *cancel, bool *is_damaged, memories_error **error)
{
    struct writing writing = { writer, state_dir, cancel, false };
    int failed = 0;
    json_each_while(json_get_array(header, "bundles"), element, !failed)
        failed = write_bundle(&writing, json_get_string(element, "digest"), error);
    *is_damaged = writing.is_damaged;
    return failed;
}

/* ---- Reading ---- */

struct reading {
    struct part part;
    struct intake *intake;
};

/* The intake names an object by what it has read, whatever the manifest says. */
static int read_object(const struct entry *entry, void *user_data, memories_error **error)
{
    struct reading *reading = user_data;
    char found[BUNDLE_DIGEST_BYTES];
    int failed = intake_add(reading->intake, entry->bytes, read_part, &reading->part, found, error);
    return failed || !strcmp(found, entry->sha256)
               ? failed
               : backup_refuse(reading->part.name, "is damaged: a file in it does not match its checksum", error);
}

static int read_manifest(struct part *part, int64_t bytes, const char *digest, struct manifest *manifest,
                         memories_error **error)
{
    if (bytes <= 0 || bytes > MANIFEST_BYTES_MAX)
        return backup_refuse(part->name, "has a damaged header", error);
    AUTO_FREE char *text = malloc((size_t)bytes);
    int failed = text ? read_part(part, text, (size_t)bytes, error) : error_no_memory(error);
    if (failed)
        return failed;
    AUTO_FILE FILE *file = fmemopen(text, (size_t)bytes, "r");
    if (!file)
        return error_no_memory(error);
    AUTO_ERROR memories_error *problem = NULL;
    failed = manifest_read(file, digest, manifest, &problem);
    if (failed != MEMORIES_INVALID)
        return error_move(error, STEAL(problem));
    backup_refuse(part->name, "has a damaged bundle of application files", error);
    error_cause(error, "%s", memories_error_cause(problem));
    return failed;
}

int backup_bundles_read(const struct backup_file *file, const char *digest, struct intake *intake,
                        const atomic_int *cancel, struct manifest *manifest, memories_error **error)
{
    struct reading reading = { { .fd = file->fd, .name = file->name, .end = file->bundles_at, .cancel = cancel },
                               intake };
    json_each(json_get_array(file->header, "bundles"), bundle) {
        reading.part.at = reading.part.end;
        reading.part.end += (uint64_t)json_get_int(bundle, "bytes", 0);
        if (!json_says(bundle, "digest", digest))
            continue;
        int failed = read_manifest(&reading.part, json_get_int(bundle, "manifest_bytes", 0), digest, manifest, error);
        if (!failed)
            failed = each_object(manifest, read_object, &reading, error);
        return failed || !intake ? failed : intake_commit(intake, manifest, error);
    }
    return MEMORIES_NOT_FOUND;
}
