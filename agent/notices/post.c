/* post.c - the thread that delivers the notices of incidents, see couriers.h */
#include "agent/notices/couriers.h"

#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/param.h>

#include "agent/base/clock.h"
#include "agent/base/log.h"
#include "agent/notices/incidents.h"
#include "agent/notices/notice.h"
#include "agent/notices/routes.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"

#define FIRST_PAUSE_MS (5 * SECOND_MS)
#define LONGEST_PAUSE_MS (10 * MINUTE_MS)
/* After so many failures in a row the other routes tell of it. */
#define FAILURES_REPORTED 6
/* A notice is given up at this age, but not at once after the machine has slept for so long. */
#define GIVEN_UP_MS (3 * DAY_MS)
#define FAILURES_GIVEN_UP 12
/* Routes that have failed may be slow to fail again, so they leave couriers to the others. */
#define RETRYING_MAX (COURIERS_MAX / 2)

/* In real time. */
#define SHORTEST_PAUSE_MS 100
#define SAVE_AGAIN_MS 5000
#define ENDING_MS 3000
#define STUCK_MS (15 * MINUTE_MS)
#define NEVER INT64_MAX

struct errand {
    struct courier courier;
    char *route;
    json_object *delivery;
};

static struct {
    pthread_t thread;
    _Atomic int64_t end_ms;   /* monotonic; NEVER until post_stop */
    _Atomic int64_t woken_ms; /* monotonic; NEVER while the thread waits for work */
    int receipts;
    struct remarks remarks;
    struct errand errands[COURIERS_MAX];
    json_object *failing; /* {route: {"failures", "due_ms" (monotonic)}} */
} post;

/* ---- Outcomes ---- */

static int64_t failures_of(const char *route)
{
    return json_get_int(json_get(post.failing, route), "failures", 0);
}

static void count_failure(const char *route)
{
    int64_t failures = failures_of(route) + 1, pause_ms = FIRST_PAUSE_MS;
    for (int64_t i = 1; i < failures && pause_ms < LONGEST_PAUSE_MS; i++)
        pause_ms *= 2;
    pause_ms = clock_real_ms(pause_ms < LONGEST_PAUSE_MS ? pause_ms : LONGEST_PAUSE_MS);
    json_object *entry = json_ensure_object(post.failing, route);
    json_set_int(entry, "failures", failures);
    json_set_int(entry, "due_ms", clock_monotonic_ms() + (pause_ms > SHORTEST_PAUSE_MS ? pause_ms : SHORTEST_PAUSE_MS));
}

static bool is_too_old(json_object *notice)
{
    return clock_ms() - json_get_int(notice, "until_ms", json_get_int(notice, "since_ms", 0)) > GIVEN_UP_MS;
}

static void conclude(const char *route, json_object *delivery, enum outcome outcome, const char *reason)
{
    const char *id = json_get_string(delivery, "id");
    if (outcome == OUTCOME_DELIVERED) {
        json_object_object_del(post.failing, route);
        incidents_settle(id, route, true);
        return;
    }
    json_object *notice = json_get(delivery, "notice");
    const char *deployment = json_get_string(notice, "deployment_id");
    AUTO_FREE char *whom = route_describe(route);
    AUTO_FREE char *text = whom ? text_format("can't send notifications to %s: %s", whom, reason) : NULL;
    const char *words = text ? text : reason;
    if (outcome == OUTCOME_REFUSED || (failures_of(route) >= FAILURES_GIVEN_UP && is_too_old(notice))) {
        log_line(LOG_ERR, deployment, "%s; discarding one notification", words);
        incidents_settle(id, route, false);
        return;
    }
    count_failure(route);
    if (failures_of(route) == 1)
        log_line(LOG_WARNING, deployment, "%s; the agent will retry", words);
    if (failures_of(route) == FAILURES_REPORTED && strcmp(route, ROUTE_EVENTS) != 0)
        incidents_report_route(route, notice, words);
}

/* ---- Errands ---- */

static void errand_clear(struct errand *errand)
{
    free(errand->route);
    json_object_put(errand->delivery);
    *errand = (struct errand){ 0 };
}

static void errand_finish(struct errand *errand)
{
    char reason[REASON_BYTES_MAX];
    enum outcome outcome = courier_finish(&errand->courier, reason);
    conclude(errand->route, errand->delivery, outcome, reason);
    errand_clear(errand);
}

/* NULL: the route has to wait until a courier ends. */
static struct errand *find_free_errand(const char *route)
{
    struct errand *free_one = NULL;
    size_t retrying = 0;
    for (struct errand *errand = post.errands; errand < post.errands + COURIERS_MAX; errand++) {
        if (!errand->route)
            free_one = errand;
        else if (strcmp(errand->route, route) == 0)
            return NULL;
        else
            retrying += failures_of(errand->route) > 0;
    }
    return failures_of(route) && retrying >= RETRYING_MAX ? NULL : free_one;
}

static void send_courier(const char *route, json_object *delivery)
{
    struct errand *errand = find_free_errand(route);
    if (!errand || !(errand->route = strdup(route)))
        return;
    errand->delivery = json_ref(delivery);
    int failed = courier_start(&errand->courier, (size_t)(errand - post.errands), post.receipts, route, delivery);
    if (!failed)
        return;
    errand_clear(errand);
    char reason[REASON_BYTES_MAX];
    snprintf(reason, sizeof reason,
             "can't run " COURIER_PROGRAM ", which is expected in the agent's directory of helper programs: %s",
             strerror(failed));
    conclude(route, delivery, OUTCOME_FAILED, reason);
}

