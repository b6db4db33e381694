/* phrases.c - finds the phrases of a query, and compares them with notes, see phrases.h */
#include "server/search/phrases.h"

#include <ctype.h>
#include <sys/param.h>
#include <utf8proc.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "server/store/rows.h"

#define PHRASE_BYTES_MAX 1024
#define OCCURRENCES_MAX 256 /* of a phrase are examined in one text, */
#define COMPARISONS_MAX 16  /* and beyond these, so many letters for each of its own */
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

/* The signs that make another word of a word, as bits: those behind it, and then those before a number. */
#define SIGNS "+#-*"
enum { SIGN_NEGATIVE = 1 << (sizeof SIGNS - 1), SIGN_POSITIVE = SIGN_NEGATIVE << 1 };

/* Those of amounts, which may stand on either side, also with a space. */
static const char *const units[] = { "%", "$", "€", "£", "¥", "₹", "₩", "°" };

struct detail {
    uint8_t gap;   /* before the letter */
    char sequel;   /* with which the letter may be spelled out */
    uint8_t signs; /* of the word that it ends */
    uint8_t units; /* around the number that it ends, a bit for each */
};

/* The order of the notes that have a phrase. */
enum rank {
    ABSENT,
    SAME_WORDS, /* 1.2.3 in 1-2-3 */
    EMBEDDED,   /* in 1.2.3.4 */
    VERBATIM,
};

struct finding {
    enum closeness closeness; /* of its words */
    enum rank rank;
};

/* ---- Transcripts ---- */

static void transcript_clear(struct transcript *transcript)
{
    buffer_clear(&transcript->letters);
    buffer_clear(&transcript->details);
    buffer_clear(&transcript->literal);
}

static struct detail *details_of(const struct transcript *transcript)
{
    return (struct detail *)transcript->details.data;
}

/* That of the last letter, or one that nobody reads. */
static struct detail *last_detail(const struct transcript *transcript, struct detail *spare)
{
    size_t count = transcript->details.length / sizeof *spare;
    return count ? details_of(transcript) + count - 1 : spare;
}

static void add_letters(struct transcript *transcript, enum gap gap, struct key folded)
{
    size_t bytes = folded.length * sizeof(struct detail);
    struct detail *details = bytes ? (void *)buffer_extend(&transcript->details, bytes) : NULL;
    if (!details)
        return;
    memset(details, 0, bytes);
    details->gap = (uint8_t)gap;
    buffer_add_bytes(&transcript->letters, folded.bytes, folded.length);
    buffer_add_bytes(&transcript->literal, folded.bytes, folded.length);
}

static void add_folded(struct transcript *transcript, enum gap gap, struct key typed)
{
    struct letters folded = { 0 };
    fold_cases(typed, &folded);

    /* Piece by piece, each up to an umlaut. */
    const char *end = folded.bytes + folded.length;
    for (const char *begin = folded.bytes, *at = begin; at < end;) {
        char sequel = (signed char)*at > 0 ? (at++, 0) : umlaut_sequel(read_character(&at));
        if (!sequel && at < end)
            continue;
        struct letters plain = { 0 };
        fold_marks((struct key){ begin, (size_t)(at - begin) }, &plain);
        add_letters(transcript, begin == folded.bytes ? gap : GAP_NONE, letters_key(&plain));
        if (sequel)
            last_detail(transcript, &(struct detail){ 0 })->sequel = sequel;
        begin = at;
    }
}

/* Each character is a word. */
static void add_unspaced(struct transcript *transcript, const struct word *run)
{
    for (const char *at = run->begin; at < run->end;) {
        const char *begin = at;
        int32_t character = read_character(&at);
        add_letters(transcript, GAP_SPACE, (struct key){ begin, (size_t)(at - begin) });
        if (other_kana(character) < character && !transcript->details.failed && !transcript->letters.failed) {
            char *added = transcript->letters.data + transcript->letters.length - (at - begin);
            utf8proc_encode_char(other_kana(character), (uint8_t *)added);
        }
    }
}

static unsigned units_around(const char *text, const struct word *number)
{
    const char *before = number->begin - (number->begin > text && number->begin[-1] == ' ');
    const char *behind = number->end + (*number->end == ' ');
    unsigned found = 0;
    for (size_t i = 0; i < ARRAY_COUNT(units); i++) {
        size_t length = strlen(units[i]);
        bool is_before = (size_t)(before - text) >= length && !memcmp(before - length, units[i], length);
        found |= (unsigned)(is_before || !strncmp(behind, units[i], length)) << i;
    }
    return found;
}

