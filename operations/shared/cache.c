/* cache.c - the rows of shared deployments as this machine last saw them, see cache.h */
#include "operations/shared/cache.h"

#include <errno.h>
#include <openssl/sha.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "common/base/clock.h"
#include "common/base/entries.h"
#include "common/base/fs.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/store/replica.h"
#include "operations/context/unwell.h"

#define MAGIC "memcache1"
#define FORMER "former"
/* A file that the catalog does not explain may be that of a log that another process has just begun. */
#define UNEXPLAINED_KEPT_S 3600

/* A file is the image of the rows, followed by this. So SQLite's own tools can read it. */
struct trailer {
    char magic[16];
    struct log_position position;
    unsigned char digest[SHA256_DIGEST_LENGTH]; /* of all before it: the file is written without a sync */
};

/* log NULL: the folder itself. */
static char *path_below(const char *top, const char *folder, const struct log *log)
{
    return log ? text_format("%s/%s/%s.%s", top, folder, log->id, log->mark) : text_format("%s/%s", top, folder);
}

char *cache_path(const struct state *state, const char *folder, const struct log *log)
{
    return path_below(state->directory, folder, log);
}

void cache_read(const struct state *state, const struct log *log, struct store *store, struct log_position *position)
{
    struct trailer trailer;
    unsigned char digest[sizeof trailer.digest];
    size_t bytes = 0;
    AUTO_FREE char *path = cache_path(state, CACHE_ROWS, log);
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
    AUTO_FREE char *path = cache_path(state, CACHE_ROWS, log);
    AUTO_FD int fd = path ? open(path, O_RDONLY | O_CLOEXEC) : -1;
    bool is_read = fd >= 0 && lseek(fd, -(off_t)sizeof trailer, SEEK_END) >= 0 &&
                   read(fd, &trailer, sizeof trailer) == sizeof trailer;
    return is_read && !memcmp(trailer.magic, MAGIC, sizeof MAGIC) ? trailer.position.number : 0;
}

static int write_rows(const char *top, const struct log *log, struct store *store, const struct log_position *position,
                      bool sync, memories_error **error)
{
    const struct trailer trailer = { .magic = MAGIC, .position = *position };
    AUTO_BUFFER struct buffer file = { 0 };
    AUTO_FREE char *directory = text_format("%s/" CACHE_ROWS, top);
    AUTO_FREE char *path = path_below(top, CACHE_ROWS, log);
    int failed = directory && path ? directory_make(directory, 0700, error) : error_no_memory(error);
    if (failed || (failed = rows_save(store, &file, error)))
        return failed;
    buffer_add_bytes(&file, &trailer, sizeof trailer);
    unsigned char *bytes = (unsigned char *)buffer_text(&file);
    size_t covered = file.length - sizeof trailer.digest;
    return bytes && SHA256(bytes, covered, bytes + covered) ? file_write(path, bytes, file.length, 0600, sync, error)
                                                            : error_no_memory(error);
}

void cache_write(const struct state *state, const struct log *log, struct store *store,
                 const struct log_position *position)
{
    write_rows(state->directory, log, store, position, false, NULL);
}

void cache_touch(const struct state *state, const struct log *log)
{
    AUTO_FREE char *path = cache_path(state, CACHE_ROWS, log);
    if (path)
        utimensat(AT_FDCWD, path, NULL, 0);
}

int64_t cache_time_ms(const struct state *state, const struct log *log)
{
    AUTO_FREE char *path = cache_path(state, CACHE_ROWS, log);
    struct stat status;
    return path && !stat(path, &status) ? (int64_t)status.st_mtime * 1000 : 0;
}

static bool has_files(const char *top, const char *folder)
{
    AUTO_FREE char *path = path_below(top, folder, NULL);
    AUTO_DIR DIR *directory = path ? opendir(path) : NULL;
    if (!directory)
        return !path || (errno != ENOENT && errno != ENOTDIR);
    for (const struct dirent *entry; (entry = readdir(directory));)
        if (entry->d_name[0] != '.')
            return true;
    return false;
}

bool cache_is_empty(const char *directory)
{
    return !has_files(directory, CACHE_ROWS) && !has_files(directory, CACHE_DRAFTS);
}

