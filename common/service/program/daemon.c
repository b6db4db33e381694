/* daemon.c - a program that serves HTTP until SIGTERM or SIGINT, see daemon.h */
#include "common/service/program/daemon.h"

#include <pthread.h>
#include <sys/resource.h>
#include <time.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/service/gateway/haproxy.h"
#include "common/service/program/sockets.h"
#include "common/service/support/endpoint.h"

#define IDLE_PAUSE_MS 3600000
/* At a stop. The first is longer than a replica keeps an idle connection (client.c), so that no write crosses its end.
 */
#define IDLE_CLIENTS_WAIT_MS 4000
#define REQUESTS_WAIT_MS 20000
#define CLIENTS_POLL_MS 20

static pthread_t main_thread;

/* For a thread that a library has started before main, as OpenBLAS does: it has not blocked the signals. */
static void pass_to_main_thread(int number)
{
    pthread_kill(main_thread, number);
}

/* Only sigtimedwait is to see them. A write that fails is told by its result. */
static void block_signals(sigset_t *signals)
{
    static const int numbers[] = { SIGTERM, SIGINT, SIGCHLD };
    const struct sigaction passing = { .sa_handler = pass_to_main_thread, .sa_flags = SA_RESTART };
    main_thread = pthread_self();
    sigemptyset(signals);
    for (size_t i = 0; i < ARRAY_COUNT(numbers); i++)
        sigaddset(signals, numbers[i]);
    pthread_sigmask(SIG_BLOCK, signals, NULL);
    for (size_t i = 0; i < ARRAY_COUNT(numbers); i++)
        sigaction(numbers[i], &passing, NULL);
    signal(SIGPIPE, SIG_IGN);
    signal(SIGXFSZ, SIG_IGN);
}

static void raise_open_files(void)
{
    struct rlimit limit;
    if (getrlimit(RLIMIT_NOFILE, &limit))
        return;
    limit.rlim_cur = limit.rlim_max;
    setrlimit(RLIMIT_NOFILE, &limit);
}

void daemon_init(struct daemon *daemon)
{
    *daemon = (struct daemon){ .listener = -1, .proxy_listener = -1, .inner_listener = -1 };
    block_signals(&daemon->signals);
    raise_open_files();
}

int daemon_listen(struct daemon *daemon, const char *address, long port, struct problem *problem)
{
    daemon->port = port;
    return socket_listen(address, &daemon->port, &daemon->listener, problem);
}

int daemon_listen_for_proxies(struct daemon *daemon, const char *address, long port, struct problem *problem)
{
    return socket_listen(address, &port, &daemon->proxy_listener, problem);
}

static int plan_own_service(const struct route *const *tables, struct arena *arena, struct gateway_settings *settings,
                            struct problem *problem)
{
    size_t count = 1;
    for (const struct route *const *table = tables; *table; table++)
        for (const struct route *route = *table; route->path; route++)
            count++;
    struct gateway_rule *rule = arena_take(arena, count, sizeof *rule);
    if (!rule)
        return problem_no_memory(problem);
    settings->health_path = "/healthz";
    settings->rules = rule;
    settings->rule_count = count;
    for (const struct route *const *table = tables; *table; table++) {
        for (const struct route *route = *table; route->path; route++) {
            int64_t bytes_max = route->is_bulk ? BULK_BYTES_MAX : (int64_t)BODY_BYTES_MAX;
            *rule++ = (struct gateway_rule){ route->method, route->path, route->right,
                                             route->right == RIGHT_NONE ? OPEN_BODY_BYTES_MAX : bytes_max,
                                             route->is_abortable };
        }
    }
    *rule = (struct gateway_rule){ "GET", NULL, RIGHT_NONE, OPEN_BODY_BYTES_MAX, false };
    return 0;
}

int daemon_start_gateway(struct daemon *daemon, struct gateway_settings *settings, const struct route *const *tables,
                         struct problem *problem)
{
    if (scratch_ensure(&daemon->scratch, problem))
        return problem->status;
    settings->program = daemon->haproxy;
    settings->directory = daemon->scratch.path;
    settings->listener = daemon->listener;
    settings->proxy_listener = daemon->proxy_listener;
    settings->tokens = &daemon->tokens;
    if (!settings->server_count &&
        (plan_own_service(tables, &daemon->arena, settings, problem) ||
         local_socket_listen(settings->directory, GATEWAY_SERVICE_SOCKET, &daemon->inner_listener, problem)))
        return problem->status;
    return gateway_start(settings, &daemon->gateway, problem);
}

int daemon_start_service(struct daemon *daemon, struct service_settings *settings, struct problem *problem)
{
    int listener = steal_fd(daemon->gateway ? &daemon->inner_listener : &daemon->listener);
    settings->tokens = &daemon->tokens;
    settings->is_behind_gateway = daemon->gateway;
    return service_start(settings, listener, &daemon->service, problem);
}

static int await_signal(const struct daemon *daemon, int64_t time_ms)
{
    struct timespec time = { .tv_sec = time_ms / 1000, .tv_nsec = time_ms % 1000 * 1000000 };
    return sigtimedwait(&daemon->signals, NULL, &time);
}

int daemon_run(struct daemon *daemon, int *received, struct problem *problem)
{
    for (;;) {
        int64_t left_ms = daemon->service ? service_enforce_deadlines(daemon->service) : IDLE_PAUSE_MS;
        int64_t tend_ms = daemon->tend ? daemon->tend(daemon->context) : left_ms;
        *received = tend_ms < 0 ? 0 : await_signal(daemon, tend_ms < left_ms ? tend_ms : left_ms);
        if (!*received || *received == SIGTERM || *received == SIGINT)
            return 0;
        if (*received == SIGCHLD && daemon->gateway && gateway_supervise(daemon->gateway, problem))
            return problem->status;
    }
}

void daemon_close_ports(struct daemon *daemon)
{
    closing_has_clients(daemon->scratch.path);
    closing_refuse_clients(daemon->proxy_listener);
    closing_refuse_clients(daemon->listener);
}

/* Docker may send SIGTERM twice for one stop, so only SIGINT ends this early. */
void daemon_await_clients(struct daemon *daemon)
{
    int64_t began_ms = clock_monotonic_ms(), busy_ms = began_ms;
    while (clock_monotonic_ms() - busy_ms < IDLE_CLIENTS_WAIT_MS &&
           clock_monotonic_ms() - began_ms < REQUESTS_WAIT_MS) {
        int received = await_signal(daemon, CLIENTS_POLL_MS);
        if (received == SIGINT || !closing_has_clients(daemon->scratch.path))
            return;
        if (!daemon->service || service_has_requests(daemon->service))
            busy_ms = clock_monotonic_ms();
    }
}

void daemon_stop(struct daemon *daemon)
{
    if (daemon->service)
        service_stop(daemon->service);
    gateway_stop(daemon->gateway);
}

void daemon_clear(struct daemon *daemon)
{
    cleanup_fd(&daemon->listener);
    cleanup_fd(&daemon->proxy_listener);
    cleanup_fd(&daemon->inner_listener);
    arena_clear(&daemon->arena);
    scratch_remove(&daemon->scratch);
    tokens_clear(&daemon->tokens);
}
