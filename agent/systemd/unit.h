/* unit.h - the systemd unit of one state directory: its name, its place and its text. Failures are complained of. */
#ifndef AGENT_SYSTEMD_UNIT_H
#define AGENT_SYSTEMD_UNIT_H

#include <json-c/json.h>
#include <stdio.h>

#include "agent/base/text.h"
#include "common/base/cleanup.h"
#include "common/base/variadic.h"
#include "common/product/wrap.h"

struct unit {
    bool is_system;         /* false: of the user's service manager */
    char *state_dir;        /* canonical */
    char *name;             /* "memories-agent.service" for ~/.local/state/memories; others have a hash in it */
    char *path;             /* of the unit file */
    char *environment_path; /* of a file with further variables, which is the user's and need not exist */
};

/* A system unit for root, and otherwise a user unit. The caller clears it, also after a failure. */
bool unit_init(struct unit *unit, const char *state_dir);
void unit_clear(struct unit *unit);

/* command: the program's path and its arguments. variables: "NAME=value". Both are arrays. */
char *unit_text(const struct unit *unit, json_object *command, json_object *variables);
/* Whether a unit file is one of unit_text, and not somebody's own. */
bool unit_text_is_generated(const char *text);

/* ---- environment.c: which variables of this process the agent's unit gets ----
 *
 * Every user can read a unit's variables, so it gets only those that are known to hold no secret: where programs and
 * credentials are, and which account and region are meant. */

/* variables: as `environ`. Adds "NAME=value" to the array `kept`, with paths made absolute; and to `withheld` the names
 * of those that the agent may need, but that are or may be secrets. false: errno says why it can't. */
bool environment_sort(char *const *variables, json_object *kept, json_object *withheld);

/* ---- manager.c: talks to the service manager of a unit, with systemd's own programs ---- */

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

/* ---- Errors and warnings of --install and --uninstall, which a person reads at once ---- */

/* Writes a line to standard error, and returns false. */
PRINTF_LIKE(1, 2) static inline bool complain(const char *format, ...)
{
    AUTO_FREE char *text = VARIADIC_TEXT(format);
    fflush(stdout);
    wrap_printf(stderr, "memories-agent: %s\n", text ? text : "out of memory");
    return false;
}

#endif
