/* no_background.c - stands in for cli/background.c in memories-crash: the walk itself gives the command that goes on */
#include "cli/work.h"

int background_resume(struct program *program, const char *id)
{
    (void)program;
    (void)id;
    return EXIT_OK;
}
