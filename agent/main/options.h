/* options.h - the agent's command line, as memories-agent(1) has it */
#ifndef AGENT_MAIN_OPTIONS_H
#define AGENT_MAIN_OPTIONS_H

#include "server/program/command_line.h"

/* NULL or false: not given. */
struct options {
    const char *state_dir, *plugin_path;
};

/* Wrong options end the program. */
void options_read(struct options *options, int count, char **arguments);

#endif
