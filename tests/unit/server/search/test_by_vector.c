/* test_by_vector.c - semantic and hybrid ranking find what scoring every note finds; with clusters, nearly all of it */
#include <stdio.h>
#include <string.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "server/index/refresh.h"
#include "server/index/snapshot.h"
#include "server/index/vectors/clusters.h"
#include "server/search/by_both.h"
#include "server/search/by_vector.h"
#include "server/search/context.h"
#include "tests/unit/server/search/support.h"
#include "tests/unit/support/valgrind.h"

#define NOTES_MAX 7000
#define DIMENSIONS 60
#define TOPICS 30

enum layout { APART, OVERLAPPING, NOISE, NARROW_CONE, SPARSE, ALL_EQUAL, LAYOUTS };

static uint64_t seed;
static enum layout layout;
static float vectors[NOTES_MAX][DIMENSIONS]; /* by number */
static bool has_vector[NOTES_MAX];
static struct reader reader;
static struct splitter *splitter;
static struct snapshot *snapshot;
static struct view view;
static struct phrases no_phrases;
static struct problem problem;

static void set_up(void)
{
    seed = 1;
    ck_assert_int_eq(splitter_open(&splitter, &problem), 0);
    database_open(&reader.database, ":memory:", SQLITE_OPEN_READWRITE);
    database_script(&reader.database, "CREATE TABLE vector(number INTEGER PRIMARY KEY, floats BLOB); BEGIN");
}

static void tear_down(void)
{
    view_clear(&view);
    snapshot_unref(&snapshot);
    database_close(&reader.database);
    splitter_close(splitter);
}

/* ---- Notes ---- */

static void invent_vector(uint64_t *chance, uint64_t topic, float *vector)
{
    static const float noises[LAYOUTS] = { [APART] = 0.5f, [OVERLAPPING] = 1.5f, [NOISE] = 99, [NARROW_CONE] = 1 };
    for (size_t i = 0; i < DIMENSIONS; i++) {
        vector[i] = random_float(&topic) + noises[layout] * random_float(chance) + (layout == NARROW_CONE ? 3 : 0);
        if (layout == ALL_EQUAL)
            vector[i] = (float)i;
        if (layout == SPARSE)
            vector[i] *= random_float(chance) * (random_below(chance, 15) ? 0.001f : 1);
    }
}

static void invent_text(uint64_t *chance, size_t words, struct buffer *text)
{
    while (words--)
        buffer_printf(text, "w%zu ", random_below(chance, (size_t)4 << random_below(chance, 8)));
    buffer_add(text, random_below(chance, 4) ? "." : "?");
}

/* A note depends only on its number. Its tags "side" and "corner" go with its topic, "lot" and "few" with nothing. */
static void add_note(struct builder *builder, int64_t number, size_t percent_with_vector)
{
    uint64_t chance = (uint64_t)number + TOPICS, topic = random_below(&chance, TOPICS);
    AUTO_BUFFER struct buffer text = { 0 };
    invent_text(&chance, 1 + random_below(&chance, 1 + random_below(&chance, 20)), &text);
    invent_vector(&chance, topic, vectors[number]);
    has_vector[number] = random_below(&chance, 100) < percent_with_vector;
    struct tag tags[] = { { .name = "corner", .value = topic % 8 == 1 ? "in" : "out" },
                          { .name = "few", .value = number % 8 == 1 ? "in" : "out" },
                          { .name = "lot", .value = random_below(&chance, 5) < 2 ? "in" : "out" },
                          { .name = "side", .value = topic % 2 ? "in" : "out" } };
    struct note note = {
        .id = "",
        .text = text.data,
        .tags = tags,
        .tag_count = ARRAY_COUNT(tags),
        .time = random_below(&chance, 8) ? NULL : "1970-01-01T00:00:00Z",
        .model = has_vector[number] ? "model" : "another",
        .vector = vectors[number],
        .dimensions = DIMENSIONS,
    };
    if (!builder_add(builder, splitter, number, &note))
        ck_abort();
    database_run(&reader.database, "REPLACE INTO vector VALUES(?, ?)", "ib", number, note.vector, sizeof *vectors);
}

