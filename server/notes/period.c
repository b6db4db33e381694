/* period.c - instants, days and periods as text (RFC 3339; OGC API Features, parameter datetime), see filter.h */
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "server/notes/filter.h"

#define SECOND_US INT64_C(1000000)
#define MINUTE_US (60 * SECOND_US)
#define DAY_US (24 * 60 * MINUTE_US)
#define PERIOD_BYTES_MAX 100
#define LEAP_SECOND 60

static const char malformed[] = "write it as 2026-05-03T14:00:00Z or 2026-05-03, or two of these with \"/\" between "
                                "them and \"..\" for an open end";

static bool is_digit(char byte)
{
    return byte >= '0' && byte <= '9';
}

/* Takes one byte if it is among these. */
static bool take(const char **at, const char *bytes)
{
    bool is_there = **at && strchr(bytes, **at);
    *at += is_there;
    return is_there;
}

static bool take_digits(const char **at, int count, int *value)
{
    for (*value = 0; count && is_digit(**at); count--)
        *value = *value * 10 + (*(*at)++ - '0');
    return !count;
}

static int days_of_month(int year, int month)
{
    static const int days[] = { 31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31 };
    return days[month - 1] + (month == 2 && year % 4 == 0 && (year % 100 || year % 400 == 0));
}

/* Days since a day long ago. Years begin in March here, so that a leap day is the last one of its year. */
static int64_t day_number(int year, int month, int day)
{
    int years = year + 400 - (month <= 2), months = (month + 9) % 12;
    return years * 365 + years / 4 - years / 100 + years / 400 + (153 * months + 2) / 5 + day;
}

/* These return NULL, or what is wrong. */

static const char *take_day(const char **at, int64_t *begins_us)
{
    int year, month, day;
    if (!take_digits(at, 4, &year) || !take(at, "-") || !take_digits(at, 2, &month) || !take(at, "-") ||
        !take_digits(at, 2, &day))
        return malformed;
    if (month < 1 || month > 12 || day < 1 || day > days_of_month(year, month))
        return "the calendar has no such day; the order is year, month, day";
    *begins_us = (day_number(year, month, day) - day_number(1970, 1, 1)) * DAY_US;
    return NULL;
}

static bool take_hours_and_minutes(const char **at, int64_t *us)
{
    int hours, minutes;
    if (!take_digits(at, 2, &hours) || !take(at, ":") || !take_digits(at, 2, &minutes))
        return false;
    *us = (hours * 60 + minutes) * MINUTE_US;
    return hours < 24 && minutes < 60;
}

static const char *take_time_of_day(const char **at, int64_t *us)
{
    int seconds;
    int64_t fraction_us = 0;
    if (!take_hours_and_minutes(at, us) || !take(at, ":") || !take_digits(at, 2, &seconds) || seconds > LEAP_SECOND)
        return "the time of day must be from 00:00:00 to 23:59:59, with its seconds";
    if (take(at, ".")) {
        if (!is_digit(**at))
            return malformed;
        for (int64_t unit_us = SECOND_US / 10; is_digit(**at); unit_us /= 10)
            fraction_us += (*(*at)++ - '0') * unit_us;
    }
    *us += seconds == LEAP_SECOND ? MINUTE_US - 1 : seconds * SECOND_US + fraction_us;
    return NULL;
}

static const char *take_offset(const char **at, int64_t *us)
{
    bool is_behind = **at == '-';
    *us = 0;
    if (take(at, "Zz"))
        return NULL;
    if (**at == ' ' && is_digit((*at)[1]))
        return "its offset has no sign; in a URL, write + as %2B";
    if (!take(at, "+-") || !take_hours_and_minutes(at, us))
        return "it must end in its zone: Z for UTC, or an offset such as +02:00";
    *us = is_behind ? -*us : *us;
    return NULL;
}

/* An instant, or a whole day of UTC. */
static const char *take_moment(const char **at, struct period *period)
{
    int64_t day_us, time_us, offset_us;
    const char *error = take_day(at, &day_us);
    if (error)
        return error;
    if (!take(at, "Tt ")) {
        *period = (struct period){ day_us, day_us + DAY_US - 1 };
        return NULL;
    }
    if ((error = take_time_of_day(at, &time_us)) || (error = take_offset(at, &offset_us)))
        return error;
    period->begins_us = period->ends_us = day_us + time_us - offset_us;
    return NULL;
}

/* One side of the "/". */
static const char *take_end(const char **at, struct period *period)
{
    *period = (struct period){ INT64_MIN, INT64_MAX };
    if (!strncmp(*at, "..", 2))
        *at += 2;
    else if (**at && **at != '/')
        return take_moment(at, period);
    return NULL;
}

static const char *take_period(const char **at, struct period *period)
{
    struct period last;
    const char *error = take_end(at, period);
    if (error || (error = take(at, "/") ? take_end(at, &last) : malformed))
        return error;
    period->ends_us = last.ends_us;
    return period->begins_us > period->ends_us ? "it ends before it begins" : NULL;
}

int period_parse(const char *text, struct period *period, struct problem *problem)
{
    const char *at = text, *error = strchr(text, '/') ? take_period(&at, period) : take_moment(&at, period);
    if (!error && (*at || at - text > PERIOD_BYTES_MAX))
        error = malformed;
    return error ? problem_invalid(problem, NULL, "\"%.*s\" is not a time: %s", PERIOD_BYTES_MAX, text, error) : 0;
}

bool instant_write(int64_t instant_us, char text[INSTANT_BYTES])
{
    int64_t fraction_us = (instant_us % SECOND_US + SECOND_US) % SECOND_US;
    struct tm utc;
    if (instant_us == INT64_MIN || instant_us == INT64_MAX ||
        !gmtime_r(&(time_t){ (instant_us - fraction_us) / SECOND_US }, &utc) || utc.tm_year + 1900 < 0 ||
        utc.tm_year + 1900 > 9999)
        return false;
    int length = snprintf(text, INSTANT_BYTES, "%04d-%02d-%02dT%02d:%02d:%02dZ", utc.tm_year + 1900, utc.tm_mon + 1,
                          utc.tm_mday, utc.tm_hour, utc.tm_min, utc.tm_sec);
    if (fraction_us)
        snprintf(text + length - 1, INSTANT_BYTES - (size_t)length + 1, ".%06dZ", (int)fraction_us);
    return true;
}
