/* test_by_text.c - ranking by text finds what scoring every note finds, whatever the segments and filters are */
#include "common/base/cleanup.h"
#include "server/index/segment/facets.h"
#include "server/index/text/inverted.h"
#include "server/search/by_text.h"
#include "tests/unit/server/search/support.h"
#include "tests/unit/server/search/text_judge.h"
#include "tests/unit/support/valgrind.h"

#define NOTES_MAX 17000 /* more than two windows of the bounds */
#define SEGMENTS_MAX 8
#define MINUTE_US ((int64_t)60 * 1000 * 1000)
#define DAY_US (24 * 60 * MINUTE_US)
#define MAY_2023_US (19478 * DAY_US)

#define ANY_OF(array) (array)[random_below(&seed, ARRAY_COUNT(array))]

static const char *const words[] = {
    "the",   "it",      "IT",           "what",    "will",   "Will",   "go",      "Go",      "GO",
    "paint", "painted", "café",         "cafe",    "Anna",   "anna",   "und",     "der",     "Häuser",
    "Haus",  "Mueller", "Müller",       "nicht",   "東京都", "A",      "painter", "pointed", "AnnaWill",
    "Annas", "Muller",  "Hagelschäden", "Schäden", "京都",   "りんご", "リンゴ",  "go+",
};
static const char *const names[] = { "Anna", "Will", "Zoe", "Zoe Müller", "IT", "w7" };
static const char *const dates[] = { "in 2023", "on 3 May 2023", "in June", "May 9", "in July 2023", "in 1999" };

static uint64_t seed;
static struct arena arena;
static struct judge judge;
static struct segment *segments[SEGMENTS_MAX];
static size_t segment_count, note_count;
static struct judged_note all_notes[NOTES_MAX], viewed_notes[NOTES_MAX];
static struct view view;

static void set_up(void)
{
    judge = (struct judge){ 0 };
    ck_assert_int_eq(splitter_open(&judge.splitter, &(struct problem){ 0 }), 0);
}

static void tear_down(void)
{
    while (segment_count)
        segment_release(segments[--segment_count]);
    note_count = 0;
    splitter_close(judge.splitter);
    judge_clear(&judge);
    arena_clear(&arena);
}

static bool one_in(size_t count)
{
    return !random_below(&seed, count);
}

static void add_words(struct buffer *text, size_t count)
{
    while (count--)
        if (one_in(3))
            buffer_printf(text, "%s ", ANY_OF(words));
        else
            buffer_printf(text, "w%zu ", random_below(&seed, (size_t)1 << random_below(&seed, 10)));
}

static const char *keep(const struct buffer *text)
{
    return arena_copy(&arena, text->data, text->length);
}

/* Conversations with pauses, and between them notes of a whole day or without a time. Some are the same. */
static struct note invent_note(const struct note *before)
{
    if (before->text && one_in(10))
        return *before;
    AUTO_BUFFER struct buffer text = { 0 };
    add_words(&text, 1 + random_below(&seed, one_in(300) ? 700 : one_in(8) ? 60 : 12));
    buffer_add(&text, one_in(4) ? "?" : ".");
    struct tag *tags = arena_take(&arena, 2, sizeof *tags);
    tags[0] = (struct tag){ .name = "kind", .value = "paint" };
    tags[1] = (struct tag){ .name = "who", .value = ANY_OF(names) };
    int64_t time_us = one_in(20) ? MAY_2023_US + (int64_t)random_below(&seed, 300) * DAY_US
                                 : before->period.begins_us + ((int64_t)random_below(&seed, 50) - 20) * MINUTE_US;
    return (struct note){ .text = keep(&text),
                          .tags = tags,
                          .tag_count = 1 + one_in(2),
                          .time = one_in(30) ? NULL : "some",
                          .period = { .begins_us = time_us, .ends_us = time_us + one_in(4) * DAY_US } };
}

