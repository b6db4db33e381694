/* text_query.c - looks up and weighs what a text asks for, see text_query.h */
#include "server/search/text_query.h"

#include <math.h>

#include "server/index/array.h"
#include "server/index/inverted.h"
#include "server/search/context.h"

#define OTHER_CAPITALS 0.8f    /* what a short name counts without its capitals */
#define FOREIGN_STOP_WORD 0.3f /* its language is only a guess */

#define COMMON_RARITY 2.0f      /* a word of more than one note in seven is not lent, */
#define COMMON_NOTES_MIN 32     /* unless these are few */
#define PASSAGE_RARITY_MIN 3.5f /* one note in 33 */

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
    bool has_keyword;
};

static void parsing_clear(struct parsing *parsing)
{
    dictionary_clear(&parsing->text_stems);
    dictionary_clear(&parsing->tag_stems);
}

static void word_clear(struct query_word *word)
{
    free(word->in_texts.items);
    free(word->in_tags.items);
}

static bool look_up_once(struct parsing *parsing, enum section_kind kind, const struct term *term, size_t stem,
                         struct matches *matches)
{
    struct dictionary *stems = kind == SECTION_WORDS ? &parsing->text_stems : &parsing->tag_stems;
    size_t known = stems->count;
    uint32_t number = dictionary_add(stems, term->stems[stem]);
    return number != NO_KEY && (number < known || matches_add(matches, parsing->query->view, kind, term, stem));
}

/* A rare word tells what a longer passage is about. */
static struct weight weight_of(float rarity, bool is_lent)
{
    return (struct weight){ rarity, !is_lent ? 0 : rarity >= PASSAGE_RARITY_MIN ? PASSAGE_NOTES : CONTEXT_NOTES };
}

static void weigh(const struct view *view, enum role role, struct query_word *word)
{
    size_t count = word->in_texts.count, others = 0;
    for (size_t i = 0; role == ROLE_SHORT_NAME && i < count; i++)
        others += !(match_likeness(word->in_texts.items[i]) & HAS_CAPITALS);
    float rarity = rarity_of(view, count), trust = role == ROLE_FOREIGN_STOP_WORD ? FOREIGN_STOP_WORD : 1;
    bool is_lent = count < COMMON_NOTES_MIN || rarity > COMMON_RARITY;
    /* "Will" is rare, however many notes have "will". */
    if (others < count)
        word->weights[true] = weight_of(rarity_of(view, count - others) * trust, is_lent);
    if (others)
        word->weights[false] = weight_of(rarity * (others < count ? OTHER_CAPITALS : 1), is_lent);
    /* A word is no rarer in tags than it is in texts. */
    if (word->in_tags.count)
        word->tag_rarity = word->in_tags.count > count ? rarity_of(view, word->in_tags.count) : rarity;
}

static bool add_word(struct parsing *parsing, const struct term *term, bool may_be_tag)
{
    struct text_query *query = parsing->query;
    if (!ARRAY_RESERVE(query->words, query->word_capacity, query->word_count + 1))
        return false;
    struct query_word *word = &query->words[query->word_count++];
    *word = (struct query_word){ 0 };
    for (size_t stem = 0; stem < term->stem_count; stem++)
        if (!look_up_once(parsing, SECTION_WORDS, term, stem, &word->in_texts))
            return false;
    if (may_be_tag && !look_up_once(parsing, SECTION_TAG_WORDS, term, 0, &word->in_tags))
        return false;
    if (word->in_tags.count == query->view->count) /* it tells no notes apart */
        word->in_tags.count = 0;
    query->terms += word->in_texts.count > 0;
    if (word->in_texts.count || word->in_tags.count)
        weigh(query->view, term->role, word);
    else
        word_clear(&query->words[--query->word_count]);
    return true;
}

static bool take_keyword(const struct term *term, void *context)
{
    struct parsing *parsing = context;
    parsing->query->stop_words |= term->stop_bit;
    if (term->role == ROLE_STOP_WORD)
        return true;
    parsing->has_keyword |= term->role != ROLE_STOP_NAME;
    return add_word(parsing, term, term->role != ROLE_FOREIGN_STOP_WORD);
}

static bool take_any_word(const struct term *term, void *context)
{
    struct term keyword = *term;
    keyword.role = ROLE_KEYWORD;
    return add_word(context, &keyword, false);
}

/* Stop words find notes only for a text that has no other words. */
static bool add_words(struct text_query *query, struct splitter *splitter, const char *text)
{
    __attribute__((cleanup(parsing_clear))) struct parsing parsing = { .query = query };
    if (!splitter_split(splitter, text, SPLIT_QUERY, take_keyword, &parsing))
        return false;
    if (parsing.has_keyword || query->terms)
        return true;
    dictionary_clear(&parsing.text_stems);
    return splitter_split(splitter, text, SPLIT_QUERY, take_any_word, &parsing);
}

/* ---- Dates ---- */

/* The date's bitmap for notes of these days, or NULL. */
static uint64_t *bitmap_for(const struct query_date *date, struct day_range named, struct day_range days)
{
    int64_t first = named.first, last = named.last;
    if (first < YEAR_DAYS) { /* of any year: the last one in which it has begun */
        int64_t shift = (days.last - first + DAYS_BEFORE) / YEAR_DAYS * YEAR_DAYS;
        first += shift;
        last += shift;
    }
    if (days.first > last + DAYS_AFTER || days.last < first - DAYS_BEFORE)
        return NULL;
    return days.first <= last && days.last >= first ? date->within : date->near;
}

static void mark_list(struct view_part part, struct posting_list list, uint64_t *positions)
{
    for (size_t i = 0; i < list.count; i++) {
        uint32_t slot = posting_slot(list.items[i]);
        if (slot < part.segment->summary.count && view_passes(&part, slot))
            bits_add(positions, view_position(&part, slot));
    }
}

static void mark_days(const struct view_part *part, struct day_range named, struct query_date *date)
{
    const struct section *section = &part->segment->sections[SECTION_DAYS];
    for (size_t key = postings_key_count(section); key--;) {
        uint64_t *positions = bitmap_for(date, named, inverted_days(part->segment, key));
        if (positions)
            mark_list(*part, postings_list(section, key), positions);
    }
}

static bool add_date(struct text_query *query, struct day_range named)
{
    const struct view *view = query->view;
    size_t words = bits_words(view->count), count = 0;
    uint64_t *bitmaps = calloc(2 * words, sizeof *bitmaps);
    if (!bitmaps)
        return false;
    struct query_date date = { bitmaps, bitmaps + words, .is_year = named.last - named.first == YEAR_DAYS - 1 };
    for (size_t i = 0; i < view->part_count; i++)
        mark_days(&view->parts[i], named, &date);
    for (size_t i = 0; i < words; i++) {
        date.near[i] |= date.within[i];
        count += (size_t)count_bits(date.near[i]);
    }
    if (!count) {
        free(bitmaps);
        return true;
    }
    date.rarity = rarity_of(view, count);
    query->dates[query->date_count++] = date;
    query->terms++;
    return true;
}

bool text_query_init(struct text_query *query, const struct view *view, struct splitter *splitter, const char *text)
{
    *query = (struct text_query){ .view = view };
    struct dates dates;
    if (!add_words(query, splitter, text) || !dates_find(text, &dates))
        return false;
    for (size_t i = 0; i < dates.count; i++)
        if (!add_date(query, dates.items[i]))
            return false;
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
