/*
 * main.c - memories-node: starts the supervisor of one local node
 *
 * `memories-node DIRECTORY` returns when the node is up, with one line of JSON on standard output that says so or why
 * not: {"ready": true}, or {"ready": false, "code", "message", "cause", "hint"}. This process, the launcher, ends then.
 * It takes the locks, enters cgroup and namespaces, and forks the supervisor, which stays in them.
 */
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/io.h"
#include "common/base/json.h"
#include "plugins/providers/local/node/base.h"
#include "plugins/providers/local/node/cgroup.h"
#include "plugins/providers/local/node/definition.h"
#include "plugins/providers/local/node/namespace.h"
#include "plugins/providers/local/node/record.h"
#include "plugins/providers/local/node/service.h"
#include "plugins/providers/local/node/shield.h"
#include "plugins/providers/local/node/supervisor.h"
#include "plugins/providers/local/rootless/holder.h"

#define SWEEP_MS 10000
#define ANSWER_MS 5000
#define END_MS 30000

/* A container engine, a database or a booted machine keeps several programs busy. */
#define PROGRAMS_OF_A_MANAGER 4

struct launch {
    char *path;    /* of the node's directory, without symbolic links */
    int directory; /* the same, opened */
    int alive;     /* the lock file, for NODE_LOCK_ALIVE and the record: the supervisor inherits it */
    int guard;     /* a connection to the holder of the namespaces, or -1: the supervisor inherits it */
    int change;    /* the lock file again, for NODE_LOCK_CHANGE: only the launcher has it */
    int64_t run_ms;
    struct node_definition definition;
    struct accounts accounts;
    struct cgroups groups;
    struct cgroup_meters meters;
    json_object *notes;
};

static int report(int fd, const struct problem *error)
{
    AUTO_JSON json_object *line = json_build(JSON_BOOL("ready", !error));
    int failed = !line;
    if (error)
        failed |= json_fill(line, JSON_INT("code", error->code), JSON_TEXT("message", error->message),
                            JSON_TEXT("cause", error->cause), JSON_TEXT("hint", error->hint));
    const char *text = failed ? NULL : json_object_to_json_string_ext(line, NODE_JSON_FLAGS);
    return !text || write_all(fd, text, strlen(text)) || write_all(fd, "\n", 1) ? -1 : 0;
}

/* --- the supervisor's side -------------------------------------------------------------------------------------- */

static struct supervisor *begin(struct launch *launch, pid_t host_pid, struct problem *error)
{
    if (launch->definition.namespaces && shield_raise(&launch->definition, launch->directory, launch->path, error))
        return NULL;
    if (launch->definition.namespaces &&
        namespaces_furnish(&launch->definition, &launch->groups, launch->directory, launch->path, launch->notes, error))
        return NULL;
    if (launch->definition.machine_root && machine_furnish(&launch->definition, launch->directory, launch->path, error))
        return NULL;
    if (accounts_furnish(&launch->accounts, &launch->definition, launch->path, error))
        return NULL;
    const struct supervisor_setup setup = {
        .path = launch->path,
        .directory = launch->directory,
        .lock = launch->alive,
        .run_ms = launch->run_ms,
        .definition = &launch->definition,
        .accounts = &launch->accounts,
        .meters = &launch->meters,
        .notes = launch->notes,
        .host_pid = host_pid,
        .guard = launch->guard,
    };
    return supervisor_start(&setup, error);
}

static void release(struct launch *launch)
{
    accounts_clear(&launch->accounts);
    definition_free(&launch->definition);
    cgroups_free(&launch->groups);
    cgroup_meters_close(&launch->meters);
    json_object_put(launch->notes);
    free(launch->path);
}

/* Runs the supervisor until the node stops. It first waits for `go`, which gives its process id on the host after that
 * was recorded: without the record it could not be found. */
static int supervise(struct launch *launch, int go, int answer)
{
    struct problem error;
    pid_t host_pid;
    if (read(go, &host_pid, sizeof host_pid) != (ssize_t)sizeof host_pid)
        return 1;
    close(go);
    close(launch->change); /* it is the launcher's */
    node_detach();
    prctl(PR_SET_CHILD_SUBREAPER, 1);
    struct supervisor *supervisor = begin(launch, host_pid, &error);
    report(answer, supervisor ? NULL : &error);
    close(answer);
    if (!supervisor) {
        release(launch);
        return 1;
    }
    supervisor_run(supervisor);
    struct node_record record;
    if (node_record_read(launch->alive, &record)) {
        record.pid = 0;
        record.start_time = 0;
        node_record_write(launch->alive, &record);
    }
    release(launch);
    return 0;
}

/* --- the launcher's side ---------------------------------------------------------------------------------------- */

