/* test_words.c - the terms and dates of texts, and their dictionary */
#include <libstemmer.h>
#include <stdio.h>

#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "server/index/text/postings.h"
#include "server/words/dates.h"
#include "server/words/terms.h"
#include "tests/unit/server/search/support.h"
#include "tests/unit/support/valgrind.h"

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

static bool join(const struct term *term, void *buffer)
{
    buffer_printf(buffer, "%.*s|", (int)term->stems[0].length, term->stems[0].bytes);
    return true;
}

static bool join_typed(const struct term *term, void *buffer)
{
    return term->is_derived || join(term, buffer);
}

static const struct {
    enum split split;
    const char *text, *terms;
} splits[] = {
    { SPLIT_NOTE, "The wells were Flooding.", "the|well|were|flood|" },
    { SPLIT_NAME, "What's THE use of Anna's well?", "what|s|the|use|of|anna|s|well|" },
    { SPLIT_NOTE, "C++17, C#. a+b A+ Disney+ U.S. 1+", "c++|17|c#|a|b|a+|-ney|disney|us|1|" },
    { SPLIT_NOTE, "went, won, won’t", "go|win|won|t|" },
    { SPLIT_NOTE, "Acme™ one\u200Btwo", "acm|one|two|" },
    { SPLIT_QUERY, "to be", "to|be|" },
    { SPLIT_QUERY, "\"a\" NEAR(b* -c) ^d:17", "a|near|b|c|d|17|" },
    { SPLIT_QUERY, "?! … 。", "" },
    { SPLIT_NOTE, "CAFÉ cafe\u0301 ГРАД", "cafe|cafe|град|" },
    { SPLIT_NOTE, "\u2764\uFE0Fgreat", "\u2764|great|" },
    { SPLIT_NOTE, "Wi‑Fi R&D O'Neil C♯", "wi|wifi|fi|r|rd|d|o|oneil|neil|c#|" },
    { SPLIT_NOTE, "3.12 dark-red I'd x- y", "3|12|dark|red|i|d|x|y|" },
    { SPLIT_NOTE, "getUserById HTTPPort URLs", "getuserbyid|get^|user^|by^|id^|httpport|http^|port^|url|" },
    { SPLIT_NOTE, "INC0042 v1 9f86d081", "inc0042|inc^|0042^|v1|1^|9f86d081|" },
    { SPLIT_QUERY, "getUserById 1,250.50", "getuserbyid|1|1250|250|50|" },
    { SPLIT_NOTE, "+43 (660) 12345", "43|4366012345^|660|66012345^|12345|" },
    { SPLIT_PLAIN, "Wi-Fi 1,250 INC0042", "wi|fi|1|250|inc0042|" },
    { SPLIT_NOTE, "पानी नहीं", "पानी|नहीं|" },
    { SPLIT_NOTE, "東京都", "東|東京|京|京都|都|" },
    { SPLIT_NOTE, "🌽down", "🌽|down|" },
    { SPLIT_QUERY, "東京都、雨", "東京|京都|雨|" },
    { SPLIT_NAME, "用the pumps抽水", "用|the|pump|抽^|抽水|水^|" },
    { SPLIT_PARTS, "雨、猫がいる 개를", "猫|개|를|" },
    { SPLIT_NOTE, "Haustür", "-stur|-tur|haustur|" },
    { SPLIT_PARTS, "Der Zahnarzt", "zahn|arzt|" },
};

START_TEST(a_text_has_these_terms)
{
    AUTO_BUFFER struct buffer terms = { 0 };
    buffer_add(&terms, "");
    ck_assert(splitter_split(splitter, splits[_i].text, splits[_i].split, join, &terms));
    ck_assert_str_eq(terms.data, splits[_i].terms);
}
END_TEST

static const char *const equal_texts[][2] = {
    { "Hauptstraße", "HAUPTSTRASSE" },
    { "Diyarbakır İzmir", "DIYARBAKIR izmir" },
    { "Αθήνα οδός", "ΑΘΗΝΑ ΟΔΟΣ" },
    { "Łódź Tromsø Đà Nẵng", "Lodz Tromso Da Nang" },
    { "ёлка", "ЕЛКА" },
    { "ＡＢＣ１２３ Ｃ＋＋", "abc123 c++" },
    { "ofﬁce cœur", "office coeur" },
    { "\u1109\u1165\u110B\u116E\u11AF", "서울" },
    { "ｶﾞｽ か\u3099", "ガス が" },
    { "كِتَـاب", "كتاب" },
    { "שָׁלוֹם", "שלום" },
    { "Was\u00ADser", "Wasser" },
    { "٢٠٢٩", "2029" },
    { "CO₂", "co2" },
};

START_TEST(letters_are_folded)
{
    AUTO_BUFFER struct buffer first = { 0 }, second = { 0 };
    ck_assert(splitter_split(splitter, equal_texts[_i][0], SPLIT_NOTE, join_typed, &first));
    ck_assert(splitter_split(splitter, equal_texts[_i][1], SPLIT_NOTE, join_typed, &second));
    ck_assert_str_eq(first.data, second.data);
}
END_TEST

START_TEST(an_endless_word_is_cut)
{
    static const char *const pieces[] = { "a", "ß", "\u0301\u0323", "A.", "æ", "ж" };
    for (size_t i = 0; i < ARRAY_COUNT(pieces); i++) {
        AUTO_BUFFER struct buffer text = { 0 }, terms = { 0 };
        for (int count = 0; count < 10000; count++)
            buffer_add(&text, pieces[i]);
        ck_assert(splitter_split(splitter, text.data, SPLIT_NOTE, join, &terms));
        ck_assert_uint_le(terms.length, WORD_BYTES_MAX + 1);
    }
}
END_TEST

