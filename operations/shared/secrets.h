/*
 * secrets.h - keeps secrets/ID of the state directory in step with the named files of a shared deployment
 *
 * operations/pki works on the directory, and its changes are saved before a node gets them. What was not saved does not
 * count: each holder begins by making the directory equal to the rows. A stamp in it names their entry, by which a
 * reader never undoes what a holder on this machine has yet to save. operations/shared/shared.h has the two
 * directions.
 */
#ifndef OPERATIONS_SHARED_SECRETS_H
#define OPERATIONS_SHARED_SECRETS_H

#include "operations/context/context.h"

/* After a pull the directory is the original: it loses its stamp. */
int shared_secrets_keep(const memories_context *context, const char *id, memories_error **error);
/* Removes the directories that are only copies: those with a stamp, of deployments that this machine's store lacks. */
int shared_secrets_remove_all(memories_context *context, memories_error **error);

#endif
