/* shield.c - keeps a node from changing this machine's files, see shield.h */
#include "plugins/providers/local/node/shield.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <mntent.h>
#include <stdio.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/entries.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/providers/local/node/namespace.h"

/* A tmpfs here has the overlays' upper layers. The node's own /dev/shm hides it afterwards. */
#define LAYERS "/dev/shm"
/* No overlay begins at a deeper directory. */
#define DEPTH_MAX 3

struct shield {
    json_object *mount_points;
    unsigned layer_count;
    bool is_rootless;
};

static json_object *list_mount_points(void)
{
    AUTO_FILE FILE *table = fopen("/proc/self/mounts", "re");
    AUTO_JSON json_object *points = table ? json_object_new_array() : NULL;
    for (const struct mntent *entry; points && (entry = getmntent(table));)
        if (json_add_string(points, entry->mnt_dir))
            return NULL;
    return STEAL(points);
}

static bool contains_mount(const struct shield *shield, const char *path)
{
    json_each_string(shield->mount_points, point) {
        const char *rest = text_after(point, path);
        if (rest && *rest == '/')
            return true;
    }
    return false;
}

/* After a failure the directory has no overlay. */
static void add_overlay(struct shield *shield, const char *path)
{
    AUTO_FD int lower = open(path, O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    unsigned number = shield->layer_count++;
    const char *upper = SHORT_TEXT(64, LAYERS "/upper%u", number);
    const char *work = SHORT_TEXT(64, LAYERS "/work%u", number);
    struct stat info;
    if (lower < 0 || fstat(lower, &info) || mkdir(upper, 0700) || mkdir(work, 0700))
        return;

    /* The overlay's root has the owner and mode of the upper layer. A user namespace may not know that owner. */
    if ((chown(upper, info.st_uid, info.st_gid) && errno != EINVAL) || chmod(upper, info.st_mode & 07777))
        return;

    const char *options = SHORT_TEXT(256, "lowerdir=/proc/self/fd/%d,upperdir=%s,workdir=%s", lower, upper, work);

    /* Without this feature, which older kernels refuse, existing directories can't be removed or renamed. */
    const char *feature = shield->is_rootless ? "userxattr" : "redirect_dir=on";
    if (mount("overlay", path, "overlay", 0, SHORT_TEXT(300, "%s,%s", options, feature)))
        mount("overlay", path, "overlay", 0, options);
}

/* An overlay would hide the mounts below it. Without root, it can't change anything below another user's directory. */
static bool can_cover_whole(const struct shield *shield, const char *path)
{
    struct stat info;
    if (contains_mount(shield, path) || lstat(path, &info))
        return false;
    return !shield->is_rootless || info.st_uid == geteuid() || info.st_mode & (S_IWGRP | S_IWOTH);
}

/* parent: "" for /. */
static void add_overlays(struct shield *shield, const char *parent, int depth)
{
    static const char *const handled_elsewhere[] = { "/dev", "/etc", "/proc", "/run", "/sys", NULL };
    AUTO_DIR DIR *entries = opendir(*parent ? parent : "/");
    for (const struct dirent *entry; (entry = entries_next(entries));) {
        const char *path = SHORT_TEXT(PATH_MAX, "%s/%s", parent, entry->d_name);
        if (text_equals(entry->d_name, ".") || text_equals(entry->d_name, "..") ||
            text_is_listed(path, handled_elsewhere))
            continue;

        if (can_cover_whole(shield, path))
            add_overlay(shield, path);
        else if (depth < DEPTH_MAX && entry->d_type != DT_LNK)
            add_overlays(shield, path, depth + 1);
    }
}

static int mount_memory(void)
{
    return mount("tmpfs", LAYERS, "tmpfs", MS_NOSUID | MS_NODEV, "mode=1777,size=25%");
}

static int32_t fail(struct problem *error, const char *step)
{
    problem_set_errno(error, errno, "can't protect this machine's files from a restore test: can't %s", step);
    return problem_hint(error, "protecting this machine's files requires Linux 5.12 or later; on an older kernel, set "
                               "backup.prove_isolation to another value");
}

int32_t shield_raise(const struct node_definition *definition, int directory, const char *path, struct problem *error)
{
    const char *kind = json_get_string(definition->document, "shield");
    if (!kind)
        return MEMORIES_OK;

    bool is_strict = text_equals(kind, "strict");
    AUTO_JSON json_object *mount_points = list_mount_points();
    if (!mount_points || mount("none", "/", "none", MS_REC | MS_PRIVATE, NULL))
        return fail(error, "make the mounts private");

    AUTO_FD int own = open_tree(AT_FDCWD, path, OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC | AT_RECURSIVE);
    if (own < 0)
        return is_strict ? fail(error, "open the node's directory") : MEMORIES_OK;

    struct mount_attr read_only = { .attr_set = MOUNT_ATTR_RDONLY };
    if (is_strict && mount_setattr(AT_FDCWD, "/", AT_RECURSIVE, &read_only, sizeof read_only))
        return fail(error, "make the mounts read-only");

    if (mount_memory())
        return fail(error, "mount " LAYERS);
    add_overlays(&(struct shield){ .mount_points = mount_points, .is_rootless = definition->holder }, "", 1);
    if (mount_memory())
        return fail(error, "mount " LAYERS);

    /* The directory may have been below /dev/shm. */
    if (namespace_make_directories(path) || move_mount(own, "", AT_FDCWD, path, MOVE_MOUNT_F_EMPTY_PATH) ||
        dup3(own, directory, O_CLOEXEC) < 0)
        return fail(error, "keep the node's directory writable");
    return MEMORIES_OK;
}