/* `behind` is the end of the word before it. */
static void note_signs(struct detail *last, const char *text, const char *behind, const struct word *word)
{
    if (word->sign)
        last->signs = (uint8_t)(1 << (strchr(SIGNS, word->sign) - SIGNS));
    if (!word->digits)
        return;
    last->units = (uint8_t)units_around(text, word);

    /* Not the hyphen of 3-5 or OPS-123; but words without spaces touch their numbers. */
    const char *sign = word->begin - (word->begin > behind);
    bool stands_free = sign > behind || sign == text || (signed char)sign[-1] < 0;
    if (stands_free && isdigit((unsigned char)*word->begin))
        last->signs |= (*sign == '-') * SIGN_NEGATIVE | (*sign == '+') * SIGN_POSITIVE;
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

/* False if memory has run out. */
static bool end_transcript(struct transcript *transcript)
{
    buffer_add_bytes(&transcript->details, &(struct detail){ .gap = GAP_SPACE }, sizeof(struct detail));
    return !transcript->letters.failed && !transcript->details.failed && !transcript->literal.failed;
}

/* False if memory runs out. */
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
        if (word.is_unspaced)
            add_unspaced(transcript, &word);
        note_signs(last_detail(transcript, &(struct detail){ 0 }), text, behind, &word);
    }
    add_signs(&transcript->literal, behind, behind + strlen(behind));
    return end_transcript(transcript);
}

/* A text may not run two words of a phrase together, nor have a space within one, except between digits. */
static bool gap_fits(enum gap wanted, enum gap found, char letter)
{
    return found == GAP_NONE ? wanted <= GAP_PART : wanted || found != GAP_SPACE || isdigit((unsigned char)letter);
}

/* A letter of a transcript. */
struct cursor {
    const char *letter;
    const struct detail *detail;
};

static struct cursor cursor_at(const struct transcript *transcript, size_t at)
{
    return (struct cursor){ transcript->letters.data + at, details_of(transcript) + at };
}

static void advance(struct cursor *cursor)
{
    cursor->letter++;
    cursor->detail++;
}

/* How often the letter follows within the word. */
static size_t count_next(struct cursor cursor, char letter)
{
    size_t count = 0;
    while (!cursor.detail[count + 1].gap && cursor.letter[count + 1] == letter)
        count++;
    return count;
}

/* Moves from the u of "ue" to its e, if the other side has an ü. */
static void pass_sequel(struct cursor *cursor, struct cursor other)
{
    char sequel = other.detail->sequel;
    if (sequel && !cursor->detail->sequel && count_next(*cursor, sequel) > count_next(other, sequel))
        advance(cursor);
}

/* A text may have signs that the phrase lacks, and may omit a plus before a number. */
static bool signs_fit(unsigned wanted, unsigned found)
{
    return !(wanted & ~found & ~(unsigned)SIGN_POSITIVE) && !(wanted & SIGN_POSITIVE && found & SIGN_NEGATIVE);
}

/* Transcripts are folded, so no match is closer than MATCH_FOLDED. */
static enum closeness closeness_at(struct cursor found, const struct transcript *phrase, size_t *compared)
{
    enum closeness closeness = MATCH_FOLDED;
    unsigned wanted_units = 0, found_units = 0;
    for (struct cursor wanted = cursor_at(phrase, 0); *wanted.letter; advance(&wanted), advance(&found)) {
        ++*compared;
        if (*found.letter != *wanted.letter || !gap_fits(wanted.detail->gap, found.detail->gap, *wanted.letter))
            return MATCH_NONE;
        pass_sequel(&found, wanted);
        pass_sequel(&wanted, found);
        if (!signs_fit(wanted.detail->signs, found.detail->signs))
            closeness = MATCH_SIMILAR;
        wanted_units |= wanted.detail->units;
        found_units |= found.detail->units;
    }
    if (!found.detail->gap)
        return MATCH_NONE;
    return wanted_units & ~found_units ? MATCH_SIMILAR : closeness;
}

static enum closeness closeness_of(const struct transcript *text, const struct transcript *phrase)
{
    enum closeness closest = MATCH_NONE;
    size_t compared = 0, most = COMPARISONS_MAX * text->letters.length + OCCURRENCES_MAX * phrase->letters.length;
    for (size_t at = 0; at < text->letters.length && closest < MATCH_FOLDED && compared < most; at++) {
        if (text->letters.data[at] != *phrase->letters.data || !details_of(text)[at].gap)
            continue;
        enum closeness closeness = closeness_at(cursor_at(text, at), phrase, &compared);
        closest = MAX(closest, closeness);
    }
    return closest;
}