static void deliver(const char *route, json_object *delivery)
{
    const char *address = route_address(route);
    char reason[REASON_BYTES_MAX];
    if (strcmp(route, ROUTE_EVENTS) == 0)
        conclude(route, delivery, remarks_deliver(&post.remarks, json_get(delivery, "notice"), reason), reason);
    else if (address && !mime_is_address(address))
        conclude(route, delivery, OUTCOME_REFUSED,
                 "the recipient is not a valid e-mail address, such as operator@example.com");
    else if (address || json_get_string(delivery, "url"))
        send_courier(route, delivery);
    else if (json_object_object_get_ex(delivery, "url", NULL))
        conclude(route, delivery, OUTCOME_REFUSED,
                 "the webhook's URL is no longer known, so this notification can't be sent");
}

/* ---- The thread ---- */

/* Begins what is due. Returns when more is, unless there is news or a courier ends. */
static int64_t begin_deliveries(void)
{
    AUTO_JSON json_object *deliveries = incidents_deliveries();
    int64_t now_ms = clock_monotonic_ms(), next_ms = incidents_save() ? NEVER : now_ms + SAVE_AGAIN_MS;
    if (!deliveries)
        return now_ms + SAVE_AGAIN_MS;
    json_each_member(deliveries, route, delivery)
        if (json_get_int(json_get(post.failing, route), "due_ms", 0) <= now_ms)
            deliver(route, delivery);
    json_each_member(post.failing, failing_route, entry) {
        int64_t due_ms = json_get_int(entry, "due_ms", 0);
        if (!json_get(deliveries, failing_route))
            json_object_object_del(post.failing, failing_route);
        else if (due_ms > now_ms)
            next_ms = MIN(next_ms, due_ms);
    }
    if (!json_get(deliveries, ROUTE_EVENTS))
        remarks_rest(&post.remarks);
    return next_ms;
}

/* Waits for news, for the end of couriers, or until that time. false: the thread is to end. */
static bool await(int64_t until_ms)
{
    struct pollfd waits[COURIERS_MAX + 1] = { [COURIERS_MAX] = { .fd = incidents_news_fd(), .events = POLLIN } };
    bool is_idle = true;
    for (size_t i = 0; i < COURIERS_MAX; i++) {
        const struct courier *courier = &post.errands[i].courier;
        waits[i] = (struct pollfd){ .fd = courier->pid ? courier->output : -1, .events = POLLIN };
        is_idle = is_idle && !courier->pid;
    }
    int64_t end_ms = post.end_ms, now_ms = clock_monotonic_ms();
    bool is_done = is_idle && end_ms != NEVER; /* unless there is news */
    int64_t wait_ms = is_done ? 0 : MIN(MIN(until_ms, end_ms) - now_ms, INT32_MAX);
    post.woken_ms = NEVER;
    int ready = poll(waits, ARRAY_COUNT(waits), wait_ms > 0 ? (int)wait_ms : 0);
    post.woken_ms = clock_monotonic_ms();
    eventfd_t news;
    eventfd_read(incidents_news_fd(), &news);
    for (size_t i = 0; i < COURIERS_MAX; i++)
        if (waits[i].revents)
            errand_finish(&post.errands[i]);
    return now_ms < end_ms && (ready || !is_done);
}

/* Waits for the couriers of a former agent, and settles what they have delivered. false: the thread is to end. */
static bool take_over(void)
{
    if (!receipts_lock(post.receipts))
        log_line(LOG_INFO, NULL, "waiting for notifications that the previous agent process is still sending");
    while (!receipts_lock(post.receipts))
        if (!await(clock_monotonic_ms() + SHORTEST_PAUSE_MS))
            return false;
    AUTO_JSON json_object *deliveries = incidents_deliveries();
    json_each_member(deliveries, route, delivery)
        if (receipts_have(post.receipts, json_get_string(delivery, "id"), route))
            conclude(route, delivery, OUTCOME_DELIVERED, NULL);
    return true;
}

static void *run(void *unused)
{
    for (bool goes_on = take_over(); goes_on;)
        goes_on = await(begin_deliveries());
    incidents_save();
    return NULL;
}

static void post_clear(void)
{
    for (size_t i = 0; i < COURIERS_MAX; i++) {
        if (post.errands[i].courier.pid) /* it goes on alone */
            close(post.errands[i].courier.output);
        errand_clear(&post.errands[i]);
    }
    remarks_rest(&post.remarks);
    json_object_put(STEAL(post.failing));
    cleanup_fd(&post.receipts);
    incidents_close();
}

bool post_start(const struct settings *settings)
{
    if (!incidents_open(settings))
        return false;
    post.end_ms = NEVER;
    post.woken_ms = clock_monotonic_ms();
    post.receipts = receipts_open(settings->directory);
    post.remarks = (struct remarks){ .settings = settings };
    post.failing = json_object_new_object();
    int failed = post.failing ? pthread_create(&post.thread, NULL, run, NULL) : ENOMEM;
    if (!failed)
        return true;
    log_line(LOG_ERR, NULL, "can't start the thread that sends notifications: %s", strerror(failed));
    post_clear();
    return false;
}

bool post_is_stuck(void)
{
    return post.woken_ms <= clock_monotonic_ms() - STUCK_MS;
}

void post_stop(void)
{
    post.end_ms = clock_monotonic_ms() + ENDING_MS;
    eventfd_write(incidents_news_fd(), 1);
    pthread_join(post.thread, NULL);
    post_clear();
}
