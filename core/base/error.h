/*
 * error.h - creates error objects inside the core
 *
 * Every function that can fail takes `memories_error **error` as its last argument (NULL: the caller does not need it)
 * and returns 0 or a negative code, or NULL. The function that fails sets the error once. Its callers add where and
 * hint if these are still missing.
 *
 * With this header come cleanup.h and text.h of common/base, which nearly every such function needs.
 */
#ifndef CORE_BASE_ERROR_H
#define CORE_BASE_ERROR_H

#include <json-c/json.h>

#include <memories/memories.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"

struct memories_error {
    int code;
    int http_status;
    uint32_t retry_after_ms;
    uint32_t effect; /* MEMORIES_EFFECT_… */
    char *message;
    char *where;
    char *cause;
    char *request_id;
    char *hint;
    bool hint_needs_deployment; /* the hint makes no sense any more when the deployment is deleted */
    bool needs_heal;            /* the work was refused because only heal may replace a lost or broken node */
    bool is_from_creation;      /* a resource could not be created */
    bool locks_out;        /* the provider refuses to look at anything: these may be another account's credentials */
    bool is_from_converge; /* the wait for the deployment to work has failed or timed out */
    bool is_from_gate;     /* a node was left running, because the others could not do without it */
    bool is_from_wait;     /* a wait for the nodes has timed out: that one, or another */
    bool is_unhealthy;     /* the nodes have what they should have, and the deployment does not work with it */
    bool is_login_denied;   /* a node does not accept the keys of this machine */
    bool is_node_untrusted; /* this machine does not accept the key of a node */
    bool is_defect;         /* a plugin has broken a rule of the ABI or of its protocol */
    bool hint_names_author; /* the hint only refers the user to that plugin's author */
    /* The last lines that programs have written, for the caller only: they are in no record, trace or event. */
    char *output;
    char *deployment_id;
    json_object *holder; /* for MEMORIES_BUSY: who has the lease, as in core/store/store.h; or NULL */
    struct memories_error *next;
};

DEFINE_CLEANUP(cleanup_error, memories_error, memories_error_free)
#define AUTO_ERROR __attribute__((cleanup(cleanup_error), unused))

/* Sets *error unless it is set already. Returns `code`, so that `return error_set(…);` is possible. */
int error_set(memories_error **error, int code, const char *format, ...) PRINTF_LIKE(3, 4);
/* The same with a fixed hint, which comes before the message as in plugin_fail. */
int error_with_hint(memories_error **error, int code, const char *hint, const char *format, ...) PRINTF_LIKE(4, 5);
/* As error_set, for a failed system call: the cause is the text of `number` (an errno value). */
int error_set_errno(memories_error **error, int number, const char *format, ...) PRINTF_LIKE(3, 4);
int error_no_memory(memories_error **error);
/* The same for functions that return a pointer: returns NULL. */
void *error_null(memories_error **error);

/* Add a part to the error that was just set. Nothing happens if there is no error, or if it has this part already. */
void error_where(memories_error **error, const char *format, ...) PRINTF_LIKE(2, 3);
void error_cause(memories_error **error, const char *format, ...) PRINTF_LIKE(2, 3);
void error_hint(memories_error **error, const char *format, ...) PRINTF_LIKE(2, 3);
/* A hint on how to go on with the deployment. It is removed if the deployment is new and is deleted again. */
void error_deployment_hint(memories_error **error, const char *format, ...) PRINTF_LIKE(2, 3);
void error_output(memories_error **error, const char *format, ...) PRINTF_LIKE(2, 3);
void error_deployment(memories_error **error, const char *id);
/* Whether there is an error that can take parts and flags: the shared one for a lack of memory can't. */
bool error_is_open(memories_error **error);
/* Sets one of the flags of struct memories_error, such as needs_heal. */
#define ERROR_MARK(error, flag) (error_is_open(error) ? (void)((*(error))->flag = true) : (void)0)
/* Marks an error of the wait for a deployment to work. is_unhealthy: false if only the caller's time was over. */
void error_from_converge(memories_error **error, bool is_unhealthy);
/* Adds who has the lease. Takes `holder` over. */
void error_holder(memories_error **error, json_object *holder);

/* Adds `more` after the errors in *error, unless one of them says the same. Takes `more` over. */
void error_chain(memories_error **error, memories_error *more);
/* Moves `from` to *error if that is wanted and not set yet, and frees it otherwise. Returns the code. */
int error_move(memories_error **error, memories_error *from);

/* "message: cause", for a text that quotes the error. New string; NULL: no memory. */
char *error_reason(const memories_error *error);

/* A copy of `error` without the errors after it. */
memories_error *error_copy(const memories_error *error);

/* Convert errors from and to the forms in which they cross the plugin ABI. */
memories_error *error_from_detail(const struct memories_error_detail *detail);
/* The error as a document, without the output of programs. */
json_object *error_to_json(const memories_error *error);

#endif
