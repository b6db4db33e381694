/* backup_file.h - reads and checks a plain backup (format.h) in a regular file */
#ifndef OPERATIONS_ARCHIVE_BACKUP_FILE_H
#define OPERATIONS_ARCHIVE_BACKUP_FILE_H

#include <json-c/json.h>
#include <stdint.h>

#include "operations/archive/format.h"

struct backup_file {
    int fd;
    char *name; /* for messages */
    json_object *header;
    char format;                  /* the digit */
    uint64_t bundles_at, data_at; /* offsets in the file */
    uint64_t data_bytes;
    char digest[BACKUP_DIGEST_TEXT_BYTES];
};

/* Reads the header. Refuses a file that is not a backup, has a later format or is incomplete. After success the caller
 * has to call backup_file_close. */
int backup_file_open(struct backup_file *file, const char *path, const char *name, memories_error **error);
/* Copies the data to a new file; NULL: to none. Refuses a file whose digest is wrong; then no copy is left. */
int backup_file_extract(const struct backup_file *file, const char *target, memories_error **error);
void backup_file_close(struct backup_file *file);
#define AUTO_BACKUP_FILE __attribute__((cleanup(backup_file_close)))

#endif