static struct segment *with_clusters(struct segment *plain)
{
    struct sink *sink = sink_new(ON_HEAP, NULL);
    for (enum section_kind kind = 0; kind < SECTION_KINDS; kind++) {
        sink_begin(sink, kind);
        if (kind == SECTION_CLUSTERS)
            clusters_write(plain, sink);
        else if (plain->sections[kind].length)
            sink_write(sink, plain->sections[kind].bytes, plain->sections[kind].length);
    }
    struct segment *clustered = sink_finish(sink, &plain->summary);
    segment_release(plain);
    ck_assert(clustered && !clusters_are_wanted(clustered));
    return clustered;
}

static void index_notes(int64_t count, size_t segment_notes, size_t percent_with_vector)
{
    snapshot_unref(&snapshot);
    snapshot = snapshot_copy(NULL);
    for (int64_t number = 0; number < count;) {
        AUTO_BUILDER struct builder builder = { 0 };
        while (number < count && builder.summary.count < segment_notes)
            add_note(&builder, number++, percent_with_vector);
        struct sink *sink = sink_new(ON_HEAP, NULL);
        struct segment_summary summary = builder_write(&builder, sink);
        struct segment *segment = sink_finish(sink, &summary);
        if (clusters_are_wanted(segment))
            segment = with_clusters(segment);
        ck_assert(snapshot_insert(snapshot, snapshot->count, part_of(segment)));
    }
    snapshot_seal(snapshot);
}

/* ---- Searches ---- */

static void choose_view(const char *tag, float cohesion)
{
    view_clear(&view);
    struct filter filter = { .tags = &(struct tag){ .name = tag, .value = "in" }, .tag_count = tag != NULL };
    ck_assert_int_eq(view_init(&view, snapshot, NULL, &filter, false, &problem), 0);
    view.mean_terms = view_mean_terms(&view);
    view.cohesion[false] = view.cohesion[true] = (struct cohesion){ cohesion, cohesion };
}

/* The tags "side" and "corner" exclude its topic. It is valid until the next one. */
static struct query invent_query(bool has_text, size_t limit)
{
    static float vector[DIMENSIONS];
    static char text[32];
    invent_vector(&seed, 2 * random_below(&seed, TOPICS / 2), vector);
    snprintf(text, sizeof text, "w%zu w%zu", random_below(&seed, 8), random_below(&seed, 100));
    return (struct query){
        .text = has_text ? text : NULL, .vector = vector, .dimensions = DIMENSIONS, .model = "model", .limit = limit
    };
}

/* Returns whether it was approximate. */
static bool rank(const struct query *query, struct best *best)
{
    *best = (struct best){ .limit = query->limit };
    struct text_ranking *text = NULL;
    AUTO_COMPARISON struct comparison comparison = { 0 };
    ck_assert(!comparison_init(&comparison, &reader, &view, query, &problem));
    ck_assert(!query->text || !rank_by_text(&view, splitter, query, &no_phrases, best, &text, &problem));
    ck_assert(!(text ? rank_by_both(&comparison, text, best, &problem) : rank_by_vector(&comparison, best, &problem)));
    text_ranking_free(text);
    scored_sort(best->notes, best->count);
    return comparison.is_approximate;
}

/* ---- The judge: the formula of docs/server/search.md for each note ---- */

static double gain_of(size_t position, double cosine, struct baseline baseline)
{
    double factor = fmin(1.5, fmax(0.5, sqrt(view_entry(&view, position)->terms / view.mean_terms)));
    return 0.125 * factor * (cosine - baseline.mean) / baseline.deviation;
}

static double context_of(const struct comparison *comparison, ptrdiff_t position, struct baseline baseline)
{
    double best = 0;
    for (ptrdiff_t from = position - CONTEXT_NOTES; from <= position + CONTEXT_NOTES; from++) {
        struct coded_vector vector;
        if (from < 0 || from >= view.count || !comparison_find(comparison, view_spot(&view, from), &vector) ||
            !entries_are_near(view_entry(&view, from), view_entry(&view, position)))
            continue;
        struct estimate estimate;
        comparison_estimate(comparison, &vector, 1, &estimate);
        double share = context_share(&view, view_entry(&view, from), position - from);
        best = fmax(best, share * gain_of(from, estimate.cosine, baseline));
    }
    return fmin(best, 0.4);
}

