/* clock.c - this machine's clocks, and times as text, see clock.h */
#include "common/base/clock.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "common/base/digits.h"

#define CANCEL_LOOK_MS 50

static int64_t read_us(clockid_t id)
{
    struct timespec now;
    clock_gettime(id, &now);
    return (int64_t)now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

int64_t clock_now_ms(void)
{
    return read_us(CLOCK_REALTIME) / 1000;
}

int64_t clock_monotonic_ms(void)
{
    return read_us(CLOCK_MONOTONIC) / 1000;
}

int64_t clock_monotonic_us(void)
{
    return read_us(CLOCK_MONOTONIC);
}

int64_t clock_boot_ms(void)
{
    return read_us(CLOCK_BOOTTIME) / 1000;
}

void clock_wait(int64_t ms, const atomic_int *cancel)
{
    int64_t until = clock_monotonic_ms() + ms;
    for (int64_t left = ms; left > 0 && !(cancel && atomic_load(cancel)); left = until - clock_monotonic_ms()) {
        int64_t step = left < CANCEL_LOOK_MS ? left : CANCEL_LOOK_MS;
        nanosleep(&(struct timespec){ .tv_sec = step / 1000, .tv_nsec = step % 1000 * 1000000 }, NULL);
    }
}

/* ---- Text ---- */

char *clock_format(int64_t time_ms, bool with_ms, char text[CLOCK_TEXT_BYTES])
{
    int64_t ms = time_ms % 1000;
    time_t seconds = (time_t)(time_ms / 1000);
    if (ms < 0) {
        ms += 1000;
        seconds--;
    }
    struct tm parts = { 0 };
    gmtime_r(&seconds, &parts);
    size_t length = strftime(text, CLOCK_TEXT_BYTES, "%Y-%m-%dT%H:%M:%S", &parts);
    if (with_ms)
        snprintf(text + length, CLOCK_TEXT_BYTES - length, ".%03dZ", (int)ms);
    else
        snprintf(text + length, CLOCK_TEXT_BYTES - length, "Z");
    return text;
}

int clock_read_fraction_us(const char **at)
{
    int us = 0;
    for (int weight = 100000; isdigit((unsigned char)*++*at); weight /= 10)
        us += (**at - '0') * weight;
    return us;
}

/* "Z" or "+01:30" -> minutes east; -1 when neither. */
static int parse_offset(const char *at, int *minutes)
{
    int hours, rest, sign = *at == '-' ? -1 : 1;
    *minutes = 0;
    if (!strcmp(at, "Z") || !strcmp(at, "z"))
        return 0;
    if (*at != '+' && *at != '-')
        return -1;
    at++;
    if (!digits_read(&at, 2, &hours) || *at++ != ':' || !digits_read(&at, 2, &rest) || *at || hours > 23 || rest > 59)
        return -1;
    *minutes = (hours * 60 + rest) * sign;
    return 0;
}

int clock_parse(const char *text, int64_t *ms)
{
    struct tm parts = { 0 };
    int fraction = 0, offset = 0;
    const char *at = text;
    if (!digits_read(&at, 4, &parts.tm_year) || *at++ != '-' || !digits_read(&at, 2, &parts.tm_mon) || *at++ != '-' ||
        !digits_read(&at, 2, &parts.tm_mday))
        return -1;
    if (*at) {
        if (!strchr("Tt ", *at++) || !digits_read(&at, 2, &parts.tm_hour) || *at++ != ':' ||
            !digits_read(&at, 2, &parts.tm_min) || *at++ != ':' || !digits_read(&at, 2, &parts.tm_sec))
            return -1;
        fraction = *at == '.' ? clock_read_fraction_us(&at) / 1000 : 0;
        if (parse_offset(at, &offset))
            return -1;
    }
    struct tm given = parts;
    parts.tm_year -= 1900;
    parts.tm_mon -= 1;
    time_t seconds = timegm(&parts);
    /* timegm accepts values out of range and changes them: 31 February is not a date. */
    if (parts.tm_mon != given.tm_mon - 1 || parts.tm_mday != given.tm_mday || parts.tm_hour != given.tm_hour ||
        parts.tm_min != given.tm_min || (parts.tm_sec != given.tm_sec && given.tm_sec != 60))
        return -1;
    *ms = ((int64_t)seconds - offset * 60) * 1000 + fraction;
    return 0;
}

int64_t clock_parse_us(const char *text)
{
    const char *dot = text ? strchr(text, '.') : NULL;
    int64_t ms;
    return !text || clock_parse(text, &ms) || ms < 0 ? -1
                                                     : ms / 1000 * 1000000 + (dot ? clock_read_fraction_us(&dot) : 0);
}
