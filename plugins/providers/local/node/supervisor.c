/* supervisor.c - the life of a node from its first service's start to its last process' end */
#include "plugins/providers/local/node/supervisor.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <sys/signalfd.h>
#include <sys/wait.h>

#include "common/base/array.h"
#include "common/base/clock.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/providers/local/node/base.h"
#include "plugins/providers/local/node/commands.h"
#include "plugins/providers/local/node/control.h"
#include "plugins/providers/local/node/firewall_watch.h"
#include "plugins/providers/local/node/log_file.h"
#include "plugins/providers/local/node/monitoring.h"
#include "plugins/providers/local/node/processes.h"
#include "plugins/providers/local/node/record.h"
#include "plugins/providers/local/node/service.h"

#define KILL_COUNT_INTERVAL_MS 3000
#define COMMAND_STOP_MS 2000
#define OWN_LOG_BYTES_MAX (1 << 20)
#define EXPIRE_EVERY_MS 3600000

enum commands_state {
    COMMANDS_NONE,
    COMMANDS_RUNNING,
    COMMANDS_DONE,
    COMMANDS_FAILED,
};

/* The commands that have not run yet (commands.c) run before the services. */
struct commands {
    enum commands_state state;
    size_t next;        /* index of the running one */
    pid_t pid;          /* of the running one, or 0 */
    int64_t kill_at_ms; /* when asked to stop; else INT64_MAX */
    struct output output;
    char error[512];
};

struct supervisor {
    struct supervisor_setup setup;
    const struct node_definition *definition;
    int log_directory;
    int signals;
    int firewall_watch;
    bool lacks_firewall;
    struct child_setup children;
    struct log_file log;
    struct control control;
    struct metrics metrics;
    struct monitoring monitoring;
    int64_t expire_at_ms; /* when old logs are looked for again */
    int64_t memory_kills; /* of the kernel, as far as they are accounted for, or have expired */
    int64_t counted_kills, count_kills_at_ms;
    struct commands commands;
    struct service *services;
    size_t service_count;
    struct pollfd *polled;
    bool stopping;
};

/* --- commands --------------------------------------------------------------------------------------------------- */

static void begin_services(struct supervisor *supervisor)
{
    struct problem error;
    if (accounts_give_files(supervisor->setup.accounts, &error))
        log_file_printf(&supervisor->log, "%s: %s", error.message, error.cause);
    int64_t now = clock_monotonic_ms();
    for (size_t i = 0; i < supervisor->service_count; i++)
        supervisor->services[i].start_at_ms = now + supervisor->services[i].definition->start_delay_ms;
}

/* Logs only the program's name, because the arguments may be secrets. */
static void fail_commands(struct supervisor *supervisor, const char *why)
{
    struct commands *commands = &supervisor->commands;
    const char *program = supervisor->definition->commands[commands->next][0];
    snprintf(commands->error, sizeof commands->error, "commands[%zu] (%.200s): %s", commands->next, program, why);
    commands->state = COMMANDS_FAILED;
    log_file_printf(&supervisor->log, "a setup command failed, so the node's services are not started: %s",
                    commands->error);
}

static void run_next_command(struct supervisor *supervisor)
{
    struct commands *commands = &supervisor->commands;
    if (commands->next == supervisor->definition->command_count) {
        commands->state = COMMANDS_DONE;
        if (commands_note_set_up(supervisor->setup.directory))
            log_file_printf(&supervisor->log, "can't create " NODE_SET_UP_MARK ": %s", strerror(errno));
        begin_services(supervisor);
        return;
    }
    /* The command may undo what former ones in its place have done, also if it fails. */
    if (commands_note_done(supervisor->setup.directory, supervisor->definition->command_list, commands->next))
        log_file_printf(&supervisor->log, "can't write " NODE_COMMANDS_FILE ": %s", strerror(errno));
    struct problem error;
    char *const *command = supervisor->definition->commands[commands->next];
    char home[] = "HOME=" ACCOUNTS_ROOT_HOME;
    char *const variables[] = { supervisor->definition->has_users ? home : NULL, NULL };
    commands->pid =
        child_start(&supervisor->children, command, variables, NULL, commands->output.write_end, "command", &error);
    if (commands->pid > 0)
        return;
    commands->pid = 0;
    log_file_printf(&commands->output.log, "%s: %s", error.message, error.cause);
    fail_commands(supervisor, error.cause);
}

