/* diagnosis.h - why a site does not get its certificate */
#ifndef NODE_ACME_DIAGNOSIS_H
#define NODE_ACME_DIAGNOSIS_H

#include <errno.h>
#include <stdio.h>

#include "common/base/text.h"

enum cause { CAUSE_NONE, CAUSE_DNS, CAUSE_AAAA, CAUSE_PORT, CAUSE_AUTHORITY, CAUSE_CLIENT, CAUSE_COUNT };

/* All zero if nothing is wrong. */
struct diagnosis {
    enum cause cause;
    char text[1024]; /* one line of printable ASCII */
};

/* NULL for CAUSE_NONE. */
const char *cause_name(enum cause cause);

/* Returns false. The arguments may point into the former text. */
bool diagnosis_set(struct diagnosis *diagnosis, enum cause cause, const char *format, ...) PRINTF_LIKE(3, 4);

/* ---- A line of the gateway's log about a certificate ---- */

#define acme_log(name, format, ...) \
    fprintf(stderr, "%s: certificate %s: " format "\n", program_invocation_short_name, name __VA_OPT__(, ) __VA_ARGS__)

#endif
