/* text_query.c - looks up and weighs what a text asks for, see text_score.h */
#include "server/search/text_score.h"

#include <malloc.h>
#include <math.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "server/budget/allowance.h"
#include "server/index/text/inverted.h"

#define OTHER_CAPITALS 0.8f      /* what a short name counts without its capitals */
#define UNSPACED_REPETITION 0.4f /* a character recurs in many other words */

/* What a variant is worth, where the word itself has about 0.5: if no note has that word, and otherwise. */
#define CORRECTION_WORTH 0.35f
#define VARIANT_WORTH 0.12f
#define FAINT_WORTH 1e-5f
#define LONE_SIMILAR_SHARE 1e-4f
#define LONE_PIECE_SHARE 1e-5f
#define VARIED_WORDS_MAX 16
#define PARTS_MAX 128
#define TYPO_NOTES_MAX 10 /* a word of more notes is spelt right; in a longer query, that of any note */
#define TIME_SAMPLES 32

#define COMMON_RARITY 2.0f      /* a word of more than one note in seven is not lent, */
#define COMMON_NOTES_MIN 32     /* unless these are few */
#define PASSAGE_RARITY_MIN 3.5f /* less than one note in DENSE_ONE_IN, so such matches are listed */

#define DAYS_BEFORE 1 /* the asker may be in another zone */
#define DAYS_AFTER 7  /* things are told after they have happened */

static float rarity_of(const struct view *view, size_t count)
{
    return (float)log(1 + ((double)(view->count - count) + 0.5) / ((double)count + 0.5));
}

/* ---- Words ---- */

struct parsing {
    struct text_query *query;
    struct dictionary text_stems, tag_stems; /* that were looked up */
    struct splitter *splitter;
    const struct phrases *phrases;
    struct corrector corrector;
    size_t words_to_vary;
    size_t parts; /* that were tried */
    bool is_brief, has_keyword, has_parts;
};

static void parsing_clear(struct parsing *parsing)
{
    dictionary_clear(&parsing->text_stems);
    dictionary_clear(&parsing->tag_stems);
}

static void word_clear(struct query_word *word)
{
    matches_clear(&word->in_texts);
    matches_clear(&word->in_tags);
    free(word->variants.bits);
}

static size_t matches_bytes(const struct matches *matches)
{
    return malloc_usable_size(matches->items) + malloc_usable_size(matches->dense) +
           malloc_usable_size(matches->lookup);
}

/* With the spare capacity of the query's words. */
static size_t word_bytes(const struct query_word *word)
{
    return 2 * sizeof *word + matches_bytes(&word->in_texts) + matches_bytes(&word->in_tags) +
           malloc_usable_size(word->variants.bits);
}

/* Leaves out the stems that an earlier word has had. Tags have none of other languages. */
static bool find_once(struct parsing *parsing, enum section_kind kind, const struct term *term, struct matches *matches)
{
    struct dictionary *known = kind == SECTION_WORDS ? &parsing->text_stems : &parsing->tag_stems;
    uint32_t stems = 0;
    for (size_t stem = 0; stem < (kind == SECTION_WORDS ? term->stem_count : term->own_stem_count); stem++) {
        size_t count = known->count;
        if (dictionary_add(known, term->stems[stem]) == NO_KEY)
            return false;
        stems |= (uint32_t)(known->count > count) << stem;
    }
    return !stems || matches_find(matches, parsing->query->view, kind, term, stems);
}

/* A rare word tells what a longer passage is about. */
static struct weight weight_of(float rarity, bool is_lent)
{
    if (!is_lent)
        return (struct weight){ rarity, 0 };
    return (struct weight){ rarity, rarity >= PASSAGE_RARITY_MIN ? PASSAGE_NOTES : CONTEXT_NOTES };
}

static void weigh(const struct view *view, const struct term *term, struct query_word *word)
{
    size_t count = word->in_texts.count, others = 0;
    for (size_t i = 0; term->role == ROLE_SHORT_NAME && !word->in_texts.dense && i < count; i++)
        others += !(match_likeness(word->in_texts.items[i]) & HAS_CAPITALS);
    float rarity = rarity_of(view, count);
    bool is_lent = count < COMMON_NOTES_MIN || rarity > COMMON_RARITY;

    /* "Will" is rare, however many notes have "will". */
    if (others < count)
        word->weights[true] = weight_of(term->share * rarity_of(view, count - others), is_lent);
    if (others)
        word->weights[false] = weight_of(rarity * (others < count ? OTHER_CAPITALS : 1), is_lent);

    /* A word is no rarer in tags than it is in texts. A similar word gives less, however short its note is. */
    if (word->in_tags.count)
        word->tag_rarity = term->share * rarity_of(view, MAX(count, word->in_tags.count));
    if (word->in_tags.count && count)
        word->similar_worth = MIN(word->similar_worth, TAG_WORTH * word->tag_rarity / word_rarity(word));
}

