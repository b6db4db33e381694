/*
 * corrections.c - the words that may be meant by one with a typo, see corrections.h
 *
 * A word has hundreds, and stemming them all would take longer than the rest of a search. But a stem keeps the begin of
 * its word, and for nearly all of them no stem of the index begins so.
 */
#include "server/search/corrections.h"

#include <pthread.h>
#include <sys/param.h>
#include <utf8proc.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/utf8.h"
#include "server/words/endings.h"
#include "server/words/languages.h"
#include "server/words/scanner.h"

#define ALPHABET_SPAN 40 /* Unicode has the letters of most alphabets within so many of each other */
#define LETTER_BYTES_MAX 12
#define SIFTED_KEYS_MAX (KEY_GROUPS / 2) /* more would leave few groups empty */

struct alphabet {
    size_t count;
    struct letter {
        size_t length;
        char bytes[LETTER_BYTES_MAX];
    } letters[2 * ALPHABET_SPAN + 1];
};

struct correcting {
    const struct corrector *corrector;
    struct key word;
    struct buffer *text;
    size_t known_bytes; /* of the word */
};

/* The letters around this one, folded. */
static void alphabet_init(struct alphabet *alphabet, int32_t initial)
{
    alphabet->count = 0;
    for (char letter = 'a'; initial < 0x80 && letter <= 'z'; letter++)
        alphabet->letters[alphabet->count++] = (struct letter){ 1, { letter } };

    for (int32_t letter = initial - ALPHABET_SPAN; initial >= 0x80 && letter <= initial + ALPHABET_SPAN; letter++) {
        if (!strstr("Ll Lo Mc Mn", utf8proc_category_string(letter))) /* capitals would fold to these */
            continue;
        struct letters folded = { 0 }, plain = { 0 };
        fold_case(letter, &folded);
        fold_marks(letters_key(&folded), &plain);
        struct letter *added = &alphabet->letters[alphabet->count++];
        added->length = plain.length <= LETTER_BYTES_MAX ? plain.length : 0;
        memcpy(added->bytes, plain.bytes, added->length);
    }
}

/* ---- Sifting ---- */

static const enum section_kind word_sections[] = { SECTION_WORDS, SECTION_TAG_WORDS };

static bool mark_groups(const struct view *view, uint64_t *groups)
{
    size_t keys = 0;
    array_each(view->parts, view->part_count, part) {
        array_each(word_sections, ARRAY_COUNT(word_sections), kind) {
            const struct section *section = &part->segment->sections[*kind];
            keys += postings_key_count(section);
            if (keys > SIFTED_KEYS_MAX || !postings_mark_groups(section, groups))
                return false;
        }
    }
    return true;
}

static uint64_t irregular_groups[KEY_GROUPS / 64];

static void mark_irregular_groups(void)
{
    for (const char *at = irregular_words; *at; at += strspn(at, " /")) {
        struct key word = { at, strcspn(at, " /") };
        bits_add(irregular_groups, key_group(word));
        at += word.length;
    }
}

static void prepare(struct corrector *corrector)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, mark_irregular_groups);
    corrector->has_groups = mark_groups(corrector->view, corrector->groups);
    corrector->is_prepared = true;
}

static bool has_group_of(const struct corrector *corrector, struct key key)
{
    return bits_has(corrector->groups, key_group(key));
}

/* The most of the word's first bytes with which a stem begins, if these are PREFIX_BYTES_MIN or more; otherwise fewer.
 */
static size_t known_bytes(const struct corrector *corrector, struct key word)
{
    if (!has_group_of(corrector, word))
        return 0;

    size_t most = 0;
    array_each(corrector->view->parts, corrector->view->part_count, part) {
        array_each(word_sections, ARRAY_COUNT(word_sections), kind) {
            size_t common = postings_common_bytes(&part->segment->sections[*kind], word);
            most = MAX(most, common);
        }
    }
    return most;
}

