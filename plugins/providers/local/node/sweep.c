/* sweep.c - removes the processes and cgroups that remain after a supervisor was killed, see cgroup.h */
#include "plugins/providers/local/node/cgroup.h"

#include <ctype.h>
#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>

#include "common/base/clock.h"
#include "common/base/entries.h"
#include "plugins/providers/local/node/base.h"
#include "plugins/providers/local/node/process.h"
#include "plugins/providers/local/node/record.h"

#define DYING_MAX 256
#define CHANGE_MS 5000
#define PF_KTHREAD 0x00200000u /* the kernel's include/linux/sched.h */

/* Killed processes that have not ended yet. */
struct dying {
    struct process items[DYING_MAX];
    size_t count;
};

/* The directory of the process's node, borrowed from its environment; NULL: it belongs to no node. */
static const char *mark_of(const char *environment, size_t count)
{
    const char *end = environment + count;
    for (const char *variable = environment; variable < end; variable += strlen(variable) + 1)
        if (!strncmp(variable, NODE_MARK "=", sizeof NODE_MARK))
            return variable + sizeof NODE_MARK;
    return NULL;
}

/* True while the process's environment can't be read for a moment, during an exec or its end. A kernel thread never has
 * one. */
static bool is_changing(pid_t pid)
{
    const struct process_stat stat = process_read_stat(pid);
    return !process_has_ended(&stat) && !stat.fields[STAT_ENV_END] && !(stat.fields[STAT_FLAGS] & PF_KTHREAD);
}

/* Waits during such moments, or a program that is just being executed would not be found. */
static char *read_environment(pid_t pid, size_t *bytes)
{
    for (int64_t deadline_ms = clock_monotonic_ms() + CHANGE_MS;; poll(NULL, 0, 1)) {
        char *environment = process_read(pid, "environ", bytes);
        if (!environment || *bytes || !is_changing(pid) || clock_monotonic_ms() > deadline_ms)
            return environment;
        free(environment);
    }
}

/* A service leads a session, and the kernel kills it with its supervisor. */
static bool has_lost_leader(pid_t pid)
{
    pid_t leader = getsid(pid);
    return leader > 0 && !process_start_time(leader);
}

static bool works_below(pid_t pid, const char *const *directories, size_t count)
{
    char link[32], path[PATH_MAX], *key = path;
    snprintf(link, sizeof link, "/proc/%d/cwd", pid);
    ssize_t length = readlink(link, path, sizeof path - 1);
    path[length > 0 ? length : 0] = '\0';
    for (char *slash; (slash = strrchr(path, '/'));) {
        *slash = '\0';
        if (bsearch(&key, directories, count, sizeof *directories, text_compare_elements))
            return true;
    }
    return false;
}

/* Redis, PostgreSQL and nginx write their titles over their environments. Such a process is known by where it works,
 * and by its session, which tells it from one that a person has started there. */
static bool is_marked(pid_t pid, const char *const *directories, size_t count)
{
    size_t bytes;
    AUTO_FREE char *environment = read_environment(pid, &bytes);
    if (environment && !memchr(environment, '=', bytes))
        return works_below(pid, directories, count) && has_lost_leader(pid);
    const char *mark = environment ? mark_of(environment, bytes) : NULL;
    return mark && bsearch(&mark, directories, count, sizeof *directories, text_compare_elements);
}

static bool await_dying(struct dying *dying, int64_t deadline_ms)
{
    bool all = true;
    for (size_t i = 0; i < dying->count; i++) {
        all = process_wait(&dying->items[i], deadline_ms) && all;
        process_release(&dying->items[i]);
    }
    dying->count = 0;
    return all;
}

