/* files.h - the agent's own files, which only their owner can read. The functions return 0 or an errno. */
#ifndef AGENT_BASE_FILES_H
#define AGENT_BASE_FILES_H

/* Replaces a file, and creates its directories. After a kill or a power failure it is the old or the new one. */
int file_replace(const char *path, const char *text);
/* Waits until the entry of `path` in its directory is on disk. */
int file_sync_name(const char *path);

/* Creates a directory and its missing parents. */
int directory_make(const char *path);
/* Removes a directory with its content, without following links. One that does not exist is no error. */
int directory_remove(const char *path);

#endif
