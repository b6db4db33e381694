/* lego.h - one order, by the ACME client lego (go-acme.github.io/lego). No other file knows its options or its words.
 */
#ifndef NODE_ACME_LEGO_H
#define NODE_ACME_LEGO_H

#include <stdatomic.h>

#include "node/acme/attempts.h"
#include "node/acme/settings.h"
#include "node/acme/trouble.h"

struct lego {
    const char *program;
    int major_version;
};

/* False if it is not installed, or of an unknown version. */
bool lego_find(struct lego *lego, const atomic_int *cancel, struct trouble *trouble);

/* With OUTCOME_ISSUED the caller gets the chain, and frees it; with any other the trouble. */
enum outcome lego_order(const struct lego *lego, const struct acme_settings *settings,
                        const struct wanted_certificate *wanted, const atomic_int *cancel, char **chain,
                        struct trouble *trouble);

/* How far an order without a chain has come, and why it has failed, by all that lego has written. */
enum outcome lego_judge_failure(const char *output, struct trouble *trouble);

#endif
