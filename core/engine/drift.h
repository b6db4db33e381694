/*
 * drift.h - finds what was detached from a resource whose inputs are unchanged
 *
 * A provider can't report this itself, because a refresh gives it no inputs. An update repairs it.
 */
#ifndef CORE_ENGINE_DRIFT_H
#define CORE_ENGINE_DRIFT_H

#include "core/engine/plan.h"

struct drift_subject {
    json_object *type; /* from the provider's description */
    json_object *wanted, *recorded;
    bool wants_data_disk;
};

struct drift {
    enum plan_reason why;
    const char *text; /* for people; static */
    bool interrupts;  /* the repair restarts the resource */
};

/* Returns whether something is detached, and then describes the first such thing. */
bool drift_find(const struct drift_subject *subject, struct drift *drift);

/* The field "input" or "output" of a type's "static_address", or its default. NULL: there is no such input. */
const char *drift_static_address(json_object *type, const char *field);

#endif
