/* test_words.c - the terms of texts, and their postings */
#include <stdio.h>

#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "server/search/postings.h"
#include "server/search/words.h"
#include "tests/unit/server/search/support.h"

static struct splitter *splitter;

static void set_up(void)
{
    struct problem problem;
    ck_assert_int_eq(splitter_open(&splitter, &problem), 0);
}

static void tear_down(void)
{
    splitter_close(splitter);
}

static bool join(struct key term, void *buffer)
{
    buffer_printf(buffer, "%.*s|", (int)term.length, term.bytes);
    return true;
}

static const struct {
    enum split split;
    const char *text, *terms;
} splits[] = {
    { SPLIT_NOTE, "The wells were Flooding.", "the|well|were|flood|" },
    { SPLIT_KEYWORDS, "What's THE use of Anna's well?", "us|anna|well|" },
    { SPLIT_QUERY, "to be", "to|be|" },
    { SPLIT_QUERY, "\"a\" NEAR(b* -c) ^d:17", "a|near|b|c|d|17|" },
    { SPLIT_QUERY, "?! … 。", "" },
    { SPLIT_NOTE, "CAFÉ cafe\u0301 ГРАД", "cafe|cafe|град|" },
    { SPLIT_NOTE, "\u2764\uFE0Fgreat", "great|" },
    { SPLIT_NOTE, "पानी नहीं", "पानी|नहीं|" },
    { SPLIT_NOTE, "東京都", "東|東京|京|京都|都|" },
    { SPLIT_NOTE, "🌽down", "🌽|down|" },
    { SPLIT_QUERY, "東京都、雨", "東京|京都|雨|" },
    { SPLIT_KEYWORDS, "用the pumps抽水", "用|pump|抽水|" },
};

START_TEST(a_text_has_these_terms)
{
    AUTO_BUFFER struct buffer terms = { 0 };
    buffer_add(&terms, "");
    ck_assert(splitter_split(splitter, splits[_i].text, splits[_i].split, join, &terms));
    ck_assert_str_eq(terms.data, splits[_i].terms);
}
END_TEST

static bool add_term(struct key term, void *dictionary)
{
    return dictionary_add(dictionary, term) != NO_KEY;
}

static bool has_term(struct key term, void *dictionary)
{
    return dictionary_find(dictionary, term) != NO_KEY;
}

START_TEST(any_text_has_all_terms_that_it_asks_for)
{
    static const char *const pieces[] = { "a",  "the", "ing", "Z",  "7",  " ", "'",  "\"", "é",      "\u0301",
                                          "水", "カ",  "ー",  "。", "𠀋", "น้", "한", "😀",  "\uFE0F", "\n" };
    uint64_t seed = 4;
    for (int round = 0; round < 1000; round++) {
        AUTO_BUFFER struct buffer text = { 0 };
        for (size_t count = 1 + random_below(&seed, 40); count; count--)
            buffer_add(&text, pieces[random_below(&seed, ARRAY_COUNT(pieces))]);
        struct dictionary terms = { 0 };
        ck_assert(splitter_split(splitter, text.data, SPLIT_NOTE, add_term, &terms));
        ck_assert(splitter_split(splitter, text.data, SPLIT_QUERY, has_term, &terms));
        ck_assert(splitter_split(splitter, text.data, SPLIT_KEYWORDS, has_term, &terms));
        dictionary_clear(&terms);
    }
}
END_TEST

/* A note's short words come from a cache; a query's never do. */
START_TEST(notes_and_queries_have_the_same_words)
{
    static const char *const pieces[] = { "a", "ab", "ing", "ed", "ies", "Z", "7", "ational", "é", "’", "\u0301" };
    uint64_t seed = 6;
    for (int round = 0; round < 300; round++) {
        AUTO_BUFFER struct buffer text = { 0 }, of_note = { 0 }, of_query = { 0 };
        for (int i = 0; i < 300; i++)
            if (random_below(&seed, 3))
                buffer_add(&text, pieces[random_below(&seed, ARRAY_COUNT(pieces))]);
            else
                buffer_printf(&text, "%c", 1 + (int)random_below(&seed, 127));
        ck_assert(splitter_split(splitter, text.data, SPLIT_NOTE, join, &of_note));
        ck_assert(splitter_split(splitter, text.data, SPLIT_QUERY, join, &of_query));
        ck_assert_str_eq(of_note.data, of_query.data);
    }
}
END_TEST

START_TEST(postings_keep_slots_of_any_distance)
{
    static const uint32_t slots[] = { 0, 1, 128, 256, 16640, 16641, 1 << 21, 1 << 30, NO_SLOT - 1 };
    struct postings postings = { 0 };
    for (size_t i = 0; i < ARRAY_COUNT(slots); i++)
        for (size_t times = 0; times <= i % 3 * 100; times++)
            ck_assert(postings_add(&postings, (struct key){ "well", 4 }, slots[i]));

    struct posting_cursor cursor = postings_of(&postings, 0);
    for (size_t i = 0; i < ARRAY_COUNT(slots); i++) {
        ck_assert(posting_next(&cursor));
        ck_assert_uint_eq(cursor.slot, slots[i]);
        ck_assert_uint_eq(cursor.occurrences, i % 3 * 100 + 1);
    }
    ck_assert(!posting_next(&cursor));
    postings_clear(&postings);
}
END_TEST

START_TEST(a_dictionary_numbers_its_keys)
{
    struct dictionary dictionary = { 0 };
    for (int pass = 0; pass < 2; pass++)
        for (uint32_t number = 0; number < 3000; number++) {
            char text[32];
            struct key key = { text, (size_t)snprintf(text, sizeof text, "%0*u", (int)(number % 20), number) };
            ck_assert_uint_eq(dictionary_find(&dictionary, key), pass ? number : NO_KEY);
            ck_assert_uint_eq(dictionary_add(&dictionary, key), number);
        }
    dictionary_clear(&dictionary);
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("words");
    tcase_add_checked_fixture(tests, set_up, tear_down);
    tcase_add_loop_test(tests, a_text_has_these_terms, 0, ARRAY_COUNT(splits));
    tcase_add_test(tests, any_text_has_all_terms_that_it_asks_for);
    tcase_add_test(tests, notes_and_queries_have_the_same_words);
    tcase_add_test(tests, postings_keep_slots_of_any_distance);
    tcase_add_test(tests, a_dictionary_numbers_its_keys);
    return run_tests("words", tests);
}
