/* install.h - --install and --uninstall. Both tell the user what they have done, and return the exit status. */
#ifndef AGENT_SYSTEMD_INSTALL_H
#define AGENT_SYSTEMD_INSTALL_H

#include <json-c/json.h>

#include "agent/base/settings.h"

/* Writes, enables and starts the unit of the state directory, or replaces it. If its agent does not start, things are
 * as they were. options: an array of those that the agent is to get, but for --state-dir. */
int install_unit(const struct settings *settings, json_object *options);
int uninstall_unit(const struct settings *settings);

/* ---- paths.c: paths that mean the same to a service as to this process. The functions return NULL with errno. ---- */

/* Links stay, because they may be meant to change. */
char *path_absolute(const char *path);
/* The same for each of a list with colons. Empty entries are left out. */
char *path_list_absolute(const char *list);
/* For lists in which "." means wherever one happens to be, and not the present directory for ever. */
char *path_list_without_relative(const char *list);

/* The one name of an absolute path, as realpath(3) gives it, but also if its last parts do not exist. */
char *path_canonical(const char *path);

#endif