static void add_segment(const struct note *notes, size_t count)
{
    struct inverted_builder builder = { 0 };
    struct entry *entries = arena_take(&arena, count, sizeof *entries);
    struct traits *traits = arena_take(&arena, count, sizeof *traits);
    for (size_t i = 0; i < count; i++) {
        ck_assert(inverted_add(&builder, judge.splitter, &notes[i], &entries[i], &traits[i]));
        all_notes[note_count++] = judge_read(&judge, &notes[i]);
    }
    struct sink *sink = sink_new(ON_HEAP, NULL);
    sink_begin(sink, SECTION_ENTRIES);
    sink_write(sink, entries, count * sizeof *entries);
    sink_begin(sink, SECTION_TRAITS);
    sink_write(sink, traits, count * sizeof *traits);
    sink_begin(sink, SECTION_PERIODS);
    for (size_t i = 0; i < count; i++) {
        struct facets facets = facets_of(&notes[i]);
        sink_write(sink, &facets.period, sizeof facets.period);
    }
    inverted_write(&builder, sink);
    inverted_clear(&builder);
    segments[segment_count] = sink_finish(sink, &(struct segment_summary){ .count = (uint32_t)count });
    ck_assert_ptr_nonnull(segments[segment_count++]);
}

static void invent_segments(size_t count)
{
    struct note *notes = arena_take(&arena, count, sizeof *notes), last = { .period.begins_us = MAY_2023_US };
    for (size_t i = 0; i < count; i++)
        notes[i] = last = invent_note(&last);
    while (note_count < count) {
        size_t left = count - note_count, some = one_in(3) ? 1 : 1 + random_below(&seed, left);
        add_segment(notes + note_count, segment_count + 1 < SEGMENTS_MAX ? some : left);
    }
}

static void add_part(const struct segment *segment, const struct judged_note *notes, size_t percent)
{
    uint32_t slots = segment->summary.count, first = view.count;
    uint64_t *passing = arena_take(&arena, bits_words(slots), sizeof *passing);
    uint32_t *ranks = arena_take(&arena, bits_words(slots), sizeof *ranks);
    bits_copy(passing, NULL, slots);
    for (uint32_t slot = 0; slot < slots; slot++)
        if (random_below(&seed, 100) < percent)
            viewed_notes[view.count++] = notes[slot];
        else
            bits_remove(passing, slot);
    uint32_t count = bits_rank(passing, slots, ranks);
    if (count)
        view.parts[view.part_count++] = (struct view_part){ .segment = segment,
                                                            .passing = count < slots ? passing : NULL,
                                                            .ranks = ranks,
                                                            .first = first,
                                                            .count = count };
}

static void choose_view(size_t percent)
{
    static const struct cohesion cohesions[] = {
        { 0.02f, 0.02f }, { 0.02f, 0.02f }, { 0.02f, 1 }, { 0.5f, 1 }, { 1, 1 }
    };
    view = (struct view){ .parts = arena_take(&arena, segment_count, sizeof *view.parts) };
    for (size_t i = 0, first = 0; i < segment_count; first += segments[i++]->summary.count)
        add_part(segments[i], all_notes + first, percent);
    view.mean_terms = 3 + (double)random_below(&seed, 50);
    view.short_terms = one_in(2) ? 24 : 0;
    view.cohesion[false] = ANY_OF(cohesions);
    view.cohesion[true] = ANY_OF(cohesions);
}

static const char *invent_query(void)
{
    AUTO_BUFFER struct buffer text = { 0 };
    while (!text.length) {
        if (one_in(8))
            buffer_add(&text, "pianter ");
        add_words(&text, random_below(&seed, one_in(80) ? 400 : one_in(15) ? 40 : 5));
        if (one_in(10))
            buffer_add(&text, "what is it that you and they have to do with the ");
        while (one_in(5))
            buffer_printf(&text, "%s ", ANY_OF(names));
        while (one_in(5))
            buffer_printf(&text, "%s, ", ANY_OF(dates));
    }
    return keep(&text);
}

static void check_bounds(const struct text_ranking *ranking, const float *scores, const char *text)
{
    float floor = scores[random_below(&seed, view.count)];
    struct text_walk walk = text_walk_above(ranking, floor);
    for (uint32_t position = 0, next = text_walk_next(&walk); position < view.count; position++) {
        float score = scores[position], bound = text_bound(ranking, position);
        if (bound < score || (bound > 0) != (score > 0) || text_is_hit(ranking, position) != (score > 0))
            ck_abort_msg("\"%.99s\": note %u has the score %g and the bound %g", text, position, score, bound);
        if (position == next)
            next = text_walk_next(&walk);
        else if (score > 0 && score >= floor)
            ck_abort_msg("\"%.99s\": note %u with %g is skipped for %g", text, position, score, floor);
    }
}