static void command_ended(struct supervisor *supervisor, int status)
{
    struct commands *commands = &supervisor->commands;
    commands->pid = 0;
    commands->kill_at_ms = INT64_MAX;
    output_drain(&commands->output, true); /* so that its last words are in the log when its end is known */
    if (!WIFEXITED(status) || WEXITSTATUS(status)) {
        fail_commands(supervisor, STATUS_TEXT(status));
        return;
    }
    if (commands_note_success(supervisor->setup.directory, supervisor->definition->command_list, ++commands->next))
        log_file_printf(&supervisor->log, "can't write " NODE_COMMANDS_FILE ", so the command will run again: %s",
                        strerror(errno));
    if (!supervisor->stopping)
        run_next_command(supervisor);
}

/* --- processes -------------------------------------------------------------------------------------------------- */

static struct service *service_of(struct supervisor *supervisor, pid_t pid)
{
    for (size_t i = 0; i < supervisor->service_count; i++)
        if (supervisor->services[i].pid == pid)
            return &supervisor->services[i];
    return NULL;
}

static bool is_still_needed(const struct supervisor *supervisor, const struct service *service)
{
    array_each(supervisor->services, supervisor->service_count, other)
        if (other->state == SERVICE_RUNNING && other->definition->stops_before == service->definition)
            return true;
    return false;
}

/* For the node's stop, and again whenever a service has ended. Each gets its stop signal once. */
static void stop_services(struct supervisor *supervisor)
{
    array_each(supervisor->services, supervisor->service_count, service) {
        bool is_ending = service->state == SERVICE_RUNNING && service->kill_at_ms != INT64_MAX;
        if (!is_ending && !is_still_needed(supervisor, service))
            service_stop(service);
    }
}

/* The kernel counts its kills, but does not name them. A shell reports its child's signal 9 as 137. */
static void note_memory_kill(struct supervisor *supervisor, struct service *service)
{
    int64_t kills = metrics_memory_kills(&supervisor->metrics);
    bool is_killed = !strcmp(service->exit, "signal 9") || !strcmp(service->exit, "exit 137");
    if (kills <= supervisor->memory_kills || !is_killed)
        return;

    supervisor->memory_kills++;
    service->memory_kill_ms = clock_now_ms();
    log_file_printf(&supervisor->log, "the kernel has killed service %s for lack of memory", service->definition->name);
}

/* A kill that no service's end has followed for a whole interval was that of another process, such as a job. The
 * interval begins when the killed process has ended, which takes long on a machine that is short of memory. */
static void expire_memory_kills(struct supervisor *supervisor)
{
    supervisor->memory_kills = MAX(supervisor->memory_kills, supervisor->counted_kills);
    int64_t kills = metrics_memory_kills(&supervisor->metrics);
    if (kills > supervisor->memory_kills && !processes_are_dying())
        supervisor->counted_kills = kills;

    bool has_counter = supervisor->metrics.meters->memory >= 0;
    supervisor->count_kills_at_ms = has_counter ? clock_monotonic_ms() + KILL_COUNT_INTERVAL_MS : INT64_MAX;
}

static void end_if_over(struct supervisor *supervisor, struct service *service)
{
    if (!service_is_over(service))
        return;
    output_drain(&service->output, false); /* so that its last words are in the log when its end is known */
    service_ended(service, supervisor->stopping);
    note_memory_kill(supervisor, service);
    log_file_printf(&supervisor->log, "service %s ended: %s; its state is now %s", service->definition->name,
                    service->exit, service_state_name(service->state));
    if (supervisor->stopping)
        stop_services(supervisor);
}

static void reap_one(struct supervisor *supervisor, pid_t pid)
{
    struct service *service = service_of(supervisor, pid);
    int status;
    if (pid == supervisor->commands.pid) {
        kill(-pid, SIGKILL); /* before the wait, because until then no other group can have the id */
        if (waitpid(pid, &status, 0) == pid)
            command_ended(supervisor, status);
    } else if (service) {
        service_reap(service);
    } else {
        waitpid(pid, NULL, 0); /* an adopted orphan */
    }
}

static void reap(struct supervisor *supervisor)
{
    for (;;) {
        siginfo_t info = { .si_pid = 0 };
        if (waitid(P_ALL, 0, &info, WEXITED | WNOHANG | WNOWAIT) || !info.si_pid)
            return;
        reap_one(supervisor, info.si_pid);
        for (size_t i = 0; i < supervisor->service_count; i++)
            end_if_over(supervisor, &supervisor->services[i]);
    }
}

