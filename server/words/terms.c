/* terms.c - the terms of a text, see terms.h. The stemmers are Snowball's. */
#include "server/words/terms.h"

#include <libstemmer.h>
#include <pthread.h>
#include <stdlib.h>
#include <sys/param.h>
#include <utf8proc.h>

#include "common/base/utf8.h"

#define CACHE_BITS 15
#define CACHED_BYTES 22
#define SAMPLE_WORDS 64 /* the first so many tell a text's language */
#define DECISIVE_LEAD 3 /* of stop words, by which a text is English */
#define BRIEF_KEYWORDS_MAX 4
#define SHORT_NAME_BYTES 7
#define LEADING_NAME_BYTES 4
#define GUESSED_STEM_BYTES_MIN 4 /* shorter ones join too many words: "car" is German for "cares" */
#define COMPOUND_BYTES_MAX 48
#define PIECE_BYTES_MIN 4
#define STOP_WORD_SHARE 0.3f /* where the language, or the word's extent, is only a guess */
#define ENDING_SHARE 0.5f    /* behind the first syllable of a Korean word, which may be followed by particles */

struct cached_stem {
    uint8_t language, word_length, stem_length;
    char word[CACHED_BYTES], stem[CACHED_BYTES + 1];
};

/* Stemming each word again would take most of the time of indexing. A thread that finds it locked does without. */
struct splitter {
    pthread_mutex_t lock;
    struct cached_stem cache[1 << CACHE_BITS];
};

struct splitting {
    enum split split;
    term_taker *take;
    void *context;
    struct cached_stem *cache;              /* or NULL */
    struct sb_stemmer *stemmers[LANGUAGES]; /* each is created when it is needed */
    language_set languages;                 /* that the text may be in */
    unsigned evidence;                      /* how many stop words say that it is not English */
};

int splitter_open(struct splitter **splitter, struct problem *problem)
{
    if (!(*splitter = calloc(1, sizeof **splitter)))
        return problem_no_memory(problem);
    pthread_mutex_init(&(*splitter)->lock, NULL);
    return 0;
}

void splitter_close(struct splitter *splitter)
{
    if (!splitter)
        return;
    pthread_mutex_destroy(&splitter->lock);
    free(splitter);
}

static bool is_of_query(const struct splitting *splitting)
{
    return splitting->split == SPLIT_QUERY || splitting->split == SPLIT_PARTS;
}

/* Those with the most stop words in the text. One word may mislead, as "hat" or "Los" do. */
static void guess_languages(struct splitting *splitting, const char *text)
{
    unsigned votes[LANGUAGES] = { 0 }, most = 0, words = 0;
    for (struct word word = { .end = text };
         words < SAMPLE_WORDS && votes[ENGLISH] < most + DECISIVE_LEAD && word_next(&word); words++)
        for (language_set left = lexicon_find(letters_key(&word.letters))->stop_in; left; left &= left - 1) {
            int language = __builtin_ctz(left);
            if (++votes[language] > most && language != ENGLISH)
                most = votes[language];
        }
    if (votes[ENGLISH] > most)
        return;
    splitting->evidence = most - votes[ENGLISH];
    for (size_t language = 0; most && language < LANGUAGES; language++)
        if (votes[language] == most)
            splitting->languages |= LANGUAGE_BIT(language);
    if (most <= 1 && !votes[ENGLISH] && words < SAMPLE_WORDS)
        splitting->languages |= is_of_query(splitting) ? LATIN_LANGUAGES : WIDESPREAD_LANGUAGES;
}

static language_set foreign_languages_of(const struct splitting *splitting, const struct word *word)
{
    if (splitting->split == SPLIT_PLAIN || (word->is_ascii && !splitting->languages))
        return 0;
    language_set possible = languages_by_letters(letters_key(&word->letters)) & ~LANGUAGE_BIT(ENGLISH);
    language_set likely = possible & splitting->languages;
    return word->is_ascii || (likely && splitting->evidence) ? likely : possible;
}

/* Other stemmers need the accents. The English one gets none, so that "cafés" and "cafes" end alike. */
static bool compute_stem(struct splitting *splitting, int language, struct key word, struct letters *stem)
{
    struct sb_stemmer **stemmer = &splitting->stemmers[language];
    if (!*stemmer && !(*stemmer = sb_stemmer_new(languages[language].name, NULL)))
        return false;
    stem->length = 0;
    if (language == ENGLISH) {
        fold_marks(word, stem);
        word = letters_key(stem);
    }
    const sb_symbol *cut = sb_stemmer_stem(*stemmer, (const sb_symbol *)word.bytes, (int)word.length);
    if (!cut)
        return false;
    stem->length = 0;
    if (language != ENGLISH)
        stem->bytes[stem->length++] = '~';
    fold_marks((struct key){ (const char *)cut, (size_t)sb_stemmer_length(*stemmer) }, stem);
    return true;
}

