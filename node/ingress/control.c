/* control.c - reads commands from the control socket, and answers them; see control.h */
#include "node/ingress/control.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/text.h"
#include "common/service/support/endpoint.h"
#include "common/service/support/problem.h"
#include "node/ingress/log.h"

#define CHECK_WAIT_MS 10000
#define HOLD_WAIT_MS 30000
#define HOLD_WAIT_SHARE 3          /* at most hold_s divided by this: the held requests need the rest for the restart */
#define HOLD_WAIT_FOR_TCP_MS 10000 /* such a connection may well be idle */
#define QUIET_MS 20                /* HAProxy counts a request a moment after it has chosen the server */

int control_open(struct control *control, const char *path, struct problem *problem)
{
    const char *slash = strrchr(path, '/');
    AUTO_FREE char *directory = slash ? strndup(path, (size_t)(slash - path)) : strdup(".");
    struct stat status;
    if (!directory)
        return problem_no_memory(problem);
    if (!lstat(path, &status) && !S_ISSOCK(status.st_mode))
        return FAIL(problem, "--control %s: the path exists and is not a socket", path);
    AUTO_FD int place = open(directory, O_PATH | O_DIRECTORY | O_CLOEXEC);
    char shortcut[sizeof "/proc/self/fd/2147483647"];
    snprintf(shortcut, sizeof shortcut, "/proc/self/fd/%d", place);
    bool is_far = place >= 0 && strlen(path) >= sizeof((struct sockaddr_un){ 0 }).sun_path;
    mode_t former = umask(S_IRWXG | S_IRWXO);
    int failed =
        local_socket_listen(is_far ? shortcut : directory, slash ? slash + 1 : path, &control->listener, problem);
    umask(former);
    if (failed)
        return FAIL(problem, "--control: %s", problem->message);
    control->path = path;
    return 0;
}

static void drop_client(struct control *control, size_t index)
{
    if (control->clients[index].holds)
        ingress_log("a connection to the control socket was closed, which cancels that client's request to hold "
                    "incoming requests in a queue");
    close(control->clients[index].fd);
    control->clients[index] = control->clients[--control->client_count];
}

void control_close(struct control *control)
{
    while (control->client_count)
        drop_client(control, 0);
    if (control->path)
        unlink(control->path);
    cleanup_fd(&control->listener);
}

size_t control_list_polled(const struct control *control, struct pollfd polled[CONTROL_POLLED_MAX])
{
    size_t count = 0;
    if (control->client_count < CONTROL_CLIENTS_MAX)
        polled[count++] = (struct pollfd){ .fd = control->listener, .events = POLLIN };
    for (size_t i = 0; i < control->client_count; i++)
        polled[count++] = (struct pollfd){ control->clients[i].fd, control->clients[i].pending ? 0 : POLLIN, 0 };
    return count;
}

/* A client that has gone is noticed when it is read. */
static void reply(struct control_client *client, const char *text)
{
    dprintf(client->fd, "%s\n", text);
    client->pending = PENDING_NOTHING;
}

/* "drain", or "drain SECONDS", which takes the place of --drain. */
static bool is_drain(const char *command, int64_t *drain_ms)
{
    char digits[sizeof "9999"];
    int length = 0;
    if (sscanf(command, "drain %4[0-9]%n", digits, &length) != 1 || command[length])
        return !strcmp(command, "drain");
    *drain_ms = strtol(digits, NULL, 10) * 1000;
    return true;
}

/* Whether the command is these words and a port. */
static bool is_about_port(const char *command, const char *words, unsigned *port)
{
    if (!text_begins_with(command, words))
        return false;
    const char *digits = command + strlen(words);
    unsigned long number = strtoul(digits, NULL, 10);
    if (digits[strspn(digits, "0123456789")] || !number || number > UINT16_MAX)
        return false;
    *port = (unsigned)number;
    return true;
}

