/* cursors.c - keeps cursors until they expire or others need the memory, see cursors.h */
#include "server/search/cursors.h"

#include <stdio.h>
#include <sys/random.h>

#include "common/base/cleanup.h"
#include "common/base/hex.h"
#include "server/budget/budget.h"

#define CURSORS_MAX 4096 /* they are looked through one by one */
#define IDLE_MS (CURSOR_IDLE_MINUTES * 60 * 1000)

struct cursor *cursor_new(const char *space, uint64_t fingerprint)
{
    unsigned char random[CURSOR_NAME_DIGITS / 2];
    struct cursor *cursor = getrandom(random, sizeof random, 0) == sizeof random ? malloc(sizeof *cursor) : NULL;
    if (!cursor)
        return NULL;

    *cursor = (struct cursor){ .fingerprint = fingerprint, .references = 1 };
    hex_write(random, sizeof random, cursor->name);
    snprintf(cursor->space, sizeof cursor->space, "%s", space);
    return cursor;
}

void cursor_unref(struct cursor **held)
{
    struct cursor *cursor = STEAL(*held);
    if (!cursor || --cursor->references)
        return;

    free(cursor->hits);
    buffer_clear(&cursor->ids);
    free(cursor);
}

static size_t bytes_of(const struct cursor *cursor)
{
    return sizeof *cursor + cursor->capacity * sizeof *cursor->hits + cursor->ids.capacity;
}

/* ---- With the lock ---- */

static void drop(struct cursors *cursors, struct cursor *cursor)
{
    TAILQ_REMOVE(&cursors->by_use, cursor, link);
    cursors->count--;
    cursors->bytes -= bytes_of(cursor);
    cursor_unref(&cursor);
}

static void drop_expired(struct cursors *cursors, int64_t now_ms)
{
    for (struct cursor *oldest; (oldest = TAILQ_FIRST(&cursors->by_use)) && now_ms - oldest->used_ms > IDLE_MS;)
        drop(cursors, oldest);
}

/* A space that has half of all gives up its own, so it can't end the paging of others. */
static struct cursor *choose_victim(const struct cursors *cursors, const char *space)
{
    struct cursor *cursor, *own_oldest = NULL;
    size_t own_count = 0, own_bytes = 0;
    TAILQ_FOREACH(cursor, &cursors->by_use, link)
    {
        if (strcmp(cursor->space, space))
            continue;
        own_oldest = own_oldest ?: cursor;
        own_count++;
        own_bytes += bytes_of(cursor);
    }
    bool has_half = own_count > cursors->count / 2 || own_bytes > cursors->bytes / 2;
    return has_half ? own_oldest : TAILQ_FIRST(&cursors->by_use);
}

/* ---- Without it ---- */

void cursors_init(struct cursors *cursors)
{
    *cursors = (struct cursors){ .lock = PTHREAD_MUTEX_INITIALIZER };
    TAILQ_INIT(&cursors->by_use);
}

void cursors_clear(struct cursors *cursors)
{
    while (cursors->count)
        drop(cursors, TAILQ_FIRST(&cursors->by_use));
    pthread_mutex_destroy(&cursors->lock);
}

void cursors_keep(struct cursors *cursors, struct cursor *cursor, int64_t now_ms)
{
    LOCK_SCOPE(&cursors->lock);
    drop_expired(cursors, now_ms);
    while (cursors->count &&
           (cursors->count == CURSORS_MAX || cursors->bytes + bytes_of(cursor) > budget_of(SHARE_CURSORS)))
        drop(cursors, choose_victim(cursors, cursor->space));

    cursor->references++;
    cursor->used_ms = now_ms;
    TAILQ_INSERT_TAIL(&cursors->by_use, cursor, link);
    cursors->count++;
    cursors->bytes += bytes_of(cursor);
}

struct cursor *cursors_find(struct cursors *cursors, const char *text, int64_t now_ms)
{
    LOCK_SCOPE(&cursors->lock);
    drop_expired(cursors, now_ms);
    struct cursor *cursor = TAILQ_FIRST(&cursors->by_use);
    while (cursor && strncmp(cursor->name, text, CURSOR_NAME_DIGITS))
        cursor = TAILQ_NEXT(cursor, link);
    if (!cursor)
        return NULL;

    cursor->references++;
    cursor->used_ms = now_ms;
    TAILQ_REMOVE(&cursors->by_use, cursor, link);
    TAILQ_INSERT_TAIL(&cursors->by_use, cursor, link);
    return cursor;
}
