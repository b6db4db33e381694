/*
 * session.h - one deployment being worked on or looked at
 *
 * A session holds the record, the plugins, an open provider instance and, while it works, the lease with a thread that
 * renews it. All work is session_realize: it makes what is there equal to the record's goal.
 */
#ifndef OPERATIONS_SESSION_SESSION_H
#define OPERATIONS_SESSION_SESSION_H

#include "core/base/error.h"
#include "core/engine/engine.h"
#include "core/loader/admission.h"
#include "operations/blueprint/blueprint.h"
#include "operations/pki/pki.h"
#include "operations/record/pending.h"
#include "operations/record/reason.h"
#include "operations/record/record.h"
#include "operations/session/lease_renewer.h"

struct session {
    memories_context *context;
    char *id;
    char *name;          /* or NULL */
    json_object *record; /* the deployment's record as in store.h; NULL until the deployment is recorded */
    const struct plugin *topology;
    const struct plugin *provider;
    void *instance;
    memories_error *unopened; /* of session_salvage and session_partial: why there is no instance; else NULL */
    memories_error *missing;  /* of session_partial: why a plugin is only a placeholder; else NULL */
    json_object *forgetting;  /* PENDING_FORGETTING of a change that is not on record yet, or NULL; borrowed */
    bool follows_record;      /* the instance was opened with the configuration on record */
    struct store *store;
    struct secrets *secrets;
    struct call_environment environment;
    struct admission admission;
    struct tunnels *tunnels; /* NULL unless the provider has the slot `tunnel` */
    struct lease *lease;     /* NULL when the session only reads */
    struct engine engine;
    bool is_on_behalf;         /* the call was made for another deployment */
    bool may_lose_data;        /* the caller has allowed that for this change */
    bool keeps_design;         /* no user has asked for this update: it only reads `uses` again */
    bool has_run_plans;        /* nodes may just have been started */
    struct way_back *watchdog; /* while the engine changes running nodes; or NULL */
    bool has_successors;       /* this command has created machines in the place of others */
    bool has_undone_restore;   /* restored data did not work, and the former ones were to come back */
    bool has_leaving;          /* nodes left or were replaced in this run of the main path */
    bool passes_unseen;        /* the update, and so its way back, does not wait for nodes in an unknown state */
    bool reunites;             /* the nodes were just switched on, and may need a while to work together */
    bool certificates_ended;   /* the nodes' certificates have expired, or their authority is replaced in one round */
    int64_t seen_ms; /* when the records were last refreshed, if nothing was done since; 0: they may be out of date */
    /* {node: inputs} of the nodes that are known to have stored their bootstrap; NULL: unknown */
    json_object *bootstrapped;
    /* {node: true} of the nodes that have got their shipments in this run of the main path; NULL: not tried yet */
    json_object *shipped;
    /* The same of ship_early (operations/realize/ship.h), which the main path hands to the floors below; or NULL. */
    json_object *shipped_early;
    int (*ship_early)(struct session *session, memories_error **error);
    /* the topology's answer when it last converged; or NULL */
    json_object *converged;
    json_object *blank_disks; /* {key: true} of the data disks that this command has created; or NULL */
    json_object *unseen;      /* as in struct engine, kept under a lease: the records do not tell it */
    char *space_script;       /* in a status: what nodes run before units.sh; else NULL */
    json_object *told;        /* with it: {node: what it has printed} */
    json_object *stopped;     /* what the topology has stopped for a backup, in its own words; or NULL */
    /* {text: true} of the plugins' warnings, which are told once; under the context's event_lock */
    json_object *warned;
    json_object *mask;     /* the secrets that filter.c knows; under the same lock */
    json_object *lineages; /* as they were on record before the last request to the topology (lineages.h); or NULL */
    bool has_weighed; /* this command has found that the nodes which leave can be spared (operations/converge/copies.h)
                       */
    enum reason reason; /* has to be set before the work begins */
    int64_t began_ms;
    int64_t timeout_ms;            /* the time limit of the whole call, counted from began_ms; 0: none */
    bool winds_down;               /* as in struct engine */
    struct lease_renewer *renewer; /* renews the lease; NULL without a lease */
    atomic_bool has_wanted_login;  /* the topology, since this was cleared */
    atomic_int lease_lost;
    atomic_int was_cancelled; /* by the caller, before the lease was lost */
};

