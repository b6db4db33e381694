/* name_choice.h - which of a certificate's names can be ordered now */
#ifndef NODE_ACME_NAME_CHOICE_H
#define NODE_ACME_NAME_CHOICE_H

#include "node/acme/renewer.h"

struct name_choice {
    const struct record *record;
    struct name_state *names; /* in the record's order */

    /* Written by name_choice_update, and zero at first */
    uint32_t subset;       /* of the chosen names, as in struct attempt */
    uint64_t candidates;   /* a digest of the names that may be ordered */
    int64_t candidates_ms; /* since when that digest is unchanged */
};

/* Sets `is_chosen` of each name, preferring those that the certificate authority has not refused. Returns whether to
 * order them now: a first certificate waits a little for the other names, and a renewal does not.
 * serving: the certificate in use. life_s: the lifetime of this authority's certificates, or 0. */
bool name_choice_update(struct name_choice *choice, const struct lifetime *serving, int64_t life_s);

#endif
