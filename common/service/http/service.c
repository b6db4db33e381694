/* service.c - leads each request of libmicrohttpd through its steps, see service.h and exchange.h */
#include "common/service/http/service.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "common/base/clock.h"
#include "common/service/http/exchange.h"

#define ADDRESS_CONNECTIONS_MAX 64u
#define CONNECTION_MEMORY_BYTES ((size_t)32 << 10) /* limits a request's head */
#define LINGER_MS 2000
#define STOP_GRACE_MS 3000
#define STOP_POLL_MS 5

/* A gateway sends whole heads only, and closes idle connections itself. If the server did, a request might cross that.
 */
static void await_request(const struct service *service, struct client *client)
{
    if (service->settings.is_behind_gateway)
        client_excuse(client);
    else
        client_allow(client, service->settings.timeout_ms);
}

static void notice_connection(void *context, struct MHD_Connection *connection, void **state,
                              enum MHD_ConnectionNotificationCode code)
{
    struct service *service = context;
    if (code == MHD_CONNECTION_NOTIFY_STARTED) {
        int fd = MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd;
        if ((*state = deadlines_add(&service->deadlines, fd)))
            await_request(service, *state);
        else
            shutdown(fd, SHUT_RDWR);
    } else if (*state) {
        deadlines_remove(&service->deadlines, *state);
    }
}

static struct exchange *new_exchange(struct service *service, struct MHD_Connection *connection)
{
    struct client *client = MHD_get_connection_info(connection, MHD_CONNECTION_INFO_SOCKET_CONTEXT)->socket_context;
    struct exchange *exchange = client ? malloc(sizeof *exchange) : NULL;
    if (!exchange)
        return NULL;
    service->exchanges++;
    *exchange = (struct exchange){
        .request = { .context = service->settings.context,
                     .body_fd = -1,
                     .status = 200,
                     .content_type = "application/json",
                     .exchange = exchange },
        .service = service,
        .connection = connection,
        .client = client,
        .began_us = clock_monotonic_us(),
    };
    return exchange;
}

/* A refusal comes before the body, and libmicrohttpd closes the connection behind it. If there is no body, it waits for
 * the last call, which keeps the connection. */
static enum MHD_Result take_head(struct exchange *exchange, const char *method, const char *target)
{
    if (exchange->service->settings.is_behind_gateway)
        client_allow(exchange->client, exchange->service->settings.timeout_ms);
    if (admission_check(exchange, method, target) ||
        (!exchange->is_settled && !exchange->is_probe && body_expect(exchange)))
        answer_with_problem(exchange);
    exchange->is_body_unread = exchange->is_settled && body_is_announced(&exchange->request);
    return exchange->is_body_unread ? answer_send(exchange) : MHD_YES;
}

/* libmicrohttpd can't answer in the middle of a body. The rest of a refused one is dropped, and earns no more time. */
static void take_body(struct exchange *exchange, const char *bytes, size_t count)
{
    if (exchange->is_settled || exchange->is_probe || !body_take(exchange, bytes, count))
        return;
    body_release(exchange);
    answer_with_problem(exchange);
}

static void run_route(struct exchange *exchange)
{
    struct request *request = &exchange->request;
    exchange->is_answering = true;
    exchange->service->answering++;
    client_excuse(exchange->client);
    body_hand_over(exchange);
    if (!exchange->route->answer(request))
        return;
    if (request->problem.status == 500)
        fprintf(stderr, "%s: %s %s: %s\n", program_invocation_short_name, exchange->route->method,
                exchange->route->path, request->problem.message);
    answer_with_problem(exchange);
}

/* Called for the head, for each piece of the body, and once more when the answer is due. */
static enum MHD_Result advance(void *context, struct MHD_Connection *connection, const char *target, const char *method,
                               const char *version, const char *bytes, size_t *count, void **state)
{
    struct exchange *exchange = *state;
    if (!exchange)
        return (*state = new_exchange(context, connection)) ? take_head(*state, method, target) : MHD_NO;
    if (*count) {
        take_body(exchange, bytes, *count);
        *count = 0;
        return MHD_YES;
    }
    if (!exchange->is_settled)
        run_route(exchange);
    return answer_send(exchange);
}

