/* body.c - collects a request's body in memory, or a bulk body in a file, within bounds for one and for all together */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "common/base/cleanup.h"
#include "common/base/io.h"
#include "common/service/http/exchange.h"
#include "common/service/http/request.h"

#define ALL_BODIES_BYTES_MAX ((size_t)32 << 20)
#define ALL_SPOOLED_BYTES_MAX ((size_t)2 * BULK_BYTES_MAX)

static unsigned long long announced_bytes(const struct request *request)
{
    const char *length = request_header(request, "Content-Length");
    return length ? strtoull(length, NULL, 10) : 0;
}

bool body_is_announced(const struct request *request)
{
    return announced_bytes(request) || request_header(request, "Transfer-Encoding");
}

static int refuse_size(struct exchange *exchange)
{
    bool could_be_bulk = exchange->route->is_bulk && exchange->body_bytes_max == BODY_BYTES_MAX;
    return problem_set(&exchange->request.problem, 413, "too_large", "the request body has more than %zu MiB: %s",
                       exchange->body_bytes_max >> 20,
                       could_be_bulk ? "send the data in several requests, or as application/x-ndjson or text/csv"
                                     : "send less data in each request");
}

int body_expect(struct exchange *exchange)
{
    struct request *request = &exchange->request;
    const char *encoding = request_header(request, "Content-Encoding");
    if (encoding && strcasecmp(encoding, "identity"))
        return problem_set(&request->problem, 415, "unsupported_encoding", "send the body without Content-Encoding");
    bool is_bulk = exchange->route->is_bulk && bulk_is_possible(request_header(request, "Content-Type"));
    exchange->body_bytes_max = is_bulk ? BULK_BYTES_MAX : BODY_BYTES_MAX;
    return announced_bytes(request) > exchange->body_bytes_max ? refuse_size(exchange) : 0;
}

/* Only bytes that have come count, so a length that is merely announced takes nothing from others. */
static int hold(atomic_size_t *sum, size_t sum_max, size_t *share, size_t count, struct problem *problem)
{
    *share += count;
    if (atomic_fetch_add(sum, count) + count <= sum_max || *share <= STEP_BYTES)
        return 0;
    return problem_set(problem, 503, "busy",
                       "the server is receiving too many large request bodies; try again shortly");
}

static void release_memory(struct exchange *exchange)
{
    buffer_clear(&exchange->body);
    exchange->service->body_bytes -= exchange->held_body_bytes;
    exchange->held_body_bytes = 0;
}

static int keep(struct exchange *exchange, const char *bytes, size_t count)
{
    struct problem *problem = &exchange->request.problem;
    const struct service_settings *settings = &exchange->service->settings;
    size_t bytes_max = MIN(ALL_BODIES_BYTES_MAX, settings->memory ? settings->memory().body_bytes : SIZE_MAX);
    if (hold(&exchange->service->body_bytes, bytes_max, &exchange->held_body_bytes, count, problem))
        return problem->status;
    buffer_add_bytes(&exchange->body, bytes, count);
    return exchange->body.failed ? problem_no_memory(problem) : 0;
}

/* Some file systems have no O_TMPFILE. */
static int open_nameless(const char *directory)
{
    char path[4096];
    int fd = open(directory, O_TMPFILE | O_RDWR | O_CLOEXEC, 0600);
    if (fd >= 0 || errno != EOPNOTSUPP)
        return fd;
    snprintf(path, sizeof path, "%s/.body.XXXXXX", directory);
    if ((fd = mkostemp(path, O_CLOEXEC)) >= 0)
        unlink(path);
    return fd;
}

static int fail_to_spool(struct problem *problem)
{
    if (errno == ENOSPC || errno == EDQUOT || errno == EFBIG)
        return problem_set(problem, 507, "disk_full",
                           "the server's disk has no space for this request body: send less data");
    return problem_set(problem, 500, "internal_error",
                       "the server can't store this request body in a temporary file: %m");
}

static int spool(struct exchange *exchange, const char *bytes, size_t count)
{
    struct problem *problem = &exchange->request.problem;
    if (hold(&exchange->service->spooled_bytes, ALL_SPOOLED_BYTES_MAX, &exchange->held_spooled_bytes, count, problem))
        return problem->status;
    return write_all(exchange->request.body_fd, bytes, count) ? fail_to_spool(problem) : 0;
}

static int move_to_file(struct exchange *exchange)
{
    if ((exchange->request.body_fd = open_nameless(exchange->service->settings.spool)) < 0)
        return fail_to_spool(&exchange->request.problem);
    int status = spool(exchange, exchange->body.data, exchange->body.length);
    release_memory(exchange);
    return status;
}

int body_take(struct exchange *exchange, const char *bytes, size_t count)
{
    struct request *request = &exchange->request;
    size_t before = request->body_bytes;
    if (count > exchange->body_bytes_max - before)
        return refuse_size(exchange);
    request->body_bytes += count;
    if (request->body_fd < 0 && request->body_bytes > BODY_BYTES_MAX && move_to_file(exchange))
        return request->problem.status;
    int status = request->body_fd < 0 ? keep(exchange, bytes, count) : spool(exchange, bytes, count);
    if (request->body_bytes / STEP_BYTES > before / STEP_BYTES)
        client_allow(exchange->client, exchange->service->settings.timeout_ms);
    return status;
}

void body_hand_over(struct exchange *exchange)
{
    struct request *request = &exchange->request;
    if (request->body_fd >= 0)
        lseek(request->body_fd, 0, SEEK_SET);
    else
        request->body = exchange->body.data ? exchange->body.data : "";
}

void body_release(struct exchange *exchange)
{
    release_memory(exchange);
    cleanup_fd(&exchange->request.body_fd);
    exchange->service->spooled_bytes -= exchange->held_spooled_bytes;
    exchange->held_spooled_bytes = 0;
}
