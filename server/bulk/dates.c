/* dates.c - dates and times as spreadsheets and databases write them, see dates.h */
#include "server/bulk/dates.h"

#include <ctype.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <time.h>

#include "common/base/text.h"
#include "server/bulk/input.h"

#define DIGITS "0123456789"
#define MONTHS 12
#define NAMED_YEAR_FIRST 1900 /* as in zones.py */
#define NAMED_YEAR_LAST 2099
#define NARROW_SPACE "\xE2\x80\xAF" /* U+202F, which ICU writes before AM and PM */

struct date {
    int year, month, day;
    bool may_be_swapped; /* month and day */
};

struct clock {
    int hours, minutes, seconds;
    const char *fraction;
    int fraction_digits;
};

struct zone {
    char sign; /* or 'Z' */
    int hours, minutes;
};

struct zone_change {
    int32_t local_minute; /* since 1970: the first with this offset that is neither skipped nor repeated */
    int16_t offset_minutes;
};

static const struct named_zone {
    const char *names;                 /* with a space before and behind each */
    const struct zone_change *changes; /* ascending, up to INT32_MAX */
} named_zones[] = {
#include "server/bulk/zones.inc"
    { 0 },
};

static bool take(const char **at, const char *word)
{
    bool is_there = !strncasecmp(*at, word, strlen(word));
    *at += is_there ? strlen(word) : 0;
    return is_there;
}

static void pass_spaces(const char **at)
{
    while (take(at, " ") || take(at, NARROW_SPACE))
        continue;
}

/* Returns how many digits it has taken. */
static int take_number(const char **at, int digits_max, int *value)
{
    int digits = 0;
    for (*value = 0; digits < digits_max && isdigit((unsigned char)**at); digits++)
        *value = *value * 10 + (*(*at)++ - '0');
    return digits;
}

static bool take_month_name(const char **at, int *month)
{
    static const char *const names[MONTHS] = { "january", "february", "march",     "april",   "may",      "june",
                                               "july",    "august",   "september", "october", "november", "december" };
    size_t length = 0;
    while (isalpha((unsigned char)(*at)[length]))
        length++;
    for (*month = 1; length >= 3 && *month <= MONTHS; ++*month) {
        if (!strncasecmp(*at, names[*month - 1], length)) {
            *at += length;
            return true;
        }
    }
    return false;
}

static bool take_separator(const char **at)
{
    size_t length = strspn(*at, "-/., ");
    *at += length;
    return length;
}

static bool take_year(const char **at, struct date *date)
{
    return take_separator(at) && take_number(at, 4, &date->year) == 4;
}

/* 2026/5/3, May 3, 2026, 3-May-2026, 3.5.2026 or 3/5/2026. */
static bool take_date(const char **at, struct date *date)
{
    *date = (struct date){ 0 };
    if (strspn(*at, DIGITS) == 4)
        return take_number(at, 4, &date->year) && take_separator(at) && take_number(at, 2, &date->month) &&
               take_separator(at) && take_number(at, 2, &date->day);
    if (take_month_name(at, &date->month))
        return take_separator(at) && take_number(at, 2, &date->day) && take_year(at, date);
    if (!take_number(at, 2, &date->day))
        return false;
    bool has_dots = **at == '.';
    if (!take_separator(at))
        return false;
    if (take_month_name(at, &date->month))
        return take_year(at, date);
    date->may_be_swapped = !has_dots;
    return take_number(at, 2, &date->month) && take_year(at, date);
}

static bool take_clock(const char **at, struct clock *clock)
{
    *clock = (struct clock){ 0 };
    size_t digits = strspn(*at, DIGITS);
    bool is_compact = digits == strlen("930") || digits == strlen("1430") || digits == strlen("143000");
    if (is_compact && (*at)[digits] == '-') /* a date, or a span such as 0900-1030, whose end would pass for a zone */
        return false;
    if (!take_number(at, digits == strlen("930") ? 1 : 2, &clock->hours) || !(is_compact || take(at, ":")) ||
        take_number(at, 2, &clock->minutes) != 2)
        return false;
    if (digits == strlen("143000") || take(at, ":")) {
        if (take_number(at, 2, &clock->seconds) != 2)
            return false;
        if (take(at, ".") || take(at, ",")) {
            clock->fraction = *at;
            *at += clock->fraction_digits = (int)strspn(*at, DIGITS);
        }
    }
    pass_spaces(at);
    bool is_afternoon = take(at, "pm");
    if (!is_afternoon && !take(at, "am"))
        return true;
    if (clock->hours > 12)
        return false;
    clock->hours = clock->hours % 12 + (is_afternoon ? 12 : 0);
    pass_spaces(at);
    return true;
}

/* Z, UTC, +02, +0200 or +02:00. */
static bool parse_zone(const char *at, struct zone *zone)
{
    *zone = (struct zone){ .sign = 'Z' };
    if ((take(&at, "Z") || take(&at, "UTC") || take(&at, "GMT")) && !*at)
        return true;
    zone->sign = *at == '-' ? '-' : '+';
    if (!(take(&at, "+") || take(&at, "-") || take(&at, " ")) || !take_number(&at, 2, &zone->hours))
        return false; /* the space is the + of a URL */
    if ((take(&at, ":") || *at) && take_number(&at, 2, &zone->minutes) != 2)
        return false;
    return !*at && zone->hours < 24 && zone->minutes < 60;
}