static bool find_stem(struct splitting *splitting, int language, struct key word, struct letters *stem)
{
    if (!splitting->cache || word.length > CACHED_BYTES)
        return compute_stem(splitting, language, word, stem);
    struct cached_stem *cached = &splitting->cache[(key_fingerprint(word) >> (32 - CACHE_BITS)) ^ (unsigned)language];
    if (cached->language == language && key_equals((struct key){ cached->word, cached->word_length }, word)) {
        memcpy(stem->bytes, cached->stem, sizeof cached->stem);
        stem->length = cached->stem_length;
        return true;
    }
    if (!compute_stem(splitting, language, word, stem))
        return false;
    if (stem->length <= sizeof cached->stem) {
        cached->language = (uint8_t)language;
        memcpy(cached->word, word.bytes, cached->word_length = (uint8_t)word.length);
        memcpy(cached->stem, stem->bytes, cached->stem_length = (uint8_t)stem->length);
    }
    return true;
}

/* Whether the last letters of a word in ASCII are those of an ending that the English stemmer knows. */
static bool may_have_ending(struct key word)
{
    static const char *const before[128] = {
        ['c'] = "i", ['d'] = "e", ['g'] = "n", ['l'] = "alu", ['m'] = "s", ['n'] = "o", ['r'] = "eo", ['t'] = "ns"
    };
    unsigned last = word.length > 2 ? (unsigned char)word.bytes[word.length - 1] : 0;
    return last == 'e' || last == 'i' || last == 's' || last == 'y' ||
           (before[last] && strchr(before[last], word.bytes[word.length - 2]));
}

static enum role role_of(const struct splitting *splitting, const struct word *word, const struct lexeme *lexeme)
{
    bool is_name = word->capitals >= CAPITALS_OF_NAME;
    if (lexeme->stop_in & LANGUAGE_BIT(ENGLISH)) {
        char lone = word->letters.length == 1 ? *word->letters.bytes : 0;
        if (word->joint == '\'' || lone == 'i')
            return ROLE_STOP_WORD;
        if (!lone || lone == 'a') /* the other letters are stop words only behind an apostrophe */
            return is_name ? ROLE_STOP_NAME : ROLE_STOP_WORD;
    }
    if (!is_name && splitting->evidence > 1 && (lexeme->stop_in & splitting->languages))
        return ROLE_FOREIGN_STOP_WORD;
    /* The capital that begins a sentence says less. */
    size_t longest = is_name || !*word->end ? SHORT_NAME_BYTES : LEADING_NAME_BYTES;
    return word->capitals && word->letters.length <= longest ? ROLE_SHORT_NAME : ROLE_KEYWORD;
}

static void add_stem(struct term *term, struct key stem)
{
    for (size_t i = 0; i < term->stem_count; i++)
        if (key_equals(term->stems[i], stem))
            return;
    term->stems[term->stem_count++] = stem;
}

/* "Müller" is also "Mueller". The term borrows `stem`. */
static bool add_stem_without_umlauts(struct splitting *splitting, struct term *term, struct key word,
                                     struct letters *stem)
{
    struct letters spelled = { 0 };
    if (!spell_out_umlauts(word, &spelled))
        return true;
    if (!find_stem(splitting, ENGLISH, letters_key(&spelled), stem))
        return false;
    add_stem(term, letters_key(stem));
    return true;
}

struct key derived_key(struct key stem, struct letters *room)
{
    room->length = MIN(stem.length, WORD_BYTES_MAX - 1);
    memcpy(room->bytes, stem.bytes, room->length);
    room->bytes[room->length++] = '^';
    return letters_key(room);
}

struct key tail_key(struct key tail, struct letters *room)
{
    room->length = 1 + MIN(tail.length, WORD_BYTES_MAX - 1);
    room->bytes[0] = '-';
    memcpy(room->bytes + 1, tail.bytes, room->length - 1);
    return letters_key(room);
}

