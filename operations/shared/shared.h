/*
 * shared.h - state that a team shares, as the folders above see it
 *
 * Each shared deployment has a store of its own, which belongs to the context. Without shared state these functions
 * succeed and find nothing. While its place fails, they warn and go by this machine's cache.
 */
#ifndef OPERATIONS_SHARED_SHARED_H
#define OPERATIONS_SHARED_SHARED_H

#include "operations/context/context.h"

/* Adds the ids that `word` may mean: that of the deployment with this id or name (*is_exact), or else all that begin
 * with it. For the id or name of a deleted deployment it sets *is_exact, and adds none. */
int shared_match(memories_context *context, const char *word, json_object *ids, bool *is_exact, memories_error **error);
/* *store: that of the deployment that has, or last had, this whole id or name, up to date. Otherwise it stays. */
int shared_read(memories_context *context, const char *id_or_name, struct store **store, memories_error **error);
/* Adds the brief records of all. */
int shared_list(memories_context *context, json_object *records, memories_error **error);
/* *store: an empty one, if this new deployment is to be shared. Otherwise it stays. MEMORIES_CONFLICT: the name is used
 * on the other side. */
int shared_place_new(memories_context *context, json_object *record, struct store **store, memories_error **error);

/* These send no request. shared_store: that of a deployment that the context has read or made, or NULL. */
struct store *shared_store(memories_context *context, const char *id);
bool shared_knows(memories_context *context, const char *id);
bool shared_is_configured(const memories_context *context);
void shared_close(memories_context *context);
/* Until it is taken back, transactions without a lease are notes that their writer repeats anyway, and whose loss does
 * no harm. An idle agent (idle.c) writes these without listing the log. Any store may be given. */
void shared_mark_notes(struct store *store, bool are_notes);

/* After a lease was refused: if the cache could serve instead, adds an error that says how. */
void shared_offer_cache(struct store *store, memories_error **error);
/* After a lease was taken: if it is one of this machine alone, warns, and says so in the audit trail. */
int shared_note_offline(struct store *store, memories_error **error);

/* The content of secrets/ID, as the files of a deployment that comes into a shared store. New reference. */
json_object *shared_secrets_read(const memories_context *context, const char *id, memories_error **error);

/* ---- Files of the state directory. With a store that is not shared, nothing happens. ---- */

/* Load secrets/ID before it is read; the holder saves each change before a node or the record depends on that. */
int shared_load_secrets(struct store *store, memories_error **error);
int shared_save_secrets(struct store *store, memories_error **error);
/* Under the lease: before a configuration is recorded, and at the end of the work. */
int shared_upload_bundles(struct store *store, json_object *config, memories_error **error);
void shared_sweep_bundles(struct store *store);
/* Gets those that the document names and the state directory lacks, of the deployments that the context has read. */
int shared_fetch_bundles(const memories_context *context, json_object *document, memories_error **error);
/* bundle_collect for all configurations in the cache. */
int shared_collect_bundles(memories_context *context, json_object *digests, memories_error **error);

#endif
