/* when.h - parses times and durations as people write them, and formats times */
#ifndef CLI_TERMINAL_WHEN_H
#define CLI_TERMINAL_WHEN_H

#include <stddef.h>
#include <stdint.h>
#include <time.h>

enum { WHEN_TEXT_BYTES = sizeof "2026-02-25T12:34:56Z" };

/* Writes a time as RFC 3339 in UTC. If its year does not fit, the text is empty and the result is false. */
bool when_format(time_t seconds, char text[WHEN_TEXT_BYTES]);

/* Accepts "now", RFC 3339 ("2026-02-25T12:34:56Z", "…+01:00"), a date ("2026-02-25", which means midnight UTC), and
 * times before `now`: "1h", "-1h", "1h30m ago". Units are s, m, h, d and w. Returns RFC 3339 in UTC, to be freed; NULL
 * for anything else. */
char *when_parse(const char *text, time_t now);

/* Reads a number. Accepts digits only. */
bool read_count(const char *text, uint32_t *count);

/* Accepts "300", "5m" and "1h30m". Returns 1 to UINT32_MAX seconds, or 0 for anything else. */
uint32_t duration_parse(const char *text);

/* The seconds since 1970 of a time that the library has written (RFC 3339 in UTC), or -1. */
time_t when_seconds(const char *rfc3339);

/* ---- moment.c: the moment to which data are restored, as people type and read it. Times are microseconds since
 * 1970. ---- */

struct moment_text {
    char text[160];
};

/* Takes the forms of memories-restore(1). Returns what is wrong with the text, as "is in the future", or NULL. It sets
 * TZ for a while, so no other thread may run. */
const char *moment_parse(const char *text, int64_t now_us, int64_t *us);
/* "2026-02-25T12:34:56.5Z" */
struct moment_text moment_utc(int64_t us);
/* "2026-02-25 13:34:56.5 CET +0100", or "-" for NULL and what is not RFC 3339. */
struct moment_text moment_local(const char *rfc3339);
/* The same, with " (2026-02-25T12:34:56.5Z, 2h 5m ago)" behind it. */
struct moment_text moment_in_full(const char *rfc3339, int64_t now_us);
/* "2h 5m" */
struct moment_text moment_duration(int64_t seconds);
/* "2h 5m ago" or "in 3d" for a time in RFC 3339; "at an unknown time" for NULL and other texts. */
struct moment_text moment_relative(const char *rfc3339, time_t now);

#endif