static enum rank rank_of(const struct transcript *text, const struct phrase *phrase)
{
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

static bool has_parts(const struct transcript *transcript)
{
    for (size_t i = 0; i < transcript->letters.length; i++)
        if (details_of(transcript)[i].gap == GAP_PART)
            return true;
    return false;
}

/* A lone word is left to BM25, unless it has signs, or notes may have it in pieces: .env, 1250, getUserById. */
static bool is_worth_comparing(const struct phrase *phrase, struct key typed)
{
    const struct transcript *transcript = &phrase->transcript;
    if (phrase->words != 1 || phrase->kind == PHRASE_QUOTED || transcript->literal.length > transcript->letters.length)
        return phrase->words;
    return typed.length >= LONE_WORD_BYTES_MIN && phrase->kind == PHRASE_SOLE &&
           (has_any(typed, "0123456789") || has_parts(transcript));
}

static int add_phrase(struct phrases *phrases, enum phrase_kind kind, struct key typed, struct problem *problem)
{
    if (phrases->count == PHRASES_MAX || typed.length > PHRASE_BYTES_MAX) {
        if (kind != PHRASE_QUOTED || !phrases->are_required)
            return 0;
        return problem_invalid(
            problem, "query",
            "require_phrases accepts up to %d phrases of up to %d bytes; use fewer or shorter phrases", PHRASES_MAX,
            PHRASE_BYTES_MAX);
    }
    struct phrase *phrase = &phrases->items[phrases->count++];
    *phrase = (struct phrase){ .kind = kind };
    AUTO_FREE char *text = strndup(typed.bytes, typed.length);
    if (!text || !transcribe(&phrase->transcript, text))
        return problem_no_memory(problem);
    for (size_t i = 0; i < phrase->transcript.letters.length; i++) {
        phrase->words += details_of(&phrase->transcript)[i].gap > GAP_PART;
        if (i && kind == PHRASE_SOLE && details_of(&phrase->transcript)[i].gap == GAP_SPACE)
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
    if (!phrases->count || phrases->items->kind != PHRASE_QUOTED) /* quoted ones come first */
        return false;
    __attribute__((cleanup(transcript_clear))) struct transcript alone = { 0 };
    if (!word->is_unspaced)
        add_folded(&alone, GAP_SPACE, letters_key(&word->letters));
    else if (word->end - word->begin <= PHRASE_BYTES_MAX)
        add_unspaced(&alone, word);
    if (!end_transcript(&alone) || !alone.letters.length)
        return false;

    array_each(phrases->items, phrases->count, phrase)
        if (phrase->kind == PHRASE_QUOTED && closeness_of(&phrase->transcript, &alone))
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
    /* Each rank outweighs all else. */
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
static void compare_note(const struct phrases *phrases, uint32_t position, struct finding found[PHRASES_MAX])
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
        for (size_t i = 0; i < phrases->count && !database->failure; i++) {
            const struct phrase *phrase = &phrases->items[i];
            if (!note_set_has(&phrase->candidates, position))
                continue;
            enum closeness closeness = closeness_of(&transcript, &phrase->transcript);
            enum rank rank = closeness ? rank_of(&transcript, phrase) : ABSENT;
            found[i] = (struct finding){ MAX(found[i].closeness, closeness), MAX(found[i].rank, rank) };
        }
    }
}

float phrases_add_bonus(struct phrases *phrases, uint32_t position, float score)
{
    struct finding found[PHRASES_MAX] = { 0 };
    if (phrases_concern(phrases, position) &&
        (!phrases->are_required || (phrases->cost += cost_of(phrases, position)) <= COST_MAX))
        compare_note(phrases, position, found);
    float bonus = 0;
    for (size_t i = 0; i < phrases->count; i++) {
        if (found[i].closeness < MATCH_REQUIRED && phrases->are_required && phrases->items[i].kind == PHRASE_QUOTED)
            return 0;
        bonus += (phrases->items[i].bonus + phrases->items[i].gain * score) * ((float)found[i].rank / VERBATIM);
    }
    return score + bonus;
}

int phrases_problem(const struct phrases *phrases, struct problem *problem)
{
    if (phrases->cost <= COST_MAX)
        return database_problem(&phrases->reader->database, problem);
    return problem_invalid(
        problem, "query",
        "too many notes contain all words of the required phrases, so they can't all be checked; add "
        "a filter or a rarer word in quotes, or leave out require_phrases from the request");
}
