/* test_search.c - whole searches give what brute force gives, whatever was written before or is written meanwhile */
#include <ftw.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "server/search/search.h"
#include "server/store/private.h"
#include "tests/unit/server/search/support.h"
#include "tests/unit/support/valgrind.h"

#define NOTES 400
#define DIMENSIONS 70
#define WORDS 30
#define NOTE_WORDS_MAX 12
#define HOUR_US ((int64_t)3600 * 1000 * 1000)

/* What the test knows of a note. Its id is its index. */
struct record {
    int64_t written; /* counts the writes; 0: there is no such note */
    char id[12], text[8 * NOTE_WORDS_MAX], place[64];
    int occurrences[WORDS], length;
    int longitude, hour;
    struct tag tag;
    const char *model; /* NULL without a vector */
    float vector[DIMENSIONS];
    bool has_own_vector;
    int64_t revision;
};

struct answer {
    size_t count;
    struct found {
        int id;
        double score;
        bool by_text, by_vector;
        int64_t revision;
    } hits[NOTES];
    int64_t revision;
};

static char *directory;
static struct store *store;
static struct search *search;
static struct problem problem;
static struct record records[NOTES];
static int64_t writes, revision;
static uint64_t seed;

static void set_up(void)
{
    ck_assert_int_gt(asprintf(&directory, "%s/search.XXXXXX", getenv("TMPDIR") ?: "/tmp"), 0);
    ck_assert_ptr_nonnull(mkdtemp(directory));
    ck_assert_msg(!store_open(directory, STORE_REPLICA, &store, &problem), "%s", problem.message);
    ck_assert_msg(!search_open(store, &search, &problem), "%s", problem.message);
    memset(records, 0, sizeof records);
    writes = revision = 0;
    seed = 5;
}

static int remove_entry(const char *path, const struct stat *status, int type, struct FTW *walk)
{
    return remove(path);
}

static void tear_down(void)
{
    search_close(search);
    store_close(store);
    nftw(directory, remove_entry, 8, FTW_DEPTH | FTW_PHYS);
    free(directory);
}

static void reopen(void)
{
    search_close(search);
    ck_assert_int_eq(search_open(store, &search, &problem), 0);
}

/* ---- Writing ---- */

static void commit(struct change *changes, size_t count)
{
    struct checkpoint reached = { .history = "test", .revision = ++revision };
    for (size_t i = 0; i < count; i++) {
        changes[i].note.revision = revision;
        changes[i].note.position = (uint32_t)i;
    }
    struct problem failure;
    ck_assert_msg(!store_apply(store, changes, count, &reached, &failure), "%s", failure.message);
}

static void put(const char *space, const char *id, const char *text, const float *vector, size_t dimensions)
{
    struct note note = {
        .space = space, .id = id, .text = text, .vector = vector, .dimensions = dimensions, .model = ""
    };
    commit(&(struct change){ .note = note }, 1);
}

/* A third are equal to a few others, and a third differ from those by less than a code can tell. */
static void invent_vector(float *vector)
{
    size_t kind = random_below(&seed, 3);
    uint64_t common = random_below(&seed, 3);
    for (size_t i = 0; i < DIMENSIONS; i++)
        vector[i] = kind ? random_float(&common) + (kind == 2 ? 0.003f * random_float(&seed) : 0) : random_float(&seed);
}

static struct note invent_note(int id)
{
    static const char *const models[] = { "m", "m", "m", "other", NULL };
    struct record *record = &records[id];
    *record = (struct record){ .written = ++writes, .tag.name = "kind" };
    record->longitude = (int)random_below(&seed, 100);
    record->hour = (int)random_below(&seed, 4);
    record->tag.value = random_below(&seed, 2) ? "a" : "b";
    record->model = models[random_below(&seed, ARRAY_COUNT(models))];
    record->has_own_vector = record->model;
    record->revision = revision + 1;
    record->length = 1 + (int)random_below(&seed, NOTE_WORDS_MAX);
    snprintf(record->id, sizeof record->id, "%d", id);
    snprintf(record->place, sizeof record->place, "{\"type\":\"Point\",\"coordinates\":[%d,0]}", record->longitude);
    for (int i = 0, at = 0; i < record->length; i++) {
        size_t word = random_below(&seed, 1 + random_below(&seed, WORDS));
        record->occurrences[word]++;
        at += snprintf(record->text + at, sizeof record->text - (size_t)at, "w%zu ", word);
    }
    invent_vector(record->vector);
    return (struct note){
        .space = "s",
        .id = record->id,
        .text = record->text,
        .place = record->place,
        .time = "1970-01-01",
        .period = { .begins_us = record->hour * HOUR_US, .ends_us = record->hour * HOUR_US },
        .tags = &record->tag,
        .tag_count = 1,
        .vector = record->model ? record->vector : NULL,
        .dimensions = record->model ? DIMENSIONS : 0,
        .model = record->model ?: "",
    };
}

