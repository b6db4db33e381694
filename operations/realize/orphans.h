/*
 * orphans.h - objects of a deployment that are not on record
 *
 * A creation that got no answer is in doubt (core/store/store.h): the object may exist, cost money, and appear minutes
 * later, when another one has been created in its place. It stays in doubt until it is seen, or until the provider
 * can't hide it any longer (consistent_after_s of its description).
 */
#ifndef OPERATIONS_REALIZE_ORPHANS_H
#define OPERATIONS_REALIZE_ORPHANS_H

#include "operations/session/session.h"

/* For a running deployment: deletes objects whose creation got no answer and was repeated, as far as the provider shows
 * them, and says what is still in doubt. If nothing is in doubt, the provider is not asked. */
int orphans_remove(struct session *session, memories_error **error);

/* To be called before the last resources of a deployment are deleted: deletes the recorded ones, except those that an
 * object in doubt may depend on. Waits, with a message, as long as something is in doubt. Objects that appear are
 * recorded and deleted too. */
int orphans_await(struct session *session, memories_error **error);

/* To be called after a deployment was deleted: deletes objects that still have its tags. */
int orphans_remove_last(struct session *session, memories_error **error);

/* For replaced nodes whose machines have returned (`abandoned` of the choices). A failed stop is only a warning. */
int orphans_stop_former(struct session *session, memories_error **error);
int orphans_delete_former(struct session *session, memories_error **error);

#endif