/* Kills each marked process once; *found tells whether there was one. False when some don't end. */
static bool kill_marked(const char *const *directories, size_t count, int64_t deadline_ms, bool *found)
{
    AUTO_DIR DIR *processes = opendir("/proc");
    if (!processes)
        return true;
    struct dying dying = { .count = 0 };
    bool all = true;
    for (struct dirent *entry; (entry = readdir(processes));) {
        pid_t pid = isdigit((unsigned char)entry->d_name[0]) ? atoi(entry->d_name) : 0;
        if (pid <= 0 || pid == getpid())
            continue;
        struct process process;
        if (!process_hold(&process, pid, 0))
            continue;
        if (!is_marked(pid, directories, count) || process_kill(&process, SIGKILL)) {
            process_release(&process);
            continue;
        }
        *found = true;
        dying.items[dying.count++] = process;
        if (dying.count == DYING_MAX)
            all = await_dying(&dying, deadline_ms) && all;
    }
    return await_dying(&dying, deadline_ms) && all;
}

int32_t sweep_processes(const char **directories, size_t count, int64_t deadline_ms, struct problem *error)
{
    if (!count)
        return MEMORIES_OK;
    qsort(directories, count, sizeof *directories, text_compare_elements);
    /* A pass may miss processes that are forked in the meantime. So the passes are repeated until one finds nothing. */
    for (bool found = true; found;) {
        found = false;
        bool ended = kill_marked(directories, count, deadline_ms, &found);
        if (!ended || (found && clock_monotonic_ms() > deadline_ms)) {
            problem_set(error, MEMORIES_TIMEOUT, "processes of the node in %s do not exit", directories[0]);
            problem_hint(error, "look for the processes with " NODE_MARK "=%s in their environment", directories[0]);
            return MEMORIES_TIMEOUT;
        }
    }
    return MEMORIES_OK;
}

static bool read_with_cgroup(int lock, struct node_record *record)
{
    return node_record_read(lock, record) && cgroup_path_valid(record->cgroup) && strcmp(record->cgroup, "-");
}

void sweep_thaw(int lock)
{
    struct node_record record;
    struct cgroups groups;
    if (!read_with_cgroup(lock, &record) || cgroups_read(&groups))
        return;
    cgroups_thaw(&groups, record.cgroup);
    cgroups_free(&groups);
}

int32_t sweep_supervisor(int lock, const char *directory, int64_t deadline_ms, struct problem *error)
{
    sweep_thaw(lock);
    /* When a node's process 1 ends, its lock is released before the other processes of the namespace have ended. So
     * this waits for the end of process 1, which comes last. */
    struct node_record record;
    struct process process;
    if (!node_record_read(lock, &record) || !node_record_hold(&record, &process))
        return MEMORIES_OK;
    bool ended = process_wait(&process, deadline_ms);
    process_release(&process);
    return ended ? MEMORIES_OK
                 : problem_set(error, MEMORIES_TIMEOUT, "the supervisor of %s (process %d) does not exit", directory,
                               record.pid);
}

int32_t sweep_cgroup(int lock, int64_t deadline_ms, struct problem *error)
{
    struct node_record record;
    if (read_with_cgroup(lock, &record)) {
        struct cgroups groups;
        if (cgroups_read(&groups))
            return problem_set_errno(error, errno, "can't list the mounted cgroup hierarchies");
        int32_t failed = cgroups_remove(&groups, record.cgroup, deadline_ms, error);
        cgroups_free(&groups);
        if (failed)
            return failed;
    }
    return ftruncate(lock, 0)
               ? problem_set_errno(error, errno,
                                   "can't clear the supervisor's process information in the node's lock file")
               : MEMORIES_OK;
}

int32_t sweep_node(int lock, const char *directory, int64_t deadline_ms, struct problem *error)
{
    struct node_record record;
    if (!node_record_read(lock, &record))
        return MEMORIES_OK;
    int32_t failed = sweep_supervisor(lock, directory, deadline_ms, error);
    if (!failed && record.pid)
        failed = sweep_processes(&directory, 1, deadline_ms, error);
    return failed ? failed : sweep_cgroup(lock, deadline_ms, error);
}
