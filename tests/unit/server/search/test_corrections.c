/* test_corrections.c - the corrections of a typo have each word of the notes, but few others */
#include <stdio.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "server/index/refresh.h"
#include "server/index/snapshot.h"
#include "server/search/corrections.h"
#include "tests/unit/server/search/support.h"
#include "tests/unit/support/valgrind.h"

#define LETTERS_MIN 5
#define LETTERS_MAX 24

static uint64_t seed;
static struct splitter *splitter;
static struct problem problem;

static void set_up(void)
{
    seed = 1;
    ck_assert_int_eq(splitter_open(&splitter, &problem), 0);
}

static void tear_down(void)
{
    splitter_close(splitter);
}

/* In a view of one note with this text, so that no other stem lets a correction pass. Each is between spaces. */
static void correct(const char *text, const char *typo, struct buffer *corrections)
{
    AUTO_BUILDER struct builder builder = { 0 };
    if (!builder_add(&builder, splitter, 1, &(struct note){ .id = "", .text = text }))
        ck_abort();
    struct sink *sink = sink_new(ON_HEAP, NULL);
    struct segment_summary summary = builder_write(&builder, sink);
    struct segment *segment = sink_finish(sink, &summary);

    struct view view = { .parts = &(struct view_part){ .segment = segment, .count = 1 }, .part_count = 1 };
    buffer_add(corrections, " ");
    corrections_write(corrections, &(struct corrector){ .view = &view }, (struct key){ typo, strlen(typo) }, false);
    segment_release(segment);
}

static void assert_corrects(const char *word, const char *typo)
{
    AUTO_BUFFER struct buffer corrections = { 0 };
    AUTO_FREE char *wanted = text_format(" %s ", word);
    correct(word, typo, &corrections);
    if (!strstr(corrections.data, wanted))
        ck_abort_msg("%s is not corrected to %s", typo, word);
}

/* A few letters, and up to three of the endings that the English stemmer knows. */
static void invent_word(struct buffer *word)
{
    static const char *const endings[] = {
        "s",     "es",      "sses",    "ies",     "ied",    "ed",      "eed",     "edly",   "eedly", "ing",     "ingly",
        "pping", "tted",    "y",       "ly",      "e",      "l",       "ll",      "tional", "ency",  "ancy",    "ably",
        "ently", "izer",    "ization", "ational", "ation",  "ator",    "alism",   "ality",  "ally",  "fulness", "ously",
        "ous",   "ousness", "iveness", "ivity",   "bility", "bly",     "logy",    "ogist",  "fully", "lessly",  "alize",
        "icate", "icity",   "ical",    "ful",     "ness",   "ative",   "al",      "ance",   "ence",  "er",      "ic",
        "able",  "ible",    "ant",     "ement",   "ment",   "ent",     "ism",     "ate",    "ity",   "ive",     "ize",
        "sion",  "tion",    "at",      "iz",      "bl",     "ability", "ibility", "li",     "iti",   "logi",    "i",
    };
    static const char letters[] = "aaeeiioouybcdghlmnprstw";
    for (size_t left = 1 + random_below(&seed, 6); left; left--)
        buffer_add_bytes(word, &letters[random_below(&seed, strlen(letters))], 1);
    for (size_t left = random_below(&seed, 4); left; left--)
        buffer_add(word, endings[random_below(&seed, ARRAY_COUNT(endings))]);
}

START_TEST(no_ending_hides_a_word)
{
    for (int round = 0; round < SAMPLE_SIZE(8000); round++) {
        AUTO_BUFFER struct buffer word = { 0 };
        invent_word(&word);
        if (word.length < LETTERS_MIN || word.length > LETTERS_MAX)
            continue;
        int at = (int)random_below(&seed, word.length);
        const char *inserted = round % 3 ? "q" : "", *rest = word.data + at + (round % 3 != 1);
        AUTO_FREE char *typo = text_format("%.*s%s%s", at, word.data, inserted, rest);
        assert_corrects(word.data, typo);
    }
}
END_TEST

START_TEST(irregular_words_and_other_scripts_are_found)
{
    assert_corrects("children", "chidlren");
    assert_corrects("bought", "bougth");
    assert_corrects("dying", "dyign");
    assert_corrects("москва", "моксва");
    assert_corrects("москва", "москваа");
}
END_TEST

START_TEST(few_are_left_to_be_stemmed)
{
    AUTO_BUFFER struct buffer corrections = { 0 };
    correct("We had a rest at the restaurant, and it was raining", "restarant", &corrections);
    ck_assert_ptr_nonnull(strstr(corrections.data, " restaurant "));
    ck_assert_uint_lt(corrections.length, 50 * strlen("restaurant ")); /* of 500 */
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("corrections");
    tcase_add_checked_fixture(tests, set_up, tear_down);
    tcase_add_test(tests, no_ending_hides_a_word);
    tcase_add_test(tests, irregular_words_and_other_scripts_are_found);
    tcase_add_test(tests, few_are_left_to_be_stemmed);
    return run_tests("corrections", tests);
}
