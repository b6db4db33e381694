/*
 * directory.c - a directory as a place, also on NFS
 *
 * An object is a file. It is written and synced as a draft, and gets its name by link(2), which never replaces. Files
 * and folders get the permissions of the place's own directory, so that a group can share it. The provider ssh keeps
 * the same layout.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "common/base/clock.h"
#include "common/base/entries.h"
#include "common/base/fs.h"
#include "common/base/io.h"
#include "core/base/error.h"
#include "operations/place/backend.h"
#include "operations/place/place.h"

#define DRAFT_PREFIX ".memories-draft-"
/* A draft that has not grown for so long was left by a writer that was killed. */
#define DRAFT_LIFE_MS (24 * 3600 * 1000)
#define READINGS_MAX 8

struct directory {
    atomic_bool was_seen; /* from then on it is away if it is missing, not empty: its disk may have been unmounted */
};

/* One request at work. */
struct access {
    const struct place *place;
    struct place_request *request;
    struct place_limits limits;
    char *path;  /* of the object */
    mode_t mode; /* of the place's directory */
};

static int64_t modified_ms(const struct stat *info)
{
    return (int64_t)info->st_mtim.tv_sec * 1000 + info->st_mtim.tv_nsec / 1000000;
}

/* After a system call in the place. ENOENT may pass: another process has just removed the file or folder. */
static int fail(const char *action, const char *path, memories_error **error)
{
    int number = errno;
    if (number == ENOENT || number == ESTALE || number == ETIMEDOUT)
        return error_set(error, MEMORIES_TRANSIENT, "can't %s %s: %s", action, path, strerror(number));
    int code = error_set_errno(error, number, "can't %s %s", action, path);
    if (number == EACCES)
        error_hint(error, "all users who share the directory need write access: give the directory their common "
                          "group, and the mode 2770");
    return code;
}

static int sync_name(const char *path, memories_error **error)
{
    return (errno = fs_sync_name(path)) ? fail("sync the directory of", path, error) : 0;
}

static int copy(const struct access *access, int from, const char *source, int to, const char *target,
                memories_error **error)
{
    char bytes[65536];
    for (ssize_t count; (count = TEMP_FAILURE_RETRY(read(from, bytes, sizeof bytes)));) {
        if (count < 0)
            return fail("read", source, error);
        if (write_all(to, bytes, (size_t)count))
            return fail("write", target, error);
        if (place_check_cancel(access->place, access->limits, error))
            return MEMORIES_CANCELLED;
    }
    return 0;
}

/* ---- Writing ---- */

static int make_folders(const struct access *access, memories_error **error)
{
    int failed = 0;
    for (char *slash = access->path + strlen(access->place->address); !failed && slash;
         slash = strchr(slash + 1, '/')) {
        *slash = '\0';
        if (!mkdir(access->path, access->mode)) {
            (void)chmod(access->path, access->mode); /* against the umask; some file systems have no modes */
            failed = sync_name(access->path, error);
        } else if (errno != EEXIST) {
            failed = fail("create", access->path, error);
        }
        *slash = '/';
    }
    return failed;
}

static int fill_draft(const struct access *access, int fd, memories_error **error)
{
    const struct place_request *request = access->request;
    if (request->verb == PLACE_CREATE)
        return write_all(fd, request->content, request->content_bytes) ? fail("write", access->path, error) : 0;
    AUTO_FD int source = open(request->file, O_RDONLY | O_CLOEXEC | O_NOCTTY);
    if (source < 0)
        return error_set_errno(error, errno, "can't read %s", request->file);
    return copy(access, source, request->file, fd, access->path, error);
}

static int publish(const struct access *access, const char *draft, memories_error **error)
{
    bool is_refused = access->request->verb == PLACE_CREATE ? link(draft, access->path) : rename(draft, access->path);
    if (is_refused && errno != EEXIST) {
        bool lacks_links = errno == EPERM || errno == EOPNOTSUPP || errno == ENOSYS;
        int code = fail("create", access->path, error);
        if (lacks_links)
            error_hint(error, "choose a directory on a file system with hard links");
        return code;
    }
    /* Also what exists: it may stem from an earlier try that did not get this far. */
    int failed = sync_name(access->path, error);
    if (!failed)
        access->request->outcome = is_refused ? PLACE_EXISTS : PLACE_DONE;
    return failed;
}

