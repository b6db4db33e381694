/* decimal.c - converts between decimal and binary numbers, see decimal.h */
#include "common/service/json/decimal.h"

#include <endian.h>
#include <float.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define DIGITS_MAX 19      /* that always fit into 64 bits */
#define EXACT_POWER_MAX 22 /* of ten, in a double */
#define EXPONENT_CAP 10000 /* beyond it every number is zero or infinite */
#define EACH_BYTE(byte) (UINT64_C(0x0101010101010101) * (byte))

static const double powers[EXACT_POWER_MAX + 1] = { 1e0,  1e1,  1e2,  1e3,  1e4,  1e5,  1e6,  1e7,
                                                    1e8,  1e9,  1e10, 1e11, 1e12, 1e13, 1e14, 1e15,
                                                    1e16, 1e17, 1e18, 1e19, 1e20, 1e21, 1e22 };
static const uint64_t whole_powers[DIGITS_MAX + 1] = { 1e0,  1e1,  1e2,  1e3,  1e4,  1e5,  1e6,  1e7,  1e8,  1e9,
                                                       1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16, 1e17, 1e18, 1e19 };

/* ---- Reading ---- */

static bool is_digit(const char *at, const char *end)
{
    return at < end && *at >= '0' && *at <= '9';
}

/* The value of eight digits, one in each byte, the first in the lowest: pairs are joined, then fours, then all. */
static uint64_t join_digits(uint64_t word)
{
    word = (word * 10 + (word >> 8)) & UINT64_C(0x00FF00FF00FF00FF);
    word = (word * 100 + (word >> 16)) & UINT64_C(0x0000FFFF0000FFFF);
    return (word * 10000 + (word >> 32)) & UINT32_MAX;
}

/* Most bytes of a vector are digits behind a point, so these are taken eight at a time while there is room. */
static const char *scan_fraction(const char *at, const char *end, struct decimal *decimal)
{
    for (uint64_t word; end - at >= 8;) {
        memcpy(&word, at, sizeof word);
        word = le64toh(word) ^ EACH_BYTE('0');
        uint64_t others = ((word + EACH_BYTE(0x80 - 10)) | word) & EACH_BYTE(0x80);
        int count = others ? __builtin_ctzll(others) / 8 : 8;
        if (!count || decimal->digits >= whole_powers[DIGITS_MAX - count] || decimal->exponent < -EXPONENT_CAP)
            break;
        decimal->digits = decimal->digits * whole_powers[count] + join_digits(word << 8 * (8 - count));
        decimal->exponent -= count;
        if (count < 8)
            return at + count;
        at += 8;
    }
    for (; is_digit(at, end); at++) {
        if (decimal->digits < whole_powers[DIGITS_MAX - 1] && decimal->exponent >= -EXPONENT_CAP) {
            decimal->digits = decimal->digits * 10 + (uint64_t)(*at - '0');
            decimal->exponent--;
        }
    }
    return at;
}

static const char *scan_whole(const char *at, const char *end, struct decimal *decimal)
{
    if (at < end && *at == '0')
        return at + 1;
    for (; is_digit(at, end); at++) {
        if (decimal->digits < whole_powers[DIGITS_MAX - 1])
            decimal->digits = decimal->digits * 10 + (uint64_t)(*at - '0');
        else if (decimal->exponent < EXPONENT_CAP)
            decimal->exponent++;
    }
    return at;
}

static const char *scan_exponent(const char *at, const char *end, struct decimal *decimal)
{
    bool is_negative = at < end && *at == '-';
    int exponent = 0;
    for (at += is_negative || (at < end && *at == '+'); is_digit(at, end); at++)
        if (exponent < EXPONENT_CAP)
            exponent = exponent * 10 + (*at - '0');
    decimal->exponent += is_negative ? -exponent : exponent;
    return at;
}

