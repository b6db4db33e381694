/* child.c - finds and starts the programs of a node, see service.h */
#include "plugins/providers/local/node/service.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include "common/base/io.h"
#include "common/base/text.h"
#include "plugins/providers/local/node/base.h"

int32_t child_setup_init(struct child_setup *setup, const struct node_definition *definition, int directory,
                         const char *path, struct problem *error)
{
    *setup = (struct child_setup){ .mark = path, .home_directory = -1 };
    setup->home = text_format("%s/data", definition->has_users ? NODE_OPEN_DIRECTORY : path);
    if (!setup->home)
        return problem_no_memory(error);
    setup->home_directory =
        openat(directory, definition->has_users ? setup->home : "data", O_PATH | O_DIRECTORY | O_CLOEXEC);
    return setup->home_directory < 0 ? problem_set_errno(error, errno, "can't use the directory %s", setup->home)
                                     : MEMORIES_OK;
}

void child_setup_clear(struct child_setup *setup)
{
    free(setup->home);
    cleanup_fd(&setup->home_directory);
    *setup = (struct child_setup){ .home_directory = -1 };
}

/* 0, or the errno value that says why it can't be executed. */
static int check_executable(const char *path)
{
    struct stat info;
    if (stat(path, &info))
        return errno;
    if (!S_ISREG(info.st_mode))
        return EACCES;
    return access(path, X_OK) ? errno : 0;
}

/* Adds a hint for a file that can't be executed for the reason `number`. */
static void advise(struct problem *error, int number, const char *path)
{
    if (number == EACCES || number == EPERM)
        problem_hint(error, "make the file executable: chmod +x, or set mode: \"0755\" on the file in the "
                            "configuration");
    else if (number == E2BIG)
        problem_hint(error, "the program's arguments and variables are too long: move the longest into a file of the "
                            "configuration");
    else if (number == ENOEXEC)
        problem_hint(error, "the file is not an executable for this machine; a script must begin with a line such as "
                            "#!/bin/sh");
    else if (number == ENOENT && !access(path, F_OK))
        problem_hint(error, "the interpreter after #! in the first line does not exist, or that line ends with a "
                            "carriage return");
    else if (number == ENOENT || number == ENOTDIR)
        problem_hint(error, "correct the path of the program, or put the program at that path");
}

char *child_find_program(const char *search_path, const char *name, const char *what, struct problem *error)
{
    if (!search_path) {
        problem_no_memory(error);
        return NULL;
    }
    if (strchr(name, '/')) {
        int number = check_executable(name);
        char *same = number ? NULL : strdup(name);
        if (same)
            return same;
        problem_set_errno(error, number ? number : ENOMEM, "%s: can't execute %s", what, name);
        advise(error, number, name);
        return NULL;
    }
    int reason = ENOENT;
    for (const char *at = search_path; *at; at += strcspn(at, ":"), at += *at == ':') {
        char *file = text_format("%.*s/%s", (int)strcspn(at, ":"), at, name);
        if (!file) {
            reason = ENOMEM;
            break;
        }
        int number = check_executable(file);
        if (!number)
            return file;
        /* Directories that can't be read are skipped. A file that can't be executed is noted, because it may be the
         * wanted program. */
        if (!access(file, F_OK))
            reason = number;
        free(file);
    }
    problem_set_errno(error, reason, "%s: can't find the program %s", what, name);
    if (reason == ENOENT)
        problem_cause(error, "looked for in %s", search_path);
    problem_hint(error, "install the program, or give its full path");
    return NULL;
}

static bool defines(char *const *environment, const char *name)
{
    size_t length = strlen(name);
    for (; environment && *environment; environment++)
        if (!strncmp(*environment, name, length) && (*environment)[length] == '=')
            return true;
    return false;
}

static bool add_variable(char **environment, size_t *count, const char *name, const char *value)
{
    return (environment[(*count)++] = text_format("%s=%s", name, value)) != NULL;
}

