/* matches.c - turns the postings of a view's segments into matches, see matches.h */
#include "server/search/matches.h"

#include <math.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "server/search/text_kernels.h"

#define SEGMENT_FORMAT_OF_MARKS 3 /* see spelling.h */
#define FETCHED_AT_ONCE 32
#define DENSE_SLOTS_MIN 256 /* with fewer, any list is cheaper */

/* The postings of one word. */
struct lookup {
    const struct view *view;
    unsigned capitals; /* that fit */
    bool needs_capitals;
    uint16_t facts[SPELLINGS]; /* what each spelling adds to those of a match */
    size_t stem_count, own_stem_count;
    struct posting_list lists[]; /* for each stem, by part */
};

static_assert(LANGUAGES < 32, "a 32-bit mask must have one bit for each supported language");

/* A bit for each `enum capitals` with which a word is the one that is asked for. */
static unsigned fitting_capitals(const struct term *term)
{
    enum capitals typed = term->spelling.typed & SPELLING_CAPITALS;
    if (term->role == ROLE_STOP_NAME || (term->role == ROLE_SHORT_NAME && typed == CAPITALS_SEVERAL))
        return 1u << typed;
    return term->role == ROLE_SHORT_NAME ? ~(1u << CAPITALS_NONE) : ~0u;
}

static bool has_older_spellings(const struct view *view)
{
    for (size_t i = 0; i < view->part_count; i++)
        if (view->parts[i].segment->format < SEGMENT_FORMAT_OF_MARKS)
            return true;
    return false;
}

static void judge_spellings(struct lookup *lookup, const struct spelling *asked)
{
    uint8_t closeness[SPELLINGS];
    spelling_judge(asked, has_older_spellings(lookup->view), closeness);
    for (unsigned capitals = 0; capitals <= SPELLING_CAPITALS; capitals++) {
        uint16_t facts[MATCH_EXACT + 1];
        for (enum closeness step = MATCH_SIMILAR; step <= MATCH_EXACT; step++)
            facts[step] = (uint16_t)((likeness_of(step) | (lookup->capitals >> capitals & 1) * HAS_CAPITALS) * SHAPES);
        for (unsigned spelling = capitals; spelling < SPELLINGS; spelling += SPELLING_CAPITALS + 1)
            lookup->facts[spelling] = facts[closeness[spelling]];
    }
}

/* NULL if memory runs out. */
static struct lookup *look_up(const struct view *view, enum section_kind kind, const struct term *term, uint32_t stems)
{
    struct lookup *lookup = calloc(1, sizeof *lookup + term->stem_count * view->part_count * sizeof *lookup->lists);
    if (!lookup)
        return NULL;
    lookup->view = view;
    lookup->own_stem_count = term->own_stem_count;
    lookup->capitals = kind == SECTION_WORDS ? fitting_capitals(term) : ~0u;
    lookup->needs_capitals = term->role == ROLE_STOP_NAME;
    for (size_t stem = 0; stem < term->stem_count; stem++)
        for (size_t part = 0; stems >> stem & 1 && part < view->part_count; part++) {
            struct posting_list *list = &lookup->lists[stem * view->part_count + part];
            *list = postings_find(&view->parts[part].segment->sections[kind], term->stems[stem]);
            if (list->count)
                lookup->stem_count = stem + 1;
        }
    if (lookup->stem_count)
        judge_spellings(lookup, &term->spelling);
    return lookup;
}

static const struct posting_list *list_of(const struct lookup *lookup, size_t stem, const struct view_part *part)
{
    return &lookup->lists[stem * lookup->view->part_count + (size_t)(part - lookup->view->parts)];
}

/* The facts that a match by this stem can have. */
static uint32_t facts_of_stem(const struct lookup *lookup, size_t stem)
{
    enum closeness closest = stem < lookup->own_stem_count ? MATCH_FOLDED : MATCH_SIMILAR;
    return (likeness_of(stem ? closest : MATCH_EXACT) | HAS_CAPITALS) * SHAPES;
}

static inline uint32_t add_occurrence(uint32_t facts, const struct lookup *lookup, uint32_t possible, uint32_t posting)
{
    return (facts + ONE_OCCURRENCE) | (lookup->facts[posting / SHAPES % SPELLINGS] & possible) | posting % SHAPES;
}

/* ---- Lists ---- */

/* Writes at most one match for each posting and for each note of the part, and returns their end. Whether a note has
 * the word once more can't be predicted, so its match is written again, without a branch. */
static struct match *read_list(const struct lookup *lookup, size_t stem, struct view_part part,
                               const struct posting_list *list, struct match *end)
{
    uint32_t slot_count = part.segment->summary.count, facts = 0, possible = facts_of_stem(lookup, stem);
    int64_t last = -1;
    for (size_t i = 0; i < list->count; i++) {
        uint32_t posting = list->items[i], slot = posting_slot(posting);
        if (slot >= slot_count || slot < last) {
            section_condemn(&part.segment->sections[SECTION_WORDS]);
            break;
        }
        if (!view_passes(&part, slot))
            continue;
        uint32_t is_new = slot != last;
        facts = add_occurrence(facts & (is_new - 1), lookup, possible, posting);
        end += is_new;
        end[-1] = (struct match){ view_position(&part, slot), facts };
        last = slot;
    }
    return end;
}

