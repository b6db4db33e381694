/*
 * decorator.h - code that is called around every call of a plugin, such as traces, faults and isolation
 *
 * A decorator sees every call of one plugin, beginning with its init, before and after the plugin. It may change the
 * call, answer in the plugin's place, or give the plugin another table of services. A plugin can have several
 * decorators. The one that was added last is called first. They are called from the thread that calls the plugin; if
 * the plugin allows only one call at a time, so do they.
 */
#ifndef CORE_LOADER_DECORATOR_H
#define CORE_LOADER_DECORATOR_H

#include "core/loader/call.h"

enum invocation_shape {
    INVOCATION_INIT,
    INVOCATION_DESCRIBE,
    INVOCATION_DOCUMENT,
    INVOCATION_INSTANCE_DOCUMENT,
    INVOCATION_OPEN,
    INVOCATION_CLOSE,
    INVOCATION_BATCH,
};

/* All data of a call. Members that a slot of this shape does not have are NULL or 0. */
struct invocation {
    enum invocation_shape shape;
    const char *slot_name;
    union {
        int32_t (*init)(const struct memories_host *host, struct memories_call *call);
        int32_t (*describe)(struct memories_call *call);
        document_slot *document;
        instance_document_slot *instance_document;
        int32_t (*open)(struct memories_call *call, const char *request, void **instance);
        void (*close)(void *instance);
        batch_slot *batch;
        void (*any)(void); /* NULL: the plugin lacks the slot */
    } slot;
    const struct memories_host *host; /* for init: the table of services that the plugin keeps */
    void *instance;
    void **opened;
    const char *request;
    bool keeps_result; /* the slot's answer is used even if it fails afterwards */
    const struct memories_operation *const *operations;
    size_t count;
};

struct decorator {
    struct decorator *inner; /* the next decorator; NULL: the plugin itself */
    int32_t (*call)(struct decorator *decorator, const struct invocation *invocation, struct memories_call *call);
};

/* Calls the next decorator, or the plugin. */
int32_t decorator_pass(const struct decorator *decorator, const struct invocation *invocation,
                       struct memories_call *call);

/* Creates a decorator for a plugin that is loaded, but not initialised yet. It lives as long as the process. NULL after
 * an error. */
typedef struct decorator *decorator_maker(const struct plugin *plugin, void *data, memories_error **error);

/* Adds a decorator to every plugin with this name that is loaded from now on. name: "NAME" means a plugin of either
 * kind, "provider-NAME" one of this kind, NULL all plugins. MEMORIES_CONFLICT if such a plugin is loaded already.
 * `data` must live as long as the process. */
int loader_decorate(const char *name, decorator_maker *make, void *data, memories_error **error);

#endif