/* Kills all remaining processes of the node. Their children then become children of the supervisor, and are killed,
 * too, until there are none. */
static void kill_the_rest(void)
{
    struct process_list list = { NULL, 0, 0 };
    while (!processes_list_children(&list) && list.count) {
        for (size_t i = 0; i < list.count; i++)
            kill(list.pids[i], SIGKILL);
        waitpid(-1, NULL, 0);
    }
    processes_free(&list);
}

/* --- services --------------------------------------------------------------------------------------------------- */

static int32_t start_service(struct supervisor *supervisor, struct service *service, struct problem *error)
{
    int32_t failed = service_start(service, &supervisor->children, error);
    if (failed)
        log_file_printf(&supervisor->log, "%s: %s", error->message, error->cause);
    else
        log_file_printf(&supervisor->log, "service %s runs as process %d", service->definition->name, service->pid);
    return failed;
}

/* All programs must exist before the first one is started, because an error is clearer then. */
static int32_t check_programs(struct supervisor *supervisor, struct problem *error)
{
    for (size_t i = 0; i < supervisor->service_count; i++) {
        const struct service_definition *service = supervisor->services[i].definition;
        const char *what = SHORT_TEXT(160, "service %s", service->name);
        AUTO_FREE char *search_path = node_search_path();
        AUTO_FREE char *program = child_find_program(search_path, service->command[0], what, error);
        if (!program)
            return error->code;
    }
    return MEMORIES_OK;
}

static int32_t start_first_services(struct supervisor *supervisor, struct problem *error)
{
    int32_t failed = check_programs(supervisor, error);
    if (failed)
        return failed;
    begin_services(supervisor);
    array_each_while(supervisor->services, supervisor->service_count, service, !failed)
        if (!service->definition->start_delay_ms)
            failed = start_service(supervisor, service, error);
    return failed;
}

/* --- time ------------------------------------------------------------------------------------------------------- */

static void measure(struct supervisor *supervisor)
{
    struct monitoring *monitoring = &supervisor->monitoring;
    monitoring_refresh(monitoring, supervisor->setup.directory, &supervisor->log);
    if (monitoring->is_off)
        metrics_skip(&supervisor->metrics);
    else if (metrics_sample(&supervisor->metrics))
        monitoring_judge(monitoring, &supervisor->metrics.last, &supervisor->log);
    int64_t now = clock_monotonic_ms(), keep_ms = supervisor->monitoring.log_keep_ms;
    if (!keep_ms || now < supervisor->expire_at_ms)
        return;
    supervisor->expire_at_ms = now + EXPIRE_EVERY_MS;
    log_expire(supervisor->setup.directory, "log", keep_ms, clock_now_ms());
}

static void run_timers(struct supervisor *supervisor)
{
    int64_t now = clock_monotonic_ms();
    struct commands *commands = &supervisor->commands;
    if (commands->pid && commands->kill_at_ms <= now) {
        commands->kill_at_ms = INT64_MAX;
        kill(-commands->pid, SIGKILL);
    }
    array_each(supervisor->services, supervisor->service_count, service) {
        struct problem error;
        if (service->kill_at_ms <= now)
            service_kill(service);
        end_if_over(supervisor, service);
        if (!supervisor->stopping && service->state == SERVICE_WAITING && service->start_at_ms <= now)
            start_service(supervisor, service, &error);
    }
    if (supervisor->count_kills_at_ms <= now)
        expire_memory_kills(supervisor);
    if (supervisor->metrics.next_ms <= now)
        measure(supervisor);
}

/* The time until the next action, for poll. */
static int time_left(const struct supervisor *supervisor)
{
    int64_t next = MIN(supervisor->metrics.next_ms, supervisor->commands.kill_at_ms);
    next = MIN(next, supervisor->count_kills_at_ms);
    array_each(supervisor->services, supervisor->service_count, service) {
        next = MIN(next, service->kill_at_ms);
        if (!supervisor->stopping && service->state == SERVICE_WAITING && service->start_at_ms < next)
            next = service->start_at_ms;
    }
    if (next == INT64_MAX)
        return -1;
    int64_t left = next - clock_monotonic_ms();
    return left < 0 ? 0 : left > INT_MAX ? INT_MAX : (int)left;
}

/* --- control ---------------------------------------------------------------------------------------------------- */

