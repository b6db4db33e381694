/* scanner.h - finds the words of a text that comes from fold_forms */
#ifndef SERVER_WORDS_SCANNER_H
#define SERVER_WORDS_SCANNER_H

#include "common/base/buffer.h"
#include "server/words/key.h"

/* ---- folding.c: makes the ways to write a letter equal, in three steps. All texts are valid UTF-8. ---- */

/* A word, of which letters that don't fit are left out. */
#define WORD_BYTES_MAX 256
struct letters {
    size_t length;
    char bytes[WORD_BYTES_MAX];
};

static inline struct key letters_key(const struct letters *letters)
{
    return (struct key){ letters->bytes, letters->length };
}

/* The character here, behind which `at` is moved. */
int32_t read_character(const char **at);

/* The text in NFKC, without invisible characters: itself, or a copy in the empty buffer. NULL if memory runs out. */
const char *fold_forms(const char *text, struct buffer *copy);
/* Adds a character by Unicode's full case folding: "ss" for "ß". */
void fold_case(int32_t character, struct letters *word);
void fold_cases(struct key letters, struct letters *word);
/* Adds folded letters without accents, strokes, and the vowel marks that writers may leave out. */
void fold_marks(struct key letters, struct letters *word);
/* The letter that follows where a letter in folded case is spelled out: 'e' for ü. 0 for most. */
char umlaut_sequel(int32_t letter);
/* Adds letters of which fold_marks makes "mueller" for "müller", and "aarhus" for "århus". False if they are the same.
 */
bool spell_out_umlauts(struct key letters, struct letters *word);
/* The katakana for a hiragana, and the reverse. Any other character stays. */
int32_t other_kana(int32_t character);

/* ---- scanner.c ---- */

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
    uint32_t digits; /* of ASCII, among its letters */
    bool is_mixed;   /* it has digits and letters, or a capital behind its first letter */
    bool is_ascii;
    bool is_unspaced;       /* a run of a script that puts no spaces between words; it has no `letters` */
    struct letters letters; /* in folded case */
};

/* Goes on to the next word, if there is one. */
bool word_next(struct word *word);
/* Makes one of this word and the next, if people also write them so: Wi-Fi, Node.js, R&D, O'Brien. */
bool word_join(const struct word *word, struct word *joined);
/* Makes one number of the groups of digits from this word on: of thousands (1,250), or else of any size if they are
 * many together (+43 660 1234567). */
bool word_join_digits(const struct word *word, bool of_thousands, struct word *joined);

/* The parts of getUserById or INC0042, as they were typed; none of a plain word, or of one that looks like a hash. */
#define WORD_PARTS_MAX 12
size_t word_parts(const struct word *word, struct key parts[WORD_PARTS_MAX]);

/* Whether a character of a script without spaces can be a word: Han, Hangul or an emoji, but no kana or Thai letter. */
bool character_has_meaning(int32_t character);

/* Whether a compound in plain letters may be cut before this byte: after "hagel", but not after "hage". */
#define COMPOUND_PART_BYTES_MIN 3
bool compound_may_part(struct key letters, size_t at);

#endif
