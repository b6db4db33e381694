/*
 * call_object.h - the content of struct memories_call: call.c creates it, host.c serves the plugin with it
 *
 * Until the slot returns, a plugin may use its call from several threads. So everything that it can change is protected
 * by `lock`.
 */
#ifndef CORE_LOADER_CALL_OBJECT_H
#define CORE_LOADER_CALL_OBJECT_H

#include <pthread.h>

#include "core/base/error.h"
#include "core/loader/call.h"

struct call_memory;

struct memories_call {
    const struct plugin *plugin;
    const struct call_environment *environment; /* never NULL */
    const struct invocation *invocation;
    struct http_observer *observer; /* or NULL */
    const char *slot;
    int64_t expires_ms; /* from then on host->cancelled fails the call with MEMORIES_TIMEOUT; 0: never */
    uint64_t number; /* the number of this call in the process, from 1 */
    const struct memories_operation *const *operations; /* NULL if the slot has no batch */
    struct operation_answer *answers;
    size_t count;
    pthread_mutex_t lock;
    struct call_memory *memory;
    memories_error *failure; /* the first error that the plugin has reported */
    memories_error *defect;  /* the first rule that the plugin has broken */
    json_object *result;
    json_object *secrets;         /* a mask of what host->secret has given, or NULL */
    json_object *nodes, *planned; /* {name: node} of the request and of its spec, once host->run has needed them */
};

/* Frees everything that the call has handed out. The memory is overwritten first, because a plugin may have put a
 * secret there. */
void call_object_clear(struct memories_call *call);

/* host->allocate, in the form that buffers and messages take. */
void *call_allocate(void *call, size_t bytes);
/* Whether the caller has cancelled the call. Unlike host->cancelled, this ignores expires_ms. */
bool call_is_cancelled(const struct memories_call *call);
/* When requests and commands that begin now have to be over, because of the caller's time limit; 0: there is none. */
int64_t call_deadline_ms(const struct memories_call *call);
/* Makes this the call's error, unless it has one. Takes it over, and returns its code. */
int32_t call_report(struct memories_call *call, memories_error *error);
int32_t call_report_no_memory(struct memories_call *call);

/* Notes that the plugin has broken a rule of plugin.h. The call then fails with MEMORIES_INTERNAL, whatever the slot
 * returns. */
void call_defect(struct memories_call *call, const char *format, ...) PRINTF_LIKE(2, 3);
/* The same as an error object, for one operation of a batch. */
memories_error *call_defect_error(const struct memories_call *call, const char *format, ...) PRINTF_LIKE(2, 3);

#endif
