/*
 * paths.h - the steps from what exists to each goal, in their order
 *
 * Each step reads from the record what is left to do, so a path can be walked again after a crash.
 */
#ifndef OPERATIONS_REALIZE_PATHS_H
#define OPERATIONS_REALIZE_PATHS_H

#include "operations/session/session.h"

enum step_flags {
    ALWAYS = 0,
    IF_WAITING = 1 << 0, /* the caller waits until the deployment works */
    IF_NOT_WAITING = 1 << 1,
    IF_START = 1 << 2,
    IF_HEAL = 1 << 3,
    ELSE_SWITCH_ON = 1 << 4, /* not a condition: if the step fails, the nodes that it has not reached are switched on */
};

#define STEP_PREREQUISITES_MAX 8

struct step {
    session_step *take;
    unsigned flags;
    /* The steps that must precede this one, if their conditions hold. test_paths checks the order against them. */
    session_step *after[STEP_PREREQUISITES_MAX];
};

/* A walk ends with its first failure, with a step that releases the lease, or with a row of zeros. */
extern const struct step path_to_running[];
extern const struct step path_to_shipped[]; /* it keeps the lease */
extern const struct step path_to_stopped[];
extern const struct step path_to_deleted[];

#endif
