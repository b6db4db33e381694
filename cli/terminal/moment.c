/* moment.c - the moment to which data are restored, see when.h */
#include "cli/terminal/when.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/digits.h"
#include "common/base/text.h"

#define SECOND_US INT64_C(1000000)
#define DAY_S 86400
#define DIGITS "0123456789"
#define LETTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
#define NOT_A_TIME "is not a time: write 14:05, \"yesterday 2pm\", \"2026-02-25 14:05:30 UTC\" or \"10m ago\""

static const struct unit {
    const char *name;
    int seconds;
} units[] = { { "weeks", 7 * DAY_S }, { "days", DAY_S }, { "hours", 3600 }, { "minutes", 60 }, { "seconds", 1 } };

/* ---- Reading. Each function moves *at behind what it has understood. ---- */

static bool read_word(const char **at, const char *word)
{
    bool fits = strspn(*at, LETTERS) == strlen(word) && !strncasecmp(*at, word, strlen(word));
    *at += fits ? strlen(word) : 0;
    return fits;
}

/* strptime leaves traces of a failure, and stops within a number or a word. */
static bool read_form(const char **at, const char *form, struct tm *tm)
{
    struct tm read = *tm;
    const char *end = strptime(*at, form, &read);
    if (!end || (isdigit((unsigned char)end[-1]) ? isdigit((unsigned char)*end) : isalpha((unsigned char)*end)))
        return false;
    *tm = read;
    *at = end;
    return true;
}

static int read_fraction_us(const char **at)
{
    return (**at == '.' || **at == ',') && isdigit((unsigned char)(*at)[1]) ? clock_read_fraction_us(at) : 0;
}

/* "1h30m", "-1h", "1 hour 30 min ago" */
static bool parse_relative(const char *at, int64_t now_us, int64_t *us)
{
    *us = now_us;
    at += *at == '-';
    do {
        size_t digits = strspn(at, DIGITS), i = 0;
        const char *unit = at + digits + strspn(at + digits, " ");
        size_t letters = strspn(unit, LETTERS);
        while (i < ARRAY_COUNT(units) && strncmp(units[i].name, unit, letters) != 0)
            i++;
        if (!digits || digits > 6 || !letters || i == ARRAY_COUNT(units) || *us < 0)
            return false;
        *us -= strtol(at, NULL, 10) * SECOND_US * units[i].seconds;
        at = unit + letters + strspn(unit + letters, " ");
    } while (*at && strcmp(at, "ago") != 0);
    return true;
}

static bool parse_epoch(const char *at, int64_t *us)
{
    size_t digits = *at++ == '@' ? strspn(at, DIGITS) : 0;
    if (!digits || digits > 11)
        return false;
    *us = strtoll(at, NULL, 10) * SECOND_US;
    at += digits;
    *us += read_fraction_us(&at);
    return !*at;
}

/* The parts of a time may come in any order, as `date` has another one in each locale; but each only once. */
enum part { YEAR = 1, MONTH = 2, DAY = 4, WEEKDAY = 8, DAY_WORD = 16, CLOCK = 32, ZONE = 64, ABBREVIATION = 128 };

struct parts {
    unsigned given;
    struct tm tm, weekday;
    int fraction_us;
    bool is_yesterday, has_offset;
    char zone[64]; /* a value for TZ */
    char abbreviation[8];
};

static bool read_offset(const char **at, struct parts *parts)
{
    bool is_east = *(*at)++ == '+';
    int hours, minutes = 0;
    if (!digits_read(at, strspn(*at, DIGITS) == 1 ? 1 : 2, &hours))
        return false;
    bool has_minutes = **at == ':' || isdigit((unsigned char)**at);
    *at += **at == ':';
    if ((has_minutes && !digits_read(at, 2, &minutes)) || hours > 23 || minutes > 59)
        return false;
    snprintf(parts->zone, sizeof parts->zone, "UTC%c%d:%d", is_east ? '-' : '+', hours, minutes); /* POSIX's sign */
    return parts->has_offset = true;
}

/* The C library would take a zone that it does not know for UTC. */
static unsigned read_zone(const char **at, struct parts *parts)
{
    int length = (int)strspn(*at, LETTERS);
    if (!length || (*at)[length] != '/') {
        *at += snprintf(parts->abbreviation, sizeof parts->abbreviation, "%.*s", length, *at);
        return length && length <= 5 ? ABBREVIATION : 0;
    }
    *at += snprintf(parts->zone, sizeof parts->zone, "%.*s", (int)strspn(*at, LETTERS DIGITS "/_+-"), *at);
    const char *directory = text_of_variable("TZDIR");
    AUTO_FREE char *path = text_format("%s/%s", directory ? directory : "/usr/share/zoneinfo", parts->zone);
    struct stat info;
    return path && !stat(path, &info) && S_ISREG(info.st_mode) ? ZONE : 0;
}

