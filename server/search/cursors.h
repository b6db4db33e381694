/*
 * cursors.h - the hits of searches that are being paged through, within a share of the memory
 *
 * A cursor has only ids and scores, which never change. The notes are read when their page is asked for.
 */
#ifndef SERVER_SEARCH_CURSORS_H
#define SERVER_SEARCH_CURSORS_H

#include <pthread.h>
#include <stdatomic.h>
#include <sys/queue.h>

#include "common/base/buffer.h"
#include "common/service/http/tokens.h"
#include "server/notes/note.h"

#define CURSOR_NAME_DIGITS 32
#define CURSOR_IDLE_MINUTES 15

struct kept_hit {
    int64_t revision, updated_us; /* of the note that was found */
    double score;
    uint32_t id_at; /* in `ids` */
    bool by_text, by_vector;
};

struct cursor {
    char name[CURSOR_NAME_DIGITS + 1]; /* random */
    char space[SPACE_BYTES_MAX + 1];
    uint64_t fingerprint; /* of its query */
    bool is_approximate, is_at_limit;
    struct kept_hit *hits;
    size_t count, capacity;
    struct buffer ids; /* each with its NUL */

    atomic_uint references;
    int64_t used_ms; /* with the lock, as is the link */
    TAILQ_ENTRY(cursor) link;
};

struct cursors {
    pthread_mutex_t lock;
    TAILQ_HEAD(, cursor) by_use; /* the longest unused first */
    size_t count, bytes;
};

void cursors_init(struct cursors *cursors);
void cursors_clear(struct cursors *cursors);

/* An empty one with one reference; NULL if memory runs out. */
struct cursor *cursor_new(const char *space, uint64_t fingerprint);
/* Does nothing for NULL. */
void cursor_unref(struct cursor **cursor);
#define AUTO_CURSOR __attribute__((cleanup(cursor_unref)))

/* Keeps one that is complete, and drops others to make room. The times are monotonic. */
void cursors_keep(struct cursors *cursors, struct cursor *cursor, int64_t now_ms);
/* A new reference to the one whose name begins the text; or NULL. */
struct cursor *cursors_find(struct cursors *cursors, const char *text, int64_t now_ms);

#endif
