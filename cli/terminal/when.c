/* when.c - parses and formats times and durations, see when.h */
#include "cli/terminal/when.h"

#include <limits.h>
#include <string.h>

#include "common/base/clock.h"

/* Reads a number that has only digits (strtoul would also accept spaces and signs). Returns its end, or NULL if there
 * is no number or it is too large. */
static const char *read_number(const char *text, uint32_t *number)
{
    uint64_t value = 0;
    const char *at = text;
    for (; *at >= '0' && *at <= '9'; at++) {
        value = value * 10 + (uint64_t)(*at - '0');
        if (value > UINT32_MAX)
            return NULL;
    }
    *number = (uint32_t)value;
    return at == text ? NULL : at;
}

bool read_count(const char *text, uint32_t *count)
{
    const char *end = read_number(text, count);
    return end && !*end;
}

/* 0 if it is not a unit. */
static const uint32_t unit_seconds[UCHAR_MAX + 1] = {
    ['s'] = 1, ['m'] = 60, ['h'] = 3600, ['d'] = 86400, ['w'] = 7 * 86400
};

/* Reads a duration such as "1h30m". *end: the first character after it. 0 if there is none. */
static uint32_t read_duration(const char *text, const char **end)
{
    uint64_t total = 0;
    uint32_t number;
    const char *at;
    while ((at = read_number(text, &number)) && unit_seconds[(unsigned char)*at]) {
        total += (uint64_t)number * unit_seconds[(unsigned char)*at];
        if (total > UINT32_MAX)
            return 0;
        text = at + 1;
    }
    *end = text;
    return (uint32_t)total;
}

uint32_t duration_parse(const char *text)
{
    const char *end;
    uint32_t seconds;
    if (read_count(text, &seconds))
        return seconds;
    seconds = read_duration(text, &end);
    return seconds && !*end ? seconds : 0;
}

/* Fractions of a second are dropped, because no metric has them. */
static bool read_absolute(const char *text, time_t *seconds)
{
    int64_t ms;
    if (clock_parse(text, &ms))
        return false;
    *seconds = (time_t)(ms / 1000 - (ms % 1000 < 0));
    return true;
}

static bool read_relative(const char *text, time_t now, time_t *seconds)
{
    bool minus = *text == '-';
    const char *end;
    uint32_t back = read_duration(text + minus, &end);
    if (!back || (*end && (minus || strcmp(end, " ago") != 0)))
        return false;
    *seconds = now - (time_t)back;
    return true;
}

bool when_format(time_t seconds, char text[WHEN_TEXT_BYTES])
{
    struct tm tm;
    if (gmtime_r(&seconds, &tm) && strftime(text, WHEN_TEXT_BYTES, "%Y-%m-%dT%H:%M:%SZ", &tm))
        return true;
    text[0] = '\0';
    return false;
}

char *when_parse(const char *text, time_t now)
{
    time_t seconds = now;
    if (strcmp(text, "now") != 0 && !read_relative(text, now, &seconds) && !read_absolute(text, &seconds))
        return NULL;
    char result[WHEN_TEXT_BYTES];
    return when_format(seconds, result) ? strdup(result) : NULL;
}

time_t when_seconds(const char *rfc3339)
{
    time_t seconds;
    return read_absolute(rfc3339, &seconds) ? seconds : -1;
}
