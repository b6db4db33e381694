/* preflight.h - whether a name leads to this deployment. That is advice: only the authority can find out */
#ifndef NODE_ACME_PREFLIGHT_H
#define NODE_ACME_PREFLIGHT_H

#include <stdatomic.h>

#include "node/acme/diagnosis.h"
#include "node/acme/settings.h"

struct preflight {
    /* Doubtful: as behind a CDN, or a router without hairpin NAT. Wrong: another server answers the challenge. */
    enum finding { FOUND_NO_RECORD, FOUND_WRONG, FOUND_DOUBTFUL, FOUND_RIGHT } finding;
    struct diagnosis obstacle; /* why an order may fail */
    int status;                /* of the worst address's answer, or 0 */
    bool leads_here;           /* one of the addresses does */
    bool is_unreached;         /* port 80 of one of the deployment's addresses has not answered */
};

struct preflight preflight_run(const struct acme_settings *settings, const char *name, const atomic_int *cancel);

#endif
