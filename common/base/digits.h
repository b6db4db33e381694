/* digits.h - reads the fields of dates and times, in any locale */
#ifndef COMMON_BASE_DIGITS_H
#define COMMON_BASE_DIGITS_H

/* Reads exactly so many digits, and moves *at behind them. Unlike sscanf it takes no spaces and signs. */
static inline bool digits_read(const char **at, int count, int *number)
{
    for (*number = 0; count && **at >= '0' && **at <= '9'; count--)
        *number = *number * 10 + (*(*at)++ - '0');
    return !count;
}

#endif
