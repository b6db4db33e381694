/* services.h - the table of a deployment's services */
#ifndef CLI_COMMANDS_SERVICES_H
#define CLI_COMMANDS_SERVICES_H

#include <json-c/json.h>

#include "cli/command.h"

/* services: an array as from memories_services_json. Returns the exit code. */
int services_print(const struct program *program, json_object *services);

#endif
