/*
 * logs.c - the route that sends a deployment's last lines, and then new ones for as long as the client stays
 *
 * The library calls back with each line, and the service asks for each part of an answer. So the call has a thread of
 * its own, and a pair of sockets lies between the two, whose buffer holds the call up if the client reads slowly.
 */
#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/param.h>
#include <sys/socket.h>

#include "agent/base/text.h"
#include "agent/web/routes.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/service/support/problem.h"

/* The last lines of each log: of one node, and at least if there are many. */
#define LINES_MOST 200
#define LINES_LEAST 2
#define PART_BYTES ((size_t)16 << 10)

/* It lies in the request's arena. */
struct follower {
    const char *id;
    struct memories_log_options options;
    memories_context *context;
    pthread_t thread;
    struct log_writer writer;
    int lines_fd, client_fd;
};

/* A cloud without a service for logs leaves them on the nodes, where their lines have no times. */
static void *follow(void *argument)
{
    struct follower *follower = argument;
    const struct memories_log_options *options = &follower->options;
    AUTO_ERROR memories_error *error = NULL;
    int code = memories_log_lines(follower->context, follower->id, options, log_write_line, &follower->writer, &error);
    if (code == MEMORIES_UNSUPPORTED) {
        memories_error_free(STEAL(error));
        code = memories_logs(follower->context, follower->id, options->node, options->lines, true, log_write_text,
                             &follower->writer, &error);
    }
    log_writer_finish(&follower->writer, code == MEMORIES_CANCELLED ? NULL : error);
    shutdown(follower->writer.fd, SHUT_WR);
    return NULL;
}

static int pass_on(struct buffer *part, void *argument, struct problem *problem)
{
    const struct follower *follower = argument;
    struct pollfd waits[] = { { .fd = follower->client_fd, .events = POLLRDHUP },
                              { .fd = follower->lines_fd, .events = POLLIN } };
    if (TEMP_FAILURE_RETRY(poll(waits, ARRAY_COUNT(waits), -1)) < 0)
        return FAIL(problem, "%m");
    char bytes[PART_BYTES];
    ssize_t count = waits[0].revents ? 0 : read(follower->lines_fd, bytes, sizeof bytes);
    if (count < 0)
        return FAIL(problem, "%m");
    buffer_add_bytes(part, bytes, (size_t)count);
    return 0;
}

static void release(struct follower *follower)
{
    cleanup_fd(&follower->lines_fd);
    cleanup_fd(&follower->writer.fd);
    contexts_give_back(follower->context);
}

static void stop_following(void *argument)
{
    struct follower *follower = argument;
    shutdown(follower->lines_fd, SHUT_RDWR);
    contexts_cancel_until(follower->context, follower->thread);
    release(follower);
}

static int start_following(struct follower *follower, struct problem *problem)
{
    if (!(follower->context = contexts_borrow(CONTEXT_FOR_LOGS, problem)))
        return problem->status;
    int pair[2] = { -1, -1 };
    int failed = socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) ? errno : 0;
    follower->lines_fd = pair[0];
    follower->writer.fd = pair[1];
    if (!failed && !(failed = pthread_create(&follower->thread, NULL, follow, follower)))
        return 0;
    release(follower);
    return FAIL(problem, "can't follow the logs: %s", strerror(failed));
}

static int answer_logs(struct request *request)
{
    AUTO_JSON json_object *entry = overview_find(request);
    if (!entry)
        return request->problem.status;
    struct follower *follower = arena_take(&request->arena, 1, sizeof *follower);
    if (!follower)
        return problem_no_memory(&request->problem);
    *follower = (struct follower){ .id = request->argument,
                                   .options = MEMORIES_LOG_OPTIONS_INIT,
                                   .client_fd = request_socket(request) };
    follower->options.flags = MEMORIES_LOG_FOLLOW;
    follower->options.node = request_parameter(request, "node");
    int64_t nodes = follower->options.node ? 1 : MAX(json_get_int(entry, "member_count", 1), 1);
    follower->options.lines = (uint32_t)MAX(LINES_MOST / nodes, LINES_LEAST);
    if (start_following(follower, &request->problem))
        return request->problem.status;
    request->content_type = "application/x-ndjson";
    request->produce = pass_on;
    request->produce_context = follower;
    request->release = stop_following;
    return 0;
}

const struct route logs_routes[] = {
    { .method = "GET", .path = "/page/logs/*", .right = RIGHT_READ, .answer = answer_logs },
    { 0 },
};
