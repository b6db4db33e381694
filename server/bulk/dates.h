/* dates.h - turns dates and times as spreadsheets and databases write them into those of RFC 3339 */
#ifndef SERVER_BULK_DATES_H
#define SERVER_BULK_DATES_H

#include "common/base/buffer.h"
#include "common/service/support/problem.h"

/* Of a date such as 03/05/2026. */
enum date_order { DATE_ORDER_UNKNOWN, DATE_DAY_FIRST, DATE_MONTH_FIRST };

struct input;

struct date_style {
    enum date_order order;
    const char *zone;                  /* of times that name none; or NULL, and they are refused */
    const struct zone_change *changes; /* if that is a name, such as Europe/Vienna */
};

/* From the parameters `dates` and `zone`, which may be NULL. */
int date_style_parse(const char *order, const char *zone, struct date_style *style, struct problem *problem);

/* Whether the text begins with a date whose form does not tell the order. *order: what its numbers tell. */
bool date_needs_order(const char *text, enum date_order *order);

/* Whether it begins with a time of day: 14:30, 2:30 PM, 1430, 930 or 143000. */
bool date_is_clock(const char *text);

/* Adds the time to `time`. Text of a form that is not known here is added as it is, for period_parse to judge. */
int date_convert(const char *text, struct input *input, struct buffer *time, struct problem *problem);

#endif
