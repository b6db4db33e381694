/* fetch.c - waits for replies and judges their heads, see fetch.h */
#include "server/worker/fetch/fetch.h"

#include <ctype.h>
#include <errno.h>
#include <poll.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/eventfd.h>
#include <sys/param.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/service/support/problem.h"
#include "server/worker/fetch/transfer.h"

#define POLL_MS_MAX 60000
#define ATTEMPTS_MAX 4
#define FIRST_PAUSE_MS 100 /* it doubles */
#define PAUSE_MAX_MS 5000

static atomic_bool is_interrupted;
static int interrupt_fd = -1; /* readable from then on */

int fetch_set_up(struct problem *problem)
{
    CURLcode code = curl_global_init(CURL_GLOBAL_DEFAULT);
    if (code)
        return FAIL(problem, "libcurl does not start: %s", curl_easy_strerror(code));
    is_interrupted = false;
    interrupt_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    return interrupt_fd < 0 ? FAIL(problem, "can't create an eventfd: %s", strerror(errno)) : 0;
}

void fetch_tear_down(void)
{
    if (interrupt_fd < 0)
        return;
    pool_clear();
    curl_global_cleanup();
    cleanup_fd(&interrupt_fd);
}

void fetch_interrupt(void)
{
    is_interrupted = true;
    eventfd_write(interrupt_fd, 1);
}

void fetch_clear(struct fetch *fetch)
{
    if (fetch->transfer)
        transfer_free(STEAL(fetch->transfer));
    buffer_clear(&fetch->reply);
}

const char *fetch_header(struct fetch *fetch, const char *name)
{
    struct curl_header *header;
    if (!fetch->transfer || curl_easy_header(fetch->transfer->easy, name, 0, CURLH_HEADER, -1, &header))
        return NULL;
    return header->value;
}

static int64_t time_left_ms(const struct fetch *fetch)
{
    int64_t silent_ms = fetch->transfer->heard_ms + fetch->silence_ms;
    return (fetch->silence_ms && silent_ms < fetch->deadline_ms ? silent_ms : fetch->deadline_ms) -
           clock_monotonic_ms();
}

static bool has_news(const struct transfer *transfer, bool had_head, size_t had_bytes)
{
    return transfer->has_ended || (had_head ? transfer->body_bytes > had_bytes : transfer->has_head);
}

static bool is_abandoned(const struct fetch *fetch)
{
    return fetch->watched_fd && poll(&(struct pollfd){ .fd = *fetch->watched_fd, .events = POLLRDHUP }, 1, 0) > 0;
}

static void give_up(struct fetch *fetch)
{
    struct transfer *transfer = fetch->transfer;
    transfer->has_ended = true;
    if (is_interrupted)
        problem_set(&transfer->problem, 503, "stopping", "the worker is stopping; try again shortly");
    else if (is_abandoned(fetch))
        problem_set(&transfer->problem, 400, "client_gone", "the client has closed its connection");
    else
        problem_set(&transfer->problem, 504, "timeout", "%s %s in time; try again later", transfer->shown.text,
                    transfer->has_head ? "has not finished its reply" : "has not responded");
}

/* Until the head has come, or after it more of the body, or the end. */
static void await_news(struct fetch *fetch)
{
    struct transfer *transfer = fetch->transfer;
    bool had_head = transfer->has_head;
    size_t had_bytes = transfer->body_bytes;
    /* libcurl can wait for a socket's end only as for its bytes, so a socket that has bytes is watched no longer. */
    struct curl_waitfd waits[] = {
        { .fd = interrupt_fd, .events = CURL_WAIT_POLLIN },
        { .fd = fetch->watched_fd ? *fetch->watched_fd : -1, .events = CURL_WAIT_POLLIN },
    };
    while (!transfer->has_ended && !is_interrupted && clock_monotonic_ms() < fetch->deadline_ms) {
        transfer_step(fetch);
        if (has_news(transfer, had_head, had_bytes))
            return;
        int64_t left_ms = time_left_ms(fetch);
        if (left_ms <= 0 || is_abandoned(fetch))
            break;
        unsigned count = fetch->watched_fd && !waits[1].revents ? 2 : 1;
        curl_multi_poll(transfer->multi, waits, count, left_ms < POLL_MS_MAX ? (int)left_ms : POLL_MS_MAX, NULL);
    }
    if (!transfer->has_ended)
        give_up(fetch);
}

/* Reads a number and the byte `behind` it. */
static bool scan_number(const char **text, char behind, int64_t *number)
{
    char *end;
    if (!isdigit((unsigned char)**text))
        return false;
    *number = strtoll(*text, &end, 10);
    *text = end + 1;
    return *end == behind && *number < INT64_MAX;
}

