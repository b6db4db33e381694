/* when.c - parses and formats times and durations, see when.h */
#include "cli/terminal/when.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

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

static uint32_t unit_seconds(char unit)
{
    switch (unit) {
    case 's':
        return 1;
    case 'm':
        return 60;
    case 'h':
        return 3600;
    case 'd':
        return 86400;
    case 'w':
        return 7 * 86400;
    default:
        return 0;
    }
}

/* Reads a duration such as "1h30m". *end: the first character after it. 0 if there is none. */
static uint32_t read_duration(const char *text, const char **end)
{
    uint64_t total = 0;
    uint32_t number;
    const char *at;
    while ((at = read_number(text, &number)) && unit_seconds(*at)) {
        total += (uint64_t)number * unit_seconds(*at);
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
    end = read_number(text, &seconds);
    if (end && !*end)
        return seconds;
    seconds = read_duration(text, &end);
    return seconds && !*end ? seconds : 0;
}

/* Reads exactly this many digits. */
static const char *read_digits(const char *text, int count, int *number)
{
    *number = 0;
    for (int i = 0; i < count; i++, text++) {
        if (*text < '0' || *text > '9')
            return NULL;
        *number = *number * 10 + (*text - '0');
    }
    return text;
}

static const char *read_expected(const char *text, char expected)
{
    return text && *text == expected ? text + 1 : NULL;
}

static const char *read_date(const char *at, struct tm *tm)
{
    at = read_digits(at, 4, &tm->tm_year);
    at = read_expected(at, '-');
    at = at ? read_digits(at, 2, &tm->tm_mon) : NULL;
    at = read_expected(at, '-');
    at = at ? read_digits(at, 2, &tm->tm_mday) : NULL;
    tm->tm_year -= 1900;
    tm->tm_mon -= 1;
    return at;
}

static const char *read_clock(const char *at, struct tm *tm)
{
    at = read_digits(at, 2, &tm->tm_hour);
    at = read_expected(at, ':');
    at = at ? read_digits(at, 2, &tm->tm_min) : NULL;
    at = read_expected(at, ':');
    at = at ? read_digits(at, 2, &tm->tm_sec) : NULL;
    if (!at || *at != '.')
        return at;
    do /* fractions of a second are skipped, because no metric has them */
        at++;
    while (*at >= '0' && *at <= '9');
    return at;
}

/* Reads "Z" or "+01:00". */
static const char *read_offset(const char *at, int *seconds)
{
    *seconds = 0;
    if (*at == 'Z' || *at == 'z')
        return at + 1;
    if (*at != '+' && *at != '-')
        return NULL;
    int sign = *at == '-' ? -1 : 1, hours, minutes;
    at = read_digits(at + 1, 2, &hours);
    at = read_expected(at, ':');
    at = at ? read_digits(at, 2, &minutes) : NULL;
    if (!at || hours > 23 || minutes > 59)
        return NULL;
    *seconds = sign * (hours * 3600 + minutes * 60);
    return at;
}

/* timegm turns 31 April into 1 May, so the result is compared with what was given. */
static bool real_date(struct tm tm, time_t *seconds)
{
    struct tm normal = tm;
    *seconds = timegm(&normal);
    return normal.tm_mon == tm.tm_mon && normal.tm_mday == tm.tm_mday && normal.tm_hour == tm.tm_hour &&
           normal.tm_min == tm.tm_min && normal.tm_sec == tm.tm_sec;
}

static bool read_absolute(const char *text, time_t *seconds)
{
    struct tm tm = { 0 };
    int offset = 0;
    const char *at = read_date(text, &tm);
    if (at && (*at == 'T' || *at == 't' || *at == ' ')) {
        at = read_clock(at + 1, &tm);
        at = at ? read_offset(at, &offset) : NULL;
    }
    if (!at || *at || !real_date(tm, seconds))
        return false;
    *seconds -= offset;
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
