/* phrases.c - finds the phrases of a query, and compares them with notes, see phrases.h */
#include "server/search/phrases.h"

#include <ctype.h>
#include <sys/param.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/utf8.h"
#include "server/store/rows.h"

#define PHRASE_BYTES_MAX 1024
#define OCCURRENCES_MAX 256 /* of a phrase's letters are examined in one text */
#define IDENTIFIER_BYTES_MIN 7
#define LONE_WORD_BYTES_MIN 4
#define COMPOUND_SHARE 0.1f /* of an identifier's bonus */
#define SPACES " \t\r\n"

/* What a search reads at most for phrases that are not required. */
#define UNQUOTED_NOTES_MAX 1000
#define READ_TERMS_MAX 8000000
#define TERMS_PER_READ 64 /* fetching a note takes as long as comparing so many */

/* Any other gap is the last sign between two words, with GAP_SPACED if they stand apart. */
enum { GAP_NONE, GAP_PART, GAP_SPACED = 0x80 };

enum closeness {
    ABSENT,
    SAME_WORDS, /* 1.2.3 in 1-2-3 */
    EMBEDDED,   /* in 1.2.3.4 */
    VERBATIM,
};

/* ---- Transcripts ---- */

static void transcript_clear(struct transcript *transcript)
{
    buffer_clear(&transcript->letters);
    buffer_clear(&transcript->gaps);
}

static void add_letters(struct transcript *transcript, unsigned gap, struct key folded)
{
    uint8_t *gaps = folded.length ? (uint8_t *)buffer_extend(&transcript->gaps, folded.length) : NULL;
    if (!gaps)
        return;
    memset(gaps, GAP_NONE, folded.length);
    *gaps = (uint8_t)gap;
    buffer_add_bytes(&transcript->letters, folded.bytes, folded.length);
}

static void add_folded(struct transcript *transcript, unsigned gap, struct key typed)
{
    struct letters folded = { 0 }, plain = { 0 };
    fold_cases(typed, &folded);
    fold_marks(letters_key(&folded), &plain);
    add_letters(transcript, gap, letters_key(&plain));
}

static unsigned gap_between(const char *at, const char *end)
{
    unsigned sign = 0, spaced = at == end ? GAP_SPACED : 0;
    for (; at < end; at++)
        if (*at != ' ' && ispunct((unsigned char)*at) && *at != '"' && *at != '\'')
            sign = (unsigned char)*at;
        else
            spaced = GAP_SPACED;
    return sign | spaced;
}

/* In scripts without spaces, each character is a word. False if memory runs out. */
static bool transcribe(struct transcript *transcript, const char *text)
{
    AUTO_BUFFER struct buffer copy = { 0 };
    const char *behind = text = fold_forms(text, &copy);
    for (struct word word = { .end = text }; text && word_next(&word); behind = word.end) {
        unsigned gap = gap_between(behind, word.begin) | (behind == text ? GAP_SPACED : 0);
        struct key parts[WORD_PARTS_MAX];
        size_t count = word_parts(&word, parts);
        for (size_t i = 0; i < count; i++)
            add_folded(transcript, i ? GAP_PART : gap, parts[i]);
        if (!count && !word.is_unspaced)
            (word.is_ascii ? add_letters : add_folded)(transcript, gap, letters_key(&word.letters));
        for (const char *at = word.begin; word.is_unspaced && at < word.end; at += utf8_announced_bytes(*at))
            add_letters(transcript, GAP_SPACED, (struct key){ at, utf8_announced_bytes(*at) });
    }
    buffer_add_bytes(&transcript->gaps, &(uint8_t){ GAP_SPACED }, 1);
    return text && !transcript->letters.failed && !transcript->gaps.failed;
}

/* Of the same letters, by their gaps. */
static enum closeness compare_gaps(const uint8_t *wanted, const uint8_t *found, size_t length)
{
    bool is_same = true;
    for (size_t i = 1; i < length; i++) {
        if (wanted[i] > GAP_PART && found[i] == GAP_NONE)
            return ABSENT;
        is_same &= MAX(wanted[i], GAP_PART) == MAX(found[i], GAP_PART);
    }
    int sign = wanted[0] & ~GAP_SPACED;
    bool lacks_sign = sign && strchr("#$+-./@", sign) && found[0] != wanted[0];
    return !is_same ? SAME_WORDS : found[0] & found[length] & GAP_SPACED && !lacks_sign ? VERBATIM : EMBEDDED;
}

