/* child.c - runs other programs, see child.h */
#include "common/base/child.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/pidfd.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/encoding.h"
#include "common/base/io.h"
#include "common/base/json.h"
#include "common/base/spawn.h"
#include "common/base/text.h"

#define CHUNK_BYTES (1u << 15)
#define LOOK_MS 50      /* between two looks at the time limits and at `cancel` */
#define BLIND_LOOK_MS 2 /* between two looks for the exit of a program without a pidfd */

/* The descriptors of a program: the pipes from its standard output and standard error, and its pidfd. */
enum { OUTPUT, MESSAGES, EXIT, WATCHED };
#define DESCRIPTORS_EACH (WATCHED + 2) /* with its lifeline */

struct run {
    const struct child *child;
    struct child_result *result;
    pid_t pid;
    int64_t began_ms;
    int fds[WATCHED]; /* -1: there is none, or it has told all */
    /* If nobody reads the output, this stands in for both pipes: the program can finish if this process is killed. */
    int file;
    int lifeline[2]; /* see tie_to_process; or -1 */
    size_t words_bytes;
    bool has_lost_words, is_unwanted;
};

static atomic_size_t running_in_process;

/* Has the kernel kill the program's group if this process dies, for example of Ctrl-C, because nobody would enforce the
 * time limit then. Only this process holds the pipe: whichever end is closed first, the other one signals its owner
 * (O_ASYNC in fcntl(2)). PR_SET_PDEATHSIG would need a fork, and would miss the program's children. */
static void tie_to_process(const struct run *run)
{
    for (int i = 0; i < 2 && run->lifeline[i] >= 0; i++)
        if (!fcntl(run->lifeline[i], F_SETOWN, -run->pid) && !fcntl(run->lifeline[i], F_SETSIG, SIGKILL))
            fcntl(run->lifeline[i], F_SETFL, O_ASYNC);
}

static void untie(struct run *run)
{
    for (int i = 0; i < 2 && run->lifeline[i] >= 0; i++)
        fcntl(run->lifeline[i], F_SETFL, 0);
    cleanup_fd(&run->lifeline[0]);
    cleanup_fd(&run->lifeline[1]);
}

static void run_close(struct run *run)
{
    for (int i = 0; i < WATCHED; i++)
        cleanup_fd(&run->fds[i]);
    cleanup_fd(&run->file);
    untie(run);
}

/* ---- Starting ---- */

static int open_pipe(int *read_end, int *write_end)
{
    int ends[2];
    if (pipe2(ends, O_CLOEXEC))
        return -1;
    *read_end = ends[0];
    *write_end = ends[1];
    return 0;
}

/* 0, or an errno value. The input is a file in memory, so nobody waits for a program that does not read it. */
static int start(struct run *run)
{
    const struct child *child = run->child;
    bool is_read = child->on_output || child->output;
    AUTO_FD int given = child->given ? memory_file_new("") : -1;
    AUTO_FD int output = -1;
    AUTO_FD int messages = -1;
    if (child->given && (given < 0 || write_all(given, child->given, child->given_bytes) || lseek(given, 0, SEEK_SET)))
        return errno;
    if (is_read ? open_pipe(&run->fds[OUTPUT], &output) || open_pipe(&run->fds[MESSAGES], &messages)
                : (run->file = memory_file_new("")) < 0)
        return errno;
    if (child->is_unattended && pipe2(run->lifeline, O_CLOEXEC))
        return errno;
    struct spawn_environment own;
    const struct spawn spawn = {
        .program = child->arguments[0],
        .arguments = child->arguments,
        .environment = child->has_own_environment ? spawn_own_environment(&own) : child->environment,
        .input = child->given ? given : child->input,
        .output = is_read ? output : run->file,
        .errors = is_read ? (child->joins_errors ? output : messages) : run->file,
        .held = child->held,
        .apart = child->is_unattended ? POSIX_SPAWN_SETSID : POSIX_SPAWN_SETPGROUP,
    };
    return spawn_start(&spawn, &run->pid);
}

/* Why the program may not run any longer; CHILD_WELL if it may. */
static enum child_end objection(const struct run *run)
{
    const struct child *child = run->child;
    int64_t now_ms = clock_monotonic_ms();
    if (run->is_unwanted || (child->cancel && atomic_load(child->cancel)))
        return CHILD_STOPPED;
    bool is_late = (child->deadline_ms && now_ms >= child->deadline_ms) ||
                   (run->pid && child->timeout_ms && now_ms - run->began_ms >= child->timeout_ms);
    return is_late ? CHILD_LATE : CHILD_WELL;
}

