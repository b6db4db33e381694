/* spelling.c - tells from a byte how close two words of one stem are, see spelling.h */
#include "server/words/spelling.h"

#define HAS_MARKS 0x80u
#define HAS_ODD_ENDING 0x40u
#define FORM_STEP (SPELLING_CAPITALS + 1) /* between spellings with the same capitals */

static unsigned plain_spelling(struct key letters, const struct word *word)
{
    unsigned fingerprint = key_fingerprint(letters) >> 26 ^ (unsigned)word->sign;
    return (fingerprint * FORM_STEP | word->capitals) % HAS_MARKS;
}

struct spelling spelling_of(const struct word *word, struct key stem)
{
    struct key letters = letters_key(&word->letters);
    uint8_t typed = (uint8_t)plain_spelling(letters, word);
    struct spelling spelling = { typed, { typed, typed }, (letters.length - stem.length) % 2, word->sign };
    if (word->is_ascii)
        return spelling;

    struct letters plain = { 0 }, spelled = { 0 };
    fold_marks(letters, &plain);
    if (key_equals(letters_key(&plain), letters))
        return spelling;

    spelling.has_odd_ending = (plain.length - stem.length) % 2;
    spelling.typed = (uint8_t)(HAS_MARKS | spelling.has_odd_ending * HAS_ODD_ENDING | typed % HAS_ODD_ENDING);
    spelling.folded[0] = (uint8_t)plain_spelling(letters_key(&plain), word);

    spell_out_umlauts(letters, &spelled);
    plain.length = 0;
    fold_marks(letters_key(&spelled), &plain);
    spelling.folded[1] = (uint8_t)plain_spelling(letters_key(&plain), word);
    return spelling;
}

static void judge_form(uint8_t closeness[SPELLINGS], unsigned spelling, enum closeness verdict)
{
    memset(closeness + (spelling & ~SPELLING_CAPITALS), verdict, FORM_STEP);
}

void spelling_judge(const struct spelling *asked, bool has_older, uint8_t closeness[SPELLINGS])
{
    /* Another sign makes another word, and so may another ending of a name: Julie, July. */
    bool may_be_name = asked->typed & SPELLING_CAPITALS;
    memset(closeness, asked->has_sign || may_be_name ? MATCH_SIMILAR : MATCH_STEM, SPELLINGS);
    for (unsigned spelling = CAPITALS_NONE; !asked->has_sign && spelling < SPELLINGS; spelling += FORM_STEP)
        closeness[spelling] = MATCH_STEM;

    if (!asked->has_sign)
        memset(closeness + HAS_MARKS + asked->has_odd_ending * HAS_ODD_ENDING, MATCH_FOLDED, HAS_ODD_ENDING);
    judge_form(closeness, asked->folded[0], MATCH_FOLDED);
    judge_form(closeness, asked->folded[1], MATCH_FOLDED);

    judge_form(closeness, asked->typed, MATCH_EXACT);
    for (unsigned older = asked->typed % HAS_ODD_ENDING; has_older && older < SPELLINGS; older += HAS_ODD_ENDING)
        judge_form(closeness, older, MATCH_EXACT);
}
