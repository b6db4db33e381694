/* lexicon.c - a hash table that is filled once, see languages.h */
#include "server/words/languages.h"

#include <pthread.h>

#define BUCKET_BITS 12 /* about five times as many as there are words */
#define SIEVE_BITS 15

static struct lexeme buckets[1 << BUCKET_BITS];

/* A bit for the fingerprint of each word. It stays in the processor's cache, and turns most other words away. */
static uint8_t sieve[(1 << SIEVE_BITS) / 8];

static struct lexeme *bucket_of(struct key word, uint32_t fingerprint)
{
    size_t at = fingerprint >> (32 - BUCKET_BITS);
    while (buckets[at].word.length && !key_equals(buckets[at].word, word))
        at = (at + 1) % (1 << BUCKET_BITS);
    return &buckets[at];
}

/* Adds the first word of a list, and moves behind it. */
static struct lexeme *add_next(const char **list)
{
    *list += strspn(*list, " /");
    struct key word = { *list, strcspn(*list, " /") };
    *list += word.length;
    uint32_t fingerprint = key_fingerprint(word), bit = fingerprint >> (32 - SIEVE_BITS);
    sieve[bit / 8] |= 1 << bit % 8;
    struct lexeme *lexeme = bucket_of(word, fingerprint);
    lexeme->word = word;
    return lexeme;
}

static void add_language(size_t language)
{
    const char *list = languages[language].stop_words;
    for (uint8_t number = 0; list && *list; number++) {
        struct lexeme *lexeme = add_next(&list);
        lexeme->stop_in |= LANGUAGE_BIT(language);
        if (language == ENGLISH)
            lexeme->stop_number = number;
    }
    list = languages[language].months;
    for (uint8_t number = 0; list && *list; number++)
        add_next(&list)->month = number % 12 + 1;
}

static void fill(void)
{
    for (size_t language = 0; language < LANGUAGES; language++)
        add_language(language);
    for (const char *list = irregular_words; *list;) {
        struct key regular = add_next(&list)->word;
        while (*list == '/')
            add_next(&list)->regular = regular;
    }
}

const struct lexeme *lexicon_find(struct key word)
{
    static const struct lexeme unknown;
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, fill);
    uint32_t fingerprint = key_fingerprint(word), bit = fingerprint >> (32 - SIEVE_BITS);
    return sieve[bit / 8] >> bit % 8 & 1 ? bucket_of(word, fingerprint) : &unknown;
}
