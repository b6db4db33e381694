/* sweep.c - removes what nothing refers to, see sweep.h */
#include "operations/bundle/sweep.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <sys/file.h>

#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/file_lock.h"
#include "core/base/json.h"
#include "operations/bundle/manifest.h"

static int note_object(const char *sha256, void *objects)
{
    return json_set(objects, sha256, NULL);
}

/* Removes the files whose names are not keys of `needed`, and waits until that is on disk. */
static int remove_others(const char *directory, const char *name, json_object *needed, memories_error **error)
{
    AUTO_FREE char *path = text_format("%s/%s", directory, name);
    DIR *files = path ? opendir(path) : NULL;
    if (!files)
        return errno == ENOENT ? 0 : error_set_errno(error, errno, "can't list %s/%s", directory, name);
    int failed = 0;
    bool has_removed = false;
    for (const struct dirent *file; !failed && (file = readdir(files));) {
        if (!bundle_is_digest(file->d_name) || json_object_object_get_ex(needed, file->d_name, NULL))
            continue;
        has_removed = true;
        if (unlinkat(dirfd(files), file->d_name, 0))
            failed = error_set_errno(error, errno, "can't remove %s/%s", path, file->d_name);
    }
    if (!failed && has_removed && fsync(dirfd(files)))
        failed = error_set_errno(error, errno, "can't sync %s", path);
    closedir(files);
    return failed;
}

/* Manifests go first: none may be left without its objects. */
static int sweep_locked(const char *state_dir, const char *directory, json_object *bundles, memories_error **error)
{
    AUTO_JSON json_object *objects = json_object_new_object();
    AUTO_FREE char *incoming = text_format("%s/incoming", directory);
    int failed = objects && incoming ? 0 : error_no_memory(error);
    json_each_member(bundles, digest, unused) {
        if (!failed)
            failed = manifest_each_object(state_dir, digest, note_object, objects, error);
    }
    return FIRST_FAILURE(failed, remove_others(directory, "manifests", bundles, error),
                         remove_others(directory, "objects", objects, error), directory_remove(incoming, error));
}

int sweep_bundles(const char *state_dir, sweep_needed_fn *find_needed, void *user_data, memories_error **error)
{
    AUTO_FREE char *directory = bundle_directory(state_dir);
    AUTO_FD int lock = directory ? open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC) : -1;
    if (lock < 0)
        return errno == ENOENT ? 0 : error_set_errno(error, errno, "can't open the bundles in %s", state_dir);
    /* The shared lock waits for another sweep, which may have looked before the caller's change. */
    int failed = file_lock(lock, LOCK_SH, directory, error);
    if (failed)
        return failed;
    if (flock(lock, LOCK_EX | LOCK_NB))
        return errno == EWOULDBLOCK ? 0 : error_set_errno(error, errno, "can't lock %s", directory);
    AUTO_JSON json_object *bundles = json_object_new_object();
    failed = FIRST_FAILURE(bundles ? find_needed(bundles, user_data, error) : error_no_memory(error),
                           sweep_locked(state_dir, directory, bundles, error));
    flock(lock, LOCK_UN);
    return failed;
}
