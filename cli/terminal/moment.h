/* moment.h - the moment to which data are restored, as people type and read it. Times are microseconds since 1970. */
#ifndef CLI_TERMINAL_MOMENT_H
#define CLI_TERMINAL_MOMENT_H

#include <stdint.h>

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

#endif
