/* variants.h - finds the notes that have a word only nearly: within a longer one, with a typo, or in parts */
#ifndef SERVER_SEARCH_VARIANTS_H
#define SERVER_SEARCH_VARIANTS_H

#include "server/search/matches.h"

/* Some notes of a view. All zero is an empty set. */
struct note_set {
    uint64_t *bits; /* a padded bitmap by position, from malloc; or NULL */
    size_t count;
};

static inline bool note_set_has(const struct note_set *set, uint32_t position)
{
    return set->count && bits_has(set->bits, position);
}

/* Adds the notes that have all words of the text, in their own text or their tags. False if memory runs out. */
bool note_set_add_having(struct note_set *set, const struct view *view, struct splitter *splitter, const char *text);

/* Adds the notes with a variant of the term's word. False if memory runs out. */
bool note_set_add_variants(struct note_set *set, const struct view *view, struct splitter *splitter,
                           const struct term *term, bool with_typos);

#endif
