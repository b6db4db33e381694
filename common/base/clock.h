/* clock.h - this machine's clocks, and times as text (RFC 3339) */
#ifndef COMMON_BASE_CLOCK_H
#define COMMON_BASE_CLOCK_H

#include <stdatomic.h>
#include <stdint.h>

/* Since 1970. It may jump. */
int64_t clock_now_ms(void);
/* For durations and deadlines: they never jump. */
int64_t clock_monotonic_ms(void);
int64_t clock_monotonic_us(void);
/* The same, but it goes on while the machine is suspended. */
int64_t clock_boot_ms(void);

/* Waits until the time has passed or *cancel (may be NULL) is not zero. This is checked every 50 ms, because a signal
 * handler sets it, which can't wake a thread. */
void clock_wait(int64_t ms, const atomic_int *cancel);

#define CLOCK_TEXT_BYTES 32

/* "2026-02-25T12:34:56Z"; with_ms: "2026-02-25T12:34:56.789Z". Returns `text`. */
char *clock_format(int64_t time_ms, bool with_ms, char text[CLOCK_TEXT_BYTES]);
/* The same in memory that lasts to the end of the enclosing block. */
#define CLOCK_TEXT(time_ms, with_ms) clock_format(time_ms, with_ms, (char[CLOCK_TEXT_BYTES]){ 0 })
/* 0, or -1 if the text is not an RFC 3339 time. A time needs "Z" or an offset. A date alone means midnight UTC. */
int clock_parse(const char *text, int64_t *ms);
/* The same in microseconds, as PostgreSQL dates its commits. -1 also for NULL, and before 1970. */
int64_t clock_parse_us(const char *text);
/* *at points to the mark before a second's fraction, and is moved behind its digits. */
int clock_read_fraction_us(const char **at);

#endif
