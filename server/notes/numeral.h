/* numeral.h - numbers as programs and people write them, read without rounding: 1234.5, 1.2345e3, 1.234,5, 1'234.5 */
#ifndef SERVER_NOTES_NUMERAL_H
#define SERVER_NOTES_NUMERAL_H

#include <stddef.h>

#define NUMERAL_BYTES_MAX 100 /* a longer one is only a text */

/* The value is digits * 10^exponent. */
struct numeral {
    char digits[NUMERAL_BYTES_MAX + 1]; /* without zeros at either end; none for 0 */
    int exponent;
    bool is_negative;
    char plain[NUMERAL_BYTES_MAX + 1]; /* as it was written, but in the notation of JSON: 1.234,50 is 1234.50 */
    bool is_plain;                     /* it was written so */
};

/* With `mark`, a point or a comma, before the fraction. The other one, a space or an apostrophe may separate thousands.
 * 004 and +43 are identifiers, and no numbers. */
bool numeral_read(const char *text, size_t length, char mark, struct numeral *numeral);

/* Returns how many numbers the text may stand for: 1,234 for two, and one in the notation of JSON only for itself. They
 * have the same digits. */
size_t numeral_readings(const char *text, size_t length, struct numeral readings[2]);

bool numeral_equals(const struct numeral *one, const struct numeral *other);

/* Without an exponent or a needless zero. False if that is too long. */
bool numeral_write(const struct numeral *numeral, char text[NUMERAL_BYTES_MAX + 1]);

/* The length of the shortest beginning of the text that no spelling of the number has; 0 if there is none. */
size_t numeral_mismatch(const struct numeral *numeral, const char *text);

#endif