/* Half of the notes without a vector of their own get an embedding, another one, or a refusal. */
static void embed_some(void)
{
    static const char *const models[] = { "m", "m", "other", NULL };
    struct change changes[NOTES];
    size_t count = 0;
    for (struct record *record = records; record < records + NOTES; record++) {
        if (!record->written || record->has_own_vector || random_below(&seed, 2))
            continue;
        record->model = models[random_below(&seed, ARRAY_COUNT(models))];
        invent_vector(record->vector);
        changes[count++] =
            (struct change){ { "s", record->id, .vector = record->model ? record->vector : NULL,
                               .dimensions = record->model ? DIMENSIONS : 0, .model = record->model ?: "m" },
                             .is_embedding = true,
                             .expected = record->revision };
    }
    commit(changes, count);
}

/* Writes, replaces and deletes a quarter of the notes, writes one to another space, and embeds. */
static void change_some(void)
{
    struct change changes[NOTES + 1] = { { .note = invent_note(0) } };
    size_t count = 1;
    for (int id = 1; id < NOTES; id++) {
        if (random_below(&seed, 4))
            continue;
        if (records[id].written && !random_below(&seed, 4)) {
            records[id].written = 0;
            changes[count++] = (struct change){ .note = { .space = "s", .id = records[id].id }, .is_deletion = true };
        } else {
            changes[count++] = (struct change){ .note = invent_note(id) };
        }
    }
    changes[count] = changes[0];
    changes[count++].note.space = "elsewhere";
    commit(changes, count);
    embed_some();
}

/* ---- Asking ---- */

static int keep_hit(const struct hit *hit, void *context, struct problem *unused)
{
    struct answer *answer = context;
    answer->hits[answer->count++] =
        (struct found){ atoi(hit->note.id), hit->score, hit->by_text, hit->by_vector, hit->note.revision };
    return 0;
}

static struct answer ask(struct query query)
{
    struct answer answer = { 0 };
    struct problem failure;
    query.filter.space = query.filter.space ?: "s";
    query.model = query.model ?: "";
    query.limit = query.limit ?: 10;
    struct search_outcome outcome;
    ck_assert_msg(!search_run(search, &query, keep_hit, &answer, &outcome, &failure), "%s", failure.message);
    answer.revision = outcome.revision;
    return answer;
}

static struct filter invent_filter(void)
{
    static const struct box box = { 10, -1, 40, 1 };
    static const struct period period = { .begins_us = HOUR_US, .ends_us = 2 * HOUR_US };
    static const struct tag tag = { .name = "kind", .value = "a" };
    size_t conditions = random_below(&seed, 2) ? random_below(&seed, 8) : 0;
    return (struct filter){ "s", conditions & 1 ? &box : NULL, conditions & 2 ? &period : NULL, &tag,
                            .tag_count = conditions / 4 };
}

/* ---- Brute force ---- */

static int compare_written(const void *a, const void *b)
{
    return (int)(records[((const struct found *)a)->id].written - records[((const struct found *)b)->id].written);
}

static int compare_found(const void *left, const void *right)
{
    const struct found *a = left, *b = right;
    if (a->by_text && a->score == b->score && records[a->id].hour != records[b->id].hour)
        return records[b->id].hour - records[a->id].hour;
    return a->score != b->score ? (a->score < b->score) - (a->score > b->score) : compare_written(b, a);
}