static const struct {
    const char *text;
    size_t count;
    int year, month, day, days; /* of the first */
} named_dates[] = {
    { "on May 3, 2024?", 1, 2024, 5, 3, 1 },
    { "the 3rd of May 2024", 1, 2024, 5, 3, 1 },
    { "2024-05-03T19:30", 1, 2024, 5, 3, 1 },
    { "am 3.5.2024", 1, 2024, 5, 3, 1 },
    { "5/3/2024", 2, 2024, 5, 3, 1 },
    { "25/3/2024", 1, 2024, 3, 25, 1 },
    { "3 de mayo de 2024", 1, 2024, 5, 3, 1 },
    { "3 мая 2024", 1, 2024, 5, 3, 1 },
    { "2024年5月3日", 1, 2024, 5, 3, 1 },
    { "Dec. 2024", 1, 2024, 12, 1, 31 },
    { "2024-04", 1, 2024, 4, 1, 30 },
    { "im März", 1, 0, 3, 1, 31 },
    { "June 7th", 1, 0, 6, 7, 1 },
    { "2021 2022 2023 2024 2025", 4, 2021, 1, 1, 366 },
    { .text = "Jan may ask April" },
    { .text = "port 20245, 3.5.1" },
};

START_TEST(a_text_names_these_dates)
{
    struct dates dates;
    ck_assert(dates_find(named_dates[_i].text, &dates));
    ck_assert_uint_eq(dates.count, named_dates[_i].count);
    if (!dates.count)
        return;
    ck_assert_int_eq(dates.items->first, day_number(named_dates[_i].year, named_dates[_i].month, named_dates[_i].day));
    ck_assert_int_eq(dates.items->last - dates.items->first + 1, named_dates[_i].days);
}
END_TEST

static bool add_term(const struct term *term, void *dictionary)
{
    return dictionary_add(dictionary, term->stems[0]) != NO_KEY;
}

static bool has_term(const struct term *term, void *dictionary)
{
    return term->is_derived || dictionary_find(dictionary, term->stems[0]) != NO_KEY;
}

START_TEST(any_text_has_all_terms_that_it_asks_for)
{
    static const char *const pieces[] = { "a",  "the", "ing", "Z",  "7",  " ", "'",  "\"", "é",      "\u0301",
                                          "水", "カ",  "ー",  "。", "𠀋", "น้", "한", "😀",  "\uFE0F", "\n" };
    uint64_t seed = 4;
    for (int round = 0; round < SAMPLE_SIZE(1000); round++) {
        AUTO_BUFFER struct buffer text = { 0 };
        for (size_t count = 1 + random_below(&seed, 40); count; count--)
            buffer_add(&text, pieces[random_below(&seed, ARRAY_COUNT(pieces))]);
        struct dictionary terms = { 0 };
        ck_assert(splitter_split(splitter, text.data, SPLIT_NOTE, add_term, &terms));
        ck_assert(splitter_split(splitter, text.data, SPLIT_QUERY, has_term, &terms));
        ck_assert(splitter_split(splitter, text.data, SPLIT_NAME, has_term, &terms));
        dictionary_clear(&terms);
    }
}
END_TEST

/* A note's short words come from a cache; a query's never do. */
START_TEST(notes_and_queries_have_the_same_words)
{
    static const char *const pieces[] = { "a", "ab", "ing", "ed", "ies", "Z", "7", "ational", "é", "’", "\u0301" };
    uint64_t seed = 6;
    for (int round = 0; round < SAMPLE_SIZE(300); round++) {
        AUTO_BUFFER struct buffer text = { 0 }, of_note = { 0 }, of_query = { 0 };
        for (int i = 0; i < 300; i++)
            if (random_below(&seed, 3))
                buffer_add(&text, pieces[random_below(&seed, ARRAY_COUNT(pieces))]);
            else
                buffer_printf(&text, "%c", 1 + (int)random_below(&seed, 127));
        ck_assert(splitter_split(splitter, text.data, SPLIT_NOTE, join_typed, &of_note));
        ck_assert(splitter_split(splitter, text.data, SPLIT_QUERY, join_typed, &of_query));
        ck_assert_str_eq(of_note.data, of_query.data);
    }
}
END_TEST

/* Most words bypass the stemmer, by their last two letters. */
START_TEST(each_ending_is_cut_as_by_snowball)
{
    struct sb_stemmer *stemmer = sb_stemmer_new("english", NULL);
    for (int ending = 0; ending < 26 * 26 * 26; ending++) {
        char word[32];
        int length = snprintf(word, sizeof word, "remonstra%c%c%c", 'a' + ending / 676, 'a' + ending / 26 % 26,
                              'a' + ending % 26);
        AUTO_BUFFER struct buffer terms = { 0 };
        splitter_split(splitter, word, SPLIT_PLAIN, join, &terms);
        const sb_symbol *stem = sb_stemmer_stem(stemmer, (const sb_symbol *)word, length);
        if ((int)terms.length != sb_stemmer_length(stemmer) + 1 || memcmp(terms.data, stem, terms.length - 1))
            ck_abort_msg("%s gives %s", word, terms.data);
    }
    sb_stemmer_delete(stemmer);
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
    tcase_add_loop_test(tests, letters_are_folded, 0, ARRAY_COUNT(equal_texts));
    tcase_add_test(tests, an_endless_word_is_cut);
    tcase_add_loop_test(tests, a_text_names_these_dates, 0, ARRAY_COUNT(named_dates));
    tcase_add_test(tests, any_text_has_all_terms_that_it_asks_for);
    tcase_add_test(tests, notes_and_queries_have_the_same_words);
    tcase_add_test(tests, each_ending_is_cut_as_by_snowball);
    tcase_add_test(tests, a_dictionary_numbers_its_keys);
    return run_tests("words", tests);
}