char **child_environment(const struct child_setup *setup, const char *search_path, const char *user, char *const *own)
{
    size_t own_count = 0, count = 0;
    while (own && own[own_count])
        own_count++;
    char **environment = calloc(own_count + 7, sizeof *environment);
    bool good = environment && add_variable(environment, &count, NODE_MARK, setup->mark);
    const char *const standard[][2] = {
        { "PATH", search_path }, { "HOME", setup->home }, { "LANG", "C.UTF-8" }, { "USER", user }, { "LOGNAME", user }
    };
    for (size_t i = 0; good && i < ARRAY_COUNT(standard); i++)
        good = !standard[i][1] || defines(own, standard[i][0]) ||
               add_variable(environment, &count, standard[i][0], standard[i][1]);
    for (size_t i = 0; good && i < own_count; i++)
        if (strncmp(own[i], NODE_MARK "=", sizeof NODE_MARK))
            good = (environment[count++] = strdup(own[i])) != NULL;
    if (good)
        return environment;
    text_free_list(environment);
    return NULL;
}

/* In the child: an exec keeps ignored signals and the signal mask, but the program has to start without them. */
static void reset_signals(void)
{
    for (int number = 1; number < NSIG; number++)
        signal(number, SIG_DFL);
    sigset_t none;
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, NULL);
}

struct child {
    const char *program; /* as the supervisor has found it */
    const char *search_path;
    char *const *command;
    char *const *environment;
    const struct account *account; /* or NULL */
    int output;
};

/* Returns only after a failure, with errno. */
static void execute(const struct child_setup *setup, const struct child *child, pid_t parent)
{
    reset_signals();
    setsid();
    umask(022);
    int input = open("/dev/null", O_RDONLY | O_CLOEXEC);
    if (input < 0 || dup2(input, STDIN_FILENO) < 0 || dup2(child->output, STDOUT_FILENO) < 0 ||
        dup2(child->output, STDERR_FILENO) < 0 || fchdir(setup->home_directory) ||
        (child->account && accounts_become(setup->accounts, child->account)))
        return;
    /* Another user id clears PR_SET_PDEATHSIG, so it is set only now. The parent may have ended before. */
    if (prctl(PR_SET_PDEATHSIG, SIGKILL) || getppid() != parent)
        _exit(127);
    /* Root's search path may begin with directories that are closed to the account. */
    struct problem ignored;
    const char *reachable =
        child->account ? child_find_program(child->search_path, child->command[0], "", &ignored) : NULL;
    execve(reachable ? reachable : child->program, child->command, child->environment);
}

static void run_child(const struct child_setup *setup, const struct child *child, int report, pid_t parent)
{
    execute(setup, child, parent);
    int reason = errno;
    write_all(report, &reason, sizeof reason);
    _exit(127);
}

pid_t child_start(const struct child_setup *setup, char *const *command, char *const *environment, const char *user,
                  int output, const char *what, struct problem *error)
{
    /* Not kept: the installation may have been moved since the last start. */
    AUTO_FREE char *search_path = node_search_path();
    AUTO_FREE char *program = child_find_program(search_path, command[0], what, error);
    if (!program)
        return -1;
    char **whole = child_environment(setup, search_path, user, environment);
    int report[2];
    if (!whole || pipe2(report, O_CLOEXEC)) {
        problem_set_errno(error, whole ? errno : ENOMEM, "%s: can't start %s", what, program);
        text_free_list(whole);
        return -1;
    }
    const struct account *account = user ? accounts_find(setup->accounts, user) : NULL;
    const struct child wanted = { program, search_path, command, whole, account, output };
    pid_t parent = getpid();
    pid_t child = fork();
    if (!child)
        run_child(setup, &wanted, report[1], parent);
    int reason = child < 0 ? errno : 0;
    close(report[1]);
    text_free_list(whole);
    /* The exec closes the pipe, so that nothing can be read after success. */
    if (child > 0 && read(report[0], &reason, sizeof reason) == (ssize_t)sizeof reason)
        waitpid(child, NULL, 0);
    close(report[0]);
    if (!reason)
        return child;
    problem_set_errno(error, reason, "%s: can't execute %s%s%s", what, program, user ? " as " : "", user ? user : "");
    if (user && reason == EACCES)
        problem_hint(error,
                     "put the program where the service's account can reach and execute it, or set `user: root`");
    else
        advise(error, reason, program);
    return -1;
}
