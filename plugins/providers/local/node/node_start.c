/* node_start.c - starts the supervisors of local nodes, see node_client.h */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/json.h"
#include "common/base/spawn.h"
#include "plugins/providers/local/node/base.h"

#define START_TIMEOUT_MS 60000
#define OUTPUT_MAX 8192

/* A launcher that has not reported yet. */
struct starting {
    struct node_job *job;
    pid_t pid;
    int output; /* -1: none */
    int64_t deadline_ms;
    char text[OUTPUT_MAX];
    size_t length;
};

static char *environment_of(const char *name)
{
    const char *value = secure_getenv(name);
    return value ? text_format("%s=%s", name, value) : NULL;
}

/* The launcher gets its own session, so that Ctrl-C ends the caller and not the start, and default signals. */
static int spawn_launcher(const char *program, const char *directory, int output, pid_t *pid)
{
    AUTO_FREE char *path = environment_of("PATH");
    AUTO_FREE char *libexec = environment_of("MEMORIES_LIBEXEC_DIR");
    char *environment[] = { path, libexec, NULL };
    const char *const arguments[] = { "memories-node", directory, NULL };
    const struct spawn spawn = {
        .program = program,
        .arguments = arguments,
        .environment = path ? environment : environment + 1,
        .output = output,
        .errors = output,
        .apart = POSIX_SPAWN_SETSID,
    };
    return spawn_start(&spawn, pid);
}

static bool begin_start(struct starting *starting, struct node_job *job, const char *program)
{
    *starting = (struct starting){ .job = job, .output = -1, .deadline_ms = clock_monotonic_ms() + START_TIMEOUT_MS };
    int output[2];
    if (pipe2(output, O_CLOEXEC)) {
        job->result = problem_set_errno(&job->error, errno, "can't create a pipe");
        return false;
    }
    int number = spawn_launcher(program, job->directory, output[1], &starting->pid);
    close(output[1]);
    if (!number) {
        starting->output = output[0];
        return true;
    }
    close(output[0]);
    job->result = problem_set_errno(&job->error, number, "can't run %s", program);
    problem_hint(&job->error, "this program is part of memories: install it, or set MEMORIES_LIBEXEC_DIR to its "
                              "directory");
    return false;
}

/* The launcher's last line is its report. If it is not, the output may be from the dynamic linker or a sanitizer. */
static void read_report(struct starting *starting, int status)
{
    struct problem *error = &starting->job->error;
    while (starting->length && starting->text[starting->length - 1] == '\n')
        starting->text[--starting->length] = '\0';
    const char *line = strrchr(starting->text, '\n');
    line = line ? line + 1 : starting->text;
    AUTO_JSON json_object *report = json_tokener_parse(line);
    if (!json_object_is_type(report, json_type_object)) {
        problem_set(error, MEMORIES_FAILED, "the supervisor of %s could not be started", starting->job->directory);
        starting->job->result = problem_cause(error, "%s", starting->length ? line : STATUS_TEXT(status));
        return;
    }
    starting->job->result = MEMORIES_OK;
    if (json_object_get_boolean(json_object_object_get(report, "ready")))
        return;
    int32_t code = (int32_t)json_get_int(report, "code", 0);
    starting->job->result =
        problem_set(error, code < 0 ? code : MEMORIES_FAILED, "%s", json_get_string_or(report, "message", ""));
    problem_cause(error, "%s", json_get_string_or(report, "cause", ""));
    problem_hint(error, "%s", json_get_string_or(report, "hint", ""));
}

/* Returns its status. */
static int reap_launcher(struct starting *starting)
{
    int status = 0;
    TEMP_FAILURE_RETRY(waitpid(starting->pid, &status, 0));
    cleanup_fd(&starting->output);
    return status;
}

static void abandon_start(struct starting *starting)
{
    struct node_job *job = starting->job;
    kill(starting->pid, SIGKILL);
    reap_launcher(starting);
    job->result = problem_set(&job->error, MEMORIES_TIMEOUT, "the supervisor of %s did not start within %d s",
                              job->directory, START_TIMEOUT_MS / 1000);
    problem_hint(&job->error,
                 "see log/supervisor.log in that directory; another process may be starting or cleaning up the same "
                 "node");
}

/* Reads more output. Only a sanitizer writes more than fits, and its first lines are enough. */
static void read_output(struct starting *starting)
{
    char surplus[1024];
    size_t room = sizeof starting->text - 1 - starting->length;
    ssize_t got =
        read(starting->output, room ? starting->text + starting->length : surplus, room ? room : sizeof surplus);
    if (got > 0 && room)
        starting->length += (size_t)got;
    if (got == 0 || (got < 0 && errno != EINTR))
        read_report(starting, reap_launcher(starting));
}

/* Waits for output of any launcher, and removes the finished ones from the list. */
static size_t wait_for_starts(struct starting *all, size_t count)
{
    struct pollfd polled[NODES_AT_ONCE];
    int64_t first = INT64_MAX;
    for (size_t i = 0; i < count; i++) {
        polled[i] = (struct pollfd){ .fd = all[i].output, .events = POLLIN };
        first = all[i].deadline_ms < first ? all[i].deadline_ms : first;
    }
    int64_t left = first - clock_monotonic_ms();
    if (poll(polled, count, left < 0 ? 0 : (int)left) < 0)
        return count;
    size_t kept = 0;
    for (size_t i = 0; i < count; i++) {
        if (polled[i].revents)
            read_output(&all[i]);
        else if (all[i].deadline_ms <= clock_monotonic_ms())
            abandon_start(&all[i]);
        if (all[i].output >= 0)
            all[kept++] = all[i];
    }
    return kept;
}

/* A launcher that has failed can't delete its own cgroup. */
static void sweep_failed(struct node_job *nodes, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (nodes[i].result != MEMORIES_OK)
            node_sweep(nodes[i].directory, NULL);
}

size_t node_start_all(struct node_job *nodes, size_t count, const char *program)
{
    /* All nodes are swept together, because after a crash one search finds the processes of all. If that fails for a
     * node, its launcher reports it. */
    node_sweep_all(nodes, count);
    AUTO_FREE struct starting *active = calloc(NODES_AT_ONCE, sizeof *active);
    for (size_t i = 0; !active && i < count; i++)
        nodes[i].result = problem_no_memory(&nodes[i].error);
    size_t active_count = 0;
    for (size_t next = 0; active && (next < count || active_count);) {
        while (next < count && active_count < NODES_AT_ONCE)
            active_count += begin_start(&active[active_count], &nodes[next++], program);
        if (active_count)
            active_count = wait_for_starts(active, active_count);
    }
    sweep_failed(nodes, count);
    return node_jobs_failed(nodes, count);
}

int32_t node_start(const char *directory, const char *program, struct problem *error)
{
    struct node_job job = { .directory = directory };
    if (node_start_all(&job, 1, program) && error)
        *error = job.error;
    return job.result;
}
