/*
 * maker.c - makes one backup in a process of its own, see maker.h
 *
 * Its order is a JSON object on standard input, because the passphrase is a secret. It writes {"result"}, or {"code",
 * "why"}, to ANSWER_FD.
 */
#include "agent/backups/maker.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include <memories/backups.h>

#include "agent/backups/directory.h"
#include "agent/base/process.h"
#include "common/base/io.h"
#include "common/base/spawn.h"
#include "common/product/installation.h"

#define ANSWER_FD 3

/* In real time. */
#define LOOK_MS 50
#define PROBE_EVERY_MS 2000
/* From SIGTERM to SIGKILL, for starting what the backup has stopped; systemd gives the agent 90 s. */
#define FAREWELL_MS 60000
/* It is not waited for while its disk has been silent for so long. */
#define SILENCE_MS 10000

/* ---- The other process ---- */

struct work {
    const char *id;
    json_object *order;
    memories_context *context;
    memories_error *error;
    char *result;
    atomic_bool has_ended;
};

static void *back_up(void *argument)
{
    struct work *work = argument;
    struct memories_purpose purpose = MEMORIES_PURPOSE_INIT;
    purpose.program = AGENT_PROGRAM;
    purpose.reason = json_get_string(work->order, "reason");
    purpose.revision = (uint64_t)json_get_int(work->order, "revision", 0);
    struct memories_backup_options options = MEMORIES_BACKUP_OPTIONS_INIT;
    options.flags = MEMORIES_BACKUP_NAME_BY_CONTENT;
    options.passphrase = json_get_string(work->order, "passphrase");
    if (!memories_context_set_purpose(work->context, &purpose, &work->error))
        work->result =
            memories_backup(work->context, work->id, json_get_string(work->order, "path"), &options, &work->error);
    work->has_ended = true;
    return NULL;
}

/* The first thread stays off the disk, so SIGKILL ends it at once; by that the library knows that the lease is free. */
static bool work_until_told(struct work *work)
{
    sigset_t ending;
    sigemptyset(&ending);
    sigaddset(&ending, SIGTERM);
    pthread_sigmask(SIG_BLOCK, &ending, NULL);
    pthread_t thread;
    if (pthread_create(&thread, NULL, back_up, work) != 0)
        return false;
    for (bool is_told = false; !work->has_ended;) {
        is_told |= sigtimedwait(&ending, NULL, &(struct timespec){ .tv_nsec = LOOK_MS * 1000000 }) == SIGTERM;
        if (is_told) /* it counts only for a call that is under way */
            memories_cancel(work->context);
    }
    return pthread_join(thread, NULL) == 0;
}

static bool write_answer(const struct work *work)
{
    AUTO_FREE char *why = work->error ? text_of_error(work->error) : NULL;
    AUTO_JSON json_object *answer = json_build(JSON_TEXT("result", work->result), JSON_TEXT("why", why));
    int failed = !answer || json_set_int(answer, "code", memories_error_code(work->error));
    return !failed && json_object_to_fd(ANSWER_FD, answer, JSON_C_TO_STRING_PLAIN) == 0;
}

int maker_main(const char *id)
{
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    signal(SIGPIPE, SIG_IGN);
    AUTO_JSON json_object *order = fcntl(ANSWER_FD, F_SETFD, FD_CLOEXEC) ? NULL : json_object_from_fd(STDIN_FILENO);
    if (json_get_int(order, "parent", 0) != getppid() || ftruncate(STDIN_FILENO, 0) != 0) {
        log_line(LOG_ERR, NULL, MAKER_OPTION " is for the agent's internal use; create a backup with: memories backup");
        return EXIT_USAGE;
    }
    const struct settings settings = { .state_dir = json_get_string(order, "state_dir"),
                                       .plugin_path = json_get_string(order, "plugin_path"),
                                       .state_passphrase = json_get_string(order, "state_passphrase") };
    struct work work = { .id = id, .order = order };
    work.context = settings_new_context(&settings, &work.error);
    bool has_answered = (!work.context || work_until_told(&work)) && write_answer(&work);
    memories_free(work.result);
    memories_error_free(work.error);
    memories_context_free(work.context);
    return has_answered ? EXIT_SUCCESS : EXIT_FAILURE;
}

/* ---- The agent's side ---- */

static char *write_order(const struct visit *visit, const struct making *making)
{
    AUTO_JSON json_object *order =
        json_build(JSON_INT("parent", getpid()), JSON_TEXT("state_dir", visit->settings->state_dir),
                   JSON_TEXT("plugin_path", visit->settings->plugin_path),
                   JSON_TEXT("state_passphrase", visit->settings->state_passphrase), JSON_TEXT("reason", visit->reason),
                   JSON_INT("revision", json_get_int(visit->record, "revision", 0)), JSON_TEXT("path", making->path),
                   JSON_TEXT("passphrase", making->passphrase));
    const char *text = order ? json_object_to_json_string(order) : NULL; /* a path need not be UTF-8 */
    return text ? strdup(text) : NULL;
}

