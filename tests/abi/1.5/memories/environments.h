/*
 * memories/environments.h - one file for several deployments of an application, such as staging and production
 *
 * A program includes this file itself. memories/memories.h describes the rules for all functions.
 * Everything here exists since 1.3.
 */
#ifndef MEMORIES_ENVIRONMENTS_H
#define MEMORIES_ENVIRONMENTS_H

#include <memories/memories.h>

MEMORIES_BEGIN_DECLS

/* Stands for the file as it is, without any of its environments. */
#define MEMORIES_ENVIRONMENT_BASE "base"

/* Lays one of the file's `environments` over the rest: mappings merge, null removes a key, and other values replace.
 * Unless it has a name, "shop" becomes "shop-staging". Call it before other changes, which it might override.
 *
 * The deployment remembers its environment. memories_update refuses a configuration of another one, memories_deploy
 * a backup of another one, and memories_recover a file with environments of which none was chosen.
 *
 * MEMORIES_INVALID: there is no such environment, or another one has been chosen. */
MEMORIES_API int memories_config_set_environment(memories_config *config, const char *name, memories_error **error);

MEMORIES_END_DECLS

#endif