/* Whether the program runs now. If not, the result says why. */
static bool begin(struct run *run, const struct child *child, struct child_result *result)
{
    *run = (struct run){
        child, result, .began_ms = clock_monotonic_ms(), .fds = { -1, -1, -1 }, .file = -1, .lifeline = { -1, -1 }
    };
    *result = (struct child_result){ .end = child->arguments ? objection(run) : CHILD_FAILED, .code = -1 };
    if (result->end != CHILD_WELL)
        return false;
    result->start_error = start(run);
    if (result->start_error) {
        result->end = CHILD_FAILED;
        run_close(run);
        return false;
    }
    tie_to_process(run);
    result->has_started = true;
    run->fds[EXIT] = pidfd_open(run->pid, 0);
    atomic_fetch_add(&running_in_process, 1);
    return true;
}

/* The programs of all threads together take at most half of the descriptors. */
static bool has_room(size_t running)
{
    struct rlimit files;
    return running < CHILDREN_AT_ONCE && (getrlimit(RLIMIT_NOFILE, &files) ||
                                          atomic_load(&running_in_process) < files.rlim_cur / 2 / DESCRIPTORS_EACH);
}

static bool is_shortage(int number)
{
    return number == EMFILE || number == ENFILE || number == EAGAIN;
}

/* ---- Reading ---- */

static void keep_words(struct run *run, const char *bytes, size_t count)
{
    char *words = run->result->words;
    size_t added = count < CHILD_WORDS_BYTES ? count : CHILD_WORDS_BYTES;
    size_t kept = run->words_bytes + added > CHILD_WORDS_BYTES ? CHILD_WORDS_BYTES - added : run->words_bytes;
    run->has_lost_words |= run->words_bytes + count > CHILD_WORDS_BYTES;
    memmove(words, words + run->words_bytes - kept, kept);
    memcpy(words + kept, bytes + count - added, added);
    run->words_bytes = kept + added;
}

/* Whether more output is wanted. */
static bool hand_over(const struct child *child, size_t which, const char *bytes, size_t count)
{
    if (which == MESSAGES)
        return !child->on_messages || !child->on_messages(bytes, count, child->user_data);
    if (!child->output)
        return !child->on_output(bytes, count, child->user_data);
    size_t room = child->output_bytes_max - child->output->length;
    buffer_add_bytes(child->output, bytes, count < room ? count : room);
    return count <= room && !child->output->failed;
}

/* Takes what a pipe holds now and no more, because its writer may never stop. Returns whether it held anything. */
static bool take(struct run *run, size_t which)
{
    char chunk[CHUNK_BYTES];
    int held = 0;
    if (run->fds[which] < 0 || ioctl(run->fds[which], FIONREAD, &held))
        return false;
    for (ssize_t left = held, got; left > 0 && (got = read(run->fds[which], chunk, sizeof chunk)) > 0; left -= got) {
        if (which == MESSAGES)
            keep_words(run, chunk, (size_t)got);
        if (!run->is_unwanted)
            run->is_unwanted = !hand_over(run->child, which, chunk, (size_t)got);
    }
    return held > 0;
}

static void take_file(struct run *run)
{
    char tail[CHILD_WORDS_BYTES + 1];
    struct stat info;
    off_t at = !fstat(run->file, &info) && info.st_size > (off_t)sizeof tail ? info.st_size - (off_t)sizeof tail : 0;
    ssize_t got = pread(run->file, tail, sizeof tail, at);
    keep_words(run, tail, got > 0 ? (size_t)got : 0);
}

static bool awaits_exit(const struct run *run)
{
    return run->child->is_unattended || run->fds[OUTPUT] < 0;
}

/* Waits until a program has written or exited, or it is time for a look. */
static void listen_to(struct run *runs, size_t count)
{
    struct pollfd ready[CHILDREN_AT_ONCE * WATCHED];
    int wait_ms = LOOK_MS;
    for (size_t i = 0; i < count; i++) {
        for (size_t k = 0; k < WATCHED; k++)
            ready[i * WATCHED + k] = (struct pollfd){ .fd = runs[i].fds[k], .events = POLLIN };
        if (runs[i].fds[EXIT] < 0 && awaits_exit(&runs[i]))
            wait_ms = BLIND_LOOK_MS;
    }
    if (poll(ready, count * WATCHED, wait_ms) <= 0)
        return;
    for (size_t i = 0; i < count; i++)
        for (size_t k = 0; k < WATCHED; k++)
            if (ready[i * WATCHED + k].revents && (k == EXIT || !take(&runs[i], k)))
                cleanup_fd(&runs[i].fds[k]);
}

