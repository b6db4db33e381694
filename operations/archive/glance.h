/* glance.h - what the beginning of a backup tells about it: enough to decide whether another one may replace it */
#ifndef OPERATIONS_ARCHIVE_GLANCE_H
#define OPERATIONS_ARCHIVE_GLANCE_H

#include <json-c/json.h>

#include "operations/archive/format.h"

/* Data that are longer are taken to have something in them. */
#define GLANCE_BYTES (1u << 20)

struct glance {
    json_object *header;                   /* NULL: the file can't be read, and nothing is known about it */
    bool is_locked;                        /* it is sealed, and the passphrase is not its own */
    bool has_no_files;                     /* see archive_has_no_files */
    char digest[BACKUP_DIGEST_TEXT_BYTES]; /* of the data, if they are short; otherwise "" */
};

/* fd: a regular file. passphrase: may be NULL. ignored: as for archive_has_no_files. The caller has to call
 * glance_close. */
void glance_take(struct glance *glance, int fd, const char *passphrase, json_object *ignored);
/* Fills in what follows from these data, which are all that a backup has. */
void glance_at_data(struct glance *glance, const char *bytes, size_t count, json_object *ignored);
void glance_close(struct glance *glance);
#define AUTO_GLANCE __attribute__((cleanup(glance_close)))

#endif