static int each_file(const char *top, bool is_former, cache_visit_fn *visit, void *data)
{
    static const char *const folders[] = { CACHE_ROWS, CACHE_DRAFTS, FORMER };
    int result = 0;
    for (size_t i = 0; !result && i < ARRAY_COUNT(folders); i++) {
        AUTO_FREE char *parent = path_below(top, folders[i], NULL);
        AUTO_DIR DIR *directory = parent ? opendir(parent) : NULL;
        for (const struct dirent *entry; !result && (entry = entries_next(directory));) {
            const char *name = entry->d_name, *dot = strrchr(name, '.');
            AUTO_FREE char *path = *name != '.' ? path_below(parent, name, NULL) : NULL;
            struct cache_file file = { .path = path, .is_former = is_former };
            if (dot && strlen(dot) == TEAM_MARK_BYTES) {
                snprintf(file.log.id, sizeof file.log.id, "%.*s", (int)(dot - name), name);
                memcpy(file.log.mark, dot + 1, TEAM_MARK_BYTES);
            }
            if (path)
                result = strcmp(folders[i], FORMER) ? visit(&file, data) : each_file(path, true, visit, data);
        }
    }
    return result;
}

int cache_each_file(const char *directory, cache_visit_fn *visit, void *data)
{
    return each_file(directory, false, visit, data);
}

/* ---- What is given up ---- */

static char *make_former(const struct state *state, memories_error **error)
{
    const char *now = CLOCK_TEXT(clock_now_ms(), false);
    AUTO_FREE char *parent = cache_path(state, FORMER, NULL);
    AUTO_FREE char *former = parent ? text_format("%s/%s.XXXXXX", parent, now) : NULL;
    if (!former)
        return error_null(error);
    if (directory_make(parent, 0700, error))
        return NULL;
    if (!mkdtemp(former)) {
        error_set_errno(error, errno, "can't create a directory in %s", parent);
        return NULL;
    }
    AUTO_FREE char *keys = text_format("%s/keys", former);
    if (!keys)
        return error_null(error);
    return state->saved && file_write(keys, state->saved, strlen(state->saved), 0600, true, error) ? NULL
                                                                                                   : STEAL(former);
}

static int move_aside(const struct state *state, const char *folder, const struct log *log, const char *former,
                      memories_error **error)
{
    AUTO_FREE char *from = cache_path(state, folder, log), *to = path_below(former, folder, log);
    AUTO_FREE char *parent = path_below(former, folder, NULL);
    int failed = from && to && parent ? directory_make(parent, 0700, error) : error_no_memory(error);
    return failed || !rename(from, to) || errno == ENOENT ? failed
                                                          : error_set_errno(error, errno, "can't move %s", from);
}

int cache_set_aside(const struct state *state, const struct log *log, memories_error **error)
{
    AUTO_FREE char *former = make_former(state, error);
    if (!former || move_aside(state, CACHE_DRAFTS, log, former, error) ||
        move_aside(state, CACHE_ROWS, log, former, error))
        return MEMORIES_FAILED;
    state_warn(state, log ? log->id : NULL, "this machine's previous cache is saved in %s", former);
    return 0;
}

int cache_keep_rows(const struct state *state, const struct log *log, struct store *store,
                    const struct log_position *position, memories_error **error)
{
    AUTO_FREE char *former = make_former(state, error);
    if (!former || write_rows(former, log, store, position, true, error))
        return MEMORIES_FAILED;
    state_warn(state, log->id, "the records that the shared state at %s held for the deployment %s are saved in %s",
               place_address(state->place), log->id, former);
    return 0;
}

/* ---- What has ended ---- */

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

static bool is_old(const char *path)
{
    struct stat status;
    return !stat(path, &status) && status.st_mtime < clock_now_ms() / 1000 - UNEXPLAINED_KEPT_S;
}

/* A catalog also lacks a live deployment after it was set back, or when somebody has dropped its damaged log. */
static int sweep_file(const struct cache_file *file, void *data)
{
    const struct state *state = data;
    const char *id = file->log.id;
    struct log now;
    bool is_named = team_find(state->team, id, &now) && !strcmp(now.id, id);
    bool is_same = is_named && !strcmp(now.mark, file->log.mark);
    if (is_named && now.end == LOG_DELETED && (is_same || file->is_former)) {
        remove_keys(state->context, id);
        unlink(file->path);
    } else if (file->is_former) {
        return 0;
    } else if (*id ? team_has_ended(state->team, file->log.mark) : is_old(file->path)) {
        unlink(file->path);
    } else if (*id && !is_same && is_old(file->path)) {
        state_warn(state, id,
                   "the change log of %s is no longer in the shared state at %s, although no deletion was "
                   "recorded for that deployment",
                   id, place_address(state->place));
        cache_set_aside(state, &file->log, NULL);
    }
    return 0;
}

void cache_sweep(struct state *state)
{
    cache_each_file(state->directory, sweep_file, state);
}
