/* dates.c - dates and times as spreadsheets and databases write them, see dates.h */
#include "server/bulk/dates.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#define DIGITS "0123456789"
#define MONTHS 12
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
    if (!take_number(at, 2, &clock->hours) || !take(at, ":") || take_number(at, 2, &clock->minutes) != 2)
        return false;
    if (take(at, ":")) {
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
        return problem_invalid(problem, "dates", "\"%.60s\" is not an order of dates; they are dmy and mdy", order);
    if (zone && !parse_zone(zone, &(struct zone){ 0 }))
        return problem_invalid(problem, "zone", "\"%.60s\" is not UTC or an offset such as -07:00", zone);
    return 0;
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
    return take_clock(&text, &(struct clock){ 0 });
}

static int write_date(const char *text, struct date date, enum date_order order, struct buffer *time,
                      struct problem *problem)
{
    enum date_order own = DATE_ORDER_UNKNOWN;
    if (date_needs_order(text, &own)) {
        if (!order && !own)
            return problem_invalid(problem, NULL,
                                   "\"%.60s\" may begin with the day or with the month; add dates=dmy "
                                   "or dates=mdy to the URL, or write dates as 2026-05-03",
                                   text);
        if (order && own && order != own)
            return problem_invalid(problem, NULL,
                                   "\"%.60s\" is not a date with the %s first, as the others are; "
                                   "write dates as 2026-05-03",
                                   text, order == DATE_DAY_FIRST ? "day" : "month");
        order = order ? order : own;
    }
    bool is_swapped = date.may_be_swapped && order == DATE_MONTH_FIRST;
    buffer_printf(time, "%04d-%02d-%02d", date.year, is_swapped ? date.day : date.month,
                  is_swapped ? date.month : date.day);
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

int date_convert(const char *text, const struct date_style *style, struct buffer *time, struct problem *problem)
{
    const char *at = text;
    struct date date;
    struct clock clock = { 0 };
    struct zone zone = { 0 };
    if (strspn(text, DIGITS) > 4 && !text[strspn(text, DIGITS ".,")])
        return problem_invalid(
            problem, NULL,
            "%.60s is a number, and may count days or seconds; format the column as dates, such as 2026-05-03", text);
    bool has_date = take_date(&at, &date);
    if (has_date && !*at)
        return write_date(text, date, style->order, time, problem);
    at += strspn(at, "Tt, ");
    if (!has_date || !take_clock(&at, &clock) || (*at && !parse_zone(at, &zone))) {
        buffer_add(time, text);
        return 0;
    }
    if (!*at && !(style->zone && parse_zone(style->zone, &zone)))
        return problem_invalid(problem, NULL,
                               "\"%.60s\" has no time zone; add zone=UTC to the URL, or an offset "
                               "such as zone=-07:00",
                               text);
    int status = write_date(text, date, style->order, time, problem);
    write_clock(&clock, &zone, time);
    return status;
}
