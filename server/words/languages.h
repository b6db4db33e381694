/* languages.h - the languages whose endings are known, and what gives each of them away */
#ifndef SERVER_WORDS_LANGUAGES_H
#define SERVER_WORDS_LANGUAGES_H

#include "server/words/key.h"

/* Its words are in folded case, and parted by spaces. */
struct language {
    const char *name; /* of Snowball's stemmer */
    const char *stop_words;
    const char *letters;               /* beyond ASCII, if it is written in Latin ones */
    int32_t script_first, script_last; /* otherwise */
    const char *months;                /* from January to December, once or several times */
};

#define LANGUAGES 18
#define ENGLISH 0
extern const struct language languages[LANGUAGES];

/* A bit for each index of `languages`. */
typedef uint32_t language_set;
#define LANGUAGE_BIT(index) ((language_set)1 << (index))
#define WIDESPREAD_LANGUAGES (LANGUAGE_BIT(7) - 1) /* English to Dutch */
#define LATIN_LANGUAGES (LANGUAGE_BIT(14) - 1)     /* English to Turkish */
/* Those that write compounds as one word: German, and Dutch to Hungarian. */
#define COMPOUNDING_LANGUAGES (LANGUAGE_BIT(1) | (LANGUAGE_BIT(12) - LANGUAGE_BIT(6)))

/* Those that have all letters of a word in folded case. */
language_set languages_by_letters(struct key word);

/* Whether one or two characters of Chinese, Japanese or Korean have a question word or a particle. These tell nothing
 * about a note, though a pair with one may be rare. */
bool has_function_word(struct key characters);

/* English words, each with the forms that no stemmer leads back to it: "go/went/gone buy/bought". */
extern const char irregular_words[];

/* ---- Looks up the words that languages.c lists ---- */

struct lexeme {
    struct key word;
    struct key regular;   /* "go" for "went"; or empty */
    language_set stop_in; /* where it is a stop word */
    uint8_t stop_number;  /* among the English ones */
    uint8_t month;        /* from 1; or 0 */
};

/* For a word in folded case. All zero if it is not listed. */
const struct lexeme *lexicon_find(struct key word);

#endif