static void begin_stop(struct supervisor *supervisor)
{
    if (supervisor->stopping)
        return;
    supervisor->stopping = true;
    node_lock_take(supervisor->setup.lock, NODE_LOCK_STOPPING);
    log_file_printf(&supervisor->log, "stopping");
    if (!supervisor->monitoring.is_off)
        metrics_finish(&supervisor->metrics);
    struct commands *commands = &supervisor->commands;
    if (commands->pid) {
        commands->kill_at_ms = clock_monotonic_ms() + COMMAND_STOP_MS;
        kill(-commands->pid, SIGTERM);
    }
    stop_services(supervisor);
}

static int add_service_status(json_object *services, const struct service *service)
{
    json_object *status = json_add_new_object(services);
    int failed = json_set_string(status, "name", service->definition->name);
    failed |= json_set_string(status, "state", service_shown_state(service));
    failed |= service->pid ? json_set_int(status, "pid", service->pid) : json_set(status, "pid", NULL);
    failed |= json_set_int(status, "restarts", service->restarts);
    failed |= json_set_int(status, "short_runs", service_short_runs(service));
    failed |= service->pid ? json_set_int(status, "up_ms", service_up_ms(service)) : json_set(status, "up_ms", NULL);
    if (service->started_at_ms)
        failed |= json_set_int(status, "started_ms", clock_now_ms() - (clock_monotonic_ms() - service->started_at_ms));
    if (service->memory_kill_ms)
        failed |= json_set_int(status, "memory_kill_ms", service->memory_kill_ms);
    return failed | json_set_string(status, "exit", text_or_null(service->exit));
}

/* NULL when memory is short. */
static char *status_text(const struct supervisor *supervisor)
{
    static const char *const commands_names[] = { "none", "running", "done", "failed" };
    const struct node_definition *definition = supervisor->definition;
    AUTO_JSON json_object *status = json_build(
        JSON_INT("version", 1), JSON_TEXT("deployment", definition->deployment), JSON_TEXT("key", definition->key),
        JSON_TEXT("name", definition->name), JSON_TEXT("token", definition->token),
        JSON_INT("generation", definition->generation),
        JSON_TEXT("isolation", definition->machine_root ? "machine"
                               : definition->namespaces ? "namespace"
                                                        : "process"),
        JSON_INT("pid", supervisor->setup.host_pid), JSON_INT("started_at_ms", supervisor->setup.run_ms),
        JSON_BOOL("stopping", supervisor->stopping), JSON_TEXT("commands", commands_names[supervisor->commands.state]));
    int failed = json_set_string(status, "commands_error", text_or_null(supervisor->commands.error));
    if (supervisor->lacks_firewall)
        failed |= json_set_bool(status, "lacks_firewall", true);
    json_object *services = json_set_new_array(status, "services");
    for (size_t i = 0; i < supervisor->service_count; i++)
        failed |= add_service_status(services, &supervisor->services[i]);
    failed |= !services;
    failed |= json_fill(status, JSON_NEW("alerts", monitoring_describe(&supervisor->monitoring)),
                        JSON_REF("notes", supervisor->setup.notes));
    const char *text = failed ? NULL : json_object_to_json_string_ext(status, NODE_JSON_FLAGS);
    return text ? strdup(text) : NULL;
}

/* The answer tells how often the service has been started again before: its status counts on from there. */
static char *restart(struct supervisor *supervisor, const char *name)
{
    array_each_while(supervisor->services, supervisor->service_count, service, name && !supervisor->stopping) {
        if (strcmp(service->definition->name, name) != 0)
            continue;
        if (!service->started_before)
            return strdup("{\"restarts\": null}");
        char *text = text_format("{\"restarts\": %u, \"stop_timeout_ms\": %u}", service->restarts,
                                 service->definition->stop_timeout_ms);
        if (!text)
            return NULL;
        log_file_printf(&supervisor->log, "restarting service %s", name);
        service_restart(service);
        return text;
    }
    return strdup(supervisor->stopping ? "{\"error\": \"the node is stopping\"}"
                                       : "{\"error\": \"the node has no such service\"}");
}

static char *answer(void *context, json_object *request)
{
    struct supervisor *supervisor = context;
    const char *given = json_get_string(request, "command"), *command = given ? given : "";
    if (!strcmp(command, "status"))
        return status_text(supervisor);
    if (!strcmp(command, "restart"))
        return restart(supervisor, json_get_string(request, "service"));
    if (strcmp(command, "stop"))
        return strdup("{\"error\": \"the commands are status, restart and stop\"}");
    begin_stop(supervisor);
    return strdup("{\"stopping\": true}");
}

