/* matches.c - turns the postings of a view's segments into matches, see matches.h */
#include "server/search/matches.h"

#include "common/base/cleanup.h"
#include "server/index/postings.h"

#define SPELLINGS 256

/* What each spelling adds to a match's facts. */
struct spellings {
    uint16_t facts[SPELLINGS];
};

/* A bit for each `enum capitals` with which a word is the one that is asked for. */
static unsigned fitting_capitals(const struct term *term)
{
    enum capitals typed = term->spelling & SPELLING_CAPITALS;
    if (term->role == ROLE_STOP_NAME || (term->role == ROLE_SHORT_NAME && typed == CAPITALS_SEVERAL))
        return 1u << typed;
    return term->role == ROLE_SHORT_NAME ? ~(1u << CAPITALS_NONE) : ~0u;
}

static void judge_spellings(const struct term *term, size_t stem, struct spellings *spellings)
{
    for (unsigned capitals = 0; capitals <= SPELLING_CAPITALS; capitals++) {
        unsigned likeness = (fitting_capitals(term) >> capitals & 1 ? HAS_CAPITALS : 0) | (stem ? BY_FOREIGN_STEM : 0);
        for (unsigned spelling = capitals; spelling < SPELLINGS; spelling += SPELLING_CAPITALS + 1)
            spellings->facts[spelling] = (uint16_t)(likeness * SHAPES);
        spellings->facts[(term->spelling & ~SPELLING_CAPITALS) | capitals] |= HAS_SPELLING * SHAPES;
    }
}

/* Writes at most one match for each posting and for each note of the part, and returns their end. Whether a note has
 * the word once more can't be predicted, so its match is written again, without a branch. */
static struct match *read_list(struct view_part part, struct posting_list list, const struct spellings *spellings,
                               struct match *end)
{
    uint32_t slot_count = part.segment->summary.count, facts = 0;
    int64_t last = -1;
    for (size_t i = 0; i < list.count; i++) {
        uint32_t posting = list.items[i], slot = posting_slot(posting);
        if (slot >= slot_count || slot < last) {
            section_condemn(&part.segment->sections[SECTION_WORDS]);
            break;
        }
        if (!view_passes(&part, slot))
            continue;
        uint32_t is_new = slot != last;
        facts = (facts & (is_new - 1)) + ONE_OCCURRENCE;
        facts |= spellings->facts[posting / SHAPES % SPELLINGS] | posting % SHAPES;
        end += is_new;
        end[-1] = (struct match){ view_position(&part, slot), facts };
        last = slot;
    }
    return end;
}

static bool read_stem(struct matches *matches, const struct view *view, enum section_kind kind, const struct term *term,
                      size_t stem)
{
    AUTO_FREE struct posting_list *lists = reallocarray(NULL, view->part_count, sizeof *lists);
    if (!lists)
        return false;
    size_t most = 0;
    for (size_t i = 0; i < view->part_count; i++) {
        lists[i] = postings_find(&view->parts[i].segment->sections[kind], term->stems[stem]);
        most += lists[i].count < view->parts[i].count ? lists[i].count : view->parts[i].count;
    }
    if (!most)
        return true;
    struct match *end = matches->items = reallocarray(NULL, most, sizeof *end);
    if (!end)
        return false;
    struct spellings spellings;
    judge_spellings(term, stem, &spellings);
    for (size_t i = 0; i < view->part_count; i++)
        end = read_list(view->parts[i], lists[i], &spellings, end);
    matches->count = (size_t)(end - matches->items);
    return true;
}

static void keep_with_capitals(struct matches *matches)
{
    size_t kept = 0;
    for (size_t i = 0; i < matches->count; i++)
        if (match_likeness(matches->items[i]) & HAS_CAPITALS)
            matches->items[kept++] = matches->items[i];
    matches->count = kept;
}

static void subtract(struct matches *matches, const struct matches *others)
{
    size_t kept = 0;
    for (size_t i = 0, at = 0; i < matches->count; i++)
        if (!matches_reach(others, &at, matches->items[i].position))
            matches->items[kept++] = matches->items[i];
    matches->count = kept;
}

/* Of two that have no note in common. */
static bool unite(struct matches *matches, const struct matches *others)
{
    size_t own = matches->count, added = others->count;
    struct match *items = reallocarray(matches->items, own + added, sizeof *items);
    if (!items)
        return false;
    *matches = (struct matches){ items, own + added };
    for (size_t to = own + added; added;) {
        bool is_own = own && items[own - 1].position > others->items[added - 1].position;
        items[--to] = is_own ? items[--own] : others->items[--added];
    }
    return true;
}

bool matches_add(struct matches *matches, const struct view *view, enum section_kind kind, const struct term *term,
                 size_t stem)
{
    struct matches found = { 0 };
    if (!read_stem(&found, view, kind, term, stem))
        return false;
    if (kind == SECTION_WORDS && term->role == ROLE_STOP_NAME)
        keep_with_capitals(&found);
    if (!matches->items) {
        *matches = found;
        return true;
    }
    subtract(&found, matches);
    bool ok = !found.count || unite(matches, &found);
    free(found.items);
    return ok;
}
