/* lego.h - one order, by the ACME client lego (go-acme.github.io/lego). No other file knows its options or its output.
 */
#ifndef NODE_ACME_LEGO_H
#define NODE_ACME_LEGO_H

#include <stdatomic.h>

#include "node/acme/attempts.h"
#include "node/acme/diagnosis.h"
#include "node/acme/settings.h"

struct lego {
    const char *program;
    int major_version;
};

/* False if lego is not installed, or of an unknown version. */
bool lego_find(struct lego *lego, const atomic_int *cancel, struct diagnosis *diagnosis);

/* With OUTCOME_ISSUED the caller gets the chain, and frees it; any other outcome sets the diagnosis, and for
 * each name whether the authority's refusal is about it. */
enum outcome lego_order(const struct lego *lego, const struct acme_settings *settings,
                        const struct wanted_certificate *wanted, const atomic_int *cancel, char **chain,
                        bool *are_refused, struct diagnosis *diagnosis);

/* How far an order without a chain has come, and why it has failed, by all that lego has written. */
enum outcome lego_judge_failure(const char *output, struct diagnosis *diagnosis);
bool lego_blames(const char *output, const char *name);

#endif
