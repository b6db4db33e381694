/* sendmail.c - hands a mail to the system's sendmail, with the options that Exim, Postfix, msmtp and dma all have */
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>

#include "agent/courier/courier.h"
#include "common/base/cleanup.h"
#include "common/base/io.h"
#include "common/base/spawn.h"

/* Returns 0 or an errno. A user's PATH often lacks the directories in which it lies. */
static int start(const char *address, int mail, int output, pid_t *pid)
{
    static const char *const programs[] = { "sendmail", "/usr/sbin/sendmail", "/usr/lib/sendmail" };
    const char *const arguments[] = { "sendmail", "-i", "--", address, NULL };
    struct spawn spawn = {
        .arguments = arguments, .input = mail, .output = output, .errors = output, .apart = POSIX_SPAWN_SETPGROUP
    };
    int failed = ENOENT;
    for (size_t i = 0; i < ARRAY_COUNT(programs) && (failed == ENOENT || failed == EACCES); i++) {
        spawn.program = programs[i];
        failed = spawn_start(&spawn, pid);
    }
    return failed;
}

/* false: it had to be killed. */
static bool await_end(pid_t pid, const sigset_t *child, int timeout_ms, int *status)
{
    const struct timespec timeout = { timeout_ms / 1000, timeout_ms % 1000 * 1000000L };
    while (waitpid(pid, status, WNOHANG) == 0) {
        if (sigtimedwait(child, NULL, &timeout) >= 0 || errno != EAGAIN)
            continue;
        if (kill(-pid, SIGKILL) == 0) /* one that has made itself root can't be killed */
            waitpid(pid, status, 0);
        return false;
    }
    return true;
}

static enum outcome judge_status(int status, int output)
{
    if (WIFEXITED(status) && WEXITSTATUS(status) == 0)
        return OUTCOME_DELIVERED;
    char said[REASON_BYTES_MAX / 2] = "";
    bool has_said = pread(output, said, sizeof said - 1, 0) > 0;
    printf("sendmail ended with %s %d%s%.*s\n", WIFEXITED(status) ? "code" : "signal",
           WIFEXITED(status) ? WEXITSTATUS(status) : WTERMSIG(status), has_said ? ": " : "", (int)strcspn(said, "\n"),
           said);
    return WIFEXITED(status) && WEXITSTATUS(status) == EX_NOUSER ? OUTCOME_REFUSED : OUTCOME_FAILED;
}

enum outcome sendmail_run(const char *address, const char *mail, int timeout_ms)
{
    sigset_t child;
    sigemptyset(&child);
    sigaddset(&child, SIGCHLD);
    sigprocmask(SIG_BLOCK, &child, NULL);
    AUTO_FD int input = memory_file_new(mail);
    AUTO_FD int output = input < 0 ? -1 : memory_file_new("");
    pid_t pid = 0;
    int status = 0, failed = output < 0 ? errno : start(address, input, output, &pid);
    if (failed == ENOENT)
        puts("the program sendmail was not found; install a package that provides it, such as msmtp-mta, exim4 or "
             "postfix");
    else if (failed)
        printf("can't run sendmail: %s\n", strerror(failed));
    else if (!await_end(pid, &child, timeout_ms, &status))
        printf("sendmail timed out after %g s\n", timeout_ms / 1000.0);
    else
        return judge_status(status, output);
    return OUTCOME_FAILED;
}