static enum closeness find_in(const struct transcript *text, const struct transcript *phrase, enum closeness best)
{
    const uint8_t *gaps = (const uint8_t *)text->gaps.data;
    size_t length = phrase->letters.length, left = OCCURRENCES_MAX;
    const char *letters = text->letters.data, *wanted = phrase->letters.data;
    for (size_t at = 0; at + length <= text->letters.length && left && best < VERBATIM; at++) {
        if (letters[at] != *wanted || !gaps[at] || !gaps[at + length] || memcmp(letters + at, wanted, length))
            continue;
        enum closeness closeness = compare_gaps((const uint8_t *)phrase->gaps.data, gaps + at, length);
        best = MAX(best, closeness);
        left--;
    }
    return best;
}

/* ---- The phrases of a query ---- */

static void drop_last(struct phrases *phrases)
{
    transcript_clear(&phrases->items[--phrases->count].transcript);
    free(phrases->items[phrases->count].candidates.bits);
}

static bool has_any(struct key text, const char *characters)
{
    while (*characters && !memchr(text.bytes, *characters, text.length))
        characters++;
    return *characters;
}

/* A lone word is left to BM25, unless notes may have it in pieces: 1250, getUserById. */
static bool is_worth_comparing(const struct phrase *phrase, struct key typed)
{
    if (phrase->words != 1 || phrase->kind == PHRASE_QUOTED)
        return phrase->words;
    return typed.length >= LONE_WORD_BYTES_MIN && phrase->kind == PHRASE_WHOLE_QUERY &&
           (has_any(typed, "0123456789") ||
            memchr(phrase->transcript.gaps.data, GAP_PART, phrase->transcript.gaps.length));
}

static int add_phrase(struct phrases *phrases, enum phrase_kind kind, struct key typed, struct problem *problem)
{
    if (phrases->count == PHRASES_MAX || typed.length > PHRASE_BYTES_MAX) {
        if (kind != PHRASE_QUOTED || !phrases->are_required)
            return 0;
        return problem_invalid(
            problem, "query",
            "require_phrases takes up to %d phrases of up to %d bytes; ask with fewer or shorter ones", PHRASES_MAX,
            PHRASE_BYTES_MAX);
    }
    struct phrase *phrase = &phrases->items[phrases->count++];
    *phrase = (struct phrase){ .kind = kind };
    AUTO_FREE char *text = strndup(typed.bytes, typed.length);
    if (!text || !transcribe(&phrase->transcript, text))
        return problem_no_memory(problem);
    for (size_t i = 0; i < phrase->transcript.letters.length; i++)
        phrase->words += (uint8_t)phrase->transcript.gaps.data[i] > GAP_PART;
    if (!is_worth_comparing(phrase, typed))
        drop_last(phrases);
    else if (!note_set_add_having(&phrase->candidates, phrases->view, phrases->splitter, text))
        return problem_no_memory(problem);
    else if (kind == PHRASE_WHOLE_QUERY && has_any(typed, SPACES) && phrase->candidates.count > UNQUOTED_NOTES_MAX)
        phrase->candidates.count = 0;
    return 0;
}

static int add_quoted(struct phrases *phrases, const char *text, struct problem *problem)
{
    for (const char *begin, *end; (begin = strchr(text, '"')) && (end = strchr(++begin, '"')); text = end + 1)
        if (add_phrase(phrases, PHRASE_QUOTED, (struct key){ begin, (size_t)(end - begin) }, problem))
            return problem->status;
    return 0;
}

/* Words that only signs part. */
static int add_compounds(struct phrases *phrases, const char *text, struct problem *problem)
{
    for (struct word word = { .end = text }; word_next(&word);) {
        struct key typed = { word.begin, 0 };
        for (struct word next = word; word_next(&next) && gap_between(word.end, next.begin) < GAP_SPACED; word = next)
            typed.length = (size_t)(next.end - typed.bytes);
        if (!typed.length)
            continue;
        bool is_identifier =
            has_any(typed, "0123456789_@") || (typed.length >= IDENTIFIER_BYTES_MIN && has_any(typed, "./:\\"));
        bool is_version = *typed.bytes == 'v' && isdigit((unsigned char)typed.bytes[1]); /* notes may omit the v */
        if (add_phrase(phrases, is_identifier ? PHRASE_IDENTIFIER : PHRASE_COMPOUND, typed, problem) ||
            (is_version &&
             add_phrase(phrases, PHRASE_IDENTIFIER, (struct key){ typed.bytes + 1, typed.length - 1 }, problem)))
            return problem->status;
    }
    return 0;
}

/* The last written ones stay, whatever the search's limit is. */
static void limit_candidates(struct phrases *phrases)
{
    size_t word = bits_words(phrases->view->count);
    for (size_t terms = 0; word && terms < READ_TERMS_MAX; word--)
        FOR_EACH_SLOT(bit, &phrases->candidates[word - 1], 64)
            terms += TERMS_PER_READ + view_entry(phrases->view, 64 * (word - 1) + bit)->terms;
    memset(phrases->candidates, 0, word * sizeof *phrases->candidates);
}