/* Returns 0 or an errno. */
static int start(const struct visit *visit, const struct making *making, int answer, pid_t *pid)
{
    AUTO_FREE char *program = text_format("%s/memories-agent", installed_helpers().path);
    AUTO_FREE char *order = write_order(visit, making);
    if (!program || !order)
        return ENOMEM;
    AUTO_FD int input = memory_file_new(order);
    if (input < 0)
        return errno;
    const struct spawn spawn = { .program = program,
                                 .arguments = (const char *const[]){ "memories-agent", MAKER_OPTION, visit->id, NULL },
                                 .input = input,
                                 .output = STDERR_FILENO,
                                 .errors = STDERR_FILENO,
                                 .held = answer,
                                 .apart = POSIX_SPAWN_SETSID };
    return spawn_start(&spawn, pid);
}

struct maker {
    pid_t pid;
    int status; /* of waitpid */
    const char *directory;
    int64_t probed_ms, answered_ms;
    enum disk_answer disk;
};

static bool has_ended(struct maker *maker)
{
    poll(NULL, 0, LOOK_MS);
    if (waitpid(maker->pid, &maker->status, WNOHANG) != 0)
        return true;
    if (clock_monotonic_ms() - maker->probed_ms >= PROBE_EVERY_MS) {
        maker->disk = stall_probe(maker->directory);
        maker->probed_ms = clock_monotonic_ms();
        if (maker->disk == DISK_ANSWERS)
            maker->answered_ms = maker->probed_ms;
    }
    return false;
}

/* Returns whether its disk has kept it from ending. */
static bool break_off(struct maker *maker)
{
    kill(maker->pid, SIGTERM);
    for (int64_t until_ms = clock_monotonic_ms() + FAREWELL_MS; !has_ended(maker);) {
        bool is_stalled = maker->disk != DISK_ANSWERS && clock_monotonic_ms() - maker->answered_ms >= SILENCE_MS;
        if (is_stalled || clock_monotonic_ms() >= until_ms) {
            process_kill(maker->pid);
            return is_stalled;
        }
    }
    return maker->disk == DISK_STALLED;
}

/* Returns MAKING_FAILED if it has ended by itself: its answer may say better. */
static enum making_end attend(struct maker *maker, int64_t limit_ms, const atomic_bool *is_ending)
{
    for (int64_t until_ms = clock_monotonic_ms() + limit_ms; !has_ended(maker);) {
        if (maker->disk != DISK_STALLED && !*is_ending && clock_monotonic_ms() < until_ms)
            continue;
        enum making_end end = maker->disk == DISK_STALLED ? MAKING_STALLED
                              : *is_ending                ? MAKING_CALLED_OFF
                                                          : MAKING_LATE;
        return break_off(maker) ? MAKING_STALLED : end;
    }
    return MAKING_FAILED;
}

static char *explain(const struct visit *visit, const struct making *making, json_object *answer, int status)
{
    if (making->end == MAKING_STALLED)
        return text_format("the disk of %s has stopped responding (check the disk or its file server)",
                           making->directory);
    if (making->end == MAKING_LATE)
        return text_format("the backup timed out after %s, and the time limit is doubled for the next attempt (to see "
                           "where the backup hangs, run: memories backup %s FILE)",
                           clock_duration_text(making->limit_ms).text, visit->id);
    if (json_get_string(answer, "why"))
        return strdup(json_get_string(answer, "why"));
    if (making->end == MAKING_CALLED_OFF)
        return strdup(*visit->why_ending);
    return WIFSIGNALED(status) ? text_format("the backup process was terminated by signal %d", WTERMSIG(status))
                               : text_format("the backup process exited with code %d", WEXITSTATUS(status));
}

void maker_run(const struct visit *visit, struct making *making)
{
    int64_t now_ms = clock_monotonic_ms();
    struct maker maker = { .directory = making->directory, .probed_ms = now_ms, .answered_ms = now_ms };
    AUTO_FD int answer_fd = memory_file_new("");
    int failed = answer_fd < 0 ? errno : start(visit, making, answer_fd, &maker.pid);
    if (failed) {
        making->end = MAKING_FAILED;
        making->why = text_format("can't run memories-agent in %s: %s", installed_helpers().path, strerror(failed));
        return;
    }
    visit_expect(visit, making->limit_ms);
    making->end = attend(&maker, making->limit_ms, visit->is_ending);
    AUTO_JSON json_object *answer = lseek(answer_fd, 0, SEEK_SET) == 0 ? json_object_from_fd(answer_fd) : NULL;
    const char *result = json_get_string(answer, "result");
    int64_t code = json_get_int(answer, "code", 0);
    if (result && (making->result = json_tokener_parse(result))) {
        making->end = MAKING_DONE;
        return;
    }
    if (making->end == MAKING_FAILED && (code == MEMORIES_BUSY || code == MEMORIES_CANCELLED))
        making->end = MAKING_CALLED_OFF;
    making->why = explain(visit, making, answer, maker.status);
}

void making_clear(struct making *making)
{
    json_object_put(making->result);
    free(making->why);
}
