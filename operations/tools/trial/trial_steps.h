/* trial_steps.h - the steps of a trial, and what they share */
#ifndef OPERATIONS_TOOLS_TRIAL_TRIAL_STEPS_H
#define OPERATIONS_TOOLS_TRIAL_TRIAL_STEPS_H

#include <json-c/json.h>

#include <memories/memories.h>

#include "common/base/text.h"
#include "operations/context/context.h"

/* ---- delays.c: how long a trial has waited for what, by the events of its calls ---- */

/* The phases of one step. Begins with zeros. */
struct phases {
    json_object *list; /* [{"operation", "ms"}] */
    int64_t began_ms;  /* of the last one */
};

/* A phase lasts until another one begins, or another kind of operation on resources. */
void phases_note(struct phases *phases, const struct memories_event *event);
/* Ends the last phase, and hands the list over. NULL if there was none. */
json_object *phases_take(struct phases *phases);

/* {"create", "first_boot", "health", "visibility", "drain", …} in milliseconds, as far as these steps have measured
 * them. New reference. */
json_object *delays_of(json_object *steps);

/* ---- trial_steps.c ---- */

/* The last backup of a deployment, which is kept until the deployment's trial ends. */
struct trial_backup {
    char *directory, *file; /* NULL: there is none */
    int lock;               /* on the directory */
    int64_t rows;
};

/* One deployment of a trial, from its creation to its deletion. The short trial has one, a stage one or two. */
struct trial {
    memories_context *context;
    struct recorder *recorder;
    memories_config *config;
    memories_config *changed; /* what "reconfigure" or "grow" makes of it; NULL in the short trial */
    const struct trial *used; /* the deployment that it uses, or NULL */
    json_object *described;   /* what the provider's description says of the stage, or NULL */
    char *id;                 /* of the deployment; NULL: there is none */
    char *instance;           /* the provider's id of its node, or NULL */
    bool works;               /* it was deployed without an error */
    bool has_data;            /* it has stored a note or a row, which has to outlast all that follows */
    int64_t rows;             /* how many the application's table has */
    struct trial_backup backup;
    int64_t until_ms;        /* of clock_monotonic_ms */
    json_object *steps;      /* [{"name", "status", "text", "ms", "phases", "error"}] */
    struct phases phases;    /* of the present step */
    unsigned incident_count; /* of retries, failures and warnings */
    bool failed;             /* one of the steps has failed */
    bool is_removed;         /* nothing is on record any more */
};

enum trial_phase {
    TRIAL_DEPLOYS,
    TRIAL_USES,       /* needs a deployment that works */
    TRIAL_USES_DATA,  /* needs its data too */
    TRIAL_REMOVES,    /* done in any case, as long as there is a deployment */
    TRIAL_LOOKS_BACK, /* done whenever the deployment was removed */
};

/* The deployments of a stage. */
enum trial_role {
    TRIAL_MAIN,
    TRIAL_APP, /* has the main one in its `uses`, so it is deployed after that one and deleted before it */
    TRIAL_ROLES,
};

/* *text: what the step has seen. New string. MEMORIES_UNSUPPORTED skips the step, and is no failure. */
typedef int trial_step_fn(struct trial *trial, char **text, memories_error **error);

struct trial_step {
    const char *name;  /* NULL ends a list */
    const char *doing; /* for the operator */
    trial_step_fn *run;
    enum trial_phase phase;
    enum trial_role role; /* the deployment that it works on */
};

/* trial_steps.c: the life of any deployment */
trial_step_fn trial_deploy, trial_marks, trial_stop, trial_start, trial_change, trial_reconfigure, trial_back_up,
    trial_replace, trial_recover, trial_delete, trial_look_again;
/* server_steps.c: what a client of the Memories Server sees */
trial_step_fn trial_store_note, trial_find_note, trial_update, trial_drain, trial_restart_network;
/* application_steps.c: what a visitor of the Django example sees */
trial_step_fn trial_visit, trial_run, trial_grow, trial_restore;
/* report_steps.c: what the provider reports */
trial_step_fn trial_status, trial_logs, trial_way_out, trial_metrics;

/* What the nodes' bootstraps have written to their consoles: [{"node", "line"}]. New reference; NULL with an error. */
json_object *trial_console(struct trial *trial, memories_error **error);

/* What a private node writes to its log when it has installed a package. */
#define TRIAL_WAY_OUT_LINE "the mirror was reached"

void trial_clear(struct trial *trial);
bool trial_is_cancelled(const struct trial *trial);
/* Pauses before another try. False if there is none: the deadline or the trial's time is over, or it is cancelled. */
bool trial_pause(const struct trial *trial, int64_t deadline_ms);
/* Ends a step that has succeeded, with its text. */
int trial_saw(char **text, memories_error **error, const char *format, ...) PRINTF_LIKE(3, 4);
/* 0 if a public call has returned a deployment, which is freed. */
int trial_outcome(memories_deployment *deployment);
/* Parses and frees what a public call has returned, which may be NULL. New reference. */
json_object *trial_document(char *text, memories_error **error);
/* The document of memories_status. New reference. */
json_object *trial_ask_status(struct trial *trial, memories_error **error);

/* ---- client.c: requests to a trial's deployment, with what memories_environment gives to any client ---- */

/* Begins with zeros. It has connections of its own, so another thread than the context's may use it. */
struct client {
    struct http_client *http;
    const atomic_int *cancel;
    char *url, *authorization;           /* of the Memories Server */
    char *authority, *certificate, *key; /* PEM; the last two may be NULL */
};

/* The caller has to call client_close in any case. */
int client_open(struct client *client, const struct trial *trial, memories_error **error);
void client_close(struct client *client);
#define AUTO_CLIENT __attribute__((cleanup(client_close)))

/* Both send one request on a new connection, and fail unless it is answered with a status of 2xx. body: JSON, or NULL.
 * *reply, unless that is NULL: a new reference. */
int client_ask_server(struct client *client, const char *method, const char *path, const char *body,
                      json_object **reply, memories_error **error);
/* member: of a swarm's status. */
int client_ask_engine(struct client *client, json_object *member, const char *method, const char *path,
                      const char *body, json_object **reply, memories_error **error);

/* A page of the deployment's first site, by HTTPS through its node gateway. New string. */
char *client_read_page(const struct trial *trial, const char *path, memories_error **error);

#endif
