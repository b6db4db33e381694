/*
 * sandbox.h - the state directory in which proofs are made, one at a time
 *
 * It is STATE_DIR/agent-proof, and exists only during a proof. No agent looks after what is deployed there, the user's
 * commands don't show it, and it can't join the user's deployments.
 */
#ifndef AGENT_BACKUPS_SANDBOX_H
#define AGENT_BACKUPS_SANDBOX_H

#include <stdatomic.h>
#include <stdbool.h>

#include "agent/base/settings.h"

/* When the agent starts: begins to remove what a killed one has left. */
void sandbox_start(const struct settings *settings);
/* Waits for that. */
void sandbox_stop(void);

/* false: somebody else has it. */
bool sandbox_reserve(void);
void sandbox_release(void);

struct sandbox;

/* For the one who has reserved it. It has the key of the agent's state directory, which opens the secrets of backups
 * that are not sealed. The calls of its context are cancelled from *is_ending on. NULL: *why is a new string with the
 * reason, or NULL without memory. */
struct sandbox *sandbox_open(const struct settings *settings, const atomic_bool *is_ending, char **why);
memories_context *sandbox_context(const struct sandbox *sandbox);
/* Deletes all that was deployed, and the directory. If that fails, an incident of the agent begins. */
void sandbox_close(struct sandbox *sandbox);

#endif