/* In the order of writing. */
static struct answer all_that_pass(const struct filter *filter)
{
    struct answer answer = { 0 };
    for (int id = 0; id < NOTES; id++) {
        const struct record *record = &records[id];
        if (record->written && (!filter->box || (record->longitude >= 10 && record->longitude <= 40)) &&
            (!filter->period || record->hour == 1 || record->hour == 2) &&
            (!filter->tag_count || *record->tag.value == 'a'))
            answer.hits[answer.count++].id = id;
    }
    qsort(answer.hits, answer.count, sizeof *answer.hits, compare_written);
    return answer;
}

static struct answer true_nearest(const struct query *query)
{
    struct answer all = all_that_pass(&query->filter), answer = { 0 };
    for (size_t i = 0; i < all.count; i++) {
        const struct record *record = &records[all.hits[i].id];
        if (record->model && !strcmp(record->model, query->model))
            answer.hits[answer.count++] =
                (struct found){ all.hits[i].id, true_cosine(query->vector, record->vector, DIMENSIONS),
                                .by_vector = true };
    }
    qsort(answer.hits, answer.count, sizeof *answer.hits, compare_found);
    return answer;
}

static double worth(const struct record *record, size_t word)
{
    return record->occurrences[word] / (record->occurrences[word] + 0.9); /* all notes are short */
}

/* Adds the scores for one word, by the formula of docs/server/search.md; and the most that each note may borrow. */
static void add_word(struct answer *all, size_t word, double *loans)
{
    static const double shares[] = { 0.45, 0.5, 0, 0.4, 0.3 }; /* from two notes before to two after */
    double having = 0, count = (double)all->count;
    for (size_t i = 0; i < all->count; i++)
        having += records[all->hits[i].id].occurrences[word] > 0;
    double rarity = log(1 + (count - having + 0.5) / (having + 0.5));
    for (size_t i = 0; i < all->count; i++) {
        const struct record *record = &records[all->hits[i].id];
        double loan = 0;
        for (size_t j = i < 8 ? 0 : i - 8; !record->occurrences[word] && j <= i + 8 && j < all->count; j++) {
            double share = j + 2 >= i && j <= i + 2 ? shares[j + 2 - i] : 0.2;
            if (abs(records[all->hits[j].id].hour - record->hour) <= 1)
                loan = fmax(loan, share * worth(&records[all->hits[j].id], word));
        }
        all->hits[i].by_text |= record->occurrences[word] > 0;
        all->hits[i].score += rarity * worth(record, word);
        loans[all->hits[i].id] += rarity * loan;
    }
}

static void assert_begins_with(const struct answer *whole, const struct answer *part, size_t limit)
{
    ck_assert_uint_eq(part->count, whole->count < limit ? whole->count : limit);
    for (size_t i = 0; i < part->count; i++) {
        const struct found *expected = &whole->hits[i], *found = &part->hits[i];
        ck_assert_msg(found->id == expected->id && fabs(found->score - expected->score) < 1e-12 &&
                          found->by_text == expected->by_text && found->by_vector == expected->by_vector,
                      "hit %zu is %d with %.15f, not %d with %.15f", i, found->id, found->score, expected->id,
                      expected->score);
    }
}

/* ---- The tests ---- */

static void check_nearest(void)
{
    float vector[DIMENSIONS];
    invent_vector(vector);
    struct query query = { invent_filter(), .vector = vector, .dimensions = DIMENSIONS, .model = "m" };
    query.limit = 1 + random_below(&seed, 30);
    struct answer expected = true_nearest(&query), found = ask(query);
    assert_begins_with(&expected, &found, query.limit);
    ck_assert_int_eq(found.revision, revision);
}

