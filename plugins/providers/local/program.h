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

/* ---- run.c: runs a system program (ip, nft) and returns its output ---- */

struct local_run {
    const char *const *arguments; /* program first, last element NULL; looked up in NODE_SYSTEM_PATH */
    const char *input;            /* its standard input, NULL: none */
    const char *directory;        /* working directory, NULL: the caller's */
    const char *holder;           /* directory of the holder in whose namespaces it runs, NULL: the caller's */
    int held;                     /* a descriptor that stays open in the program, 0: none */
    char *output;                 /* out: its output, the caller's (free); NULL when not wanted */
    int wants_output;
};

/* Runs the program and waits for its end. If its exit status is not 0, the code is MEMORIES_FAILED, and the cause has
 * its error output. `purpose` completes "can't …". */
int32_t local_run(struct local_run *run, const char *purpose, struct problem *problem);

#endif