static void judge(const struct query *query, struct best *best)
{
    struct text_ranking *text = NULL;
    AUTO_COMPARISON struct comparison comparison = { 0 };
    float centred[DIMENSIONS];
    struct baseline baseline = { 0 };
    ck_assert(!comparison_init(&comparison, &reader, &view, query, &problem));
    ck_assert(!query->text ||
              !rank_by_text(&view, splitter, query, &no_phrases, &(struct best){ .limit = 1 }, &text, &problem));
    ck_assert(!text || baseline_measure(&comparison, centred, &baseline));
    *best = (struct best){ .limit = query->limit };
    for (uint32_t position = 0; position < view.count; position++) {
        int64_t number = view_number(&view, position);
        float by_text = 0;
        if (text && text_is_hit(text, position))
            text_scores(text, &position, 1, &by_text);
        double cosine = true_cosine(comparison.vector, vectors[number], DIMENSIONS), score = text ? by_text : cosine;
        if (text && has_vector[number])
            score +=
                gain_of(position, cosine, baseline) + (by_text > 0 ? context_of(&comparison, position, baseline) : 0);
        if (by_text > 0 || has_vector[number])
            best_offer(best, (struct scored){ score, position, by_text > 0, .by_vector = has_vector[number] });
    }
    text_ranking_free(text);
    scored_sort(best->notes, best->count);
}

static void assert_same(const struct best *found, const struct best *expected, double tolerance)
{
    ck_assert_uint_eq(found->count, expected->count);
    for (size_t i = 0; i < found->count; i++) {
        const struct scored *a = &found->notes[i], *b = &expected->notes[i];
        if (a->position != b->position || fabs(a->score - b->score) > tolerance || a->by_text != b->by_text ||
            a->by_vector != b->by_vector)
            ck_abort_msg("hit %zu is note %u with %g, not %u with %g", i, a->position, a->score, b->position, b->score);
    }
}

/* ---- Tests ---- */

static const size_t percents[] = { 100, 70, 2 };

START_TEST(exact_ranking_agrees_with_the_judge)
{
    layout = OVERLAPPING;
    index_notes(2500, 700, percents[_i]);
    for (int round = 0; round < SAMPLE_SIZE(40); round++) {
        choose_view(round % 3 ? NULL : "lot", round % 2 ? 1 : 0.02f);
        struct query query = invent_query(round % 5, 1 + random_below(&seed, round % 7 ? 20 : LIMIT_MAX));
        query.may_approximate = true; /* there are no clusters */
        struct best found, expected;
        ck_assert(!rank(&query, &found));
        judge(&query, &expected);
        assert_same(&found, &expected, 1e-9);
    }
}
END_TEST

START_TEST(exact_scores_do_not_depend_on_segments)
{
    layout = NARROW_CONE;
    struct query query = invent_query(true, 100);
    struct best answers[2];
    for (size_t i = 0; i < 2; i++) {
        index_notes(2500, i ? 2500 : 37, percents[_i]);
        choose_view(NULL, 1);
        ck_assert(!rank(&query, &answers[i]));
    }
    assert_same(&answers[0], &answers[1], 0);
}
END_TEST

static double recall(const char *tag, bool has_text, size_t limit, size_t queries)
{
    choose_view(tag, 0.5f);
    size_t common = 0;
    for (size_t round = 0; round < queries; round++) {
        struct query query = invent_query(has_text, limit);
        struct best exact, found;
        ck_assert(!rank(&query, &exact));
        query.may_approximate = true;
        ck_assert(rank(&query, &found));
        for (size_t i = 0, at = 0; i < limit; i++) {
            bool is_found =
                found.notes[at].position == exact.notes[i].position && found.notes[at].score == exact.notes[i].score;
            at += is_found;
            common += is_found;
        }
    }
    return (double)common / (double)(queries * limit);
}

START_TEST(clusters_find_nearly_all)
{
    layout = (enum layout)_i;
    index_notes(NOTES_MAX, 3400, _i % 2 ? 90 : 100);
    ck_assert_double_ge(recall(NULL, false, 10, 50), 0.99);
    ck_assert_double_ge(recall(NULL, false, 500, 3), 0.99);
    ck_assert_double_ge(recall("lot", false, 10, 50), 0.99);
    ck_assert_double_ge(recall("side", false, 10, 50), 0.99);
    ck_assert_double_ge(recall(NULL, true, 10, 30), 0.97);

    /* These leave so few notes that their signs are read by rows. */
    ck_assert_double_ge(recall("few", false, 10, 50), 0.99);
    ck_assert_double_ge(recall("corner", false, 10, 50), 0.99);
    ck_assert_double_ge(recall("few", true, 10, 30), 0.97);
}
END_TEST

