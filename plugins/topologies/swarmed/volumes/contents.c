/*
 * contents.c - the archive in a backup: which volumes are in it, and where
 *
 * Who restores a backup may have got it from anybody. A member that would leave its volume's directory, or be a device
 * of the node, is refused before anything is changed.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/topologies/swarmed/volumes/volumes.h"

#define CHUNK_BYTES (1u << 18)
#define NAME_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_.-"

bool contents_open(struct contents *contents)
{
    *contents = (struct contents){ .copies = json_object_new_array(), .names = json_object_new_object() };
    return contents->copies && contents->names;
}

void contents_close(struct contents *contents)
{
    json_object_put(contents->copies);
    json_object_put(contents->names);
}

static int refuse(struct contents *contents, const char *problem)
{
    contents->problem = problem;
    return 1;
}

/* Relative, and without "", "." and ".."; one slash at its end is that of a directory. */
static bool is_plain(const char *path)
{
    while (*path) {
        size_t length = strcspn(path, "/");
        if (!length || (length <= 2 && !strncmp(path, "..", length)))
            return false;
        path += length + (path[length] == '/');
    }
    return true;
}

/* The length of "NODE/" or of "NODE/VOLUME/" at the beginning, both names such as Docker gives; 0: there is no such. */
static size_t length_of(const char *path, int names)
{
    size_t length = 0;
    for (; names; names--) {
        size_t name = strspn(path + length, NAME_CHARACTERS);
        length += name;
        if (!name || (path[length] && path[length] != '/'))
            return 0;
        if (!path[length])
            return names == 1 ? length : 0;
        length++;
    }
    return length;
}

/* The directory of a volume begins it. */
static int begin_copy(struct contents *contents, const struct tar_member *member)
{
    size_t length = strcspn(member->name, "/"), all = strlen(member->name);
    all -= member->name[all - 1] == '/';
    if (member->kind != TAR_DIRECTORY || length_of(member->name, 2) < all)
        return refuse(contents, "the archive contains a file that belongs to no volume");
    int written = snprintf(contents->prefix, sizeof contents->prefix, "%.*s/", (int)all, member->name);
    if (written < 0 || (size_t)written >= sizeof contents->prefix)
        return refuse(contents, "the archive contains a volume whose name is too long");
    if (json_get(contents->names, contents->prefix))
        return refuse(contents, "the archive contains the same volume twice");
    int failed = json_set_bool(contents->names, contents->prefix, true);
    failed |= json_add_object(
        contents->copies, JSON_NEW("node", json_object_new_string_len(member->name, (int)length)),
        JSON_NEW("volume", json_object_new_string_len(member->name + length + 1, (int)(all - length - 1))),
        JSON_INT("at", (int64_t)member->at));
    contents->out_of_memory |= failed != 0;
    return failed;
}

int contents_add(struct contents *contents, const struct tar_member *member)
{
    size_t length = strlen(contents->prefix);
    if (member->kind == TAR_CHARACTER_DEVICE || member->kind == TAR_BLOCK_DEVICE)
        return refuse(contents, "the archive contains device files, which are not application data");
    if (!is_plain(member->name))
        return refuse(contents, "the archive contains a file whose path points outside its volume");
    bool is_inside = length && !strncmp(member->name, contents->prefix, length) && member->name[length];
    if (member->kind == TAR_HARD_LINK && (!is_inside || strncmp(member->link, contents->prefix, length) != 0 ||
                                          !member->link[length] || !is_plain(member->link)))
        return refuse(contents, "the archive contains a link that points outside its volume");
    if (!is_inside) {
        contents->prefix[0] = '\0';
        if (member->kind == TAR_DIRECTORY && length_of(member->name, 1) == strlen(member->name))
            return 0; /* that of a node */
        if (begin_copy(contents, member))
            return 1;
    }
    json_object *copy = json_at(contents->copies, json_count(contents->copies) - 1);
    int failed = json_set_int(copy, "end", (int64_t)member->end);
    contents->out_of_memory |= failed != 0;
    return failed;
}

/* ---- Files ---- */

static int on_member(void *user_data, const struct tar_member *member)
{
    return contents_add(user_data, member);
}

/* 0: all of it has been read; else errno, or -1: reader and contents know. */
static int read_all(struct tar_reader *reader, int file, off_t at)
{
    AUTO_FREE char *chunk = malloc(CHUNK_BYTES);
    if (!chunk)
        return ENOMEM;
    ssize_t got;
    for (; (got = TEMP_FAILURE_RETRY(pread(file, chunk, CHUNK_BYTES, at))) > 0; at += got)
        if (tar_reader_add(reader, chunk, (size_t)got))
            return -1;
    return got ? errno : 0;
}

int32_t contents_read(struct contents *contents, struct memories_call *call, const char *path, int64_t offset)
{
    AUTO_FD int file = open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0)
        return plugin_fail_errno(call, errno, path, NULL, "can't read the backup's data");
    struct tar_reader *reader = tar_reader_new(&(struct tar_listener){ .on_member = on_member, .user_data = contents });
    int result = reader ? read_all(reader, file, (off_t)offset) : ENOMEM;
    const char *problem = reader && tar_reader_problem(reader) ? tar_reader_problem(reader) : contents->problem;
    bool is_whole = reader && tar_reader_is_whole(reader);
    tar_reader_free(reader);
    if (result > 0 || contents->out_of_memory)
        return plugin_fail_errno(call, result > 0 ? result : ENOMEM, path, NULL, "can't read the backup's data");
    if (!problem && is_whole)
        return MEMORIES_OK;
    return plugin_fail(call, MEMORIES_INVALID, path, "use an unmodified file written by `memories backup`",
                       "the backup's archive of volumes is refused: %s", problem ? problem : "it is truncated");
}
