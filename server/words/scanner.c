/* scanner.c - finds the words of a text, see scanner.h */
#include "server/words/scanner.h"

#include <utf8proc.h>

#include "common/base/cleanup.h"

#define LOWER_CASE_BIT 0x20   /* of ASCII; digits have it too */
#define JOINED_PART_BYTES 2   /* at most, of the shorter part */
#define GROUPED_DIGITS_MIN 7  /* a local phone number */
#define GROUPED_DIGITS_MAX 34 /* an IBAN */
#define DIGIT_EDGES_MAX 2     /* a word that changes more often between digits and letters is a hash */

/* The letters of scripts without spaces, and Hangul, whose words carry their particles with them. */
static const struct {
    int32_t first, last;
    bool has_meaning;
} unspaced_letters[] = {
    { 0x0E01, 0x0EFF, false },  /* Thai, Lao */
    { 0x1000, 0x109F, false },  /* Myanmar */
    { 0x1780, 0x17D3, false },  /* Khmer */
    { 0x2600, 0x27BF, true },   /* the older emoji */
    { 0x3005, 0x3007, false },  /* 々, 〆, 〇 */
    { 0x3041, 0x30FA, false },  /* Hiragana, Katakana */
    { 0x30FC, 0x30FF, false },  /* Katakana, behind its middle dot */
    { 0x3400, 0x9FFF, true },   /* Han */
    { 0xAC00, 0xD7A3, true },   /* Hangul */
    { 0xF900, 0xFAFF, true },   /* Han, for compatibility */
    { 0x1F300, 0x1FAFF, true }, /* emoji */
    { 0x20000, 0x3FFFF, true }, /* rare Han */
};

enum kind { SEPARATOR, UNSPACED, MARK, SMALL, DIGIT, CAPITAL };

static enum kind kind_beyond_ascii(int32_t character)
{
    for (size_t i = 0; i < ARRAY_COUNT(unspaced_letters) && character >= unspaced_letters[i].first; i++)
        if (character <= unspaced_letters[i].last)
            return UNSPACED;
    const char *category = utf8proc_category_string(character);
    if (category[0] == 'L')
        return category[1] == 'u' || category[1] == 't' ? CAPITAL : SMALL;
    if (category[0] == 'M')
        return category[1] == 'e' ? SEPARATOR : MARK;
    return category[0] == 'N' || strcmp(category, "Co") == 0 ? SMALL : SEPARATOR;
}

struct character {
    int32_t point;
    enum kind kind;
    const char *end;
};

static inline struct character character_at(const char *at)
{
    unsigned byte = (unsigned char)*at;
    if (byte < 0x80) {
        enum kind kind = byte - 'a' < 26 ? SMALL : byte - '0' < 10 ? DIGIT : byte - 'A' < 26 ? CAPITAL : SEPARATOR;
        return (struct character){ (int32_t)byte, kind, at + 1 };
    }
    int32_t point = read_character(&at);
    return (struct character){ point, kind_beyond_ascii(point), at };
}

/* Returns how many capitals there are. */
static size_t read_letters(struct word *word)
{
    size_t capitals = 0;
    const char *at = word->begin;
    size_t length = word->letters.length;
    while ((unsigned char)(*at - 'a') < 26 && length < WORD_BYTES_MAX) /* most words have nothing else */
        word->letters.bytes[length++] = *at++;
    word->letters.length = length;
    for (struct character next; (next = character_at(at)).kind >= MARK; at = next.end) {
        capitals += next.kind == CAPITAL;
        word->digits += next.kind == DIGIT;
        if (next.point >= 0x80) {
            word->is_ascii = false;
            fold_case(next.point, &word->letters);
        } else if (word->letters.length < WORD_BYTES_MAX) {
            word->letters.bytes[word->letters.length++] = (char)(next.point | LOWER_CASE_BIT);
        }
    }
    word->end = at;
    return capitals;
}

/* Signs make a name of a lone letter: C++, C++17, F#, A+; but not a+b. */
static void read_signs(struct word *word)
{
    size_t count = strncmp(word->end, "++", 2) == 0 ? 2 : *word->end == '+' || *word->end == '#';
    if (count == 1 && character_at(word->end + 1).kind >= SMALL)
        return;
    while (count--)
        word->letters.bytes[word->letters.length++] = *word->end++;
}

/* U.S. is US. Returns how many capitals were added. */
static size_t read_initials(struct word *word)
{
    size_t count = 0;
    for (; word->end[0] == '.' && word->end[1] >= 'A' && word->end[1] <= 'Z' && character_at(word->end + 2).kind < MARK;
         word->end += 2, count++)
        fold_case(word->end[1], &word->letters);
    return count;
}

static char sign_at(const char *at)
{
    bool is_sign = *at == '+' || *at == '#' || *at == '-' || (*at == '*' && at[1] != '*');
    return is_sign && character_at(at + 1).kind <= UNSPACED ? *at : 0;
}

