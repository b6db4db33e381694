/* tally.c - counts answers, see tally.h */
#include "common/service/http/tally.h"

#include <string.h>

#include "common/base/cleanup.h"

const int64_t tally_limits_us[TALLY_BUCKETS - 1] = {
    250, 1000, 2500, 5000, 10000, 25000, 100000, 250000, 1000000, 5000000, 30000000,
};

/* NULL if the tally is full. */
static struct tally_row *ensure_row(struct tally *tally, const struct route *route, int status)
{
    struct tally_row *end = tally->rows + tally->count, *place = end;
    for (struct tally_row *row = tally->rows; row < end; row++) {
        if (row->route != route)
            continue;
        if (row->status == status)
            return row;
        place = row + 1;
    }
    if (tally->count == TALLY_ROWS_MAX)
        return NULL;
    memmove(place + 1, place, (size_t)(end - place) * sizeof *place);
    *place = (struct tally_row){ .route = route, .status = status };
    tally->count++;
    return place;
}

void tally_add(struct tally *tally, const struct route *route, int status, int64_t time_us)
{
    size_t bucket = 0;
    while (bucket < TALLY_BUCKETS - 1 && time_us > tally_limits_us[bucket])
        bucket++;
    LOCK_SCOPE(&tally->lock);
    struct tally_row *row = ensure_row(tally, route, status);
    if (row) {
        row->buckets[bucket]++;
        row->total_us += (uint64_t)time_us;
    }
}

const struct tally_row *tally_read(struct tally *tally, struct arena *arena, size_t *count)
{
    LOCK_SCOPE(&tally->lock);
    *count = tally->count;
    struct tally_row *rows = arena_take(arena, *count, sizeof *rows);
    if (rows)
        memcpy(rows, tally->rows, *count * sizeof *rows);
    return rows;
}
