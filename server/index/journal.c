/* journal.c - the notes of a space that have changed, see private.h */
#include "server/index/private.h"

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/clock.h"

#define TOUCHES_MAX ((size_t)1 << 18) /* beside indexing so many, a comparison costs little */

struct touch {
    int64_t number, generation;
};

static void free_touches(struct journal *journal)
{
    free(STEAL(journal->touches));
    journal->capacity = 0;
}

void journal_give_up(struct journal *journal)
{
    free_touches(journal);
    journal->is_kept = false;
}

void journal_add(struct journal *journal, int64_t number, int64_t generation)
{
    if (journal->is_kept && journal->count < TOUCHES_MAX &&
        ARRAY_RESERVE(journal->touches, journal->capacity, journal->count + 1))
        journal->touches[journal->count] = (struct touch){ number, generation };
    else
        journal_give_up(journal);
    if (!journal->count)
        journal->since_ms = clock_now_ms();
    if (!journal->count++ || generation < journal->oldest_generation)
        journal->oldest_generation = generation;
}

bool journal_take(struct journal *journal, int64_t generation, struct numbers *numbers)
{
    size_t count = journal->count;
    if (!journal->is_kept)
        return true;
    if (!ARRAY_RESERVE(numbers->items, numbers->capacity, numbers->count + count))
        return false;
    journal->count = journal->bytes = 0;
    for (size_t i = 0; i < count; i++) {
        struct touch touch = journal->touches[i];
        if (touch.generation <= generation)
            numbers->items[numbers->count++] = touch.number;
        else
            journal_add(journal, touch.number, touch.generation);
    }
    if (!journal->count)
        free_touches(journal);
    return true;
}
