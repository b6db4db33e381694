/* heartbeat.c - sends a request to a monitoring service each minute, see couriers.h */
#include "agent/notices/couriers.h"

#include <poll.h>
#include <string.h>
#include <unistd.h>

#include "agent/base/clock.h"
#include "agent/base/log.h"
#include "agent/notices/incidents.h"

#define KEY "heartbeat"
#define EVERY_MS MINUTE_MS
#define REAL_LEAST_MS 200
/* A service that has never got one may not watch yet, so failures are told from here too. */
#define FAILURES_REPORTED 5

static void count_failure(struct heartbeat *heartbeat, const char *reason)
{
    if (++heartbeat->failures == 1)
        log_line(LOG_WARNING, NULL, "can't send the heartbeat: %s; the agent will retry", reason);
    if (heartbeat->failures >= FAILURES_REPORTED)
        incident_begin((struct subject){ 0 }, KEY, "can't send the heartbeat to the URL of --heartbeat-file: %s",
                       reason);
}

static void collect(struct heartbeat *heartbeat)
{
    char reason[REASON_BYTES_MAX];
    if (poll(&(struct pollfd){ .fd = heartbeat->courier.output, .events = POLLIN }, 1, 0) <= 0)
        return;
    if (courier_finish(&heartbeat->courier, reason) != OUTCOME_DELIVERED) {
        count_failure(heartbeat, reason);
        return;
    }
    heartbeat->failures = 0;
    incident_end((struct subject){ 0 }, KEY);
}

int64_t heartbeat_advance(struct heartbeat *heartbeat, bool is_well)
{
    if (heartbeat->courier.pid)
        collect(heartbeat);
    int64_t now_ms = clock_monotonic_ms(), every_ms = clock_real_ms(clock_at_least_ms(EVERY_MS, REAL_LEAST_MS));
    if (now_ms < heartbeat->due_ms)
        return heartbeat->due_ms - now_ms;
    if (!is_well || heartbeat->courier.pid)
        return every_ms;
    heartbeat->due_ms = now_ms + every_ms;
    int failed = heartbeat->url ? courier_start_heartbeat(&heartbeat->courier, heartbeat->url) : 0;
    if (failed)
        count_failure(heartbeat, strerror(failed));
    if (!heartbeat->url) /* a former agent may have had one */
        incidents_dismiss((struct subject){ 0 }, KEY, NULL, "the heartbeat is no longer configured");
    return every_ms;
}

void heartbeat_clear(struct heartbeat *heartbeat)
{
    if (heartbeat->courier.pid) /* it goes on alone */
        close(heartbeat->courier.output);
}
