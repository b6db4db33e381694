/*
 * layout.h - where a node has its files on a machine, and what its units and accounts are called
 *
 * All names come from a stem: "memories", or "memories_NAME". With a hyphen in place of the underscore, a pattern or a
 * drop-in for the units of the first would also match those of the others. node/updater/node.py reads the stem from the
 * name of its own unit.
 */
#ifndef SDK_KIT_MACHINE_LAYOUT_H
#define SDK_KIT_MACHINE_LAYOUT_H

#include "sdk/kit/plugin.h"

#define UNIT_DIRECTORY "/etc/systemd/system"
/* Those of layout_default. */
#define CLOUD_DATA_DIRECTORY "/var/lib/memories"
#define CLOUD_LOG_DIRECTORY "/var/log/memories"
#define CLOUD_SCRIPT_DIRECTORY "/usr/local/lib/memories"

/* No member needs quoting in a script or a unit. */
struct layout {
    char stem[18]; /* the group of the services; with a hyphen, how the names of units and accounts begin */
    char configuration[40], data[40], logs[40], scripts[40];
    char readers[24]; /* the only group that may enter the directories, with all services in it; "": everybody may */
};

extern const struct layout layout_default;

/* name: NULL for the default. One that is not valid is reported. */
int32_t layout_init(struct memories_call *call, const char *name, struct layout *layout);

/* A string of a bootstrap with the directories in place of their specifiers; the core has left no others. This and the
 * next return NULL without memory. */
const char *layout_expand(struct memories_call *call, const struct layout *layout, const char *string);
const char *layout_unit_path(struct memories_call *call, const struct layout *layout, const char *service);

/* systemd shows Environment= to all accounts, so in a named layout each service has its variables in a file that only
 * root can read. The file has the name of the unit. NULL: no memory. */
bool layout_hides_variables(const struct layout *layout);
const char *layout_variables_path(struct memories_call *call, const struct layout *layout, const char *service);

/* These add text with the members in place of @stem@, @data@, @logs@ and @scripts@. They are not for users' text. */
void layout_add(struct buffer *text, const struct layout *layout, const char *pattern);
void layout_printf(struct buffer *text, const struct layout *layout, const char *format, ...) PRINTF_LIKE(3, 4);

/* Adds the shell variables that node/scripts/guest.sh and guest_packages.sh need. */
void layout_add_variables(struct buffer *script, const struct layout *layout);

#endif
