/* memories/kit/call.h - what a slot says to its host: memory, errors, logs and results */
#ifndef MEMORIES_KIT_CALL_H
#define MEMORIES_KIT_CALL_H

#include <json-c/json.h>
#include <stddef.h>
#include <stdint.h>

#include <memories/kit/buffer.h>
#include <memories/kit/names.h>

MEMORIES_BEGIN_DECLS

/* The host table, from memories_kit_plugin_init on. */
extern const struct memories_host *memories_kit_plugin_host;

/* An `init` slot that only remembers the host; a plugin with more to do calls it first. */
int32_t memories_kit_plugin_init(const struct memories_host *host, struct memories_call *call);

/* The first call of a slot that has no request for memories_kit_plugin_parse: forgets that an earlier slot has lacked
 * memory. */
void memories_kit_plugin_begin(void);
/* Begins a slot: parses its request into a new reference, and refuses a version that is too new. NULL: reported. `name`
 * says in the error what it is ("request of plan"). */
json_object *memories_kit_plugin_parse(struct memories_call *call, const char *text, const char *name);

/* ---- Memory of the call. The host wipes and frees it when the slot returns. ---- */

/* Zeroed; NULL without memory. A failure is remembered until the thread's next slot begins: then nothing is sent or
 * run, and memories_kit_plugin_result and memories_kit_plugin_fail report the lack of memory. So no incomplete text has
 * an effect. */
void *memories_kit_plugin_allocate(struct memories_call *call, size_t bytes);
/* asprintf into the call's memory; NULL when there is none. */
char *memories_kit_plugin_format(struct memories_call *call, const char *format, ...) MEMORIES_PRINTF(2, 3);
/* strdup into the call's memory; NULL when there is none, and for NULL. */
char *memories_kit_plugin_copy(struct memories_call *call, const char *text);
/* An empty buffer that needs no memories_kit_buffer_clear. */
struct memories_kit_buffer memories_kit_plugin_buffer(struct memories_call *call);
/* A document as text without spaces; NULL without memory, and for NULL. */
char *memories_kit_plugin_json_text(struct memories_call *call, json_object *document);
/* A name of at most length_max bytes: a copy if it fits, or else its beginning, a hyphen and 12 hexadecimal digits of a
 * hash of all of it. Below 14 bytes there are only digits. The result is the same in every version of the kit. NULL
 * without memory, and for NULL. */
char *memories_kit_plugin_short_name(struct memories_call *call, const char *name, size_t length_max);

/* A round of a slot that goes on for days: what the host has given in between is freed at its end, where the core can
 * do that. memories_kit_plugin_round_end takes what memories_kit_plugin_round_begin gave. */
const void *memories_kit_plugin_round_begin(struct memories_call *call);
void memories_kit_plugin_round_end(struct memories_call *call, const void *round);

/* ---- Errors, logs and results ---- */

/* Reports why the slot is about to fail and returns `code`: `return memories_kit_plugin_fail(…);`. where and hint may
 * be NULL. The message is one sentence without a final dot. */
int32_t memories_kit_plugin_fail(struct memories_call *call, int32_t code, const char *where, const char *hint,
                                 const char *format, ...) MEMORIES_PRINTF(5, 6);
/* The same for a failed system call: MEMORIES_FAILED (MEMORIES_NO_MEMORY for ENOMEM, MEMORIES_DENIED for EACCES and
 * EPERM) with the text of `number`, an errno value, as the cause. */
int32_t memories_kit_plugin_fail_errno(struct memories_call *call, int number, const char *where, const char *hint,
                                       const char *format, ...) MEMORIES_PRINTF(5, 6);
int32_t memories_kit_plugin_no_memory(struct memories_call *call);

/* The same for operations[index] of a batch; they return what operation_failed returns, 0 as a rule. */
int32_t memories_kit_plugin_operation_fail(struct memories_call *call, size_t index, int32_t code, const char *where,
                                           const char *hint, const char *format, ...) MEMORIES_PRINTF(6, 7);
int32_t memories_kit_plugin_operation_fail_errno(struct memories_call *call, size_t index, int number,
                                                 const char *where, const char *hint, const char *format, ...)
    MEMORIES_PRINTF(6, 7);

/* One line for the operator. */
void memories_kit_plugin_log(struct memories_call *call, int32_t level, const char *format, ...) MEMORIES_PRINTF(3, 4);

/* Gives a document back as the slot's result; `document` is taken over. NULL counts as out of memory. */
int32_t memories_kit_plugin_result(struct memories_call *call, json_object *document);

/* The same for operations[index]; outputs is taken over and may be NULL, which keeps the recorded ones. */
int32_t memories_kit_plugin_operation_result(struct memories_call *call, size_t index, uint32_t state,
                                             json_object *outputs, uint32_t poll_after_ms);

#ifndef MEMORIES_KIT_NO_SHORT_NAMES
MEMORIES_KIT_SHORT_NAME(plugin_host);
MEMORIES_KIT_SHORT_NAME(plugin_init);
MEMORIES_KIT_SHORT_NAME(plugin_begin);
MEMORIES_KIT_SHORT_NAME(plugin_parse);
MEMORIES_KIT_SHORT_NAME(plugin_allocate);
MEMORIES_KIT_SHORT_NAME(plugin_format) MEMORIES_PRINTF(2, 3);
MEMORIES_KIT_SHORT_NAME(plugin_copy);
MEMORIES_KIT_SHORT_NAME(plugin_buffer);
MEMORIES_KIT_SHORT_NAME(plugin_json_text);
MEMORIES_KIT_SHORT_NAME(plugin_short_name);
MEMORIES_KIT_SHORT_NAME(plugin_round_begin);
MEMORIES_KIT_SHORT_NAME(plugin_round_end);
MEMORIES_KIT_SHORT_NAME(plugin_fail) MEMORIES_PRINTF(5, 6);
MEMORIES_KIT_SHORT_NAME(plugin_fail_errno) MEMORIES_PRINTF(5, 6);
MEMORIES_KIT_SHORT_NAME(plugin_no_memory);
MEMORIES_KIT_SHORT_NAME(plugin_operation_fail) MEMORIES_PRINTF(6, 7);
MEMORIES_KIT_SHORT_NAME(plugin_operation_fail_errno) MEMORIES_PRINTF(6, 7);
MEMORIES_KIT_SHORT_NAME(plugin_log) MEMORIES_PRINTF(3, 4);
MEMORIES_KIT_SHORT_NAME(plugin_result);
MEMORIES_KIT_SHORT_NAME(plugin_operation_result);
#endif

MEMORIES_END_DECLS

#endif
