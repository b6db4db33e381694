/* options.h - the agent's command line, as memories-agent(1) has it */
#ifndef AGENT_MAIN_OPTIONS_H
#define AGENT_MAIN_OPTIONS_H

#include "server/program/command_line.h"

/* NULL or false: not given. */
struct options {
    const char *state_dir, *plugin_path;
    struct option_values mail;
    const char *webhook_file;
    char *webhook; /* the URL in that file, which the caller frees */
};

/* Wrong options end the program. */
void options_read(struct options *options, int count, char **arguments);

#endif
