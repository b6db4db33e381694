/*
 * unwell.h - notes which deployments were not well when their members were asked last
 *
 * `list` does not always ask the members, and must not call a deployment running that `status` has just found
 * degraded. The note is the empty file STATE_DIR/unwell/ID: whoever looks may write it, without a lease and without
 * waiting for the store. It says that the members have to be asked. Where that is too costly, it stands for their
 * answer, until somebody asks or some work is done.
 */
#ifndef OPERATIONS_CONTEXT_UNWELL_H
#define OPERATIONS_CONTEXT_UNWELL_H

bool unwell_is_noted(const char *state_dir, const char *id);
/* Writes nothing if the note is as it should be. A failure is ignored. */
void unwell_note(const char *state_dir, const char *id, bool is_unwell);

#endif
