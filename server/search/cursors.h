/*
 * cursors.h - the state of a paged search, which the client keeps as a text so that any server can continue
 *
 * Each write changes all scores a little, so no score marks a place among the hits. A cursor therefore lists the hits
 * that were given. Its text is a checksum, a time, and a hash of each of their ids, all in base 62.
 */
#ifndef SERVER_SEARCH_CURSORS_H
#define SERVER_SEARCH_CURSORS_H

#include "common/base/buffer.h"
#include "server/notes/filter.h"

#define CURSOR_HASH_DIGITS 6 /* two of LIMIT_MAX ids have the same in one of 100,000 searches */

struct cursor {
    uint64_t fingerprint; /* of its space and query; the text has it only within the checksum */
    int64_t begun_us;     /* notes that were created later are no hits */
    size_t count;
    char hashes[LIMIT_MAX][CURSOR_HASH_DIGITS];
};

/* Whether the text has the form of a cursor. */
bool cursor_is_well_formed(const char *text);
/* Fills in all but the fingerprint. False if the text was written with another one, or has been changed. */
bool cursor_read(struct cursor *cursor, const char *text);
/* Adds the text of a cursor that has only the first `count` hits. */
void cursor_write(struct buffer *text, const struct cursor *cursor, size_t count);

bool cursor_has(const struct cursor *cursor, const char *id);
/* It has fewer than LIMIT_MAX. */
void cursor_add(struct cursor *cursor, const char *id);

#endif
