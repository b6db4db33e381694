/*
 * by_text.c - scores notes by BM25 (Robertson and Zaragoza, 2009), see by_text.h and docs/server/search.md
 *
 * A score is a sum over the query's terms and dates, times a factor for the tags that it names. For each term that a
 * note lacks, it borrows from the notes around it. A note that has nothing of its own is no hit.
 */
#include "server/search/by_text.h"

#include <float.h>
#include <math.h>
#include <stdlib.h>

#include "common/base/cleanup.h"
#include "server/search/context.h"

#define SATURATION 0.9f    /* k1 */
#define LENGTH_WEIGHT 0.3f /* b */

/* What a word counts that is not as it was typed in the query. */
#define OTHER_SPELLING 0.9f
#define OTHER_CAPITALS 0.8f /* of a short name */
#define FOREIGN_STEM 0.8f

#define FOREIGN_STOP_WORD 0.3f /* its language is only a guess */
#define STOP_WORD_GAIN 0.02f   /* for each English one that note and query share */
#define QUESTION_FACTOR 0.85f  /* a note that asks is seldom the answer */

/* A worth is multiplied by a rarity; a word that a note of mean length has once is worth about 0.5. */
#define TAG_WORTH 0.5f
#define TAG_GAIN 0.4f
#define DATE_WORTH 1.0f
#define NEAR_DATE_WORTH 0.7f
#define DAYS_BEFORE 1 /* the asker may be in another zone */
#define DAYS_AFTER 7  /* things are told after they have happened */

#define COMMON_RARITY 2.0f  /* a word of more than one note in seven is not lent, */
#define COMMON_NOTES_MIN 32 /* unless these are few */
#define PASSAGE_NOTES 8     /* on each side */
#define PASSAGE_SHARE 0.2f
#define PASSAGE_RARITY_MIN 3.5f /* one note in 33 */
#define BELOW_CEILING 0.9f

#define NOT_IN_VIEW NO_SLOT
#define MATCHES_AHEAD 16

struct match {
    uint32_t position;
    float worth; /* of the term in this note, apart from its rarity; of a word, also apart from `occurrences` */
    uint32_t occurrences : 31;
    bool is_other : 1; /* it lacks the capitals of a short name */
};

/* What a note has got so far. */
struct tally {
    float borrowed;
    float lent;     /* for the term of the round */
    uint32_t round; /* in which `lent` was set */
    uint16_t terms; /* that it has itself */
    bool has_named_tag;
};

struct scoring {
    const struct view *view;
    float damping_per_term;
    uint32_t *positions; /* by slot, or NOT_IN_VIEW; NULL if each slot is its position */
    bool *is_counted;    /* by the number of a stem; behind them, of a tag's word */
    struct match *matches;
    float *scores;         /* by position; without what is borrowed, until the end */
    struct tally *tallies; /* by position */
    uint32_t rounds;       /* one for each term that a note has */
    uint64_t stop_words;
    bool has_keyword;
};

static void scoring_clear(struct scoring *scoring)
{
    free(scoring->positions);
    free(scoring->is_counted);
    free(scoring->matches);
    free(scoring->scores);
    free(scoring->tallies);
}

static bool find_positions(struct scoring *scoring)
{
    const struct view *view = scoring->view;
    if (view->slots.count == view->index->count)
        return true;
    if (!(scoring->positions = reallocarray(NULL, view->index->count, sizeof *scoring->positions)))
        return false;
    memset(scoring->positions, 0xFF, view->index->count * sizeof *scoring->positions); /* NOT_IN_VIEW */
    for (uint32_t position = 0; position < view->slots.count; position++)
        scoring->positions[view->slots.items[position]] = position;
    return true;
}

/* Goes on to the next note of the view, and returns its position; NOT_IN_VIEW at the end. */
static inline uint32_t next_position(const struct scoring *scoring, struct posting_cursor *cursor)
{
    while (posting_next_spelled(cursor)) {
        if (!scoring->positions)
            return cursor->slot;
        uint32_t position = scoring->positions[cursor->slot];
        if (position != NOT_IN_VIEW)
            return position;
        posting_skip_spelled(cursor, scoring->positions);
    }
    return NOT_IN_VIEW;
}

/* It is empty if the query has had this stem before. */
static struct posting_cursor open_once(const struct postings *postings, bool *is_counted, struct key stem)
{
    uint32_t number = dictionary_find(&postings->terms, stem);
    if (number == NO_KEY || is_counted[number])
        return (struct posting_cursor){ 0 };
    is_counted[number] = true;
    return postings_of(postings, number);
}

