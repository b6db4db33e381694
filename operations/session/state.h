/*
 * state.h - the parts of a session, grouped by how long they last
 *
 * Any module may read a field. Only the module named above the field writes it, which tests/owners.sh checks; state.c
 * frees it. A value that only one call needs is an argument, not a field.
 */
#ifndef OPERATIONS_SESSION_STATE_H
#define OPERATIONS_SESSION_STATE_H

#include <json-c/json.h>
#include <stdatomic.h>
#include <stdint.h>

#include "core/base/error.h"
#include "operations/record/reason.h"

/* ---- Open as long as the session ---- */

struct plugin_state {
    /* Written by session/session.c */
    memories_error *unopened; /* why the provider has no instance, or NULL */
    memories_error *missing;  /* why a plugin is only a placeholder, or NULL */
    bool follows_record;      /* the instance was opened with the stored configuration */
};

struct lease_renewal {
    /* Written by session/lease.c */
    struct lease_renewer *renewer; /* NULL without a lease */
    atomic_int is_lost;
    atomic_int was_cancelled; /* the caller had cancelled before the lease was lost */
};

/* Guarded by the context's event_lock. */
struct event_filter {
    /* Written by session/events.c */
    json_object *warned; /* {text: true}: the plugins' warnings, each of which is reported once */

    /* Written by session/filter.c */
    json_object *mask;    /* the secrets to remove from text */
    int64_t caught_up_ms; /* only filter_catch_up uses it, without the lock */
};

/* ---- What the caller has asked for ---- */

struct change_options {
    /* Written by session/options.c */
    enum reason reason;
    int64_t timeout_ms;   /* the time limit of the whole call; 0: none */
    int64_t deadline_ms;  /* its end on the monotonic clock; 0: none */
    bool is_on_behalf;    /* the call was made for another deployment */
    bool knows_migration; /* it may lock a deployment that `migrate` works on, or has retired */
    bool keeps_design;    /* no user has asked for this update: it only reads `uses` again */

    /* Written by change/redesign.c */
    bool may_lose_data;
    json_object *forgetting; /* borrowed: PENDING_FORGETTING of a change that is not stored yet, or NULL */
};

/* ---- What one command has done and learned, including its rollback ---- */

struct command_state {
    /* Written by session/session.c */
    int64_t began_ms;

    /* Written by session/resources.c */
    int64_t refreshed_ms; /* the time of the last refresh; 0: the stored states may be stale */
    json_object *unseen;  /* as in struct engine; kept only under a lease */

    /* Written by session/secrets.c */
    bool certificates_ended; /* the nodes' certificates have expired, or their CA is replaced in one round */

    /* Written by session/lineages.c */
    json_object *lineages; /* as stored before the last request to the topology, or NULL */

    /* Written by session/login.c */
    atomic_bool has_wanted_login; /* the topology has tried to run a command on a node */

    /* Written by data/data_disks.c */
    bool has_successors;      /* machines were created to replace others */
    json_object *blank_disks; /* {key: true}: the data disks that were created, or NULL */

    /* Written by converge/copies.c */
    bool has_weighed; /* the data of the leaving nodes were checked for other copies */

    /* Written by converge/preflight.c */
    json_object *checked_successors; /* {node: true}: the provider has checked their next machines; or NULL */

    /* Written by converge/older_state.c */
    json_object *silent_nodes; /* {node: true}: the nodes that were asked for their stamp in vain, or NULL */

    /* Written by uses/report.c */
    json_object *announced; /* {address: true}: those of the nodes that all users have; NULL: there is no user */

    /* Written by converge/run.c */
    bool has_run_plans;  /* nodes may just have been started */
    bool has_operations; /* one of the plans was not empty */

    /* Written by converge/converge.c */
    json_object *converged; /* the topology's last answer to `converge`, or NULL */
    json_object *stopped;   /* the topology's description of what it has stopped for a backup, or NULL */

    /* Written by backup/restore.c */
    bool has_undone_restore; /* restored data did not work, and the restore was rolled back */

    /* Written by realize/forget_secrets.c */
    json_object *bootstrapped; /* {node: inputs}: the nodes that have stored their bootstrap; NULL: unknown */

    /* Written by realize/release.c */
    bool reunites; /* nodes were just switched on, and may need time to form a majority */

    /* Written by realize/unseen.c */
    bool passes_unseen; /* neither the update nor its rollback waits for nodes in an unknown state */

    /* Written by realize/realize.c */
    bool winds_down; /* as in struct engine */
};

/* ---- One walk along a path of realize/paths.h, until the next one begins ---- */

struct reconcile_pass {
    /* Written by realize/realize.c */
    bool leads_to_running;

    /* Written by realize/leaving.c */
    bool has_leaving; /* nodes leave or are replaced */

    /* Written by realize/ship.c */
    json_object *shipped; /* {node: true or "overlapped"}: the nodes that have their shipments; NULL: not tried yet */

    /* Written by converge/shipping.c */
    json_object *shipped_early; /* {node: true}: the nodes that ship_early has supplied, or NULL */
};

/* Each function frees the fields, and resets them. */
void event_filter_clear(struct event_filter *filter);
void command_state_clear(struct command_state *command);
void reconcile_pass_clear(struct reconcile_pass *pass);

#endif
