/* enter.c - runs a program beside the services of a node, see service.h */
#include "plugins/providers/local/node/service.h"

#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/providers/local/node/base.h"
#include "plugins/providers/local/node/process.h"

#define NOT_RUN 127
#define STATUS_TIMEOUT_MS 5000
/* How long the program may take to end after the node has stopped. */
#define HANG_UP_MS 2000

static pid_t program_pid; /* for forward() */

static void forward(int number)
{
    if (program_pid > 0)
        kill(program_pid, number);
}

/* The supervisor's process id; 0 with an error. */
static pid_t ask_supervisor(const char *path, struct problem *error)
{
    AUTO_JSON json_object *status = node_status(path, STATUS_TIMEOUT_MS, error);
    pid_t pid = (pid_t)json_get_int(status, "pid", 0);
    if (status && pid <= 0)
        problem_set(error, MEMORIES_INTERNAL, "the supervisor of %s does not report its process id", path);
    return pid > 0 ? pid : 0;
}

/* Holds the supervisor's process, because the program has to end with it. */
static int32_t hold_supervisor(const char *path, struct process *supervisor, struct problem *error)
{
    pid_t pid = ask_supervisor(path, error);
    if (!pid)
        return error->code;
    /* The id is asked again, because another process could have it if the supervisor ended before it was held. */
    bool same = process_hold(supervisor, pid, 0) && supervisor->pidfd >= 0 && ask_supervisor(path, error) == pid;
    return same ? MEMORIES_OK : problem_set(error, MEMORIES_CONFLICT, "the node in %s has just stopped", path);
}

/* Enters the supervisor's namespaces. The next child of this process is in the node's process namespace, too. */
static int32_t enter_namespaces(const char *path, const struct node_definition *definition,
                                const struct process *supervisor, struct problem *error)
{
    int kinds = CLONE_NEWNS | CLONE_NEWUTS | CLONE_NEWIPC | CLONE_NEWPID | CLONE_NEWCGROUP | CLONE_NEWNET;
    if (definition->holder)
        kinds |= CLONE_NEWUSER;
    if (!definition->namespaces)
        kinds = definition->has_users ? CLONE_NEWNS : 0;
    if (!kinds || !setns(supervisor->pidfd, kinds))
        return MEMORIES_OK;
    return problem_set_errno(error, errno, "can't enter the namespaces of the node in %s", path);
}

/* name: NULL for the first service. NULL if there is none. */
static const struct service_definition *find_service(const struct node_definition *definition, const char *name)
{
    for (size_t i = 0; i < definition->service_count; i++)
        if (!name || !strcmp(definition->services[i].name, name))
            return &definition->services[i];
    return NULL;
}

/* The program uses the caller's terminal, so it gets TERM. Only the variables that take effect before
 * node/scripts/as_root.sh runs are filtered here. */
static char **environment_of(const struct child_setup *setup, const char *search_path,
                             const struct service_definition *service, bool has_users)
{
    char root_home[] = ACCOUNTS_ROOT_HOME;
    struct child_setup borrowed = *setup;
    borrowed.home = has_users ? root_home : setup->home;
    char **own = service ? service->environment : NULL;
    const char *terminal = getenv("TERM");
    size_t count = 0;
    while (own && own[count])
        count++;
    AUTO_FREE char *term = text_format("TERM=%s", terminal ? terminal : "dumb");
    AUTO_FREE char **all = calloc(count + 2, sizeof *all);
    if (!all || !term)
        return NULL;
    all[0] = term;
    for (size_t i = 0, used = 1; i < count; i++) /* root looks for no code in an account's directory */
        if (!has_users || (strncmp(own[i], "PATH=", 5) && strncmp(own[i], "LD_", 3)) ||
            (!strstr(own[i], setup->home) &&
             fnmatch("*[=:]?([!/]*)", own[i], FNM_EXTMATCH))) /* nor by relative paths */
            all[used++] = own[i];
    return child_environment(&borrowed, search_path, NULL, all);
}