/* Without stop words to tell the language, most words in small ASCII letters are English, or an id in a tag. */
static bool may_be_compound(const struct splitting *splitting, const struct word *word)
{
    if (word->letters.length < 2 * COMPOUND_PART_BYTES_MIN || word->letters.length > COMPOUND_BYTES_MAX ||
        word->digits || (word->is_mixed && word_parts(word, (struct key[WORD_PARTS_MAX]){ 0 })))
        return false;
    bool has_hint = splitting->evidence || !word->is_ascii || word->capitals;
    return (has_hint || splitting->split == SPLIT_NOTE) &&
           (foreign_languages_of(splitting, word) & COMPOUNDING_LANGUAGES);
}

/* The term borrows `stems`. */
static bool add_foreign_stems(struct splitting *splitting, struct term *term, const struct word *word,
                              language_set tried, struct letters stems[LANGUAGES])
{
    bool is_guess = splitting->split == SPLIT_NOTE && !splitting->evidence && word->is_ascii;
    for (; tried; tried &= tried - 1) {
        int language = __builtin_ctz(tried);
        if (!find_stem(splitting, language, letters_key(&word->letters), &stems[language]))
            return false;
        struct key bare = { stems[language].bytes + strlen("~"), stems[language].length - strlen("~") };
        if (bare.length >= (is_guess ? GUESSED_STEM_BYTES_MIN : 2))
            add_stem(term, letters_key(&stems[language]));
        if (!term->root.length && LANGUAGE_BIT(language) & COMPOUNDING_LANGUAGES)
            term->root = bare;
    }
    return true;
}

enum origin { TYPED, JOINED, DERIVED, CUT };

/* The form is the word itself, or a piece of it. */
static bool take_form(struct splitting *splitting, const struct word *word, const struct word *form, enum origin origin)
{
    struct key letters = letters_key(&form->letters);
    const struct lexeme *lexeme = lexicon_find(letters);
    bool is_irregular = lexeme->regular.length && strncmp(form->end, "'t", 2) != 0; /* won't */
    struct letters stems[LANGUAGES], without_umlauts, derived;
    struct key stem = letters;
    bool may_change = is_irregular || !form->is_ascii || letters.length > CACHED_BYTES || may_have_ending(letters);
    if (!(lexeme->stop_in & LANGUAGE_BIT(ENGLISH)) && may_change) {
        if (!find_stem(splitting, ENGLISH, is_irregular ? lexeme->regular : letters, &stems[ENGLISH]))
            return false;
        stem = letters_key(&stems[ENGLISH]);
    }
    if (!stem.length || (origin == CUT && lexeme->stop_in))
        return true;

    struct term term;
    term.stem_count = 0;
    term.root = (struct key){ "", 0 };
    term.word = origin == JOINED ? NULL : word;
    term.is_derived = origin == DERIVED;
    term.has_parts = origin == TYPED && splitting->split == SPLIT_QUERY && may_be_compound(splitting, word);
    term.spelling = spelling_of(form, stem);
    term.role = origin == CUT ? ROLE_PIECE : role_of(splitting, form, lexeme);
    term.share = origin == CUT ? worth_of(MATCH_PART) : 1;
    if (term.role == ROLE_FOREIGN_STOP_WORD)
        term.share = STOP_WORD_SHARE;
    term.stop_bit = lexeme->stop_in & LANGUAGE_BIT(ENGLISH) ? (uint64_t)1 << lexeme->stop_number % 64 : 0;

    add_stem(&term, term.is_derived && splitting->split != SPLIT_QUERY ? derived_key(stem, &derived) : stem);
    if (!form->is_ascii && !term.is_derived && !add_stem_without_umlauts(splitting, &term, letters, &without_umlauts))
        return false;
    term.own_stem_count = term.stem_count;

    bool has_foreign_stems = !lexeme->stop_in && !term.is_derived && splitting->split < SPLIT_NAME;
    language_set tried = has_foreign_stems ? foreign_languages_of(splitting, word) : 0;
    if (origin == CUT) { /* one is enough for a guess */
        tried &= COMPOUNDING_LANGUAGES;
        tried &= -tried;
    }
    return add_foreign_stems(splitting, &term, form, tried, stems) && splitting->take(&term, splitting->context);
}

static bool take_word(struct splitting *splitting, const struct word *word, enum origin origin)
{
    return take_form(splitting, word, word, origin);
}

/* ---- Compounds ---- */

static bool take_tail(struct splitting *splitting, struct key tail)
{
    struct letters room;
    struct term term = { .stems = { tail_key(tail, &room) }, .stem_count = 1, .own_stem_count = 1, .is_derived = true };
    return splitting->take(&term, splitting->context);
}

