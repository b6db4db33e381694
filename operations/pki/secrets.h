/* secrets.h - what pki.c needs of secrets.c; all others use pki.h */
#ifndef OPERATIONS_PKI_SECRETS_H
#define OPERATIONS_PKI_SECRETS_H

#include <pthread.h>

#include "operations/pki/pki.h"

struct secrets {
    char *directory;
    char *deployment;
    pthread_mutex_t lock; /* guards `known` */
    struct secret *known;
};

int secrets_make_directories(const struct secrets *secrets, memories_error **error);
/* "secret:node/node1/key" -> "nodes/node1.key", as a new string; NULL when it is no reference. */
char *secrets_file_of(const char *reference);

struct holder_kind {
    const char *prefix, *directory, *extended_usage;
};

/* Of a holder such as "node/node1"; NULL: it is of no known kind. */
const struct holder_kind *holder_kind_of(const char *holder);
/* Whether a node, a group or a token may have this name, which becomes that of a file. */
bool holder_is_name(const char *name);

#endif
