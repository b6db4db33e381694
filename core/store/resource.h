/*
 * resource.h - typed access to the fields of a resource (store.h), so that a misspelt name does not compile
 *
 * The functions also accept desired resources, which have only some of the fields, and NULL. Results are borrowed.
 */
#ifndef CORE_STORE_RESOURCE_H
#define CORE_STORE_RESOURCE_H

#include "common/base/json.h"
#include "common/base/text.h"

enum resource_state {
    RESOURCE_NO_STATE, /* the document has no state, or none of those below */
    RESOURCE_PLANNED,  /* not created yet */
    RESOURCE_PENDING,
    RESOURCE_READY,
    RESOURCE_STOPPED,
    RESOURCE_BROKEN,
    RESOURCE_LOST, /* stored, but the provider no longer has it */
};

static inline const char *resource_key(json_object *resource)
{
    return json_get_string(resource, "key");
}

static inline const char *resource_type(json_object *resource)
{
    return json_get_string(resource, "type");
}

/* NULL if the resource belongs to no node. */
static inline const char *resource_node(json_object *resource)
{
    return json_get_string(resource, "node");
}

static inline int64_t resource_generation(json_object *resource)
{
    return json_get_int(resource, "generation", 1);
}

static inline const char *resource_token(json_object *resource)
{
    return json_get_string(resource, "token");
}

static inline json_object *resource_inputs(json_object *resource)
{
    return json_get(resource, "inputs");
}

static inline json_object *resource_outputs(json_object *resource)
{
    return json_get(resource, "outputs");
}

/* An array of keys. */
static inline json_object *resource_dependencies(json_object *resource)
{
    return json_get_array(resource, "depends_on");
}

/* The operation whose result is unknown, or NULL. */
static inline const char *resource_doubt(json_object *resource)
{
    return json_get_string(resource, "doubt");
}

/* Whether the last refresh could not determine the state, which is then the stored one. */
static inline bool resource_is_unseen(json_object *resource)
{
    return json_get_bool(resource, "unseen", false);
}

/* Whether reading it failed while the deployment is stopped or deleted. */
static inline bool resource_is_unread(json_object *resource)
{
    return json_get_bool(resource, "unread", false);
}

/* What the node printed for the probe of the last refresh, or NULL. */
static inline const char *resource_probe_output(json_object *resource)
{
    return json_get_string(resource, "probe_output");
}

/* For messages and documents. Decisions use resource_state. */
static inline const char *resource_state_name(json_object *resource)
{
    return json_get_string(resource, "state");
}

static inline enum resource_state resource_state(json_object *resource)
{
    static const char *const names[] = {
        [RESOURCE_PLANNED] = "planned", [RESOURCE_PENDING] = "pending", [RESOURCE_READY] = "ready",
        [RESOURCE_STOPPED] = "stopped", [RESOURCE_BROKEN] = "broken",   [RESOURCE_LOST] = "lost",
    };

    const char *name = resource_state_name(resource);
    for (enum resource_state state = RESOURCE_PLANNED; state <= RESOURCE_LOST; state++)
        if (text_equals(name, names[state]))
            return state;
    return RESOURCE_NO_STATE;
}

static inline bool resource_is_lost_or_broken(json_object *resource)
{
    enum resource_state state = resource_state(resource);
    return state == RESOURCE_LOST || state == RESOURCE_BROKEN;
}

#endif
