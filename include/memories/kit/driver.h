/*
 * memories/kit/driver.h - makes a provider of four functions that create, list, delete and switch machines
 *
 * The kit logs in to the machines, and installs the nodes as the provider ssh does. It needs plugin ABI 1.5. See
 * memories-kit-driver(3), and docs/sdk/drivers.md for the documents.
 */
#ifndef MEMORIES_KIT_DRIVER_H
#define MEMORIES_KIT_DRIVER_H

#include <json-c/json.h>
#include <stdint.h>

#include <memories/kit/names.h>

MEMORIES_BEGIN_DECLS

/* Returns 0, or a code that it has reported as a slot does; its last report counts. Only `list` has a result, which it
 * gives to memories_kit_plugin_result. The request is borrowed. For one deployment the kit calls one function at a
 * time. */
typedef int32_t memories_kit_driver_function(struct memories_call *call, json_object *request);

/* It grows: fill it with designated initializers. */
struct memories_kit_driver {
    const char *description;               /* JSON: {"summary", "schema", …} */
    memories_kit_driver_function *create;  /* request: {"config", "name", "labels", "user_data", "node"} */
    memories_kit_driver_function *list;    /* request: {"config"}. Result: {"machines", "account"} */
    memories_kit_driver_function *destroy; /* request: {"config", "id", "labels"} */
    memories_kit_driver_function *power;   /* request: {"config", "id", "on", "force"}; may be NULL */
};

/* Sends one request to a service's API, with `body` as JSON unless it is NULL. headers: "Name: value", the last one
 * NULL; or NULL. Any status but 2xx is reported with the code that it usually means. *answer: a new reference to the
 * response's JSON, also after such an error, or NULL if it has none. `answer` itself may be NULL. */
int32_t memories_kit_driver_request(struct memories_call *call, const char *method, const char *url,
                                    const char *const *headers, json_object *body, json_object **answer);

/* For MEMORIES_KIT_DRIVER. */
extern const struct memories_provider_ops memories_kit_driver_ops;

/* In place of MEMORIES_PLUGIN, at file scope. driver_: the address of a static struct memories_kit_driver. */
#define MEMORIES_KIT_DRIVER(name_, version_, licence_, homepage_, driver_)                                        \
    MEMORIES_BEGIN_DECLS                                                                                          \
    extern __attribute__((visibility("hidden"))) const struct memories_kit_driver *const memories_kit_own_driver; \
    MEMORIES_END_DECLS                                                                                            \
    const struct memories_kit_driver *const memories_kit_own_driver = driver_;                                    \
    MEMORIES_PLUGIN(provider, name_, version_, licence_, homepage_, MEMORIES_THREADS_CONCURRENT, 5,               \
                    &memories_kit_driver_ops, sizeof(struct memories_provider_ops))

#ifndef MEMORIES_KIT_NO_SHORT_NAMES
MEMORIES_KIT_SHORT_NAME(driver_request);
#endif

MEMORIES_END_DECLS

#endif
