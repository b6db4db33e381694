/*
 * format.h - what the writer and the readers of a backup's file agree on
 *
 * A file has three parts: a line with the format; a line of JSON, the header, that says what it is a backup of; and the
 * data, as the topology gave them. Bundles, if there are any, come before the data (bundles.h). In a sealed file all
 * but the first line is encrypted (sealing.h). docs/internals/formats.md has more.
 */
#ifndef OPERATIONS_ARCHIVE_FORMAT_H
#define OPERATIONS_ARCHIVE_FORMAT_H

#include <inttypes.h>
#include <openssl/evp.h>
#include <stdckdint.h>
#include <stdio.h>

#include "common/base/json.h"
#include "common/product/own_files.h"
#include "core/base/error.h"

#define BACKUP_FORMAT_PLAIN 1
#define BACKUP_FORMAT_SEALED 2
/* Formats of their own, so that versions which would take the bundles for data refuse the file. */
#define BACKUP_FORMAT_PLAIN_BUNDLES 3
#define BACKUP_FORMAT_SEALED_BUNDLES 4
#define BACKUP_FORMAT_LATEST BACKUP_FORMAT_SEALED_BUNDLES
#define BACKUP_HEADER_BYTES_MAX (16u << 20)

/* "memories-backup FORMAT LENGTH DIGEST": the length of what follows the header in 20 digits, and the SHA-256 of
 * everything after this line in 64. */
#define BACKUP_PLAIN_LINE BACKUP_MAGIC "%c %020" PRIu64 " %s\n"
#define BACKUP_PLAIN_LINE_BYTES (sizeof BACKUP_MAGIC - 1 + 2 + 21 + 65)
#define BACKUP_DIGEST_TEXT_BYTES 65

/* The digit in the first line of a file with this header. */
static inline char backup_format(json_object *header, bool is_sealed)
{
    if (json_get(header, "bundles"))
        return '0' + (is_sealed ? BACKUP_FORMAT_SEALED_BUNDLES : BACKUP_FORMAT_PLAIN_BUNDLES);
    return '0' + (is_sealed ? BACKUP_FORMAT_SEALED : BACKUP_FORMAT_PLAIN);
}

/* How many bytes lie between this header and the data. UINT64_MAX, which no file has, if the header is wrong. */
static inline uint64_t backup_bundle_bytes(json_object *header)
{
    int64_t sum = 0;
    json_each(json_get(header, "bundles"), bundle) {
        int64_t bytes = json_get_int(bundle, "bytes", -1);
        if (bytes < 0 || ckd_add(&sum, sum, bytes))
            return UINT64_MAX;
    }
    return (uint64_t)sum;
}

/* Refuses a file. what: "is damaged", "is not a backup", … */
static inline int backup_refuse(const char *name, const char *what, memories_error **error)
{
    error_set(error, MEMORIES_INVALID, "%s %s", name, what);
    error_hint(error, "use an unmodified file that `memories backup` has written");
    return MEMORIES_INVALID;
}

#endif