static int32_t write_record(const struct launch *launch, pid_t pid, struct problem *error)
{
    struct node_record record = { .pid = pid, .start_time = process_start_time(pid) };
    snprintf(record.cgroup, sizeof record.cgroup, "%s", launch->definition.cgroup ? launch->definition.cgroup : "-");
    if (!node_record_write(launch->alive, &record))
        return MEMORIES_OK;
    return problem_set_errno(error, errno, "can't write %s/" NODE_LOCK_FILE, launch->path);
}

/* Forwards the supervisor's line. 0: the node is up; 1: the line has the reason why not. */
static int32_t await_supervisor(pid_t pid, int answer, struct problem *error)
{
    AUTO_FILE FILE *lines = fdopen(answer, "r");
    char line[8192];
    if (lines && fgets(line, sizeof line, lines)) {
        write_all(STDOUT_FILENO, line, strlen(line));
        bool ready = !strncmp(line, "{\"ready\":true", 13);
        if (!ready)
            waitpid(pid, NULL, 0);
        return ready ? MEMORIES_OK : 1;
    }
    int status = 0;
    waitpid(pid, &status, 0);
    problem_set(error, MEMORIES_FAILED, "the node's supervisor exited during startup");
    return problem_cause(error, "%s", STATUS_TEXT(status));
}

/* Returns 0 when the node is up, 1 when the supervisor has reported why not, else a code with the reason in `error`. In
 * the supervisor it never returns. */
static int32_t fork_supervisor(struct launch *launch, struct problem *error)
{
    int go[2], answer[2];
    if (pipe2(go, O_CLOEXEC) || pipe2(answer, O_CLOEXEC))
        return problem_set_errno(error, errno, "can't create a pipe");
    pid_t pid = fork();
    if (pid < 0)
        return problem_set_errno(error, errno, "can't fork the node's supervisor");
    if (!pid) {
        close(go[1]);
        close(answer[0]);
        _exit(supervise(launch, go[0], answer[1]));
    }
    close(go[0]);
    close(answer[1]);
    int32_t failed = write_record(launch, pid, error);
    if (!failed && write(go[1], &pid, sizeof pid) != (ssize_t)sizeof pid)
        failed = problem_set_errno(error, errno, "can't reach the node's supervisor");
    close(go[1]);
    if (!failed)
        return await_supervisor(pid, answer[0], error);
    waitpid(pid, NULL, 0);
    return failed;
}

/* Another process holds the lock. If it is a supervisor that answers, the node runs. If it is one that is ending, this
 * waits for its end. */
static int32_t ask_holder(const struct launch *launch, bool *running, struct problem *error)
{
    AUTO_JSON json_object *status = node_status(launch->path, ANSWER_MS, error);
    *running = status && !json_get_bool(status, "stopping", false);
    if (*running || (!status && error->code == MEMORIES_NOT_FOUND))
        return MEMORIES_OK;
    if (!status && error->code == MEMORIES_TIMEOUT) {
        return problem_hint(
            error, "stop the node first, which also kills the node's supervisor process if that process hangs");
    }
    struct node_record record;
    struct process process;
    if (!node_record_read(launch->alive, &record) || !node_record_hold(&record, &process))
        return MEMORIES_OK;
    bool ended = process_wait(&process, clock_monotonic_ms() + END_MS);
    process_release(&process);
    if (ended)
        return MEMORIES_OK;
    return problem_set(error, MEMORIES_BUSY, "the supervisor of %s is stopping, but does not exit", launch->path);
}

/* Tries to take the node's lock. *running: another supervisor runs the node. */
static int32_t become_alive(const struct launch *launch, bool *running, struct problem *error)
{
    int64_t deadline_ms = clock_monotonic_ms() + END_MS;
    *running = false;
    while (node_lock_take(launch->alive, NODE_LOCK_ALIVE)) {
        if (errno != EAGAIN && errno != EACCES)
            return problem_set_errno(error, errno, "can't lock %s/" NODE_LOCK_FILE, launch->path);
        int32_t failed = ask_holder(launch, running, error);
        if (failed || *running)
            return failed;
        if (clock_monotonic_ms() > deadline_ms)
            return problem_set(error, MEMORIES_BUSY,
                               "%s/" NODE_LOCK_FILE " is locked by a process that is not a node supervisor",
                               launch->path);
    }
    return MEMORIES_OK;
}

/* *running: another supervisor runs the node, and there is nothing to do. */
static int32_t take_node(struct launch *launch, const char *directory, bool *running, struct problem *error)
{
    launch->path = realpath(directory, NULL);
    launch->directory = launch->path ? open(launch->path, O_PATH | O_DIRECTORY | O_CLOEXEC) : -1;
    if (launch->directory < 0)
        return problem_set_errno(error, errno, "can't use the node's directory %s", directory);
    launch->alive = node_lock_open(launch->directory);
    launch->change = launch->alive < 0 ? -1 : node_lock_open(launch->directory);
    if (node_lock_change(launch->change, launch->path, LOCAL_LOCK_TIMEOUT_S, error))
        return error->code;
    int32_t failed = become_alive(launch, running, error);
    if (failed || *running)
        return failed;
    return sweep_node(launch->alive, launch->path, clock_monotonic_ms() + SWEEP_MS, error);
}

