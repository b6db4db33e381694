/* scratch.h - a program's temporary directory */
#ifndef COMMON_SERVICE_PROGRAM_SCRATCH_H
#define COMMON_SERVICE_PROGRAM_SCRATCH_H

#include "common/service/support/problem.h"

/* Leaves room for the name of a socket in it. */
#define SCRATCH_PATH_BYTES 80

/* A temporary directory that only this user can enter. */
struct scratch {
    char path[SCRATCH_PATH_BYTES]; /* empty while there is none */
    int lock;
};

/* Creates it unless that has been done, and removes those that killed programs have left. */
int scratch_ensure(struct scratch *scratch, struct problem *problem);
void scratch_remove(struct scratch *scratch);

#endif
