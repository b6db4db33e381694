/* processes.c - the processes of a node: this one and all that descend from it */
#include "plugins/providers/local/node/processes.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "common/base/array.h"
#include "common/base/entries.h"
#include "common/base/text.h"
#include "plugins/providers/local/node/base.h"
#include "plugins/providers/local/node/process.h"

static int append(struct process_list *list, pid_t pid)
{
    if (!ARRAY_RESERVE(list->pids, list->capacity, list->count + 1))
        return -1;
    list->pids[list->count++] = pid;
    return 0;
}

/* A child is listed with the thread that forked it. */
static int append_children_of_thread(struct process_list *list, pid_t pid, const char *thread)
{
    AUTO_FREE char *children = process_read(pid, SHORT_TEXT(40, "task/%.20s/children", thread), NULL);
    int failed = 0;
    for (char *at = children, *end; at && !failed; at = end) {
        long child = strtol(at, &end, 10);
        if (end == at)
            break;
        failed = append(list, (pid_t)child);
    }
    return failed;
}

static int append_children(struct process_list *list, pid_t pid)
{
    AUTO_DIR DIR *threads = opendir(SHORT_TEXT(32, "/proc/%d/task", pid));
    int failed = 0;
    for (struct dirent *entry; !failed && (entry = entries_next(threads));)
        if (isdigit((unsigned char)entry->d_name[0]))
            failed = append_children_of_thread(list, pid, entry->d_name);
    return failed;
}

int processes_list(struct process_list *list)
{
    list->count = 0;
    int failed = append(list, getpid());
    for (size_t i = 0; !failed && i < list->count; i++)
        failed = append_children(list, list->pids[i]);
    return failed;
}

int processes_list_children(struct process_list *list)
{
    list->count = 0;
    return append_children(list, getpid());
}

void processes_free(struct process_list *list)
{
    free(list->pids);
    *list = (struct process_list){ NULL, 0, 0 };
}

bool processes_have_halted(pid_t leader)
{
    struct process_list list = { NULL, 0, 0 };
    bool is_halted = false;
    int failed = append_children(&list, leader);
    for (size_t i = 0; !failed && !is_halted && i < list.count; i++) {
        if (getpgid(list.pids[i]) != leader)
            continue;
        is_halted = process_is_halted(list.pids[i]);
        failed = append_children(&list, list.pids[i]);
    }
    processes_free(&list);
    return is_halted;
}

bool processes_are_dying(void)
{
    struct process_list list = { NULL, 0, 0 };
    bool is_dying = false;
    processes_list(&list); /* without memory, a part of them */
    for (size_t i = 0; !is_dying && i < list.count; i++)
        is_dying = process_is_dying(list.pids[i]);
    processes_free(&list);
    return is_dying;
}

int64_t processes_cpu_ns(const struct process_list *list)
{
    uint64_t ticks = 0;
    for (size_t i = 0; i < list->count; i++) {
        const struct process_stat stat = process_read_stat(list->pids[i]);
        for (int number = STAT_UTIME; number <= STAT_CSTIME; number++) /* user and system time, own and of children */
            ticks += stat.fields[number];
    }
    return (int64_t)(ticks * (UINT64_C(1000000000) / (uint64_t)sysconf(_SC_CLK_TCK)));
}

/* The number after `key` at the beginning of a line, or -1. */
static int64_t value_of(const char *text, const char *key)
{
    size_t length = strlen(key);
    for (const char *line = text; line; line = strchr(line, '\n'), line += line ? 1 : 0)
        if (!strncmp(line, key, length))
            return strtoll(line + length, NULL, 10);
    return -1;
}

static int64_t memory_of(pid_t pid)
{
    /* The proportional set size divides shared memory among its processes. Reading it needs rights on the process. */
    AUTO_FREE char *rollup = process_read(pid, "smaps_rollup", NULL);
    int64_t kib = rollup ? value_of(rollup, "Pss:") : -1;
    if (kib >= 0)
        return kib * 1024;
    AUTO_FREE char *pages = process_read(pid, "statm", NULL);
    long long resident;
    return pages && sscanf(pages, "%*s %lld", &resident) == 1 ? resident * sysconf(_SC_PAGESIZE) : 0;
}

int64_t processes_memory_bytes(const struct process_list *list)
{
    int64_t sum = 0;
    for (size_t i = 0; i < list->count; i++)
        sum += memory_of(list->pids[i]);
    return sum;
}

void processes_disk_bytes(const struct process_list *list, int64_t *read_bytes, int64_t *write_bytes)
{
    *read_bytes = *write_bytes = 0;
    bool any = false;
    for (size_t i = 0; i < list->count; i++) {
        AUTO_FREE char *io = process_read(list->pids[i], "io", NULL);
        int64_t in = io ? value_of(io, "read_bytes:") : -1;
        int64_t out = io ? value_of(io, "write_bytes:") : -1;
        any = any || (in >= 0 && out >= 0);
        *read_bytes += in > 0 ? in : 0;
        *write_bytes += out > 0 ? out : 0;
    }
    if (!any)
        *read_bytes = *write_bytes = -1;
}
