/*
 * guard.h - memory that must not be used after a call, and a report if a plugin does
 *
 * Each piece is at the end of its own pages, with an unreadable page after it. So reading after its end is noticed too.
 * No piece is used twice: so a late access always ends in a fault, and the address tells the piece.
 */
#ifndef SDK_CHECK_GUARD_H
#define SDK_CHECK_GUARD_H

#include "core/loader/decorator.h"
#include "core/loader/isolate_wire.h"

/* Memory for `bytes`, all zero. what: its name for the report, such as "the request" (a constant). Accesses up to align
 * - 1 bytes after its end may not be noticed. NULL without memory. May be called from several threads. */
void *guard_new(size_t bytes, size_t align, const char *what);
/* A copy of a string. NULL for NULL, and without memory. */
char *guard_copy(const char *text, const char *what);
/* From now on each access to the memory is a fault. NULL is ignored. */
void guard_expire(void *pointer);

/* From now on a fatal signal is written to `report` before it ends the process, as one line of JSON: {"crash":
 * {"signal": 11, "slot": "create", "memory": "the request", "how": "expired" | "overrun"}}. For SIGSYS it has "call":
 * "openat", the system call that purity.c forbids. */
void guard_catch_crashes(int report);
/* For the report: the slot in which this thread is; NULL: none. */
void guard_enter(const char *slot);
/* For the report, as "waits": what the process is waiting for, such as "node/node1"; NULL: it does not wait. The text
 * is not copied. */
void guard_await(const char *what);

/* ---- lend.c: guarded copies that expire when lend_and_pass returns. NULL without memory. ---- */

/* As decorator_pass, with such copies of all that the slot gets. */
int32_t lend_and_pass(const struct decorator *decorator, const struct invocation *invocation,
                      struct memories_call *call);
/* memory: from guard_new. */
void *lend(const struct memories_call *call, void *memory);
char *lend_text(const struct memories_call *call, const char *text, const char *what);
void *lend_struct(const struct memories_call *call, const struct wire_type *type, const void *value, const char *what);

/* ---- purity.c: keeps a pure slot from looking outside: at files, the network, other processes, or the time ----
 *
 * The program defines time, gettimeofday and clock_gettime, which a plugin then uses in place of the C library's.
 * purity_shift_clock changes their time. All other calls are refused by the kernel. */

/* Changes the time for plugins and for this program by this many seconds. */
void purity_shift_clock(int64_t seconds);

/* From now on, this thread and those that it creates get the signal SIGSYS for system calls that reach outside. This
 * can't be undone. Returns 0, or -1 if the kernel does not support it. */
int purity_forbid_calls(void);
/* The name of a forbidden call. May be used in a signal handler. */
const char *purity_call_name(int number);

#endif
