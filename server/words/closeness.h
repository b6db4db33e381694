/*
 * closeness.h - the scale on which a note's word matches that of a query
 *
 * Ranking and required phrases both go by it, see docs/server/search.md. Capitals are no part of it.
 */
#ifndef SERVER_WORDS_CLOSENESS_H
#define SERVER_WORDS_CLOSENESS_H

enum closeness {
    MATCH_NONE,
    MATCH_PART,    /* Schäden in Hagelschäden, 虾 in 对虾; also a prefix, or a word with a typo */
    MATCH_SIMILAR, /* a stem that may be that of another word: Daniel and Daniela, AB+ and AB- */
    MATCH_STEM,    /* repairing and repaired */
    MATCH_FOLDED,  /* Müller, Muller and Mueller; りんご and リンゴ */
    MATCH_EXACT,
};

#define MATCH_REQUIRED MATCH_FOLDED /* the least for each word of a required phrase */
#define MATCH_CERTAIN MATCH_STEM    /* weaker matches lift no note above one that has all words so closely */

/* What a match counts in a score. */
static inline float worth_of(enum closeness closeness)
{
    static const float worths[] = {
        [MATCH_PART] = 0.5f, [MATCH_SIMILAR] = 0.8f, [MATCH_STEM] = 0.9f, [MATCH_FOLDED] = 0.95f, [MATCH_EXACT] = 1,
    };
    return worths[closeness];
}

#endif
