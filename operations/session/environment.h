/* environment.h - the environment variables that programs need to connect to a deployment */
#ifndef OPERATIONS_SESSION_ENVIRONMENT_H
#define OPERATIONS_SESSION_ENVIRONMENT_H

#include "operations/session/session.h"

struct environment_user {
    const char *authority; /* the path at which its programs find the authority's certificate */
    bool has_specifiers;   /* in its texts a per cent sign is written twice */
    json_object *secrets;  /* gets {name: value} of the tokens, which the texts have as %{secret:NAME} */
    const char *prefix;    /* of these names */
    json_object *told;     /* what the topology gets as "user" */
};

/* The document of memories_environment, whose "variables" are {name: text or null}. New reference. user: another
 * deployment, or NULL for this machine. For a user it has the topology's "account", "route" and "note".
 * MEMORIES_INVALID: that user would need a client's key. */
json_object *environment_describe(struct session *session, const struct environment_user *user, memories_error **error);

#endif
