/* forms.h - the short forms of a workload, which are turned into the long ones before it is planned */
#ifndef PLUGINS_TOPOLOGIES_STANDALONE_FORMS_H
#define PLUGINS_TOPOLOGIES_STANDALONE_FORMS_H

#include "sdk/kit/spec.h"

/*
 * Changes the workload in place. Afterwards `services` is a list, and its commands, `command` and `release` are lists
 * of words. It adds members that no configuration has:
 *
 *   directory_of_start   "%p", to a program that starts there; a single `command` has it in the workload
 *   takes_port           true, to a program that listens wherever PORT says
 *   health.status_below  500, to a check whose path the user has not chosen
 */
int32_t forms_expand(struct spec *spec, json_object *workload);

/* A command as a list of words; a text is run by sh. New reference; NULL, with spec->failed, without memory. */
json_object *command_of(struct spec *spec, json_object *value);
/* Refuses a text with a secret in it, whose value sh would read as code, and one that was meant as a list. */
int32_t command_check(struct spec *spec, json_object *value, const char *where);

#endif
