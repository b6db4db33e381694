/*
 * endings.c - how much of a word its English stem keeps, see endings.h
 *
 * Whatever Snowball's stemmer cuts off or replaces is a chain of these pieces and of doubled letters, perhaps with a
 * final s. Not each such chain is cut off.
 */
#include "server/words/endings.h"

#define PIECES_PER_LETTER 8
#define EXCEPTION_BYTES_MAX 5 /* "dying" has the stem "die" */

/* clang-format off */
#define ANYWHERE(letters) { letters, sizeof letters - 1, 1 }
#define LATE(letters) { letters, sizeof letters - 1, 4 } /* only behind two vowels and two consonants */
/* clang-format on */

struct piece {
    char letters[5];
    uint8_t length, begin_min;
};

/* By their last letter. */
static const struct piece pieces['z' + 1][PIECES_PER_LETTER] = {
    ['c'] = { LATE("anc"), LATE("enc"), LATE("ic") },
    ['d'] = { ANYWHERE("ed") },
    ['e'] = { ANYWHERE("e") },
    ['g'] = { ANYWHERE("ing") },
    ['i'] = { LATE("i"), ANYWHERE("li") },
    ['l'] = { LATE("al"), LATE("abl"), LATE("ibl"), LATE("abil"), LATE("ibil"), ANYWHERE("ful") },
    ['m'] = { LATE("ism") },
    ['n'] = { LATE("ion") },
    ['r'] = { LATE("er"), LATE("or") },
    ['s'] = { LATE("ous"), ANYWHERE("ness") },
    ['t'] = { LATE("at"), LATE("it"), LATE("ant"), LATE("ent"), LATE("ment"), LATE("ist"), ANYWHERE("ilit") },
    ['v'] = { LATE("iv") },
    ['y'] = { ANYWHERE("y"), ANYWHERE("ly") },
    ['z'] = { LATE("iz") },
};

static bool ends_with(const char *word, size_t end, const struct piece *piece)
{
    if (end < (size_t)piece->begin_min + piece->length)
        return false;
    for (size_t left = piece->length; left;)
        if (word[--end] != piece->letters[--left])
            return false;
    return true;
}

/* Bit n stands for a piece of n letters that ends here. */
static unsigned pieces_before(const char *word, size_t end)
{
    unsigned char last = (unsigned char)word[end - 1];
    if (last > 'z')
        return 0;

    unsigned lengths = end > 2 && word[end - 2] == word[end - 1] ? 2 : 0;
    for (const struct piece *piece = pieces[last]; piece->length; piece++)
        if (ends_with(word, end, piece))
            lengths |= 1u << piece->length;
    return lengths;
}

size_t stem_keeps_bytes(struct key word)
{
    if (word.length <= EXCEPTION_BYTES_MAX)
        return 0;

    /* Bit n: a chain begins n bytes before `kept`. */
    size_t kept = word.length;
    unsigned chains = word.bytes[kept - 1] == 's' ? 2 : 0;
    while (kept && (chains |= pieces_before(word.bytes, kept))) {
        int step = __builtin_ctz(chains);
        kept -= (size_t)step;
        chains = chains >> step & ~1u;
    }
    return kept;
}
