/* words.c - the terms of a text, see words.h. Unicode's tables and Porter's stemmer are those of SQLite's FTS5. */
#include "server/search/words.h"

#include <pthread.h>
#include <sqlite3.h>
#include <string.h>
#include <strings.h>

#include "common/base/cleanup.h"
#include "common/base/utf8.h"

#define SHORT_WORD_BYTES 16
#define STEM_BITS 14
#define LOWER_CASE_BIT 0x20 /* of ASCII */

/* A short word of ASCII in lower case, filled up with zeros, and its term. */
struct stem {
    char word[SHORT_WORD_BYTES];
    char term[SHORT_WORD_BYTES - 1];
    uint8_t term_length;
};

struct splitter {
    sqlite3 *sqlite; /* without tables: it only owns the tokenizers */
    fts5_tokenizer porter;
    void *porter_context;
    /* Stemming each word again would take half of the time of indexing. A thread that finds them locked does without.
     */
    pthread_mutex_t stems_lock;
    struct stem stems[1 << STEM_BITS];
};

/* Marks belong to their word, as the vowels of Indian scripts do; the two that choose the look of an emoji don't. */
static const char *porter_arguments[] = {
    "unicode61", "remove_diacritics", "2", "categories", "L* N* Co Mc Mn", "separators", "\uFE0E\uFE0F",
};

/* English words that say little of what is asked for, and what apostrophes leave over. */
static const char *const stop_words[] = {
    "a",    "about", "also",   "am",     "an",   "and",   "any",  "are",  "as",    "at",   "be",   "been",  "being",
    "both", "but",   "by",     "could",  "d",    "did",   "do",   "does", "doing", "each", "for",  "from",  "had",
    "has",  "have",  "having", "he",     "her",  "him",   "his",  "how",  "i",     "if",   "in",   "into",  "is",
    "it",   "its",   "ll",     "m",      "me",   "my",    "no",   "not",  "of",    "on",   "or",   "other", "our",
    "re",   "s",     "she",    "should", "so",   "some",  "such", "t",    "than",  "that", "the",  "their", "them",
    "then", "there", "these",  "they",   "this", "those", "to",   "ve",   "very",  "was",  "we",   "were",  "what",
    "when", "where", "which",  "who",    "whom", "whose", "why",  "with", "would", "you",  "your",
};

/* The letters of scripts without spaces, and Hangul, whose words carry their particles with them. */
static const struct {
    uint32_t first, last;
} unspaced_letters[] = {
    { 0x0E01, 0x0EFF },   /* Thai, Lao */
    { 0x1000, 0x109F },   /* Myanmar */
    { 0x1780, 0x17D3 },   /* Khmer */
    { 0x3005, 0x3007 },   /* 々, 〆, 〇 */
    { 0x3041, 0x30FA },   /* Hiragana, Katakana */
    { 0x30FC, 0x30FF },   /* Katakana, behind its middle dot */
    { 0x3400, 0x9FFF },   /* Han */
    { 0xAC00, 0xD7A3 },   /* Hangul */
    { 0xF900, 0xFAFF },   /* Han, for compatibility */
    { 0xFF66, 0xFF9F },   /* Katakana of half width */
    { 0x1F300, 0x1FAFF }, /* emoji */
    { 0x20000, 0x3FFFF }, /* rare Han */
};

static fts5_api *find_fts5(sqlite3 *sqlite)
{
    fts5_api *api = NULL;
    sqlite3_stmt *statement = NULL;
    if (sqlite3_prepare_v2(sqlite, "SELECT fts5(?)", -1, &statement, NULL) == SQLITE_OK &&
        sqlite3_bind_pointer(statement, 1, &api, "fts5_api_ptr", NULL) == SQLITE_OK)
        sqlite3_step(statement);
    sqlite3_finalize(statement);
    return api;
}

int splitter_open(struct splitter **result, struct problem *problem)
{
    struct splitter *splitter = calloc(1, sizeof *splitter);
    if (!splitter)
        return problem_no_memory(problem);
    pthread_mutex_init(&splitter->stems_lock, NULL);
    if (sqlite3_open(":memory:", &splitter->sqlite) != SQLITE_OK) {
        splitter_close(splitter);
        return problem_no_memory(problem);
    }
    fts5_api *api = find_fts5(splitter->sqlite);
    if (!api || api->xFindTokenizer(api, "porter", &splitter->porter_context, &splitter->porter) != SQLITE_OK) {
        splitter_close(splitter);
        return problem_set(problem, 500, "internal_error",
                           "this SQLite has no FTS5, which splits texts into words; use one with SQLITE_ENABLE_FTS5");
    }
    *result = splitter;
    return 0;
}

void splitter_close(struct splitter *splitter)
{
    if (!splitter)
        return;
    sqlite3_close(splitter->sqlite);
    pthread_mutex_destroy(&splitter->stems_lock);
    free(splitter);
}

static bool is_stop_word(const char *word, size_t length)
{
    for (size_t i = 0; i < ARRAY_COUNT(stop_words); i++)
        if (*stop_words[i] == (*word | LOWER_CASE_BIT) && strncasecmp(stop_words[i], word, length) == 0 &&
            !stop_words[i][length])
            return true;
    return false;
}

/* The length of the letter of such a script that begins at this byte, or 0. */
static size_t unspaced_bytes(const char *at, const char *end)
{
    size_t length = utf8_announced_bytes(*at);
    if (length < 3 || length > (size_t)(end - at))
        return 0;
    uint32_t point = (unsigned char)*at & (0x7Fu >> length);
    for (size_t i = 1; i < length; i++)
        point = point << 6 | ((unsigned char)at[i] & 0x3Fu);
    for (size_t i = 0; i < ARRAY_COUNT(unspaced_letters); i++)
        if (point >= unspaced_letters[i].first && point <= unspaced_letters[i].last)
            return length;
    return 0;
}

