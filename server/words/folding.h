/* folding.h - makes the ways to write a letter equal, in three steps. All texts are valid UTF-8. */
#ifndef SERVER_WORDS_FOLDING_H
#define SERVER_WORDS_FOLDING_H

#include "common/base/buffer.h"
#include "server/words/key.h"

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
/* Adds folded letters without accents, strokes, and the vowel marks that writers may leave out. */
void fold_marks(struct key letters, struct letters *word);
/* Adds letters of which fold_marks makes "mueller" for "müller", and "aarhus" for "århus". False if they are the same.
 */
bool spell_out_umlauts(struct key letters, struct letters *word);

#endif