/* Closing a socket with unread bytes resets the connection, and a client that is still sending would never see why it
 * was refused (RFC 9112, section 9.6). */
static void linger(int fd)
{
    char dropped[16 << 10];
    struct pollfd readable = { .fd = fd, .events = POLLIN };
    shutdown(fd, SHUT_WR);
    for (int64_t end_ms = clock_monotonic_ms() + LINGER_MS, left_ms; (left_ms = end_ms - clock_monotonic_ms()) > 0;)
        if (poll(&readable, 1, (int)left_ms) <= 0 || recv(fd, dropped, sizeof dropped, MSG_DONTWAIT) <= 0)
            return;
}

static void finish(void *context, struct MHD_Connection *connection, void **state, enum MHD_RequestTerminationCode code)
{
    struct service *service = context;
    struct exchange *exchange = *state;
    if (!exchange)
        return;
    if (exchange->is_body_unread && code == MHD_REQUEST_TERMINATED_COMPLETED_OK)
        linger(exchange->client->fd);
    if (exchange->is_answering)
        service->answering--;
    await_request(service, exchange->client);
    body_release(exchange);
    answer_release(exchange);
    arena_clear(&exchange->request.arena);
    free(exchange);
    service->exchanges--;
    *state = NULL;
}

/* admission.c decodes, since a %00 would cut the path short here. */
static size_t keep_encoded(void *context, struct MHD_Connection *connection, char *text)
{
    return strlen(text);
}

int service_start(const struct service_settings *settings, int listener, struct service **started,
                  struct problem *problem)
{
    struct service *service = calloc(1, sizeof *service);
    if (!service) {
        close(listener);
        return problem_no_memory(problem);
    }
    service->settings = *settings;
    service->tally.lock = (pthread_mutex_t)PTHREAD_MUTEX_INITIALIZER;
    deadlines_init(&service->deadlines);
    /* A gateway also has idle connections, and some for requests without a token. */
    unsigned connections_max = settings->is_behind_gateway ? 2 * SERVICE_REQUESTS_MAX : SERVICE_REQUESTS_MAX;
    /* clang-format off */
    service->daemon = MHD_start_daemon(
        MHD_USE_THREAD_PER_CONNECTION | MHD_USE_POLL_INTERNAL_THREAD | MHD_USE_ITC, 0, NULL, NULL, advance, service,
        MHD_OPTION_LISTEN_SOCKET, listener,
        MHD_OPTION_CONNECTION_LIMIT, connections_max,
        MHD_OPTION_PER_IP_CONNECTION_LIMIT, settings->is_behind_gateway ? 0 : ADDRESS_CONNECTIONS_MAX,
        MHD_OPTION_CONNECTION_MEMORY_LIMIT, CONNECTION_MEMORY_BYTES,
        MHD_OPTION_NOTIFY_CONNECTION, notice_connection, service,
        MHD_OPTION_NOTIFY_COMPLETED, finish, service,
        MHD_OPTION_UNESCAPE_CALLBACK, keep_encoded, NULL,
        MHD_OPTION_END);
    /* clang-format on */
    if (!service->daemon) {
        problem_set(problem, 500, "internal_error", "can't serve: %m");
        free(service);
        return problem->status;
    }
    *started = service;
    return 0;
}

int64_t service_enforce_deadlines(struct service *service)
{
    return deadlines_enforce(&service->deadlines, service->settings.timeout_ms);
}

bool service_has_requests(struct service *service)
{
    return service->exchanges;
}

void service_stop(struct service *service)
{
    for (int64_t end_ms = clock_monotonic_ms() + STOP_GRACE_MS; service->answering && clock_monotonic_ms() < end_ms;)
        poll(NULL, 0, STOP_POLL_MS);
    MHD_stop_daemon(service->daemon);
    free(service);
}
