/* clock.c - the time by which duties are due, see clock.h */
#include "agent/base/clock.h"

#include <fnmatch.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>
#include <time.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"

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

int64_t clock_at_least_ms(int64_t ms, int64_t real_ms)
{
    return MAX(ms, real_ms * speed);
}

int64_t clock_limit_times(json_object *document, int64_t now_ms)
{
    int64_t most_ms = 0;
    json_each(document, element) {
        int64_t ahead_ms = clock_limit_times(element, now_ms);
        most_ms = MAX(most_ms, ahead_ms);
    }
    json_each_member(document, key, value) {
        int64_t ahead_ms = clock_limit_times(value, now_ms);
        if (json_object_is_type(value, json_type_int) && json_object_get_int64(value) > now_ms &&
            fnmatch("*_ms", key, 0) == 0) {
            ahead_ms = json_object_get_int64(value) - now_ms;
            json_object_set_int64(value, now_ms);
        }
        most_ms = MAX(most_ms, ahead_ms);
    }
    return most_ms;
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