static int gather_candidates(struct phrases *phrases, struct problem *problem)
{
    size_t words = bits_words(phrases->view->count);
    array_each(phrases->items, phrases->count, phrase) {
        if (phrase->candidates.count && !phrases->candidates &&
            !(phrases->candidates = calloc(words, sizeof(uint64_t))))
            return problem_no_memory(problem);
        for (size_t i = 0; phrase->candidates.count && i < words; i++)
            phrases->candidates[i] |= phrase->candidates.bits[i];
    }
    array_each_while(phrases->items, phrases->count, phrase, phrases->candidates && phrases->are_required)
        for (size_t i = 0; phrase->kind == PHRASE_QUOTED && i < words; i++)
            phrases->candidates[i] &= phrase->candidates.count ? phrase->candidates.bits[i] : 0;
    if (phrases->candidates && !phrases->are_required)
        limit_candidates(phrases);
    return 0;
}

int phrases_init(struct phrases *phrases, const struct view *view, struct splitter *splitter, struct reader *reader,
                 const struct query *query, struct problem *problem)
{
    *phrases = (struct phrases){ view, splitter, reader, .are_required = query->requires_phrases };
    AUTO_BUFFER struct buffer copy = { 0 };
    const char *text = fold_forms(query->text, &copy);
    if (!text)
        return problem_no_memory(problem);
    int status = add_quoted(phrases, text, problem);
    if (!status && !phrases->count)
        status = add_phrase(phrases, phrases->are_required ? PHRASE_QUOTED : PHRASE_WHOLE_QUERY,
                            (struct key){ text, strlen(text) }, problem);
    return FIRST_FAILURE(status, add_compounds(phrases, text, problem), gather_candidates(phrases, problem));
}

void phrases_clear(struct phrases *phrases)
{
    while (phrases->count)
        drop_last(phrases);
    free(phrases->candidates);
}

bool phrases_quote(const struct phrases *phrases, const struct word *word)
{
    __attribute__((cleanup(transcript_clear))) struct transcript alone = { 0 };
    add_folded(&alone, GAP_SPACED, letters_key(&word->letters));
    array_each_while(phrases->items, phrases->count, phrase, alone.letters.length && alone.gaps.length)
        if (phrase->kind == PHRASE_QUOTED && find_in(&phrase->transcript, &alone, ABSENT))
            return true;
    return false;
}

/* ---- Bonuses ---- */

void phrases_weigh(struct phrases *phrases, float rarest_word, float unreached)
{
    array_each(phrases->items, phrases->count, phrase)
        if (phrase->kind >= PHRASE_IDENTIFIER) {
            phrase->bonus = rarest_word * (float)phrase->words * (phrase->kind == PHRASE_COMPOUND ? COMPOUND_SHARE : 1);
            unreached += phrase->bonus;
        }
    /* Each step of closeness outweighs all else. */
    array_each(phrases->items, phrases->count, phrase)
        if (phrase->kind < PHRASE_IDENTIFIER)
            phrase->bonus = VERBATIM * unreached;
}

float phrases_bound(const struct phrases *phrases, uint32_t position)
{
    float bonus = 0;
    array_each_while(phrases->items, phrases->count, phrase, phrases_concern(phrases, position))
        bonus += note_set_has(&phrase->candidates, position) ? phrase->bonus : 0;
    return bonus;
}

/* A phrase lies within the text, or within one value of a tag. */
static void compare_note(const struct phrases *phrases, uint32_t position, enum closeness found[PHRASES_MAX])
{
    AUTO_ARENA struct arena arena = { 0 };
    struct database *database = &phrases->reader->database;
    struct note note;
    if (!rows_read_note(database, view_number(phrases->view, position), false, &arena, &note))
        return;
    for (size_t field = 0; field <= note.tag_count; field++) {
        __attribute__((cleanup(transcript_clear))) struct transcript transcript = { 0 };
        if (!transcribe(&transcript, field ? note.tags[field - 1].value : note.text))
            database_fail(database, SQLITE_NOMEM);
        for (size_t i = 0; i < phrases->count && !database->failure; i++)
            if (note_set_has(&phrases->items[i].candidates, position))
                found[i] = find_in(&transcript, &phrases->items[i].transcript, found[i]);
    }
}

float phrases_add_bonus(const struct phrases *phrases, uint32_t position, float score)
{
    enum closeness found[PHRASES_MAX] = { ABSENT };
    if (phrases_concern(phrases, position))
        compare_note(phrases, position, found);
    float bonus = 0;
    for (size_t i = 0; i < phrases->count; i++) {
        if (!found[i] && phrases->are_required && phrases->items[i].kind == PHRASE_QUOTED)
            return 0;
        bonus += phrases->items[i].bonus * ((float)found[i] / VERBATIM);
    }
    return score + bonus;
}
