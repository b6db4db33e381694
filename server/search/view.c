/*
 * view.c - the notes that one search is about, see view.h
 *
 * Testing a note's facets costs a few nanoseconds, and a row of one of the store's indexes a few hundred. So the
 * store is asked only as long as it seems that very few notes pass.
 */
#include "server/search/view.h"

#include <sys/param.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "server/index/segment/facets.h"
#include "server/index/segment/processor.h"
#include "server/index/snapshot.h"
#include "server/index/text/tags.h"
#include "server/store/rows.h"
#include "server/store/select.h"

#define NOTES_PER_ROW 512 /* one row of the store's indexes is read for so many notes */
#define PLACES_PER_SLOT 4 /* so many are tested in the index of places in the time of one slot's bounds */

/* ---- Filtering ---- */

struct sieve {
    struct reader *reader;
    const struct filter *filter;
    const struct selection *few; /* no other notes pass; or NULL */
    bool may_defer;
    const struct filter *whole; /* of which `filter` is a part, if the unknown notes are to be counted; or NULL */
};

/* Whether so few notes pass the period that the store has named them. It would have to read notes for their zones,
 * which the facets have at hand. */
static bool select_few(const struct snapshot *snapshot, struct reader *reader, const struct filter *filter,
                       struct selection *few)
{
    size_t budget = reader && filter->period ? snapshot_notes(snapshot) / NOTES_PER_ROW : 0;
    if (!budget)
        return false;

    double likely = 0;
    int offset_minutes = 0;
    array_each(snapshot->parts, snapshot->count, part) {
        const struct segment *segment = part_segment(part);
        likely += facet_test_of(segment, &(struct filter){ .period = filter->period }).share * (double)part_notes(part);
        offset_minutes = MAX(offset_minutes, segment->summary.offset_minutes);
    }
    struct period outer = period_bounds(filter->period, offset_minutes).outer;
    return likely <= 3.0 * (double)budget &&
           select_within(&reader->database, &(struct filter){ filter->space, .period = &outer }, budget, few);
}

static void mark_selected(const struct segment *segment, const struct selection *selection, uint64_t *slots)
{
    for (size_t i = 0; i < selection->count; i++) {
        uint32_t slot = segment_find(segment, selection->numbers[i]);
        if (slot != NO_SLOT)
            bits_add(slots, slot);
    }
}

/* Clears the marks, too. */
static void keep_marked(uint64_t *slots, uint64_t *marks, size_t words)
{
    for (size_t word = 0; word < words; word++) {
        slots[word] &= marks[word];
        marks[word] = 0;
    }
}

/* For a note whose bounds meet the box. A failure is recorded in the reader's database. */
static bool is_in_box(struct reader *reader, const struct segment *segment, const struct box *box, uint32_t slot)
{
    if (facets_is_within(segment, box, slot))
        return true;
    AUTO_ARENA struct arena arena = { 0 };
    struct note note;
    return rows_read_indexed_note(&reader->database, segment_number(segment, slot), false, &arena, &note) &&
           note.place && place_meets(note.place, box);
}

bool view_admits(const struct view_part *part, struct reader *reader, uint32_t slot)
{
    const struct facet_test *test = part->deferred;
    return !test || (facet_test_passes(test, slot) &&
                     (!test->filter->box || is_in_box(reader, part->segment, test->filter->box, slot)));
}

ALSO_WITH_AVX2 static int keep_in_box(struct reader *reader, const struct box *box, const struct segment *segment,
                                      uint64_t *slots, struct problem *problem)
{
    uint32_t count = segment->summary.count;
    size_t words = bits_words(count);
    AUTO_FREE uint64_t *within = calloc(2 * words, sizeof *within);
    if (!within)
        return problem_no_memory(problem);
    uint64_t *doubtful = within + words;
    if (!places_mark(segment, box, PLACES_PER_SLOT * bits_count(slots, count), within, doubtful)) {
        bits_copy(doubtful, slots, count);
        facets_keep(segment, &(struct filter){ .box = box }, doubtful);
    }

    FOR_EACH_SLOT(slot, doubtful, count)
        if (bits_has(slots, slot) && is_in_box(reader, segment, box, slot))
            bits_add(within, slot);
    keep_marked(slots, within, words);
    return database_problem(&reader->database, problem);
}

