/* pack.c - makes a bundle of a file or a directory of the user, see pack.h */
#include "operations/bundle/pack.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>

#include "core/base/error.h"
#include "operations/bundle/ignore.h"

struct source {
    const struct tree *tree;
    const char *path;
    int fd;
};

static int fail_changed(const char *path, memories_error **error)
{
    error_set(error, MEMORIES_CONFLICT, "%s changed while it was being packed", path);
    error_hint(error, "try again when nothing is writing to the file; a directory's " IGNORE_FILE
                      " can exclude logs and caches");
    return MEMORIES_CONFLICT;
}

static int read_file(void *user_data, void *bytes, size_t count, memories_error **error)
{
    const struct source *source = user_data;
    for (size_t done = 0; done < count;) {
        ssize_t got = TEMP_FAILURE_RETRY(read(source->fd, (char *)bytes + done, count - done));
        if (got <= 0)
            return got ? scan_fail(source->tree, source->path, errno, error) : fail_changed(source->path, error);
        done += (size_t)got;
    }
    return scan_check_cancel(source->tree, error);
}

static int add_file(const struct tree *tree, struct intake *intake, struct entry *entry, memories_error **error)
{
    AUTO_FREE char *path = scan_path(tree, entry->path);
    if (!path)
        return error_no_memory(error);
    /* O_NONBLOCK, because a pipe may have taken the file's place. */
    AUTO_FD int fd = open(path, O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
    struct stat info;
    if (fd < 0 || fstat(fd, &info))
        return errno == ENOENT ? fail_changed(path, error) : scan_fail(tree, path, errno, error);
    if (scan_stamp(&info) != entry->stamp)
        return fail_changed(path, error);
    return intake_add(intake, entry->bytes, read_file, &(struct source){ tree, path, fd }, entry->sha256, error);
}

static int check_unchanged(const struct tree *tree, const struct entry *entry, memories_error **error)
{
    AUTO_FREE char *path = scan_path(tree, entry->path);
    struct stat info;
    if (!path)
        return error_no_memory(error);
    return stat(path, &info) || scan_stamp(&info) != entry->stamp ? fail_changed(path, error) : 0;
}

int pack_tree(const struct tree *tree, struct intake *intake, struct manifest *manifest,
              char digest[BUNDLE_DIGEST_BYTES], memories_error **error)
{
    int failed = scan_tree(tree, manifest, error);
    for (size_t i = 0; !failed && i < manifest->count; i++)
        if (entry_has_object(&manifest->entries[i]))
            failed = add_file(tree, intake, &manifest->entries[i], error);
    /* After the last file, so that a bundle is never half of one build and half of the next. */
    for (size_t i = 0; !failed && i < manifest->count; i++)
        if (entry_has_object(&manifest->entries[i]))
            failed = check_unchanged(tree, &manifest->entries[i], error);
    if (!failed && manifest_write(manifest, NULL, digest))
        failed = error_no_memory(error);
    return failed || !intake ? failed : intake_commit(intake, manifest, error);
}

bool link_needs_this_machine(const struct entry *entry, const char *top)
{
    const char *at = entry->target;
    if (!at || *at == '/')
        return at && !strncmp(at, top, strlen(top)) && strchr("/", at[strlen(top)]);
    long depth = 0;
    for (const char *own = entry->path; *own; own++)
        depth += *own == '/';
    for (size_t length; depth >= 0 && *at; at += length + strspn(at + length, "/")) {
        length = strcspn(at, "/");
        depth += length == 2 && !strncmp(at, "..", 2) ? -1 : length == 1 && *at == '.' ? 0 : 1;
    }
    return depth < 0;
}
