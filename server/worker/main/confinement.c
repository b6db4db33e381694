/* confinement.c - limits what the worker can do, see serve.h */
#include "server/worker/main/serve.h"

#include <fcntl.h>
#include <limits.h>
#include <linux/landlock.h>
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>

#include "common/base/cleanup.h"
#include "common/service/program/text_file.h"

/* A stack counts as a whole against the limit, used or not, and there is one for each connection. */
#define STACK_BYTES ((size_t)2 << 20)

/* Of Landlock's versions 2 and 3, which older headers don't have. */
#define ACCESS_REFER (1ull << 13)
#define ACCESS_TRUNCATE (1ull << 14)

/* What the libraries have reserved while they were loaded; 0 without /proc. */
static rlim_t data_bytes(void)
{
    static const char name[] = "\nVmData:";
    AUTO_FREE char *status = NULL;
    struct problem ignored;
    const char *line = text_file_read("/proc/self/status", &status, &ignored) ? NULL : strstr(status, name);
    return line ? strtoull(line + strlen(name), NULL, 10) << 10 : 0;
}

static void shrink_stacks(void)
{
    pthread_attr_t attributes;
    pthread_attr_init(&attributes);
    pthread_attr_setstacksize(&attributes, STACK_BYTES);
    pthread_setattr_default_np(&attributes);
    pthread_attr_destroy(&attributes);
}

int confine_memory(long memory_mib, struct problem *problem)
{
    struct rlimit limit;
    shrink_stacks();
    if (!memory_mib)
        return 0;
    rlim_t bytes = data_bytes() + ((rlim_t)memory_mib << 20);
    if (!getrlimit(RLIMIT_DATA, &limit) && limit.rlim_cur <= bytes)
        return 0;
    return setrlimit(RLIMIT_DATA, &(struct rlimit){ bytes, bytes }) ? FAIL(problem, "--memory-mib: %m") : 0;
}

static uint64_t rights_to_write(long version)
{
    return LANDLOCK_ACCESS_FS_WRITE_FILE | LANDLOCK_ACCESS_FS_REMOVE_DIR | LANDLOCK_ACCESS_FS_REMOVE_FILE |
           LANDLOCK_ACCESS_FS_MAKE_CHAR | LANDLOCK_ACCESS_FS_MAKE_DIR | LANDLOCK_ACCESS_FS_MAKE_REG |
           LANDLOCK_ACCESS_FS_MAKE_SOCK | LANDLOCK_ACCESS_FS_MAKE_FIFO | LANDLOCK_ACCESS_FS_MAKE_BLOCK |
           LANDLOCK_ACCESS_FS_MAKE_SYM | (version >= 2 ? ACCESS_REFER : 0) | (version >= 3 ? ACCESS_TRUNCATE : 0);
}

static bool allow(int ruleset, const char *path, uint64_t rights)
{
    AUTO_FD int fd = open(path, O_PATH | O_CLOEXEC);
    const struct landlock_path_beneath_attr rule = { .allowed_access = rights, .parent_fd = fd };
    return fd >= 0 && !syscall(SYS_landlock_add_rule, ruleset, LANDLOCK_RULE_PATH_BENEATH, &rule, 0);
}

static bool allow_scratch(int ruleset, const char *scratch, uint64_t rights)
{
    char parent[PATH_MAX];
    snprintf(parent, sizeof parent, "%s/..", scratch);
    return allow(ruleset, scratch, rights) && allow(ruleset, parent, LANDLOCK_ACCESS_FS_REMOVE_DIR);
}

int confine_writing(const char *cache, const char *scratch, bool *has_landlock, struct problem *problem)
{
    if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0))
        return FAIL(problem, "can't set no_new_privs for the process: %m");
    long version = syscall(SYS_landlock_create_ruleset, NULL, 0, LANDLOCK_CREATE_RULESET_VERSION);
    if (!(*has_landlock = version > 0))
        return 0;
    const struct landlock_ruleset_attr handled = { .handled_access_fs = rights_to_write(version) };
    AUTO_FD int ruleset = (int)syscall(SYS_landlock_create_ruleset, &handled, sizeof handled, 0);
    if (ruleset < 0 || !allow(ruleset, cache, handled.handled_access_fs) ||
        (*scratch && !allow_scratch(ruleset, scratch, handled.handled_access_fs)) ||
        syscall(SYS_landlock_restrict_self, ruleset, 0))
        return FAIL(problem, "can't confine writing to %s: %m", cache);
    return 0;
}
