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
#define PLAIN_GAIN 0.01f /* less than a question loses, or half a year of age */

/* The punctuation of a sentence, which is no part of an identifier that it surrounds. */
#define OPENERS "([{<*`"
#define CLOSERS ")]}>*`.,;:!?"
#define EDGE_SIGNS "#$%&+-./:@\\^_~" /* may begin or end an identifier */

#define PLAIN_NOTES_MAX 1000 /* with more candidates, a plain phrase or an identifier of one word is ignored */
#define COST_MAX 8000000     /* of a search, in terms that are compared with a phrase */
#define COST_OF_FETCH 64

enum gap { GAP_NONE, GAP_PART, GAP_SIGNS, GAP_SPACE };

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
    buffer_clear(&transcript->literal);
}

static void add_letters(struct transcript *transcript, enum gap gap, struct key folded)
{
    uint8_t *gaps = folded.length ? (uint8_t *)buffer_extend(&transcript->gaps, folded.length) : NULL;
    if (!gaps)
        return;
    memset(gaps, GAP_NONE, folded.length);
    *gaps = (uint8_t)gap;
    buffer_add_bytes(&transcript->letters, folded.bytes, folded.length);
    buffer_add_bytes(&transcript->literal, folded.bytes, folded.length);
}

static void add_folded(struct transcript *transcript, enum gap gap, struct key typed)
{
    struct letters folded = { 0 }, plain = { 0 };
    fold_cases(typed, &folded);
    fold_marks(letters_key(&folded), &plain);
    add_letters(transcript, gap, letters_key(&plain));
}

static void add_signs(struct buffer *literal, const char *at, const char *end)
{
    for (; at < end; at++)
        if (!isspace((unsigned char)at[0]) || !isspace((unsigned char)at[1]))
            buffer_add_bytes(literal, isspace((unsigned char)*at) ? " " : at, 1);
}

/* Whether an identifier goes on with this byte. */
static bool is_joining(char byte)
{
    return isgraph((unsigned char)byte) && byte != '"' && byte != '\'';
}

/* Between two words. Those of C++17 touch. */
static enum gap gap_between(const char *at, const char *end)
{
    bool is_joined = at < end || at[-1] == '+';
    while (is_joined && at < end)
        is_joined = is_joining(*at++);
    return is_joined ? GAP_SIGNS : GAP_SPACE;
}

/* In scripts without spaces, each character is a word. False if memory runs out. */
static bool transcribe(struct transcript *transcript, const char *text)
{
    AUTO_BUFFER struct buffer copy = { 0 };
    const char *behind = text = fold_forms(text, &copy);
    if (!text)
        return false;
    for (struct word word = { .end = text }; word_next(&word); behind = word.end) {
        enum gap gap = behind == text ? GAP_SPACE : gap_between(behind, word.begin);
        add_signs(&transcript->literal, behind, word.begin);
        struct key parts[WORD_PARTS_MAX];
        size_t count = word_parts(&word, parts);
        for (size_t i = 0; i < count; i++)
            add_folded(transcript, i ? GAP_PART : gap, parts[i]);
        if (!count && !word.is_unspaced)
            (word.is_ascii ? add_letters : add_folded)(transcript, gap, letters_key(&word.letters));
        for (const char *at = word.begin; word.is_unspaced && at < word.end; at += utf8_announced_bytes(*at))
            add_letters(transcript, GAP_SPACE, (struct key){ at, utf8_announced_bytes(*at) });
    }
    add_signs(&transcript->literal, behind, behind + strlen(behind));
    buffer_add_bytes(&transcript->gaps, &(uint8_t){ GAP_SPACE }, 1);
    return !transcript->letters.failed && !transcript->gaps.failed && !transcript->literal.failed;
}

/* A text may not run two words of a phrase together, nor have a space within one, except between digits. */
static bool gap_fits(enum gap wanted, enum gap found, char letter)
{
    return found == GAP_NONE ? wanted <= GAP_PART : wanted || found != GAP_SPACE || isdigit((unsigned char)letter);
}

