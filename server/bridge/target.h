/* target.h - where the bridge sends its messages, and with which token */
#ifndef SERVER_BRIDGE_TARGET_H
#define SERVER_BRIDGE_TARGET_H

#include <stdbool.h>

#include "common/service/support/problem.h"

/* Each may be NULL. */
struct target_options {
    const char *deployment; /* without one, the variables of `memories env` are taken from the environment */
    const char *state_dir, *token_name, *space;
};

struct target {
    char *url, *token;
    char *authority; /* the file of the certificates to trust; NULL for the system's */
    bool is_loopback;
};

/* Replaces the target, which is all zero at first. After a failure it is as before. */
int target_find(struct target *target, const struct target_options *options, struct problem *problem);
void target_clear(struct target *target);

#endif
