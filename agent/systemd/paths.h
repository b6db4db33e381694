/* paths.h - paths that mean the same to a service as to this process. The functions return NULL with errno. */
#ifndef AGENT_SYSTEMD_PATHS_H
#define AGENT_SYSTEMD_PATHS_H

/* Links stay, because they may be meant to change. */
char *path_absolute(const char *path);
/* The same for each of a list with colons. Empty entries are left out. */
char *path_list_absolute(const char *list);
/* For lists in which "." means wherever one happens to be, and not the present directory for ever. */
char *path_list_without_relative(const char *list);

/* The one name of an absolute path, as realpath(3) gives it, but also if its last parts do not exist. */
char *path_canonical(const char *path);

#endif
