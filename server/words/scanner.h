/* scanner.h - finds the words of a text that comes from fold_forms */
#ifndef SERVER_WORDS_SCANNER_H
#define SERVER_WORDS_SCANNER_H

#include "server/words/folding.h"

enum capitals {
    CAPITALS_NONE,
    CAPITALS_OF_SENTENCE, /* one, where any word would have it */
    CAPITALS_OF_NAME,     /* one, within a sentence */
    CAPITALS_SEVERAL,
};

/* To begin, set `end` to the text and `begin` to NULL. */
struct word {
    const char *begin, *end; /* in the text */
    char joint;              /* the character of ASCII that alone parts it from the word before; or 0 */
    char sign;               /* behind it, and not among its letters: Disney+, B-, A*; or 0 */
    enum capitals capitals;
    bool is_ascii;
    bool is_unspaced;       /* a run of a script that puts no spaces between words; it has no `letters` */
    struct letters letters; /* in folded case */
};

/* Goes on to the next word, if there is one. */
bool word_next(struct word *word);
/* Makes one of this word and the next, if people also write them so: Wi-Fi, Node.js, R&D, O'Brien. */
bool word_join(const struct word *word, struct word *joined);

#endif