static bool read_stem(struct matches *matches, const struct lookup *lookup, size_t stem)
{
    const struct view *view = lookup->view;
    size_t most = 0;
    for (const struct view_part *part = view->parts; part < view->parts + view->part_count; part++)
        most += MIN(list_of(lookup, stem, part)->count, part->count);
    if (!most)
        return true;
    struct match *end = matches->items = reallocarray(NULL, most, sizeof *end);
    if (!end)
        return false;
    for (const struct view_part *part = view->parts; part < view->parts + view->part_count; part++)
        end = read_list(lookup, stem, *part, list_of(lookup, stem, part), end);
    matches->count = (size_t)(end - matches->items);
    return true;
}

WITH_AVX2 static bool read_stem_avx2(struct matches *matches, const struct lookup *lookup, size_t stem)
{
    return read_stem(matches, lookup, stem);
}

static void keep_with_capitals(struct matches *matches)
{
    size_t kept = 0;
    for (size_t i = 0; i < matches->count; i++)
        if (match_likeness(matches->items[i]) & HAS_CAPITALS)
            matches->items[kept++] = matches->items[i];
    matches->count = kept;
}

/* Adds those of the others whose notes it lacks. */
static bool unite(struct matches *matches, struct matches *others)
{
    size_t own = matches->count, added = 0;
    for (size_t i = 0, at = 0; i < others->count; i++)
        if (!matches_reach(matches, &at, others->items[i].position))
            others->items[added++] = others->items[i];
    if (!ARRAY_RESERVE(matches->items, (size_t){ own }, own + added))
        return false;
    struct match *items = matches->items;
    for (size_t to = matches->count += added; added;) {
        bool is_own = own && items[own - 1].position > others->items[added - 1].position;
        items[--to] = is_own ? items[--own] : others->items[--added];
    }
    return true;
}

static bool list_stem(struct matches *matches, size_t stem)
{
    __attribute__((cleanup(matches_clear))) struct matches found = { 0 };
    if (!(has_avx2() ? read_stem_avx2 : read_stem)(&found, matches->lookup, stem))
        return false;
    if (matches->lookup->needs_capitals)
        keep_with_capitals(&found);
    if (!matches->items) {
        matches->items = STEAL(found.items);
        matches->count = found.count;
        return true;
    }
    return unite(matches, &found);
}

static unsigned kinds_in(const struct matches *matches)
{
    static const uint8_t bits[SHAPE_KINDS] = { 1, 2, 4, 8 };
    unsigned kinds = 0;
    for (size_t i = 0; i < matches->count; i++)
        kinds |= bits[match_shape(matches->items[i]) % SHAPE_KINDS];
    return kinds;
}

/* ---- Dense matches ---- */

static bool seems_dense(const struct lookup *lookup)
{
    const struct view *view = lookup->view;
    size_t slots = 0, postings = 0;
    for (size_t i = 0; i < view->part_count; i++)
        slots += view->parts[i].segment->summary.count;
    for (size_t i = 0; i < lookup->stem_count * view->part_count; i++) {
        if (lookup->lists[i].grades.summary.capitals & ~lookup->capitals)
            return false;
        postings += lookup->lists[i].count;
    }
    return slots >= DENSE_SLOTS_MIN && postings * DENSE_ONE_IN > slots;
}

static struct dense_matches *dense_new(const struct view *view)
{
    size_t words = 1 + padded_words(view);
    struct dense_matches *dense = calloc(1, sizeof *dense + PLANES * words * sizeof *dense->bits);
    for (size_t plane = 0; dense && plane < PLANES; plane++)
        dense->planes[plane] = dense->bits + plane * words + 1;
    return dense;
}

/* Where two stems meet, the bits of their grades are joined, which lowers neither. */
static void dense_add(struct matches *matches, const struct view_part *part, const uint64_t *planes,
                      const struct grades_summary *summary)
{
    struct dense_matches *dense = matches->dense;
    size_t words = bits_words(summary->slots);
    for (size_t plane = 0; plane < PLANES; plane++)
        if (plane != PLANE_ASKS || summary->kinds & QUESTION_KINDS)
            text_kernel_best()->pack(planes + plane * words, part->passing, words, dense->planes[plane], part->first);
    matches->kinds |= summary->kinds;
    dense->capitals |= summary->capitals;

    /* Among longer notes than those of its segment, a note's damping is less, by this ratio at most. */
    float ratio = fminf(1, summary->mean_terms / usual_terms(matches->lookup->view));
    const float limits[] = { 0, GRADE_1_WORTH, GRADE_2_WORTH, 1 };
    for (size_t grade = 1; grade < ARRAY_COUNT(limits); grade++) {
        float worth = fminf(limits[grade], summary->greatest_worth);
        dense->worths[grade] = fmaxf(dense->worths[grade], worth / (worth + ratio * (1 - worth)));
    }
}