static void run_command(struct control_client *client, const char *command, struct phase *phase)
{
    client->pending = PENDING_PHASE;
    client->asked_ms = clock_monotonic_ms();
    client->quiet_since_ms = 0;
    client->port = ANY_PORT;

    if (is_drain(command, &phase->drain_ms)) {
        phase_drain(phase);
    } else if (!strcmp(command, "serve")) {
        phase_serve(phase);
    } else if (!strcmp(command, "hold")) {
        ingress_log("holding requests in a queue instead of forwarding them to the targets (the backend servers)");
        client->holds = true;
        client->pending = PENDING_HELD;
    } else if (is_about_port(command, "await ", &client->port)) {
        client->pending = PENDING_WORKING;
    } else if (is_about_port(command, "retire ", &client->port)) {
        client->pending = PENDING_RETIRED;
    } else if (!strcmp(command, "open") || is_about_port(command, "open ", &client->port)) {
        client->pending = PENDING_OPEN;
    } else {
        reply(client, "error: expected one of the commands hold, drain, serve, open [PORT], await PORT or retire "
                      "PORT");
    }
}

/* Reads one line at most. Returns whether the connection goes on. */
static bool read_client(struct control_client *client, struct phase *phase, bool *has_happened)
{
    struct pollfd hangup = { .fd = client->fd };
    if (client->pending)
        return poll(&hangup, 1, 0) <= 0;
    for (char byte;;) {
        ssize_t count = recv(client->fd, &byte, 1, 0);
        if (count <= 0)
            return count && errno == EAGAIN;
        if (byte == '\n')
            break;
        if (client->length == sizeof client->line - 1)
            return false;
        client->line[client->length++] = byte;
    }
    client->line[client->length] = '\0';
    client->length = 0;
    run_command(client, client->line, phase);
    *has_happened = true;
    return true;
}

bool control_read(struct control *control, struct phase *phase)
{
    bool has_happened = false;
    while (control->listener >= 0 && control->client_count < CONTROL_CLIENTS_MAX) {
        int fd = accept4(control->listener, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC);
        if (fd < 0)
            break;
        control->clients[control->client_count++] = (struct control_client){ .fd = fd };
    }
    for (size_t i = control->client_count; i--;) {
        if (read_client(&control->clients[i], phase, &has_happened))
            continue;
        has_happened |= control->clients[i].holds;
        drop_client(control, i);
    }
    return has_happened;
}

bool control_holds(const struct control *control)
{
    for (size_t i = 0; i < control->client_count; i++)
        if (control->clients[i].holds)
            return true;
    return false;
}

static bool has_waited_enough(struct control_client *client, const struct target_traffic *targets, unsigned hold_s)
{
    int64_t now_ms = clock_monotonic_ms();
    bool has_requests = !targets->is_known || targets->working || targets->open[MODE_HTTP];
    if (has_requests || targets->open[MODE_TCP]) {
        client->quiet_since_ms = 0;
        int64_t waited_ms = now_ms - client->asked_ms;
        return waited_ms >= (has_requests ? HOLD_WAIT_MS : HOLD_WAIT_FOR_TCP_MS) ||
               (client->holds && waited_ms >= hold_s * 1000 / HOLD_WAIT_SHARE);
    }
    if (!client->quiet_since_ms)
        client->quiet_since_ms = now_ms;
    return now_ms - client->quiet_since_ms >= QUIET_MS;
}

static void answer_about_targets(struct control_client *client, const struct proxy *proxy)
{
    const struct target_traffic targets = traffic_at_targets(proxy->generations, proxy->generation_count, client->port);
    if (client->pending == PENDING_WORKING) {
        bool works = targets.is_known && targets.working && !targets.failing;
        if (works || clock_monotonic_ms() - client->asked_ms >= CHECK_WAIT_MS)
            reply(client, works ? "working" : "failing");
    } else if (client->pending == PENDING_OPEN) {
        if (targets.is_known || clock_monotonic_ms() - client->asked_ms >= CHECK_WAIT_MS)
            reply(client, SHORT_TEXT(16, "%u", targets.open[MODE_HTTP]));
    } else if (has_waited_enough(client, &targets, proxy->settings.hold_s)) {
        traffic_close_streams(proxy->generations, proxy->generation_count, client->port);
        reply(client, client->pending == PENDING_HELD ? "held" : "retired");
    }
}

bool control_answer(struct control *control, const struct phase *phase, const struct proxy *proxy)
{
    bool is_any_left = false;
    array_each(control->clients, control->client_count, client) {
        if (client->pending == PENDING_PHASE)
            reply(client, state_name(phase->state == STATE_WAITING ? STATE_SERVING : phase->state));
        else if (client->pending)
            answer_about_targets(client, proxy);
        is_any_left |= client->pending != PENDING_NOTHING;
    }
    return is_any_left;
}
