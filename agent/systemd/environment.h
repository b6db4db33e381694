/*
 * environment.h - which variables of this process the agent's unit gets
 *
 * Every user can read a unit's variables, so it gets only those that are known to hold no secret: where programs and
 * credentials are, and which account and region are meant.
 */
#ifndef AGENT_SYSTEMD_ENVIRONMENT_H
#define AGENT_SYSTEMD_ENVIRONMENT_H

#include <json-c/json.h>
#include <stdbool.h>

/* variables: as `environ`. Adds "NAME=value" to the array `kept`, with paths made absolute; and to `withheld` the names
 * of those that the agent may need, but that are or may be secrets. false: errno says why it can't. */
bool environment_sort(char *const *variables, json_object *kept, json_object *withheld);

#endif
