/* machine.c - the file system of a node that is a machine, see namespace.h */
#include "plugins/providers/local/node/namespace.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/mount.h>
#include <sys/stat.h>

#include "common/base/text.h"
#include "plugins/providers/local/node/base.h"

/* Directories of the node, and where the machine has them: as sdk/kit/machine/cloud_config.h says, and for
 * config as cloud-init's data source NoCloud does. */
static const struct {
    const char *directory, *place;
    mode_t mode;
} shares[] = {
    { "data", NODE_MACHINE_ROOT "/var/lib/memories", 0755 },
    { "log", NODE_MACHINE_ROOT "/var/log/memories", 0755 },
    { "config", NODE_MACHINE_ROOT "/var/lib/cloud/seed/nocloud", 0700 },
};

static int32_t mount_root(const struct node_definition *definition, int directory, const char *path,
                          struct problem *error)
{
    AUTO_FD int root = open(definition->machine_root, O_PATH | O_DIRECTORY | O_CLOEXEC);
    char options[256];
    if (root < 0) {
        problem_set_errno(error, errno, "can't use the machine's root file system %s", definition->machine_root);
        return problem_hint(error,
                            "the node's files are stored as an overlay on top of that exact root file system: restore "
                            "the root file system, or replace the node");
    }
    if ((mkdirat(directory, "machine", 0700) && errno != EEXIST) ||
        (mkdirat(directory, "machine/work", 0700) && errno != EEXIST) ||
        (mkdirat(directory, "machine/changes", 0755) && errno != EEXIST) ||
        fchmodat(directory, "machine/changes", 0755, 0) || mkdir(NODE_MACHINE_ROOT, 0755))
        return problem_set_errno(error, errno, "can't create the directories of the machine in %s", path);
    snprintf(
        options, sizeof options,
        "lowerdir=/proc/self/fd/%d,upperdir=/proc/self/fd/%d/machine/changes,workdir=/proc/self/fd/%d/machine/work",
        root, directory, directory);
    if (!mount("overlay", NODE_MACHINE_ROOT, "overlay", 0, options))
        return MEMORIES_OK;
    problem_set_errno(error, errno,
                      "can't mount the machine's own files in %s as an overlay on the root file system %s", path,
                      definition->machine_root);
    return problem_hint(
        error, "the state directory must be on a file system that supports a writable overlay, such as ext4 or xfs");
}

int32_t machine_furnish(const struct node_definition *definition, int directory, const char *path,
                        struct problem *error)
{
    int32_t failed = mount_root(definition, directory, path, error);
    for (size_t i = 0; i < ARRAY_COUNT(shares) && !failed; i++) {
        const char *source = SHORT_TEXT(64, "/proc/self/fd/%d/%s", directory, shares[i].directory);
        if (namespace_make_directories(shares[i].place) || chmod(source, shares[i].mode) ||
            mount(source, shares[i].place, "none", MS_BIND, NULL))
            failed = problem_set_errno(error, errno, "can't mount the directory %s/%s in the node's container", path,
                                       shares[i].directory);
    }
    /* The log of the last boot is renamed, so that it is not taken for that of this one. */
    if (!failed && renameat(directory, "log/" NODE_BOOT_LOG, directory, "log/" NODE_BOOT_LOG ".1") && errno != ENOENT)
        failed = problem_set_errno(error, errno, "can't rename %s/log/" NODE_BOOT_LOG, path);
    return failed;
}