static int write_object(const struct access *access, memories_error **error)
{
    int folder_length = (int)(strrchr(access->path, '/') - access->path);
    AUTO_FREE char *draft = text_format("%.*s/" DRAFT_PREFIX "XXXXXX", folder_length, access->path);
    if (!draft)
        return error_no_memory(error);
    int failed = make_folders(access, error);
    if (failed)
        return failed;
    int fd = mkostemp(draft, O_CLOEXEC);
    if (fd < 0)
        return fail("create", access->path, error);
    (void)fchmod(fd, access->mode & 0666);
    failed = fill_draft(access, fd, error);
    if (!failed && fsync(fd))
        failed = fail("write", access->path, error);
    close(fd);
    if (!failed)
        failed = publish(access, draft, error);
    unlink(draft);
    return failed;
}

/* Folders go with their last object, as in a bucket. */
static int delete_object(const struct access *access, memories_error **error)
{
    if ((unlink(access->path) || (errno = fs_sync_name(access->path))) && errno != ENOENT)
        return fail("delete", access->path, error);
    for (char *slash; (slash = strrchr(access->path + strlen(access->place->address) + 1, '/'));) {
        *slash = '\0';
        if (rmdir(access->path))
            break;
    }
    access->request->outcome = PLACE_DONE;
    return 0;
}

/* ---- Reading ---- */

static int deliver(const struct access *access, int fd, memories_error **error)
{
    struct place_request *request = access->request;
    if (request->verb == PLACE_GET) {
        request->found = (unsigned char *)read_to_end(fd, PLACE_CONTENT_MAX, &request->found_bytes);
        return request->found ? 0 : fail("read", access->path, error);
    }
    AUTO_FD int target = open(request->file, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOCTTY, 0600);
    if (target < 0)
        return error_set_errno(error, errno, "can't write %s", request->file);
    return copy(access, fd, access->path, target, request->file, error);
}

static int read_object(const struct access *access, memories_error **error)
{
    struct stat info;
    AUTO_FD int fd = open(access->path, O_RDONLY | O_CLOEXEC | O_NOCTTY | O_NONBLOCK | O_NOFOLLOW);
    if (fd < 0 ? errno != ENOENT : fstat(fd, &info) != 0)
        return fail("read", access->path, error);
    bool exists = fd >= 0 && S_ISREG(info.st_mode);
    int failed = exists ? deliver(access, fd, error) : 0;
    if (!failed)
        access->request->outcome = exists ? PLACE_DONE : PLACE_ABSENT;
    return failed;
}

/* ---- Listing ---- */

/* The clock that dates the files, which on NFS is the server's. Who may not write gets that of this machine. */
static int64_t read_clock(const char *root)
{
    struct stat info;
    return !utimensat(AT_FDCWD, root, NULL, 0) && !stat(root, &info) ? modified_ms(&info) : clock_now_ms();
}

static void sweep_draft(DIR *entries, const char *name, int64_t now_ms)
{
    struct stat info;
    if (!fstatat(dirfd(entries), name, &info, AT_SYMLINK_NOFOLLOW) && now_ms - modified_ms(&info) > DRAFT_LIFE_MS)
        unlinkat(dirfd(entries), name, 0);
}

static bool is_folder(DIR *entries, const struct dirent *entry)
{
    struct stat info;
    if (entry->d_type != DT_UNKNOWN)
        return entry->d_type == DT_DIR;
    return !fstatat(dirfd(entries), entry->d_name, &info, AT_SYMLINK_NOFOLLOW) && S_ISDIR(info.st_mode);
}

static int add_names(const struct access *access, const char *folder, struct place_request *names,
                     memories_error **error)
{
    AUTO_FREE char *path = text_format("%s/%s", access->place->address, folder);
    if (!path)
        return error_no_memory(error);
    AUTO_DIR DIR *entries = opendir(path);
    if (!entries)
        return errno == ENOENT || errno == ENOTDIR ? 0 : fail("list", path, error);
    int failed = 0;
    for (struct dirent *entry; !failed && (errno = 0, entry = readdir(entries));) {
        AUTO_FREE char *name = text_format("%s%s%s", folder, entry->d_name, is_folder(entries, entry) ? "/" : "");
        if (!name)
            failed = error_no_memory(error);
        else if (place_is_name(name))
            failed = place_add_object(names, name, 0, 0, error);
        else if (place_is_folder(name))
            failed = add_names(access, name, names, error);
        else if (text_begins_with(entry->d_name, DRAFT_PREFIX))
            sweep_draft(entries, entry->d_name, access->request->now_ms);
    }
    if (!failed && errno)
        failed = fail("list", path, error);
    return failed;
}

