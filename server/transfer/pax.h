/*
 * pax.h - reads and writes the tar archives of backups (POSIX.1-2001, "pax Interchange Format")
 *
 * It reads what GNU tar and a Docker Engine write, with GNU's sparse files of format 1.0. It writes no sparse files,
 * which a swarm's restore refuses.
 */
#ifndef SERVER_TRANSFER_PAX_H
#define SERVER_TRANSFER_PAX_H

#include <string.h>

#include "common/base/buffer.h"
#include "server/transfer/transfer.h"

#define PAX_BLOCK_BYTES 512

enum pax_kind {
    PAX_FILE = '0',
    PAX_HARD_LINK = '1',
    PAX_SYMBOLIC_LINK = '2',
    PAX_CHARACTER_DEVICE = '3',
    PAX_BLOCK_DEVICE = '4',
    PAX_DIRECTORY = '5',
    PAX_SOCKET = 's', /* only in a list */
    PAX_EXTENSION = 'x'
};

/* Numbers are octal digits. */
struct pax_header {
    char name[100], mode[8], user[8], group[8], size[12], time[12], checksum[8], kind, link[100], magic[8];
    char user_name[32], group_name[32], major[8], minor[8], prefix[155], padding[12];
};
static_assert(sizeof(struct pax_header) == PAX_BLOCK_BYTES, "a header is one block");

struct pax_member {
    const char *name; /* as in the archive, but without "./" before it and "/" behind it */
    const char *link;
    char kind;
    uint64_t mode, user, group, time;
    uint64_t bytes;         /* of its content, with holes */
    const char *attributes; /* the other records of its extended header, such as its exact times; or NULL */
    size_t attribute_bytes;

    /* Of one that was read: */
    uint64_t content_at, stored_bytes;
    bool is_sparse;
};

static inline uint64_t pax_padding(uint64_t bytes)
{
    return -bytes % PAX_BLOCK_BYTES;
}

/* The sum that belongs into the header. */
static inline unsigned pax_checksum(struct pax_header header)
{
    unsigned sum = 0;
    memset(header.checksum, ' ', sizeof header.checksum);
    for (size_t i = 0; i < sizeof header; i++)
        sum += ((const unsigned char *)&header)[i];
    return sum;
}

/* ---- pax_read.c ---- */

/* It borrows the member. */
typedef int pax_visitor(const struct pax_member *member, void *context, struct problem *problem);

int pax_walk(const struct source *source, pax_visitor *visit, void *context, struct problem *problem);
/* Writes the member's content, with zeros for its holes. */
int pax_copy_content(const struct source *source, const struct pax_member *member, FILE *output,
                     struct problem *problem);

/* ---- pax_write.c ---- */

/* Adds a member, whose content is in `source`; that may be NULL if it has none. */
int pax_write(FILE *output, const struct pax_member *member, const struct source *source, struct problem *problem);
int pax_write_end(FILE *output, struct problem *problem);

#endif