/* "bytes 0-99/1234" (RFC 9110, section 14.4). Only the end of the file may cut a range short. */
static bool has_range_asked_for(struct fetch *fetch)
{
    const char *text = fetch_header(fetch, "Content-Range");
    if (!text || strncasecmp(text, "bytes ", strlen("bytes ")))
        return false;
    text += strlen("bytes ");
    int64_t first, last, end = fetch->offset + fetch->count;
    if (!scan_number(&text, '-', &first) || !scan_number(&text, '/', &last))
        return false;
    if (strcmp(text, "*") && !scan_number(&text, '\0', &fetch->total_bytes))
        return false;
    if (fetch->total_bytes >= 0 && fetch->total_bytes < end)
        end = fetch->total_bytes;
    return first == fetch->offset && first <= last && last + 1 == end;
}

static int judge_head(struct fetch *fetch, struct problem *problem)
{
    const char *url = fetch->transfer->shown.text, *location = fetch_header(fetch, "Location");
    if (fetch->status / 100 == 3 && location)
        return problem_set(problem, 502, "redirected",
                           "%s redirects to %s, and redirects are not followed; configure the final address", url,
                           url_shown(location).text);
    curl_off_t length = -1;
    if (fetch->status == 200 && !fetch_header(fetch, "Content-Encoding"))
        curl_easy_getinfo(fetch->transfer->easy, CURLINFO_CONTENT_LENGTH_DOWNLOAD_T, &length);
    fetch->total_bytes = length;
    if (!fetch->count || fetch->status / 100 != 2)
        return 0;
    if (fetch->status != 206 && (fetch->offset || length < 0 || length > fetch->count))
        return problem_set(problem, 502, "no_ranges",
                           "%s ignores the header Range; put the file on a server that supports range requests", url);
    if (fetch->status == 206 && !has_range_asked_for(fetch))
        return problem_set(problem, 502, "bad_reply", "%s returned a different range of bytes than was requested", url);
    return 0;
}

static int report(struct fetch *fetch, struct problem *problem)
{
    const struct transfer *transfer = fetch->transfer;
    fetch->is_whole = transfer->has_ended && !transfer->problem.status;
    if (transfer->problem.status)
        *problem = transfer->problem;
    return transfer->problem.status;
}

static int try_once(struct fetch *fetch, struct problem *problem)
{
    fetch_clear(fetch);
    fetch->status = 0;
    fetch->total_bytes = -1;
    fetch->is_whole = false;
    if (reach_check(fetch->reach, fetch->url, problem))
        return problem->status;
    if (fetch->bearer && strpbrk(fetch->bearer, "\r\n"))
        return FAIL(problem, "the access key for %s has a line break; give it as one line", url_shown(fetch->url).text);
    struct transfer *transfer = fetch->transfer = transfer_new(fetch);
    if (!transfer)
        return problem_no_memory(problem);
    await_news(fetch);
    if (!transfer->has_head)
        return report(fetch, problem);
    if (judge_head(fetch, problem))
        return problem->status;
    /* A failure within the body is for fetch_continue to tell, however early it came. */
    return transfer->problem.status ? 0 : report(fetch, problem);
}

/* How long to wait before the next attempt; -1 if there is no use in one. */
static int64_t pause_ms(struct fetch *fetch, int attempt)
{
    bool may_pass = fetch->status == 429 || (fetch->status >= 500 && fetch->status != 501);
    if (!fetch->is_repeatable || !may_pass || attempt + 1 == ATTEMPTS_MAX)
        return -1;
    const char *asked = fetch_header(fetch, "Retry-After");
    double wait_ms = MAX(FIRST_PAUSE_MS << attempt, asked ? strtod(asked, NULL) * 1000 : 0);
    return wait_ms <= PAUSE_MAX_MS && clock_monotonic_ms() + (int64_t)wait_ms < fetch->deadline_ms ? (int64_t)wait_ms
                                                                                                   : -1;
}

int fetch_begin(struct fetch *fetch, struct problem *problem)
{
    for (int attempt = 0;; attempt++) {
        if (try_once(fetch, problem))
            return problem->status;
        int64_t wait_ms = pause_ms(fetch, attempt);
        if (wait_ms < 0)
            return 0;
        poll(&(struct pollfd){ .fd = interrupt_fd, .events = POLLIN }, 1, (int)wait_ms);
    }
}

int fetch_continue(struct fetch *fetch, struct problem *problem)
{
    size_t had_bytes = fetch->transfer->body_bytes;
    await_news(fetch);
    bool has_grown = fetch->transfer->body_bytes > had_bytes;
    return has_grown && fetch->transfer->problem.status ? 0 : report(fetch, problem);
}

int fetch_all(struct fetch *fetch, struct problem *problem)
{
    int status = fetch_begin(fetch, problem);
    while (!status && !fetch->is_whole)
        status = fetch_continue(fetch, problem);
    return status;
}
