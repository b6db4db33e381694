/* decimal.h - converts between numbers as JSON writes them and binary ones: exactly, and quickly for usual ones */
#ifndef COMMON_SERVICE_JSON_DECIMAL_H
#define COMMON_SERVICE_JSON_DECIMAL_H

#include <stddef.h>
#include <stdint.h>

#define DECIMAL_BYTES_MAX 400 /* of a number that is read */
#define DECIMAL_FLOAT_BYTES 32

/* The value is digits * 10^exponent. */
struct decimal {
    const char *text;
    size_t length;
    uint64_t digits; /* the first 19 that count */
    int exponent;
    bool is_negative;
};

/* Reads the number that begins at `text` (RFC 8259, section 6). False if there is none, or if it is too long; `length`
 * then says how far it was read. */
bool decimal_scan(const char *text, const char *end, struct decimal *decimal);

/* The nearest value of the type; infinite if it is too large. */
double decimal_to_double(const struct decimal *decimal);
float decimal_to_float(const struct decimal *decimal);

/* The quick way through a list: reads up to `room` floats with a comma, and perhaps a space, between them. Returns how
 * many, and moves *text behind the last one. */
size_t decimal_scan_floats(const char **text, const char *end, float *values, size_t room);

/* Writes a finite number with few digits that read back as the same float. Returns the length; there is no NUL. */
size_t decimal_write_float(float value, char text[DECIMAL_FLOAT_BYTES]);

#endif
