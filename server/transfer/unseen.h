/* unseen.h - the files of a workload that have a place in the target, but that its programs would miss */
#ifndef SERVER_TRANSFER_UNSEEN_H
#define SERVER_TRANSFER_UNSEEN_H

#include "server/transfer/members.h"

/* Adds the member to the report if it is one of these. */
int unseen_account(struct transfer *transfer, const struct pax_member *member, const struct location *location,
                   struct problem *problem);

#endif