struct splitting {
    struct splitter *splitter;
    Fts5Tokenizer *tokenizer;
    struct stem *stems; /* or NULL */
    enum split split;
    term_taker *take;
    void *context;
    const char *at, *end; /* what is left of the text */
};

static int take_token(void *context, int flags, const char *token, int length, int begin, int end)
{
    const struct splitting *splitting = context;
    if (!length || (splitting->split == SPLIT_KEYWORDS && is_stop_word(splitting->at + begin, (size_t)(end - begin))))
        return SQLITE_OK;
    return splitting->take((struct key){ token, (size_t)length }, splitting->context) ? SQLITE_OK : SQLITE_ABORT;
}

static bool tokenize_until(struct splitting *splitting, const char *end)
{
    int code = splitting->splitter->porter.xTokenize(splitting->tokenizer, splitting, FTS5_TOKENIZE_DOCUMENT,
                                                     splitting->at, (int)(end - splitting->at), take_token);
    splitting->at = end;
    return code == SQLITE_OK;
}

/* No stem is longer than its word. */
static int keep_stem(void *context, int flags, const char *token, int length, int begin, int end)
{
    struct stem *stem = context;
    if ((size_t)length > sizeof stem->term)
        return SQLITE_ERROR;
    stem->term_length = (uint8_t)length;
    memcpy(stem->term, token, stem->term_length);
    return SQLITE_OK;
}

static bool take_short_word(struct splitting *splitting, const char word[SHORT_WORD_BYTES], size_t length,
                            uint32_t hash)
{
    struct stem *stem = &splitting->stems[hash >> (32 - STEM_BITS)];
    if (memcmp(stem->word, word, SHORT_WORD_BYTES)) {
        *stem = (struct stem){ 0 };
        if (splitting->splitter->porter.xTokenize(splitting->tokenizer, stem, FTS5_TOKENIZE_DOCUMENT, word, (int)length,
                                                  keep_stem) != SQLITE_OK)
            return false;
        memcpy(stem->word, word, SHORT_WORD_BYTES);
    }
    splitting->at += length;
    return !stem->term_length || splitting->take((struct key){ stem->term, stem->term_length }, splitting->context);
}

/* All other characters of ASCII are parts of words. */
static bool is_ascii_separator(char character)
{
    unsigned byte = (unsigned char)character;
    return byte < 0x80 && (byte | LOWER_CASE_BIT) - 'a' > 'z' - 'a' && byte - '0' > 9;
}

/* Goes on up to the next of these separators. */
static bool split_piece(struct splitting *splitting, const char *end)
{
    char word[SHORT_WORD_BYTES] = { 0 };
    uint32_t hash = 0, all_bits = 0;
    size_t length = 0;
    for (const char *at = splitting->at; at < end && !is_ascii_separator(*at); at++) {
        char lower = (char)(*at | LOWER_CASE_BIT); /* digits have this bit already */
        word[length++ % SHORT_WORD_BYTES] = lower;
        hash = (hash + (unsigned char)lower) * 2654435761u;
        all_bits |= (unsigned char)lower;
    }
    return length < SHORT_WORD_BYTES && all_bits < 0x80 ? take_short_word(splitting, word, length, hash)
                                                        : tokenize_until(splitting, splitting->at + length);
}

/* Goes on up to the next letter of a script without spaces. */
static bool split_spaced(struct splitting *splitting)
{
    const char *end = splitting->at;
    while (end < splitting->end && ((unsigned char)*end < 0x80 || !unspaced_bytes(end, splitting->end)))
        end++;
    if (!splitting->stems)
        return tokenize_until(splitting, end);
    while (splitting->at < end) {
        if (is_ascii_separator(*splitting->at))
            splitting->at++;
        else if (!split_piece(splitting, end))
            return false;
    }
    return true;
}

/* Goes on behind the last of these letters. */
static bool split_unspaced(struct splitting *splitting)
{
    size_t before = 0, length = unspaced_bytes(splitting->at, splitting->end);
    while (length) {
        const char *letter = splitting->at;
        size_t next = unspaced_bytes(letter + length, splitting->end);
        bool is_term = splitting->split == SPLIT_NOTE || (!before && !next);
        if (is_term && !splitting->take((struct key){ letter, length }, splitting->context))
            return false;
        if (next && !splitting->take((struct key){ letter, length + next }, splitting->context))
            return false;
        splitting->at += length;
        before = length;
        length = next;
    }
    return true;
}

bool splitter_split(struct splitter *splitter, const char *text, enum split split, term_taker *take, void *context)
{
    struct splitting splitting = {
        .splitter = splitter, .split = split, .take = take, .context = context, .at = text, .end = text + strlen(text)
    };
    if (splitter->porter.xCreate(splitter->porter_context, porter_arguments, ARRAY_COUNT(porter_arguments),
                                 &splitting.tokenizer) != SQLITE_OK)
        return false;
    if (split == SPLIT_NOTE && pthread_mutex_trylock(&splitter->stems_lock) == 0)
        splitting.stems = splitter->stems;
    bool ok = true;
    while (ok && splitting.at < splitting.end)
        ok = split_spaced(&splitting) && split_unspaced(&splitting);
    if (splitting.stems)
        pthread_mutex_unlock(&splitter->stems_lock);
    splitter->porter.xDelete(splitting.tokenizer);
    return ok;
}