/* Returns which parts it has read, or 0. */
static unsigned read_part(const char **at, struct parts *parts)
{
    static const struct {
        const char *form;
        unsigned parts;
    } forms[] = { { "%Y%m%dT%H%M%S", YEAR | MONTH | DAY | CLOCK },
                  { "%Y-%m-%d", YEAR | MONTH | DAY },
                  { "%d/%b/%Y:%H:%M:%S", YEAR | MONTH | DAY | CLOCK }, /* of a web server's log */
                  { "%I:%M:%S %p", CLOCK },
                  { "%I:%M %p", CLOCK },
                  { "%I %p", CLOCK },
                  { "%H:%M:%S", CLOCK },
                  { "%H:%M", CLOCK },
                  { "%b", MONTH },
                  { "%d", DAY },
                  { "%Y", YEAR } };
    if (parts->given & DAY && toupper((unsigned char)**at) == 'T' && isdigit((unsigned char)(*at)[1]))
        ++*at;
    for (size_t i = 0; i < ARRAY_COUNT(forms); i++) {
        if (!read_form(at, forms[i].form, &parts->tm))
            continue;
        if (!strcmp(forms[i].form, "%H:%M:%S"))
            parts->fraction_us = read_fraction_us(at);
        return forms[i].parts;
    }
    if (read_word(at, "noon") && (parts->tm.tm_hour = 12))
        return CLOCK;
    if (read_form(at, "%a", &parts->weekday))
        return WEEKDAY;
    if (read_word(at, "today") || (read_word(at, "yesterday") && (parts->is_yesterday = true)))
        return DAY_WORD;
    if (**at == '+' || **at == '-')
        return read_offset(at, parts) ? ZONE : 0;
    return read_zone(at, parts);
}

static void set_zone(const char *zone)
{
    zone ? setenv("TZ", zone, 1) : unsetenv("TZ");
    tzset();
}

/* What a clock in the zone of TZ showed, as if that were UTC. -1: there is no such day. */
static time_t wall_time(const struct parts *parts, time_t now)
{
    struct tm today, tm = parts->tm;
    localtime_r(&now, &today);
    tm.tm_year = parts->given & YEAR ? tm.tm_year : today.tm_year - (parts->given & MONTH && tm.tm_mon > today.tm_mon);
    if (parts->given & DAY) {
        time_t wall = timegm(&tm);
        bool has_other_weekday = parts->given & WEEKDAY && tm.tm_wday != parts->weekday.tm_wday;
        return tm.tm_mday != parts->tm.tm_mday || has_other_weekday ? -1 : wall;
    }
    int days_back = parts->given & WEEKDAY ? (today.tm_wday - parts->weekday.tm_wday + 7) % 7 : parts->is_yesterday;
    tm.tm_mon = today.tm_mon;
    tm.tm_mday = today.tm_mday - days_back;
    time_t wall = timegm(&tm);
    return parts->given & WEEKDAY && wall > now + today.tm_gmtoff ? wall - 7 * DAY_S : wall;
}

/* Tries the offsets of the day before and of the day after. mktime would guess where both fit, or neither. */
static const char *resolve(const struct parts *parts, time_t wall, int64_t *us)
{
    bool is_abbreviated = *parts->abbreviation && !parts->has_offset, is_found = false;
    for (time_t near = wall - DAY_S; near <= wall + DAY_S; near += 2 * DAY_S) {
        struct tm tm;
        time_t seconds = wall - localtime_r(&near, &tm)->tm_gmtoff;
        localtime_r(&seconds, &tm);
        if (seconds + tm.tm_gmtoff != wall || (is_abbreviated && strcasecmp(tm.tm_zone, parts->abbreviation) != 0))
            continue;
        if (is_found && *us / SECOND_US != seconds)
            return "occurred twice, because the clocks were set back: add the UTC offset, such as +02:00";
        *us = seconds * SECOND_US + parts->fraction_us;
        is_found = true;
    }
    if (is_found)
        return NULL;
    if (is_abbreviated)
        return "has a time zone abbreviation that does not match this machine's time zone on that date: "
               "write UTC, +01:00 or Europe/Berlin";
    return "did not occur, because the clocks were set forward";
}

