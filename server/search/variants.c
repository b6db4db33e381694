/*
 * variants.c - prefixes, parts of compounds and typos, see matches.h
 *
 * The index has only stems, and a typo can change where a stem ends. So all corrections of the query's word are written
 * out, stemmed and looked up.
 */
#include "server/search/matches.h"

#include "common/base/cleanup.h"
#include "common/base/utf8.h"
#include "server/search/text_kernels.h"

#define PREFIX_LETTERS_MIN 4
#define ID_PREFIX_LETTERS_MIN 7 /* of a word with digits, as of a commit */
#define TYPO_LETTERS_MIN 6      /* with one less, only a missing letter and a swap are tried */
#define TYPO_LETTERS_MAX 24
#define HEAD_LETTERS_MIN 6 /* of the root of a word in ASCII, which may as well be English */
#define STEMS_REQUIRED_MAX 32

static_assert(PREFIX_LETTERS_MIN >= PREFIX_BYTES_MIN,
              "the shortest word prefix that a search uses must be long enough for the index to look it up");

static const enum section_kind word_sections[] = { SECTION_WORDS, SECTION_TAG_WORDS };

/* Returns whether the segment has the stem. */
static bool mark_stem(const struct segment *segment, struct key stem, uint64_t *slots)
{
    size_t postings = 0;
    for (size_t i = 0; i < ARRAY_COUNT(word_sections); i++) {
        struct posting_list list = postings_find(&segment->sections[word_sections[i]], stem);
        posting_list_mark(&list, segment->summary.count, slots);
        postings += list.count;
    }
    return postings;
}

static bool mark_derived(const struct segment *segment, struct key stem, uint64_t *slots)
{
    struct letters room;
    return mark_stem(segment, derived_key(stem, &room), slots);
}

static bool add_slots(struct note_set *set, const struct view *view, const struct view_part *part,
                      const uint64_t *slots)
{
    if (!set->bits && !(set->bits = calloc(padded_words(view), sizeof *set->bits)))
        return false;
    text_kernel_best()->pack(slots, part->passing, bits_words(part->segment->summary.count), set->bits, part->first);
    set->count = text_kernel_best()->count(set->bits, set->bits, bits_words(view->count));
    return true;
}

/* ---- All words of a text ---- */

/* Words that a note must all have, each by one of its stems. */
struct demand {
    struct dictionary stems;
    struct {
        uint32_t stems[OWN_STEMS_MAX];
        size_t count;
    } words[STEMS_REQUIRED_MAX];
    size_t count;
    bool of_stop_words;
};

static void demand_clear(struct demand *demand)
{
    dictionary_clear(&demand->stems);
}

static bool demand_word(const struct term *term, void *context)
{
    struct demand *demand = context;
    if (demand->count == STEMS_REQUIRED_MAX || (term->stop_bit != 0) != demand->of_stop_words ||
        dictionary_find(&demand->stems, term->stems[0]) != NO_KEY)
        return true;
    for (size_t i = 0; i < term->own_stem_count; i++)
        if ((demand->words[demand->count].stems[i] = dictionary_add(&demand->stems, term->stems[i])) == NO_KEY)
            return false;
    demand->words[demand->count++].count = term->own_stem_count;
    return true;
}

bool note_set_add_having(struct note_set *set, const struct view *view, struct splitter *splitter, const char *text)
{
    __attribute__((cleanup(demand_clear))) struct demand demand = { 0 };
    if (!splitter_split(splitter, text, SPLIT_PLAIN, demand_word, &demand))
        return false;
    demand.of_stop_words = true; /* they come last: mostly no note is left by then */
    if (!splitter_split(splitter, text, SPLIT_PLAIN, demand_word, &demand))
        return false;

    for (const struct view_part *part = view->parts; demand.count && part < view->parts + view->part_count; part++) {
        size_t words = bits_words(part->segment->summary.count);
        AUTO_FREE uint64_t *slots = calloc(2 * words, sizeof *slots);
        if (!slots)
            return false;
        uint64_t *marks = slots + words, any = true;
        bits_copy(slots, part->passing, part->segment->summary.count);
        for (size_t word = 0; any && word < demand.count; word++) {
            for (size_t i = 0; i < demand.words[word].count; i++) {
                struct key stem = dictionary_key(&demand.stems, demand.words[word].stems[i]);
                mark_stem(part->segment, stem, marks);
                mark_derived(part->segment, stem, marks);
            }
            any = 0;
            for (size_t i = 0; i < words; i++)
                any |= slots[i] &= marks[i];
            memset(marks, 0, words * sizeof *marks);
        }
        if (any && !add_slots(set, view, part, slots))
            return false;
    }
    return true;
}

