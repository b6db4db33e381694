/*
 * directory.h - whether a directory can take backups
 *
 * A disk that is not mounted leaves an empty directory, or none, on another disk. So a directory gets a marker when it
 * is first used, and has to show that later.
 */
#ifndef AGENT_BACKUPS_DIRECTORY_H
#define AGENT_BACKUPS_DIRECTORY_H

#include <stdbool.h>
#include <stdint.h>

/* These return false with the reason in *why, a new string; that is NULL without memory. */

/* Creates the directory and its marker, unless they are there. */
bool directory_claim(const char *directory, char **why);
bool directory_is_marked(const char *directory, char **why);
bool directory_has_room(const char *directory, int64_t bytes, char **why);

/* Removes the temporary files of a backup for this path whose process was killed. */
void directory_remove_drafts(const char *path);

#endif
