/* facets.h - the columns that filters ask about: the times and places of a segment's notes */
#ifndef SERVER_INDEX_FACETS_H
#define SERVER_INDEX_FACETS_H

#include <sys/param.h>

#include "server/index/segment/sink.h"
#include "server/notes/filter.h"

struct interval {
    int64_t begins_us, ends_us;
};

/* Of a period's begin and end. Unlike struct zones it has no padding, and no invalid values. */
struct stored_zones {
    int16_t offset_minutes[2];
    uint8_t is_day[2];
};

/* They hold the whole place, and do not cross 180°. */
struct bounds {
    float west, south, east, north;
};

static inline struct bounds bounds_unite(struct bounds a, struct bounds b)
{
    return (struct bounds){ MIN(a.west, b.west), MIN(a.south, b.south), MAX(a.east, b.east), MAX(a.north, b.north) };
}

static inline bool bounds_meet(const struct bounds *a, const struct bounds *b)
{
    return (a->east >= b->west) & (a->west <= b->east) & (a->north >= b->south) & (a->south <= b->north);
}

static inline bool bounds_are_within(const struct bounds *bounds, const struct box *box)
{
    bool is_east = bounds->west >= box->west, is_west = bounds->east <= box->east;
    bool crosses_180 = box->west > box->east;
    return (crosses_180 ? is_east | is_west : is_east & is_west) & (bounds->south >= box->south) &
           (bounds->north <= box->north);
}

/* The second is empty unless the box crosses 180°; both are for NULL. */
void bounds_of_box(const struct box *box, struct bounds parts[2]);

/* One note's item of each column. A period or bounds that it lacks begin behind their end. */
struct facets {
    struct interval period;
    struct stored_zones zones;
    struct interval writings; /* from the first to the last; 0: unknown */
    struct bounds bounds;
};

struct facets facets_of(const struct note *note);

/* When the note was last written; 0 if that is unknown. */
static inline int64_t facets_written_us(const struct segment *segment, uint32_t slot)
{
    const struct interval *writings = SECTION_ITEMS(&segment->sections[SECTION_WRITINGS], struct interval, slot, 1);
    return writings ? writings->ends_us : 0;
}

/* How new the note is: by the begin of its time, by the end if the begin is open, or else by its last writing. */
static inline int64_t facets_time_us(const struct segment *segment, uint32_t slot)
{
    const struct interval *period = SECTION_ITEMS(&segment->sections[SECTION_PERIODS], struct interval, slot, 1);
    if (!period || period->begins_us > period->ends_us)
        return facets_written_us(segment, slot);
    return period->begins_us == INT64_MIN ? period->ends_us : period->begins_us;
}

/* The least and greatest values of each run of slots, by which a filter takes or leaves it as a whole. */
void facets_write_extents(const struct source *sources, size_t count, struct sink *sink);
size_t facets_extents_bytes(uint32_t slots);

/* Keeps those of these slots that pass the filter's times, and that may pass its box: only a place's bounds are here.
 */
void facets_keep(const struct segment *segment, const struct filter *filter, uint64_t *slots);

/* A filter's period and box, in the form in which they are compared with a segment's columns. */
struct facet_test {
    const struct segment *segment;
    const struct filter *filter;
    struct period_bounds times;
    struct bounds parts[2]; /* of the box */
    float share; /* of the segment's notes that pass, by a sample; 0 without these conditions, and in a small one */
};

struct facet_test facet_test_of(const struct segment *segment, const struct filter *filter);
/* As facets_keep, for one slot and only these two conditions. */
bool facet_test_passes(const struct facet_test *test, uint32_t slot);
void facet_test_prefetch(const struct facet_test *test, uint32_t slot);

/* Whether the bounds alone show that the place meets the box. */
bool facets_is_within(const struct segment *segment, const struct box *box, uint32_t slot);

/* ---- places.c: an index of a large segment's places ---- */

/* Follows the extents in their section. The new segment has so many slots. */
void places_write(const struct source *sources, size_t count, uint32_t slots, struct sink *sink);

/* Marks the slots whose bounds lie within the box, and those whose bounds only meet it. False, without marks, if the
 * segment has no such index, or more than so many places would have to be tested. */
bool places_mark(const struct segment *segment, const struct box *box, size_t tests_max, uint64_t *within,
                 uint64_t *doubtful);

#endif