static void check_best(struct best *best, const float *scores, const char *text)
{
    struct best expected = { .limit = best->limit };
    for (uint32_t position = 0; position < view.count; position++)
        if (scores[position] > 0)
            best_offer(&expected, (struct scored){ .score = scores[position],
                                                   .position = position,
                                                   .time_us = viewed_notes[position].time_us });
    ck_assert_uint_eq(best->count, expected.count);
    scored_sort(best->notes, best->count);
    scored_sort(expected.notes, expected.count);
    for (size_t i = 0; i < best->count; i++)
        if (best->notes[i].position != expected.notes[i].position || best->notes[i].score != expected.notes[i].score)
            ck_abort_msg("\"%.99s\": hit %zu is note %u, not %u", text, i, best->notes[i].position,
                         expected.notes[i].position);
}

/* Without phrases, which need a store. */
static struct text_ranking *rank(const char *text, bool is_fuzzy, struct best *best)
{
    static struct phrases none;
    struct text_ranking *ranking;
    const struct query query = { .text = text, .is_fuzzy = is_fuzzy };
    ck_assert_int_eq(rank_by_text(&view, judge.splitter, &query, &none, best, &ranking, &(struct problem){ 0 }), 0);
    return ranking;
}

/* The judge knows no variants: they only have to keep its hits. */
static void check_ranking(const char *text, bool is_fuzzy, size_t limit)
{
    static double expected[NOTES_MAX];
    static uint32_t positions[NOTES_MAX];
    float scores[NOTES_MAX] = { 0 };
    double tolerance = 1e-5 + 1e-8 * (double)strlen(text); /* of a sum of floats */
    judge_score(&judge, &view, viewed_notes, text, expected);
    struct best best = { .limit = limit };
    struct text_ranking *ranking = rank(text, is_fuzzy, &best);
    for (uint32_t position = 0; position < view.count; position++)
        positions[position] = position;
    if (ranking) {
        text_scores(ranking, positions, view.count, scores);
        check_bounds(ranking, scores, text);
    }
    for (uint32_t i = 0; i < view.count; i++)
        if (is_fuzzy ? expected[i] > 0 && scores[i] <= 0 : !(fabs(scores[i] - expected[i]) <= tolerance * expected[i]))
            ck_abort_msg("\"%.99s\": note %u has %g, not %g", text, i, scores[i], expected[i]);
    check_best(&best, scores, text);
    text_ranking_free(ranking);
}

static void check_query(const char *text, size_t limit)
{
    check_ranking(text, false, limit);
    if (one_in(4))
        check_ranking(text, true, limit);
}

static const size_t sizes[] = { 1, 2, 5, 20, 64, 128, 129, 300, 1000, 8192, NOTES_MAX };

START_TEST(scores_bounds_and_best_hits_agree_with_the_judge)
{
    static const size_t percents[] = { 100, 100, 100, 99, 90, 50, 5, 1 }, limits[] = { 1, 3, 10, 10, LIMIT_MAX };
    seed = (uint64_t)_i;
    invent_segments(sizes[(size_t)_i % ARRAY_COUNT(sizes)]);
    for (int round = 0; round < SAMPLE_SIZE(note_count > 1000 ? 30 : 60); round++) {
        choose_view(ANY_OF(percents));
        const char *text = invent_query();
        check_query(text, ANY_OF(limits));
    }
}
END_TEST

START_TEST(of_equal_notes_the_last_are_best)
{
    static struct note notes[1000];
    for (size_t i = 0; i < ARRAY_COUNT(notes); i++)
        notes[i].text = "the same again";
    add_segment(notes, ARRAY_COUNT(notes));
    choose_view(100);
    check_query("same", 10);
}
END_TEST

