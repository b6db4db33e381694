/* resources.h - reads a deployment's resources from the store or from the provider */
#ifndef OPERATIONS_SESSION_RESOURCES_H
#define OPERATIONS_SESSION_RESOURCES_H

#include "core/store/resource.h"
#include "operations/session/session.h"

/* 0 or MEMORIES_NO_MEMORY. */
int session_init_resources(struct session *session);

/* An engine for the current record and lease, without hooks or exceptions. */
struct engine session_engine(struct session *session);
/* How long the provider may hide new objects. */
int64_t session_consistent_after_ms(const struct session *session);

/* The stored resources. New reference. */
json_object *session_recorded(struct session *session, memories_error **error);
/* The resources with their current states. Without a lease nothing is stored. With a lease, the provider is not asked
 * again while session_has_seen is true. New reference. */
json_object *session_refresh(struct session *session, memories_error **error);
/* Like session_refresh, but it always asks and never stores, so that it may be called while the engine runs. probe: as
 * in struct engine, or NULL. */
json_object *session_probe(struct session *session, const char *probe, memories_error **error);
/* {node: true} of the nodes that are lost or broken. New reference. */
json_object *session_find_lost(struct session *session, memories_error **error);

/* Whether the provider could not tell the state of this resource when it was last asked. */
bool session_is_unseen(const struct session *session, json_object *resource);
/* Whether the resources were refreshed a few seconds ago, and not marked as stale since. */
bool session_has_seen(const struct session *session);
/* Must be called before anything that changes resources, or that waits. */
void session_mark_stale(struct session *session);

/* Whether the provider's description gives a resource's type a trait, such as "is_node". */
bool session_type_is(const struct session *session, json_object *resource, const char *trait);
/* Whether the resource is a running node, and this machine's requests to it fail because the login does. */
bool session_is_cut_off(const struct session *session, json_object *resource);
/* Whether there are running nodes and all are cut off. The topology's status is meaningless then. */
bool session_is_cut_off_from_all(const struct session *session, json_object *resources);

#endif
