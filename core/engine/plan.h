/*
 * plan.h - the operations that lead from the observed to the desired state; pure functions
 *
 * Resources, states and operations are as in store.h and docs/sdk/documents.md. What happens to a resource that is
 *
 *   not recorded, or recorded but never finished ("planned")    create
 *   recorded, but does not exist any more ("lost")              create, with a new generation
 *   "broken"; has an input whose change replaces (effect.h), or
 *   another type; or the provider has no slot `update`          delete, then create with a new generation
 *   has another value of another input, or its last update has
 *   an unknown result                                           update
 *   a node that has lost its address or data disk (drift.h)     update
 *   on while it is to be off, or off while it is to be on       stop or start
 *   recorded, and not desired                                   delete
 *
 * An input that takes an output of another resource counts as changed if that resource is replaced, or the output has
 * changed. If the type names this input in `holds`, and a change replaces the other resource, both are replaced.
 *
 * A resource is created, updated and started after the resources that it depends on, and stopped and deleted before
 * them. A record has the inputs as the provider got them, with outputs in place of references. So a change is seen even
 * if an earlier run ended between the two resources.
 */
#ifndef CORE_ENGINE_PLAN_H
#define CORE_ENGINE_PLAN_H

#include <json-c/json.h>
#include <stdint.h>

#include <memories/memories.h>

#include "common/base/cleanup.h"

enum operation_kind {
    OPERATION_CREATE,
    OPERATION_UPDATE,
    OPERATION_DELETE,
    OPERATION_STOP,
    OPERATION_START,
    OPERATION_FORGET, /* in no plan: engine_forget */
};
const char *operation_name(enum operation_kind kind);

enum plan_reason {
    REASON_ABSENT,            /* does not exist */
    REASON_UNFINISHED,        /* was begun, with an unknown result */
    REASON_LOST,              /* existed, and has disappeared */
    REASON_BROKEN,            /* exists, and will not work again */
    REASON_CHANGED,           /* an input or the type is another one */
    REASON_UPDATE_UNFINISHED, /* an update of unknown result */
    REASON_ADDRESS_LOST,      /* a running node is not at its static address */
    REASON_OUTWORN,           /* the caller wants a new one */
    REASON_UNWANTED,          /* is not wanted any more */
    REASON_POWER,             /* is to be switched on or off */
};

struct plan_operation {
    enum operation_kind kind;
    const char *key; /* the strings belong to the plan */
    const char *type;
    const char *node;
    const char *reason; /* for people: "is not there", "cidr changed", … */
    enum plan_reason why;
    json_object *inputs; /* as the provider's `lower` returned them */
    json_object *depends_on_keys; /* with `inputs`: the keys of all resources that it depends on */
    json_object *outputs; /* recorded ones, or NULL */
    json_object *recorded; /* the resource as it is on record, or NULL */
    json_object *made_of; /* delete, and stop and start without an update: the recorded inputs */
    const char *token;    /* the recorded token if it belongs to this generation, or NULL */
    uint32_t generation;
    bool replaces; /* create: there was such a resource before, which is lost, or deleted by this plan */
    bool resizes;  /* update: a number in `grows` of its type changes */
    bool shrinks;  /* delete, create: the reason for the replacement is that such a number falls */
    bool is_aside; /* stop, start: the resource's creation or update is unfinished, and stays so */
    uint32_t unit; /* the turn of a running node that is changed: 1, 2, …; 0: it need not wait for a turn */
    size_t *successors; /* positions of the operations that wait for this one */
    size_t successor_count, successor_capacity;
    size_t wait_count; /* how many operations this one waits for */
};

struct plan {
    struct plan_operation *operations;
    size_t count;
    uint32_t unit_count;
    json_object *kept; /* owns the strings and objects that operations point to */
};

struct plan_request {
    json_object *desired;        /* array of lowered resources; empty or NULL: nothing is wanted */
    json_object *recorded;       /* array of resources as the store has them, with refreshed states */
    json_object *generations;    /* {key: the last generation that was created}, or NULL */
    uint32_t generation_floor;   /* for a recovered deployment: earlier generations may have reached this number */
    json_object *outworn;        /* {key: generation} of resources that are replaced though nothing differs, or NULL */
    json_object *resource_types; /* a part of the provider's description */
    bool stopped;                /* whether resources that can be switched off have to be off */
    json_object *kept_running;   /* {key: true} of the resources that `stopped` does not apply to, or NULL */
    bool can_update;             /* whether the provider has the slot `update` */
};

/* MEMORIES_INVALID for a circle, a key that is there twice or a dependency on nothing. MEMORIES_UNSUPPORTED if one plan
 * can't make all the changes. Takes O(resources + dependencies). */
struct plan *plan_make(const struct plan_request *request, memories_error **error);
void plan_free(struct plan *plan);
DEFINE_CLEANUP(cleanup_plan, struct plan, plan_free)
#define AUTO_PLAN __attribute__((cleanup(cleanup_plan)))

/* [{"operation","key","type","node","reason","depends_on"}], in an order that can be executed. New reference. */
json_object *plan_json(const struct plan *plan);

#endif