bool word_next(struct word *word)
{
    bool begins_sentence = !word->begin;
    const char *at = word->end;
    struct character next;
    for (; (next = character_at(at)).kind == SEPARATOR || next.kind == MARK; at = next.end) {
        if (!next.point)
            return false;
        begins_sentence |= *at != ' ' && strchr(".!?:\n", *at);
    }
    word->joint = word->begin && at == word->end + 1 ? *word->end : 0;
    word->begin = at;
    word->sign = 0;
    word->digits = 0;
    word->is_mixed = false;
    word->letters.length = 0;
    word->capitals = CAPITALS_NONE;
    word->is_unspaced = next.kind == UNSPACED;
    word->is_ascii = !word->is_unspaced;
    if (word->is_unspaced) {
        for (; next.kind == UNSPACED; next = character_at(next.end))
            word->end = next.end;
        return true;
    }

    size_t capitals = read_letters(word);
    word->is_mixed = capitals > (next.kind == CAPITAL) || (word->digits && word->digits < word->letters.length);
    if (word->letters.length == 1 && *word->letters.bytes >= 'a') {
        read_signs(word);
        capitals += capitals && word->letters.length == 1 ? read_initials(word) : 0;
    }
    word->sign = sign_at(word->end);
    if (capitals)
        word->capitals = capitals > 1 ? CAPITALS_SEVERAL : begins_sentence ? CAPITALS_OF_SENTENCE : CAPITALS_OF_NAME;
    return true;
}

bool word_join(const struct word *word, struct word *joined)
{
    char joint = *word->end;
    size_t length = word->letters.length;
    bool is_prefix = joint == '\'' && length == 1;
    if (!(is_prefix || joint == '-' || joint == '.' || joint == '&' || joint == '/') || word->is_unspaced ||
        (unsigned char)*word->begin <= '9' || character_at(word->end + 1).kind < (is_prefix ? CAPITAL : SMALL))
        return false;
    *joined = *word;
    joined->begin = word->end + 1;
    if (read_letters(joined))
        joined->capitals = word->capitals ? CAPITALS_SEVERAL : CAPITALS_OF_NAME;
    joined->begin = word->begin;
    return length <= JOINED_PART_BYTES || joined->letters.length - length <= JOINED_PART_BYTES;
}

bool word_join_digits(const struct word *word, bool of_thousands, struct word *joined)
{
    char joint = *word->end;
    if (!word->digits || (of_thousands && (word->is_mixed || word->digits > 3)))
        return false;
    *joined = *word;
    for (struct letters *digits = &joined->letters;;) {
        size_t gap = strspn(joined->end, of_thousands ? ",.'_ " : "-./() "),
               count = strspn(joined->end + gap, "0123456789");
        if (!count || (of_thousands ? gap != 1 || *joined->end != joint || count != 3 : gap > 3))
            return joined->end != word->end && (of_thousands || digits->length >= GROUPED_DIGITS_MIN);
        if (digits->length + count > GROUPED_DIGITS_MAX)
            return false;
        memcpy(digits->bytes + digits->length, joined->end + gap, count);
        digits->length += count;
        joined->end += gap + count;
    }
}

/* At the S of getServer and HTTPServer, but not at the L of URLs. */
static bool begins_hump(enum kind before, struct character next)
{
    if (next.kind != CAPITAL || before != CAPITAL)
        return next.kind == CAPITAL;
    struct character second = character_at(next.end);
    return second.kind == SMALL && character_at(second.end).kind == SMALL;
}

size_t word_parts(const struct word *word, struct key parts[WORD_PARTS_MAX])
{
    if (!word->is_mixed)
        return 0;
    size_t count = 0, digit_edges = 0;
    const char *begin = word->begin;
    for (struct character last = character_at(begin), next; last.end < word->end; last = next) {
        next = character_at(last.end);
        bool is_digit_edge = (last.kind == DIGIT) != (next.kind == DIGIT);
        if (!is_digit_edge && !begins_hump(last.kind, next))
            continue;
        if (count + 1 == WORD_PARTS_MAX || (digit_edges += is_digit_edge) > DIGIT_EDGES_MAX)
            return 0;
        parts[count++] = (struct key){ begin, (size_t)(last.end - begin) };
        begin = last.end;
    }
    parts[count] = (struct key){ begin, (size_t)(word->end - begin) };
    return count ? count + 1 : 0;
}

bool character_has_meaning(int32_t character)
{
    for (size_t i = 0; i < ARRAY_COUNT(unspaced_letters); i++)
        if (character <= unspaced_letters[i].last)
            return character >= unspaced_letters[i].first && unspaced_letters[i].has_meaning;
    return false;
}

static bool is_vowel(char letter)
{
    return strchr("aeiouy", letter);
}

bool compound_may_part(struct key letters, size_t at)
{
    if (at < COMPOUND_PART_BYTES_MIN || at + COMPOUND_PART_BYTES_MIN > letters.length)
        return false;
    const char *next = letters.bytes + at;
    if (is_vowel(next[0]) || is_vowel(next[1]))
        return true;

    /* The consonants with which a word can begin: st, sch, br, pf, kn, zw. */
    if (next[0] == 's')
        return strchr("chjklmnptvz", next[1]);
    return strchr("bcdfghkptvwz", next[0]) && next[1] != next[0] && strchr("fhjlnrvw", next[1]);
}
