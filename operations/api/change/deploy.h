/* deploy.h - what other verbs need of deploy.c */
#ifndef OPERATIONS_API_CHANGE_DEPLOY_H
#define OPERATIONS_API_CHANGE_DEPLOY_H

#include "operations/session/session.h"

/* Designs a new deployment under a free id, and records nothing. config: the caller's own copy, which is completed. */
struct session *deploy_design(memories_context *context, memories_config *config, struct blueprint *blueprint,
                              memories_error **error);

#endif