/* The fewer notes have the word itself, the more variants are tried, so a filter never loses one. */
static enum leniency leniency_for(const struct parsing *parsing, size_t notes)
{
    if (parsing->is_brief)
        return notes <= TYPO_NOTES_MAX ? WITH_SHORT_NAMES : WITH_PREFIXES;
    return notes ? WITH_PREFIXES : WITH_TYPOS;
}

static bool add_variants(struct parsing *parsing, const struct term *term, struct query_word *word)
{
    if (!parsing->words_to_vary || !term->word || term->stop_bit || term->role == ROLE_PIECE)
        return true;
    if (term->word->is_unspaced && term->has_parts)
        return true;
    parsing->words_to_vary -= !term->word->is_unspaced;
    const struct view *view = parsing->query->view;
    size_t count = MAX(word->in_texts.count, word->in_tags.count);
    if (count < MIN(LIMIT_MAX, view->count) && !phrases_quote(parsing->phrases, term->word) &&
        !note_set_add_variants(&word->variants, &parsing->corrector, parsing->splitter, term,
                               leniency_for(parsing, count)))
        return false;
    word->is_known = count;
    if (word->variants.count)
        word->variant_score = rarity_of(view, MAX(count, word->variants.count)) * term->share *
                              (count ? VARIANT_WORTH : CORRECTION_WORTH);
    return true;
}

static bool add_word(struct parsing *parsing, const struct term *term, bool may_be_tag)
{
    struct text_query *query = parsing->query;
    if (!ARRAY_RESERVE(query->words, query->word_capacity, query->word_count + 1))
        return false;
    struct query_word *word = &query->words[query->word_count++];
    *word = (struct query_word){ .similar_worth = worth_of(MATCH_SIMILAR),
                                 .repetition = term->word && term->word->is_unspaced ? UNSPACED_REPETITION : 1,
                                 .is_term = term->role != ROLE_FOREIGN_STOP_WORD && term->role != ROLE_PIECE,
                                 .is_part = term->role == ROLE_CHARACTER || term->role == ROLE_PIECE };
    bool is_new = dictionary_find(&parsing->text_stems, term->stems[0]) == NO_KEY;
    if (!find_once(parsing, SECTION_WORDS, term, &word->in_texts) ||
        (may_be_tag && !find_once(parsing, SECTION_TAG_WORDS, term, &word->in_tags)) ||
        (may_be_tag && is_new && !add_variants(parsing, term, word)))
        return false;
    word->is_certain = word->in_texts.own_count || word->in_tags.count;
    if (word->in_tags.count == query->view->count) { /* it tells no notes apart */
        matches_clear(&word->in_tags);
        word->similar_worth = 0;
        query->hits_all = true;
    }
    query->terms += word->in_texts.count && word->is_term;
    if (!word->in_texts.count && !word->in_tags.count && !word->variants.count) {
        word_clear(&query->words[--query->word_count]);
        return true;
    }
    weigh(query->view, term, word);
    return allowance_take(word_bytes(word));
}

static bool take_keyword(const struct term *term, void *context)
{
    struct parsing *parsing = context;
    parsing->query->stop_words |= term->stop_bit;
    if (term->role == ROLE_STOP_WORD)
        return true;
    parsing->has_keyword |= term->role != ROLE_STOP_NAME;
    parsing->has_parts |= term->has_parts;
    return add_word(parsing, term, term->role != ROLE_FOREIGN_STOP_WORD);
}

static bool take_part(const struct term *term, void *context)
{
    struct parsing *parsing = context;
    if (++parsing->parts > PARTS_MAX)
        return false;
    return phrases_quote(parsing->phrases, term->word) || add_word(parsing, term, term->role == ROLE_CHARACTER);
}

static bool take_any_word(const struct term *term, void *context)
{
    struct term keyword = *term;
    keyword.role = ROLE_KEYWORD;
    keyword.share = 1;
    return add_word(context, &keyword, false);
}

/* Stop words find notes only for a text that has no other words. */
static bool add_words(struct parsing *parsing, const char *text)
{
    if (!splitter_split(parsing->splitter, text, SPLIT_QUERY, take_keyword, parsing))
        return false;
    if (parsing->has_keyword || parsing->query->terms)
        return true;
    dictionary_clear(&parsing->text_stems);
    return splitter_split(parsing->splitter, text, SPLIT_QUERY, take_any_word, parsing);
}

/* After the words, so that none of these is taken for a mere part of another one. */
static bool add_parts(struct parsing *parsing, const struct query *asked)
{
    if (!asked->is_fuzzy || !parsing->has_parts)
        return true;
    return splitter_split(parsing->splitter, asked->text, SPLIT_PARTS, take_part, parsing) ||
           parsing->parts > PARTS_MAX;
}

