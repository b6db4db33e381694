/* namespace.c - the namespaces of a node in namespace isolation, see namespace.h */
#include "plugins/providers/local/node/namespace.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <mntent.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/entries.h"
#include "common/base/fs.h"
#include "common/base/io.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/providers/local/rootless/holder.h"

#define PLAIN_MOUNT (MS_NOSUID | MS_NODEV | MS_NOEXEC)
#define CGROUP_ROOT "/sys/fs/cgroup"

static void add_note(json_object *notes, int number, const char *what, const char *where)
{
    json_add_format(notes, "%s %s: %s", what, where, strerror(number));
}

int32_t namespaces_enter(const struct node_definition *definition, struct problem *error)
{
    int32_t failed = definition->holder ? holder_enter(definition->holder, error) : MEMORIES_OK;
    if (failed)
        return failed;
    if (definition->network_namespace) {
        const char *path = SHORT_TEXT(PATH_MAX, "/run/netns/%s", definition->network_namespace);
        AUTO_FD int network = open(path, O_RDONLY | O_CLOEXEC);
        if (network < 0 || setns(network, CLONE_NEWNET))
            return problem_set_errno(error, errno, "can't enter the network namespace %s", path);
    }
    if (!unshare(CLONE_NEWNS | CLONE_NEWUTS | CLONE_NEWIPC | CLONE_NEWPID | CLONE_NEWCGROUP))
        return MEMORIES_OK;
    problem_set_errno(error, errno, "can't create the node's namespaces");
    return problem_hint(error, "`isolation: namespace` requires running as root, or inside the user namespace that "
                               "memories-rootless creates; `isolation: process` requires neither");
}

int namespace_make_directories(const char *path)
{
    errno = fs_make_directory(path, 0755, 0, NULL);
    return errno ? -1 : 0;
}

int32_t namespace_mount_run(int directory, const char *path, struct problem *error)
{
    if (mount("tmpfs", "/run", "tmpfs", MS_NOSUID | MS_NODEV, "mode=755"))
        return problem_set_errno(error, errno, "can't mount the node's /run");
    if (strncmp(path, "/run/", 5))
        return MEMORIES_OK;
    const char *source = SHORT_TEXT(64, "/proc/self/fd/%d", directory);
    if (namespace_make_directories(path) || mount(source, path, "none", MS_BIND, NULL))
        return problem_set_errno(error, errno, "can't bind-mount the node's directory %s into the node's private /run",
                                 path);
    return MEMORIES_OK;
}

/* Creates the target of a link. /etc/resolv.conf may be a link into /run (systemd-resolved), which is empty now. */
static void make_link_target(const char *path)
{
    char target[PATH_MAX];
    ssize_t length = readlink(path, target, sizeof target - 1);
    if (length <= 0)
        return;
    target[length] = '\0';
    const char *below_run = strstr(target, "run/");
    if (!below_run || (below_run != target && below_run[-1] != '/'))
        return;
    char directory[PATH_MAX + 8];
    snprintf(directory, sizeof directory, "/%s", below_run);
    *strrchr(directory, '/') = '\0';
    if (namespace_make_directories(directory))
        return;
    int file = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0644);
    if (file >= 0)
        close(file);
}

/* Mounts an overlay on /etc, so that the node's programs don't change the machine's files. Without overlays the node
 * uses the machine's /etc. */
static void mount_etc(int directory, json_object *notes)
{
    static const char *const parts[] = { "run/etc", "run/etc/changes", "run/etc/work" };
    for (size_t i = 0; i < ARRAY_COUNT(parts); i++)
        /* /etc gets this mode, so it must not depend on the umask. */
        if ((mkdirat(directory, parts[i], 0755) && errno != EEXIST) || fchmodat(directory, parts[i], 0755, 0)) {
            add_note(notes, errno, "the node has no private /etc: can't create", parts[i]);
            return;
        }
    const char *options =
        SHORT_TEXT(256, "lowerdir=/etc,upperdir=/proc/self/fd/%d/run/etc/changes,workdir=/proc/self/fd/%d/run/etc/work",
                   directory, directory);
    if (mount("overlay", "/etc", "overlay", MS_NOSUID | MS_NODEV, options))
        add_note(notes, errno, "the node has no", "private /etc");
}

/* The mount points below `parent`, relative to it. New reference; NULL on failure. */
static json_object *list_mounts_below(const char *parent)
{
    FILE *table = setmntent("/proc/self/mounts", "re");
    if (!table)
        return NULL;

    json_object *names = json_object_new_array();
    for (struct mntent *entry; (entry = getmntent(table));) {
        const char *rest = text_after(entry->mnt_dir, parent);
        if (rest && *rest == '/')
            json_add_string(names, rest + 1);
    }
    endmntent(table);
    return names;
}

