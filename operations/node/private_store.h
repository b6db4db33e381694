/* private_store.h - the documents that only root reads on a node (SHIPMENT_PRIVATE), by a login and without a receiver
 */
#ifndef OPERATIONS_NODE_PRIVATE_STORE_H
#define OPERATIONS_NODE_PRIVATE_STORE_H

#include "operations/session/session.h"

/* node: its recorded resource. New reference: an empty object if there is no such file, NULL without an answer. */
json_object *private_store_read(struct session *session, json_object *node, const char *name);
/* An array of the records in which its gateway keeps certificates (docs/internals/formats.md). As above. */
json_object *private_store_read_certificates(struct session *session, json_object *node);
/* The document becomes an argument of a command, so it must hold no secret. */
int private_store_write(struct session *session, json_object *node, const char *name, json_object *document,
                        memories_error **error);

#endif
