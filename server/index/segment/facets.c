/*
 * facets.c - the times and places of a segment's notes, see facets.h
 *
 * Whether a note passes can't be predicted, so the loops that keep slots do without a branch on it.
 */
#include "server/index/segment/facets.h"

#include <math.h>
#include <string.h>
#include <sys/param.h>

#include "server/index/segment/bits.h"

#define EXTENT_SLOTS 256u /* a multiple of 64 */
#define SAMPLES_MAX 128
#define NOTES_PER_SAMPLE 32

struct extent {
    struct interval begins, ends, created, updated;
    struct bounds bounds;
};

static const struct interval no_interval = { INT64_MAX, INT64_MIN };
static const struct bounds no_bounds = { INFINITY, INFINITY, -INFINITY, -INFINITY };

static float round_down(double value)
{
    return (float)value > value ? nextafterf((float)value, -INFINITY) : (float)value;
}

static struct bounds bounds_around(const struct box *box)
{
    return (struct bounds){ round_down(box->west), round_down(box->south), -round_down(-box->east),
                            -round_down(-box->north) };
}

void bounds_of_box(const struct box *box, struct bounds parts[2])
{
    struct box boxes[2];
    size_t count = box ? box_split(box, boxes) : 0;
    for (size_t i = 0; i < 2; i++)
        parts[i] = i < count ? bounds_around(&boxes[i]) : no_bounds;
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

struct facets facets_of(const struct note *note)
{
    struct zones zones = note->time ? note->period.zones : (struct zones){ 0 };
    return (struct facets){
        .period = note->time ? (struct interval){ note->period.begins_us, note->period.ends_us } : no_interval,
        .zones = { { zones.begin.offset_minutes, zones.end.offset_minutes }, { zones.begin.is_day, zones.end.is_day } },
        .writings = { note->created_us, note->updated_us },
        .bounds = bounds_of(note->place),
    };
}

/* ---- Extents ---- */

static void widen(struct interval *interval, int64_t instant_us)
{
    *interval = (struct interval){ MIN(interval->begins_us, instant_us), MAX(interval->ends_us, instant_us) };
}

static void extend(struct extent *extent, const struct segment *segment, uint32_t slot)
{
    const struct interval *period = SECTION_ITEMS(&segment->sections[SECTION_PERIODS], struct interval, slot, 1);
    const struct interval *writings = SECTION_ITEMS(&segment->sections[SECTION_WRITINGS], struct interval, slot, 1);
    const struct bounds *own = SECTION_ITEMS(&segment->sections[SECTION_BOUNDS], struct bounds, slot, 1);
    if (!period || !writings || !own)
        return;
    widen(&extent->begins, period->begins_us);
    widen(&extent->ends, period->ends_us);
    widen(&extent->created, writings->begins_us);
    widen(&extent->updated, writings->ends_us);
    extent->bounds = bounds_unite(extent->bounds, *own);
}

size_t facets_extents_bytes(uint32_t slots)
{
    return (slots / EXTENT_SLOTS + 1) * sizeof(struct extent);
}

void facets_write_extents(const struct source *sources, size_t count, struct sink *sink)
{
    const struct extent empty = { no_interval, no_interval, no_interval, no_interval, no_bounds };
    struct extent extent = empty;
    for (const struct source *source = sources; source < sources + count; source++) {
        for (uint32_t slot = 0; slot < source->segment->summary.count; slot++) {
            if (source->new_slots[slot] == NO_SLOT)
                continue;
            extend(&extent, source->segment, slot);
            if ((source->new_slots[slot] + 1) % EXTENT_SLOTS == 0) {
                sink_write(sink, &extent, sizeof extent);
                extent = empty;
            }
        }
    }
    sink_write(sink, &extent, sizeof extent);
}

/* ---- Filtering ---- */

/* The slots of one extent. */
struct run {
    const struct segment *segment;
    const struct extent *extent;
    uint32_t first, count;
    uint64_t *slots; /* that still pass, counted from `first` */
};

#define RUN_ITEMS(run, kind, type) SECTION_ITEMS(&(run)->segment->sections[kind], type, (run)->first, (run)->count)

/* Keeps each slot `i` of the run for which the condition holds. */
#define KEEP_IF(run, i, condition)                                         \
    for (size_t word = 0; word < bits_words((run)->count); word++) {       \
        uint64_t kept = 0;                                                 \
        for (uint64_t rest = (run)->slots[word]; rest; rest &= rest - 1) { \
            size_t i = word * 64 + (size_t)__builtin_ctzll(rest);          \
            kept |= rest & -rest & -(uint64_t)(condition);                 \
        }                                                                  \
        (run)->slots[word] = kept;                                         \
    }

static void keep_none(const struct run *run)
{
    memset(run->slots, 0, bits_words(run->count) * sizeof *run->slots);
}

/* Even a period with two open ends must not meet no_interval. */
static bool overlaps(const struct period *period, int64_t begins_us, int64_t ends_us)
{
    return (begins_us <= period->ends_us) & (ends_us >= MAX(period->begins_us, INT64_MIN + 1));
}

static bool meets_in_its_zones(const struct period *period, struct interval own, struct stored_zones stored)
{
    struct zones zones = { { stored.offset_minutes[0], stored.is_day[0] },
                           { stored.offset_minutes[1], stored.is_day[1] } };
    return period_meets(&(struct period){ own.begins_us, own.ends_us, zones }, period);
}

static void keep_period(const struct run *run, const struct period *period, const struct period_bounds *bounds)
{
    const struct period outer = bounds->outer, inner = bounds->inner;
    const struct extent *extent = run->extent;
    if (overlaps(&inner, extent->begins.ends_us, extent->ends.begins_us))
        return;
    const struct interval *own;
    if (!overlaps(&outer, extent->begins.begins_us, extent->ends.ends_us) ||
        !(own = RUN_ITEMS(run, SECTION_PERIODS, struct interval))) {
        keep_none(run);
        return;
    }
    KEEP_IF(run, i, overlaps(&outer, own[i].begins_us, own[i].ends_us));
    if (outer.begins_us == inner.begins_us && outer.ends_us == inner.ends_us)
        return;
    const struct stored_zones *zones = RUN_ITEMS(run, SECTION_ZONES, struct stored_zones);
    KEEP_IF(run, i,
            overlaps(&inner, own[i].begins_us, own[i].ends_us) ||
                (zones && meets_in_its_zones(period, own[i], zones[i])));
}

static void keep_written(const struct run *run, const struct period *period, bool is_last_writing)
{
    struct interval all = is_last_writing ? run->extent->updated : run->extent->created;
    if (all.begins_us > 0 && period_has_writing(period, all.begins_us) && period_has_writing(period, all.ends_us))
        return;
    const struct interval *own;
    if (!overlaps(period, all.begins_us, all.ends_us) || !(own = RUN_ITEMS(run, SECTION_WRITINGS, struct interval))) {
        keep_none(run);
        return;
    }
    KEEP_IF(run, i, period_has_writing(period, is_last_writing ? own[i].ends_us : own[i].begins_us));
}

static void keep_near(const struct run *run, const struct bounds parts[2], bool has_two_parts)
{
    const struct bounds *all = &run->extent->bounds, *own;
    if (!(bounds_meet(all, &parts[0]) || bounds_meet(all, &parts[1])) ||
        !(own = RUN_ITEMS(run, SECTION_BOUNDS, struct bounds))) {
        keep_none(run);
        return;
    }
    KEEP_IF(run, i, (has_two_parts && bounds_meet(&own[i], &parts[1])) | bounds_meet(&own[i], &parts[0]));
}

static struct facet_test unsampled_test(const struct segment *segment, const struct filter *filter)
{
    struct facet_test test = { segment, .filter = filter };
    if (filter->period)
        test.times = period_bounds(filter->period, segment->summary.offset_minutes);
    bounds_of_box(filter->box, test.parts);
    return test;
}

struct facet_test facet_test_of(const struct segment *segment, const struct filter *filter)
{
    struct facet_test test = unsampled_test(segment, filter);
    uint32_t count = segment->summary.count, samples = MIN(count / NOTES_PER_SAMPLE, SAMPLES_MAX);
    for (uint32_t i = 0; i < samples && (filter->box || filter->period); i++)
        test.share += facet_test_passes(&test, scattered(i, count)) / (float)samples;
    return test;
}

bool facet_test_passes(const struct facet_test *test, uint32_t slot)
{
    const struct section *sections = test->segment->sections;
    if (test->filter->box) {
        const struct bounds *own = SECTION_ITEMS(&sections[SECTION_BOUNDS], struct bounds, slot, 1) ?: &no_bounds;
        if (!bounds_meet(own, &test->parts[0]) && !bounds_meet(own, &test->parts[1]))
            return false;
    }
    if (!test->filter->period)
        return true;
    const struct interval *own = SECTION_ITEMS(&sections[SECTION_PERIODS], struct interval, slot, 1) ?: &no_interval;
    if (!overlaps(&test->times.outer, own->begins_us, own->ends_us))
        return false;
    const struct stored_zones *zones = SECTION_ITEMS(&sections[SECTION_ZONES], struct stored_zones, slot, 1);
    return overlaps(&test->times.inner, own->begins_us, own->ends_us) ||
           (zones && meets_in_its_zones(test->filter->period, *own, *zones));
}

void facet_test_prefetch(const struct facet_test *test, uint32_t slot)
{
    const struct section *sections = test->segment->sections;
    __builtin_prefetch(test->filter->box
                           ? SECTION_ITEMS(&sections[SECTION_BOUNDS], char, slot * sizeof(struct bounds), 1)
                           : SECTION_ITEMS(&sections[SECTION_PERIODS], char, slot * sizeof(struct interval), 1));
}

void facets_keep(const struct segment *segment, const struct filter *filter, uint64_t *slots)
{
    if (!filter->period && !filter->created && !filter->updated && !filter->box)
        return;
    const struct facet_test test = unsampled_test(segment, filter);
    uint32_t count = segment->summary.count;
    for (uint32_t first = 0; (first = bits_next(slots, first, count)) < count; first += EXTENT_SLOTS) {
        first -= first % EXTENT_SLOTS;
        struct run run = { segment, .first = first, MIN(EXTENT_SLOTS, count - first), slots + first / 64 };
        if (!(run.extent = SECTION_ITEMS(&segment->sections[SECTION_EXTENTS], struct extent, first / EXTENT_SLOTS, 1)))
            return;
        if (filter->created)
            keep_written(&run, filter->created, false);
        if (filter->updated)
            keep_written(&run, filter->updated, true);
        if (filter->period)
            keep_period(&run, filter->period, &test.times);
        if (filter->box)
            keep_near(&run, test.parts, test.parts[1].west <= test.parts[1].east);
    }
}

bool facets_is_within(const struct segment *segment, const struct box *box, uint32_t slot)
{
    const struct bounds *bounds = SECTION_ITEMS(&segment->sections[SECTION_BOUNDS], struct bounds, slot, 1);
    return bounds_are_within(bounds ?: &no_bounds, box);
}