static float rarity_of(const struct scoring *scoring, size_t count)
{
    return (float)log(1 + ((double)(scoring->view->slots.count - count) + 0.5) / ((double)count + 0.5));
}

/* A walk over `count` matches would spend most of its time waiting for their entries, and for those beside them. */
__attribute__((always_inline)) static inline void fetch_ahead(const struct scoring *scoring, const struct match *match,
                                                              size_t count)
{
    if (scoring->matches + count - match <= MATCHES_AHEAD)
        return;
    const struct entry *entry = view_entry(scoring->view, match[MATCHES_AHEAD].position);
    __builtin_prefetch(&entry[-(entry != scoring->view->index->entries)].minute);
    __builtin_prefetch(&entry[1].minute);
}

/* ---- Words ---- */

/* A bit for each `enum capitals` with which a word is the one that is asked for. */
static unsigned fitting_capitals(const struct term *term)
{
    enum capitals typed = term->spelling & SPELLING_CAPITALS;
    if (term->role == ROLE_STOP_NAME || (term->role == ROLE_SHORT_NAME && typed == CAPITALS_SEVERAL))
        return 1u << typed;
    return term->role == ROLE_SHORT_NAME ? ~(1u << CAPITALS_NONE) : ~0u;
}

/* Adds the notes that have this stem, and have not had another one of the term. Returns the new count. It stays
 * apart from its caller, whose loop would compete for the registers. */
__attribute__((noinline)) static size_t add_matches(struct scoring *scoring, const struct term *term, size_t stem,
                                                    size_t count)
{
    const struct index *index = scoring->view->index;
    unsigned fitting = fitting_capitals(term);
    const float likenesses[] = { stem ? FOREIGN_STEM : OTHER_SPELLING, stem ? FOREIGN_STEM : 1 };
    struct posting_cursor cursor = open_once(&index->postings, scoring->is_counted, term->stems[stem]);
    for (uint32_t position; (position = next_position(scoring, &cursor)) != NOT_IN_VIEW;) {
        struct tally *tally = &scoring->tallies[position];
        if (tally->round == scoring->rounds)
            continue;
        bool has_capitals = false, has_spelling = false;
        for (uint32_t i = 0; i < cursor.occurrences; i++) {
            unsigned spelling = posting_spelling(&cursor, i);
            has_capitals |= fitting >> (spelling & SPELLING_CAPITALS) & 1;
            has_spelling |= (spelling ^ term->spelling) <= SPELLING_CAPITALS;
        }
        if (!has_capitals && term->role == ROLE_STOP_NAME)
            continue;
        scoring->matches[count++] =
            (struct match){ position, likenesses[has_spelling], cursor.occurrences, !has_capitals };
        tally->round = scoring->rounds;
        tally->lent = FLT_MAX;
        tally->terms++;
    }
    return count;
}

/* A note keeps the most that it is offered for a term. A branch could not be predicted here. */
static inline void lend(struct tally *tally, uint32_t round, float offer)
{
    float before = tally->lent * (float)(tally->round == round), after = offer > before ? offer : before;
    tally->borrowed += after - before;
    tally->lent = after;
    tally->round = round;
}

/* To the notes before or behind a match, by a `step` of -1 or 1, up to a pause. */
__attribute__((always_inline)) static inline void lend_to_side(struct scoring *scoring, size_t from, ptrdiff_t step,
                                                               size_t reach, float score)
{
    const struct view *view = scoring->view;
    const struct entry lender = *view_entry(view, from);
    size_t available = step < 0 ? from : view->slots.count - 1 - from, to = from;
    float far_offer = score * PASSAGE_SHARE * view->cohesion[lender.has_clock_time].of_all;
    uint32_t round = scoring->rounds;
    reach = reach < available ? reach : available;
    size_t distance = 1;
#pragma GCC unroll 2
    for (; distance <= CONTEXT_NOTES; distance++) {
        if (distance > reach || !entries_are_near(&lender, view_entry(view, to += (size_t)step)))
            return;
        lend(&scoring->tallies[to], round, score * context_share(view, &lender, step * (ptrdiff_t)distance));
    }
    for (; distance <= reach && entries_are_near(&lender, view_entry(view, to += (size_t)step)); distance++)
        lend(&scoring->tallies[to], round, far_offer);
}

