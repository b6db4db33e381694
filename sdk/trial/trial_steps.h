/* trial_steps.h - the steps of a trial, and what they share */
#ifndef SDK_TRIAL_TRIAL_STEPS_H
#define SDK_TRIAL_TRIAL_STEPS_H

#include "core/context/context.h"

struct trial {
    memories_context *context;
    memories_config *config;
    char *id;                    /* of the deployment; NULL: there is none */
    char *instance;              /* the provider's id of its node, or NULL */
    bool works;                  /* it was deployed without an error */
    int64_t until_ms;            /* of clock_monotonic_ms */
    json_object *steps;          /* [{"name", "status", "text", "ms", "error"}] */
    json_object *words;          /* texts that identify the account, see anonymous.h */
    bool failed;                 /* one of the steps has failed */
    bool is_removed;             /* nothing is on record any more */
    memories_event_fn *on_event; /* the caller's */
    void *user_data;
    json_object *incidents; /* the events about retries, failures and warnings */
    struct recorder *recorder;
};

enum trial_phase {
    TRIAL_DEPLOYS,
    TRIAL_USES,       /* needs a deployment that works */
    TRIAL_REMOVES,    /* done in any case, as long as there is a deployment */
    TRIAL_LOOKS_BACK, /* done whenever the deployment was removed */
};

struct trial_step {
    const char *name;
    const char *doing; /* for the operator */
    /* *text: what the step has seen. New string. */
    int (*run)(struct trial *trial, char **text, memories_error **error);
    enum trial_phase phase;
};

#define TRIAL_STEPS 8
extern const struct trial_step trial_steps[TRIAL_STEPS];

bool trial_is_cancelled(const struct trial *trial);

#endif
