/*
 * room.h - keeps some disk space for the store, so that records can be written when the disk is full
 *
 * SQLite creates its -wal and -shm files when the store is opened, and removes them when it is closed. Two files of
 * ours take the same space. When the disk is full, they get SQLite's names by hard links. So nothing has to be
 * allocated, and no other program can take the space in between.
 */
#ifndef CORE_STORE_ROOM_H
#define CORE_STORE_ROOM_H

#include <stdbool.h>

/* To be called before the database at `path` is opened, by one process at a time. Creates the two files, or gives them
 * to SQLite if the disk is full. Returns whether SQLite has them. A failure shows later, when SQLite needs the space.
 */
bool room_prepare(const char *path);

/* For a store that stays open for months. SQLite's files then exist all the time, and ours can't take their place: so
 * the log gets as much space in advance. */
void room_reserve(const char *path);

/* To be called before a write, if SQLite does not have the files: removes them if the disk is full. */
void room_release(const char *path);

/* Removes the files, which may contain old pages of the store. They are created again when the store is next opened.
 * False: SQLite has them. */
bool room_forget(const char *path);

#endif
