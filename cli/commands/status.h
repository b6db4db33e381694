/* status.h - the parts that the two forms of `status` share, also with `show`. Those with a result return the exit
 * code. */
#ifndef CLI_COMMANDS_STATUS_H
#define CLI_COMMANDS_STATUS_H

#include "cli/command.h"

/* status_summary.c: the form for a terminal. */
int status_print_summary(struct program *program, json_object *status);

/* releases.c: "1a2b3c4", or "1a2b3c4-dirty" as git writes it. New string; NULL if the release has no commit. */
char *release_commit_text(json_object *release);

/* The fields of a status that print_other_fields leaves out. Ends with NULL. */
extern const char *const status_known_fields[];

/* Prints how to continue interrupted work. */
void status_print_interrupted(const char *id, json_object *json);
/* Prints which process works on the deployment, and why if it has a purpose. */
void status_print_holder(json_object *json);
int status_print_members(const struct program *program, json_object *members);
int status_print_gateways(const struct program *program, json_object *members);
/* Prints what is known of programs or services that keep failing: their last start or failure, and their last lines. */
void status_print_troubles(json_object *entries);

#endif