/* A part of the work on a deployment. 0, or the code of its error. */
typedef int session_step(struct session *session, memories_error **error);

/* A session for a new deployment, which is not on record yet, or for an existing one, which is found by its id, its
 * name, or the beginning of its id. */
struct session *session_new(memories_context *context, const char *id, const char *name, const char *topology,
                            const char *provider, json_object *config, memories_error **error);
struct session *session_find(memories_context *context, const char *id, memories_error **error);
struct session *session_for_record(memories_context *context, json_object *record, memories_error **error);
/* The same for work that gives up what fails. The provider runs in a process of its own, which is ended if it hangs. If
 * it can't be opened, `unopened` tells why; a plugin that is missing is one without slots and description. */
struct session *session_salvage(memories_context *context, json_object *record, memories_error **error);
/* For work that may not need both plugins. One that can't be loaded is a placeholder without name, slots and
 * description. Call session_require_open before using the provider. */
struct session *session_partial(memories_context *context, json_object *record, memories_error **error);
void session_warn_missing(struct session *session);
/* session_find for work that needs only the provider. A missing topology causes a warning. */
struct session *session_find_partial(memories_context *context, const char *id, memories_error **error);
/* Whether calls of session_salvage's provider are ended when they hang. */
void session_limit_silence(struct session *session, bool is_limited);
/* PENDING_FORGETTING, unless a program works of its own accord. Borrowed. */
json_object *session_forgetting(const struct session *session);
/* Fails if the provider of such a session is not open, or if its topology is needed and missing. */
int session_require_open(struct session *session, bool needs_topology, memories_error **error);
/* A session for a deployment that gets another configuration: the provider is opened with that one. */
struct session *session_for_config(memories_context *context, json_object *record, json_object *config,
                                   memories_error **error);
void session_free(struct session *session);
DEFINE_CLEANUP(session_cleanup, struct session, session_free)
#define AUTO_SESSION __attribute__((cleanup(session_cleanup)))
/* Sets the session's record, with its spec in today's form. Takes it over. */
int session_use_record(struct session *session, json_object *record, memories_error **error);

/* Sets the time limit, counted from the beginning of the call; 0: none. */
void session_set_timeout(struct session *session, int64_t timeout_ms);

/* Records a new deployment and takes its lease in one transaction, so that no other process can work on it before. */
int session_begin(struct session *session, json_object *record, memories_error **error);
/* Takes the lease, after waiting for another process if the context allows that, and reads the record again. */
int session_lock(struct session *session, memories_error **error);
/* If so, it cancels the work. Safe from any thread. */
bool session_has_lost_lease(struct session *session);
/* Opens the provider with this configuration, which it uses from now on. */
int session_use_config(struct session *session, json_object *config, memories_error **error);

/* Changes members of the record, in the store and in the session. Takes `changes` over. */
int session_update(struct session *session, json_object *changes, memories_error **error);
/* Records work that is pending, or with NULL that it is done. Takes `value` over. */
int session_set_pending(struct session *session, enum pending work, json_object *value, memories_error **error);
/* Adds the files that this call has read to PENDING_SOURCES in `changes`, which may be a new record. 0 or non-zero. */
int session_put_sources(const struct session *session, json_object *changes);
/* MEMORIES_CONFLICT if the deployment is being deleted. */
int session_refuse_deleted(struct session *session, memories_error **error);
/* The same if it is stopped: nodes can neither leave nor join while all are switched off. */
int session_require_running(struct session *session, memories_error **error);
/* Changes status and goal together. goal: NULL leaves it. */
int session_set_goal(struct session *session, const char *goal, const char *status, memories_error **error);