/* ---- Ending ---- */

/* The program is not reaped yet, so its group can still be killed. */
static bool has_exited(const struct run *run)
{
    siginfo_t info = { 0 };
    return waitid(P_PID, (id_t)run->pid, &info, WEXITED | WNOHANG | WNOWAIT) || info.si_pid;
}

/* If this process ignores SIGCHLD, the status is unknown and counts as a failure. */
static void reap(struct run *run)
{
    struct child_result *result = run->result;
    int status = -1;
    TEMP_FAILURE_RETRY(waitpid(run->pid, &status, 0));
    result->code = WIFEXITED(status) ? WEXITSTATUS(status) : -1;
    result->signal = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
    if (result->end == CHILD_WELL && result->code)
        result->end = CHILD_FAILED;
    if (WIFSIGNALED(status))
        snprintf(result->how, sizeof result->how, "signal %d", WTERMSIG(status));
    else
        snprintf(result->how, sizeof result->how, "exit %d", WEXITSTATUS(status));
    if (run->file >= 0)
        take_file(run);
    take(run, MESSAGES);
    encoding_use_lf(result->words, strlen(result->words)); /* ssh ends its own lines with CR LF */
    /* If the text begins in the middle of a line, that is dropped. */
    char *whole = run->has_lost_words ? strchr(result->words, '\n') : NULL;
    if (whole && whole[1])
        memmove(result->words, whole + 1, strlen(whole));
    if (status == -1 && !*result->words)
        snprintf(result->words, sizeof result->words,
                 "the child process's exit status is unknown, because the parent process ignores SIGCHLD");
}

/* Whether the program is over. It is ended if it is late or not wanted any more. */
static bool finish(struct run *run)
{
    if (run->child->on_look)
        run->child->on_look(run->child->user_data);
    bool is_over = run->fds[EXIT] < 0 && awaits_exit(run) && has_exited(run);
    if (is_over)
        take(run, OUTPUT);
    enum child_end end = objection(run);
    run->result->end = is_over && end == CHILD_LATE ? CHILD_WELL : end;
    if (run->result->end != CHILD_WELL)
        kill(-run->pid, SIGKILL);
    else if (!is_over)
        return false;
    reap(run);
    run_close(run);
    atomic_fetch_sub(&running_in_process, 1);
    return true;
}

void child_run_all(const struct child *children, size_t count, struct child_result *results)
{
    struct run runs[CHILDREN_AT_ONCE];
    for (size_t next = 0, running = 0; next < count || running;) {
        for (; next < count && (!running || has_room(running)); next++) {
            if (begin(&runs[running], &children[next], &results[next]))
                running++;
            else if (running && is_shortage(results[next].start_error))
                break; /* it is tried again, when others may have ended */
        }
        if (running)
            listen_to(runs, running);
        for (size_t i = running; i-- > 0;)
            if (finish(&runs[i]))
                runs[i] = runs[--running];
    }
}

int child_run(const struct child *child, struct child_result *result)
{
    child_run_all(child, 1, result);
    return result->start_error;
}

const char **child_arguments(json_object *words)
{
    const char **arguments = calloc(json_count(words) + 1, sizeof *arguments);
    for (size_t i = 0; arguments && i < json_count(words); i++)
        arguments[i] = json_string_at(words, i);
    return arguments;
}

bool child_is_found(const char *program)
{
    if (strchr(program, '/'))
        return !access(program, X_OK);
    const char *path = secure_getenv("PATH");
    for (const char *at = path ? path : ""; *at; at += strspn(at, ":")) {
        size_t length = strcspn(at, ":");
        AUTO_FREE char *file = text_format("%.*s/%s", (int)length, at, program);
        if (file && !access(file, X_OK))
            return true;
        at += length;
    }
    return !path; /* without PATH the system searches some directories of its own */
}

const char *child_first_line(struct child_result *result)
{
    result->words[strcspn(result->words, "\n")] = '\0';
    return result->words;
}
