/*
 * memories/state.h - state that a team shares: records, keys and files of deployments, encrypted in a bucket
 *
 * An address is s3://BUCKET/PATH, gs://BUCKET/PATH, azblob://CONTAINER/PATH, ssh://HOST/PATH, or the absolute path of a
 * directory. A context uses the one of memories_context_set_state, else that in MEMORIES_STATE, else the one that its
 * state directory has joined. All other calls then find the deployments there too, and new ones go there unless their
 * provider is `local`. While the place fails, calls that only read use this machine's cache, and send a warning.
 *
 * A program includes this file itself. memories/memories.h describes the rules for all functions. They take only the
 * flags that they name. Everything here exists since 1.3.
 */
#ifndef MEMORIES_STATE_H
#define MEMORIES_STATE_H

#include <memories/memories.h>

MEMORIES_BEGIN_DECLS

/* memories_roll_back, memories_roll_back_to, memories_restart, memories_backup, memories_start, memories_stop and
 * memories_resume: if the shared state can't be used, work from this machine's cache. No lease keeps other machines
 * away then. What the call records stays in the state directory, until a call finds the shared state in order and sends
 * it. If others have changed the deployment too, changes fail with MEMORIES_CONFLICT on this machine, until
 * memories_state_push or memories_state_reset chooses a version. */
#define MEMORIES_FROM_CACHE 128u

/* Takes the place of MEMORIES_STATE and MEMORIES_STATE_PASSPHRASE for this context; with NULL the variable counts. The
 * address "" means no shared state at all. Both are copied. Nothing is sent or checked before a call needs the state.
 */
MEMORIES_API int memories_context_set_state(memories_context *context, const char *address, const char *passphrase,
                                            memories_error **error);

/* Where the deployments are on record, as JSON for memories_free:
 * {"state_dir", "address" or null, "deployments": [{"id", "name" or null, "shared"}]} */
MEMORIES_API char *memories_state(memories_context *context, memories_error **error);

/* Creates shared state at an address, and joins it. Without the passphrase or a state directory that has joined,
 * nobody can read it.
 *
 * MEMORIES_CONFLICT: there is shared state already, or the state directory has joined another address.
 * MEMORIES_UNSUPPORTED: the place does not honour "create if absent". */
MEMORIES_API int memories_state_init(memories_context *context, const char *address, const char *passphrase,
                                     uint32_t flags, memories_error **error);

/* Keeps the address and its key, but not the passphrase, in the state directory. Repeat it after somebody else's
 * memories_state_rekey. MEMORIES_DENIED: the passphrase is wrong. MEMORIES_NOT_FOUND: there is no shared state. */
MEMORIES_API int memories_state_join(memories_context *context, const char *address, const char *passphrase,
                                     uint32_t flags, memories_error **error);

/* Removes the key, and all copies of shared deployments, from the state directory.
 * MEMORIES_BUSY: a process works on one of them through this state directory.
 * MEMORIES_CONFLICT: the place can't show all that these copies have, or some were set aside. With
 * MEMORIES_ALLOW_DATA_LOSS neither is checked. */
MEMORIES_API int memories_state_leave(memories_context *context, uint32_t flags, memories_error **error);

/* Move a deployment from the state directory to the shared state, and back. Its nodes are not touched. A call that was
 * interrupted is finished by repeating it; one for a deployment that has arrived does nothing.
 *
 * With MEMORIES_FROM_CACHE, pull takes this machine's copy if the shared state can't be used, and leaves that as it is.
 * And push puts this machine's copy back where the shared state is lost, damaged or older; id NULL: that of each
 * deployment. If the shared state has work that the copy lacks, that needs MEMORIES_ALLOW_DATA_LOSS too.
 *
 * MEMORIES_CONFLICT: its name is taken there, or it has unfinished work. MEMORIES_UNSUPPORTED: its provider is `local`.
 */
MEMORIES_API int memories_state_push(memories_context *context, const char *id, uint32_t flags, memories_error **error);
MEMORIES_API int memories_state_pull(memories_context *context, const char *id, uint32_t flags, memories_error **error);

/* Takes the shared state as it is, though this machine has seen a later one, or has work from its cache that it can't
 * send. The cache is moved to another folder of the state directory, which a warning names. */
MEMORIES_API int memories_state_reset(memories_context *context, uint32_t flags, memories_error **error);

/* Removes a deployment whose records are damaged from the shared state, by its name or whole id. Its nodes go on, and
 * its keys stay in the state directory, for memories_recover. MEMORIES_CONFLICT: its records can be read.
 * With the id of a deployment that was pulled, it frees that name for a new one. */
MEMORIES_API int memories_state_forget(memories_context *context, const char *id, uint32_t flags,
                                       memories_error **error);

/* Encrypts the shared state with a new key, which only `new_passphrase` opens. This context and its state directory go
 * on with it; all others need the new passphrase. If it fails half way, repeat it with the same one. */
MEMORIES_API int memories_state_rekey(memories_context *context, const char *new_passphrase, uint32_t flags,
                                      memories_error **error);

/* For the process that has called memories_care_begin, before each look at a deployment: declares for the next minutes
 * that this machine looks after it, and shows the texts of memories_care_warn on the others. It does nothing to one
 * that is not shared. MEMORIES_CONFLICT: another machine has declared that, so leave the deployment to it. */
MEMORIES_API int memories_care_claim(memories_context *context, const char *id, memories_error **error);

MEMORIES_END_DECLS

#endif
