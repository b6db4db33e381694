/* period.c - instants, days and periods as text (RFC 3339; OGC API Features, parameter datetime), see filter.h */
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <time.h>

#include "common/base/digits.h"
#include "server/notes/filter.h"

#define SECOND_US INT64_C(1000000)
#define MINUTE_US (60 * SECOND_US)
#define DAY_US (24 * 60 * MINUTE_US)
#define PERIOD_BYTES_MAX 100
#define LEAP_SECOND 60

static const char malformed[] =
    "write it as 2026-05-03T14:00:00Z or 2026-05-03, 2026-05, 2026 or now; for a period, join "
    "two such times with \"/\", and use \"..\" for an open end";

/* ---- Reading ---- */

/* What stands on one side of the "/", or alone. */
struct moment {
    enum { IN_FULL, SEVERAL_DAYS, WITHOUT_SECONDS, SHORT_OFFSET, NOW } form;
    const char *text;
    const char *offset; /* in the text, if it has a time of day */
    int length;
    int64_t begins_us, ends_us;
    struct zone zone;
};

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

/* A day, a month or a year. */
static const char *take_days(const char **at, struct moment *moment)
{
    int year, month = 1, day = 1;
    bool has_month, has_day;
    if (!digits_read(at, 4, &year) || ((has_month = take(at, "-")) && !digits_read(at, 2, &month)) ||
        ((has_day = take(at, "-")) && !digits_read(at, 2, &day)))
        return malformed;
    if (month < 1 || month > 12 || day < 1 || day > days_of_month(year, month))
        return "the calendar has no such day; the order is year, month, day";
    int last_month = has_month ? month : 12, last_day = has_day ? day : days_of_month(year, last_month);
    moment->form = has_day ? IN_FULL : SEVERAL_DAYS;
    moment->begins_us = (day_number(year, month, day) - day_number(1970, 1, 1)) * DAY_US;
    moment->ends_us = (day_number(year, last_month, last_day) + 1 - day_number(1970, 1, 1)) * DAY_US - 1;
    moment->zone.is_day = true;
    return NULL;
}

static bool take_hours_and_minutes(const char **at, int64_t *us)
{
    int hours, minutes;
    if (!digits_read(at, 2, &hours) || !take(at, ":") || !digits_read(at, 2, &minutes))
        return false;
    *us = (hours * 60 + minutes) * MINUTE_US;
    return hours < 24 && minutes < 60;
}

