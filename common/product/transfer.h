/* transfer.h - what the core and memories-transfer, which converts backups between topologies, agree on */
#ifndef COMMON_PRODUCT_TRANSFER_H
#define COMMON_PRODUCT_TRANSFER_H

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "common/base/fnv.h"

#define TRANSFER_PROGRAM "memories-transfer"
/* The JSON file that it leaves in its scratch directory. */
#define TRANSFER_REPORT "report.json"

/* Two kinds of the report's "left_out" that a configuration can tell of too. */
#define TRANSFER_LOSS_DATABASE "files of workload.database in %d/.database"
#define TRANSFER_LOSS_CACHE "files of workload.cache in %d/.redis"

#define CENSUS_DIGEST_BYTES 17

/* Sums up named amounts in constant memory: the notes of each space, or the bytes of each file. Two with the same
 * digest have had the same names and amounts in the same order. All zero is an empty one. */
struct census {
    int64_t names, total;
    uint64_t hash;
};

static inline void census_add(struct census *census, const char *name, int64_t amount)
{
    char digits[24];
    int length = snprintf(digits, sizeof digits, "%" PRId64 "\n", amount);

    census->hash = fnv1a_64(census->names ? census->hash : FNV1A_64_START, name, strlen(name) + 1);
    census->hash = fnv1a_64(census->hash, digits, (size_t)length);
    census->names++;
    census->total += amount;
}

/* Returns `digest`. */
static inline const char *census_digest(const struct census *census, char digest[CENSUS_DIGEST_BYTES])
{
    snprintf(digest, CENSUS_DIGEST_BYTES, "%016" PRIx64, census->hash);
    return digest;
}

#endif
