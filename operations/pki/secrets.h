/* secrets.h - what the files of this folder need of secrets.c; all others use pki.h */
#ifndef OPERATIONS_PKI_SECRETS_H
#define OPERATIONS_PKI_SECRETS_H

#include <openssl/bio.h>
#include <openssl/err.h>
#include <pthread.h>

#include "common/base/cleanup.h"
#include "operations/pki/pki.h"

struct secrets {
    char *directory;
    char *deployment;
    pthread_mutex_t lock; /* guards `known` */
    struct secret *known;
};

/* The thread's queue of OpenSSL errors belongs to the program that uses the library. Errors that are added while this
 * variable exists are removed again; earlier ones stay. */
#define KEEP_OPENSSL_ERRORS __attribute__((cleanup(drop_own_errors), unused)) int marked = ERR_set_mark()
static inline void drop_own_errors(const int *marked)
{
    (void)marked;
    ERR_pop_to_mark();
}

#define AUTO_STREAM __attribute__((cleanup(free_stream)))
DEFINE_CLEANUP(free_stream, BIO, BIO_free)

/* Writes what a stream in memory holds durably to a private file, and wipes it. path: NULL without memory. */
int secrets_write_stream(const char *path, BIO *memory, memories_error **error);

/* The path of a file in the directory. New string; NULL without memory. */
char *secrets_path(const struct secrets *secrets, const char *name);
bool secrets_have_file(const struct secrets *secrets, const char *name);

/* The whole path of a reference's file, as a new string; NULL when it is no reference. */
char *secrets_path_of(const struct secrets *secrets, const char *reference);
int secrets_make_directories(const struct secrets *secrets, memories_error **error);
/* "secret:node/node1/key" -> "nodes/node1.key", as a new string; NULL when it is no reference. */
char *secrets_file_of(const char *reference);

/* rotation.c: writes the authority's files as the step needs them, whatever earlier step they are from. Before
 * ROTATION_TRUST and ROTATION_AT_ONCE next.crt and next.key have to be there. */
int rotation_settle(const struct secrets *secrets, enum rotation step, memories_error **error);

struct holder_kind {
    const char *prefix, *directory, *extended_usage;
};

/* Of a holder such as "node/node1"; NULL: it is of no known kind. */
const struct holder_kind *holder_kind_of(const char *holder);
/* Whether a node, a group or a token may have this name, which becomes that of a file. */
bool holder_is_name(const char *name);

#endif
