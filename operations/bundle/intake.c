/* intake.c - adds objects and manifests to the state directory, see intake.h */
#include "operations/bundle/intake.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>

#include "common/base/array.h"
#include "common/base/io.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/file_lock.h"

/* An object up to this length is in memory as a whole before anything is written. */
#define CHUNK_BYTES (1u << 20)
#define TWINS_MAX 8
/* Syncing a file system also waits for what other programs have written. For so few files that is the slower way. */
#define SYNC_SINGLY_MAX 8
#define UNNAMED "new"

struct large_object {
    uint64_t bytes;
    char sha256[BUNDLE_DIGEST_BYTES];
};

struct intake {
    char *directory;
    char *incoming_path;
    int lock, objects, manifests, incoming; /* directories; `lock` is the one that has the others */
    size_t waiting;                         /* how many files are in `incoming` */
    struct large_object *large;             /* those of more than one chunk, listed when they are first needed */
    size_t large_count;
    bool has_listed;
    char other[CHUNK_BYTES]; /* a part of an object that is there already */
};

static int fail(const struct intake *intake, memories_error **error)
{
    int number = errno;
    error_set(error, MEMORIES_FAILED, "can't store files in %s", intake->directory);
    error_cause(error, "%s", strerror(number));
    if (number == ENOSPC || number == EDQUOT)
        error_hint(error, "free some disk space for the state directory, which holds a copy of the deployed files");
    return MEMORIES_FAILED;
}

/* ---- Opening ---- */

