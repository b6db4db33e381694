/* number.c - numbers as the JSON of features has them, see fields.h */
#include "server/worker/vector/fields.h"

#include <float.h>
#include <math.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#define PLACES 9
#define UNITS_PER_ONE 1e9
#define FIXED_MAX 1e6 /* below it, a double holds the count of units exactly */
#define NUMBER_BYTES 32

double number_round(double value)
{
    return fabs(value) < FIXED_MAX ? round(value * UNITS_PER_ONE) / UNITS_PER_ONE : value;
}

static void add_fixed(struct buffer *buffer, double value)
{
    char text[NUMBER_BYTES], *end = text + sizeof text, *at = end;
    uint64_t digits = (uint64_t)round(fabs(value) * UNITS_PER_ONE);
    int places = PLACES;
    for (; places && digits % 10 == 0; places--)
        digits /= 10;
    for (; digits || places >= 0; digits /= 10) {
        *--at = (char)('0' + digits % 10);
        if (!--places)
            *--at = '.';
    }
    if (value < 0)
        *--at = '-';
    buffer_add_bytes(buffer, at, (size_t)(end - at));
}

void number_add(struct buffer *buffer, double value)
{
    if (fabs(value) < FIXED_MAX && number_round(value) == value) {
        add_fixed(buffer, value);
        return;
    }
    char text[NUMBER_BYTES];
    snprintf(text, sizeof text, "%.*g", DBL_DIG, value);
    if (strtod(text, NULL) != value)
        snprintf(text, sizeof text, "%.*g", DBL_DECIMAL_DIG, value);
    buffer_add(buffer, text);
}