/* Returns how many have the term. */
static size_t count_in_texts(struct scoring *scoring, const struct term *term)
{
    size_t count = 0, others = 0;
    scoring->rounds++;
    for (size_t stem = 0; stem < term->stem_count; stem++)
        count = add_matches(scoring, term, stem, count);
    if (!count) {
        scoring->rounds--;
        return 0;
    }
    for (size_t i = 0; term->role == ROLE_SHORT_NAME && i < count; i++)
        others += scoring->matches[i].is_other;
    /* "Will" is rare, however many notes have "will". */
    float weight = rarity_of(scoring, count - others) * (term->role == ROLE_FOREIGN_STOP_WORD ? FOREIGN_STOP_WORD : 1);
    float other_weight = rarity_of(scoring, count) * (others < count ? OTHER_CAPITALS : 1);
    bool is_lent = count < COMMON_NOTES_MIN || rarity_of(scoring, count) > COMMON_RARITY;
    for (const struct match *match = scoring->matches; match < scoring->matches + count; match++) {
        fetch_ahead(scoring, match, count);
        float times = (float)match->occurrences, terms = (float)view_entry(scoring->view, match->position)->terms;
        float damping = SATURATION * (1 - LENGTH_WEIGHT) + scoring->damping_per_term * terms;
        float rarity = match->is_other ? other_weight : weight;
        float score = rarity * (match->worth * times / (times + damping));
        scoring->scores[match->position] += score;
        if (!is_lent)
            continue;
        /* A rare word tells what a longer passage is about. */
        size_t reach = rarity >= PASSAGE_RARITY_MIN ? PASSAGE_NOTES : CONTEXT_NOTES;
        lend_to_side(scoring, match->position, -1, reach, score);
        lend_to_side(scoring, match->position, 1, reach, score);
    }
    return count;
}

/* A word counts once for a note, and is no rarer in tags than it is in so many `texts`. */
static void count_in_tags(struct scoring *scoring, const struct term *term, size_t texts)
{
    const struct index *index = scoring->view->index;
    struct posting_cursor cursor =
        open_once(&index->tag_words, scoring->is_counted + index->postings.terms.count, term->stems[0]);
    size_t count = 0;
    for (uint32_t position; (position = next_position(scoring, &cursor)) != NOT_IN_VIEW;)
        scoring->matches[count++].position = position;
    if (!count || count == scoring->view->slots.count)
        return;
    float score = TAG_WORTH * rarity_of(scoring, count > texts ? count : texts);
    uint32_t round = texts ? scoring->rounds : UINT32_MAX;
    for (size_t i = 0; i < count; i++) {
        uint32_t position = scoring->matches[i].position;
        struct tally *tally = &scoring->tallies[position];
        bool text_lacks_it = (tally->round != round) | (tally->lent < FLT_MAX);
        scoring->scores[position] += score * text_lacks_it;
        tally->has_named_tag = true;
    }
}

static bool take_keyword(const struct term *term, void *context)
{
    struct scoring *scoring = context;
    scoring->stop_words |= term->stop_bit;
    if (term->role == ROLE_STOP_WORD)
        return true;
    scoring->has_keyword |= term->role != ROLE_STOP_NAME;
    size_t texts = count_in_texts(scoring, term);
    if (term->role != ROLE_FOREIGN_STOP_WORD)
        count_in_tags(scoring, term, texts);
    return true;
}

static bool take_any_word(const struct term *term, void *context)
{
    struct term keyword = *term;
    keyword.role = ROLE_KEYWORD;
    count_in_texts(context, &keyword);
    return true;
}

/* Stop words find notes only for a text that has no other words. */
static bool count_words(struct scoring *scoring, struct splitter *splitter, const char *text)
{
    if (!splitter_split(splitter, text, SPLIT_QUERY, take_keyword, scoring))
        return false;
    if (scoring->has_keyword || scoring->rounds)
        return true;
    memset(scoring->is_counted, 0, scoring->view->index->postings.terms.count * sizeof *scoring->is_counted);
    return splitter_split(splitter, text, SPLIT_QUERY, take_any_word, scoring);
}

/* ---- Dates ---- */

static inline float worth_of_days(struct day_range days, struct day_range named)
{
    if (named.first < YEAR_DAYS) { /* of any year: the last one in which it has begun */
        int32_t shift = (days.last + DAYS_BEFORE - named.first) / YEAR_DAYS * YEAR_DAYS;
        named = (struct day_range){ named.first + shift, named.last + shift };
    }
    if ((days.first > named.last + DAYS_AFTER) | (days.last < named.first - DAYS_BEFORE))
        return 0;
    return days.first <= named.last && days.last >= named.first ? DATE_WORTH : NEAR_DATE_WORTH;
}

