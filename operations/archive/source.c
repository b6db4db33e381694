/* source.c - a backup that is to be restored, see source.h */
#include "operations/archive/source.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "common/base/entries.h"
#include "common/base/io.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "operations/archive/format.h"
#include "operations/archive/writer.h"

#define COPY_PREFIX "copy."
/* A directory that is younger may be about to be locked. */
#define ABANDONED_S 60

/* ---- The private copy ---- */

static void remove_if_abandoned(const char *parent, const char *name)
{
    struct stat info;
    AUTO_FREE char *path = text_format("%s/%s", parent, name);
    AUTO_FD int fd = path ? open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC) : -1;
    if (fd >= 0 && !fstat(fd, &info) && time(NULL) - info.st_mtime > ABANDONED_S && !flock(fd, LOCK_EX | LOCK_NB))
        directory_remove(path, NULL);
}

static void sweep(const char *parent)
{
    AUTO_DIR DIR *entries = opendir(parent);
    for (struct dirent *entry; (entry = entries_next(entries));)
        if (!strncmp(entry->d_name, COPY_PREFIX, strlen(COPY_PREFIX)))
            remove_if_abandoned(parent, entry->d_name);
}

char *backup_private_directory(const char *parent, int *lock, memories_error **error)
{
    sweep(parent);
    AUTO_FREE char *directory = text_format("%s/" COPY_PREFIX "XXXXXX", parent);
    if (!directory || !mkdtemp(directory)) {
        error_set_errno(error, directory ? errno : ENOMEM, "can't create a directory in %s", parent);
        return NULL;
    }
    *lock = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (*lock >= 0)
        flock(*lock, LOCK_SH); /* where there are no locks, nobody takes it for abandoned either */
    return STEAL(directory);
}

int backup_source_begin_copy(memories_backup_file *source, char **path, memories_error **error)
{
    source->directory = backup_private_directory(source->parent, &source->lock, error);
    if (!source->directory)
        return MEMORIES_FAILED;
    *path = text_format("%s/backup", source->directory);
    if (!*path)
        return error_no_memory(error);
    int fd = open(*path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    return fd < 0 ? error_set_errno(error, errno, "can't write %s", *path) : fd;
}

static int copy_plain(memories_backup_file *source, char **path, memories_error **error)
{
    AUTO_FD int fd = backup_source_begin_copy(source, path, error);
    const char *bytes = backup_stream_line(source->stream);
    int failed = fd < 0 ? fd : 0;
    for (size_t count = strlen(bytes); !failed && count;)
        failed = write_all(fd, bytes, count) ? error_set_errno(error, errno, "can't write %s", *path)
                                             : backup_stream_next(source->stream, &bytes, &count, error);
    return failed;
}

static int copy_unsealed(memories_backup_file *source, json_object *header, char **path, memories_error **error)
{
    AUTO_FD int fd = backup_source_begin_copy(source, path, error);
    struct backup_writer *writer = fd < 0 ? NULL : backup_writer_new(fd, *path, header, NULL, 0, error);
    const char *bytes = "";
    size_t count = 0;
    if (!writer)
        return MEMORIES_FAILED;
    int failed = backup_stream_next(source->stream, &bytes, &count, error);
    while (!failed && count && !backup_writer_add(writer, bytes, count))
        failed = backup_stream_next(source->stream, &bytes, &count, error);
    if (!failed)
        failed = backup_writer_finish(writer, error);
    backup_writer_free(writer);
    return failed;
}

/* ---- Opening ---- */

static char *describe(json_object *header)
{
    static const char *const members[] = { "deployment_id", "name", "topology", "provider", "created_at", "memories" };
    static const char *const optional[] = { "data", "losses", "health_host", "archive", NULL };
    AUTO_JSON json_object *description = json_object_new_object();
    for (size_t i = 0; i < ARRAY_COUNT(members); i++)
        if (json_set_string(description, members[i], json_get_string(header, members[i])))
            return NULL;
    return json_take_members(description, header, optional) ? NULL : json_text(description);
}

int backup_source_settle(memories_backup_file *source, const char *path, memories_error **error)
{
    AUTO_BACKUP_FILE struct backup_file file = { .fd = -1 };
    int failed = backup_file_open(&file, path, source->name, error);
    if (failed)
        return failed;
    source->description = describe(file.header);
    source->path = source->description ? strdup(path) : NULL;
    return source->path ? 0 : error_no_memory(error);
}

static void end_input(memories_backup_file *source)
{
    backup_stream_free(STEAL(source->stream));
    cleanup_fd(&source->input);
}

/* *is_lasting: it can be opened by its path again. */
static int open_input(memories_backup_file *source, const char *path, int64_t silence_ms, bool *is_lasting,
                      memories_error **error)
{
    struct stat info;
    bool is_standard = !strcmp(path, "-");
    int flags = O_RDONLY | O_CLOEXEC | O_NOCTTY | O_NONBLOCK; /* the stream waits for a named pipe's writer */
    source->input = is_standard ? fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 0) : open(path, flags);
    if (source->input < 0 || fstat(source->input, &info))
        return error_set_errno(error, errno, "can't open %s", source->name);
    if (isatty(source->input))
        return backup_refuse(source->name, "is a terminal", error);
    if (S_ISDIR(info.st_mode))
        return backup_refuse(source->name, "is not a file", error);
    *is_lasting = !is_standard && S_ISREG(info.st_mode) && info.st_nlink;
    source->stream = backup_stream_new(source->input, source->name, silence_ms, error);
    return source->stream ? 0 : MEMORIES_INVALID;
}

