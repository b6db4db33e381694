/* clock.c - the time by which duties are due, see clock.h */
#include "agent/base/clock.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "common/base/cleanup.h"

#define SPEED_MAX 1000000

static int64_t origin_ms, speed = 1;

bool clock_init(void)
{
    const char *text = secure_getenv("MEMORIES_AGENT_CLOCK");
    if (!text || !*text)
        return true;
    int used = 0;
    int64_t origin_s;
    if (sscanf(text, "%11" SCNd64 ":%7" SCNd64 "%n", &origin_s, &speed, &used) != 2 || text[used])
        return false;
    origin_ms = origin_s * SECOND_MS;
    return origin_s >= 0 && speed >= 1 && speed <= SPEED_MAX;
}

int64_t clock_ms(void)
{
    return origin_ms + (clock_now_ms() - origin_ms) * speed;
}

int64_t clock_real_ms(int64_t ms)
{
    return ms / speed;
}

struct clock_text clock_time_text(int64_t ms)
{
    struct clock_text result;
    clock_format(ms, false, result.text);
    return result;
}

int64_t clock_time_parse(const char *text)
{
    struct tm parts = { 0 };
    return text && strptime(text, "%Y-%m-%dT%H:%M:%S", &parts) ? timegm(&parts) : -1;
}

struct clock_text clock_duration_text(int64_t ms)
{
    static const struct unit {
        int64_t ms;
        char letter;
    } units[] = { { DAY_MS, 'd' }, { HOUR_MS, 'h' }, { MINUTE_MS, 'm' }, { SECOND_MS, 's' } };
    const struct unit *unit = units, *last = &units[ARRAY_COUNT(units) - 1];
    while (unit < last && ms < unit->ms)
        unit++;
    struct clock_text result;
    int length = snprintf(result.text, sizeof result.text, "%" PRId64 "%c", ms < 0 ? 0 : ms / unit->ms, unit->letter);
    int rest = unit < last ? (int)(ms % unit->ms / unit[1].ms) : 0;
    if (rest)
        snprintf(result.text + length, sizeof result.text - (size_t)length, " %d%c", rest, unit[1].letter);
    return result;
}
