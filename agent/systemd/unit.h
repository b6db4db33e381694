/* unit.h - the systemd unit of one state directory: its name, its place and its text. Failures are complained of. */
#ifndef AGENT_SYSTEMD_UNIT_H
#define AGENT_SYSTEMD_UNIT_H

#include <json-c/json.h>
#include <stdbool.h>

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

#endif