bool decimal_scan(const char *text, const char *end, struct decimal *decimal)
{
    struct decimal read = { .text = text, .is_negative = text < end && *text == '-' };
    const char *at = scan_whole(text + read.is_negative, end, &read);
    bool is_whole = at > text + read.is_negative; /* each part has to end in a digit */
    if (is_whole && at < end && *at == '.') {
        at = scan_fraction(at + 1, end, &read);
        is_whole = is_digit(at - 1, end);
    }
    if (is_whole && at < end && (*at == 'e' || *at == 'E')) {
        at = scan_exponent(at + 1, end, &read);
        is_whole = is_digit(at - 1, end);
    }
    read.length = (size_t)(at - text);
    *decimal = read;
    return is_whole && read.length <= DECIMAL_BYTES_MAX;
}

static const char *terminated(const struct decimal *decimal, char copy[DECIMAL_BYTES_MAX + 1])
{
    *(char *)mempcpy(copy, decimal->text, decimal->length) = '\0';
    return copy;
}

/* With one rounding if the digits fit into a double (Clinger 1990), otherwise with two. */
static double estimate(const struct decimal *decimal)
{
    static const double signs[] = { 1, -1 }; /* a branch would be mispredicted for every other number */
    double digits = (double)decimal->digits * signs[decimal->is_negative];
    return decimal->exponent < 0 ? digits / powers[-decimal->exponent] : digits * powers[decimal->exponent];
}

double decimal_to_double(const struct decimal *decimal)
{
    char copy[DECIMAL_BYTES_MAX + 1];
    if (FLT_EVAL_METHOD == 0 && abs(decimal->exponent) <= EXACT_POWER_MAX && !(decimal->digits >> DBL_MANT_DIG))
        return estimate(decimal);
    return strtod(terminated(decimal, copy), NULL);
}

/* Whether an error in the last places of this double could make it round to another float. */
static bool is_between_floats(double value)
{
    const uint64_t half = UINT64_C(1) << (DBL_MANT_DIG - FLT_MANT_DIG - 1), margin = 4;
    uint64_t bits;
    memcpy(&bits, &value, sizeof bits);
    return (bits & (2 * half - 1)) - (half - margin) <= 2 * margin;
}

float decimal_to_float(const struct decimal *decimal)
{
    char copy[DECIMAL_BYTES_MAX + 1];
    if (abs(decimal->exponent) <= EXACT_POWER_MAX) {
        double value = estimate(decimal);
        if (!is_between_floats(value))
            return (float)value;
    }
    return strtof(terminated(decimal, copy), NULL);
}

__attribute__((flatten)) size_t decimal_scan_floats(const char **text, const char *end, float *values, size_t room)
{
    size_t count = 0;
    struct decimal decimal;
    for (const char *at = *text; count < room && decimal_scan(at, end, &decimal);) {
        values[count++] = decimal_to_float(&decimal);
        *text = at += decimal.length;
        if (end - at < 2 || *at++ != ',')
            break;
        if (*at == ' ')
            at++;
    }
    return count;
}

/* ---- Writing ---- */

/* Writes digits / 10^places, with at least one digit on each side of the point. */
static size_t write_fixed(bool is_negative, uint64_t digits, int places, char *text)
{
    for (; places > 1 && digits % 10 == 0; places--)
        digits /= 10;
    char backwards[DECIMAL_FLOAT_BYTES], *end = backwards + sizeof backwards, *at = end;
    for (; digits || places >= 0; digits /= 10) {
        *--at = (char)('0' + digits % 10);
        if (!--places)
            *--at = '.';
    }
    at[-1] = '-';
    at -= is_negative;
    memcpy(text, at, (size_t)(end - at));
    return (size_t)(end - at);
}

size_t decimal_write_float(float value, char text[DECIMAL_FLOAT_BYTES])
{
    float size = fabsf(value);
    if (size == 0)
        return write_fixed(signbit(value), 0, 1, text);
    /* From the places that give FLT_DIG digits, which are enough for what people type, up to one that is exact. */
    int first = FLT_DIG - 1 - ilogbf(size) * 3 / 10;
    for (int places = first; places > 0 && places <= EXACT_POWER_MAX; places++) {
        uint64_t digits = (uint64_t)(int64_t)(size * powers[places] + 0.5);
        double read = (double)digits / powers[places];
        if ((float)read == size && !is_between_floats(read))
            return write_fixed(value < 0, digits, places, text);
    }
    return (size_t)snprintf(text, DECIMAL_FLOAT_BYTES, "%.*g", FLT_DECIMAL_DIG, value);
}
