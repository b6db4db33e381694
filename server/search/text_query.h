/* text_query.h - the words and dates of a query's text, each with its weight and the notes of a view that have it */
#ifndef SERVER_SEARCH_TEXT_QUERY_H
#define SERVER_SEARCH_TEXT_QUERY_H

#include "server/index/segment/facets.h"
#include "server/search/phrases.h"

#define PASSAGE_NOTES 8 /* on each side */

struct weight {
    float rarity;
    uint32_t reach; /* to how many notes on each side the word is lent; at most PASSAGE_NOTES */
};

/* Some note has it or a variant, in its text or in a tag. */
struct query_word {
    struct matches in_texts, in_tags;
    struct weight weights[2]; /* by whether a match HAS_CAPITALS */
    float tag_rarity;
    struct note_set variants; /* may also have notes with the word itself */
    float variant_score;
    bool is_known; /* some note has the word itself */
};

/* Some note is near it. */
struct query_date {
    uint64_t *within, *beside; /* padded bitmaps of the notes of its days, and of those around them */
    float rarity;
    bool is_year; /* or just a number */
};

struct text_query {
    const struct view *view;
    struct query_word *words;
    size_t word_count, word_capacity;
    struct query_date dates[DATES_MAX];
    size_t date_count;
    uint32_t terms;      /* the dates, and the words that are in a text */
    uint64_t stop_words; /* as in an entry */
    bool hits_all;       /* a word is in the tags of all notes */
    float faint_score;   /* makes a hit, but is less than any word of a note's own gives */
    float rarest;        /* the rarity of a word of one note */
    int64_t present_us;  /* from which ages count */
};

/* A word that the text repeats counts once. False if memory runs out; the query has to be cleared also then. */
bool text_query_init(struct text_query *query, const struct view *view, struct splitter *splitter,
                     const struct query *asked, const struct phrases *phrases);
void text_query_clear(struct text_query *query);

static inline const struct weight *weight_by_likeness(const struct query_word *word, unsigned likeness)
{
    return &word->weights[(likeness & HAS_CAPITALS) != 0];
}

static inline int64_t spot_time_us(struct spot spot)
{
    return facets_time_us(spot.part->segment, spot.slot);
}

static inline uint32_t word_reach(const struct query_word *word)
{
    return word->weights[word->weights[true].reach > word->weights[false].reach].reach;
}

#endif
