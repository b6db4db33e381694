/* options.h - the agent's command line, as memories-agent(1) has it */
#ifndef AGENT_MAIN_OPTIONS_H
#define AGENT_MAIN_OPTIONS_H

#include <json-c/json.h>

#include "common/service/program/command_line.h"
#include "common/service/support/endpoint.h"

/* NULL or false: not given. */
struct options {
    bool installs, uninstalls;
    json_object *for_unit; /* with --install: the other options but --state-dir, as an array of words */
    const char *state_dir, *plugin_path;
    struct option_values mail;
    const char *webhook_file, *heartbeat_file;
    char *webhook, *heartbeat; /* the URLs in these files */
    const char *listen;
    struct endpoint address; /* what that says */
    bool link;
};

/* Wrong options end the program. */
void options_read(struct options *options, int count, char **arguments);
void options_clear(struct options *options);

#endif
