/* program.h - finds programs: those of the system and of services, and memories' own */
#ifndef LOCAL_PROGRAM_H
#define LOCAL_PROGRAM_H

#include "plugins/providers/local/problem.h"

/* The path of program `name` in the absolute directories of `search_path`, the caller's (free); NULL when there is none
 * (or no memory). A name with a slash stands for itself. */
char *local_program_find(const char *name, const char *search_path);
/* For a system program that is missing: adds the hint at its package, if that is known. */
void local_hint_package(struct problem *problem, const char *program);

/* The path of one of memories' own programs, the caller's (free). */
char *local_helper(const char *name, struct problem *problem);
/* The path of memories-node. */
char *local_supervisor(struct problem *problem);

#endif
