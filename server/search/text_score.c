/* text_score.c - the exact scores of a batch of notes, one word after the other, see text_score.h */
#include "server/search/text_score.h"

#include <math.h>

#define BELOW_CEILING 0.9f
#define AGE_LOSS_MAX 0.04f /* less than another spelling loses */
#define AGE_HALF_DAYS 365  /* at which a note has lost half of that */
#define DAY_US 86400e6

/* What a note has got so far. */
struct tally {
    struct spot spot;
    const struct entry *entry;
    uint32_t position;
    uint32_t terms; /* that it has itself */
    float own;      /* by certain matches of terms, by tags and by dates */
    float weak;     /* by its other matches */
    float borrowed;
    const struct query_word *last_word; /* that it has */
    bool has_named_tag, has_variant;
    bool has_stand_in; /* a weak match for a term, of which other notes have a certain one */
};

struct batch {
    const struct text_query *query;
    const uint32_t *positions;
    size_t count;
    struct tally tallies[SCORED_AT_ONCE];
};

/* ---- Tallies ---- */

/* What another note's match offers to this one: nothing across a pause. */
static float offer_of(const struct view *view, const struct query_word *word, struct match match,
                      const struct tally *tally)
{
    ptrdiff_t offset = (ptrdiff_t)tally->position - (ptrdiff_t)match.position;
    size_t distance = (size_t)(offset < 0 ? -offset : offset);
    if (distance > weight_by_likeness(word, match_likeness(match))->reach)
        return 0;
    const struct entry *way[PASSAGE_NOTES], *lender = tally->entry;
    struct spot spot = tally->spot;
    for (size_t i = 0; i < distance; i++) {
        way[i] = lender;
        if (offset < 0)
            view_next(view, &spot);
        else
            view_previous(view, &spot);
        lender = spot_entry(spot);
    }
    for (size_t i = 0; i < distance; i++)
        if (!entries_are_near(lender, way[i]))
            return 0;
    return match_score(view, word, match, lender->terms) * lent_share(view, lender, offset);
}

/* The most that a note is offered for a word that it lacks. `next` is the first match behind it. */
static float best_offer_of(const struct view *view, const struct query_word *word, const struct matches *list,
                           size_t next, const struct tally *tally)
{
    const struct match *items = list->items;
    size_t at = next;
    while (at && items[at - 1].position + PASSAGE_NOTES >= tally->position)
        at--;
    float best = 0;
    for (; at < list->count && items[at].position <= tally->position + PASSAGE_NOTES; at++) {
        float offer = offer_of(view, word, items[at], tally);
        best = offer > best ? offer : best;
    }
    return best;
}

/* Whether a match is within reach of the batch. Most words of a long query have none. */
static bool concerns(const struct batch *batch, const struct matches *matches, size_t *at)
{
    uint32_t first = batch->tallies[0].position, last = batch->tallies[batch->count - 1].position;
    *at = matches_seek(matches, 0, first > PASSAGE_NOTES ? first - PASSAGE_NOTES : 0);
    return *at < matches->count && matches->items[*at].position <= last + PASSAGE_NOTES;
}

static void count_in_texts(struct batch *batch, const struct query_word *word)
{
    const struct view *view = batch->query->view;
    struct match room[SCORED_AT_ONCE * (2 * CONTEXT_NOTES + 1)];
    struct matches list =
        matches_around(&word->in_texts, batch->positions, batch->count, word_reach(word) ? CONTEXT_NOTES : 0, room);
    size_t at;
    if (!concerns(batch, &list, &at))
        return;
    for (struct tally *tally = batch->tallies; tally < batch->tallies + batch->count; tally++) {
        if (matches_reach(&list, &at, tally->position)) {
            bool has_term = word->is_term && match_is_certain(word, list.items[at]);
            float *sum = has_term && !word->is_part ? &tally->own : &tally->weak;
            *sum += match_score(view, word, list.items[at], tally->entry->terms);
            tally->last_word = word;
            tally->terms += has_term;
            tally->has_stand_in |= word->is_term && !has_term;
        } else {
            tally->borrowed += best_offer_of(view, word, &list, at, tally);
        }
    }
}

/* A word counts once for a note. */
static void count_in_tags(struct batch *batch, const struct query_word *word)
{
    const struct matches *tags = &word->in_tags;
    size_t at = 0;
    if (!tags->dense && !concerns(batch, tags, &at))
        return;
    for (struct tally *tally = batch->tallies; tally < batch->tallies + batch->count; tally++) {
        if (tags->dense ? !dense_has(tags->dense, tally->position) : !matches_reach(tags, &at, tally->position))
            continue;
        if (tally->last_word != word)
            tally->own += TAG_WORTH * word->tag_rarity;
        tally->last_word = word;
        tally->has_named_tag = true;
    }
}

/* Where other notes have the word itself, a variant counts as borrowed, and so stays below the ceiling. */
static void count_variants(struct batch *batch, const struct query_word *word)
{
    for (struct tally *tally = batch->tallies; word->variants.count && tally < batch->tallies + batch->count; tally++) {
        if (tally->last_word == word || !note_set_has(&word->variants, tally->position))
            continue;
        *(word->is_known ? &tally->borrowed : &tally->own) += word->variant_score;
        tally->has_variant = true;
        tally->has_stand_in |= word->is_known;
    }
}

/* A date is a term that the notes of its days have. The days around it, and a whole year, add no hits. */
static void count_date(struct batch *batch, const struct query_date *date)
{
    for (struct tally *tally = batch->tallies; tally < batch->tallies + batch->count; tally++) {
        bool is_within = bits_has(date->within, tally->position);
        if (!is_within && !bits_has(date->beside, tally->position))
            continue;
        if (tally->own + tally->weak > 0 || (is_within && !date->is_year))
            tally->own += date->rarity * (is_within ? DATE_WORTH : NEAR_DATE_WORTH);
        tally->terms++;
    }
}

