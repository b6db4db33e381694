/* folding.c - makes the ways to write a letter equal, see scanner.h. Unicode's tables are those of utf8proc. */
#include "server/words/scanner.h"

#include <utf8proc.h>

#include "common/base/cleanup.h"

#define PARTS_MAX 18        /* of one character: U+FDFA */
#define SORTED_MARKS_MAX 30 /* as in UAX #15's stream-safe format; utf8proc_map takes quadratic time for more */

/* Those that Unicode does not decompose, in ascending order. */
static const struct {
    int32_t letter;
    const char *plain;
} plain_letters[] = {
    { U'æ', "ae" },       { U'ð', "d" }, { U'ø', "o" }, { U'þ', "th" },       { U'đ', "d" },
    { U'ħ', "h" },        { U'ı', "i" }, { U'ł', "l" }, { U'ŋ', "n" },        { U'œ', "oe" },
    { U'ŧ', "t" },        { U'ƀ', "b" }, { U'ƶ', "z" }, { U'ǥ', "g" },        { U'ɨ', "i" },
    { U'ʉ', "u" },        { U'ʻ', "" },  { U'ґ', "г" }, { 0x0629, "\u0647" }, /* Arabic: teh marbuta as heh */
    { 0x0640, "" },                                                           /* tatweel */
    { 0x0649, "\u064A" },                                                     /* alef maksura as yeh */
    { 0x0671, "\u0627" },                                                     /* alef wasla */
    { 0x06A9, "\u0643" },                                                     /* Persian kaf */
    { 0x06CC, "\u064A" },                                                     /* Persian yeh */
};

int32_t read_character(const char **at)
{
    int32_t character;
    utf8proc_ssize_t length = utf8proc_iterate((const uint8_t *)*at, -1, &character);
    *at += length > 0 ? length : 1;
    return length > 0 ? character : ' ';
}

static size_t decompose(int32_t character, utf8proc_option_t options, int32_t parts[PARTS_MAX])
{
    utf8proc_ssize_t count = utf8proc_decompose_char(character, parts, PARTS_MAX, options, NULL);
    return count > 0 && count <= PARTS_MAX ? (size_t)count : 0;
}

/* NFKC would make these a part of the word before them, or not the sign that keyboards have. */
static int32_t plain_sign(int32_t character)
{
    if (character == U'’' || character == U'ʼ' || character == U'´')
        return '\'';
    if (character == U'‐' || character == U'‑' || character == U'−')
        return '-';
    if (character == U'“' || character == U'”' || character == U'„' || character == U'«' || character == U'»')
        return '"';
    if (character == U'♯')
        return '#';
    return character == U'™' || character == U'℠' || character == U'№' || character == 0x200B ? ' ' : character;
}

static int combining_class(int32_t character)
{
    return character < 0x80 ? 0 : utf8proc_get_property(character)->combining_class;
}

static void add_in_canonical_order(struct buffer *buffer, int32_t character)
{
    if (!buffer_extend(buffer, sizeof character))
        return;
    int32_t *characters = (void *)buffer->data;
    size_t last = buffer->length / sizeof character - 1, at = last;
    int class = combining_class(character);
    for (; class && at && last - at < SORTED_MARKS_MAX && combining_class(characters[at - 1]) > class; at--)
        characters[at] = characters[at - 1];
    characters[at] = character;
}

const char *fold_forms(const char *text, struct buffer *copy)
{
    const char *at = text;
    while ((signed char)*at > 0)
        at++;
    if (!*at)
        return text;
    for (at = text; *at;) {
        int32_t parts[PARTS_MAX];
        size_t count =
            decompose(plain_sign(read_character(&at)), UTF8PROC_DECOMPOSE | UTF8PROC_COMPAT | UTF8PROC_IGNORE, parts);
        for (size_t i = 0; i < count; i++)
            add_in_canonical_order(copy, parts[i]);
    }
    utf8proc_ssize_t count = (utf8proc_ssize_t)(copy->length / sizeof(int32_t));
    add_in_canonical_order(copy, 0);
    if (copy->failed || utf8proc_reencode((void *)copy->data, count, UTF8PROC_COMPOSE | UTF8PROC_STABLE) < 0)
        return NULL;
    return copy->data;
}

static void add_character(struct letters *word, int32_t character)
{
    if (word->length + sizeof character > WORD_BYTES_MAX)
        return;
    if (character < 0x80)
        word->bytes[word->length++] = (char)character;
    else
        word->length += (size_t)utf8proc_encode_char(character, (uint8_t *)word->bytes + word->length);
}

void fold_case(int32_t character, struct letters *word)
{
    int32_t parts[PARTS_MAX];
    size_t count = decompose(character == U'İ' ? 'i' : character, UTF8PROC_CASEFOLD, parts);
    for (size_t i = 0; i < count; i++)
        add_character(word, parts[i]);
}

void fold_cases(struct key letters, struct letters *word)
{
    for (const char *at = letters.bytes; at < letters.bytes + letters.length;)
        if ((signed char)*at > 'Z')
            add_character(word, *at++);
        else
            fold_case(read_character(&at), word);
}

/* The marks from Devanagari on are vowels and the like, without which a word is another one. */
static bool is_optional_mark(int32_t character)
{
    return (character < 0x0900 && utf8proc_category(character) == UTF8PROC_CATEGORY_MN) ||
           character == 0x093C; /* nukta */
}

static void add_plain(struct letters *word, int32_t character)
{
    for (size_t i = 0; i < ARRAY_COUNT(plain_letters) && plain_letters[i].letter <= character; i++) {
        if (plain_letters[i].letter != character)
            continue;
        for (const char *at = plain_letters[i].plain; *at;)
            add_character(word, read_character(&at));
        return;
    }
    /* Unicode has each script's digits in a row from 0 to 9. */
    int32_t digits = 0;
    while (utf8proc_category(character - digits) == UTF8PROC_CATEGORY_ND)
        digits++;
    add_character(word, digits ? '0' + (digits - 1) % 10 : character);
}

char umlaut_sequel(int32_t letter)
{
    if (letter == U'å')
        return 'a';
    return letter == U'ä' || letter == U'ö' || letter == U'ü' || letter == U'ø' ? 'e' : 0;
}

bool spell_out_umlauts(struct key letters, struct letters *word)
{
    bool has_umlaut = false;
    for (const char *at = letters.bytes; at < letters.bytes + letters.length;) {
        int32_t letter = read_character(&at);
        add_character(word, letter);
        if (umlaut_sequel(letter)) {
            add_character(word, umlaut_sequel(letter));
            has_umlaut = true;
        }
    }
    return has_umlaut;
}

int32_t other_kana(int32_t character)
{
    const int32_t hiragana = U'ぁ', katakana = U'ァ', count = U'ゖ' - U'ぁ' + 1;
    if (character >= hiragana && character < hiragana + count)
        return character - hiragana + katakana;
    return character >= katakana && character < katakana + count ? character - katakana + hiragana : character;
}

void fold_marks(struct key letters, struct letters *word)
{
    for (const char *at = letters.bytes; at < letters.bytes + letters.length;) {
        if ((signed char)*at > 0) {
            add_character(word, *at++);
            continue;
        }
        int32_t parts[PARTS_MAX];
        size_t count = decompose(read_character(&at), UTF8PROC_DECOMPOSE, parts);
        for (size_t i = 0; i < count; i++)
            if (!is_optional_mark(parts[i]))
                add_plain(word, parts[i]);
    }
}
