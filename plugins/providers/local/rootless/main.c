/*
 * main.c - memories-rootless: namespaces without root
 *
 *     memories-rootless hold DIRECTORY                    starts the holder of a deployment's namespaces (holder.h)
 *     memories-rootless enter DIRECTORY PROGRAM [WORD…]   runs a program in them
 *     memories-rootless run PROGRAM [WORD…]               runs a program in namespaces that end with it
 *
 * Errors are written to standard error.
 */
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "plugins/providers/local/node/base.h"
#include "plugins/providers/local/node/namespace.h"
#include "plugins/providers/local/node/record.h"
#include "plugins/providers/local/rootless/holder.h"
#include "plugins/providers/local/rootless/subid.h"

static int complain(const struct problem *error)
{
    fprintf(stderr, "%s%s%s\n", error->message, *error->cause ? ": " : "", error->cause);
    return 1;
}

static int execute(char **arguments)
{
    execvp(arguments[0], arguments);
    fprintf(stderr, "can't execute %s: %s\n", arguments[0], strerror(errno));
    return errno == ENOENT ? 127 : 126;
}

/* ---- hold ---- */

static int listen_in(int directory)
{
    int fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);
    struct sockaddr_un address = node_socket_address(directory, HOLDER_SOCKET_FILE);
    unlinkat(directory, HOLDER_SOCKET_FILE, 0);
    return fd < 0 || bind(fd, (struct sockaddr *)&address, sizeof address) || listen(fd, SOMAXCONN) ? -1 : fd;
}

/* Creates the network namespace, and a private /run, in which ip(8) keeps the names of further namespaces. */
static int32_t make_namespaces(const char *path, struct problem *error)
{
    char deployment[PATH_MAX];
    snprintf(deployment, sizeof deployment, "%s", path);
    AUTO_FD int opened = open(dirname(deployment), O_PATH | O_DIRECTORY | O_CLOEXEC);
    if (unshare(CLONE_NEWNET | CLONE_NEWNS))
        return problem_set_errno(error, errno, "can't create a network namespace and a mount namespace");
    if (mount("none", "/", "none", MS_REC | MS_SLAVE, NULL))
        return problem_set_errno(error, errno, "can't separate the mounts from the host's mounts");
    return namespace_mount_run(opened, deployment, error);
}

/* Each relayed connection takes two descriptors. */
static void allow_descriptors(void)
{
    struct rlimit limit;
    if (!getrlimit(RLIMIT_NOFILE, &limit)) {
        limit.rlim_cur = limit.rlim_max;
        setrlimit(RLIMIT_NOFILE, &limit);
    }
}

/* Runs the holder until it is ended. */
static int hold(const char *path, int directory, int ready)
{
    struct problem error;
    int server = listen_in(directory);
    if (server < 0) {
        problem_set_errno(&error, errno, "can't listen on %s/" HOLDER_SOCKET_FILE, path);
        return complain(&error);
    }
    if (make_namespaces(path, &error))
        return complain(&error);
    node_detach();
    allow_descriptors();
    if (write(ready, "", 1) != 1)
        return 1;
    close(ready);
    return relay_run(server) ? 1 : 0;
}

static int32_t write_record(int lock, pid_t pid, struct problem *error)
{
    const struct node_record record = { .pid = pid, .start_time = process_start_time(pid) };
    return node_record_write(lock, &record)
               ? problem_set_errno(error, errno,
                                   "can't write the file that identifies the process that holds the namespaces")
               : MEMORIES_OK;
}

static int start_holder(const char *path, int directory, int alive, int change)
{
    struct problem error;
    int go, ready[2];
    if (pipe2(ready, O_CLOEXEC)) {
        problem_set_errno(&error, errno, "can't create a pipe");
        return complain(&error);
    }
    pid_t pid = userns_fork(&go, &error);
    if (pid < 0)
        return complain(&error);
    if (!pid) {
        close(ready[0]);
        close(change); /* only the launcher keeps this lock */
        _exit(hold(path, directory, ready[1]));
    }
    close(ready[1]);
    char byte;
    /* Without the record the holder could not be found, so it is ended. */
    if (write_record(alive, pid, &error)) {
        close(go);
        waitpid(pid, NULL, 0);
        return complain(&error);
    }
    if (!userns_release(go) && read(ready[0], &byte, 1) == 1)
        return 0;
    waitpid(pid, NULL, 0);
    return 1; /* the holder has written why */
}

static int command_hold(char **arguments)
{
    struct problem error;
    AUTO_FREE char *path = realpath(arguments[0], NULL);
    AUTO_FD int directory = path ? open(path, O_PATH | O_DIRECTORY | O_CLOEXEC) : -1;
    AUTO_FD int alive = directory < 0 ? -1 : node_lock_open(directory);
    AUTO_FD int change = alive < 0 ? -1 : node_lock_open(directory);
    if (node_lock_change(change, arguments[0], LOCAL_LOCK_TIMEOUT_S, &error))
        return complain(&error);
    if (node_lock_take(alive, NODE_LOCK_ALIVE))
        return 0; /* the holder runs already */
    return start_holder(path, directory, alive, change);
}

/* ---- enter, run ---- */

static int command_enter(char **arguments)
{
    struct problem error;
    return holder_enter(arguments[0], &error) ? complain(&error) : execute(arguments + 1);
}

static int command_run(char **arguments)
{
    struct problem error;
    int go, status = 0;
    pid_t pid = userns_fork(&go, &error);
    if (pid < 0)
        return complain(&error);
    if (!pid && unshare(CLONE_NEWNET | CLONE_NEWNS)) {
        problem_set_errno(&error, errno, "can't create a network namespace and a mount namespace");
        _exit(complain(&error));
    }
    if (!pid)
        _exit(execute(arguments));
    userns_release(go);
    TEMP_FAILURE_RETRY(waitpid(pid, &status, 0));
    return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

int main(int argc, char **argv)
{
    static const struct {
        const char *name;
        int words;
        int (*run)(char **arguments);
    } commands[] = { { "hold", 1, command_hold }, { "enter", 2, command_enter }, { "run", 1, command_run } };
    umask(077);
    signal(SIGCHLD, SIG_DFL);
    for (size_t i = 0; i < ARRAY_COUNT(commands); i++)
        if (argc >= 2 + commands[i].words && !strcmp(argv[1], commands[i].name))
            return commands[i].run(argv + 2);
    fprintf(stderr, "usage: memories-rootless hold DIRECTORY | enter DIRECTORY PROGRAM [WORD...] | run PROGRAM "
                    "[WORD...]\nKeeps the namespaces of a local deployment alive. `memories` uses this program "
                    "when not run as root.\n");
    return 2;
}