/* A date is a term that the notes of its days have. The days around it, and a whole year, add no hits. */
static void count_date(struct scoring *scoring, struct day_range named)
{
    size_t count = 0;
    for (uint32_t position = 0; position < scoring->view->slots.count; position++) {
        float worth = worth_of_days(view_traits(scoring->view, position)->days, named);
        if (worth > 0)
            scoring->matches[count++] = (struct match){ .position = position, .worth = worth };
    }
    if (!count)
        return;
    scoring->rounds++;
    float rarity = rarity_of(scoring, count);
    bool is_year = named.last - named.first == YEAR_DAYS - 1; /* or just a number */
    for (const struct match *match = scoring->matches; match < scoring->matches + count; match++) {
        if (scoring->scores[match->position] > 0 || (match->worth >= DATE_WORTH && !is_year))
            scoring->scores[match->position] += rarity * match->worth;
        scoring->tallies[match->position].terms++;
    }
}

/* ---- The sum ---- */

/* Adds all up, and lists the hits with their own scores as `matches`. Returns their count. `ceiling` becomes the least
 * score of a statement that has all terms itself. */
static size_t add_up(struct scoring *scoring, float *ceiling)
{
    const struct view *view = scoring->view;
    size_t count = 0;
    for (uint32_t position = 0; position < view->slots.count; position++) {
        scoring->matches[count].position = position;
        count += scoring->scores[position] > 0;
    }
    for (struct match *hit = scoring->matches; hit < scoring->matches + count; hit++) {
        fetch_ahead(scoring, hit, count);
        const struct tally *tally = &scoring->tallies[hit->position];
        const struct entry *entry = view_entry(view, hit->position);
        float factor = (1 + TAG_GAIN * tally->has_named_tag) * (1 - (1 - QUESTION_FACTOR) * entry->is_question);
        factor *= 1 + STOP_WORD_GAIN * (float)count_bits(scoring->stop_words & entry->stop_words);
        hit->worth = factor * scoring->scores[hit->position];
        scoring->scores[hit->position] = hit->worth + factor * tally->borrowed;
        if (tally->terms == scoring->rounds && !entry->is_question && hit->worth < *ceiling)
            *ceiling = hit->worth;
    }
    return count;
}

/* Borrowed words and tags lift no note over the ceiling. Near it they count less and less, which keeps the order. */
static float below_ceiling(const struct scoring *scoring, const struct match *hit, float score, float ceiling)
{
    float knee = BELOW_CEILING * ceiling;
    if (score <= knee)
        return score;
    const struct tally *tally = &scoring->tallies[hit->position];
    float own = tally->has_named_tag && tally->terms < scoring->rounds ? hit->worth / (1 + TAG_GAIN) : hit->worth;
    float bent = knee + (ceiling - knee) * (score - knee) / (score - knee + ceiling - knee);
    return own > bent ? own : bent;
}

/* Returns whether there is a hit. */
static bool finish(struct scoring *scoring)
{
    float ceiling = INFINITY, highest = 0;
    size_t count = add_up(scoring, &ceiling);
    for (const struct match *hit = scoring->matches; hit < scoring->matches + count; hit++) {
        float *score = &scoring->scores[hit->position];
        *score = below_ceiling(scoring, hit, *score, ceiling);
        highest = *score > highest ? *score : highest;
    }
    for (size_t i = 0; i < count; i++)
        scoring->scores[scoring->matches[i].position] /= highest;
    return count;
}

int score_by_text(const struct view *view, struct splitter *splitter, const char *text, float **scores,
                  struct problem *problem)
{
    const struct index *index = view->index;
    __attribute__((cleanup(scoring_clear))) struct scoring scoring = {
        .view = view,
        .damping_per_term = SATURATION * LENGTH_WEIGHT / (float)view->mean_terms,
        .is_counted = calloc(index->postings.terms.count + index->tag_words.terms.count + 1, sizeof(bool)),
        .matches = reallocarray(NULL, view->slots.count + 1, sizeof *scoring.matches),
        .scores = calloc(view->slots.count + 1, sizeof *scoring.scores),
        .tallies = calloc(view->slots.count + 1, sizeof *scoring.tallies),
    };
    struct dates dates;
    if (!scoring.is_counted || !scoring.matches || !scoring.scores || !scoring.tallies || !find_positions(&scoring) ||
        !count_words(&scoring, splitter, text) || !dates_find(text, &dates))
        return problem_no_memory(problem);
    for (size_t i = 0; i < dates.count; i++)
        count_date(&scoring, dates.items[i]);
    *scores = finish(&scoring) ? STEAL(scoring.scores) : NULL;
    return 0;
}