/* In a query of one word, weak matches also come behind a question or a tag that has it. Its pieces come last. */
static void put_lone_word_first(struct text_query *query)
{
    /* Not for English endings alone: "Invoices" is seldom a name. */
    if (query->words->in_texts.own_count < query->words->in_texts.count)
        query->words->similar_worth *= LONE_SIMILAR_SHARE;
    for (struct query_word *part = query->words + 1; part < query->words + query->word_count; part++) {
        if (part->is_term)
            continue;
        part->weights[true].rarity *= LONE_PIECE_SHARE;
        query->words->weights[false].reach = query->words->weights[true].reach = 0; /* or they would borrow the word */
    }
}

/* ---- Dates ---- */

enum nearness { WITHIN, BESIDE, FAR };

static enum nearness nearness_of(struct day_range named, struct day_range days)
{
    int64_t first = named.first, last = named.last;
    if (first < YEAR_DAYS) { /* of any year: the last one in which it has begun */
        int64_t shift = (days.last - first + DAYS_BEFORE) / YEAR_DAYS * YEAR_DAYS;
        first += shift;
        last += shift;
    }
    if (days.first > last + DAYS_AFTER || days.last < first - DAYS_BEFORE)
        return FAR;
    return days.first <= last && days.last >= first ? WITHIN : BESIDE;
}

static bool mark_days(const struct view_part *part, struct day_range named, struct query_date *date)
{
    const struct section *section = &part->segment->sections[SECTION_DAYS];
    size_t words = bits_words(part->segment->summary.count);
    AUTO_FREE uint64_t *slots = calloc(2 * words, sizeof *slots);
    if (!slots)
        return false;
    for (size_t key = postings_key_count(section); key--;) {
        enum nearness nearness = nearness_of(named, inverted_days(part->segment, key));
        if (nearness == FAR)
            continue;
        struct posting_list list = postings_list(section, key);
        posting_list_mark(&list, part->segment->summary.count, slots + nearness * words);
    }
    text_kernel_best()->pack(slots + WITHIN * words, part->passing, words, date->within, part->first);
    text_kernel_best()->pack(slots + BESIDE * words, part->passing, words, date->beside, part->first);
    return true;
}

static bool add_date(struct text_query *query, struct day_range named)
{
    const struct view *view = query->view;
    size_t words = padded_words(view);
    AUTO_FREE uint64_t *bitmaps = calloc(2 * words, sizeof *bitmaps);
    if (!bitmaps)
        return false;
    struct query_date date = { bitmaps, bitmaps + words, .is_year = named.last - named.first == YEAR_DAYS - 1 };
    for (size_t i = 0; i < view->part_count; i++)
        if (!mark_days(&view->parts[i], named, &date))
            return false;
    size_t count = text_kernel_best()->count(date.within, date.beside, words);
    if (count) {
        date.within = STEAL(bitmaps);
        date.rarity = rarity_of(view, count);
        query->dates[query->date_count++] = date;
        query->terms++;
    }
    return true;
}

/* The newest time in a sample of the notes, but none behind the last writing. By a clock, replicas would disagree. */
static int64_t present_of(const struct view *view)
{
    int64_t newest_us = INT64_MIN;
    for (size_t i = 0; i <= TIME_SAMPLES; i++) {
        int64_t time_us = spot_time_us(view_spot(view, i * (view->count - 1) / TIME_SAMPLES));
        newest_us = MAX(newest_us, time_us);
    }
    struct spot last = view_spot(view, view->count - 1);
    int64_t written_us = facets_written_us(last.part->segment, last.slot);
    return written_us ? MIN(newest_us, written_us) : newest_us;
}

bool text_query_init(struct text_query *query, const struct view *view, struct splitter *splitter,
                     const struct query *asked, const struct phrases *phrases)
{
    *query = (struct text_query){ .view = view,
                                  .faint_score = FAINT_WORTH * rarity_of(view, view->count),
                                  .rarest = rarity_of(view, 1),
                                  .present_us = present_of(view) };
    __attribute__((cleanup(parsing_clear))) struct parsing parsing = {
        .query = query,
        .splitter = splitter,
        .phrases = phrases,
        .corrector.view = view,
        .words_to_vary = asked->is_fuzzy ? VARIED_WORDS_MAX : 0,
        .is_brief = text_is_brief(asked->text),
    };
    struct dates dates;
    if (!add_words(&parsing, asked->text))
        return false;
    size_t whole_words = query->word_count;
    if (!add_parts(&parsing, asked) || !dates_find(asked->text, &dates))
        return false;
    for (size_t i = 0; i < dates.count; i++)
        if (!add_date(query, dates.items[i]))
            return false;
    if (whole_words == 1 && !query->date_count && query->words->is_certain)
        put_lone_word_first(query);
    return true;
}

void text_query_clear(struct text_query *query)
{
    for (size_t i = 0; i < query->word_count; i++)
        word_clear(&query->words[i]);
    for (size_t i = 0; i < query->date_count; i++)
        free(query->dates[i].within);
    free(query->words);
}
