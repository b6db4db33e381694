/* local_space.h - measures a file system of this machine without starting a program */
#ifndef OPERATIONS_STATUS_LOCAL_SPACE_H
#define OPERATIONS_STATUS_LOCAL_SPACE_H

/*
 * The lines "=space" and "=memory" that the script of disk_space.c would print for the directory. The caller frees
 * them. NULL if the script has to run: the measurement has failed, or at least low_percent of the bytes or inodes are
 * used.
 */
char *local_space_measure(const char *directory, int low_percent);

#endif
