/*
 * rotation.h - new keys for a deployment that runs, and a new certificate authority, step by step
 *
 * The step is a file beside the secrets, so that interrupted work can continue. When one authority replaces another,
 * each step has to reach all nodes before the next begins: so no node is ever shown a certificate of an authority that
 * it does not trust. That needs both keys: where the former authority's is lost, there is one step for all.
 */
#ifndef OPERATIONS_PKI_ROTATION_H
#define OPERATIONS_PKI_ROTATION_H

#include <memories/memories.h>

enum rotation {
    ROTATION_NONE,
    ROTATION_KEYS,   /* all pairs get new keys, under the same authority */
    ROTATION_TRUST,  /* the next authority exists, and is trusted beside the present one */
    ROTATION_SIGN,   /* it signs, and the former one is still trusted */
    ROTATION_LEAVE,  /* the former one is not trusted any more */
    ROTATION_AT_ONCE /* the former one's key is lost: nodes refuse each other until all have certificates of the next */
};

/* The present step of the secrets in `directory`. */
enum rotation rotation_read(const char *directory);
/* On disk when it returns. */
int rotation_write(const char *directory, enum rotation step, memories_error **error);
/* After the last step, and before the first: removes what the steps have left. */
int rotation_clear(const char *directory, memories_error **error);

/* Writes the authority's files as the step needs them, whatever earlier step they are from. Before
 * ROTATION_TRUST and ROTATION_AT_ONCE next.crt and next.key have to be there. */
int rotation_settle(const char *directory, enum rotation step, memories_error **error);

#endif
