/* files.h - the agent's own files, which only their owner can read */
#ifndef AGENT_BASE_FILES_H
#define AGENT_BASE_FILES_H

/* Replaces a file, and creates its directories. After a kill or a power failure it is the old or the new one. Returns 0
 * or an errno. */
int file_replace(const char *path, const char *text);

#endif
