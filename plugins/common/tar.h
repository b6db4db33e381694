/*
 * tar.h - reads the members of tar archives, whoever has written them
 *
 * A tar_reader takes an archive that comes piece by piece. It knows what Go's archive/tar writes as PAX, which is what
 * a Docker Engine sends: POSIX.1-2001 (pax) without global headers, holes and GNU's own kinds. Everything else is
 * refused, and so is all that two readers could understand in two ways: the engine that gets the archive again must see
 * the same members.
 */
#ifndef PLUGINS_COMMON_TAR_H
#define PLUGINS_COMMON_TAR_H

#include <stddef.h>
#include <stdint.h>

#define TAR_BLOCK_BYTES 512
/* Two empty blocks end an archive. */
#define TAR_END_BYTES 1024

enum tar_kind {
    TAR_FILE = '0',
    TAR_HARD_LINK = '1',
    TAR_SYMBOLIC_LINK = '2',
    TAR_CHARACTER_DEVICE = '3',
    TAR_BLOCK_DEVICE = '4',
    TAR_DIRECTORY = '5',
    TAR_PIPE = '6',
};

struct tar_member {
    const char *name; /* never empty; valid until the function returns */
    const char *link; /* of links; else "" */
    enum tar_kind kind;
    uint64_t bytes; /* of its content */
    uint64_t at;    /* where its headers begin in the archive */
    uint64_t end;   /* where the next member's do */
};

struct tar_listener {
    /* A member begins. Non-zero ends the reading. */
    int (*on_member)(void *user_data, const struct tar_member *member);
    /* Gets the member's blocks as they are in the archive, with headers and padding; may be NULL. */
    int (*on_blocks)(void *user_data, const char *bytes, size_t count);
    void *user_data;
};

struct tar_reader;

/* NULL: no memory. The listener is copied. */
struct tar_reader *tar_reader_new(const struct tar_listener *listener);
void tar_reader_free(struct tar_reader *reader);

/* The next bytes, as many as there are. Non-zero: it is not an archive as above, or the listener has ended it. */
int tar_reader_add(struct tar_reader *reader, const char *bytes, size_t count);
/* Whether the archive has come to its end. */
bool tar_reader_is_whole(const struct tar_reader *reader);
/* Why reading has ended early; NULL: it has not, or the listener knows. */
const char *tar_reader_problem(const struct tar_reader *reader);

/* Where a member is in a file. Longer names than those of a plain header are cut. */
struct tar_place {
    char name[101], link[101]; /* the name has no "./" before it */
    enum tar_kind kind;
    uint64_t at;         /* where its headers begin */
    uint64_t content_at; /* and its content */
    uint64_t bytes;      /* of its content */
    uint64_t end;        /* where the next member's headers begin */
};

/* Moves on to the next member; `place` begins with zeros. False at the end. It skips over contents without reading or
 * judging them, so the file may be large, and written by any tar. */
bool tar_next_place(int file, struct tar_place *place);
/* The content of such a member of up to 1 MiB, with a NUL behind it, to be freed; NULL when there is none. */
char *tar_read_member(int file, const char *wanted);

#endif
