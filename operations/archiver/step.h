/* step.h - runs a step of node/archiver/steps.py, on a node or on this machine */
#ifndef OPERATIONS_ARCHIVER_STEP_H
#define OPERATIONS_ARCHIVER_STEP_H

#include "operations/node/enter.h"

struct archiver_step {
    const char *name;
    json_object *request;
    memories_context *context;
    struct session *session;   /* NULL: it runs on this machine */
    struct node_command login; /* with a session: its node, resources and trust */
    json_object *answer;       /* the line of JSON that it has printed; the caller frees it */
    /* Gets what follows that line, at least once. May be NULL. */
    int (*on_rest)(struct archiver_step *step, const char *bytes, size_t count, memories_error **error);
    void *user_data;
};

/* MEMORIES_TRANSIENT or MEMORIES_CONFLICT: the node was not reached. */
int archiver_step_run(struct archiver_step *step, memories_error **error);

#endif
