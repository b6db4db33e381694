/* environment.h - a deployment's variables, for the programs of another one */
#ifndef SDK_INSPECT_ENVIRONMENT_H
#define SDK_INSPECT_ENVIRONMENT_H

#include "operations/session/session.h"

struct environment_user {
    const char *authority; /* the path at which its programs find the authority's certificate */
    bool has_specifiers;   /* in its texts a per cent sign is written twice */
    json_object *secrets;  /* gets {name: value} of the tokens, which the texts have as %{secret:NAME} */
    const char *prefix;    /* of these names */
};

/* {name: text or null} of the topology's variables. New reference. MEMORIES_INVALID: they need a client's key. */
json_object *environment_for_user(struct session *session, const struct environment_user *user, memories_error **error);

#endif