/* While others write, readdir may show a file and miss an older one, which would look like a gap in a log. So the names
 * are read until their number stands still. */
static int read_names(const struct access *access, struct place_request *names, memories_error **error)
{
    for (int readings = 1;; readings++) {
        size_t count_before = names->object_count;
        place_requests_clear(names, 1);
        int failed = add_names(access, names->name, names, error);
        if (failed || names->object_count == count_before || readings == READINGS_MAX)
            return failed;
    }
}

static int describe(const struct access *access, const char *name, memories_error **error)
{
    struct stat info;
    AUTO_FREE char *path = text_format("%s/%s", access->place->address, name);
    if (!path)
        return error_no_memory(error);
    /* If one of many is gone, the listing begins again: it may lack what has taken its place. */
    if (lstat(path, &info))
        return access->request->only && errno == ENOENT ? 0 : fail("list", path, error);
    return S_ISREG(info.st_mode) ? place_add_object(access->request, name, info.st_size, modified_ms(&info), error) : 0;
}

static int list_objects(const struct access *access, memories_error **error)
{
    struct place_request *request = access->request, names = { .name = request->name };
    size_t limit = request->limit ? request->limit : SIZE_MAX;
    request->now_ms = read_clock(access->place->address);
    int failed = request->only ? describe(access, request->only, error) : read_names(access, &names, error);
    place_sort_objects(&names);
    for (size_t i = 0; !failed && i < names.object_count && request->object_count < limit; i++)
        failed = describe(access, names.objects[i].name, error);
    place_requests_clear(&names, 1);
    if (!failed)
        request->outcome = PLACE_DONE;
    return failed;
}

/* ---- The place ---- */

/* The directory above stands for the bucket, and has to exist. The place's own one comes with its first object. */
static int find_root(const struct place *place, mode_t *mode, memories_error **error)
{
    struct directory *directory = place->backend;
    bool was_seen = atomic_load(&directory->was_seen);
    struct stat info;
    *mode = 0700;
    if (!stat(place->address, &info)) {
        atomic_store(&directory->was_seen, true);
        *mode = info.st_mode & (S_ISGID | 0777);
        return S_ISDIR(info.st_mode) ? 0 : error_set(error, MEMORIES_INVALID, "%s is not a directory", place->address);
    }
    if (errno != ENOENT)
        return fail("open", place->address, error);
    AUTO_FREE char *parent = strndup(place->address, (size_t)(strrchr(place->address, '/') + 1 - place->address));
    if (!parent)
        return error_no_memory(error);
    if (!was_seen && !stat(parent, &info))
        return 0;
    int code = was_seen ? error_set(error, MEMORIES_TRANSIENT, "the storage directory no longer exists")
                        : error_set(error, MEMORIES_FAILED, "there is no directory %s", parent);
    error_hint(error, "check that the directory's disk is mounted%s", was_seen ? "" : ", or create it");
    return code;
}

static int try_request(struct access *access, memories_error **error)
{
    static int (*const verbs[])(const struct access *, memories_error **) = {
        [PLACE_CREATE] = write_object,  [PLACE_UPLOAD] = write_object, [PLACE_GET] = read_object,
        [PLACE_DOWNLOAD] = read_object, [PLACE_LIST] = list_objects,   [PLACE_DELETE] = delete_object,
    };
    return FIRST_FAILURE(find_root(access->place, &access->mode, error), verbs[access->request->verb](access, error));
}

static int try_requests(struct place *place, struct place_request *const *requests, size_t count,
                        struct place_limits limits, memories_error **error)
{
    int failed = 0;
    for (size_t i = 0; !failed && i < count; i++) {
        AUTO_FREE char *path = text_format("%s/%s", place->address, requests[i]->name);
        struct access access = { .place = place, .request = requests[i], .limits = limits, .path = path };
        failed = path ? try_request(&access, error) : error_no_memory(error);
    }
    return failed;
}

struct place *place_open_directory(const char *path, memories_error **error)
{
    static const struct place_ops ops = { try_requests, free };
    return place_new(path, &ops, calloc(1, sizeof(struct directory)), error);
}
