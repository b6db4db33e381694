/* node_client.c - stops, sweeps and asks the supervisors of local nodes, see node_client.h */
#include "plugins/providers/local/node/node_client.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/json.h"
#include "plugins/providers/local/node/base.h"
#include "plugins/providers/local/node/cgroup.h"
#include "plugins/providers/local/node/process.h"
#include "plugins/providers/local/node/record.h"

#define SWEEP_TIMEOUT_MS 10000
#define KILL_TIMEOUT_MS 10000
#define ANSWER_TIMEOUT_MS 5000
#define RESTART_POLL_MS 10

static int open_directory(const char *directory)
{
    return open(directory, O_PATH | O_DIRECTORY | O_CLOEXEC);
}

/* --- is it running? --------------------------------------------------------------------------------------------- */

static bool is_locked_in(int directory, enum node_lock_byte byte)
{
    AUTO_FD int lock = openat(directory, NODE_LOCK_FILE, O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
    return lock >= 0 && node_lock_held(lock, byte);
}

bool node_is_running(const char *directory)
{
    AUTO_FD int opened = open_directory(directory);
    return opened >= 0 && is_locked_in(opened, NODE_LOCK_ALIVE);
}

bool node_is_stopping(const char *directory)
{
    AUTO_FD int opened = open_directory(directory);
    return opened >= 0 && is_locked_in(opened, NODE_LOCK_STOPPING);
}

bool node_is_halted(const char *directory)
{
    struct node_record record;
    AUTO_FD int opened = open_directory(directory);
    AUTO_FD int lock = opened < 0 ? -1 : openat(opened, NODE_LOCK_FILE, O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
    return lock >= 0 && node_record_read(lock, &record) && process_is_halted(record.pid);
}

/* --- sweep ------------------------------------------------------------------------------------------------------ */

/* One node that is being swept. */
struct sweeping {
    struct node_job *job;
    char *path;
    int directory;
    int lock; /* -1: nothing to sweep, or failed */
    bool processes;
};

static int compare_sweeping(const void *left, const void *right)
{
    return strcmp(((const struct sweeping *)left)->path, ((const struct sweeping *)right)->path);
}

static int32_t lock_for_sweep(struct sweeping *sweeping)
{
    struct problem *error = &sweeping->job->error;
    sweeping->directory = open_directory(sweeping->path);
    AUTO_FD int lock = openat(sweeping->directory, NODE_LOCK_FILE, O_RDWR | O_CLOEXEC | O_NOFOLLOW);
    if (lock < 0)
        return errno == ENOENT ? 0 : problem_set_errno(error, errno, "can't open %s/" NODE_LOCK_FILE, sweeping->path);
    if (node_lock_change(lock, sweeping->path, LOCAL_LOCK_TIMEOUT_S, error))
        return error->code;
    if (node_lock_held(lock, NODE_LOCK_ALIVE))
        return problem_set(error, MEMORIES_BUSY, "the node in %s is running", sweeping->path);
    struct node_record record;
    sweeping->processes = node_record_read(lock, &record) && record.pid;
    int32_t failed = sweep_supervisor(lock, sweeping->path, clock_monotonic_ms() + SWEEP_TIMEOUT_MS, error);
    if (!failed)
        sweeping->lock = steal_fd(&lock);
    return failed;
}

static void sweep_all_processes(struct sweeping *all, size_t count)
{
    const char *marks[NODES_AT_ONCE];
    size_t marked = 0;
    for (size_t i = 0; i < count; i++)
        if (all[i].lock >= 0 && all[i].processes)
            marks[marked++] = all[i].path;
    struct problem error;
    int32_t failed = sweep_processes(marks, marked, clock_monotonic_ms() + SWEEP_TIMEOUT_MS, &error);
    for (size_t i = 0; failed && i < count; i++)
        if (all[i].lock >= 0 && all[i].processes) {
            all[i].job->error = error;
            all[i].job->result = failed;
            cleanup_fd(&all[i].lock);
        }
}

/* At most NODES_AT_ONCE nodes, without those that have failed. Locks are taken in the order of the paths, so that two
 * sweeps never wait for each other. */
static void sweep_some(struct node_job *nodes, size_t count)
{
    struct sweeping all[NODES_AT_ONCE];
    size_t used = 0;
    for (size_t i = 0; i < count; i++) {
        if (nodes[i].result)
            continue;
        char *path = realpath(nodes[i].directory, NULL);
        if (path)
            all[used++] = (struct sweeping){ .job = &nodes[i], .path = path, .directory = -1, .lock = -1 };
        else if (errno != ENOENT)
            nodes[i].result = problem_set_errno(&nodes[i].error, errno, "can't use %s", nodes[i].directory);
    }
    qsort(all, used, sizeof *all, compare_sweeping);
    for (size_t i = 0; i < used; i++)
        all[i].job->result = lock_for_sweep(&all[i]);
    sweep_all_processes(all, used);
    for (size_t i = 0; i < used; i++) {
        if (all[i].lock >= 0)
            all[i].job->result = sweep_cgroup(all[i].lock, clock_monotonic_ms() + SWEEP_TIMEOUT_MS, &all[i].job->error);
        if (all[i].lock >= 0)
            unlinkat(all[i].directory, NODE_SOCKET_FILE, 0);
        cleanup_fd(&all[i].lock);
        cleanup_fd(&all[i].directory);
        free(all[i].path);
    }
}

size_t node_sweep_all(struct node_job *nodes, size_t count)
{
    for (size_t i = 0; i < count; i++)
        nodes[i].result = MEMORIES_OK;
    for (size_t first = 0; first < count; first += NODES_AT_ONCE)
        sweep_some(nodes + first, count - first < NODES_AT_ONCE ? count - first : NODES_AT_ONCE);
    return node_jobs_failed(nodes, count);
}

int32_t node_sweep(const char *directory, struct problem *error)
{
    struct node_job job = { .directory = directory };
    if (node_sweep_all(&job, 1) && error)
        *error = job.error;
    return job.result;
}

/* --- talking to the supervisor ---------------------------------------------------------------------------------- */

static int connect_in(int directory, uint32_t timeout_ms)
{
    AUTO_FD int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd < 0)
        return -1;
    timeout_ms = timeout_ms ? timeout_ms : 1; /* 0 means no limit */
    struct timeval limit = { .tv_sec = timeout_ms / 1000, .tv_usec = timeout_ms % 1000 * 1000 };
    setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
    struct sockaddr_un address = node_socket_address(directory, NODE_SOCKET_FILE);
    if (connect(fd, (struct sockaddr *)&address, sizeof address))
        return -1;
    return steal_fd(&fd);
}

/* service: NULL where the command is about the whole node. */
static int send_command(int fd, const char *command, const char *service)
{
    AUTO_FREE char *line = NULL;
    AUTO_JSON json_object *request = json_build(JSON_TEXT("command", command), JSON_OPTIONAL_TEXT("service", service));
    int length = request ? asprintf(&line, "%s\n", json_object_to_json_string_ext(request, NODE_JSON_FLAGS)) : -1;
    return length > 0 && send(fd, line, (size_t)length, MSG_NOSIGNAL) == length ? 0 : -1;
}

static char *receive_line(int fd, int64_t deadline_ms)
{
    AUTO_BUFFER struct buffer line = { 0 };
    char piece[4096];
    do {
        ssize_t got = TEMP_FAILURE_RETRY(recv(fd, piece, sizeof piece, 0));
        if (got <= 0) {
            errno = got < 0 ? errno : ECONNRESET;
            return NULL;
        }
        bool is_last = piece[got - 1] == '\n';
        buffer_add_bytes(&line, piece, (size_t)got - is_last);
        if (is_last)
            return buffer_take(&line);
    } while (clock_monotonic_ms() <= deadline_ms);
    errno = EAGAIN;
    return NULL;
}

static json_object *ask(const char *directory, const char *command, const char *service, uint32_t timeout_ms,
                        struct problem *error)
{
    AUTO_FD int opened = open_directory(directory);
    if (opened < 0 || !is_locked_in(opened, NODE_LOCK_ALIVE)) {
        problem_set(error, MEMORIES_NOT_FOUND, "the node in %s is not running", directory);
        return NULL;
    }
    int64_t deadline_ms = clock_monotonic_ms() + timeout_ms;
    AUTO_FD int fd = connect_in(opened, timeout_ms);
    AUTO_FREE char *line = fd < 0 || send_command(fd, command, service) ? NULL : receive_line(fd, deadline_ms);
    json_object *answer = line ? json_tokener_parse(line) : NULL;
    if (answer)
        return answer;
    if (!line && errno == EAGAIN)
        problem_set(error, MEMORIES_TIMEOUT, "the supervisor of %s did not respond within %u ms", directory,
                    timeout_ms);
    else
        problem_set(error, MEMORIES_TRANSIENT, "the supervisor of %s can't respond, because it is starting or stopping",
                    directory);
    return NULL;
}

json_object *node_status(const char *directory, uint32_t timeout_ms, struct problem *error)
{
    return ask(directory, "status", NULL, timeout_ms, error);
}

/* --- restart ---------------------------------------------------------------------------------------------------- */

/* How often the service was restarted; -1: the supervisor does not answer now. */
static int64_t count_restarts(const char *directory, const char *service)
{
    AUTO_JSON json_object *status = node_status(directory, ANSWER_TIMEOUT_MS, NULL);
    return json_get_int(json_find(json_get(status, "services"), "name", service), "restarts", -1);
}

int32_t node_restart_service(const char *directory, const char *service, struct problem *error)
{
    AUTO_JSON json_object *answer = ask(directory, "restart", service, ANSWER_TIMEOUT_MS, error);
    const char *refusal = json_get_string(answer, "error");
    int64_t before = json_get_int(answer, "restarts", -1);
    if (!answer)
        return error->code;
    if (refusal) {
        problem_set(error, MEMORIES_CONFLICT, "the supervisor of %s can't restart the service %s", directory, service);
        problem_cause(error, "%s", refusal);
        return problem_hint(error, "if the node was started by an earlier version of memories, restart the whole "
                                   "node once");
    }
    int64_t deadline_ms = clock_monotonic_ms() + json_get_int(answer, "stop_timeout_ms", 0) + KILL_TIMEOUT_MS;
    while (before >= 0 && count_restarts(directory, service) <= before) {
        if (!node_is_running(directory))
            return problem_set(error, MEMORIES_CONFLICT, "the node in %s has just stopped", directory);
        if (clock_monotonic_ms() > deadline_ms)
            return problem_set(error, MEMORIES_TIMEOUT, "service %s of the node in %s does not exit", service,
                               directory);
        poll(NULL, 0, RESTART_POLL_MS);
    }
    return MEMORIES_OK;
}

/* --- stop ------------------------------------------------------------------------------------------------------- */

/* Holds the process that has created the socket. */
static bool hold_peer(int fd, struct process *process)
{
    struct ucred peer;
    socklen_t size = sizeof peer;
    return !getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &size) && process_hold(process, peer.pid, 0);
}

