/* passphrase.h - the passphrase of a sealed backup: from --passphrase-file, the environment, or the terminal */
#ifndef CLI_PASSPHRASE_H
#define CLI_PASSPHRASE_H

#include "cli/command.h"

/* To be called before a thread or another program is started: takes the passphrase out of the environment, so that no
 * other program inherits it. */
void passphrase_setup(void);

/* For a new backup. *passphrase: for text_wipe; NULL if the backup is not to be sealed. Returns the exit code; errors
 * have been printed. */
int passphrase_for_writing(struct program *program, char **passphrase);

/* Opens a backup, and unseals it if it is sealed. The caller gets *file. Returns the exit code; errors have been
 * printed. */
int passphrase_open_backup(struct program *program, const char *path, memories_backup_file **file);

#endif
