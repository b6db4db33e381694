/*
 * facets.c - the tags, times and places of one space's notes, see facets.h
 *
 * Whether a note passes can't be predicted, so the loops that keep slots do without a branch on it.
 */
#include "server/search/facets.h"

#include <math.h>

#include "server/index/array.h"

/* They hold the whole place, and do not cross 180°. */
struct bounds {
    float west, south, east, north;
};

/* Each begins behind its end. */
static const struct period no_period = { .begins_us = INT64_MAX, .ends_us = INT64_MIN };
static const struct bounds no_bounds = { INFINITY, INFINITY, -INFINITY, -INFINITY };

void facets_clear(struct facets *facets)
{
    postings_clear(&facets->tags);
    free(facets->periods);
    free(facets->zones);
    free(facets->writings);
    free(facets->bounds);
    *facets = (struct facets){ 0 };
}

static float round_down(double value)
{
    return (float)value > value ? nextafterf((float)value, -INFINITY) : (float)value;
}

static struct bounds bounds_around(const struct box *box)
{
    return (struct bounds){ round_down(box->west), round_down(box->south), -round_down(-box->east),
                            -round_down(-box->north) };
}

static struct bounds bounds_of(const char *place)
{
    struct box parts[2];
    size_t count = place ? place_bounds(place, parts) : 0;
    if (!count)
        return no_bounds;
    const struct box *a = &parts[0], *b = &parts[count - 1];
    return bounds_around(&(struct box){ fmin(a->west, b->west), fmin(a->south, b->south), fmax(a->east, b->east),
                                        fmax(a->north, b->north) });
}

/* The name, a NUL and the value; without bytes if memory runs out. */
static struct key key_of(const struct tag *tag, struct buffer *buffer)
{
    buffer_add_bytes(buffer, tag->name, strlen(tag->name) + 1);
    buffer_add(buffer, tag->value);
    return (struct key){ buffer->failed ? NULL : buffer->data, buffer->length };
}

static void admit_zone(struct facets *facets, struct zone zone)
{
    if (abs(zone.offset_minutes) > facets->offset_minutes)
        facets->offset_minutes = abs(zone.offset_minutes);
}

bool facets_add(struct facets *facets, const struct note *note)
{
    size_t slot = facets->count++;
    if (!ARRAY_RESERVE(facets->periods, facets->periods_capacity, facets->count) ||
        !ARRAY_RESERVE(facets->zones, facets->zones_capacity, facets->count) ||
        !ARRAY_RESERVE(facets->writings, facets->writings_capacity, facets->count) ||
        !ARRAY_RESERVE(facets->bounds, facets->bounds_capacity, facets->count))
        return false;
    const struct period *period = note->time ? &note->period : &no_period;
    facets->periods[slot] = (struct interval){ period->begins_us, period->ends_us };
    facets->zones[slot] = period->zones;
    admit_zone(facets, period->zones.begin);
    admit_zone(facets, period->zones.end);
    facets->writings[slot] = (struct interval){ note->created_us, note->updated_us };
    facets->bounds[slot] = bounds_of(note->place);
    for (size_t i = 0; i < note->tag_count; i++) {
        AUTO_BUFFER struct buffer buffer = { 0 };
        struct key key = key_of(&note->tags[i], &buffer);
        if (!key.bytes || !postings_add(&facets->tags, key, (uint32_t)slot))
            return false;
    }
    return true;
}

bool facets_renumber(struct facets *facets, const uint32_t *new_slots)
{
    size_t kept = 0;
    for (size_t slot = 0; slot < facets->count; slot++) {
        if (new_slots[slot] == NO_SLOT)
            continue;
        facets->periods[kept] = facets->periods[slot];
        facets->zones[kept] = facets->zones[slot];
        facets->writings[kept] = facets->writings[slot];
        facets->bounds[kept++] = facets->bounds[slot];
    }
    facets->count = kept;
    return postings_renumber(&facets->tags, new_slots);
}

