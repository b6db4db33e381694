/*
 * fork_server.c - lets memories-crash run each command of a walk in a fork of one process
 *
 * usage: memories-crash --fork-server DIRECTORY
 *
 * A walk gives thousands of commands, and half the time of each would go into loading and starting the same forty
 * libraries. The server does that once. It never runs a command itself, so each one begins with nothing in memory.
 *
 * A line of standard input is a request: {"arguments": [WORD…], "environment": {NAME: VALUE…}}. The command reads the
 * file "in" in DIRECTORY, and writes "out" and "err". The server answers with a line that has its process ID, and with
 * another when it has ended: the exit code, or the negative number of the signal. fork_server.py is the other side.
 */
#include <dlfcn.h>
#include <err.h>
#include <fcntl.h>
#include <openssl/evp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/http/curl.h"

#define EXIT_BROKEN 99
#define ARGUMENTS_MAX 32

/* The linker's --wrap=main puts the second in front of the first, which is the program's own. */
int __real_main(int argc, char **argv);
int __wrap_main(int argc, char **argv);

static void load_libraries(void)
{
    if (curl_load(NULL))
        errx(EXIT_BROKEN, "can't load libcurl");
    /* The provider for AWS links it. If it has another name here, each command loads it by itself. */
    dlopen("libxml2.so.2", RTLD_NOW | RTLD_LOCAL);
    /* The first algorithm of a kind has OpenSSL set up all of that kind. */
    EVP_CIPHER_free(EVP_CIPHER_fetch(NULL, "AES-256-GCM", NULL));
    EVP_MD_free(EVP_MD_fetch(NULL, "SHA256", NULL));
}

static void redirect(int descriptor, int directory, const char *name, int flags)
{
    int opened = openat(directory, name, flags, 0600);
    if (opened < 0 || dup2(opened, descriptor) < 0)
        err(EXIT_BROKEN, "can't open %s", name);
    close(opened);
}

static _Noreturn void run_command(char *program, int directory, json_object *request)
{
    redirect(STDIN_FILENO, directory, "in", O_RDONLY);
    redirect(STDOUT_FILENO, directory, "out", O_WRONLY | O_CREAT | O_TRUNC);
    redirect(STDERR_FILENO, directory, "err", O_WRONLY | O_CREAT | O_TRUNC);
    close(directory);
    json_object_object_foreach(json_get_object(request, "environment"), name, value)
        setenv(name, json_object_get_string(value), 1);
    json_object *arguments = json_get_array(request, "arguments");
    size_t count = json_count(arguments);
    if (count > ARGUMENTS_MAX)
        errx(EXIT_BROKEN, "more than %d arguments", ARGUMENTS_MAX);
    char *words[ARGUMENTS_MAX + 2] = { program };
    for (size_t i = 0; i < count; i++)
        words[i + 1] = (char *)json_object_get_string(json_object_array_get_idx(arguments, i));
    exit(__real_main((int)count + 1, words));
}

/* The process is not reaped, so that its ID stays its own for as long as the walk may send a signal to it. */
static int await_end(pid_t child)
{
    siginfo_t end;
    if (waitid(P_PID, (id_t)child, &end, WEXITED | WNOWAIT))
        err(EXIT_BROKEN, "can't wait for the command");
    return end.si_code == CLD_EXITED ? end.si_status : -end.si_status;
}

static int serve(char *program, const char *path)
{
    /* The streams stdin and stdout are left untouched for the commands. */
    FILE *requests = fdopen(STDIN_FILENO, "r");
    int directory = open(path, O_RDONLY | O_DIRECTORY);
    if (!requests || directory < 0)
        err(EXIT_BROKEN, "can't serve in %s", path);
    load_libraries();
    AUTO_FREE char *line = NULL;
    for (size_t room = 0; getline(&line, &room, requests) > 0;) {
        wait(NULL);
        AUTO_JSON json_object *request = json_parse(line, "a request", NULL);
        if (!json_get_object(request, "environment"))
            errx(EXIT_BROKEN, "not a request: %s", line);
        pid_t child = fork();
        if (child < 0)
            err(EXIT_BROKEN, "can't fork");
        if (child == 0)
            run_command(program, directory, request);
        dprintf(STDOUT_FILENO, "%d\n", (int)child);
        dprintf(STDOUT_FILENO, "%d\n", await_end(child));
    }
    wait(NULL);
    fclose(requests);
    return EXIT_SUCCESS;
}

int __wrap_main(int argc, char **argv)
{
    return argc == 3 && !strcmp(argv[1], "--fork-server") ? serve(argv[0], argv[2]) : __real_main(argc, argv);
}