static int open_directory(int parent, const char *name)
{
    if (mkdirat(parent, name, 0700) && errno != EEXIST)
        return -1;
    return openat(parent, name, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
}

static int open_directories(struct intake *intake, memories_error **error)
{
    intake->lock = open_directory(AT_FDCWD, intake->directory);
    int failed = intake->lock < 0 ? fail(intake, error) : file_lock(intake->lock, LOCK_SH, intake->directory, error);
    if (failed)
        return failed;

    AUTO_FD int all_incoming = open_directory(intake->lock, "incoming");
    bool is_open = all_incoming >= 0 && (intake->objects = open_directory(intake->lock, "objects")) >= 0 &&
                   (intake->manifests = open_directory(intake->lock, "manifests")) >= 0 &&
                   mkdtemp(intake->incoming_path) &&
                   (intake->incoming = open_directory(AT_FDCWD, intake->incoming_path)) >= 0;
    return is_open ? 0 : fail(intake, error);
}

struct intake *intake_open(const char *state_dir, memories_error **error)
{
    struct intake *intake = calloc(1, sizeof *intake);
    if (!intake)
        return error_null(error);
    intake->lock = intake->objects = intake->manifests = intake->incoming = -1;
    intake->directory = bundle_directory(state_dir);
    intake->incoming_path = intake->directory ? text_format("%s/incoming/XXXXXX", intake->directory) : NULL;
    if (!intake->incoming_path)
        error_no_memory(error);
    else if (!open_directories(intake, error))
        return intake;
    intake_close(intake);
    return NULL;
}

void intake_close(struct intake *intake)
{
    if (!intake)
        return;
    if (intake->incoming >= 0)
        directory_remove(intake->incoming_path, NULL);
    if (intake->lock >= 0)
        flock(intake->lock, LOCK_UN); /* closing is not enough if the program has forked meanwhile */
    cleanup_fd(&intake->incoming);
    cleanup_fd(&intake->manifests);
    cleanup_fd(&intake->objects);
    cleanup_fd(&intake->lock);
    free(intake->large);
    free(intake->incoming_path);
    free(intake->directory);
    free(intake);
}

static int create_unnamed(const struct intake *intake)
{
    return openat(intake->incoming, UNNAMED, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
}

/* ---- Objects ----
 * The name of a large object is known only at its end. So it is compared with the objects of the same length as it is
 * read, and the copy begins when the last of these twins differs. */

struct copy {
    struct intake *intake;
    uint64_t bytes, done;
    int twins[TWINS_MAX]; /* objects that are equal in the first `done` bytes */
    size_t twin_count;
    int file; /* -1 until something has to be written */
};

static void copy_clear(struct copy *copy)
{
    while (copy->twin_count)
        close(copy->twins[--copy->twin_count]);
    cleanup_fd(&copy->file);
}

/* An object that is missed here is only written in vain. */
static void list_large(struct intake *intake)
{
    AUTO_FREE char *path = text_format("%s/objects", intake->directory);
    DIR *objects = path ? opendir(path) : NULL;
    intake->has_listed = true;
    for (const struct dirent *object; objects && (object = readdir(objects));) {
        struct stat info;
        if (!bundle_is_digest(object->d_name) || fstatat(intake->objects, object->d_name, &info, 0) ||
            info.st_size <= (off_t)CHUNK_BYTES)
            continue;
        struct large_object large = { .bytes = (uint64_t)info.st_size };
        memcpy(large.sha256, object->d_name, BUNDLE_DIGEST_BYTES);
        if (!ARRAY_APPEND(intake->large, intake->large_count, large))
            break;
    }
    if (objects)
        closedir(objects);
}

static bool is_equal(const struct copy *copy, int twin, const char *chunk, size_t count)
{
    return pread(twin, copy->intake->other, count, (off_t)copy->done) == (ssize_t)count &&
           !memcmp(copy->intake->other, chunk, count);
}

static void find_twins(struct copy *copy, const char *chunk, size_t count)
{
    struct intake *intake = copy->intake;
    if (!intake->has_listed)
        list_large(intake);
    for (size_t i = 0; i < intake->large_count && copy->twin_count < TWINS_MAX; i++) {
        if (intake->large[i].bytes != copy->bytes)
            continue;
        int twin = openat(intake->objects, intake->large[i].sha256, O_RDONLY | O_CLOEXEC);
        if (twin >= 0 && is_equal(copy, twin, chunk, count))
            copy->twins[copy->twin_count++] = twin;
        else
            cleanup_fd(&twin);
    }
}

/* Begins the file with what has been read so far, which the first twin has. */
static bool begin_file(struct copy *copy)
{
    copy->file = create_unnamed(copy->intake);
    for (uint64_t at = 0; copy->file >= 0 && at < copy->done; at += CHUNK_BYTES) {
        size_t count = copy->done - at < CHUNK_BYTES ? (size_t)(copy->done - at) : CHUNK_BYTES;
        errno = EIO;
        if (pread(copy->twins[0], copy->intake->other, count, (off_t)at) != (ssize_t)count ||
            write_all(copy->file, copy->intake->other, count))
            return false;
    }
    return copy->file >= 0;
}

/* Whether a twin has this chunk too. The last one stays open in any case. */
static bool follow_twins(struct copy *copy, const char *chunk, size_t count)
{
    if (!copy->done) {
        if (copy->bytes > CHUNK_BYTES)
            find_twins(copy, chunk, count);
        return copy->twin_count;
    }
    for (size_t i = copy->twin_count; i-- > 0;) {
        if (is_equal(copy, copy->twins[i], chunk, count))
            continue;
        if (copy->twin_count == 1)
            return false;
        close(copy->twins[i]);
        copy->twins[i] = copy->twins[--copy->twin_count];
    }
    return true;
}

static bool write_chunk(struct copy *copy, const char *chunk, size_t count)
{
    if ((copy->file < 0 && !begin_file(copy)) || write_all(copy->file, chunk, count))
        return false;
    /* The disk works while the next chunk is hashed, and the sync has little left to wait for. */
    if (copy->bytes > CHUNK_BYTES)
        sync_file_range(copy->file, (off_t)copy->done, (off_t)count, SYNC_FILE_RANGE_WRITE);
    return true;
}

static bool copy_chunk(struct copy *copy, const char *chunk, size_t count)
{
    return (copy->file < 0 && follow_twins(copy, chunk, count)) || write_chunk(copy, chunk, count);
}

/* Whether a file is the object, as far as its length and the last chunk tell. */
static bool has_object(const struct copy *copy, int directory, const char *sha256, const char *chunk, size_t count)
{
    AUTO_FD int file = openat(directory, sha256, O_RDONLY | O_CLOEXEC);
    struct stat info;
    return file >= 0 && !fstat(file, &info) && (uint64_t)info.st_size == copy->bytes &&
           is_equal(copy, file, chunk, count);
}

/* A file that has been written replaces one of its name, which may be damaged. */
static bool copy_last_chunk(struct copy *copy, const char *chunk, size_t count, const char *sha256)
{
    struct intake *intake = copy->intake;
    if (copy->file < 0 && (has_object(copy, intake->objects, sha256, chunk, count) ||
                           has_object(copy, intake->incoming, sha256, chunk, count)))
        return true;
    intake->waiting++;
    return write_chunk(copy, chunk, count) && !renameat(intake->incoming, UNNAMED, intake->incoming, sha256);
}

int intake_add(struct intake *intake, uint64_t bytes, intake_read_fn *read, void *source,
               char sha256[BUNDLE_DIGEST_BYTES], memories_error **error)
{
    __attribute__((cleanup(copy_clear))) struct copy copy = { .intake = intake, .bytes = bytes, .file = -1 };
    AUTO_FREE char *chunk = malloc(bytes < CHUNK_BYTES ? (size_t)bytes + 1 : CHUNK_BYTES);
    AUTO_HASH EVP_MD_CTX *hash = bundle_hash_new();
    if (!chunk || !hash)
        return error_no_memory(error);
    for (;; copy.done += CHUNK_BYTES) {
        bool is_last = bytes - copy.done <= CHUNK_BYTES;
        size_t count = is_last ? (size_t)(bytes - copy.done) : CHUNK_BYTES;
        int failed = read(source, chunk, count, error);
        if (failed)
            return failed;
        if (EVP_DigestUpdate(hash, chunk, count) != 1 || (is_last && bundle_hash_end(hash, sha256)))
            return error_no_memory(error);
        if (intake && !(is_last ? copy_last_chunk(&copy, chunk, count, sha256) : copy_chunk(&copy, chunk, count)))
            return fail(intake, error);
        if (is_last)
            return 0;
    }
}

/* ---- Bundles ---- */

/* Writes the manifest without a name. */
static int write_manifest(struct intake *intake, const struct manifest *manifest, char digest[BUNDLE_DIGEST_BYTES],
                          memories_error **error)
{
    int fd = create_unnamed(intake);
    FILE *file = fd < 0 ? NULL : fdopen(fd, "w");
    if (!file) {
        cleanup_fd(&fd);
        return fail(intake, error);
    }
    int failed = manifest_write(manifest, file, digest) ? error_no_memory(error) : 0;
    bool is_written = !ferror(file);
    return (fclose(file) || !is_written) && !failed ? fail(intake, error) : failed;
}

static bool sync_file(const struct intake *intake, const char *name)
{
    AUTO_FD int file = openat(intake->incoming, name, O_RDONLY | O_CLOEXEC);
    return file >= 0 && !fsync(file);
}

static bool move_object(const struct intake *intake, const char *name)
{
    return !renameat(intake->incoming, name, intake->objects, name);
}

static bool for_each_waiting(const struct intake *intake, bool work(const struct intake *, const char *))
{
    DIR *files = opendir(intake->incoming_path);
    bool is_done = files;
    for (const struct dirent *file; is_done && (file = readdir(files));)
        is_done = !bundle_is_digest(file->d_name) || work(intake, file->d_name);
    int number = errno;
    if (files)
        closedir(files);
    errno = number;
    return is_done;
}

static bool sync_waiting(const struct intake *intake)
{
    if (intake->waiting > SYNC_SINGLY_MAX)
        return !syncfs(intake->incoming);
    return for_each_waiting(intake, sync_file) && sync_file(intake, UNNAMED);
}

/* The names of the objects are on disk before that of the manifest, which promises them. */
int intake_commit(struct intake *intake, const struct manifest *manifest, memories_error **error)
{
    char digest[BUNDLE_DIGEST_BYTES];
    int failed = write_manifest(intake, manifest, digest, error);
    if (failed)
        return failed;
    if (!sync_waiting(intake) || !for_each_waiting(intake, move_object) || fsync(intake->objects) ||
        renameat(intake->incoming, UNNAMED, intake->manifests, digest) || fsync(intake->manifests) ||
        fsync(intake->lock))
        return fail(intake, error);
    intake->waiting = 0;
    return file_sync_name(intake->directory, error);
}
