/* manager.c - talks to the service manager of a unit, see unit.h */
#include "agent/systemd/unit.h"

#include <errno.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>

#include "common/base/io.h"
#include "common/base/spawn.h"
#include "common/base/text.h"

#define OUTPUT_BYTES_MAX 600
#define WORD_BYTES 32

struct output {
    char line[OUTPUT_BYTES_MAX + 1]; /* how it begins, or why the program could not be run */
};

static void read_output(int fd, struct output *output)
{
    ssize_t count = pread(fd, output->line, OUTPUT_BYTES_MAX, 0);
    while (count > 0 && output->line[count - 1] == '\n')
        count--;
    output->line[count > 0 ? count : 0] = '\0';
    text_make_line(output->line, OUTPUT_BYTES_MAX);
}

/* Returns whether it has succeeded. These programs have time limits of their own. */
static bool run(const char *const *arguments, struct output *output)
{
    AUTO_FD int fd = memory_file_new("");
    const struct spawn spawn = { .program = arguments[0], .arguments = arguments, .output = fd, .errors = fd };
    pid_t pid;
    int status = -1, failed = fd < 0 ? errno : spawn_start(&spawn, &pid);
    if (failed) {
        snprintf(output->line, sizeof output->line, "can't run %s: %s", arguments[0], strerror(failed));
        return false;
    }
    TEMP_FAILURE_RETRY(waitpid(pid, &status, 0));
    read_output(fd, output);
    return status == 0;
}

static bool systemctl(const struct unit *unit, const char *verb, const char *argument, struct output *output)
{
    const char *const arguments[] = { "systemctl", unit->is_system ? "--system" : "--user", verb, argument, NULL };
    return run(arguments, output);
}

/* In a chroot systemctl succeeds without asking anybody, so its answer has to be looked at. */
bool manager_check(const struct unit *unit)
{
    struct output output;
    if (systemctl(unit, "show", "--property=Version", &output) && strstr(output.line, "Version="))
        return true;
    return complain("%s does not respond: %s\n%sWithout systemd, have your service manager run: memories agent",
                    unit->is_system ? "systemd" : "this user's systemd", output.line,
                    unit->is_system ? "" : "Log in directly as this user, not through su or sudo.\n");
}

bool manager_do(const struct unit *unit, const char *verb, const char *argument)
{
    struct output output;
    return systemctl(unit, verb, argument, &output) ||
           complain("`systemctl%s %s` failed: %s", manager_option(unit), verb, output.line);
}

bool manager_try(const struct unit *unit, const char *verb, const char *argument)
{
    struct output output;
    return systemctl(unit, verb, argument, &output);
}

/* The journal may not learn the unit of a process that ends at once, so this asks by the program's name. */
static bool find_last_error(time_t since, struct output *output)
{
    const char *start = SHORT_TEXT(WORD_BYTES, "--since=@%lld", (long long)since);
    const char *user = SHORT_TEXT(WORD_BYTES, "_UID=%u", geteuid());
    const char *const arguments[] = {
        "journalctl", "--quiet", "--output=cat", "--lines=1", "--priority=err", "--identifier=memories-agent",
        start,        user,      NULL,
    };
    return run(arguments, output) && *output->line;
}

bool manager_restart(const struct unit *unit)
{
    struct output output, logged;
    time_t began = time(NULL);
    return systemctl(unit, "restart", unit->name, &output) ||
           complain("the agent failed to start in its systemd unit: %s",
                    find_last_error(began, &logged) ? logged.line : output.line);
}

static bool loginctl(const char *verb, const char *option, struct output *output)
{
    const char *user = SHORT_TEXT(WORD_BYTES, "%u", geteuid());
    return run((const char *const[]){ "loginctl", option, verb, user, NULL }, output);
}

bool manager_lingers(void)
{
    struct output output;
    return loginctl("show-user", "--property=Linger", &output) && strcmp(output.line, "Linger=yes") == 0;
}

bool manager_enable_lingering(void)
{
    struct output output;
    return loginctl("enable-linger", "--no-ask-password", &output) ||
           complain("warning: can't enable lingering: %s\nThe agent and the nodes that it starts run only while you "
                    "are logged in, until root runs: loginctl enable-linger %u",
                    output.line, geteuid());
}
