/*
 * folder.h - the files of segments, in a folder of the store's directory
 *
 * A file's name is a random number, so the names that a restored store remembers never lead to other segments.
 */
#ifndef SERVER_INDEX_FOLDER_H
#define SERVER_INDEX_FOLDER_H

#include <stddef.h>
#include <stdint.h>

#define INDEX_FOLDER "index"

/* These two return a descriptor, or -1 with errno. */
int folder_create(int directory, uint64_t *name);
int folder_open(int directory, uint64_t name);
void folder_remove(int directory, uint64_t name);

/* Each waits for the disk: for one file's content, and for the names of all. False with errno. */
bool folder_sync_file(int directory, uint64_t name);
bool folder_sync(int directory);

/* How large a new file may be, so that the store still has room. */
uint64_t folder_room(int directory);

/* Removes all files except those with these names, which it sorts. */
void folder_sweep(int directory, uint64_t *kept, size_t count);

#endif