static void check_text(void)
{
    size_t first = random_below(&seed, WORDS / 2), second = WORDS / 2 + random_below(&seed, WORDS / 2);
    char text[64];
    snprintf(text, sizeof text, "What is W%zu, w%zu or w%zu?", first, second, first);
    struct query query = { invent_filter(), text, .limit = NOTES };
    struct answer all = all_that_pass(&query.filter), found = ask(query);
    double own[NOTES] = { 0 }, loans[NOTES] = { 0 }, ceiling = INFINITY, highest = 0;
    add_word(&all, first, loans);
    add_word(&all, second, loans);

    size_t count = 0;
    for (const struct found *hit = all.hits; hit < all.hits + all.count; hit++) {
        own[hit->id] = hit->score;
        count += hit->by_text;
        if (records[hit->id].occurrences[first] && records[hit->id].occurrences[second])
            ceiling = fmin(ceiling, hit->score);
    }
    ck_assert_uint_eq(found.count, count);
    for (size_t i = 0; i < found.count; i++) /* a note that has borrowed nothing gives the scale */
        highest = fmax(highest, own[found.hits[i].id] / found.hits[i].score);
    for (size_t i = 0; i < found.count; i++) {
        int id = found.hits[i].id;
        ck_assert_double_le(found.hits[i].score * highest, fmax(own[id], fmin(own[id] + loans[id], ceiling)) + 1e-5);
        ck_assert(!i || compare_found(&found.hits[i - 1], &found.hits[i]) < 0);
    }
    query.limit = 5;
    struct answer few = ask(query);
    assert_begins_with(&found, &few, query.limit);
}

/* With a limit that all notes fit in, none is left out by its estimate. */
static void check_both(void)
{
    float vector[DIMENSIONS];
    invent_vector(vector);
    struct query query = { invent_filter(), "w3 w20", vector, DIMENSIONS, "m", .limit = NOTES };
    struct answer all = ask(query);
    for (size_t i = 0; i < all.count; i++) {
        const struct record *record = &records[all.hits[i].id];
        ck_assert(all.hits[i].by_text == (record->occurrences[3] || record->occurrences[20]));
        ck_assert(all.hits[i].by_vector == (record->model && *record->model == 'm'));
    }
    query.limit = 1 + random_below(&seed, 30);
    struct answer few = ask(query);
    assert_begins_with(&all, &few, query.limit);
}

static void check_latest(void)
{
    struct query query = { invent_filter(), .limit = 7 };
    struct answer expected = all_that_pass(&query.filter), found = ask(query);
    qsort(expected.hits, expected.count, sizeof *expected.hits, compare_found);
    assert_begins_with(&expected, &found, query.limit);
}

static void (*const checks[])(void) = { check_nearest, check_text, check_both, check_latest };

START_TEST(searches_agree_with_brute_force)
{
    for (int round = 1; round <= 16; round++) {
        change_some();
        if (round % 7 == 0)
            reopen();
        for (int i = 0; i < 4; i++)
            checks[_i]();
    }
}
END_TEST

START_TEST(scores_do_not_depend_on_what_was_replaced)
{
    float vector[DIMENSIONS];
    invent_vector(vector);
    struct query query = { .text = "w1 w9 w17", .vector = vector, .dimensions = DIMENSIONS, .model = "m", .limit = 50 };
    for (int round = 0; round < SAMPLE_SIZE(6); round++) {
        change_some();
        change_some();
        struct answer before = ask(query);
        reopen();
        struct answer after = ask(query);
        assert_begins_with(&before, &after, query.limit);
    }
}
END_TEST

START_TEST(a_copy_in_another_order_gives_the_same_answers)
{
    struct change changes[NOTES];
    for (int i = 0; i < NOTES; i++) {
        struct change *change = &changes[i * 7 % NOTES];
        *change = (struct change){ .note = invent_note(i) };
        change->note.revision = revision = 1 + i / 10;
        change->note.position = (uint32_t)i % 10;
        records[i].revision = revision;
    }
    ck_assert_int_eq(store_apply(store, changes, NOTES, &(struct checkpoint){ "test", revision }, &problem), 0);
    for (int round = 0; round < 4; round++) {
        for (size_t i = 0; i < ARRAY_COUNT(checks); i++)
            checks[i]();
        change_some();
    }
}
END_TEST

#define SEGMENT_NOTES 4096
#define MANY_NOTES (SEGMENT_NOTES + 300)