START_TEST(rows_of_signs_give_the_estimates_of_their_block)
{
    enum { LENGTH = 150, CODES = 192 };
    static int8_t codes[LOOKUP_LANES + 2][CODES];
    struct coding codings[LOOKUP_LANES + 2];
    struct coded_vector coded[LOOKUP_LANES + 2]; /* then the centre, and the query */
    for (size_t i = 0; i < ARRAY_COUNT(coded); i++) {
        float vector[LENGTH];
        array_each(vector, LENGTH, number)
            *number = random_float(&seed);
        codings[i] = codes_make(vector, LENGTH, codes[i]);
        coded[i] = (struct coded_vector){ codes[i], &codings[i] };
    }

    AUTO_FREE struct sign_block *block = malloc(sign_block_bytes(LENGTH));
    AUTO_FREE uint8_t *rows = malloc(LOOKUP_LANES * sign_row_bytes(LENGTH));
    uint32_t numbers[LOOKUP_LANES];
    signs_make(coded, LOOKUP_LANES, coded[LOOKUP_LANES], LENGTH, block);
    for (uint32_t lane = 0; lane < LOOKUP_LANES; lane++) {
        numbers[lane] = LOOKUP_LANES - 1 - lane;
        sign_row_copy(block, lane, LENGTH, (void *)(rows + numbers[lane] * sign_row_bytes(LENGTH)));
    }

    struct sign_query query;
    struct sign_planes planes;
    float of_block[LOOKUP_LANES], of_rows[LOOKUP_LANES];
    sign_query_init(&query, coded[LOOKUP_LANES + 1], LENGTH);
    sign_planes_init(&planes, &query);
    signs_estimate(&query, block, block, 0.3f, 2, of_block);
    sign_rows_estimate(&planes, rows, numbers, LOOKUP_LANES, 0.3f, 2, of_rows);
    for (size_t lane = 0; lane < LOOKUP_LANES; lane++)
        ck_assert_float_eq_tol(of_rows[lane], of_block[lane], 1e-6f);
}
END_TEST

struct counter {
    struct collector collector;
    size_t count;
};

static void count_samples(struct collector *collector, const struct sample *samples, size_t count)
{
    ((struct counter *)collector)->count += count;
}

static size_t count_read(double aim)
{
    struct query query = invent_query(false, 10);
    query.may_approximate = true;
    struct counter counter = { .collector = { .floor = -INFINITY, .aim = aim, .take = count_samples } };
    AUTO_COMPARISON struct comparison comparison = { 0 };
    ck_assert(!comparison_init(&comparison, &reader, &view, &query, &problem));
    ck_assert(!probe_view(&comparison, &counter.collector, &problem));
    return counter.count;
}

START_TEST(only_clusters_that_reach_the_aim_are_read)
{
    layout = APART;
    index_notes(NOTES_MAX, NOTES_MAX, 100);
    choose_view(NULL, 0);
    ck_assert_uint_eq(count_read(-1), NOTES_MAX);
    ck_assert_uint_lt(count_read(0.8), NOTES_MAX / 4);
}
END_TEST

static int count_statement(unsigned event, void *count, void *statement, void *sql)
{
    ++*(size_t *)count;
    return 0;
}

START_TEST(equal_vectors_are_not_all_read_from_the_store)
{
    static size_t reads;
    layout = ALL_EQUAL;
    index_notes(2500, 2500, 100);
    choose_view(NULL, 0);
    struct query query = invent_query(false, 10);
    struct best exact, found;
    rank(&query, &exact);
    query.may_approximate = true;
    sqlite3_trace_v2(reader.database.sqlite, SQLITE_TRACE_STMT, count_statement, &reads);
    ck_assert(rank(&query, &found));
    ck_assert_uint_le(reads, 500);
    assert_same(&found, &exact, 0);
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("by_vector");
    tcase_add_checked_fixture(tests, set_up, tear_down);
    tcase_add_loop_test(tests, exact_ranking_agrees_with_the_judge, 0, ARRAY_COUNT(percents));
    tcase_add_loop_test(tests, exact_scores_do_not_depend_on_segments, 0, ARRAY_COUNT(percents));
    tcase_add_loop_test(tests, clusters_find_nearly_all, 0, ALL_EQUAL);
    tcase_add_test(tests, rows_of_signs_give_the_estimates_of_their_block);
    tcase_add_test(tests, only_clusters_that_reach_the_aim_are_read);
    tcase_add_test(tests, equal_vectors_are_not_all_read_from_the_store);
    return run_tests("by_vector", tests);
}