/* ---- Variants ---- */

static bool keep_stem(const struct term *term, void *stems)
{
    return dictionary_add(stems, term->stems[0]) != NO_KEY;
}

static bool keep_keyword(const struct term *term, void *stems)
{
    return term->stop_bit || keep_stem(term, stems);
}

/* Adds the word with other letters in place of its bytes from `begin` up to `end`. */
static void write_edit(struct buffer *text, struct key word, size_t begin, size_t end, struct key letters)
{
    buffer_add_bytes(text, word.bytes, begin);
    buffer_add_bytes(text, letters.bytes, letters.length);
    buffer_add_bytes(text, word.bytes + end, word.length - end);
    buffer_add(text, " ");
}

/* A prefix may end within an ending that the stemmer cuts off: "configurat". */
static void write_completions(struct buffer *text, struct key word)
{
    static const char *const endings[] = { "ation", "ication", "ization", "ion",  "ing",  "ment",
                                           "ness",  "ity",     "ility",   "able", "ible", "ance",
                                           "ence",  "ator",    "ical",    "ive",  "ous",  "ful" };
    for (size_t i = 0; i < ARRAY_COUNT(endings); i++)
        for (size_t typed = 1, all = strlen(endings[i]); typed < all && typed + PREFIX_LETTERS_MIN <= word.length;
             typed++)
            if (!memcmp(word.bytes + word.length - typed, endings[i], typed))
                write_edit(text, word, word.length - typed, word.length, (struct key){ endings[i], all });
}

/* The keys under which notes have a word's variants. */
struct sought {
    struct dictionary stems; /* the first is the word's own: it counts only if derived */
    struct dictionary prefixes;
};

static void sought_clear(struct sought *sought)
{
    dictionary_clear(&sought->stems);
    dictionary_clear(&sought->prefixes);
}

static bool add_sought(struct note_set *set, const struct view *view, const struct sought *sought)
{
    struct key own = dictionary_key(&sought->stems, 0);
    for (const struct view_part *part = view->parts; part < view->parts + view->part_count; part++) {
        const struct segment *segment = part->segment;
        AUTO_FREE uint64_t *slots = calloc(bits_words(segment->summary.count), sizeof *slots);
        if (!slots)
            return false;
        bool any = mark_derived(segment, own, slots);
        for (uint32_t prefix = 0; prefix < sought->prefixes.count; prefix++)
            for (size_t i = 0; i < ARRAY_COUNT(word_sections); i++)
                any |=
                    postings_mark_prefix(&segment->sections[word_sections[i]],
                                         dictionary_key(&sought->prefixes, prefix), own, segment->summary.count, slots);
        for (uint32_t stem = 1; stem < sought->stems.count; stem++)
            any |= mark_stem(segment, dictionary_key(&sought->stems, stem), slots);
        if (any && !add_slots(set, view, part, slots))
            return false;
    }
    return true;
}

/* "Schäden" finds "Hagelschäden" and "Sturmschadensmeldung". Three letters mostly count only at a compound's end. */
static bool seek_compounds(struct sought *sought, const struct term *term, struct key plain, bool is_generous)
{
    if (term->root.length < COMPOUND_PART_BYTES_MIN)
        return true;
    struct letters room;
    if (term->root.length >= PREFIX_LETTERS_MIN || is_generous)
        return dictionary_add(&sought->prefixes, tail_key(term->root, &room)) != NO_KEY;
    return dictionary_add(&sought->stems, tail_key(term->root, &room)) != NO_KEY &&
           (!plain.length || dictionary_add(&sought->prefixes, tail_key(plain, &room)) != NO_KEY);
}

