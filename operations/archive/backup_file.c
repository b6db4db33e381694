/* backup_file.c - reads and checks a plain backup, see backup_file.h */
#include "operations/archive/backup_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/base/buffer.h"
#include "common/base/io.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/bundle/bundle.h"

#define CHUNK_BYTES (1u << 18)

static int read_first_line(struct backup_file *file, memories_error **error)
{
    char line[BACKUP_PLAIN_LINE_BYTES + 1] = "", again[BACKUP_PLAIN_LINE_BYTES + 1];
    int format = 0;
    ssize_t got = read_all_at(file->fd, line, BACKUP_PLAIN_LINE_BYTES, 0);
    if (got < 0)
        return error_set_errno(error, errno, "can't read %s", file->name);
    if (strncmp(line, BACKUP_MAGIC, strlen(BACKUP_MAGIC)) != 0)
        return backup_refuse(file->name, "is not a backup", error);
    if (sscanf(line + strlen(BACKUP_MAGIC), "%9d", &format) == 1 && format > BACKUP_FORMAT_LATEST)
        return error_with_hint(error, MEMORIES_UNSUPPORTED,
                               "a newer version of memories wrote this backup: use that version to read it",
                               "%s has format %d; this version of memories supports formats up to %d", file->name,
                               format, BACKUP_FORMAT_LATEST);
    if ((format != BACKUP_FORMAT_PLAIN && format != BACKUP_FORMAT_PLAIN_BUNDLES) ||
        sscanf(line, BACKUP_MAGIC "%c %20" SCNu64 " %64[0-9a-f]", &file->format, &file->data_bytes, file->digest) !=
            3 ||
        snprintf(again, sizeof again, BACKUP_PLAIN_LINE, file->format, file->data_bytes, file->digest) !=
            BACKUP_PLAIN_LINE_BYTES ||
        strcmp(line, again) != 0)
        return backup_refuse(file->name, "is damaged at its beginning", error);
    return 0;
}

static int read_header(struct backup_file *file, memories_error **error)
{
    struct buffer text = { 0 };
    char chunk[4096];
    const char *end = NULL;
    while (!end && text.length <= BACKUP_HEADER_BYTES_MAX) {
        ssize_t got = read_all_at(file->fd, chunk, sizeof chunk, BACKUP_PLAIN_LINE_BYTES + text.length);
        if (got <= 0)
            break;
        end = memchr(chunk, '\n', (size_t)got);
        buffer_add_bytes(&text, chunk, end ? (size_t)(end - chunk) : (size_t)got);
    }
    file->data_at = BACKUP_PLAIN_LINE_BYTES + text.length + 1;
    AUTO_FREE char *line = buffer_take(&text);
    if (!line)
        return error_no_memory(error);
    file->header = end ? json_parse(line, "its header", NULL) : NULL;
    return json_object_is_type(file->header, json_type_object)
               ? 0
               : backup_refuse(file->name, "has a damaged header", error);
}

static int check_length(const struct backup_file *file, memories_error **error)
{
    struct stat info;
    if (fstat(file->fd, &info))
        return error_set_errno(error, errno, "can't read %s", file->name);
    if (file->data_bytes == (uint64_t)info.st_size - file->data_at)
        return 0;
    return backup_refuse(file->name, "is incomplete: its length differs from the length that is recorded in its header",
                         error);
}

/* Up to here the bundles have counted as data. */
static int skip_bundles(struct backup_file *file, memories_error **error)
{
    uint64_t bytes = backup_bundle_bytes(file->header);
    if (file->format != backup_format(file->header, false) || bytes > file->data_bytes)
        return backup_refuse(file->name, "has a damaged header", error);
    file->bundles_at = file->data_at;
    file->data_at += bytes;
    file->data_bytes -= bytes;
    return 0;
}

int backup_file_open(struct backup_file *file, const char *path, const char *name, memories_error **error)
{
    struct stat info;
    *file =
        (struct backup_file){ .fd = open(path, O_RDONLY | O_CLOEXEC | O_NOCTTY | O_NONBLOCK), .name = strdup(name) };
    int failed = !file->name                              ? error_no_memory(error)
                 : file->fd < 0 || fstat(file->fd, &info) ? error_set_errno(error, errno, "can't open %s", name)
                                                          : 0;
    if (!failed && !S_ISREG(info.st_mode))
        failed = backup_refuse(name, "is not a file", error);
    if (!failed)
        failed = FIRST_FAILURE(read_first_line(file, error), read_header(file, error), check_length(file, error),
                               skip_bundles(file, error));
    if (failed)
        backup_file_close(file);
    return failed;
}

/* Reads the whole file for the digest, and copies the data to `to` (-1: nowhere). */
static int copy(const struct backup_file *file, EVP_MD_CTX *digest, int to, const char *target, memories_error **error)
{
    AUTO_FREE char *chunk = malloc(CHUNK_BYTES);
    if (!chunk)
        return error_no_memory(error);
    for (uint64_t at = BACKUP_PLAIN_LINE_BYTES, next = file->data_at;; at = next) {
        size_t wanted =
            at < file->data_at && file->data_at - at < CHUNK_BYTES ? (size_t)(file->data_at - at) : CHUNK_BYTES;
        ssize_t got = read_all_at(file->fd, chunk, wanted, at);
        if (got < 0)
            return error_set_errno(error, errno, "can't read %s", file->name);
        if (!got)
            return 0;
        next = at + (uint64_t)got;
        if (EVP_DigestUpdate(digest, chunk, (size_t)got) != 1)
            return error_no_memory(error);
        if (to >= 0 && at >= file->data_at && write_all(to, chunk, (size_t)got))
            return error_set_errno(error, errno, "can't write %s", target);
    }
}

int backup_file_extract(const struct backup_file *file, const char *target, memories_error **error)
{
    char found[BACKUP_DIGEST_TEXT_BYTES] = "";
    AUTO_HASH EVP_MD_CTX *digest = bundle_hash_new();
    AUTO_FD int to = target ? open(target, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600) : -1;
    if (target && to < 0)
        return error_set_errno(error, errno, "can't write %s", target);
    int failed = digest ? copy(file, digest, to, target, error) : error_no_memory(error);
    if (!failed && bundle_hash_end(digest, found))
        failed = error_no_memory(error);
    if (!failed && strcmp(found, file->digest) != 0)
        failed = backup_refuse(file->name, "is damaged: it does not match its checksum", error);
    if (failed && target)
        unlink(target);
    return failed;
}

void backup_file_close(struct backup_file *file)
{
    cleanup_fd(&file->fd);
    free(file->name);
    json_object_put(file->header);
    *file = (struct backup_file){ .fd = -1 };
}
