/* service.c - one service of a node: its process, its restart policy, its output */
#include "plugins/providers/local/node/service.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>

#include "common/base/clock.h"
#include "common/base/text.h"
#include "plugins/providers/local/node/base.h"
#include "plugins/providers/local/node/process.h"
#include "plugins/providers/local/node/processes.h"

#define BACKOFF_MAX_MS 10000
#define UPTIME_GOOD_MS 10000

int32_t output_open(struct output *output, int directory, const char *name, const struct node_definition *definition,
                    struct problem *error)
{
    *output = (struct output){ .read_end = -1, .write_end = -1, .log = { .fd = -1 } };
    int ends[2];
    if (pipe2(ends, O_CLOEXEC))
        return problem_set_errno(error, errno, "can't create a pipe for the output of %s", name);
    output->read_end = ends[0];
    output->write_end = ends[1];
    fcntl(output->read_end, F_SETFL, O_NONBLOCK);
    log_file_open(&output->log, directory, SHORT_TEXT(128, "%s.log", name), definition->log_bytes_max,
                  definition->log_files, NULL);
    log_file_keep_times(&output->log);
    return MEMORIES_OK;
}

void output_drain(struct output *output, bool all)
{
    char bytes[16384];
    for (int round = 0; all || round < 4; round++) {
        ssize_t got = read(output->read_end, bytes, sizeof bytes);
        if (got <= 0)
            return;
        log_file_write(&output->log, bytes, (size_t)got);
    }
}

void output_close(struct output *output)
{
    cleanup_fd(&output->read_end);
    cleanup_fd(&output->write_end);
    log_file_close(&output->log);
}

int32_t service_init(struct service *service, const struct service_definition *definition, int log_directory,
                     const struct node_definition *node, struct problem *error)
{
    *service = (struct service){
        .definition = definition,
        .state = SERVICE_WAITING,
        .start_at_ms = INT64_MAX,
        .kill_at_ms = INT64_MAX,
        .backoff_ms = definition->restart_delay_ms,
    };
    return output_open(&service->output, log_directory, definition->name, node, error);
}

static bool restarts(const struct service *service, bool ended_well)
{
    enum restart_policy policy = service->definition->restart;
    return policy == RESTART_ALWAYS || (policy == RESTART_ON_FAILURE && !ended_well);
}

static void next_try(struct service *service, bool ended_well)
{
    if (!restarts(service, ended_well)) {
        service->state = ended_well ? SERVICE_EXITED : SERVICE_FAILED;
        return;
    }
    service->state = SERVICE_WAITING;
    service->start_at_ms = clock_monotonic_ms() + service->backoff_ms;
    if (service->backoff_ms < BACKOFF_MAX_MS)
        service->backoff_ms = service->backoff_ms * 2 < BACKOFF_MAX_MS ? service->backoff_ms * 2 : BACKOFF_MAX_MS;
}

int32_t service_start(struct service *service, const struct child_setup *setup, struct problem *error)
{
    const struct service_definition *definition = service->definition;
    service->restarts += service->started_before;
    service->started_before = true;
    service->pid = child_start(setup, definition->command, definition->environment,
                               definition->starts_as_root ? NULL : definition->user, service->output.write_end,
                               SHORT_TEXT(160, "service %s", definition->name), error);
    if (service->pid < 0) {
        service->pid = 0;
        snprintf(service->exit, sizeof service->exit, "can't execute %.120s: %.100s", definition->command[0],
                 error->cause);
        log_file_printf(&service->output.log, "%s: %s", error->message, error->cause);
        service->short_runs++;
        next_try(service, false);
        return error->code;
    }
    service->state = SERVICE_RUNNING;
    service->started_at_ms = clock_monotonic_ms();
    return MEMORIES_OK;
}

/* What it did before says nothing about its next runs. */
static void start_afresh(struct service *service)
{
    service->is_restarting = false;
    service->short_runs = 0;
    service->backoff_ms = service->definition->restart_delay_ms;
    service->state = SERVICE_WAITING;
    service->start_at_ms = clock_monotonic_ms();
}

