/* passphrase.h - passphrases of backups and of shared state: from a file, the environment, or the terminal */
#ifndef CLI_PASSPHRASE_H
#define CLI_PASSPHRASE_H

#include "cli/command.h"

/* To be called before a thread or another program is started: takes the passphrases out of the environment, so that no
 * other program inherits them. */
void passphrase_setup(void);
/* memories_context_new, with the passphrase of the shared state that the environment had. */
memories_context *passphrase_new_context(const struct memories_context_options *options, memories_error **error);
/* The environment with that passphrase, for a program of ours that goes on with the work. The caller frees the array,
 * but not its strings. NULL without memory. */
char **passphrase_environment(void);

/* For `state init` (is_new) or `state join`, and the new one for `state rekey`. *passphrase: for text_wipe. They return
 * the exit code; errors have been printed. */
int passphrase_for_state(struct program *program, bool is_new, char **passphrase);
int passphrase_for_rekey(struct program *program, char **passphrase);

/* For a new backup. *passphrase: for text_wipe; NULL if the backup is not to be sealed. Returns the exit code; errors
 * have been printed. */
int passphrase_for_writing(struct program *program, char **passphrase);

/* Whether the option or the variable has that of a backup or an archive. */
bool passphrase_is_given(const struct program *program);
/* Makes an attempt with that one, or a few with what is typed. Returns the exit code; errors have been printed. */
typedef void passphrase_fn(struct program *program, const char *passphrase, void *user_data, memories_error **error);
int passphrase_try(struct program *program, const char *path, bool is_archive, passphrase_fn *attempt, void *user_data);

#endif
