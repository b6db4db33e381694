/* numeral.c - numbers as programs and people write them, see numeral.h */
#include "server/notes/numeral.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"

#define DIGITS "0123456789"
#define MINUS_SIGN "\u2212"   /* of Nordic locales */
#define EXPONENT_DIGITS_MAX 3 /* 0e4621 is rather a hash */

static const char *const separators[] = { ".", ",", " ", "'", "\u2019", "\u00A0", "\u202F", "\u2009" };

struct scanner {
    const char *at;
    char *plain; /* its end */
};

static size_t copy_bytes(struct scanner *scanner, size_t count)
{
    scanner->plain = mempcpy(scanner->plain, scanner->at, count);
    scanner->at += count;
    return count;
}

static size_t copy_digits(struct scanner *scanner)
{
    return copy_bytes(scanner, strspn(scanner->at, DIGITS));
}

static const char *find_separator(const char *text, char mark)
{
    for (size_t i = 0; *text && *text != mark && i < ARRAY_COUNT(separators); i++)
        if (text_begins_with(text, separators[i]))
            return separators[i];
    return NULL;
}

/* Groups have three digits. In India, all but the last have two: 12,34,567. */
static bool copy_whole_part(struct scanner *scanner, char mark)
{
    bool begins_with_zero = *scanner->at == '0';
    size_t first = copy_digits(scanner);
    const char *separator = find_separator(scanner->at, mark);
    if (!separator)
        return first == 1 || (first && !begins_with_zero);

    size_t inner = 0, last = 0;
    while (text_begins_with(scanner->at, separator)) {
        if (inner && last != inner)
            return false;
        inner = last;
        scanner->at += strlen(separator);
        if (!(last = copy_digits(scanner)))
            return false;
    }

    bool is_indian = inner == 2 && first <= 2 && *separator == ',';
    return first && first <= 3 && !begins_with_zero && last == 3 && (!inner || inner == 3 || is_indian);
}

static bool copy_fraction(struct scanner *scanner, char mark)
{
    if (*scanner->at != mark)
        return true;
    scanner->at++;
    *scanner->plain++ = '.';
    return copy_digits(scanner);
}

static bool copy_exponent(struct scanner *scanner)
{
    if (*scanner->at != 'e' && *scanner->at != 'E')
        return true;
    copy_bytes(scanner, scanner->at[1] == '+' || scanner->at[1] == '-' ? 2 : 1);
    size_t count = copy_digits(scanner);
    return count && count <= EXPONENT_DIGITS_MAX;
}

static void find_value(struct numeral *numeral)
{
    const char *at = numeral->plain + (*numeral->plain == '-');
    size_t count = 0;
    int exponent = 0;
    for (bool is_fraction = false; isdigit((unsigned char)*at) || *at == '.'; at++) {
        exponent -= is_fraction;
        is_fraction |= *at == '.';
        if (*at != '.' && (count || *at != '0'))
            numeral->digits[count++] = *at;
    }

    exponent += *at ? atoi(at + 1) : 0;
    for (; count && numeral->digits[count - 1] == '0'; count--)
        exponent++;
    numeral->digits[count] = '\0';
    numeral->exponent = count ? exponent : 0;
    numeral->is_negative = count && *numeral->plain == '-';
}

bool numeral_read(const char *text, size_t length, char mark, struct numeral *numeral)
{
    if (!length || length > NUMERAL_BYTES_MAX || isalpha((unsigned char)*text))
        return false;
    char copy[NUMERAL_BYTES_MAX + 1];
    *(char *)mempcpy(copy, text, length) = '\0';

    const char *magnitude = text_after(copy, *copy == '-' ? "-" : MINUS_SIGN);
    struct scanner scanner = { magnitude ? magnitude : copy, numeral->plain };
    if (magnitude)
        *scanner.plain++ = '-';
    if (!copy_whole_part(&scanner, mark) || !copy_fraction(&scanner, mark) || !copy_exponent(&scanner) || *scanner.at)
        return false;

    *scanner.plain = '\0';
    numeral->is_plain = !strcmp(numeral->plain, copy);
    find_value(numeral);
    return true;
}

size_t numeral_readings(const char *text, size_t length, struct numeral readings[2])
{
    size_t count = numeral_read(text, length, '.', &readings[0]);
    return count && readings[0].is_plain ? 1 : count + numeral_read(text, length, ',', &readings[count]);
}

bool numeral_equals(const struct numeral *one, const struct numeral *other)
{
    return one->is_negative == other->is_negative && one->exponent == other->exponent &&
           !strcmp(one->digits, other->digits);
}

bool numeral_write(const struct numeral *numeral, char text[NUMERAL_BYTES_MAX + 1])
{
    int count = (int)strlen(numeral->digits), point = count + numeral->exponent;
    int first = point > 0 ? 0 : point - 1, end = point > count ? point : count;
    if (numeral->is_negative + end - first + (point < end) > NUMERAL_BYTES_MAX)
        return false;

    if (numeral->is_negative)
        *text++ = '-';
    for (int place = first; place < end; place++) {
        if (place == point)
            *text++ = '.';
        *text++ = place >= 0 && place < count ? numeral->digits[place] : '0';
    }
    *text = '\0';
    return true;
}

static bool is_punctuation(char byte)
{
    for (size_t i = 0; i < ARRAY_COUNT(separators); i++)
        if (strchr(separators[i], byte))
            return true;
    return strchr("-" MINUS_SIGN, byte);
}

size_t numeral_mismatch(const struct numeral *numeral, const char *text)
{
    const char *next = numeral->digits;
    for (const char *at = text; *at; at++) {
        bool is_outer_zero = *at == '0' && (next == numeral->digits || !*next);
        if (*at == *next)
            next++;
        else if (!*next && (*at == 'e' || *at == 'E'))
            return 0;
        else if (!is_outer_zero && !is_punctuation(*at))
            return (size_t)(at - text) + 1;
    }
    return 0;
}
