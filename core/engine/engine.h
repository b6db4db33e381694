/*
 * engine.h - makes the observed state equal to the desired state, and writes every step to the journal
 *
 * Deploy, update, stop, start, resume, roll back and delete differ only in the desired state that they give to
 * engine_run.
 */
#ifndef CORE_ENGINE_ENGINE_H
#define CORE_ENGINE_ENGINE_H

#include <json-c/json.h>
#include <stdatomic.h>
#include <stddef.h>

#include "core/engine/plan.h"
#include "core/loader/call.h"
#include "core/store/store.h"

/* ---- losses.c: answers that are lost on purpose, to test that a repeated request does not create a second
 * object ---- */

struct losses;

/* NULL without memory. Several threads may use it at the same time. */
struct losses *losses_new(void);
void losses_free(struct losses *losses);

/* To be called with the provider's answers for `count` new resources of a type. The first time for each type, if all of
 * them succeeded, the answers are replaced by errors after which the engine repeats the requests. */
void losses_take(struct losses *losses, const char *type, struct operation_answer *answers, size_t count);

/* The number of answers that were lost. */
size_t losses_count(struct losses *losses);

/* ---- engine.c ---- */

struct engine_event {
    uint32_t kind; /* MEMORIES_EVENT_… */
    const char *operation;
    const char *key;
    const char *type;
    const char *text;
    uint32_t run; /* the number of the plan that done and total belong to; 0: there is no plan */
    uint32_t done;
    uint32_t total;
    const memories_error *error;
};

/* Where a run departs from the desired state. It does not delete what the nodes use that it leaves out. The objects
 * belong to the caller. */
struct engine_exceptions {
    json_object *nodes; /* {node: true}: these nodes, their data disks, and what depends on them. NULL: none */
    json_object *keys;  /* {key: anything}: recorded resources that stay although they are not desired. NULL: none */
    json_object *outworn; /* as in plan.h: what is replaced although it is as desired */
    json_object *kept_running; /* as in plan.h: what a run that stops resources leaves running */
    bool are_not_lost;  /* the deployment can work with `nodes` as they are, between the turns of other nodes */
    bool reads_nothing;    /* the run begins without a refresh, with what is on record */
};

struct engine {
    struct store *store;
    const char *deployment;
    int64_t fence;
    const struct plugin *provider;
    void *instance;
    const struct call_environment *environment; /* the run ends when `cancel` in it is set */
    /* Called from any thread, also from several at a time. */
    void (*on_event)(const struct engine_event *event, void *user_data);
    void *user_data;
    /* Looks at each plan before it is run, and may refuse it. May be NULL. */
    int (*approve)(const struct plan *plan, void *user_data, memories_error **error);
    /* With max_unavailable set, waits until the deployment works again: after each group of changed nodes, and before
     * the first group when nodes are added or switched on. May be NULL. */
    int (*gate)(void *user_data, memories_error **error);
    /* With max_unavailable set, before each group and after `gate`: gets the names of the nodes that wait, and returns
     * {node: true} of the group, at least one, as a new reference. If it is NULL, they go in the order of the plan. */
    json_object *(*choose_turn)(json_object *waiting, void *user_data, memories_error **error);
    json_object *held_nodes;  /* while `gate` runs: {node: true} of those whose turn has not come; else NULL */
    uint32_t max_unavailable; /* nodes updated or replaced at one time; 0: no limit */
    int64_t timeout_ms;       /* for one operation; 0: what the provider says of its type */
    int64_t consistent_after_ms; /* how long the provider's service may hide a new object */
    /* The caller's time limit: how long it was. After environment->deadline_ms nothing begins, and
     * nothing is waited for. 0: no limit. */
    int64_t patience_ms;
    int64_t unseen_limit_ms;   /* how long the state of an awaited resource may stay unknown; 0: no separate limit */
    uint32_t attempts;         /* how often one operation is tried; 0: the default (backoff_tries) */
    uint32_t generation_floor; /* as in plan.h */
    bool is_seen;              /* the records were refreshed a moment ago, so engine_run does not do it again */
    /* The deployment is being stopped or deleted: a resource that can't be read is taken as it is on record, with a
     * warning and "unread": true. */
    bool winds_down;
    /* Not NULL: what fails will be given up, so each operation has a call of its own. If these are names of nodes, a
     * refresh does not read their resources, and returns them as "lost". */
    json_object *forgetting;
    json_object *unseen; /* gets {key: whether its last answer was MEMORIES_STATE_UNKNOWN}; may be NULL */
    /* A shell command that a refresh asks the provider to run on the nodes, which then have "probe_output"; or NULL. */
    const char *probe;
    struct engine_exceptions except;
    /* For a trial: loses the first answer about each type that is created; NULL: no answer is lost. */
    struct losses *losses;
};

/* Reads the observed state of all recorded resources, in batches by type. Resources in doubt are looked for by key and
 * token. Writes the changes to the store unless fence is 0. Returns the new list, in the form of store_resource_list. A
 * resource whose state the provider can't tell now is returned as recorded, with "unseen": true. */
json_object *engine_refresh(struct engine *engine, memories_error **error);

/* Refreshes, makes a plan and runs it, until everything is as desired. Operations that do not depend on each other run
 * at the same time; those of one type and kind share a call. An operation that is refused is over: only the next
 * plan may try it again. After an error nothing new begins, unless the plan only switches machines, or `desired` is
 * NULL: then everything is done that can be. The operations that are running are finished and recorded, and the caller
 * gets the first error, with the others chained to it. MEMORIES_CANCELLED when the caller has asked to stop. */
int engine_run(struct engine *engine, json_object *desired, bool stopped, memories_error **error);

/* After a run that has failed: switches the machines that it has not reached, as they are on record, except those of
 * except.nodes. It neither reads nor changes anything else. */
int engine_switch_rest(struct engine *engine, bool stopped, memories_error **error);
/* Whether a resource is of a type that can be switched off and on. */
bool engine_is_machine(const struct plugin *provider, json_object *resource);
/* What the provider's description says of a type of resources; borrowed, or NULL. */
json_object *engine_type_of(const struct plugin *provider, const char *type);
/* The node whose data disk a desired or recorded resource is; NULL if it is something else. */
const char *engine_data_disk_node(const struct plugin *provider, json_object *resource);
/* The same for any resource without a node of its own that is deleted when that node is released. */
const char *engine_owner_node(const struct plugin *provider, json_object *resource);
/* The same, or else the node that the resource is a part of. */
const char *engine_node_of(const struct plugin *provider, json_object *resource);
/* Whether a recorded resource is a machine that is not known to be off. */
bool engine_may_run(const struct engine *engine, json_object *resource);

/* Has the provider forget the secrets of nodes that run, or are all switched off, by its slot forget_secrets, which it
 * has. `nodes` are resources on record. Nothing is reported on the way; the first error is returned with further ones
 * chained to it. */
int engine_forget(struct engine *engine, json_object *nodes, bool stopped, memories_error **error);

/* The token of an operation: 40 hex digits, made from deployment id, key, generation and attempt group. */
void engine_token(const char *deployment, const char *key, uint32_t generation, uint32_t group, char token[41]);

/* The error of a wait that has reached unseen_limit_ms. */
int engine_report_unseen(const struct engine *engine, const char *key, memories_error **error);

#endif
