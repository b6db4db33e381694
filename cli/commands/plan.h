/* plan.h - prints a plan for people (command_plan.c) */
#ifndef CLI_COMMANDS_PLAN_H
#define CLI_COMMANDS_PLAN_H

#include <json-c/json.h>

#include "cli/command.h"

/* plan: a document of memories_plan or memories_plan_update. Returns the exit code. */
int print_plan(struct program *program, json_object *plan);

#endif