/* The ceiling is set by the last of several batches of notes that have all terms. */
START_TEST(the_ceiling_is_that_of_all_complete_notes)
{
    static struct note notes[4000];
    for (size_t i = 0; i < ARRAY_COUNT(notes); i++)
        notes[i].text = i % 10 == 9 ? "w1 w2" : i % 500 ? "w3" : "w1 w1 w1";
    notes[ARRAY_COUNT(notes) - 1].text = "w1 w2 w3 w3 w3 w3 w3 w3 w3 w3";
    add_segment(notes, ARRAY_COUNT(notes));
    choose_view(100);
    view.mean_terms = 4;
    view.cohesion[false] = (struct cohesion){ 1, 1 };
    check_query("w1 w2", 10);
}
END_TEST

/* The first count needs coarser levels than the bounds begin with; for the second none will do. */
START_TEST(a_query_may_have_thousands_of_words)
{
    AUTO_BUFFER struct buffer text = { 0 };
    for (int i = 0; i < (_i ? 16000 : 1000); i++)
        buffer_printf(&text, "w%d ", i);
    struct tag tag = { .name = "who", .value = "w7" };
    struct note notes[] = { { .text = "w1 w2" },
                            { .text = text.data, .tags = &tag, .tag_count = 1 },
                            { .text = "no" } };
    add_segment(notes, ARRAY_COUNT(notes));
    choose_view(100);
    view.mean_terms = 1e6;
    check_query(text.data, 1);
}
END_TEST

/* Bounds that are right but loose would pass all other tests. */
START_TEST(few_hits_have_to_be_scored)
{
    seed = 1;
    invent_segments(NOTES_MAX);
    size_t hits = 0, scored = 0;
    for (int round = 0; round < 20; round++) {
        choose_view(100);
        AUTO_BUFFER struct buffer text = { 0 };
        add_words(&text, 8);
        struct best best = { .limit = 10 };
        struct text_ranking *ranking = rank(text.data, false, &best);
        for (uint32_t position = 0; position < view.count; position++) {
            hits += text_is_hit(ranking, position);
            scored += text_bound(ranking, position) >= best_threshold(&best);
        }
        text_ranking_free(ranking);
    }
    ck_assert_uint_lt(scored, hits / 20);
}
END_TEST

/* As if the checksums had failed to tell. The sanitizers judge the rest. */
START_TEST(nonsense_in_a_section_gives_no_note_outside_the_view)
{
    static const enum section_kind kinds[] = { SECTION_WORDS, SECTION_WORDS, SECTION_TAG_WORDS, SECTION_DAYS };
    seed = 2;
    invent_segments(_i ? NOTES_MAX : 300); /* only large ones have grades */
    for (int round = 0; round < SAMPLE_SIZE(_i ? 40 : 300); round++) {
        struct segment *segment = segments[random_below(&seed, segment_count)];
        struct section *section = &segment->sections[ANY_OF(kinds)], sound = *section;
        AUTO_FREE uint8_t *bytes = memcpy(malloc(sound.length), sound.bytes, sound.length);
        for (size_t i = 0; i <= sound.length / 50; i++) {
            size_t at = random_below(&seed, sound.length);
            bytes[at] ^= (uint8_t)(1 << random_below(&seed, 8));
        }
        *section = (struct section){ .bytes = bytes, .length = sound.length };
        choose_view(round % 2 ? 100 : 60);
        struct best best = { .limit = LIMIT_MAX };
        struct text_ranking *ranking = rank(invent_query(), true, &best);
        for (size_t i = 0; i < best.count; i++)
            if (best.notes[i].position >= view.count)
                ck_abort_msg("round %d finds note %u of %u", round, best.notes[i].position, view.count);
        text_ranking_free(ranking);
        *section = sound;
    }
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("by_text");
    tcase_add_checked_fixture(tests, set_up, tear_down);
    int runs = (int)ARRAY_COUNT(sizes) * (getenv("MEMORIES_TEST_EXHAUSTIVE") ? 20 : 1);
    tcase_add_loop_test(tests, scores_bounds_and_best_hits_agree_with_the_judge, 0, runs);
    tcase_add_test(tests, of_equal_notes_the_last_are_best);
    tcase_add_test(tests, the_ceiling_is_that_of_all_complete_notes);
    tcase_add_loop_test(tests, a_query_may_have_thousands_of_words, 0, 2);
    tcase_add_test(tests, few_hits_have_to_be_scored);
    tcase_add_loop_test(tests, nonsense_in_a_section_gives_no_note_outside_the_view, 0, 2);
    return run_tests("by_text", tests);
}