/* So many that they take two segments, and that the store's indexes are asked for narrow filters. */
START_TEST(a_large_space_is_searched_to_its_end)
{
    static const char *const places[] = {
        "{\"type\":\"Point\",\"coordinates\":[179.5,1]}", "{\"type\":\"Point\",\"coordinates\":[-179.5,1]}",
        "{\"type\":\"LineString\",\"coordinates\":[[170,0],[179.2,9]]}", /* only its bounds meet the box */
    };
    static float vectors[MANY_NOTES][3];
    static char ids[MANY_NOTES][12];
    static struct change changes[MANY_NOTES];
    for (size_t i = 0; i < MANY_NOTES; i++) {
        size_t rare = MANY_NOTES - 1 - i;
        snprintf(ids[i], sizeof ids[i], "%zu", i);
        for (size_t j = 0; j < 3; j++)
            vectors[i][j] = random_float(&seed);
        changes[i].note = (struct note){ "s",
                                         ids[i],
                                         "x",
                                         rare < 3 ? places[rare] : NULL,
                                         rare < 5 ? "1970" : NULL,
                                         .vector = vectors[i],
                                         .dimensions = 3,
                                         .model = "" };
    }
    commit(changes, MANY_NOTES);

    struct query query = { .dimensions = 3 };
    for (int id = SEGMENT_NOTES - 2; id < SEGMENT_NOTES + 2; id++) {
        query.vector = vectors[id];
        ck_assert_int_eq(ask(query).hits[0].id, id);
    }
    struct period always = { .begins_us = INT64_MIN, .ends_us = INT64_MAX };
    struct box across_180 = { 179, 0, -179, 2 };
    query.filter.box = &across_180;
    ck_assert_uint_eq(ask(query).count, 2);
    query.filter.period = &always;
    ck_assert_uint_eq(ask(query).count, 2);
    query.filter.box = NULL;
    ck_assert_uint_eq(ask(query).count, 5);
}
END_TEST

/* On a grid of quarter degrees, so that many lie on the edge of a box. Some are lines, whose bounds say too little. */
static const char *invent_place(char *text, size_t room)
{
    double x = (double)random_below(&seed, 1400) / 4 - 179, y = (double)random_below(&seed, 160) / 4 - 20;
    size_t kind = random_below(&seed, 8);
    if (kind == 1)
        snprintf(text, room, "{\"type\":\"LineString\",\"coordinates\":[[%g,%g],[%g,%g]]}", x, y, x + 9, y + 7);
    else
        snprintf(text, room, "{\"type\":\"Point\",\"coordinates\":[%g,%g]}", x, y);
    return kind ? text : NULL;
}

/* A third of them cross 180°. */
static struct box invent_box(int round)
{
    double width = (double)random_below(&seed, 80) / 4, south = (double)random_below(&seed, 160) / 4 - 25;
    double west = round % 3 ? (double)random_below(&seed, 1300) / 4 - 180 : 165;
    return (struct box){ west, south, round % 3 ? west + width : width - 180, south + 2 * width };
}

START_TEST(the_index_of_places_finds_what_testing_each_finds)
{
    static char ids[MANY_NOTES][12], places[MANY_NOTES][96];
    static struct change changes[MANY_NOTES];
    for (size_t i = 0; i < MANY_NOTES; i++) {
        snprintf(ids[i], sizeof ids[i], "%zu", i);
        changes[i].note = (struct note){ "s", ids[i], "x", invent_place(places[i], sizeof places[i]), .model = "" };
    }
    commit(changes, MANY_NOTES);

    for (int round = 0; round < SAMPLE_SIZE(60); round++) {
        struct box box = invent_box(round);
        struct answer answer = ask((struct query){ .filter.box = &box, .limit = NOTES });
        size_t count = 0;
        for (int id = MANY_NOTES - 1; id >= 0; id--)
            if (changes[id].note.place && place_meets(changes[id].note.place, &box))
                ck_assert_int_eq(answer.hits[count++].id, id);
        ck_assert_uint_eq(answer.count, count);

        struct change *deleted = &changes[answer.hits[0].id];
        deleted->note.place = NULL;
        deleted->is_deletion = true;
        commit(deleted, 1);
    }
}
END_TEST

START_TEST(a_reset_forgets_all)
{
    change_some();
    check_nearest();
    ck_assert_int_eq(store_reset(store, &problem), 0);
    ck_assert_uint_eq(ask((struct query){ .text = "w0" }).count, 0);
    memset(records, 0, sizeof records);
    revision = 0;
    change_some();
    check_nearest();
    check_text();
}
END_TEST