static int take_plain(memories_backup_file *source, const char *lasting, memories_error **error)
{
    AUTO_FREE char *copy = NULL;
    int failed = lasting ? 0 : copy_plain(source, &copy, error);
    end_input(source);
    return failed ? failed : backup_source_settle(source, lasting ? lasting : copy, error);
}

memories_backup_file *backup_source_new(const char *name, const char *parent, memories_error **error)
{
    AUTO_BACKUP_SOURCE memories_backup_file *source = malloc(sizeof *source);
    if (source)
        *source = (memories_backup_file){
            .references = 1, .name = strdup(name), .parent = strdup(parent), .lock = -1, .input = -1
        };
    return source && source->name && source->parent ? STEAL(source) : error_null(error);
}

static memories_backup_file *open_source(const char *path, const char *name, const char *parent, int64_t silence_ms,
                                         memories_error **error)
{
    AUTO_BACKUP_SOURCE memories_backup_file *source = backup_source_new(name, parent, error);
    bool is_lasting = false;
    if (!source)
        return NULL;
    sweep(parent);
    int failed = open_input(source, path, silence_ms, &is_lasting, error);
    if (!failed && !backup_stream_is_sealed(source->stream))
        failed = take_plain(source, is_lasting ? path : NULL, error);
    return failed ? NULL : STEAL(source);
}

memories_backup_file *backup_source_open(const char *path, const char *parent, int64_t silence_ms,
                                         memories_error **error)
{
    return open_source(path, strcmp(path, "-") ? path : "standard input", parent, silence_ms, error);
}

memories_backup_file *backup_source_open_as(const char *path, const char *name, const char *parent,
                                            memories_error **error)
{
    return open_source(path, name, parent, 0, error);
}

int backup_source_unseal(memories_backup_file *source, const char *passphrase, backup_header_fn *on_header,
                         void *user_data, memories_error **error)
{
    if (source->path)
        return 0;
    if (!source->stream)
        return error_set(error, MEMORIES_CONFLICT,
                         "an earlier attempt to read %s failed, and this backup stream can't be read a second time",
                         source->name);
    int failed = backup_stream_unseal(source->stream, passphrase, error);
    if (failed)
        return failed;
    AUTO_FREE char *copy = NULL;
    AUTO_JSON json_object *header = backup_stream_header(source->stream, error);
    failed = FIRST_FAILURE(header ? on_header(header, user_data, error) : MEMORIES_INVALID,
                           copy_unsealed(source, header, &copy, error));
    end_input(source);
    return failed ? failed : backup_source_settle(source, copy, error);
}

memories_backup_file *backup_source_ref(memories_backup_file *source)
{
    if (source)
        atomic_fetch_add(&source->references, 1);
    return source;
}

const char *memories_backup_file_json(const memories_backup_file *file)
{
    return file ? file->description : NULL;
}

void memories_backup_file_free(memories_backup_file *source)
{
    if (!source || atomic_fetch_sub(&source->references, 1) > 1)
        return;
    end_input(source);
    if (source->directory)
        directory_remove(source->directory, NULL);
    cleanup_fd(&source->lock);
    free(source->name);
    free(source->path);
    free(source->description);
    text_wipe(&source->passphrase);
    free(source->parent);
    free(source->directory);
    free(source);
}

/* ---- Using it ---- */

int backup_source_read(const memories_backup_file *source, struct backup_file *file, memories_error **error)
{
    if (source->path)
        return backup_file_open(file, source->path, source->name, error);
    return error_with_hint(error, MEMORIES_DENIED, "provide the passphrase that the backup was encrypted with",
                           "%s is encrypted with a passphrase", source->name);
}

char *backup_source_keep(const memories_backup_file *source, const char *directory, memories_error **error)
{
    AUTO_FREE char *path = source->directory ? text_format("%s%s", directory, strrchr(source->directory, '/'))
                                             : realpath(source->path, NULL);
    if (!path) {
        error_set_errno(error, errno, "can't find %s again", source->name);
        return NULL;
    }
    if (!source->directory)
        return STEAL(path);
    if (directory_make(directory, 0700, error))
        return NULL;
    if (link(source->path, path)) {
        error_set_errno(error, errno, "can't save the backup as %s", path);
        return NULL;
    }
    return file_sync_disk(path, error) ? NULL : STEAL(path);
}
