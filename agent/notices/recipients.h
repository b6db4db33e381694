/* recipients.h - checks the options that say who gets all notices. A wrong one ends the program. */
#ifndef AGENT_NOTICES_RECIPIENTS_H
#define AGENT_NOTICES_RECIPIENTS_H

#include "common/service/program/command_line.h"

void recipients_check_addresses(const struct option_values *addresses);
/* The URL in the file of an option such as "--webhook-file", which the caller frees. NULL if `path` is. */
char *recipients_read_url(const char *option, const char *path);

#endif
