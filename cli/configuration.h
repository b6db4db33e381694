/* configuration.h - a configuration with the changes of the command line */
#ifndef CLI_CONFIGURATION_H
#define CLI_CONFIGURATION_H

#include "cli/command.h"

/* Reads the file; NULL: the configuration in the backup that --from names. The caller gets
 * *config. Returns the exit code; errors have been printed. */
int configuration_open(struct program *program, const char *path, memories_config **config);
/* The same for the configuration that a deployment has on record. */
int configuration_recorded(struct program *program, memories_config **config);
/* The same for a text that the program has made, and for an empty configuration. */
int configuration_parse(struct program *program, const char *text, memories_config **config);
int configuration_empty(struct program *program, memories_config **config);

/* Reads the file of --secret NAME=FILE. The caller frees *bytes, also after a failure. Returns the exit code. */
int configuration_read_secret(struct program *program, const char *name, const char *path, char **bytes, size_t *count);

#endif