static bool take_piece(struct splitting *splitting, const struct word *word, struct key letters)
{
    struct word piece = { .end = word->end, .is_ascii = true, .letters.length = letters.length };
    memcpy(piece.letters.bytes, letters.bytes, letters.length);
    return take_form(splitting, word, &piece, CUT);
}

/* No dictionary tells where a compound is joined, so each cut is tried. A query's wrong pieces are in no note. */
static bool take_cuts(struct splitting *splitting, const struct word *word)
{
    struct letters plain = { 0 };
    fold_marks(letters_key(&word->letters), &plain);
    for (size_t at = 0; at < plain.length; at++) {
        if (!compound_may_part(letters_key(&plain), at))
            continue;
        struct key head = { plain.bytes, at }, tail = { plain.bytes + at, plain.length - at };
        if (splitting->split != SPLIT_PARTS && !take_tail(splitting, tail))
            return false;
        if (splitting->split == SPLIT_PARTS && MIN(head.length, tail.length) >= PIECE_BYTES_MIN &&
            !(take_piece(splitting, word, head) && take_piece(splitting, word, tail)))
            return false;
    }
    return true;
}

/* ---- Other forms ---- */

/* The other ways in which people write the word, alone or with those behind it. */
static bool take_other_forms(struct splitting *splitting, const struct word *word)
{
    struct word other;
    if (word_join(word, &other) && !take_word(splitting, &other, JOINED))
        return false;
    const char *end = word_join_digits(word, true, &other) ? other.end : NULL;
    if ((end && !take_word(splitting, &other, DERIVED)) ||
        (word_join_digits(word, false, &other) && other.end != end && !take_word(splitting, &other, DERIVED)))
        return false;
    struct key parts[WORD_PARTS_MAX];
    for (size_t i = 0, count = splitting->split == SPLIT_QUERY ? 0 : word_parts(word, parts); i < count; i++) {
        other = (struct word){ .end = word->end, .is_ascii = word->is_ascii };
        fold_cases(parts[i], &other.letters);
        bool is_lone_letter = other.letters.length == 1 && *other.letters.bytes > '9';
        if (!is_lone_letter && !take_word(splitting, &other, DERIVED))
            return false;
    }
    return true;
}

static bool take_spaced(struct splitting *splitting, const struct word *word)
{
    if (splitting->split != SPLIT_QUERY && may_be_compound(splitting, word) && !take_cuts(splitting, word))
        return false;
    if (splitting->split == SPLIT_PARTS)
        return true;
    bool may_have_forms = splitting->split != SPLIT_PLAIN && (*word->end != ' ' || word->digits || word->is_mixed);
    return take_word(splitting, word, TYPED) && (!may_have_forms || take_other_forms(splitting, word));
}

/* ---- Scripts without spaces ---- */

/* Adds the ways to write one or two characters in the other kana. The term borrows `room`. */
static void add_other_kana(struct term *term, struct letters room[OWN_STEMS_MAX])
{
    struct key typed = term->stems[0];
    for (const char *at = typed.bytes; at < typed.bytes + typed.length;) {
        size_t offset = (size_t)(at - typed.bytes);
        int32_t character = read_character(&at), other = other_kana(character);
        for (size_t i = 0, count = term->stem_count; other != character && i < count; i++) {
            char *bytes = memcpy(room[term->stem_count].bytes, term->stems[i].bytes, typed.length);
            utf8proc_encode_char(other, (uint8_t *)bytes + offset);
            term->stems[term->stem_count++] = (struct key){ bytes, typed.length };
        }
    }
}

static bool is_one_character(const struct word *run)
{
    return run->begin + utf8_announced_bytes(*run->begin) == run->end;
}

/* In a longer run, neither a character nor a pair need be a word. */
static float share_of(struct key characters, const struct word *run)
{
    if (is_one_character(run))
        return 1;
    int32_t first = read_character(&(const char *){ characters.bytes });
    bool may_be_ending = characters.bytes > run->begin && first >= 0xAC00 && first <= 0xD7A3; /* Hangul */
    return worth_of(MATCH_PART) * (may_be_ending ? ENDING_SHARE : 1) *
           (has_function_word(characters) ? STOP_WORD_SHARE : 1);
}

