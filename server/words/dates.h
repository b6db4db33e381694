/* dates.h - the days, months and years that a text names */
#ifndef SERVER_WORDS_DATES_H
#define SERVER_WORDS_DATES_H

#include <stddef.h>
#include <stdint.h>

/* Days are numbered as if each year had a 29 February, so that the remainder is the same date in any year. */
#define YEAR_DAYS 366
int32_t day_number(int year, int month, int day);

/* Both ends included. */
struct day_range {
    int32_t first, last;
};

#define DATES_MAX 4
struct dates {
    struct day_range items[DATES_MAX]; /* one that is named without a year is in the year 0 */
    size_t count;
};

/* Finds the first few. False if memory runs out. */
bool dates_find(const char *text, struct dates *dates);

#endif