/* As how many programs the scheduler counts the node. */
static uint32_t count_programs(const struct node_definition *definition)
{
    uint32_t programs = 0;
    for (size_t i = 0; i < definition->service_count; i++)
        programs += definition->machine_root || definition->services[i].manages_children ? PROGRAMS_OF_A_MANAGER : 1;
    return programs ? programs : 1;
}

static int32_t enter_cgroup(struct launch *launch, struct problem *error)
{
    const struct node_definition *definition = &launch->definition;
    if (!definition->cgroup)
        return MEMORIES_OK;
    /* From here on something would have to be swept if this process were killed. */
    int32_t failed = write_record(launch, getpid(), error);
    if (failed)
        return failed;
    if (cgroups_read(&launch->groups))
        return problem_set_errno(error, errno, "can't list the mounted cgroup hierarchies");
    struct problem note;
    struct cgroup_share share = { .vcpus = definition->vcpus, .programs = count_programs(definition) };
    cgroups_join(&launch->groups, definition->cgroup, share, &note);
    if (note.code)
        json_add_format(launch->notes, "%s: %s", note.message, note.cause);
    return MEMORIES_OK;
}

static int32_t enter_namespaces(struct launch *launch, struct problem *error)
{
    const struct node_definition *definition = &launch->definition;
    if (definition->holder && (launch->guard = holder_connect(definition->holder)) < 0)
        return problem_set_errno(error, errno, "can't reach the process that holds the network's namespaces, %s",
                                 definition->holder);
    if (definition->namespaces) {
        int32_t failed = namespaces_enter(definition, error);
        if (failed)
            return failed;
        if (definition->cgroup)
            cgroups_step_down(&launch->groups, definition->cgroup);
        /* Opened again in the namespaces, so that the node does not keep the machine's own mounts busy. */
        close(launch->directory);
        launch->directory = open(launch->path, O_PATH | O_DIRECTORY | O_CLOEXEC);
        if (launch->directory < 0)
            return problem_set_errno(error, errno, "can't use the node's directory %s", launch->path);
    }
    cgroup_meters_open(&launch->groups, definition->cgroup, &launch->meters);
    return MEMORIES_OK;
}

static int32_t start(struct launch *launch, const char *directory, struct problem *error)
{
    bool running = false;
    int32_t failed = take_node(launch, directory, &running, error);
    if (failed)
        return failed;
    if (running) {
        report(STDOUT_FILENO, NULL);
        return MEMORIES_OK;
    }
    unlinkat(launch->directory, NODE_OUTDATED_MARK, 0);
    return FIRST_FAILURE(definition_read(launch->directory, launch->path, &launch->definition, error),
                         enter_cgroup(launch, error), enter_namespaces(launch, error), fork_supervisor(launch, error));
}

/* What went wrong is for whoever has called `memories restart`. */
static int restart_service(const char *directory, const char *service)
{
    struct problem error = { 0 };
    if (!node_restart_service(directory, service, &error))
        return 0;
    problem_print(&error);
    return 1;
}

int main(int argc, char **argv)
{
    if (argc > 3 && !strcmp(argv[1], "--enter"))
        _exit(node_enter(argv[2], NULL, argv + 3));
    if (argc > 4 && !strcmp(argv[1], "--enter-service"))
        _exit(node_enter(argv[2], argv[3], argv + 4));
    if (argc == 4 && !strcmp(argv[1], "--restart"))
        return restart_service(argv[2], argv[3]);
    if (argc != 2 || argv[1][0] == '-') {
        fprintf(stderr, "usage: memories-node DIRECTORY\nStarts the supervisor of a local node. `memories` runs this "
                        "program automatically when it starts a node.\n");
        return 2;
    }
    close_range(STDERR_FILENO + 1, ~0U, 0);
    umask(077);
    signal(SIGCHLD, SIG_DFL);
    struct launch launch = { .directory = -1, .alive = -1, .guard = -1, .change = -1, .run_ms = clock_now_ms() };
    launch.meters = (struct cgroup_meters){ .cpu = -1, .memory = -1 };
    launch.notes = json_object_new_array();
    struct problem error;
    int32_t failed = start(&launch, argv[1], &error);
    if (failed < 0)
        report(STDOUT_FILENO, &error);
    release(&launch);
    /* _exit skips a leak checker, which would wait for ever in a process 1. */
    _exit(failed ? 1 : 0);
}
