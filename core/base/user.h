/* user.h - the users of this machine, by number, and who acts */
#ifndef CORE_BASE_USER_H
#define CORE_BASE_USER_H

#include <sys/types.h>

#include "core/base/error.h"

/* Return a new string, or NULL if the user is unknown. getpwuid is not used, because the host program and all its
 * threads share its result. */
char *user_name(uid_t id);
char *user_home(uid_t id);

/* Who runs this process, for the record: its account, or "ACTOR as ACCOUNT" if MEMORIES_ACTOR names the person or job
 * behind a shared one. A new string; NULL with an error. */
char *user_acting(memories_error **error);

#endif