static void run(const struct child_setup *setup, const char *program, char *const *command, char *const *environment)
{
    prctl(PR_SET_PDEATHSIG, SIGHUP);
    for (int number = 1; number < NSIG; number++)
        signal(number, SIG_DFL);
    umask(022);
    if (!fchdir(setup->home_directory))
        execve(program, command, environment);
    fprintf(stderr, "memories: can't run %s: %s\n", program, strerror(errno));
    _exit(NOT_RUN);
}

/* Waits for the program's end. If the node stops, the program is asked to end. Ctrl-C reaches the program directly. */
static int await(pid_t pid, const struct process *supervisor)
{
    struct process program = PROCESS_NONE;
    bool held = process_hold(&program, pid, 0) && program.pidfd >= 0;
    struct pollfd ends[] = { { program.pidfd, POLLIN, 0 }, { supervisor->pidfd, POLLIN, 0 } };
    while (held && !ends[0].revents && !ends[1].revents)
        if (poll(ends, ARRAY_COUNT(ends), -1) < 0 && errno != EINTR)
            break;
    if (held && !ends[0].revents) {
        kill(pid, SIGHUP);
        if (!process_wait(&program, clock_monotonic_ms() + HANG_UP_MS))
            kill(pid, SIGKILL);
    }
    process_release(&program);
    int status;
    while (waitpid(pid, &status, 0) < 0)
        if (errno != EINTR)
            return NOT_RUN;
    return WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
}

static int32_t start(const char *path, const char *name, char *const *command, struct process *supervisor,
                     struct problem *error)
{
    struct node_definition definition = { 0 };
    struct child_setup setup = { .home_directory = -1 };
    /* Found outside, since the node's /proc does not show this process. */
    AUTO_FREE char *search_path = node_search_path();
    AUTO_FD int outside = open(path, O_PATH | O_DIRECTORY | O_CLOEXEC);
    int32_t failed = outside < 0 ? problem_set_errno(error, errno, "can't use the node's directory %s", path)
                                 : definition_read(outside, path, &definition, error);
    const struct service_definition *service = failed ? NULL : find_service(&definition, name);
    if (!failed && name && !service)
        failed = problem_set(error, MEMORIES_NOT_FOUND, "the node in %s has no service %s yet", path, name);
    if (!failed && hold_supervisor(path, supervisor, error))
        failed = MEMORIES_TRANSIENT;
    if (!failed)
        failed = enter_namespaces(path, &definition, supervisor, error);
    /* Opened again in the namespaces, in which the path leads to the node's own mounts. */
    AUTO_FD int inside = failed ? -1 : open(path, O_PATH | O_DIRECTORY | O_CLOEXEC);
    if (!failed)
        failed = inside < 0 ? problem_set_errno(error, errno, "can't use the node's directory %s", path)
                            : child_setup_init(&setup, &definition, inside, path, error);
    AUTO_FREE char *program = failed ? NULL : child_find_program(search_path, command[0], "exec", error);
    char **environment = program ? environment_of(&setup, search_path, service, definition.has_users) : NULL;
    if (!environment)
        return failed ? failed : !program ? error->code : problem_no_memory(error);
    signal(SIGINT, SIG_IGN);
    signal(SIGQUIT, SIG_IGN);
    program_pid = fork();
    if (!program_pid)
        run(&setup, program, command, environment);
    return program_pid < 0 ? problem_set_errno(error, errno, "can't start %s", program) : MEMORIES_OK;
}

int node_enter(const char *directory, const char *service, char *const *command)
{
    struct problem error = { 0 };
    AUTO_FREE char *path = realpath(directory, NULL);
    struct process supervisor = PROCESS_NONE;
    int32_t failed = path ? start(path, service, command, &supervisor, &error)
                          : problem_set_errno(&error, errno, "can't use the node's directory %s", directory);
    if (!failed) {
        signal(SIGTERM, forward);
        signal(SIGHUP, forward);
        return await(program_pid, &supervisor);
    }
    problem_print(&error);
    return failed == MEMORIES_TRANSIENT ? NODE_NOT_REACHED : NOT_RUN;
}