static bool has_words(const struct transcript *text, const struct transcript *phrase)
{
    size_t length = phrase->letters.length, left = OCCURRENCES_MAX;
    const char *letters = text->letters.data, *gaps = text->gaps.data, *wanted = phrase->letters.data;
    for (size_t at = 0; at + length <= text->letters.length && left; at++) {
        if (letters[at] != *wanted || !gaps[at] || !gaps[at + length] || memcmp(letters + at, wanted, length))
            continue;
        for (size_t i = 0; gap_fits(phrase->gaps.data[i], gaps[at + i], wanted[i]);)
            if (++i == length)
                return true;
        left--;
    }
    return false;
}

static enum closeness closeness_of(const struct transcript *text, const struct phrase *phrase)
{
    if (!has_words(text, &phrase->transcript))
        return ABSENT;
    size_t count = 0;
    const char *first = text->literal.data, *wanted = phrase->transcript.literal.data;
    for (const char *at = first; count < OCCURRENCES_MAX && (at = strstr(at, wanted)); at++, count++) {
        const char *begin = at, *end = at + strlen(wanted);
        while (begin > first && strchr(OPENERS, begin[-1]))
            begin--;
        if ((begin == first || !is_joining(begin[-1])) && !is_joining(end[strspn(end, CLOSERS)]))
            return VERBATIM;
    }
    bool is_bare_word = phrase->kind == PHRASE_IDENTIFIER && phrase->words == 1; /* the a of -a */
    return count ? EMBEDDED : is_bare_word ? ABSENT : SAME_WORDS;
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

static struct key trim(const char *begin, const char *end)
{
    while (begin < end && strchr(OPENERS " \t\r\n'\"", *begin))
        begin++;
    while (end > begin && strchr(CLOSERS " \t\r\n'\"", end[-1]))
        end--;
    return (struct key){ begin, (size_t)(end - begin) };
}

/* A lone word is left to BM25, unless it has signs, or notes may have it in pieces: .env, 1250, getUserById. */
static bool is_worth_comparing(const struct phrase *phrase, struct key typed)
{
    const struct transcript *transcript = &phrase->transcript;
    if (phrase->words != 1 || phrase->kind == PHRASE_QUOTED || transcript->literal.length > transcript->letters.length)
        return phrase->words;
    return typed.length >= LONE_WORD_BYTES_MIN && phrase->kind == PHRASE_SOLE &&
           (has_any(typed, "0123456789") || memchr(transcript->gaps.data, GAP_PART, transcript->gaps.length));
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
    for (size_t i = 0; i < phrase->transcript.letters.length; i++) {
        phrase->words += phrase->transcript.gaps.data[i] > GAP_PART;
        if (i && kind == PHRASE_SOLE && phrase->transcript.gaps.data[i] == GAP_SPACE)
            phrase->kind = PHRASE_PLAIN;
    }
    if (!is_worth_comparing(phrase, typed))
        drop_last(phrases);
    else if (!note_set_add_having(&phrase->candidates, phrases->view, phrases->splitter, text))
        return problem_no_memory(problem);
    else if ((phrase->kind == PHRASE_PLAIN || (kind == PHRASE_IDENTIFIER && phrase->words == 1)) &&
             phrase->candidates.count > PLAIN_NOTES_MAX)
        phrase->candidates.count = 0;
    return 0;
}

static int add_quoted(struct phrases *phrases, const char *text, struct problem *problem)
{
    for (const char *begin, *end; (begin = strchr(text, '"')) && (end = strchr(++begin, '"')); text = end + 1)
        if (add_phrase(phrases, PHRASE_QUOTED, trim(begin, end), problem))
            return problem->status;
    return 0;
}

/* Words with punctuation but no space between them, or with signs at their ends. */
static int add_compounds(struct phrases *phrases, const char *text, struct problem *problem)
{
    for (struct word word = { .end = text }; word_next(&word);) {
        const char *begin = word.begin;
        for (struct word next = word; word_next(&next) && gap_between(word.end, next.begin) == GAP_SIGNS;)
            word = next;
        size_t bare_length = (size_t)(word.end - begin);
        while (begin > text && strchr(EDGE_SIGNS, begin[-1]))
            begin--;
        struct key typed = trim(begin, word.end + strspn(word.end, EDGE_SIGNS));
        if (typed.bytes == word.begin && typed.length == bare_length)
            continue;
        bool is_identifier = typed.length > bare_length || has_any(typed, "0123456789_@") ||
                             (typed.length >= IDENTIFIER_BYTES_MIN && has_any(typed, "./:\\"));
        bool is_version = *typed.bytes == 'v' && isdigit((unsigned char)typed.bytes[1]); /* notes may omit the v */
        if (add_phrase(phrases, is_identifier ? PHRASE_IDENTIFIER : PHRASE_PLAIN, typed, problem) ||
            (is_version &&
             add_phrase(phrases, PHRASE_IDENTIFIER, (struct key){ typed.bytes + 1, typed.length - 1 }, problem)))
            return problem->status;
    }
    return 0;
}

static size_t cost_of(const struct phrases *phrases, size_t position)
{
    return COST_OF_FETCH + phrases->count * view_entry(phrases->view, position)->terms;
}

/* The last written ones stay, whatever the search's limit is. */
static void limit_candidates(struct phrases *phrases)
{
    size_t word = bits_words(phrases->view->count);
    for (size_t cost = 0; word && cost < COST_MAX; word--)
        FOR_EACH_SLOT(bit, &phrases->candidates[word - 1], 64)
            cost += cost_of(phrases, 64 * (word - 1) + bit);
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
        status = add_phrase(phrases, phrases->are_required ? PHRASE_QUOTED : PHRASE_SOLE,
                            trim(text, text + strlen(text)), problem);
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
    add_folded(&alone, GAP_SPACE, letters_key(&word->letters));
    array_each_while(phrases->items, phrases->count, phrase, alone.letters.length && alone.gaps.length)
        if (phrase->kind == PHRASE_QUOTED && has_words(&phrase->transcript, &alone))
            return true;
    return false;
}

/* ---- Bonuses ---- */

void phrases_weigh(struct phrases *phrases, float rarest_word, float unreached)
{
    /* By the square, an identifier outweighs its parts however often a note repeats them. */
    array_each(phrases->items, phrases->count, phrase)
        if (phrase->kind == PHRASE_IDENTIFIER)
            unreached += phrase->bonus = rarest_word * (float)(phrase->words * phrase->words);
        else if (phrase->kind == PHRASE_PLAIN)
            unreached *= 1 + (phrase->gain = PLAIN_GAIN);
    /* Each step of closeness outweighs all else. */
    array_each(phrases->items, phrases->count, phrase)
        if (phrase->kind < PHRASE_IDENTIFIER)
            phrase->bonus = VERBATIM * unreached;
}

float phrases_bound(const struct phrases *phrases, uint32_t position, float score)
{
    float bonus = 0;
    array_each_while(phrases->items, phrases->count, phrase, phrases_concern(phrases, position))
        bonus += note_set_has(&phrase->candidates, position) ? phrase->bonus + phrase->gain * score : 0;
    return score + bonus;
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
            if (note_set_has(&phrases->items[i].candidates, position)) {
                enum closeness closeness = closeness_of(&transcript, &phrases->items[i]);
                found[i] = MAX(found[i], closeness);
            }
    }
}

float phrases_add_bonus(struct phrases *phrases, uint32_t position, float score)
{
    enum closeness found[PHRASES_MAX] = { ABSENT };
    if (phrases_concern(phrases, position) &&
        (!phrases->are_required || (phrases->cost += cost_of(phrases, position)) <= COST_MAX))
        compare_note(phrases, position, found);
    float bonus = 0;
    for (size_t i = 0; i < phrases->count; i++) {
        if (!found[i] && phrases->are_required && phrases->items[i].kind == PHRASE_QUOTED)
            return 0;
        bonus += (phrases->items[i].bonus + phrases->items[i].gain * score) * ((float)found[i] / VERBATIM);
    }
    return score + bonus;
}

int phrases_problem(const struct phrases *phrases, struct problem *problem)
{
    if (phrases->cost <= COST_MAX)
        return database_problem(&phrases->reader->database, problem);
    return problem_invalid(problem, "query",
                           "too many notes have all words of the required phrases to read them all; "
                           "add a filter or a rarer word in quotes, or leave out require_phrases");
}