static void apply_factors(const struct text_query *query, struct tally *tally)
{
    float factor = (1 + TAG_GAIN * tally->has_named_tag) * (tally->entry->is_question ? QUESTION_FACTOR : 1);
    factor *= stop_word_factor(query->stop_words & tally->entry->stop_words);
    int32_t days = (int32_t)(((double)query->present_us - (double)spot_time_us(tally->spot)) / DAY_US);
    if (days > 0)
        factor *= 1 - AGE_LOSS_MAX * (float)days / (float)(days + AGE_HALF_DAYS);
    tally->own *= factor;
    tally->weak *= factor;
    tally->borrowed *= factor;
}

static void tally_up(struct batch *batch, const struct text_query *query, const uint32_t *positions, size_t count)
{
    batch->query = query;
    batch->positions = positions;
    batch->count = count;
    if (!count)
        return;
    for (size_t i = 0; i < count; i++) {
        struct spot spot = view_spot(query->view, positions[i]);
        batch->tallies[i] = (struct tally){ .spot = spot, .entry = spot_entry(spot), .position = positions[i] };
        __builtin_prefetch(batch->tallies[i].entry);
    }
    for (size_t i = 0; i < query->word_count; i++) {
        count_in_texts(batch, &query->words[i]);
        count_in_tags(batch, &query->words[i]);
        count_variants(batch, &query->words[i]);
    }
    for (size_t i = 0; i < query->date_count; i++)
        count_date(batch, &query->dates[i]);
    for (size_t i = 0; i < count; i++)
        apply_factors(query, &batch->tallies[i]);
}

/* ---- The ceiling ---- */

/* Notes that may lower it. */
struct suspects {
    size_t count;
    uint32_t positions[SCORED_AT_ONCE];
    float least_scores[SCORED_AT_ONCE];
};

/* Keeps the statements that have the word, unless their shapes tell that they are not below the ceiling. */
static void keep_suspects(struct suspects *suspects, const struct view *view, const struct query_word *word,
                          float ceiling)
{
    struct match room[SCORED_AT_ONCE];
    struct matches list = matches_around(&word->in_texts, suspects->positions, suspects->count, 0, room);
    size_t kept = 0;
    for (size_t i = 0, at = 0; i < suspects->count; i++) {
        if (!matches_reach(&list, &at, suspects->positions[i]))
            continue;
        struct match match = list.items[at];
        float least = suspects->least_scores[i] + match_score(view, word, match, shape_terms_max(match_shape(match)));
        suspects->positions[kept] = match.position;
        suspects->least_scores[kept] = least;
        kept += least * (1 - AGE_LOSS_MAX) < ceiling && !(match_shape(match) & SHAPE_IS_QUESTION) &&
                match_is_certain(word, match);
    }
    suspects->count = kept;
}

/* By the next batch of notes that have all terms. */
static void lower_ceiling(const struct text_query *query, struct ceiling *ceiling)
{
    struct suspects suspects = { 0 };
    uint32_t end = query->view->count;
    while (suspects.count < SCORED_AT_ONCE && (ceiling->next = bits_next(ceiling->complete, ceiling->next, end)) < end)
        suspects.positions[suspects.count++] = ceiling->next++;
    for (size_t i = 0; i < query->word_count && suspects.count; i++)
        if (query->words[i].in_texts.count && query->words[i].is_term)
            keep_suspects(&suspects, query->view, &query->words[i], ceiling->score);
    struct batch batch;
    tally_up(&batch, query, suspects.positions, suspects.count);
    for (const struct tally *tally = batch.tallies; tally < batch.tallies + batch.count; tally++)
        if (!tally->entry->is_question && tally->own + tally->weak > 0)
            ceiling->score = fminf(ceiling->score, tally->own + tally->weak);
}

/* Near the ceiling, weak matches, borrowed words and tags count less and less, which keeps the order. */
static float below_ceiling(float score, float ceiling)
{
    float knee = BELOW_CEILING * ceiling;
    return score <= knee ? score : knee + (ceiling - knee) * (score - knee) / (score - knee + ceiling - knee);
}

/* What an incomplete note keeps, however low the ceiling is. */
static float score_to_keep(const struct tally *tally)
{
    if (tally->has_stand_in)
        return 0;
    return tally->has_named_tag ? tally->own / (1 + TAG_GAIN) : tally->own;
}

static float score_of(const struct text_query *query, struct ceiling *ceiling, const struct tally *tally, double floor)
{
    float unborrowed = tally->own + tally->weak;
    if (unborrowed == 0)
        return query->faint_score * (float)(query->hits_all + tally->has_variant) / 2;
    if (unborrowed + tally->borrowed < floor)
        return 0;
    if (tally->terms == query->terms)
        return unborrowed;
    float own = score_to_keep(tally);
    for (; ceiling->score > own && ceiling->score >= floor; lower_ceiling(query, ceiling))
        if (ceiling->next >= query->view->count)
            return fmaxf(own, below_ceiling(unborrowed + tally->borrowed, ceiling->score));
    return own < floor ? 0 : own;
}

void text_score_batch(const struct text_query *query, struct ceiling *ceiling, const uint32_t *positions, size_t count,
                      double floor, float *scores)
{
    struct batch batch;
    tally_up(&batch, query, positions, count);
    for (size_t i = 0; i < count; i++)
        scores[i] = score_of(query, ceiling, &batch.tallies[i], floor);
}
