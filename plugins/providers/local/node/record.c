/* record.c - a node's lock file, see record.h */
#include "plugins/providers/local/node/record.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "common/base/flock.h"

int node_lock_open(int directory)
{
    return openat(directory, NODE_LOCK_FILE, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
}

int node_lock_take(int fd, enum node_lock_byte byte)
{
    struct flock lock = { .l_type = F_WRLCK, .l_whence = SEEK_SET, .l_start = (off_t)byte, .l_len = 1 };
    return TEMP_FAILURE_RETRY(fcntl(fd, F_OFD_SETLK, &lock));
}

static int32_t report_lock(const char *directory, int number, int timeout_s, struct problem *problem)
{
    char path[PATH_MAX + sizeof "/" NODE_LOCK_FILE];
    snprintf(path, sizeof path, "%s/" NODE_LOCK_FILE, directory);
    return problem_set_lock(problem, number, path, timeout_s);
}

int32_t node_lock_change(int fd, const char *directory, int timeout_s, struct problem *problem)
{
    int64_t deadline_ms = clock_monotonic_ms() + timeout_s * 1000;
    while (fd < 0 || node_lock_take(fd, NODE_LOCK_CHANGE)) {
        if (fd < 0 || errno != EAGAIN || clock_monotonic_ms() >= deadline_ms)
            return report_lock(directory, errno, timeout_s, problem);
        clock_wait(FLOCK_POLL_MS, NULL);
    }
    return MEMORIES_OK;
}

bool node_lock_held(int fd, enum node_lock_byte byte)
{
    struct flock lock = { .l_type = F_WRLCK, .l_whence = SEEK_SET, .l_start = (off_t)byte, .l_len = 1 };
    return !fcntl(fd, F_OFD_GETLK, &lock) && lock.l_type != F_UNLCK;
}

bool node_record_read(int fd, struct node_record *record)
{
    char line[NODE_CGROUP_LENGTH_MAX + 64];
    ssize_t count = pread(fd, line, sizeof line - 1, 0);
    if (count <= 0)
        return false;
    line[count] = '\0';
    memset(record, 0, sizeof *record);
    return sscanf(line, "%d %" SCNu64 " %1000s", &record->pid, &record->start_time, record->cgroup) == 3;
}

int node_record_write(int fd, const struct node_record *record)
{
    char line[NODE_CGROUP_LENGTH_MAX + 64];
    int length = snprintf(line, sizeof line, "%d %" PRIu64 " %s\n", record->pid, record->start_time,
                          *record->cgroup ? record->cgroup : "-");
    ssize_t written = pwrite(fd, line, (size_t)length, 0);
    if (written != length) {
        errno = written < 0 ? errno : ENOSPC;
        return -1;
    }
    return ftruncate(fd, length);
}

bool node_record_hold(const struct node_record *record, struct process *process)
{
    return process_hold(process, record->pid, record->start_time);
}