/* Keeps the slots for which the filter is not false. Of these, it adds the ones for which it is unknown to `unknown`,
 * and maybe others that it does not keep. */
static int keep_possible(const struct sieve *sieve, const struct segment *segment, uint64_t *slots, uint64_t *unknown,
                         struct problem *problem);

static int mark_by_filters(struct reader *reader, const struct clause *clause, const struct segment *segment,
                           const uint64_t *slots, struct tag_marks marks, struct problem *problem)
{
    size_t words = bits_words(segment->summary.count);
    AUTO_FREE uint64_t *possible = reallocarray(NULL, 2 * words, sizeof *possible);
    if (!possible)
        return problem_no_memory(problem);

    uint64_t *unknown = possible + words;
    array_each(clause->filters, clause->filter_count, filter) {
        for (size_t word = 0; word < words; word++) {
            possible[word] = slots[word] & ~marks.of_true[word];
            unknown[word] = 0;
        }
        if (keep_possible(&(struct sieve){ .reader = reader, .filter = filter }, segment, possible, unknown, problem))
            return problem->status;
        for (size_t word = 0; word < words; word++) {
            marks.of_true[word] |= possible[word] & ~unknown[word];
            marks.of_unknown[word] |= possible[word] & unknown[word];
        }
    }
    return 0;
}

static int keep_by_clause(struct reader *reader, const struct clause *clause, const struct segment *segment,
                          uint64_t *slots, uint64_t *unknown, struct problem *problem)
{
    size_t words = bits_words(segment->summary.count);
    AUTO_FREE uint64_t *bits = calloc(2 * words, sizeof *bits);
    if (!bits)
        return problem_no_memory(problem);

    const struct tag_marks marks = { bits, bits + words };
    if (clause->filter_count && mark_by_filters(reader, clause, segment, slots, marks, problem))
        return problem->status;
    for (size_t i = 0; i < clause->tag_count; i++)
        if (!tags_mark_equal(segment, &clause->tags[i], marks))
            return problem_no_memory(problem);
    if (clause->range && !tags_mark_range(segment, clause->range, marks))
        return problem_no_memory(problem);

    for (size_t word = 0; word < words; word++) {
        slots[word] &= clause->is_negated ? ~marks.of_true[word] : marks.of_true[word] | marks.of_unknown[word];
        unknown[word] |= marks.of_unknown[word] & ~marks.of_true[word];
    }
    return 0;
}

static int keep_possible(const struct sieve *sieve, const struct segment *segment, uint64_t *slots, uint64_t *unknown,
                         struct problem *problem)
{
    const struct filter *filter = sieve->filter;
    if (sieve->few) {
        size_t words = bits_words(segment->summary.count);
        AUTO_FREE uint64_t *marks = calloc(words, sizeof *marks);
        if (!marks)
            return problem_no_memory(problem);
        mark_selected(segment, sieve->few, marks);
        keep_marked(slots, marks, words);
    }
    for (size_t i = 0; i < filter->tag_count; i++)
        if (keep_by_clause(sieve->reader, &(struct clause){ .tags = &filter->tags[i], .tag_count = 1 }, segment, slots,
                           unknown, problem))
            return problem->status;
    struct filter times = *filter;
    const struct box *box = STEAL(times.box);
    facets_keep(segment, &times, slots);
    if (box && keep_in_box(sieve->reader, box, segment, slots, problem))
        return problem->status;
    for (size_t i = 0; i < filter->clause_count; i++)
        if (keep_by_clause(sieve->reader, &filter->clauses[i], segment, slots, unknown, problem))
            return problem->status;
    return 0;
}

/* What was deferred applies to them too. One note is read, as the example. */
static int count_unknowns(const struct sieve *sieve, const struct segment *segment, uint64_t *slots,
                          struct problem *problem)
{
    const struct filter *whole = sieve->whole, facets = { .box = whole->box, .period = whole->period };
    if (whole != sieve->filter &&
        keep_possible(&(struct sieve){ sieve->reader, .filter = &facets }, segment, slots, NULL, problem))
        return problem->status;

    uint32_t count = segment->summary.count, first = bits_next(slots, 0, count);
    AUTO_ARENA struct arena arena = { 0 };
    struct note note;
    if (first < count && !whole->unknowns->count &&
        rows_read_indexed_note(&sieve->reader->database, segment_number(segment, first), false, &arena, &note))
        filter_explain(whole, &note, &whole->unknowns->reason);
    whole->unknowns->count += bits_count(slots, count);
    return database_problem(&sieve->reader->database, problem);
}

