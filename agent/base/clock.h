/*
 * clock.h - the time by which duties are due
 *
 * It is this machine's, unless a test has set MEMORIES_AGENT_CLOCK=ORIGIN:SPEED. Then it runs SPEED times as fast from
 * ORIGIN on, a time in seconds since 1970; so it goes on while the agent does not run. The library keeps its own time.
 */
#ifndef AGENT_BASE_CLOCK_H
#define AGENT_BASE_CLOCK_H

#include <json-c/json.h>
#include <stdint.h>

#include "common/base/clock.h"

#define SECOND_MS INT64_C(1000)
#define MINUTE_MS (60 * SECOND_MS)
#define HOUR_MS (60 * MINUTE_MS)
#define DAY_MS (24 * HOUR_MS)

/* Reads the variable, before there are threads. false: it has another form. */
bool clock_init(void);

/* Since 1970. It may be set back, so a time that was saved may lie in the future: see clock_limit_times. */
int64_t clock_ms(void);
/* How long `ms` of this clock really take. */
int64_t clock_real_ms(int64_t ms);
/* `ms`, or more if the clock is so quick that they would take less than `real_ms`. For waits on real work. */
int64_t clock_at_least_ms(int64_t ms, int64_t real_ms);
/* A time in the future counts as now: lowers the numbers under all keys that end in "_ms", at any depth. Returns by how
 * much the latest one was ahead; 0: nothing has changed. */
int64_t clock_limit_times(json_object *document, int64_t now_ms);
/* Whether `ms` have passed between the two times. So they have if the clock was set back by more than that. */
static inline bool clock_has_passed(int64_t then_ms, int64_t now_ms, int64_t ms)
{
    return now_ms - then_ms >= ms || then_ms - now_ms > ms;
}

struct clock_text {
    char text[CLOCK_TEXT_BYTES];
};
/* "2026-02-25T12:34:56Z" */
struct clock_text clock_time_text(int64_t ms);
/* Reads such a text as seconds since 1970. -1: it is NULL, or has another form. */
int64_t clock_time_parse(const char *text);
/* The two largest units: "45s", "2m 5s", "3h", "2d 4h". */
struct clock_text clock_duration_text(int64_t ms);

#endif