static bool tell_by_socket(int directory, struct process *supervisor)
{
    AUTO_FD int fd = connect_in(directory, 1000);
    if (fd < 0 || !hold_peer(fd, supervisor))
        return false;
    if (!send_command(fd, "stop", NULL))
        return true;
    process_release(supervisor);
    return false;
}

static bool tell_by_signal(int lock, struct process *supervisor)
{
    struct node_record record;
    if (!node_record_read(lock, &record) || !node_record_hold(&record, supervisor))
        return false;
    if (!process_kill(supervisor, SIGTERM))
        return true;
    process_release(supervisor);
    return false;
}

/* Waits until no other process starts, stops or sweeps the node, and prevents it from then on. -1: there is nothing to
 * stop, or an error. */
static int lock_for_stop(int directory, struct node_job *job)
{
    AUTO_FD int lock = openat(directory, NODE_LOCK_FILE, O_RDWR | O_CLOEXEC | O_NOFOLLOW);
    if (lock < 0 && errno == ENOENT)
        return -1;

    job->result = node_lock_change(lock, job->directory, LOCAL_LOCK_TIMEOUT_S, &job->error);
    return job->result ? -1 : steal_fd(&lock);
}

/* Tells the supervisor to stop, and holds its process. None is held when the supervisor does not run (result
 * MEMORIES_OK) or can't be reached. No other process starts or sweeps the node in the meantime. So a supervisor that
 * can't be reached is about to end, and this waits for it. */
