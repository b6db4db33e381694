/* origin.h - where restored data come from: a backup's file, an archive, or the agent's backups */
#ifndef CLI_ORIGIN_H
#define CLI_ORIGIN_H

#include "cli/command.h"

/* Starts as all zero. */
struct origin {
    char *source;            /* as for memories_archive_open; NULL for a backup's file */
    char *passphrase, *keys; /* of --secret, whose file may be readable only once; or NULL */
    memories_backup_file *file;
    json_object *listing;
};
void origin_clear(struct origin *origin);
#define AUTO_ORIGIN __attribute__((cleanup(origin_clear)))

/* These two return the exit code; errors have been printed. */
/* Sets `file`, which is unsealed. path: NULL for the deployment that the first argument names. */
int origin_open(struct program *program, const char *path, struct origin *origin);
/* Sets `listing`, the document of memories_backups_describe. */
int origin_list(struct program *program, const char *id_or_address, struct origin *origin);
/* Says on standard error which moment was chosen, unless a file was named. */
void origin_tell(const struct program *program, const struct origin *origin);

#endif
