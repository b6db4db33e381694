/* install.h - --install and --uninstall. Both tell the user what they have done, and return the exit status. */
#ifndef AGENT_SYSTEMD_INSTALL_H
#define AGENT_SYSTEMD_INSTALL_H

#include <json-c/json.h>

#include "agent/base/settings.h"

/* Writes, enables and starts the unit of the state directory, or replaces it. If its agent does not start, things are
 * as they were. options: an array of those that the agent is to get, but for --state-dir. */
int install_unit(const struct settings *settings, json_object *options);
int uninstall_unit(const struct settings *settings);

#endif