static void begin_stop(struct node_job *job, struct process *supervisor)
{
    *supervisor = (struct process)PROCESS_NONE;
    job->result = MEMORIES_OK;
    AUTO_FD int directory = open_directory(job->directory);
    if (directory < 0)
        return;
    AUTO_FD int lock = lock_for_stop(directory, job);
    if (lock >= 0)
        sweep_thaw(lock);
    int64_t deadline_ms = clock_monotonic_ms() + KILL_TIMEOUT_MS;
    while (lock >= 0 && node_lock_held(lock, NODE_LOCK_ALIVE)) {
        if (tell_by_socket(directory, supervisor) || tell_by_signal(lock, supervisor)) {
            process_kill(supervisor, SIGCONT); /* so that the services of a halted one get their time to end */
            return;
        }
        if (clock_monotonic_ms() > deadline_ms) {
            job->result =
                problem_set(&job->error, MEMORIES_FAILED, "the supervisor of %s can't be found", job->directory);
            problem_hint(&job->error, "another process has locked the file " NODE_LOCK_FILE
                                      " in that directory: find the process with `fuser -v`, stop it, and try again");
            return;
        }
        poll(NULL, 0, 1);
    }
}

static void finish_stop(struct node_job *job, const struct process *supervisor, int64_t deadline_ms)
{
    if (process_wait(supervisor, deadline_ms))
        return;
    if (process_kill(supervisor, SIGKILL) && errno != ESRCH)
        job->result = problem_set_errno(&job->error, errno, "can't kill the supervisor of %s", job->directory);
    else if (!process_wait(supervisor, clock_monotonic_ms() + KILL_TIMEOUT_MS))
        job->result = problem_set(&job->error, MEMORIES_TIMEOUT, "the supervisor of %s does not exit", job->directory);
}

static void stop_some(struct node_job *nodes, size_t count, uint32_t timeout_ms)
{
    struct process supervisors[NODES_AT_ONCE];
    int64_t deadline_ms = clock_monotonic_ms() + timeout_ms;
    for (size_t i = 0; i < count; i++)
        begin_stop(&nodes[i], &supervisors[i]);
    for (size_t i = 0; i < count; i++) {
        if (supervisors[i].pid)
            finish_stop(&nodes[i], &supervisors[i], deadline_ms);
        process_release(&supervisors[i]);
    }
    /* All nodes are swept together, because one search finds the remaining processes of all. */
    sweep_some(nodes, count);
}

size_t node_stop_all(struct node_job *nodes, size_t count, uint32_t timeout_ms)
{
    for (size_t first = 0; first < count; first += NODES_AT_ONCE)
        stop_some(nodes + first, count - first < NODES_AT_ONCE ? count - first : NODES_AT_ONCE, timeout_ms);
    return node_jobs_failed(nodes, count);
}

int32_t node_stop(const char *directory, uint32_t timeout_ms, struct problem *error)
{
    struct node_job job = { .directory = directory };
    if (node_stop_all(&job, 1, timeout_ms) && error)
        *error = job.error;
    return job.result;
}