static bool dense_add_list(struct matches *matches, const struct view_part *part, const struct posting_list *list)
{
    if (posting_list_is_graded(list, part->segment->summary.count)) {
        dense_add(matches, part, list->grades.planes, &list->grades.summary);
    } else if (list->count) {
        struct grader grader;
        if (!grader_init(&grader, part->segment->summary.count, usual_terms(matches->lookup->view)))
            return false;
        grader_begin(&grader);
        grader_add(&grader, list->items, list->count);
        dense_add(matches, part, grader.planes, &grader.summary);
        grader_clear(&grader);
    }
    return true;
}

/* Finds none if they turn out not to be dense. */
static bool find_dense(struct matches *matches)
{
    const struct lookup *lookup = matches->lookup;
    const struct view *view = lookup->view;
    struct dense_matches *dense = matches->dense = dense_new(view);
    if (!dense)
        return false;
    size_t count = 0;
    for (size_t stem = 0; stem < lookup->stem_count; stem++) {
        for (const struct view_part *part = view->parts; part < view->parts + view->part_count; part++)
            if (!dense_add_list(matches, part, list_of(lookup, stem, part)))
                return false;
        if (stem + 1 != lookup->own_stem_count && stem + 1 != lookup->stem_count)
            continue;
        count = text_kernel_best()->count(dense->planes[PLANE_LOW], dense->planes[PLANE_HIGH], bits_words(view->count));
        if (stem < lookup->own_stem_count)
            matches->own_count = count;
    }
    if (count * DENSE_ONE_IN > view->count && !(dense->capitals & ~lookup->capitals))
        matches->count = count;
    else
        free(STEAL(matches->dense));
    return true;
}

static uint32_t facts_at(const struct lookup *lookup, struct spot spot)
{
    uint32_t facts = 0;
    for (size_t stem = 0; !facts && stem < lookup->stem_count; stem++) {
        const struct posting_list *list = list_of(lookup, stem, spot.part);
        size_t at = posting_list_seek(list, spot.slot);
        for (; at < list->count && posting_slot(list->items[at]) == spot.slot; at++)
            facts = add_occurrence(facts, lookup, facts_of_stem(lookup, stem), list->items[at]);
    }
    return facts;
}

/* A few at a time, so that the waits for their postings overlap. */
static void fill_in_facts(const struct lookup *lookup, struct match *items, size_t count)
{
    for (size_t done = 0; done < count; done += FETCHED_AT_ONCE) {
        struct spot spots[FETCHED_AT_ONCE];
        size_t some = MIN(FETCHED_AT_ONCE, count - done);
        for (size_t i = 0; i < some; i++)
            spots[i] = view_spot(lookup->view, items[done + i].position);
        for (size_t i = 0; i < some; i++) {
            const struct posting_list *list = list_of(lookup, 0, spots[i].part);
            if (list->count)
                __builtin_prefetch(list->items + posting_list_start(list, spots[i].slot));
        }
        for (size_t i = 0; i < some; i++)
            items[done + i].facts = facts_at(lookup, spots[i]);
    }
}

struct matches matches_around(const struct matches *matches, const uint32_t *positions, size_t count, uint32_t reach,
                              struct match *room)
{
    if (!matches->dense)
        return *matches;
    size_t found = 0;
    for (uint32_t i = 0, next = 0; i < count; i++) {
        /* The list must ascend, so nothing is left out that the next note could ask for. */
        bool is_alone = i + 1 == count || positions[i + 1] >= positions[i] + reach;
        uint32_t span = is_alone && dense_has(matches->dense, positions[i]) ? 0 : reach;
        for (next = MAX(next, positions[i] - MIN(positions[i], span)); next <= positions[i] + span; next++) {
            room[found].position = next;
            found += dense_has(matches->dense, next);
        }
    }
    fill_in_facts(matches->lookup, room, found);
    return (struct matches){ .count = found, .items = room };
}

/* ---- Both ---- */

bool matches_find(struct matches *matches, const struct view *view, enum section_kind kind, const struct term *term,
                  uint32_t stems)
{
    *matches = (struct matches){ .lookup = look_up(view, kind, term, stems) };
    if (!matches->lookup || (seems_dense(matches->lookup) && !find_dense(matches)))
        return false;
    if (matches->dense)
        return true;
    for (size_t stem = 0; stem < matches->lookup->stem_count; stem++) {
        if (!list_stem(matches, stem))
            return false;
        if (stem < matches->lookup->own_stem_count)
            matches->own_count = matches->count;
    }
    matches->kinds = kinds_in(matches);
    free(STEAL(matches->lookup));
    return true;
}

void matches_clear(struct matches *matches)
{
    free(matches->items);
    free(matches->dense);
    free(matches->lookup);
    *matches = (struct matches){ 0 };
}