/* One or two characters. Only a query has the other kana, so that they take no room in the index. */
static bool take_characters(const struct splitting *splitting, struct term *term, struct key characters)
{
    struct letters room[OWN_STEMS_MAX];
    term->stems[0] = term->is_derived ? derived_key(characters, room) : characters;
    term->stem_count = 1;
    if (is_of_query(splitting))
        term->share = share_of(characters, term->word);
    if (splitting->split == SPLIT_QUERY || splitting->split == SPLIT_PLAIN)
        add_other_kana(term, room);
    term->own_stem_count = term->stem_count;
    return splitting->take(term, splitting->context);
}

/* Whether a character of a longer run is a term. */
static bool counts_alone(const struct splitting *splitting, const char *at)
{
    if (splitting->split == SPLIT_PARTS || splitting->split == SPLIT_NAME)
        return character_has_meaning(read_character(&at));
    return splitting->split == SPLIT_NOTE;
}

static bool take_unspaced(const struct splitting *splitting, const struct word *run)
{
    bool wants_parts = splitting->split == SPLIT_PARTS;
    struct term whole = { .word = run }, part = { .word = run };
    if (is_one_character(run))
        return wants_parts ||
               take_characters(splitting, &whole, (struct key){ run->begin, (size_t)(run->end - run->begin) });

    whole.has_parts = true;
    part.role = wants_parts ? ROLE_CHARACTER : ROLE_KEYWORD;
    part.is_derived = splitting->split == SPLIT_NAME;
    for (const char *at = run->begin, *next; at < run->end; at = next) {
        struct key characters = { at, utf8_announced_bytes(*at) };
        next = at + characters.length;
        if (counts_alone(splitting, at) && !take_characters(splitting, &part, characters))
            return false;
        characters.length += utf8_announced_bytes(*next);
        if (next < run->end && !wants_parts && !take_characters(splitting, &whole, characters))
            return false;
    }
    return true;
}

/* ---- Texts ---- */

bool splitter_split(struct splitter *splitter, const char *text, enum split split, term_taker *take, void *context)
{
    AUTO_BUFFER struct buffer copy = { 0 };
    if (!(text = fold_forms(text, &copy)))
        return false;
    struct splitting splitting = { .split = split, .take = take, .context = context };
    if (split != SPLIT_PLAIN)
        guess_languages(&splitting, text);
    /* A query would hold the lock for as long as it is scored. */
    if ((split == SPLIT_NOTE || split == SPLIT_NAME) && pthread_mutex_trylock(&splitter->lock) == 0)
        splitting.cache = splitter->cache;
    bool ok = true;
    for (struct word word = { .end = text }; ok && word_next(&word);)
        ok = word.is_unspaced ? take_unspaced(&splitting, &word) : take_spaced(&splitting, &word);
    if (splitting.cache)
        pthread_mutex_unlock(&splitter->lock);
    for (size_t language = 0; language < LANGUAGES; language++)
        if (splitting.stemmers[language])
            sb_stemmer_delete(splitting.stemmers[language]);
    return ok;
}

bool text_is_brief(const char *text)
{
    size_t keywords = 0;
    for (struct word word = { .end = text }; keywords <= BRIEF_KEYWORDS_MAX && word_next(&word);)
        keywords += !lexicon_find(letters_key(&word.letters))->stop_in;
    return keywords <= BRIEF_KEYWORDS_MAX;
}

static uint32_t mix_in(uint32_t hash, const void *bytes, size_t length)
{
    return hash * 31 + key_fingerprint((struct key){ bytes, length });
}

/* Snowball tells no version. Its releases differ in their languages, or in the stems of words like these. */
uint32_t terms_edition(void)
{
    static const char *const probes[] = { "university",  "emergency", "added",  "geologist",
                                          "lehrerinnen", "l'eau",     "gelopen" };
    uint32_t hash = mix_in(0, utf8proc_version(), strlen(utf8proc_version()));
    for (const char **name = sb_stemmer_list(); *name; name++)
        hash = mix_in(hash, *name, strlen(*name));
    for (size_t language = 0; language < LANGUAGES; language++) {
        struct sb_stemmer *stemmer = sb_stemmer_new(languages[language].name, NULL);
        for (size_t i = 0; stemmer && i < sizeof probes / sizeof *probes; i++) {
            const sb_symbol *stem = sb_stemmer_stem(stemmer, (const sb_symbol *)probes[i], (int)strlen(probes[i]));
            hash = mix_in(hash, stem, stem ? (size_t)sb_stemmer_length(stemmer) : 0);
        }
        sb_stemmer_delete(stemmer);
    }
    return hash;
}
