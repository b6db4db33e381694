/*
 * exchange.h - replaces a directory by another one, and takes that back
 *
 * PATH.restored is the new content of PATH, PATH.kept the old one. If the process ends in the middle of a function, the
 * function can be called again, and then finishes its work.
 */
#ifndef OPERATIONS_BACKUP_EXCHANGE_H
#define OPERATIONS_BACKUP_EXCHANGE_H

#include <stdbool.h>

#include <memories/memories.h>

/* "PATH.restored". New string. */
char *exchange_prepared(const char *path);
/* Puts the new content in PATH's place, and keeps the old one. */
int exchange_put(const char *path, memories_error **error);
/* To be called after a process ended between two moves: makes sure that PATH exists. is_back: exchange_undo was at
 * work, not exchange_put. */
int exchange_mend(const char *path, bool is_back, memories_error **error);
/* Puts the old content back, and removes the new one. If there is no old content, nothing changes. */
int exchange_undo(const char *path, memories_error **error);
/* The old content, unless it is empty, takes the place of PATH.former. *aside: that new string, or NULL. */
int exchange_set_aside(const char *path, char **aside, memories_error **error);
/* Removes the old content, and new content that was not used. */
int exchange_end(const char *path, memories_error **error);

#endif
