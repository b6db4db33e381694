/* cache.c - the rows of shared deployments as this machine last saw them, see cache.h */
#include "operations/shared/cache.h"

#include <dirent.h>
#include <openssl/sha.h>
#include <string.h>
#include <sys/stat.h>

#include "common/base/clock.h"
#include "common/base/fs.h"
#include "core/base/cleanup.h"
#include "core/base/file.h"
#include "core/store/replica.h"
#include "operations/context/unwell.h"

#define MAGIC "memcache1"
/* A file that the catalog does not explain may be that of a log that another process has just begun. */
#define UNEXPLAINED_KEPT_S 3600

/* A file is the image of the rows, followed by this. So SQLite's own tools can read it. */
struct trailer {
    char magic[16];
    struct log_position position;
    unsigned char digest[SHA256_DIGEST_LENGTH]; /* of all before it: the file is written without a sync */
};

static char *path_of(const struct state *state, const struct log *log)
{
    return text_format("%s/cache/%s.%s", state->directory, log->id, log->mark);
}

void cache_read(const struct state *state, const struct log *log, struct store *store, struct log_position *position)
{
    struct trailer trailer;
    unsigned char digest[sizeof trailer.digest];
    size_t bytes = 0;
    AUTO_FREE char *path = path_of(state, log);
    AUTO_FREE char *file = path ? fs_read(AT_FDCWD, path, LOG_PAYLOAD_MAX, &bytes) : NULL;
    if (!file || bytes <= sizeof trailer || !SHA256((unsigned char *)file, bytes - sizeof digest, digest))
        return;
    memcpy(&trailer, file + bytes - sizeof trailer, sizeof trailer);
    if (!memcmp(trailer.magic, MAGIC, sizeof MAGIC) && !memcmp(trailer.digest, digest, sizeof digest) &&
        !rows_load(store, file, bytes - sizeof trailer, NULL))
        *position = trailer.position;
}

int64_t cache_number(const struct state *state, const struct log *log)
{
    struct trailer trailer;
    AUTO_FREE char *path = path_of(state, log);
    AUTO_FD int fd = path ? open(path, O_RDONLY | O_CLOEXEC) : -1;
    bool is_read = fd >= 0 && lseek(fd, -(off_t)sizeof trailer, SEEK_END) >= 0 &&
                   read(fd, &trailer, sizeof trailer) == sizeof trailer;
    return is_read && !memcmp(trailer.magic, MAGIC, sizeof MAGIC) ? trailer.position.number : 0;
}

void cache_write(const struct state *state, const struct log *log, struct store *store,
                 const struct log_position *position)
{
    const struct trailer trailer = { .magic = MAGIC, .position = *position };
    AUTO_BUFFER struct buffer file = { 0 };
    AUTO_FREE char *directory = text_format("%s/cache", state->directory);
    AUTO_FREE char *path = path_of(state, log);
    if (!directory || !path || directory_make(directory, 0700, NULL) || rows_save(store, &file, NULL))
        return;
    buffer_add_bytes(&file, &trailer, sizeof trailer);
    unsigned char *bytes = (unsigned char *)buffer_text(&file);
    size_t covered = file.length - sizeof trailer.digest;
    if (bytes && SHA256(bytes, covered, bytes + covered))
        file_write(path, bytes, file.length, 0600, false, NULL);
}

void cache_touch(const struct state *state, const struct log *log)
{
    AUTO_FREE char *path = path_of(state, log);
    if (path)
        utimensat(AT_FDCWD, path, NULL, 0);
}

int64_t cache_time_ms(const struct state *state, const struct log *log)
{
    AUTO_FREE char *path = path_of(state, log);
    struct stat status;
    return path && !stat(path, &status) ? (int64_t)status.st_mtime * 1000 : 0;
}

static void remove_keys(memories_context *context, const char *id)
{
    AUTO_ERROR memories_error *problem = NULL;
    AUTO_JSON json_object *own = store_deployment_find(context->store, id, &problem);
    AUTO_FREE char *secrets = context_secrets_directory(context, id);
    if (!secrets || (own ? text_equals(record_id(own), id) : memories_error_code(problem) != MEMORIES_NOT_FOUND))
        return;
    directory_remove(secrets, NULL);
    unwell_note(context->state_dir, id, false);
}

static void sweep_file(const struct state *state, int directory, const char *name)
{
    const char *dot = strrchr(name, '.');
    AUTO_FREE char *id = dot ? strndup(name, (size_t)(dot - name)) : NULL;
    struct log log;
    struct stat status;
    if (id && team_find(state->team, id, &log) && !strcmp(log.mark, dot + 1)) {
        if (log.end == LOG_DELETED)
            remove_keys(state->context, id);
        if (log.end != LOG_LIVE)
            unlinkat(directory, name, 0);
    } else if (!fstatat(directory, name, &status, 0) && status.st_mtime < clock_now_ms() / 1000 - UNEXPLAINED_KEPT_S) {
        unlinkat(directory, name, 0);
    }
}

void cache_sweep(const struct state *state)
{
    AUTO_FREE char *path = text_format("%s/cache", state->directory);
    DIR *directory = path ? opendir(path) : NULL;
    if (!directory)
        return;
    for (const struct dirent *entry; (entry = readdir(directory));)
        if (entry->d_type != DT_DIR)
            sweep_file(state, dirfd(directory), entry->d_name);
    closedir(directory);
}
