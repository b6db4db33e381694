/*
 * session.h - opens and closes one deployment
 *
 * A session holds the record, the plugins, an open provider instance and, while it changes the deployment, the lease.
 * Every change ends in session_realize, which reconciles the deployment with the record's goal.
 */
#ifndef OPERATIONS_SESSION_SESSION_H
#define OPERATIONS_SESSION_SESSION_H

#include "core/base/error.h"
#include "core/engine/engine.h"
#include "core/loader/admission.h"
#include "operations/blueprint/blueprint.h"
#include "operations/pki/pki.h"
#include "operations/record/pending.h"
#include "operations/record/record.h"
#include "operations/session/state.h"

struct session {
    memories_context *context;
    char *id;
    char *name;          /* or NULL */
    json_object *record; /* as in store.h; NULL until the deployment is stored */

    struct store *store;
    struct secrets *secrets;
    struct lease *lease; /* NULL when the session only reads */
    struct lease_renewal renewal;

    const struct plugin *topology;
    const struct plugin *provider;
    void *instance;
    struct plugin_state plugins;

    struct call_environment environment;
    struct admission admission;
    struct tunnels *tunnels; /* NULL unless the provider has the slot `tunnel` */
    struct event_filter filter;

    struct change_options options;
    struct command_state command;
    struct reconcile_pass pass;
};

/* A part of the work on a deployment. Returns 0, or the code of its error. */
typedef int session_step(struct session *session, memories_error **error);

/* Opens a new deployment, which is not stored yet. */
struct session *session_new(memories_context *context, const char *id, const char *name, const char *topology,
                            const char *provider, json_object *config, memories_error **error);

/* Open an existing deployment. id: its id, its name, or a prefix of its id. */
struct session *session_find(memories_context *context, const char *id, memories_error **error);
struct session *session_for_record(memories_context *context, json_object *record, memories_error **error);

/* Opens a deployment that gets a new configuration, with which the provider is opened. */
struct session *session_for_config(memories_context *context, json_object *record, json_object *config,
                                   memories_error **error);

void session_free(struct session *session);
DEFINE_CLEANUP(session_cleanup, struct session, session_free)
#define AUTO_SESSION __attribute__((cleanup(session_cleanup)))

/* Reopens the provider with this configuration. */
int session_use_config(struct session *session, json_object *config, memories_error **error);

/* Reopens it with the name that the record has got. */
int session_follow_name(struct session *session, memories_error **error);

/* ---- Sessions that may lack a plugin ----
 *
 * A plugin that can't be loaded is a placeholder without name, slots and description. */

/* For work that may not need both plugins. Call session_require_open before using the provider. */
struct session *session_partial(memories_context *context, json_object *record, memories_error **error);
void session_warn_missing(struct session *session);

/* session_find for work that needs only the provider. A missing topology causes a warning. */
struct session *session_find_partial(memories_context *context, const char *id, memories_error **error);

/* For work that abandons whatever fails. The provider runs in a separate process. If the provider can't be opened,
 * plugins.unopened has the cause. */
struct session *session_salvage(memories_context *context, json_object *record, memories_error **error);
/* Sets whether that process is killed when a call hangs. */
void session_limit_silence(struct session *session, bool is_limited);

/* Fails if the provider is not open, or if the topology is needed and missing. */
int session_require_open(struct session *session, bool needs_topology, memories_error **error);

#endif