START_TEST(a_neighbour_is_no_hit)
{
    put("s", "1", "The pump is broken", NULL, 0);
    put("s", "2", "Hail on the maize", NULL, 0);
    put("s", "3", "Who has the key?", NULL, 0);
    put("t", "4", "Hail again", NULL, 0);
    struct answer answer = ask((struct query){ .text = "where is the hail" });
    ck_assert_uint_eq(answer.count, 1);
    ck_assert_int_eq(answer.hits[0].id, 2);
    ck_assert_int_eq(ask((struct query){ .text = "the who" }).hits[0].id, 3);
    ck_assert_uint_eq(ask((struct query){ .text = "(*\"" }).count, 0);
    ck_assert_uint_eq(ask((struct query){ .filter.space = "none", .text = "hail" }).count, 0);
}
END_TEST

START_TEST(a_vector_that_stands_out_beats_weak_words)
{
    change_some();
    change_some();
    float vector[DIMENSIONS];
    for (size_t i = 0; i < DIMENSIONS; i++)
        vector[i] = random_float(&seed);
    struct note note = { .space = "s",
                         .id = "999",
                         .text = "one two three four five six seven eight nine ten eleven",
                         .vector = vector,
                         .dimensions = DIMENSIONS,
                         .model = "m" };
    commit(&(struct change){ .note = note }, 1);
    struct answer answer =
        ask((struct query){ .text = "w25", .vector = vector, .dimensions = DIMENSIONS, .model = "m" });
    bool is_found = false;
    for (size_t i = 0; i < answer.count; i++)
        is_found |= answer.hits[i].id == 999 && answer.hits[i].by_vector && !answer.hits[i].by_text;
    ck_assert(is_found);
}
END_TEST

START_TEST(an_unknown_model_is_refused_unless_there_is_text)
{
    const float vector[] = { 1, 2, 3, 4 };
    struct query query = { .filter.space = "s", .vector = vector, .dimensions = 2, .model = "", .limit = 10 };
    put("s", "1", "hail", NULL, 0);
    ck_assert_uint_eq(ask(query).count, 0);

    put("t", "1", "hail", vector, 4);
    put("s", "1", "hail", vector, 2);
    put("s", "1", "hail", vector, 3);
    struct answer answer = { 0 };
    ck_assert_int_eq(search_run(search, &query, keep_hit, &answer, &(struct search_outcome){ 0 }, &problem), 400);
    ck_assert_str_eq(strrchr(problem.message, ':'), ": \"\" with 3");

    query.text = "hail";
    answer = ask(query);
    ck_assert(answer.count == 1 && answer.hits[0].by_text && !answer.hits[0].by_vector);
}
END_TEST

static sem_t build_has_begun, build_may_go_on;
static atomic_bool holds_build;

static int hold_build(unsigned event, void *context, void *statement, void *row)
{
    if (strstr(sqlite3_sql(statement), "SELECT number, id FROM note") && atomic_exchange(&holds_build, false)) {
        sem_post(&build_has_begun);
        sem_wait(&build_may_go_on);
    }
    return 0;
}

static void *search_once(void *unused)
{
    ask((struct query){ .text = "w1" });
    return NULL;
}

/* Returns when the index of the first space is being built, and has stopped at its first note. */
static void reopen_and_hold_build(pthread_t *builder)
{
    search_close(search);
    struct reader *readers[READERS_MAX];
    for (size_t i = 0; i < READERS_MAX; i++) {
        ck_assert_int_eq(reader_borrow(store, &readers[i], &problem), 0);
        sqlite3_trace_v2(readers[i]->database.sqlite, SQLITE_TRACE_ROW, hold_build, NULL);
    }
    for (size_t i = 0; i < READERS_MAX; i++)
        reader_return(&readers[i]);
    sem_init(&build_has_begun, 0, 0);
    sem_init(&build_may_go_on, 0, 0);
    holds_build = true;
    ck_assert_int_eq(search_open(store, &search, &problem), 0);
    ck_assert_int_eq(pthread_create(builder, NULL, search_once, NULL), 0);
    sem_wait(&build_has_begun);
}

