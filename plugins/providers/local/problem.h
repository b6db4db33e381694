/*
 * problem.h - an error of the provider or of its programs, on its way to the slot or the program that reports it
 *
 * Each operation of a batch can have its own error, but a call has only one. So functions fill this struct, and
 * return 0 or the code that they have put into it. The functions that fill it do nothing for NULL.
 */
#ifndef LOCAL_PROBLEM_H
#define LOCAL_PROBLEM_H

#include <memories/plugin.h>

/* Room for a message with two file names. Longer text is cut. */
#define PROBLEM_TEXT_BYTES 1024

struct problem {
    int32_t code;
    char message[PROBLEM_TEXT_BYTES];
    char where[PROBLEM_TEXT_BYTES];
    char cause[PROBLEM_TEXT_BYTES];
    char hint[PROBLEM_TEXT_BYTES];
};

/* How long the provider waits for any lock. Many nodes may be queued for one. */
#define LOCAL_LOCK_TIMEOUT_S 300

#define PROBLEM_PRINTF __attribute__((format(printf, 2, 3)))

/* Starts a new problem; returns `code`. */
int32_t problem_set(struct problem *problem, int32_t code, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* The same for a failed system call: the cause and the code come from `number` (an errno value). */
int32_t problem_set_errno(struct problem *problem, int number, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* The same for a lock on `path`. EWOULDBLOCK means that the wait for it has ended after `timeout_s`. */
int32_t problem_set_lock(struct problem *problem, int number, const char *path, int timeout_s);
int32_t problem_no_memory(struct problem *problem);

/* Each adds a part, and returns the problem's code. */
int32_t problem_where(struct problem *problem, const char *format, ...) PROBLEM_PRINTF;
int32_t problem_cause(struct problem *problem, const char *format, ...) PROBLEM_PRINTF;
int32_t problem_hint(struct problem *problem, const char *format, ...) PROBLEM_PRINTF;

/* For the provider's programs: writes it to standard error. */
void problem_print(const struct problem *problem);

/* For the provider itself (local.c): */

/* Logs message and cause. what: what it is about, or NULL. */
void problem_log(struct memories_call *call, int32_t level, const char *what, const struct problem *problem);

/* Report it for the whole call, or for operation `index`; return its code. */
int32_t problem_fail(struct memories_call *call, const struct problem *problem);
int32_t problem_fail_operation(struct memories_call *call, size_t index, const struct problem *problem);

#endif