bool facets_keep_tag(const struct facets *facets, const struct tag *tag, struct slots *slots)
{
    AUTO_BUFFER struct buffer buffer = { 0 };
    struct key key = key_of(tag, &buffer);
    if (!key.bytes)
        return false;
    uint32_t term = dictionary_find(&facets->tags.terms, key);
    struct posting_cursor cursor = term == NO_KEY ? (struct posting_cursor){ 0 } : postings_of(&facets->tags, term);
    bool has_all = slots->count == facets->count;
    size_t kept = 0;
    for (size_t at = 0; at < slots->count && posting_next(&cursor);) {
        if (has_all)
            at = cursor.slot;
        while (at < slots->count && slots->items[at] < cursor.slot)
            at++;
        if (at < slots->count && slots->items[at] == cursor.slot)
            slots->items[kept++] = slots->items[at++];
    }
    slots->count = kept;
    return true;
}

static void keep_overlapping(const struct facets *facets, const struct period *period, struct slots *slots)
{
    /* Even a period with two open ends must not meet no_period. */
    int64_t begins_us = period->begins_us + (period->begins_us == INT64_MIN), ends_us = period->ends_us;
    size_t kept = 0;
    for (size_t at = 0; at < slots->count; at++) {
        uint32_t slot = slots->items[at];
        slots->items[kept] = slot;
        kept += (facets->periods[slot].begins_us <= ends_us) & (facets->periods[slot].ends_us >= begins_us);
    }
    slots->count = kept;
}

void facets_keep_period(const struct facets *facets, const struct period *period, struct slots *slots)
{
    struct period_bounds bounds = period_bounds(period, facets->offset_minutes);
    keep_overlapping(facets, &bounds.outer, slots);
    if (bounds.outer.begins_us == bounds.inner.begins_us && bounds.outer.ends_us == bounds.inner.ends_us)
        return;
    size_t kept = 0;
    for (size_t at = 0; at < slots->count; at++) {
        struct period own = facets_period(facets, slots->items[at]);
        slots->items[kept] = slots->items[at];
        kept += period_overlaps(&bounds.inner, own.begins_us, own.ends_us) || period_meets(&own, period);
    }
    slots->count = kept;
}

void facets_keep_written(const struct facets *facets, const struct filter *filter, struct slots *slots)
{
    size_t kept = 0;
    for (size_t at = 0; at < slots->count; at++) {
        const struct interval *writings = &facets->writings[slots->items[at]];
        slots->items[kept] = slots->items[at];
        kept += (!filter->created || period_has_writing(filter->created, writings->begins_us)) &
                (!filter->updated || period_has_writing(filter->updated, writings->ends_us));
    }
    slots->count = kept;
}

static bool bounds_meet(const struct bounds *a, const struct bounds *b)
{
    return (a->east >= b->west) & (a->west <= b->east) & (a->north >= b->south) & (a->south <= b->north);
}

void facets_keep_near(const struct facets *facets, const struct box *box, struct slots *slots)
{
    struct box parts[2];
    bool has_two_parts = box_split(box, parts) == 2;
    struct bounds first = bounds_around(&parts[0]), second = has_two_parts ? bounds_around(&parts[1]) : no_bounds;
    size_t kept = 0;
    for (size_t at = 0; at < slots->count; at++) {
        uint32_t slot = slots->items[at];
        const struct bounds *bounds = &facets->bounds[slot];
        slots->items[kept] = slot;
        kept += (has_two_parts && bounds_meet(bounds, &second)) || bounds_meet(bounds, &first);
    }
    slots->count = kept;
}

bool facets_is_within(const struct facets *facets, const struct box *box, uint32_t slot)
{
    const struct bounds *bounds = &facets->bounds[slot];
    bool is_east = bounds->west >= box->west, is_west = bounds->east <= box->east;
    bool crosses_180 = box->west > box->east;
    return (crosses_180 ? is_east || is_west : is_east && is_west) && bounds->south >= box->south &&
           bounds->north <= box->north;
}