/* --- the loop --------------------------------------------------------------------------------------------------- */

static void read_signals(struct supervisor *supervisor)
{
    struct signalfd_siginfo signal_info;
    while (read(supervisor->signals, &signal_info, sizeof signal_info) == (ssize_t)sizeof signal_info)
        if (signal_info.ssi_signo != SIGCHLD)
            begin_stop(supervisor);
    reap(supervisor);
}

static bool has_ended(const struct supervisor *supervisor)
{
    if (supervisor->commands.pid)
        return false;
    for (size_t i = 0; i < supervisor->service_count; i++)
        if (supervisor->services[i].state == SERVICE_RUNNING)
            return false;
    /* Without running services, the supervisor ends when it is stopping, or when the machine has switched itself
     * off. */
    return supervisor->stopping || supervisor->definition->machine_root;
}

/* Waits until there is something to do, and does it. Only the services' pipes are checked one by one, because there may
 * be many. */
static void turn(struct supervisor *supervisor)
{
    struct pollfd *polled = supervisor->polled;
    size_t count = 0;
    polled[count++] = (struct pollfd){ .fd = supervisor->signals, .events = POLLIN };
    polled[count++] =
        (struct pollfd){ .fd = connections_descriptor(supervisor->metrics.connections), .events = POLLIN };
    polled[count++] = (struct pollfd){ .fd = supervisor->commands.output.read_end, .events = POLLIN };
    polled[count++] = (struct pollfd){ .fd = supervisor->stopping ? -1 : supervisor->setup.guard, .events = POLLIN };
    polled[count++] = (struct pollfd){ .fd = supervisor->firewall_watch, .events = POLLIN };
    size_t first_service = count;
    for (size_t i = 0; i < supervisor->service_count; i++)
        polled[count++] = (struct pollfd){ .fd = supervisor->services[i].output.read_end, .events = POLLIN };
    count += control_poll(&supervisor->control, polled + count);
    if (poll(polled, count, time_left(supervisor)) < 0 && errno != EINTR)
        log_file_printf(&supervisor->log, "can't wait for events: %s", strerror(errno));
    if (polled[0].revents)
        read_signals(supervisor);
    if (polled[1].revents)
        connections_closed(supervisor->metrics.connections);
    if (polled[2].revents)
        output_drain(&supervisor->commands.output, false);
    if (polled[3].revents) {
        log_file_printf(&supervisor->log,
                        "the deployment's network is gone: the process that held its namespaces has exited");
        begin_stop(supervisor);
    }
    if (polled[4].revents)
        firewall_watch_run(supervisor->firewall_watch, supervisor->setup.directory, &supervisor->log,
                           &supervisor->lacks_firewall);
    for (size_t i = 0; i < supervisor->service_count; i++)
        if (polled[first_service + i].revents)
            output_drain(&supervisor->services[i].output, false);
    control_run(&supervisor->control, answer, supervisor);
    run_timers(supervisor);
}

static void release(struct supervisor *supervisor)
{
    control_close(&supervisor->control, supervisor->setup.directory);
    metrics_close(&supervisor->metrics);
    monitoring_close(&supervisor->monitoring);
    for (size_t i = 0; i < supervisor->service_count; i++)
        output_close(&supervisor->services[i].output);
    free(supervisor->services);
    output_close(&supervisor->commands.output);
    child_setup_clear(&supervisor->children);
    log_file_close(&supervisor->log);
    cleanup_fd(&supervisor->signals);
    cleanup_fd(&supervisor->firewall_watch);
    cleanup_fd(&supervisor->log_directory);
    free(supervisor->polled);
    free(supervisor);
}

void supervisor_run(struct supervisor *supervisor)
{
    while (!has_ended(supervisor))
        turn(supervisor);
    kill_the_rest();
    output_drain(&supervisor->commands.output, true);
    for (size_t i = 0; i < supervisor->service_count; i++)
        output_drain(&supervisor->services[i].output, true);
    log_file_printf(&supervisor->log, "stopped");
    release(supervisor);
}

/* --- the start -------------------------------------------------------------------------------------------------- */

/* The signals are blocked and read from a descriptor. The kernel does not deliver unblocked ones to a process 1 without
 * handlers. */
