/* repeat.h - calls a slot of the topology until it is done */
#ifndef OPERATIONS_CONVERGE_REPEAT_H
#define OPERATIONS_CONVERGE_REPEAT_H

#include "operations/session/session.h"

/* A slot of the topology that session_repeat calls until the answer is "done". */
struct session_steps {
    const char *slot_name;
    /* In place of the slot, for work that is not the topology's; or NULL. */
    int (*ask)(json_object **answer, void *user_data, memories_error **error);
    json_object *request; /* before each call, "elapsed_ms", "waiting_for", "waiting_ms" and "progress" are set */
    const char *doing;    /* what is being done, for the operator */
    const char *too_late; /* for the error when the time is over: "did not work" */
    int64_t extra_ms;     /* how much longer than usual it may take */
    bool judges_version;  /* what has not worked in the usual time is unhealthy, also if the caller has waited longer */
    const char *needed_service; /* with `ask`: the wait ends if a node in "waiting_on" gives it up; or NULL */
    /* Gets each answer before anybody else, and may change it. May be NULL. */
    int (*amend)(json_object *answer, void *user_data, memories_error **error);
    int (*on_answer)(json_object *answer, void *user_data, memories_error **error); /* gets each answer; may be NULL */
    void *user_data;
};

/* *final: the answer "done". New reference. */
int session_repeat(struct session *session, const struct session_steps *steps, json_object **final,
                   memories_error **error);

#endif