/* Whether there may be a stem that keeps only `kept` or a few more of the word's bytes, and so is in another group. */
static bool may_have_short_stem(const struct corrector *corrector, struct key word, size_t kept)
{
    char stem[PREFIX_BYTES_MIN];
    memcpy(stem, word.bytes, sizeof stem);
    for (size_t length = PREFIX_BYTES_MIN - 1; length >= kept; length--) {
        if (has_group_of(corrector, (struct key){ stem, length }))
            return true;
        for (const char *tail = STEM_TAILS; *tail; tail++) {
            stem[length] = *tail;
            if (has_group_of(corrector, (struct key){ stem, length + 1 }))
                return true;
        }
    }
    return false;
}

/* It has so many first bytes in common with the word that is corrected. */
static bool may_have_stem(const struct correcting *correcting, struct key edited, size_t unchanged)
{
    const struct corrector *corrector = correcting->corrector;
    size_t kept = corrector->has_groups ? stem_keeps_bytes(edited) : 0;
    if (!kept || (kept < PREFIX_BYTES_MIN && may_have_short_stem(corrector, edited, kept)))
        return true;
    if (bits_has(irregular_groups, key_group(edited)) && lexicon_find(edited)->regular.length)
        return true;

    bool is_behind_known = unchanged >= PREFIX_BYTES_MIN && unchanged > correcting->known_bytes;
    return (is_behind_known ? correcting->known_bytes : known_bytes(corrector, edited)) >= MAX(kept, PREFIX_BYTES_MIN);
}

/* ---- Edits ---- */

/* The word with other letters in place of its bytes from `begin` up to `end`. */
static void try_edit(const struct correcting *correcting, size_t begin, size_t end, struct key letters)
{
    struct key word = correcting->word;
    char bytes[WORD_BYTES_MAX + 2 * LETTER_BYTES_MAX], *at = bytes;
    at = mempcpy(at, word.bytes, begin);
    at = mempcpy(at, letters.bytes, letters.length);
    at = mempcpy(at, word.bytes + end, word.length - end);
    struct key edited = { bytes, (size_t)(at - bytes) };

    if (!may_have_stem(correcting, edited, begin))
        return;
    buffer_add_bytes(correcting->text, edited.bytes, edited.length);
    buffer_add(correcting->text, " ");
}

/* Swaps the letter from `at` up to `next` with the following one. */
static void try_swap(const struct correcting *correcting, size_t at, size_t next)
{
    const char *word = correcting->word.bytes;
    size_t second = utf8_announced_bytes(word[next]);
    char swapped[2 * LETTER_BYTES_MAX];
    memcpy(mempcpy(swapped, word + next, second), word + at, next - at);
    try_edit(correcting, at, next + second, (struct key){ swapped, next + second - at });
}

void corrections_write(struct buffer *text, struct corrector *corrector, struct key word, bool is_short)
{
    if (!corrector->is_prepared)
        prepare(corrector);
    struct correcting correcting = { corrector, word, text, known_bytes(corrector, word) };
    struct alphabet alphabet;
    alphabet_init(&alphabet, read_character(&(const char *){ word.bytes }));

    for (size_t at = 0, next; at <= word.length; at = next) {
        next = at + (at < word.length ? utf8_announced_bytes(word.bytes[at]) : 1);
        bool may_be_wrong = at < word.length && !is_short;
        array_each(alphabet.letters, alphabet.count, letter) {
            struct key added = { letter->bytes, letter->length };
            if (at < word.length && key_equals(added, (struct key){ word.bytes + at, next - at }))
                continue; /* that gives the word itself, or what is tried behind this letter */
            try_edit(&correcting, at, at, added);
            if (may_be_wrong)
                try_edit(&correcting, at, next, added);
        }
        if (may_be_wrong)
            try_edit(&correcting, at, next, (struct key){ "", 0 });
        if (next < word.length)
            try_swap(&correcting, at, next);
    }
}