static int open_signals(void)
{
    sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, SIGCHLD);
    sigaddset(&set, SIGTERM);
    sigaddset(&set, SIGINT);
    sigprocmask(SIG_BLOCK, &set, NULL);
    signal(SIGHUP, SIG_IGN);
    signal(SIGPIPE, SIG_IGN);
    signal(SIGXFSZ, SIG_IGN);
    return signalfd(-1, &set, SFD_CLOEXEC | SFD_NONBLOCK);
}

static int32_t open_services(struct supervisor *supervisor, struct problem *error)
{
    const struct node_definition *definition = supervisor->definition;
    supervisor->services = calloc(definition->service_count + 1, sizeof *supervisor->services);
    supervisor->polled = calloc(definition->service_count + CONTROL_CLIENTS_MAX + 6, sizeof *supervisor->polled);
    if (!supervisor->services || !supervisor->polled)
        return problem_no_memory(error);
    int32_t failed = MEMORIES_OK;
    for (size_t i = 0; i < definition->service_count && !failed; i++) {
        supervisor->service_count++;
        failed = service_init(&supervisor->services[i], &definition->services[i], supervisor->log_directory, definition,
                              error);
    }
    return failed;
}

static int32_t open_all(struct supervisor *supervisor, struct problem *error)
{
    const struct supervisor_setup *setup = &supervisor->setup;
    supervisor->log_directory = openat(setup->directory, "log", O_PATH | O_DIRECTORY | O_CLOEXEC);
    if (supervisor->log_directory < 0)
        return problem_set_errno(error, errno, "can't use the directory %s/log", setup->path);
    log_file_open(&supervisor->log, supervisor->log_directory, "supervisor.log", OWN_LOG_BYTES_MAX, 2, NULL);
    supervisor->firewall_watch = firewall_watch_open(setup->definition, &supervisor->log);
    supervisor->signals = open_signals();
    if (supervisor->signals < 0)
        return problem_set_errno(error, errno, "can't receive signals");
    int32_t failed = child_setup_init(&supervisor->children, setup->definition, setup->directory, setup->path, error);
    supervisor->children.accounts = setup->accounts;
    if (!failed)
        failed = control_open(&supervisor->control, setup->directory, setup->path, error);
    if (!failed && supervisor->commands.state == COMMANDS_RUNNING)
        failed = output_open(&supervisor->commands.output, supervisor->log_directory, "commands",
                             supervisor->definition, error);
    return failed ? failed : open_services(supervisor, error);
}

static struct supervisor *make_supervisor(const struct supervisor_setup *setup)
{
    struct supervisor *supervisor = calloc(1, sizeof *supervisor);
    if (!supervisor)
        return NULL;
    supervisor->setup = *setup;
    supervisor->definition = setup->definition;
    supervisor->log_directory = supervisor->signals = supervisor->control.listener = -1;
    supervisor->children.home_directory = -1;
    supervisor->firewall_watch = -1;
    supervisor->log.fd = -1;
    supervisor->commands.kill_at_ms = INT64_MAX;
    supervisor->commands.output = (struct output){ .read_end = -1, .write_end = -1, .log = { .fd = -1 } };
    json_object *commands = setup->definition->command_list;
    supervisor->commands.next = commands_count_done(setup->directory, commands);
    if (setup->definition->command_count)
        supervisor->commands.state = commands_are_done(setup->directory, commands) ? COMMANDS_DONE : COMMANDS_RUNNING;
    for (size_t i = 0; i < CONTROL_CLIENTS_MAX; i++)
        supervisor->control.clients[i].fd = -1;
    return supervisor;
}

struct supervisor *supervisor_start(const struct supervisor_setup *setup, struct problem *error)
{
    struct supervisor *supervisor = make_supervisor(setup);
    if (!supervisor) {
        problem_no_memory(error);
        return NULL;
    }
    metrics_open(&supervisor->metrics, setup->definition, setup->meters, setup->directory, setup->run_ms);
    supervisor->memory_kills = metrics_memory_kills(&supervisor->metrics);
    monitoring_open(&supervisor->monitoring, setup->definition);
    int32_t failed = open_all(supervisor, error);
    log_file_printf(&supervisor->log, "starting node %s as process %d", setup->definition->name, setup->host_pid);
    if (!failed && supervisor->commands.state == COMMANDS_RUNNING)
        run_next_command(supervisor);
    else if (!failed)
        failed = start_first_services(supervisor, error);
    if (!failed)
        return supervisor;
    log_file_printf(&supervisor->log, "not started: %s%s%s", error->message, *error->cause ? ": " : "", error->cause);
    kill_the_rest();
    release(supervisor);
    return NULL;
}
