/* ingress.c - the loop of a node's gateway, see ingress.h */
#include "node/ingress/ingress.h"

#include <string.h>
#include <sys/signalfd.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/product/shipped_version.h"
#include "node/ingress/control.h"
#include "node/ingress/log.h"
#include "node/ingress/proxy.h"
#include "node/ingress/status.h"

#define ROUND_EVERY_MS 200
#define ROUND_WHILE_ASKED_MS 25 /* while a command waits for its answer */

struct ingress {
    const struct ingress_options *options;
    struct daemon daemon;
    int signals;
    unsigned stop_signals; /* how many have come */
    bool has_sigterm;
    struct proxy proxy;
    struct watch watch;
    struct acme *acme;
    struct control control;
    struct status status;
    struct report report;
    int64_t next_round_ms;
};

static int start(struct ingress *ingress, const char *address, long port, struct problem *problem)
{
    const struct ingress_options *options = ingress->options;
    if (proxy_init(&ingress->proxy, address, options->proxy_from, problem))
        return problem->status;
    if (!(ingress->acme = ingress->status.acme = acme_new()))
        return problem_no_memory(problem);
    if ((ingress->signals = signalfd(-1, &ingress->daemon.signals, SFD_NONBLOCK | SFD_CLOEXEC)) < 0)
        return FAIL(problem, "can't wait for signals: %m");
    status_publish(&ingress->status, &ingress->report);
    if (daemon_listen(&ingress->daemon, address, port, problem) ||
        (options->control && control_open(&ingress->control, options->control, problem)) ||
        status_serve(&ingress->status, &ingress->daemon, problem))
        return problem->status;
    fprintf(stderr, "%s %s listens on %s port %ld (the gateway for %s)\n", program_invocation_short_name,
            SHIPPED_VERSION, address, ingress->daemon.port, options->file);
    return 0;
}

static void log_changes(const struct traffic *former, const struct traffic *traffic)
{
    for (size_t i = 0; i < traffic->route_count; i++) {
        const struct route_traffic *route = &traffic->routes[i], *was = &former->routes[i];
        if (route->port != was->port || route->targets != was->targets || route->working != was->working)
            ingress_log("port %u%s%s: %u of %u targets (backend servers) work", route->port, *route->site ? ", " : "",
                        route->site, route->working, route->targets);
    }
}

/* Returns whether the certificates that the peers have are in force. */
static bool publish_certificates(struct ingress *ingress)
{
    const struct settings *settings = &ingress->proxy.settings;
    acme_set_draining(ingress->acme, phase_is_draining(&ingress->report.phase));
    bool has_asked = !settings->acme.digest || acme_has_asked_peers(ingress->acme);
    return status_publish_certificates(&ingress->status, settings) && has_asked;
}

/* The status is published before a command is answered, so that whoever has the answer sees its effect. */
static int run_round(struct ingress *ingress, struct problem *problem)
{
    struct report *report = &ingress->report;
    struct phase *phase = &report->phase;
    const struct traffic former = report->traffic;
    if (!ingress->proxy.is_closed)
        watch_reload(&ingress->watch, &ingress->proxy, ingress->acme);
    if (proxy_reconcile(&ingress->proxy, control_holds(&ingress->control), phase_is_draining(phase), &report->traffic,
                        problem))
        return problem->status;
    if (!ingress->proxy.is_closed)
        log_changes(&former, &report->traffic);
    phase->has_settings |= publish_certificates(ingress) && ingress->proxy.settings.digest;
    phase_advance(phase, &report->traffic);
    report->health = ingress->proxy.settings.health;
    report->lacks_http2 = ingress->proxy.lacks_http2;
    snprintf(report->maintenance_id, sizeof report->maintenance_id, "%s", proxy_maintenance_id(&ingress->proxy) ?: "");
    memcpy(report->message, ingress->watch.refusal.message, sizeof report->message);
    status_publish(&ingress->status, report);
    bool is_asked = control_answer(&ingress->control, phase, &ingress->proxy);
    ingress->next_round_ms = clock_monotonic_ms() + (is_asked ? ROUND_WHILE_ASKED_MS : ROUND_EVERY_MS);
    service_enforce_deadlines(ingress->daemon.service);
    return 0;
}

/* Returns whether a signal has come. */
static bool read_signals(struct ingress *ingress)
{
    bool has_any = false;
    for (struct signalfd_siginfo signal; read(ingress->signals, &signal, sizeof signal) > 0; has_any = true) {
        /* Docker may send SIGTERM twice for one stop. */
        if (signal.ssi_signo == SIGCHLD || (signal.ssi_signo == SIGTERM && ingress->has_sigterm))
            continue;
        ingress->has_sigterm |= signal.ssi_signo == SIGTERM;
        if (!ingress->stop_signals++)
            phase_stop(&ingress->report.phase, ingress->options->drains_on_stop);
    }
    return has_any;
}

/* Returns whether a round is due. */
static bool await_events(struct ingress *ingress)
{
    struct pollfd polled[2 + CONTROL_POLLED_MAX] = {
        { .fd = ingress->signals, .events = POLLIN },
        { .fd = ingress->proxy.names.fd, .events = POLLIN },
    };
    size_t count = 2 + control_list_polled(&ingress->control, polled + 2);
    int64_t left_ms = ingress->next_round_ms - clock_monotonic_ms();
    poll(polled, count, left_ms > 0 ? (int)left_ms : 0);
    bool is_due = read_signals(ingress);
    is_due |= control_read(&ingress->control, &ingress->report.phase);
    is_due |= names_refresh(&ingress->proxy.names);
    return is_due || clock_monotonic_ms() >= ingress->next_round_ms;
}

static int run(struct ingress *ingress, struct problem *problem)
{
    struct phase *phase = &ingress->report.phase;
    while (ingress->stop_signals < 2) {
        if (phase_closes_ports(phase))
            proxy_close(&ingress->proxy);
        if (run_round(ingress, problem))
            return problem->status;
        if (ingress->proxy.is_closed && phase_has_ended(phase, &ingress->report.traffic))
            break;
        while (!await_events(ingress))
            continue;
    }
    return 0;
}

int ingress_run(const struct ingress_options *options, const char *address, long port, struct problem *problem)
{
    struct ingress ingress = {
        .options = options,
        .signals = -1,
        .watch.path = options->file,
        .control.listener = -1,
        .status.lock = PTHREAD_MUTEX_INITIALIZER,
        .report.phase = phase_begin(options->drain_s * 1000),
    };
    daemon_init(&ingress.daemon);
    int status = start(&ingress, address, port, problem) ? problem->status : run(&ingress, problem);
    control_close(&ingress.control);
    proxy_clear(&ingress.proxy);
    daemon_stop(&ingress.daemon);
    daemon_clear(&ingress.daemon);
    acme_free(ingress.acme);
    buffer_clear(&ingress.status.certificates);
    cleanup_fd(&ingress.signals);
    if (!status)
        ingress_log("the gateway has stopped");
    return status;
}
