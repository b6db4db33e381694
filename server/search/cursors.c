/* cursors.c - reads and writes the text of a cursor, see cursors.h */
#include "server/search/cursors.h"

#include "common/base/fnv.h"

#define DIGITS "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
#define BASE (sizeof DIGITS - 1)
#define TIME_DIGITS 10
#define HEAD_DIGITS (CURSOR_HASH_DIGITS + TIME_DIGITS)

/* The last `count` digits, the lowest first. */
static void write_digits(uint64_t number, char *digits, size_t count)
{
    for (size_t i = 0; i < count; i++, number /= BASE)
        digits[i] = DIGITS[number % BASE];
}

static int64_t read_time(const char digits[TIME_DIGITS])
{
    uint64_t number = 0;
    for (size_t i = TIME_DIGITS; i--;)
        number = number * BASE + (uint64_t)(strchr(DIGITS, digits[i]) - DIGITS);
    return (int64_t)number;
}

static void write_head(const struct cursor *cursor, size_t count, char head[HEAD_DIGITS])
{
    char *time = head + CURSOR_HASH_DIGITS;
    write_digits((uint64_t)cursor->begun_us, time, TIME_DIGITS);

    uint64_t checksum = fnv1a_64(cursor->fingerprint, time, TIME_DIGITS);
    checksum = fnv1a_64(checksum, cursor->hashes, count * CURSOR_HASH_DIGITS);
    write_digits(checksum, head, CURSOR_HASH_DIGITS);
}

static void hash_id(const char *id, char hash[CURSOR_HASH_DIGITS])
{
    write_digits(fnv1a_64(FNV1A_64_START, id, strlen(id)), hash, CURSOR_HASH_DIGITS);
}

bool cursor_is_well_formed(const char *text)
{
    size_t length = strspn(text, DIGITS);
    return !text[length] && length > HEAD_DIGITS && (length - HEAD_DIGITS) % CURSOR_HASH_DIGITS == 0 &&
           (length - HEAD_DIGITS) / CURSOR_HASH_DIGITS < LIMIT_MAX;
}

bool cursor_read(struct cursor *cursor, const char *text)
{
    if (!cursor_is_well_formed(text))
        return false;
    cursor->begun_us = read_time(text + CURSOR_HASH_DIGITS);
    cursor->count = strlen(text + HEAD_DIGITS) / CURSOR_HASH_DIGITS;
    memcpy(cursor->hashes, text + HEAD_DIGITS, cursor->count * CURSOR_HASH_DIGITS);

    char head[HEAD_DIGITS];
    write_head(cursor, cursor->count, head);
    return !memcmp(head, text, HEAD_DIGITS);
}

void cursor_write(struct buffer *text, const struct cursor *cursor, size_t count)
{
    char head[HEAD_DIGITS];
    write_head(cursor, count, head);
    buffer_add_bytes(text, head, HEAD_DIGITS);
    buffer_add_bytes(text, cursor->hashes, count * CURSOR_HASH_DIGITS);
}

bool cursor_has(const struct cursor *cursor, const char *id)
{
    char hash[CURSOR_HASH_DIGITS];
    hash_id(id, hash);
    for (size_t i = 0; i < cursor->count; i++)
        if (!memcmp(cursor->hashes[i], hash, sizeof hash))
            return true;
    return false;
}

void cursor_add(struct cursor *cursor, const char *id)
{
    hash_id(id, cursor->hashes[cursor->count++]);
}
