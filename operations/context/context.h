/*
 * context.h - what a context holds, and how the folders above it reach that
 */
#ifndef OPERATIONS_CONTEXT_CONTEXT_H
#define OPERATIONS_CONTEXT_CONTEXT_H

#include <json-c/json.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdint.h>
#include <sys/types.h>

#include <memories/state.h>

#include "core/engine/engine.h"
#include "core/http/http.h"
#include "core/loader/call.h"
#include "core/loader/loader.h"
#include "core/store/store.h"
#include "operations/context/progress.h"

/* Zeros: no limit. */
struct time_limit {
    int64_t timeout_ms;
    int64_t deadline_ms; /* on the monotonic clock */
};

struct memories_context {
    pid_t process; /* the process that created the context: after fork() the child has none of its threads */
    char *state_dir;
    char *plugin_path; /* NULL: the default */
    memories_event_fn *on_event;
    void *user_data;
    /* Locked while on_event runs: events come from several threads, and are handed out one at a time. */
    pthread_mutex_t event_lock;
    struct progress progress;   /* of the present call; protected by event_lock */
    int64_t patience_ms; /* time limit for a whole call, see memories_context_set_timeout; 0: none */
    struct time_limit limit; /* of the present call: each session that it opens begins with this */
    /* How long to wait while another process works on the deployment, see memories_context_set_busy_timeout; 0: not at
     * all. */
    int64_t busy_patience_ms;
    struct lease_purpose purpose; /* see memories_context_set_purpose */
    int care_lock_fd;                /* the lock of memories_care_begin; or -1 */
    bool reveals;                 /* see memories_context_set_reveal */
    int64_t operation_timeout_ms; /* replaces the time limits that providers give for their types; 0: it does not */
    int64_t consistent_after_ms;  /* replaces consistent_after_s of providers' descriptions; 0: it does not */
    struct losses *losses;        /* while memories_trial works: as in engine.h; otherwise NULL */
    bool will_write;              /* the present call is likely to take a lease */
    bool is_routine;              /* it is one that the agent repeats all day: see operations/shared/idle.c */
    bool is_trying; /* memories_trial is at work: the calls that it makes share one progress and one cancellation */
    atomic_int cancel; /* set by memories_cancel, from any thread; cleared when a call begins */
    atomic_int holds_cancel, cancel_held; /* see context_hold_cancel */
    json_object *isolated; /* {"local": true}: names of plugins that run in processes of their own; or NULL */
    struct packing *packing; /* of the present call, if it takes a configuration (operations/packing); otherwise NULL */
    struct store *store;     /* this machine's own */
    struct state *shared;    /* see operations/shared/shared.h; NULL until it is used */
    char *state_address;     /* in place of MEMORIES_STATE, or NULL; "": no shared state, whatever else is set */
    char *state_passphrase;  /* in place of MEMORIES_STATE_PASSPHRASE, or NULL */
    uint64_t calls;          /* how many public calls have begun */
    bool from_cache;         /* the present call has MEMORIES_FROM_CACHE */
    struct http_client *http;
    struct context_plugin *plugins; /* the plugins that this context has used */
    struct known_schema *schemas;   /* and the schemas (core/loader/schemas.h) */
};

/* Begins a public call: a cancellation of an earlier call does not count any more. */
void context_begin(memories_context *context);
/* The same for one that is likely to take a lease: shared state then prepares that with its first read. */
void context_begin_writing(memories_context *context);
/* Begins a public call that changes a deployment. Fails if the context or the flags can't be used.
 * used: those that the call honours, beside MEMORIES_NO_WAIT. */
int context_begin_change(memories_context *context, uint32_t flags, uint32_t used, memories_error **error);
/* Gives the rest of the present call this much time; 0: no limit. */
void context_set_limit(memories_context *context, int64_t timeout_ms);
/* For a call into a plugin that has no session. deployment may be NULL. */
struct call_environment context_environment(memories_context *context, const char *deployment);
/* Work of about this length lies ahead that no plan counts, so the call's progress goes by the time. */
void context_expect(memories_context *context, int64_t ahead_ms);

/* 0, or MEMORIES_INVALID for NULL and for a context that came into this process by fork(). Everything that opens
 * something through a context calls this first, so every public call is checked. */
int context_check(const memories_context *context, memories_error **error);

/* For a cancelled call that has to restore something. From here to context_release_cancel nothing is cancelled, neither
 * by the request that has come nor by its repetitions. If the call was not cancelled, nothing changes. */
void context_hold_cancel(memories_context *context);
void context_release_cancel(memories_context *context);

/* This machine's store, which is opened at its first use. NULL with an error. */
struct store *context_store(memories_context *context, memories_error **error);
/* The same for the HTTP client. */
struct http_client *context_http(memories_context *context, memories_error **error);

/* config: the deployment's configuration, which may ask for isolation; NULL: there is none. */
const struct plugin *context_topology(memories_context *context, const char *name, json_object *config,
                                      memories_error **error);
const struct plugin *context_provider(memories_context *context, const char *name, json_object *config,
                                      memories_error **error);
/* config_settle_typed with the schema of these plugins. topology may be NULL. */
int context_settle_typed(memories_context *context, const memories_config *config, const char *topology,
                         const char *provider, memories_error **error);

void context_free_plugins(memories_context *context);

/* A provider and an instance of it that is opened for no deployment, to ask what the provider has to offer. */
struct provider_questions {
    const struct plugin *provider;
    struct call_environment environment;
    void *instance;
};
/* After success the caller has to call context_close_provider. */
int context_open_provider(memories_context *context, const memories_config *config,
                          struct provider_questions *questions, memories_error **error);
void context_close_provider(struct provider_questions *questions);

/* STATE_DIR/secrets/DEPLOYMENT; a new string. */
char *context_secrets_directory(const memories_context *context, const char *deployment);

/* Sends an event, and writes its json. run: the plan that the event's done and total belong to, as in engine_event; 0:
 * none. `error` (may be NULL) becomes a part of the json. */
void context_emit(memories_context *context, const struct memories_event *event, uint32_t run, const memories_error *error);
/* Sends a phase or a warning in one line; nothing if the text is NULL. */
void context_say(memories_context *context, uint32_t kind, const char *deployment, const char *operation,
                 const char *text);
/* The on_log of a call_environment for a deployment that has no session yet; user_data: the context. */
void context_on_log(const char *plugin, int32_t level, const char *text, void *user_data);

#endif
