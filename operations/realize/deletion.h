/* deletion.h - deletes a deployment as far as that is possible, and names what is left */
#ifndef OPERATIONS_REALIZE_DELETION_H
#define OPERATIONS_REALIZE_DELETION_H

#include "operations/session/session.h"

/* A resource that can't be deleted does not keep the others; the error then has the reason for each one. */
int deletion_remove_resources(struct session *session, memories_error **error);
/* Removes the secrets, and then the record. */
int deletion_remove_record(struct session *session, memories_error **error);

/* "node/node1, subnet, network": the keys on record, of many the first ones; "the record only" if there are none. New
 * string; NULL: no memory. */
char *deletion_list_left(struct session *session);
/* Adds what is left to the error of a deletion. */
void deletion_name_left(struct session *session, memories_error **error);
/* Adds to an error after which nothing can be deleted that MEMORIES_FORGET gets past it. */
void deletion_offer_way_out(const char *id, memories_error **error);

#endif
