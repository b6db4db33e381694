/*
 * process.h - holds a process that is not a child of this one, so that its id can't stand for another process
 *
 * A process is held by a pidfd. Where there are none (valgrind), it is identified by its id and start time, which
 * are checked each time.
 */
#ifndef LOCAL_NODE_PROCESS_H
#define LOCAL_NODE_PROCESS_H

#include <stdint.h>
#include <sys/types.h>

struct process {
    pid_t pid; /* 0: none is held */
    uint64_t start_time;
    int pidfd; /* -1: held by its start time */
};

#define PROCESS_NONE \
    {                \
        0, 0, -1     \
    }

/* The content of /proc/PID/NAME, as from fs_read. */
char *process_read(pid_t pid, const char *name, size_t *bytes);

/* /proc/PID/stat, with the numbers that its fields have in proc(5). */
enum {
    STAT_FLAGS = 9,
    STAT_UTIME = 14,
    STAT_CSTIME = 17,
    STAT_THREADS = 20,
    STAT_START_TIME = 22,
    STAT_PENDING_SIGNALS = 31,
    STAT_ENV_END = 51
};
struct process_stat {
    char state; /* '\0': there is no such process */
    uint64_t fields[STAT_ENV_END + 1];
};
struct process_stat process_read_stat(pid_t pid);
/* Whether there is no such process, or only a zombie. */
bool process_has_ended(const struct process_stat *stat);

/* Calls back for each socket that the process has open. */
void process_each_socket(pid_t pid, void (*visit)(void *context, uint64_t inode), void *context);

/* The start time of process `pid` in /proc/PID/stat; 0: there is no such process, or it is a zombie. */
uint64_t process_start_time(pid_t pid);

/* Whether a signal has stopped it. A debugger's stop does not count. */
bool process_is_halted(pid_t pid);
/* Whether a signal has killed it, and it has not ended yet. */
bool process_is_dying(pid_t pid);

/* Holds process `pid` if it has this start time; 0: any. False: there is no such process, and none is held. */
bool process_hold(struct process *process, pid_t pid, uint64_t start_time);
void process_release(struct process *process);

/* 0, or -1 with errno: ESRCH when it has ended. */
int process_kill(const struct process *process, int signal_number);
/* True when it has ended by the deadline (node_monotonic_ms). */
bool process_wait(const struct process *process, int64_t deadline_ms);

#endif