static int keep_passing(const struct sieve *sieve, const struct segment *segment, uint64_t *slots,
                        struct problem *problem)
{
    if (!sieve->filter->tag_count && !sieve->filter->clause_count)
        return keep_possible(sieve, segment, slots, NULL, problem);

    size_t words = bits_words(segment->summary.count);
    AUTO_FREE uint64_t *unknown = calloc(words, sizeof *unknown);
    if (!unknown)
        return problem_no_memory(problem);
    if (keep_possible(sieve, segment, slots, unknown, problem))
        return problem->status;

    uint64_t any = 0;
    for (size_t word = 0; word < words; word++) {
        any |= unknown[word] &= slots[word];
        slots[word] &= ~unknown[word];
    }
    return any && sieve->whole ? count_unknowns(sieve, segment, unknown, problem) : 0;
}

ALSO_WITH_AVX2 static uint32_t rank_slots(const uint64_t *slots, size_t count, uint32_t *ranks)
{
    return bits_rank(slots, count, ranks);
}

static int sift(const struct sieve *sieve, struct view_part *part, struct arena *arena, struct problem *problem)
{
    const struct segment *segment = part->segment;
    size_t count = segment->summary.count, words = bits_words(count);
    uint64_t *slots = arena_take(arena, words, sizeof *slots);
    uint32_t *ranks = arena_take(arena, words, sizeof *ranks);
    if (!slots || !ranks)
        return problem_no_memory(problem);
    bits_copy(slots, part->passing, count);
    if (keep_passing(sieve, segment, slots, problem))
        return problem->status;
    uint32_t passing = rank_slots(slots, count, ranks);
    if (passing < part->count)
        *part = (struct view_part){ segment, slots, ranks, part->first, passing, NULL };
    return 0;
}

/* Defers the box and the period, if enough notes seem to pass them and the other conditions. */
static int sift_or_defer(const struct sieve *sieve, struct view_part *part, struct arena *arena,
                         struct problem *problem)
{
    const struct segment *segment = part->segment;
    bool may_defer = sieve->may_defer && !sieve->few && segment->sections[SECTION_CLUSTERS].length;
    const struct facet_test test = may_defer ? facet_test_of(segment, sieve->filter) : (struct facet_test){ 0 };
    if (test.share < PROBED_SHARE_MIN)
        return sift(sieve, part, arena, problem);
    struct filter others = *sieve->filter;
    const struct filter facets = { .box = STEAL(others.box), .period = STEAL(others.period) };
    if (filter_conditions(&others) &&
        sift(&(struct sieve){ sieve->reader, .filter = &others, .whole = sieve->whole }, part, arena, problem))
        return problem->status;
    if (test.share * (double)part->count < PROBED_SHARE_MIN * segment->summary.count)
        return sift(&(struct sieve){ sieve->reader, .filter = &facets }, part, arena, problem);
    part->deferred = (const void *)arena_copy(arena, &test, sizeof test);
    return part->deferred ? 0 : problem_no_memory(problem);
}

/* ---- Putting it together ---- */

/* False if memory runs out. */
static bool add_layer(struct view *view, const struct view_part *part, const struct layer *layer)
{
    struct view_layer added = { part, layer->segment, part->passing, part->count };
    if (layer->current && !part->passing) {
        added.passing = layer->current->bits;
        added.count = layer->current->count;
    } else if (layer->current) {
        size_t count = part->segment->summary.count;
        uint64_t *both = arena_take(&view->arena, bits_words(count), sizeof *both);
        if (!both)
            return false;
        for (size_t word = 0; word < bits_words(count); word++)
            both[word] = part->passing[word] & layer->current->bits[word];
        added.passing = both;
        added.count = bits_count(both, count);
    }
    if (added.count)
        view->layers[view->layer_count++] = added;
    return true;
}

static int add_part(struct view *view, const struct part *part, const struct sieve *sieve, struct problem *problem)
{
    struct view_part *added = &view->parts[view->part_count];
    *added = (struct view_part){ part_segment(part), subset_bits(part->live), part->live ? part->live->ranks : NULL,
                                 view->count,        part_notes(part),        NULL };
    if (sieve && sift_or_defer(sieve, added, &view->arena, problem))
        return problem->status;
    if (!added->count)
        return 0;
    view->part_count++;
    view->count += added->count;
    for (size_t i = 0; i < part->layer_count; i++)
        if (!add_layer(view, added, &part->layers[i]))
            return problem_no_memory(problem);
    return 0;
}