/* The supervisor adopts orphans. As long as one of its children is in the group, no other group can have that id. */
static bool has_processes(const struct service *service)
{
    siginfo_t info;
    return !waitid(P_PGID, (id_t)service->pid, &info, WEXITED | WNOHANG | WNOWAIT);
}

static void signal_group(const struct service *service, int number)
{
    if (service->state == SERVICE_RUNNING && has_processes(service))
        kill(-service->pid, number);
}

void service_reap(struct service *service)
{
    waitpid(service->pid, &service->wait_status, 0);
    service->is_reaped = true;
    if (service->kill_at_ms != INT64_MAX)
        return;
    /* For a new version, the updater sends the stop signal to the group. */
    if (WIFSIGNALED(service->wait_status) && WTERMSIG(service->wait_status) == service->definition->stop_signal)
        service->kill_at_ms = clock_monotonic_ms() + service->definition->stop_timeout_ms;
    else
        signal_group(service, SIGKILL); /* so that the ports are free for a restart */
}

bool service_is_over(const struct service *service)
{
    return service->is_reaped && (service->kill_at_ms == INT64_MAX || !has_processes(service));
}

void service_ended(struct service *service, bool stopping)
{
    int status = service->wait_status;
    bool ended_well = WIFEXITED(status) && !WEXITSTATUS(status);
    snprintf(service->exit, sizeof service->exit, "%s", STATUS_TEXT(status));
    service->pid = 0;
    service->is_reaped = false;
    service->kill_at_ms = INT64_MAX;
    if (stopping) {
        service->state = SERVICE_EXITED;
        return;
    }
    if (service->is_restarting) {
        start_afresh(service);
        return;
    }
    service->short_runs++;
    if (clock_monotonic_ms() - service->started_at_ms >= UPTIME_GOOD_MS) {
        service->backoff_ms = service->definition->restart_delay_ms;
        service->short_runs = 0;
    }
    next_try(service, ended_well);
}

void service_stop(struct service *service)
{
    service->start_at_ms = INT64_MAX;
    if (service->state != SERVICE_RUNNING)
        return;
    service->kill_at_ms = clock_monotonic_ms() + service->definition->stop_timeout_ms;
    signal_group(service, service->definition->stop_signal);
    signal_group(service, SIGCONT); /* a halted process would not see it */
}

void service_restart(struct service *service)
{
    if (!service->started_before)
        return;
    service->is_restarting = service->state == SERVICE_RUNNING;
    if (service->is_restarting)
        service_stop(service);
    else
        start_afresh(service);
}

void service_kill(struct service *service)
{
    service->kill_at_ms = INT64_MAX;
    signal_group(service, SIGKILL);
}

const char *service_state_name(enum service_state state)
{
    static const char *const names[] = { "waiting", "running", "exited", "failed" };
    return names[state];
}

static bool is_halted(pid_t pid)
{
    siginfo_t info = { .si_pid = 0 };
    return (!waitid(P_PID, (id_t)pid, &info, WSTOPPED | WNOHANG | WNOWAIT) && info.si_pid) ||
           processes_have_halted(pid);
}

/* The process is still `receiver.py launch CONFIGURATION NAME` (docs/internals/shipping.md). With further words it runs
 * a stand-in, of which the topology judges. */
static bool is_launcher(pid_t pid)
{
    static const char mark[] = "/shipping/receiver.py\0launch";
    size_t bytes = 0, words = 0;
    AUTO_FREE char *command = process_read(pid, "cmdline", &bytes);
    const char *found = command ? memmem(command, bytes, mark, sizeof mark) : NULL;
    for (const char *at = found ? found + sizeof mark : NULL; at && at < command + bytes; at++)
        words += !*at;
    return words == 2;
}

const char *service_shown_state(const struct service *service)
{
    if (service->state != SERVICE_RUNNING)
        return service_state_name(service->state);
    return is_halted(service->pid) ? "halted" : is_launcher(service->pid) ? "launching" : "running";
}

int64_t service_up_ms(const struct service *service)
{
    return service->state == SERVICE_RUNNING ? clock_monotonic_ms() - service->started_at_ms : -1;
}

uint32_t service_short_runs(const struct service *service)
{
    return service_up_ms(service) >= UPTIME_GOOD_MS ? 0 : service->short_runs;
}