int date_style_parse(const char *order, const char *zone, struct date_style *style, struct problem *problem)
{
    *style = (struct date_style){ .zone = zone };
    if (text_equals(order, "dmy"))
        style->order = DATE_DAY_FIRST;
    else if (text_equals(order, "mdy"))
        style->order = DATE_MONTH_FIRST;
    else if (order)
        return problem_invalid(problem, "dates", "\"%.60s\" is not a date order; use dmy or mdy", order);
    if (!zone || parse_zone(zone, &(struct zone){ 0 }))
        return 0;
    for (const struct named_zone *each = named_zones; each->names && !style->changes && !strchr(zone, ' '); each++)
        if (strcasestr(each->names, SHORT_TEXT(64, " %.60s ", zone)))
            style->changes = each->changes;
    if (style->changes)
        return 0;
    problem_invalid(
        problem, "zone", "\"%.60s\" is not UTC, an offset such as -07:00, or a name such as Europe/Vienna%s", zone,
        named_zones->names ? "" : "; this server was built without tzdata, and does not support time zone names");
    problem->option = "zone";
    return problem->status;
}

bool date_needs_order(const char *text, enum date_order *order)
{
    struct date date;
    if (!take_date(&text, &date) || !date.may_be_swapped || date.day == date.month)
        return false;
    *order = date.day > MONTHS ? DATE_DAY_FIRST : date.month > MONTHS ? DATE_MONTH_FIRST : DATE_ORDER_UNKNOWN;
    return true;
}

bool date_is_clock(const char *text)
{
    return !take_date(&(const char *){ text }, &(struct date){ 0 }) && take_clock(&text, &(struct clock){ 0 });
}

/* Also puts the date's day and month right. */
static int write_date(const char *text, struct date *date, const struct input *input, struct buffer *time,
                      struct problem *problem)
{
    enum date_order own = DATE_ORDER_UNKNOWN, order = input->options.dates.order;
    if (date_needs_order(text, &own)) {
        if (!order && !own) {
            problem_invalid(problem, NULL,
                            "the date \"%.60s\" is ambiguous: it may begin with the day or with the month", text);
            return input_ask(input, OPTION_DATES, problem);
        }
        if (order && own && order != own)
            return problem_invalid(problem, NULL,
                                   "\"%.60s\" is not a date with the %s first, unlike the other dates; write dates "
                                   "as 2026-05-03",
                                   text, order == DATE_DAY_FIRST ? "day" : "month");
        order = order ? order : own;
    }
    if (date->may_be_swapped && order == DATE_MONTH_FIRST)
        *date = (struct date){ date->year, .month = date->day, .day = date->month };
    buffer_printf(time, "%04d-%02d-%02d", date->year, date->month, date->day);
    return 0;
}

/* A time that is skipped or repeated gets the offset from before the change, as in RFC 5545, section 3.3.5. */
static int assume_zone(const char *text, const struct date *date, const struct clock *clock, struct input *input,
                       struct zone *zone, struct problem *problem)
{
    const struct date_style *style = &input->options.dates;
    const struct zone_change *change = style->changes;
    if (style->zone && parse_zone(style->zone, zone))
        return 0;
    if (!change || date->year < NAMED_YEAR_FIRST || date->year > NAMED_YEAR_LAST) {
        problem_invalid(problem, NULL, "\"%.60s\" has no time zone%s", text,
                        change ? ", and needs an offset: time zone names are supported only from 1900 to 2099" : "");
        return input_ask(input, OPTION_ZONE, problem);
    }
    struct tm day = { .tm_year = date->year - 1900, .tm_mon = date->month - 1, .tm_mday = date->day };
    int64_t minute = timegm(&day) / 60 + clock->hours * 60 + clock->minutes;
    while (change[1].local_minute <= minute)
        change++;
    int offset = change->offset_minutes, leap = change[1].offset_minutes - offset;
    *zone = (struct zone){ offset < 0 ? '-' : '+', abs(offset) / 60, abs(offset) % 60 };
    if (change[1].local_minute - minute <= abs(leap))
        input_warn(input, WARNING_CLOCK_CHANGE,
                   "the clocks of %s %s \"%.60s\" because of a clock change (such as daylight saving time); the "
                   "UTC offset from before the change is used",
                   style->zone, leap > 0 ? "skip" : "repeat", text);
    return 0;
}

static void write_clock(const struct clock *clock, const struct zone *zone, struct buffer *time)
{
    buffer_printf(time, "T%02d:%02d:%02d", clock->hours, clock->minutes, clock->seconds);
    if (clock->fraction)
        buffer_printf(time, ".%.*s", clock->fraction_digits, clock->fraction);
    buffer_add_bytes(time, &zone->sign, 1);
    if (zone->sign != 'Z')
        buffer_printf(time, "%02d:%02d", zone->hours, zone->minutes);
}

int date_convert(const char *text, struct input *input, struct buffer *time, struct problem *problem)
{
    const char *at = text;
    struct date date;
    struct clock clock = { 0 };
    struct zone zone = { 0 };
    if (strspn(text, DIGITS) > 4 && !text[strspn(text, DIGITS ".,")])
        return problem_invalid(
            problem, NULL,
            "%.60s is a number, not a date, and it is unclear whether it counts days or seconds; format "
            "the column as dates, such as 2026-05-03",
            text);
    bool has_date = take_date(&at, &date);
    if (has_date && !*at)
        return write_date(text, &date, input, time, problem);
    at += strspn(at, "Tt, ");
    if (!has_date || isdigit((unsigned char)at[-1]) || !take_clock(&at, &clock) || (*at && !parse_zone(at, &zone))) {
        buffer_add(time, text);
        return 0;
    }
    if (write_date(text, &date, input, time, problem) ||
        (!*at && assume_zone(text, &date, &clock, input, &zone, problem)))
        return problem->status;
    write_clock(&clock, &zone, time);
    return 0;
}
