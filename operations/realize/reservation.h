/* reservation.h - the step that reserves the nodes' public addresses (operations/session/static_ips.h) */
#ifndef OPERATIONS_REALIZE_RESERVATION_H
#define OPERATIONS_REALIZE_RESERVATION_H

#include "operations/session/session.h"

/* Reserves the addresses that the record wants and that do not exist, and puts them into the certificates. */
int reservation_make(struct session *session, memories_error **error);
/* The same, but only if a node with a static address is yet to be created: it needs a certificate even if it is to be
 * switched off. The other nodes get theirs when they start. */
int reservation_make_for_new_nodes(struct session *session, memories_error **error);

#endif
