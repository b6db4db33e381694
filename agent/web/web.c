/* web.c - starts and stops the service, and looks after it meanwhile, see web.h */
#include "agent/web/web.h"

#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/socket.h>

#include "agent/base/log.h"
#include "agent/web/routes.h"
#include "common/base/cleanup.h"
#include "common/service/http/service.h"
#include "common/service/program/sockets.h"
#include "common/service/support/problem.h"

#define DEFAULT_HOST "127.0.0.1"
/* For a request to arrive. */
#define CLIENT_TIMEOUT_MS 30000

static const struct route no_probes[] = { { 0 } };
static const struct route *const tables[] = {
    page_routes, overview_routes, details_routes, logs_routes, metrics_routes, NULL,
};

static struct {
    struct tokens tokens;
    struct service *service;
    pthread_t thread;
    int stop_fd;    /* an eventfd, for the thread */
    int address_fd; /* of access_announce */
} web = { .stop_fd = -1, .address_fd = -1 };

const char *web_read_address(const char *text, struct endpoint *address)
{
    const char *colon = strrchr(text, ':'), *port = colon ? colon + 1 : text;
    bool is_any_port = !strcmp(port, "0"); /* which an endpoint can't have */
    AUTO_FREE char *whole =
        text_format("%s%.*s%s", colon ? "" : DEFAULT_HOST ":", (int)(port - text), text, is_any_port ? "1" : port);
    if (!whole || !endpoint_parse(whole, address))
        return "expected PORT or ADDRESS:PORT, such as 9470 or [::1]:9470";
    if (!endpoint_is_loopback(address))
        return "the status page has no TLS, so it is served on loopback only; from another machine, reach "
               "it through an SSH tunnel (ssh -L)";
    if (address->family == AF_UNSPEC)
        *address = (struct endpoint){ .host = DEFAULT_HOST, .family = AF_INET, .port = address->port };
    if (is_any_port)
        address->port = 0;
    return NULL;
}

/* Ends slow clients, frees what nobody has needed lately, and at last stops the service. */
static void *keep(void *unused)
{
    struct pollfd stop = { .fd = web.stop_fd, .events = POLLIN };
    while (poll(&stop, 1, (int)service_enforce_deadlines(web.service)) <= 0) {
        answers_expire();
        contexts_expire();
    }
    service_stop(web.service);
    return NULL;
}

/* Takes the listener. */
static int serve(int listener, struct problem *problem)
{
    const struct service_settings settings = { .probes = no_probes,
                                               .tables = tables,
                                               .tokens = &web.tokens,
                                               .is_private = true,
                                               .timeout_ms = CLIENT_TIMEOUT_MS };
    if (service_start(&settings, listener, &web.service, problem))
        return problem->status;
    web.stop_fd = eventfd(0, EFD_CLOEXEC);
    int failed = web.stop_fd < 0 ? errno : pthread_create(&web.thread, NULL, keep, NULL);
    if (!failed)
        return 0;
    service_stop(STEAL(web.service));
    return FAIL(problem, "can't serve the status page: %s", strerror(failed));
}

static int start(const struct settings *settings, const struct endpoint *address, struct problem *problem)
{
    long port = address->port;
    AUTO_FD int listener = -1;
    if (socket_listen(address->host, &port, &listener, problem))
        return FAIL(problem, "%s; choose another port with --listen, or use port 0 to pick any free port",
                    problem->message);
    if (access_read_tokens(settings, &web.tokens, problem))
        return problem->status;
    contexts_open(settings);
    if (serve(steal_fd(&listener), problem))
        return problem->status;

    char url[sizeof address->host + sizeof "http://[]:65535/"];
    snprintf(url, sizeof url, address->family == AF_INET6 ? "http://[%s]:%ld/" : "http://%s:%ld/", address->host, port);
    web.address_fd = access_announce(settings, url);
    log_line(LOG_INFO, NULL, "the status page is at %s; `memories agent --link` prints a link that includes the token",
             url);
    return 0;
}

static void clear(void)
{
    answers_clear();
    contexts_close();
    tokens_clear(&web.tokens);
    cleanup_fd(&web.stop_fd);
    cleanup_fd(&web.address_fd);
    web.service = NULL;
}

bool web_start(const struct settings *settings, const struct endpoint *address)
{
    struct problem problem;
    if (!start(settings, address, &problem))
        return true;
    log_line(LOG_ERR, NULL, "%s", problem.message);
    clear();
    return false;
}

void web_stop(void)
{
    if (!web.service)
        return;
    eventfd_write(web.stop_fd, 1);
    contexts_cancel_until(NULL, web.thread);
    clear();
}
