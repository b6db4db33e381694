/* manager.h - talks to the service manager of a unit, with systemd's own programs */
#ifndef AGENT_SYSTEMD_MANAGER_H
#define AGENT_SYSTEMD_MANAGER_H

#include "agent/systemd/unit.h"

/* Whether it runs and answers; complains if not. */
bool manager_check(const struct unit *unit);

/* Both run `systemctl VERB ARGUMENT`, and return whether it has succeeded; the first complains if not. The argument may
 * be NULL. */
bool manager_do(const struct unit *unit, const char *verb, const char *argument);
bool manager_try(const struct unit *unit, const char *verb, const char *argument);

/* Starts the unit, or restarts it, and waits until its agent is ready. Complains with the agent's own error. */
bool manager_restart(const struct unit *unit);

/* Whether this user's manager runs from boot to shutdown, and not only while the user is logged in. */
bool manager_lingers(void);
/* Warns if it can't. */
bool manager_enable_lingering(void);

/* What systemctl needs to find the unit: "" or " --user". */
static inline const char *manager_option(const struct unit *unit)
{
    return unit->is_system ? "" : " --user";
}

#endif