static const char *take_time_of_day(const char **at, int64_t *us, bool *has_seconds)
{
    int seconds = 0;
    int64_t fraction_us = 0;
    if (!take_hours_and_minutes(at, us) || ((*has_seconds = take(at, ":")) && !digits_read(at, 2, &seconds)) ||
        seconds > LEAP_SECOND)
        return "the time of day must be from 00:00:00 to 23:59:59";
    if (*has_seconds && take(at, ".")) {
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
        return "the time's UTC offset has no sign; in a URL, write + as %2B";
    int hours, minutes = 0;
    if (!take(at, "+-") || !digits_read(at, 2, &hours) ||
        ((take(at, ":") || is_digit(**at)) && !digits_read(at, 2, &minutes)) || hours >= 24 || minutes >= 60)
        return "the time must end with a time zone: Z for UTC, or an offset such as +02:00";
    *us = (hours * 60 + minutes) * (is_behind ? -MINUTE_US : MINUTE_US);
    return NULL;
}

static const char *take_moment(const char **at, struct moment *moment)
{
    if (!strncasecmp(*at, "now", strlen("now"))) {
        *at += strlen("now");
        moment->form = NOW;
        moment->begins_us = moment->ends_us = instant_now_us();
        return NULL;
    }
    int64_t time_us, offset_us;
    bool has_seconds;
    const char *error = take_days(at, moment);
    if (error || moment->form == SEVERAL_DAYS || !take(at, "Tt "))
        return error;
    if ((error = take_time_of_day(at, &time_us, &has_seconds)))
        return error;
    moment->offset = *at;
    if ((error = take_offset(at, &offset_us)))
        return error;
    size_t offset_bytes = (size_t)(*at - moment->offset);
    bool has_full_offset = offset_bytes == strlen("Z") || offset_bytes == strlen("+02:00");
    moment->form = !has_seconds ? WITHOUT_SECONDS : has_full_offset ? IN_FULL : SHORT_OFFSET;
    moment->begins_us += time_us - offset_us;
    moment->ends_us = moment->begins_us;
    moment->zone = (struct zone){ .offset_minutes = (int16_t)(offset_us / MINUTE_US) };
    return NULL;
}

/* The text ends with a "/" or a NUL. */
static const char *read_moment(const char *text, size_t length, bool may_be_open, struct moment *moment)
{
    *moment = (struct moment){ .text = text, .length = (int)length, .begins_us = INT64_MIN, .ends_us = INT64_MAX };
    if (may_be_open && (!length || (length == 2 && !strncmp(text, "..", 2))))
        return NULL;
    const char *at = text, *error = take_moment(&at, moment);
    return error ? error : at == text + length ? NULL : malformed;
}

/* Without a "/" both ends are the same. */
static const char *read_ends(const char *text, struct moment *first, struct moment *last)
{
    if (strlen(text) > PERIOD_BYTES_MAX)
        return malformed;
    const char *slash = strchr(text, '/'), *error = read_moment(text, strcspn(text, "/"), slash, first);
    *last = *first;
    if (error || (slash && (error = read_moment(slash + 1, strlen(slash + 1), true, last))))
        return error;
    return first->begins_us > last->ends_us ? "the period ends before it begins" : NULL;
}

static int not_a_time(const char *text, const char *error, struct problem *problem)
{
    return problem_invalid(problem, NULL, "\"%.*s\" is not a time: %s", PERIOD_BYTES_MAX, text, error);
}

static struct period period_between(const struct moment *first, const struct moment *last)
{
    return (struct period){ first->begins_us, last->ends_us, { first->zone, last->zone } };
}

bool period_is_valid(const char *text, struct period *period)
{
    struct moment first, last;
    if (read_ends(text, &first, &last))
        return false;
    *period = period_between(&first, &last);
    return true;
}

int period_parse(const char *text, struct period *period, struct problem *problem)
{
    struct moment first, last;
    return period_is_valid(text, period) ? 0 : not_a_time(text, read_ends(text, &first, &last), problem);
}

static void spell_out_instant(struct buffer *buffer, const struct moment *moment)
{
    int minutes = abs(moment->zone.offset_minutes);
    const char *clock = moment->text + strlen("2026-05-03T");
    buffer_printf(buffer, "%.10sT%.*s%s%c", moment->text, (int)(moment->offset - clock), clock,
                  moment->form == WITHOUT_SECONDS ? ":00" : "", *moment->offset);
    if (strchr("+-", *moment->offset))
        buffer_printf(buffer, "%02d:%02d", minutes / 60, minutes % 60);
}

/* `instant_us` is that end of the moment which counts. */
static void spell_out(struct buffer *buffer, const struct moment *moment, int64_t instant_us)
{
    const int day_bytes = sizeof "2026-05-03" - 1;
    char instant[INSTANT_BYTES];
    if (moment->form == WITHOUT_SECONDS || moment->form == SHORT_OFFSET)
        spell_out_instant(buffer, moment);
    else if (moment->form == IN_FULL)
        buffer_add_bytes(buffer, moment->text, (size_t)moment->length);
    else if (instant_write(instant_us, instant))
        buffer_add_bytes(buffer, instant, moment->form == NOW ? strlen(instant) : (size_t)day_bytes);
}

int time_parse(const char *text, struct arena *arena, const char **time, struct period *period, struct problem *problem)
{
    struct moment first, last;
    const char *error = read_ends(text, &first, &last);
    if (error)
        return not_a_time(text, error, problem);
    AUTO_BUFFER struct buffer full = { 0 };
    spell_out(&full, &first, first.begins_us);
    if (last.text != first.text || first.form == SEVERAL_DAYS) {
        buffer_add(&full, "/");
        spell_out(&full, &last, last.ends_us);
    }
    if (full.length > PERIOD_BYTES_MAX)
        return not_a_time(text, malformed, problem);
    *period = period_between(&first, &last);
    return !full.failed && (*time = arena_copy(arena, full.data, full.length)) ? 0 : problem_no_memory(problem);
}

int writing_time_parse(const char *text, int64_t *instant_us, struct problem *problem)
{
    struct moment moment;
    char written[INSTANT_BYTES];
    if (read_moment(text, strlen(text), false, &moment) || moment.zone.is_day || moment.form == NOW ||
        !instant_write(moment.begins_us, written))
        return problem_invalid(problem, NULL,
                               "\"%.*s\" is not a valid timestamp: give a date and time with its zone, such as "
                               "2026-05-03T14:00:00Z, or leave it out",
                               PERIOD_BYTES_MAX, text);
    *instant_us = moment.begins_us;
    return 0;
}

/* ---- Comparing. An open end has no offset and is not a day, so nothing is added to it. ---- */

struct period period_as_written(const struct period *period)
{
    return (struct period){ .begins_us = period->begins_us + period->zones.begin.offset_minutes * MINUTE_US,
                            .ends_us = period->ends_us + period->zones.end.offset_minutes * MINUTE_US };
}

static bool begins_by_end_of(const struct period *a, const struct period *b)
{
    if (a->zones.begin.is_day || b->zones.end.is_day)
        return period_as_written(a).begins_us <= period_as_written(b).ends_us;
    return a->begins_us <= b->ends_us;
}

bool period_meets(const struct period *a, const struct period *b)
{
    return begins_by_end_of(a, b) && begins_by_end_of(b, a);
}

/* How far zones can move a comparison with this end. */
static int64_t leeway_us(struct zone zone, int offset_minutes)
{
    return (zone.is_day ? offset_minutes : abs(zone.offset_minutes)) * MINUTE_US;
}

struct period_bounds period_bounds(const struct period *period, int offset_minutes)
{
    int64_t begin_us = leeway_us(period->zones.begin, offset_minutes),
            end_us = leeway_us(period->zones.end, offset_minutes);
    return (struct period_bounds){
        .outer = { .begins_us = period->begins_us - begin_us, .ends_us = period->ends_us + end_us },
        .inner = { .begins_us = period->begins_us + begin_us, .ends_us = period->ends_us - end_us },
    };
}

/* ---- Instants ---- */

int64_t instant_now_us(void)
{
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    return now.tv_sec * SECOND_US + now.tv_nsec / 1000;
}

/* Writes the last digits of a number, up to `end`. */
static void put_digits(char *end, int count, int number)
{
    for (; count--; number /= 10)
        *--end = (char)('0' + number % 10);
}

/* Each note of an answer has two of these, which snprintf would make a good part of its cost. */
bool instant_write(int64_t instant_us, char text[INSTANT_BYTES])
{
    int64_t fraction_us = (instant_us % SECOND_US + SECOND_US) % SECOND_US;
    struct tm utc;
    if (instant_us == INT64_MIN || instant_us == INT64_MAX ||
        !gmtime_r(&(time_t){ (instant_us - fraction_us) / SECOND_US }, &utc) || utc.tm_year + 1900 < 0 ||
        utc.tm_year + 1900 > 9999)
        return false;
    const char *form = fraction_us ? "YYYY-MM-DDThh:mm:ss.ffffffZ" : "YYYY-MM-DDThh:mm:ssZ";
    memcpy(text, form, strlen(form) + 1);
    put_digits(text + strlen("YYYY"), 4, utc.tm_year + 1900);
    put_digits(text + strlen("YYYY-MM"), 2, utc.tm_mon + 1);
    put_digits(text + strlen("YYYY-MM-DD"), 2, utc.tm_mday);
    put_digits(text + strlen("YYYY-MM-DDThh"), 2, utc.tm_hour);
    put_digits(text + strlen("YYYY-MM-DDThh:mm"), 2, utc.tm_min);
    put_digits(text + strlen("YYYY-MM-DDThh:mm:ss"), 2, utc.tm_sec);
    if (fraction_us)
        put_digits(text + strlen("YYYY-MM-DDThh:mm:ss.ffffff"), 6, (int)fraction_us);
    return true;
}
