/* process.c - holds a process that is not a child of this one, see process.h */
#include "plugins/providers/local/node/process.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/pidfd.h>

#include "common/base/clock.h"
#include "common/base/entries.h"
#include "common/base/fs.h"
#include "common/base/text.h"
#include "plugins/providers/local/node/base.h"

char *process_read(pid_t pid, const char *name, size_t *bytes)
{
    return fs_read(AT_FDCWD, SHORT_TEXT(64, "/proc/%d/%s", pid, name), SIZE_MAX, bytes);
}

/* The second field is the name, in brackets, and may hold anything; the third is the state. */
struct process_stat process_read_stat(pid_t pid)
{
    struct process_stat stat = { 0 };
    AUTO_FREE char *text = process_read(pid, "stat", NULL);
    char *field = text ? strrchr(text, ')') : NULL;
    if (!field || !field[1] || !field[2])
        return stat;
    stat.state = field[2];
    field += 3;
    for (size_t number = 4; number < ARRAY_COUNT(stat.fields); number++)
        stat.fields[number] = strtoull(field, &field, 10);
    return stat;
}

/* A socket's descriptor is a link to "socket:[INODE]". */
void process_each_socket(pid_t pid, void (*visit)(void *context, uint64_t inode), void *context)
{
    char path[32], link[64];
    snprintf(path, sizeof path, "/proc/%d/fd", pid);
    AUTO_DIR DIR *descriptors = opendir(path);
    for (struct dirent *entry; (entry = entries_next(descriptors));) {
        ssize_t length = readlinkat(dirfd(descriptors), entry->d_name, link, sizeof link - 1);
        unsigned long long inode;
        link[length < 0 ? 0 : length] = '\0';
        if (sscanf(link, "socket:[%llu]", &inode) == 1)
            visit(context, inode);
    }
}

bool process_is_halted(pid_t pid)
{
    return process_read_stat(pid).state == 'T';
}

/* The first thread is a zombie while the others still release the memory. */
bool process_is_dying(pid_t pid)
{
    enum { PF_SIGNALED = 0x400 };
    const struct process_stat stat = process_read_stat(pid);
    if (process_has_ended(&stat) && stat.fields[STAT_THREADS] <= 1)
        return false;
    return stat.fields[STAT_FLAGS] & PF_SIGNALED || stat.fields[STAT_PENDING_SIGNALS] & 1u << (SIGKILL - 1);
}

bool process_has_ended(const struct process_stat *stat)
{
    return !stat->state || stat->state == 'Z' || stat->state == 'X';
}

uint64_t process_start_time(pid_t pid)
{
    const struct process_stat stat = process_read_stat(pid);
    return process_has_ended(&stat) ? 0 : stat.fields[STAT_START_TIME];
}

bool process_hold(struct process *process, pid_t pid, uint64_t start_time)
{
    *process = (struct process)PROCESS_NONE;
    if (pid <= 0)
        return false;
    int pidfd = pidfd_open(pid, 0);
    /* The start time is compared after the descriptor was created, so that both belong to the same process. */
    uint64_t found = process_start_time(pid);
    if (!found || (start_time && found != start_time) || (pidfd < 0 && errno != ENOSYS)) {
        if (pidfd >= 0)
            close(pidfd);
        return false;
    }
    *process = (struct process){ pid, found, pidfd };
    return true;
}

void process_release(struct process *process)
{
    cleanup_fd(&process->pidfd);
    *process = (struct process)PROCESS_NONE;
}

int process_kill(const struct process *process, int signal_number)
{
    if (process->pidfd >= 0)
        return pidfd_send_signal(process->pidfd, signal_number, NULL, 0);
    if (process_start_time(process->pid) == process->start_time)
        return kill(process->pid, signal_number);
    errno = ESRCH;
    return -1;
}

bool process_wait(const struct process *process, int64_t deadline_ms)
{
    for (;;) {
        int64_t left = deadline_ms - clock_monotonic_ms();
        if (process->pidfd < 0 && process_start_time(process->pid) != process->start_time)
            return true;
        struct pollfd ended = { .fd = process->pidfd, .events = POLLIN };
        int timeout = left < 0 ? 0 : process->pidfd < 0 && left > 5 ? 5 : (int)left;
        int ready = poll(&ended, 1, timeout);
        if (ready > 0)
            return true;
        if (left <= 0 && ready == 0)
            return false;
    }
}