static const char *parse_parts(const char *at, time_t now, int64_t *us)
{
    struct parts parts = { 0 };
    while (*(at += strspn(at, " ,\n")) && !(*at == '(' && parts.has_offset)) { /* as moment_in_full writes it */
        if (read_word(&at, "at"))
            continue;
        unsigned part = read_part(&at, &parts);
        if (!part || parts.given & part)
            return strchr(parts.zone, '/') && !(parts.given & ZONE) ? "names an unknown time zone" : NOT_A_TIME;
        parts.given |= part;
    }
    unsigned day = parts.given & (YEAR | MONTH | DAY | WEEKDAY | DAY_WORD);
    const char *word = parts.abbreviation;
    if ((day && day != WEEKDAY && day != DAY_WORD && (day & (MONTH | DAY | DAY_WORD)) != (MONTH | DAY)) ||
        read_word(&word, "am") || read_word(&word, "pm"))
        return NOT_A_TIME;
    if (!(parts.given & CLOCK))
        return day ? "is a whole day, not a point in time: add the time of day, such as 14:05" : NOT_A_TIME;
    if (!*parts.zone && (read_word(&word, "Z") || read_word(&word, "UTC") || read_word(&word, "GMT")))
        read_offset(&(const char *){ "+0" }, &parts);
    AUTO_FREE char *own_zone = NULL;
    if (!text_keep(&own_zone, secure_getenv("TZ")))
        return "can't be read: out of memory";
    set_zone(*parts.zone ? parts.zone : own_zone);
    time_t wall = wall_time(&parts, now);
    const char *problem = wall < 0 ? "names a day that does not exist" : resolve(&parts, wall, us);
    set_zone(own_zone);
    return problem;
}

const char *moment_parse(const char *text, int64_t now_us, int64_t *us)
{
    bool is_read = parse_relative(strcmp(text, "now") ? text : "0s", now_us, us) || parse_epoch(text, us);
    const char *problem = is_read ? NULL : parse_parts(text, (time_t)(now_us / SECOND_US), us);
    if (problem)
        return problem;
    if (*us > now_us)
        return "is in the future";
    return *us < 0 ? "is before 1970" : NULL;
}

/* ---- Writing ---- */

static struct moment_text format(const struct tm *tm, const char *separator, int fraction_us, const char *zone)
{
    struct moment_text result;
    int digits = fraction_us ? 6 : 0;
    for (; digits && fraction_us % 10 == 0; digits--)
        fraction_us /= 10;
    snprintf(result.text, sizeof result.text, "%04d-%02d-%02d%s%02d:%02d:%02d%s%.*d%s", tm->tm_year + 1900,
             tm->tm_mon + 1, tm->tm_mday, separator, tm->tm_hour, tm->tm_min, tm->tm_sec, digits ? "." : "", digits,
             fraction_us, zone);
    return result;
}

struct moment_text moment_utc(int64_t us)
{
    return format(gmtime_r(&(time_t){ us / SECOND_US }, &(struct tm){ 0 }), "T", (int)(us % SECOND_US), "Z");
}

struct moment_text moment_local(const char *rfc3339)
{
    int64_t us = clock_parse_us(rfc3339);
    struct tm tm;
    char zone[32];
    if (us < 0 || !localtime_r(&(time_t){ us / SECOND_US }, &tm) ||
        !strftime(zone, sizeof zone, isalpha((unsigned char)*tm.tm_zone) ? " %Z %z" : " %z", &tm))
        return (struct moment_text){ "-" };
    return format(&tm, " ", (int)(us % SECOND_US), zone);
}

struct moment_text moment_in_full(const char *rfc3339, int64_t now_us)
{
    struct moment_text result = { "an unknown time" };
    int64_t us = clock_parse_us(rfc3339);
    if (us >= 0)
        snprintf(result.text, sizeof result.text, "%.64s (%.32s, %.32s ago)", moment_local(rfc3339).text,
                 moment_utc(us).text, moment_duration(MAX(now_us - us, 0) / SECOND_US).text);
    return result;
}

struct moment_text moment_duration(int64_t seconds)
{
    struct moment_text result;
    const struct unit *unit = &units[1];
    while (unit->seconds > MAX(seconds, 1))
        unit++;
    int rest = unit->seconds > 1 ? (int)(seconds % unit->seconds / unit[1].seconds) : 0;
    int length = snprintf(result.text, sizeof result.text, "%lld%c", (long long)seconds / unit->seconds, *unit->name);
    if (rest)
        snprintf(result.text + length, sizeof result.text - (size_t)length, " %d%c", rest, *unit[1].name);
    return result;
}

struct moment_text moment_relative(const char *rfc3339, time_t now)
{
    struct moment_text result = { "at an unknown time" };
    time_t then = rfc3339 ? when_seconds(rfc3339) : -1;
    if (then > now)
        snprintf(result.text, sizeof result.text, "in %.32s", moment_duration(then - now).text);
    else if (then >= 0)
        snprintf(result.text, sizeof result.text, "%.32s ago", moment_duration(now - then).text);
    return result;
}