/* "Erdnüsse" finds "Erdnussallergie", by the stems of other languages than English. German nouns have a capital. */
static bool seek_heads(struct sought *sought, const struct term *term)
{
    const struct word *word = term->word;
    size_t least = word->is_ascii ? HEAD_LETTERS_MIN : PREFIX_LETTERS_MIN;
    bool is_inflected = term->root.length < word->letters.length;
    if (term->root.length < least || !is_inflected || word->digits || (word->is_ascii && !word->capitals))
        return true;

    const struct key stem = { term->root.bytes - strlen("~"), term->root.length + strlen("~") };
    return dictionary_add(&sought->prefixes, stem) != NO_KEY;
}

static bool may_be_short_name(const struct word *word, struct key plain)
{
    bool is_plain = !word->digits && !word->is_mixed && !word->sign;
    return plain.length == PREFIX_BYTES_MIN - 1 && word->capitals && is_plain && !lexicon_find(plain)->month;
}

/* "Jon" finds "Jonathan". The index finds no prefix of three bytes, so each fourth letter is tried. */
static bool seek_longer_names(struct sought *sought, struct key name)
{
    char prefix[PREFIX_BYTES_MIN];
    memcpy(prefix, name.bytes, sizeof prefix - 1);
    for (char letter = 'a'; letter <= 'z'; letter++) {
        prefix[sizeof prefix - 1] = letter;
        if (dictionary_add(&sought->prefixes, (struct key){ prefix, sizeof prefix }) == NO_KEY)
            return false;
    }
    return true;
}

/* "DeLonghi" finds "De Longhi". */
static bool add_having_parts(struct note_set *set, const struct view *view, struct splitter *splitter,
                             const struct word *word)
{
    struct key parts[WORD_PARTS_MAX];
    AUTO_BUFFER struct buffer text = { 0 };
    for (size_t i = 0, count = word_parts(word, parts); i < count; i++)
        buffer_printf(&text, "%.*s ", (int)parts[i].length, parts[i].bytes);
    return !text.failed && (!text.length || note_set_add_having(set, view, splitter, text.data));
}

bool note_set_add_variants(struct note_set *set, struct corrector *corrector, struct splitter *splitter,
                           const struct term *term, enum leniency leniency)
{
    const struct view *view = corrector->view;
    const struct word *word = term->word;
    struct letters plain = { 0 };
    fold_marks(letters_key(&word->letters), &plain);
    size_t letters = 0;
    for (size_t at = 0; at < plain.length; at += utf8_announced_bytes(plain.bytes[at]))
        letters++;

    __attribute__((cleanup(sought_clear))) struct sought sought = { 0 };
    bool is_short_name = leniency == WITH_SHORT_NAMES && may_be_short_name(word, letters_key(&plain));
    if (!keep_stem(term, &sought.stems) || (is_short_name && !seek_longer_names(&sought, letters_key(&plain))))
        return false;

    if (letters < (word->digits ? ID_PREFIX_LETTERS_MIN : PREFIX_LETTERS_MIN) || term->is_derived)
        plain.length = 0;
    if ((plain.length && dictionary_add(&sought.prefixes, letters_key(&plain)) == NO_KEY) ||
        !seek_compounds(&sought, term, letters_key(&plain), is_short_name) || !seek_heads(&sought, term))
        return false;

    AUTO_BUFFER struct buffer text = { 0 };
    write_completions(&text, letters_key(&plain));
    if (leniency >= WITH_TYPOS && !word->digits && letters + 1 >= TYPO_LETTERS_MIN && letters <= TYPO_LETTERS_MAX)
        corrections_write(&text, corrector, letters_key(&plain), letters < TYPO_LETTERS_MIN);
    return !text.failed && splitter_split(splitter, text.data ?: "", SPLIT_PLAIN, keep_keyword, &sought.stems) &&
           add_sought(set, view, &sought) && (term->is_derived || add_having_parts(set, view, splitter, word));
}