int view_init(struct view *view, struct snapshot *snapshot, struct reader *reader, const struct filter *filter,
              bool may_defer, struct problem *problem)
{
    bool is_filtered = filter_conditions(filter);
    *view = (struct view){ .snapshot = snapshot, .memo = is_filtered ? NULL : &snapshot->memo };
    view->parts = arena_take(&view->arena, snapshot->count, sizeof *view->parts);
    view->layers = arena_take(&view->arena, snapshot->count * LAYERS_MAX, sizeof *view->layers);
    if (!view->parts || !view->layers)
        return problem_no_memory(problem);
    AUTO_SELECTION struct selection few = { 0 };
    const struct sieve sieve = { reader, filter, select_few(snapshot, reader, filter, &few) ? &few : NULL, may_defer,
                                 .whole = filter->unknowns ? filter : NULL };
    if (filter->unknowns)
        filter->unknowns->count = 0;
    int status = reader ? database_problem(&reader->database, problem) : 0;
    for (size_t i = 0; !status && i < snapshot->count; i++)
        status = add_part(view, &snapshot->parts[i], is_filtered ? &sieve : NULL, problem);
    return status;
}

void view_clear(struct view *view)
{
    arena_clear(&view->arena);
}

double view_mean_terms(const struct view *view)
{
    uint64_t terms = 0;
    const struct part *whole = view->snapshot->parts;
    for (const struct view_part *part = view->parts; part < view->parts + view->part_count; part++) {
        while (part_segment(whole) != part->segment)
            whole++;
        terms += part->count == part_notes(whole) ? whole->terms : segment_terms(part->segment, part->passing);
    }
    return terms ? (double)terms / view->count : 1;
}

/* ---- Moving about ---- */

/* The slot before which so many pass. */
static uint32_t select_slot(const struct view_part *part, uint32_t rank)
{
    if (!part->passing)
        return rank;
    size_t word = 0;
    for (size_t left = bits_words(part->segment->summary.count); left > 1; left -= left / 2)
        word += part->ranks[word + left / 2] <= rank ? left / 2 : 0;
    uint64_t bits = part->passing[word];
    uint32_t slot = (uint32_t)word * 64;
    rank -= part->ranks[word];
    for (uint32_t width = 32; width >= 8 && rank >= 4; width /= 2) {
        uint32_t lower = (uint32_t)count_bits(bits & (((uint64_t)1 << width) - 1)), skips = lower <= rank;
        rank -= skips * lower;
        slot += skips * width;
        bits >>= skips * width;
    }
    while (rank--)
        bits &= bits - 1;
    return slot + (uint32_t)__builtin_ctzll(bits);
}

struct spot view_spot(const struct view *view, size_t position)
{
    const struct view_part *part = view->parts;
    for (size_t left = view->part_count; left > 1; left -= left / 2)
        part += part[left / 2].first <= position ? left / 2 : 0;
    return (struct spot){ part, select_slot(part, (uint32_t)position - part->first) };
}

static bool jump(const struct view *view, struct spot *spot, int64_t distance)
{
    int64_t position = view_position(spot->part, spot->slot) + distance;
    if (position < 0 || position >= view->count)
        return false;
    *spot = view_spot(view, (size_t)position);
    return true;
}

bool view_next(const struct view *view, struct spot *spot)
{
    const struct view_part *part = spot->part;
    uint64_t behind =
        part->passing ? part->passing[spot->slot / 64] >> spot->slot % 64 >> 1 : spot->slot + 1 < part->count;
    if (!behind)
        return jump(view, spot, 1);
    spot->slot += 1 + (uint32_t)__builtin_ctzll(behind);
    return true;
}

bool view_previous(const struct view *view, struct spot *spot)
{
    const struct view_part *part = spot->part;
    uint64_t before = (part->passing ? part->passing[spot->slot / 64] : UINT64_MAX) << (63 - spot->slot % 64) << 1;
    if (!before)
        return jump(view, spot, -1);
    spot->slot -= 1 + (uint32_t)__builtin_clzll(before);
    return true;
}