/* An overlay hides the mounts below its directory, so they are mounted again on top of it. */
static int mount_overlay(const char *parent, const char *options, json_object *notes)
{
    AUTO_JSON json_object *names = list_mounts_below(parent);
    AUTO_FD int hidden = open(parent, O_PATH | O_DIRECTORY | O_CLOEXEC);
    if (!names || hidden < 0 || mount("overlay", parent, "overlay", MS_NOSUID | MS_NODEV, options))
        return -1;

    json_each_string(names, name) {
        const char *source = SHORT_TEXT(PATH_MAX + 64, "/proc/self/fd/%d/%s", hidden, name);
        const char *target = SHORT_TEXT(2 * PATH_MAX, "%s/%s", parent, name);
        /* ENOENT: the mount point has been removed since the list was read. */
        if (mount(source, target, "none", MS_BIND | MS_REC, NULL) && errno != ENOENT)
            add_note(notes, errno, "the node does not see the file system that is mounted on", target);
    }
    return 0;
}

#define LAYER "/proc/self/fd/%d/run/private.layer%s"
#define LAYER_WORK "/proc/self/fd/%d/run/private.work%s"

/* Creates `path` in the node, but not on the machine: it is in an overlay on its parent directory. Without overlays, an
 * empty directory is created on the machine, if this user may do so. */
static int add_mount_point(int directory, const char *node_path, const char *path, json_object *notes)
{
    char parent[PATH_MAX], layer[PATH_MAX + 64], work[PATH_MAX + 64], options[3 * PATH_MAX + 256];
    snprintf(parent, sizeof parent, "%s", path);
    *strrchr(parent, '/') = '\0';
    size_t length = strlen(parent);
    /* The node's /etc is an overlay already, and the node's own directory must not be hidden by one. */
    if (!strcmp(parent, "/etc") || (!strncmp(node_path, parent, length) && node_path[length] == '/'))
        return mkdir(path, 0755);
    struct stat info;
    snprintf(layer, sizeof layer, LAYER, directory, parent);
    snprintf(work, sizeof work, LAYER_WORK, directory, parent);
    snprintf(options, sizeof options, "lowerdir=%s,upperdir=%s,workdir=%s", parent, layer, work);
    /* The directory gets the mode of the upper layer. */
    if (namespace_make_directories(work) || stat(parent, &info) || chmod(layer, info.st_mode & 07777))
        return -1;
    return mount_overlay(parent, options, notes) ? mkdir(path, 0755) : 0;
}

/* The layers of all paths exist before the first overlay is mounted, because paths may share a parent. */
static int add_mount_points(char *const *paths, int directory, const char *node_path, json_object *notes)
{
    char layer[PATH_MAX + 64];
    for (size_t i = 0; paths[i]; i++) {
        snprintf(layer, sizeof layer, LAYER, directory, paths[i]);
        if (access(paths[i], F_OK) && namespace_make_directories(layer))
            return -1;
    }
    for (size_t i = 0; paths[i]; i++)
        if (access(paths[i], F_OK) && add_mount_point(directory, node_path, paths[i], notes))
            return -1;
    return 0;
}

/* Mounts the node's own directories on the machine's. */
static int32_t mount_private(char *const *paths, int directory, const char *node_path, json_object *notes,
                             struct problem *error)
{
    if (paths && add_mount_points(paths, directory, node_path, notes))
        return problem_set_errno(error, errno, "can't create the mount points for the node's private directories");
    for (; paths && *paths; paths++) {
        const char *source = SHORT_TEXT(PATH_MAX + 64, "/proc/self/fd/%d/run/private%s", directory, *paths);
        if (namespace_make_directories(source) || mount(source, *paths, "none", MS_BIND, NULL))
            return problem_set_errno(error, errno, "can't give the node a private %s directory", *paths);
    }
    return MEMORIES_OK;
}

/* Mounts a file of the node on one in /etc. */
static int32_t replace_file(int directory, const char *name, const char *target, const char *content,
                            json_object *notes, struct problem *error)
{
    char path[PATH_MAX];
    snprintf(path, sizeof path, "run/%s", name);
    AUTO_FD int file = openat(directory, path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, 0644);
    if (file < 0 || fchmod(file, 0644) || write_all(file, content, strlen(content)))
        return problem_set_errno(error, errno, "can't write the node's %s", target);
    snprintf(path, sizeof path, "/proc/self/fd/%d/run/%s", directory, name);
    make_link_target(target);
    if (!mount(path, target, "none", MS_BIND, NULL))
        return MEMORIES_OK;
    /* If the machine does not have the file, nothing has to be hidden. */
    if (errno != ENOENT)
        return problem_set_errno(error, errno, "can't mount the node's %s", target);
    add_note(notes, errno, "the node has no", target);
    return MEMORIES_OK;
}