/* Ends the work: sets the status and gives the lease back in one transaction. So whoever waits for this status can
 * begin other work at once. */
int session_settle(struct session *session, const char *status, memories_error **error);

void session_audit(struct session *session, const char *event, json_object *detail);
/* A configuration without its secrets, as a detail for the audit trail. New reference; NULL after a warning. */
json_object *session_shown_config(struct session *session, json_object *config);
/* Sends an event about this deployment, without its secrets; nothing if the text is NULL. */
void session_say(struct session *session, uint32_t kind, const char *operation, const char *text);
/* The same with a format. Without memory nothing is sent. */
void session_printf(struct session *session, uint32_t kind, const char *operation, const char *format, ...)
    PRINTF_LIKE(4, 5);
/* Sends an event about the progress of a transfer to a node. Safe from any thread. */
void session_tell_bytes(struct session *session, const char *operation, const char *node, int64_t done, int64_t total);

/* Sends the warnings of a blueprint as events. */
void session_say_notes(struct session *session, json_object *notes);
/* The same without warnings that are on record: they were sent before. */
void session_say_new_notes(struct session *session, json_object *notes);

/* filter.c: adds the record's secrets, its tokens and `more` (an array, or NULL) to those that are taken out of the
 * text of nodes. Former values stay. Non-zero: no memory. */
int filter_learn(struct session *session, json_object *more);
/* Adds those of the kept releases, which older lines of a log may have. No other thread may use the session yet. */
int filter_learn_former(struct session *session, memories_error **error);
/* These work in place, from any thread; all but the error may be NULL. Of a document, only prose is filtered. */
size_t filter_bytes(const struct session *session, char *bytes, size_t count);
char *filter_text(const struct session *session, char *text);
json_object *filter_document(const struct session *session, json_object *document);
void filter_error(const struct session *session, memories_error *error);

/* Whether the records were refreshed a moment ago, and nothing was done since. */
bool session_has_seen(const struct session *session);
/* How long the provider may hide new objects. */
int64_t session_consistent_after_ms(const struct session *session);
/* Prepares session->engine for the present record. */
void session_fill_engine(struct session *session);
/* Those resources of `desired` that exist at the provider and are not on record, see core/engine/adopt.h. */
json_object *session_adopt(struct session *session, json_object *desired, json_object *discovered,
                           memories_error **error);

/* The resources as they are on record. New reference. */
json_object *session_recorded(struct session *session, memories_error **error);
/* The resources with their present states. Without a lease nothing is written to the store. With a lease, the provider
 * is not asked again if it was asked a moment ago and nothing was done since. */
json_object *session_refresh(struct session *session, memories_error **error);
/* {node: true} of the nodes that are lost or broken. New reference. */
json_object *session_find_lost(struct session *session, memories_error **error);
/* As session_refresh, but it always asks and never writes, so that it may be called while the engine runs. probe: as in
 * struct engine, or NULL. */
json_object *session_probe(struct session *session, const char *probe, memories_error **error);
/* Whether the resource is a running node, and this machine's requests to it fail for want of a login. */
bool session_is_cut_off(const struct session *session, json_object *resource);
/* The same of all running nodes, if there are any: what the topology says of them then tells nothing. */
bool session_is_cut_off_from_all(const struct session *session, json_object *resources);
/* Whether the provider's description says `trait`, such as "is_node", of a resource's type. */
bool session_type_is(const struct session *session, json_object *resource, const char *trait);

/* Waits until `ms` have passed or the call is cancelled. A cancellation is noticed within 50 ms. */
void session_wait(struct session *session, int64_t ms);
/* The error of work that was stopped: on request, or because another process has the lease. */
int session_cancelled(struct session *session, memories_error **error);
/* Whether the deployment is a cluster whose nodes are updated and restarted some at a time. */
bool session_has_turns(const struct session *session);
/* Whether the time limit that the caller has set for the whole call is over. */
bool session_is_out_of_time(const struct session *session);
/* Whether other work is worth trying after this error. */
bool session_can_go_on(const struct session *session, const memories_error *error);

#endif
