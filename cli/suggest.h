/* suggest.h - what to tell somebody who has typed a command that there is not */
#ifndef CLI_SUGGEST_H
#define CLI_SUGGEST_H

/* The names of the commands that were probably meant. One or both are NULL if there are fewer. */
struct suggestion {
    const char *first, *second;
};

struct suggestion suggest_commands(const char *typed);

#endif