static int32_t replace_files(const struct node_definition *definition, int directory, json_object *notes,
                             struct problem *error)
{
    const char *hostname = SHORT_TEXT(80, "%s\n", definition->hostname);
    AUTO_FREE char *hosts = hosts_text(definition->hosts, definition->hostname, definition->address);
    if (!hosts)
        return problem_no_memory(error);
    return FIRST_FAILURE(replace_file(directory, "hostname", "/etc/hostname", hostname, notes, error),
                         replace_file(directory, "hosts", "/etc/hosts", hosts, notes, error),
                         replace_file(directory, "resolv.conf", "/etc/resolv.conf", "", notes, error));
}

/* Mounts one cgroup hierarchy at its place on the machine. In the cgroup namespace, its root is the node's cgroup. */
static void mount_hierarchy(const struct cgroup_hierarchy *hierarchy, json_object *notes)
{
    const char *named = strncmp(hierarchy->controllers, "name=", 5) ? "" : "none,";
    const char *options = SHORT_TEXT(1100, "%s%s", named, hierarchy->controllers);
    const char *type = hierarchy->unified ? "cgroup2" : "cgroup";
    if (namespace_make_directories(hierarchy->mount) ||
        mount(type, hierarchy->mount, type, PLAIN_MOUNT, hierarchy->unified ? NULL : options))
        add_note(notes, errno, "the node has no", hierarchy->mount);
}

/* Copies links such as cpu -> cpu,cpuacct, by which programs find a hierarchy with another name. */
static void copy_links(DIR *from)
{
    for (struct dirent *entry; (entry = readdir(from));) {
        char target[PATH_MAX], link[PATH_MAX];
        ssize_t length = readlinkat(dirfd(from), entry->d_name, target, sizeof target - 1);
        if (length <= 0)
            continue;
        target[length] = '\0';
        snprintf(link, sizeof link, CGROUP_ROOT "/%s", entry->d_name);
        if (symlink(target, link))
            continue; /* a hierarchy has this name */
    }
}

/* Without root the machine's mounts stay in the list of mounts, even if others cover them. Container runtimes read this
 * list, and fail when a hierarchy is not at its place. They accept it when they can't write there. So the machine's
 * hierarchies are mounted again. */
static void keep_cgroups(int former, json_object *notes)
{
    if (mount(SHORT_TEXT(64, "/proc/self/fd/%d", former), CGROUP_ROOT, "none", MS_BIND | MS_REC, NULL))
        add_note(notes, errno, "the node has no", CGROUP_ROOT);
}

/* Mounts only the hierarchies in which the node has a cgroup: in the others it would see and change the machine's. */
static int32_t mount_sys(const struct cgroups *groups, bool rootless, json_object *notes, struct problem *error)
{
    AUTO_DIR DIR *former = opendir(CGROUP_ROOT);
    umount2("/sys", MNT_DETACH);
    if (mount("sysfs", "/sys", "sysfs", PLAIN_MOUNT, NULL))
        return problem_set_errno(error, errno, "can't mount the node's /sys");
    if (rootless && former)
        keep_cgroups(dirfd(former), notes);
    bool covered = false;
    array_each(groups->items, groups->count, hierarchy) {
        if (!hierarchy->joined || strncmp(hierarchy->mount, CGROUP_ROOT, sizeof CGROUP_ROOT - 1))
            continue;
        /* Several hierarchies are mounted in directories of a tmpfs; a single v2 hierarchy is mounted on the root. */
        if (!covered && strcmp(hierarchy->mount, CGROUP_ROOT) &&
            mount("tmpfs", CGROUP_ROOT, "tmpfs", PLAIN_MOUNT, "mode=755"))
            add_note(notes, errno, "the node has no", CGROUP_ROOT);
        covered = true;
        mount_hierarchy(hierarchy, notes);
    }
    if (former && covered)
        copy_links(former);
    return MEMORIES_OK;
}

int32_t namespaces_furnish(const struct node_definition *definition, const struct cgroups *groups, int directory,
                           const char *path, json_object *notes, struct problem *error)
{
    if (mount("none", "/", "none", MS_REC | MS_PRIVATE, NULL))
        return problem_set_errno(error, errno, "can't separate the node's mounts from the host's mounts");
    int32_t failed = namespace_mount_run(directory, path, error);
    mount_etc(directory, notes);
    if (!failed)
        failed = FIRST_FAILURE(replace_files(definition, directory, notes, error),
                               mount_private(definition->private_directories, directory, path, notes, error));
    if (!failed && mount("proc", "/proc", "proc", PLAIN_MOUNT, NULL))
        failed = problem_set_errno(error, errno, "can't mount the node's /proc");
    if (!failed)
        failed = mount_sys(groups, definition->holder != NULL, notes, error);
    if (!failed && sethostname(definition->hostname, strlen(definition->hostname)))
        failed = problem_set_errno(error, errno, "can't set the host name %s", definition->hostname);
    return failed;
}