/* With few changes meanwhile, with many, and with a reset. */
START_TEST(only_its_own_searches_wait_for_an_index_that_is_built)
{
    change_some();
    pthread_t threads[1 + READERS_MAX];
    reopen_and_hold_build(&threads[0]);
    for (size_t i = 1; i < ARRAY_COUNT(threads); i++)
        ck_assert_int_eq(pthread_create(&threads[i], NULL, search_once, NULL), 0);
    for (int round = 0; round < (_i ? 6 : 1); round++)
        change_some();
    if (_i == 2) {
        ck_assert_int_eq(store_reset(store, &problem), 0);
        memset(records, 0, sizeof records);
        change_some();
    }
    ck_assert_uint_eq(ask((struct query){ .filter.space = "elsewhere" }).count, 1);
    sem_post(&build_may_go_on);
    for (size_t i = 0; i < ARRAY_COUNT(threads); i++)
        pthread_join(threads[i], NULL);
    for (size_t i = 0; i < 3 * ARRAY_COUNT(checks); i++)
        checks[i % ARRAY_COUNT(checks)]();
}
END_TEST

#define REWRITTEN_NOTES 20
#define REWRITES 150

static atomic_bool is_written;

/* Each revision replaces all notes. Their vectors tell the revision. */
static void rewrite_all(void)
{
    struct change changes[REWRITTEN_NOTES];
    const float vector[] = { 1, (float)revision + 1 };
    for (int id = 0; id < REWRITTEN_NOTES; id++) {
        snprintf(records[id].id, sizeof records[id].id, "%d", id);
        changes[id] = (struct change){ .note = { .space = "s",
                                                 .id = records[id].id,
                                                 .text = "hail",
                                                 .vector = vector,
                                                 .dimensions = 2,
                                                 .model = "" } };
    }
    commit(changes, REWRITTEN_NOTES);
}

static void *search_until_written(void *text)
{
    const float vector[] = { 1, 0 };
    do {
        struct answer answer = ask((struct query){ .text = text, .vector = vector, .dimensions = 2, .limit = NOTES });
        bool is_right = answer.count == REWRITTEN_NOTES;
        for (size_t i = 0; i < answer.count; i++)
            is_right &= answer.hits[i].revision == answer.revision &&
                        (text || fabs(answer.hits[i].score - 1 / hypot(1, (double)answer.revision)) < 1e-9);
        ck_assert(is_right);
    } while (!is_written);
    return NULL;
}

START_TEST(a_search_sees_one_revision_while_others_write)
{
    static char text[] = "hail";
    rewrite_all();
    reopen();
    pthread_t threads[2];
    for (size_t i = 0; i < ARRAY_COUNT(threads); i++)
        ck_assert_int_eq(pthread_create(&threads[i], NULL, search_until_written, i ? text : NULL), 0);
    for (int i = 0; i < REWRITES; i++)
        rewrite_all();
    is_written = true;
    for (size_t i = 0; i < ARRAY_COUNT(threads); i++)
        pthread_join(threads[i], NULL);
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("search");
    tcase_add_checked_fixture(tests, set_up, tear_down);
    tcase_add_loop_test(tests, searches_agree_with_brute_force, 0, ARRAY_COUNT(checks));
    tcase_add_test(tests, scores_do_not_depend_on_what_was_replaced);
    tcase_add_test(tests, a_copy_in_another_order_gives_the_same_answers);
    tcase_add_test(tests, a_large_space_is_searched_to_its_end);
    tcase_add_test(tests, the_index_of_places_finds_what_testing_each_finds);
    tcase_add_test(tests, a_reset_forgets_all);
    tcase_add_test(tests, a_neighbour_is_no_hit);
    tcase_add_test(tests, a_vector_that_stands_out_beats_weak_words);
    tcase_add_test(tests, an_unknown_model_is_refused_unless_there_is_text);
    tcase_add_loop_test(tests, only_its_own_searches_wait_for_an_index_that_is_built, 0, 3);
    tcase_add_test(tests, a_search_sees_one_revision_while_others_write);
    return run_tests("search", tests);
}
