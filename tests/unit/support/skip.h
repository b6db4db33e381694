/* skip.h - how a test program declares what it can't run here; scripts/skips.awk counts these lines */
#ifndef TESTS_UNIT_SUPPORT_SKIP_H
#define TESTS_UNIT_SUPPORT_SKIP_H

#include <stdio.h>

/* Nothing of the program can run. Returns the exit code for that. */
static inline int skip_program(const char *reason)
{
    printf("skipped: %s\n", reason);
    return 77;
}

/* The caller leaves out a case, or a part of one. */
static inline void skip_part(const char *reason)
{
    printf("skipped in part: %s\n", reason);
    fflush(stdout);
}

/* Returns the condition, and declares the skip if it holds. */
static inline bool skip_part_if(bool condition, const char *reason)
{
    if (condition)
        skip_part(reason);
    return condition;
}

#endif
