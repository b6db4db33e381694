/* memories/kit/team.h - the machines of a team that manage a shared deployment */
#ifndef MEMORIES_KIT_TEAM_H
#define MEMORIES_KIT_TEAM_H

#include <json-c/json.h>

#include <memories/kit/names.h>

MEMORIES_BEGIN_DECLS

/* Sets `team` in the choices, and adds the other machines' CIDRs to `own`, the array of this one's; NULL: these are not
 * known, and the team stays as it is. request: of `prepare`; nothing is done unless it has `machine`. Non-zero without
 * memory. */
int memories_kit_plugin_admit_team(json_object *request, json_object *own, json_object *choices);

#ifndef MEMORIES_KIT_NO_SHORT_NAMES
MEMORIES_KIT_SHORT_NAME(plugin_admit_team);
#endif

MEMORIES_END_DECLS

#endif
