/*
 * freeze.h - keeps the database's file as it is, so that a snapshot can be a hard link to it and needs no disk space
 *
 * In WAL mode only checkpoints write to that file. The server makes none while the file has a second name and a
 * snapshot was made a short while ago: changes stay in the log. That holds across restarts, and ends with the link.
 *
 * Both sides meet at an empty file. Its time is that of the last such snapshot; its flock keeps checkpoints and the
 * making of a snapshot apart; and its record lock shows that the running server is of a release that does all this.
 */
#ifndef SERVER_STORE_FREEZE_H
#define SERVER_STORE_FREEZE_H

#include <stdbool.h>

#include "server/store/files.h"

/* ---- For the server ---- */

/* Returns the value of files.freeze. */
int freeze_watch(int directory);
/* Whether a checkpoint may be made. If so, nothing is frozen until freeze_end_checkpoint or files_close. */
bool freeze_begin_checkpoint(const struct files *files);
void freeze_end_checkpoint(const struct files *files);

/* ---- For a snapshot ---- */

/* Waits for the server's checkpoint, and allows no other until the returned descriptor is closed: link the database
 * before that. -1 with errno; EPROTO: the running server would not obey. */
int freeze_begin(int directory);

#endif
