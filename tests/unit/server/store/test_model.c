/* test_model.c - random changes and reads of a store, and of a replica that follows it, against a plain array */
#include <math.h>

#include "tests/unit/server/store/fixture.h"
#include "tests/unit/support/valgrind.h"

#define SPACES 2
#define IDS 1200 /* enough for conditions that outgrow the first budget of a selection */
#define ROUNDS SAMPLE_SIZE(90)
#define BATCH_MAX 100
#define PAGES_READ 5

static const char *const spaces[SPACES] = { "one", "two" };
static uint64_t seed;
static struct arena arena;
static struct change model[SPACES][IDS]; /* the last change of each id; revision 0: none */

static uint32_t below(uint32_t bound)
{
    return random_below(&seed, bound);
}

static bool is_present(const struct change *change)
{
    return change->note.revision && !change->is_deletion;
}

__attribute__((format(printf, 1, 2))) static const char *print(const char *format, ...)
{
    char text[256];
    va_list arguments;
    va_start(arguments, format);
    int length = vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    return arena_copy(&arena, text, (size_t)length);
}

/* ---- Random values: of all magnitudes, around few centres, so that they often touch ---- */

static double random_degrees(double limit)
{
    static const double centres[] = { -1, 0, 0.25, 1 };
    double centre = centres[below(4)] * limit, steps = (double)below(9) - 4;
    return fmax(-limit, fmin(limit, centre + ldexp(steps, 5 - (int)below(8) * 4)));
}

static struct box random_box(void)
{
    struct box box;
    box.west = random_degrees(180);
    box.east = random_degrees(180);
    double a = random_degrees(90), b = random_degrees(90);
    box.south = fmin(a, b);
    box.north = fmax(a, b);
    return box;
}

static const char *random_place(void)
{
    struct box box = random_box();
    if (below(2)) {
        double size = ldexp(1, -(int)below(24));
        box.east = fmin(180, box.west + size);
        box.north = fmin(90, box.south + size);
    }
    switch (below(6)) {
    case 0:
        return NULL;
    case 1:
        return print("{\"type\":\"LineString\",\"coordinates\":[[%.17g,%.17g],[%.17g,%.17g]]}", box.west, box.south,
                     box.east, box.north);
    case 2:
        return print("{\"type\":\"Polygon\",\"coordinates\":[[[%1$.17g,%2$.17g],[%3$.17g,%2$.17g],[%3$.17g,%4$.17g],"
                     "[%1$.17g,%2$.17g]]]}",
                     box.west, box.south, box.east, box.north);
    default:
        return print("{\"type\":\"Point\",\"coordinates\":[%.17g,%.17g]}", box.west, box.south);
    }
}

static int64_t random_time(void)
{
    int64_t steps = (int64_t)below(9) - 4;
    return steps * (INT64_C(1) << below(56));
}

static struct period random_period(void)
{
    int64_t a = random_time(), b = below(3) ? random_time() : a;
    struct period period = { .begins_us = a < b ? a : b, .ends_us = a < b ? b : a };
    period.begins_us = below(10) ? period.begins_us : INT64_MIN;
    period.ends_us = below(10) ? period.ends_us : INT64_MAX;
    return period;
}

/* One that most notes have, a rare one, and a list. */
static size_t random_tags(const struct tag **result)
{
    struct tag *tags = arena_take(&arena, 5, sizeof *tags);
    size_t count = 0;
    if (below(5))
        tags[count++] = (struct tag){ .name = "kind", .value = below(10) ? "usual" : "" };
    if (below(3) == 0)
        tags[count++] = (struct tag){ .name = "number", .value = print("%u", below(12)) };
    for (unsigned left = below(3) ? 0 : 1 + below(3), value = below(4); left--; value++)
        tags[count++] = (struct tag){ "with", print("%u", value % 4), .is_listed = true };
    *result = tags;
    return count;
}

static struct change random_change(size_t space, size_t id)
{
    static const float vector[] = { 0.5f, -2, 3, 1e-9f };
    struct change change = { { .space = spaces[space], .id = print("%04zu", id) }, .expected = EXPECT_ANYTHING };
    change.is_deletion = is_present(&model[space][id]) && below(4) == 0;
    if (change.is_deletion)
        return change;
    struct note *note = &change.note;
    note->text = print("text %u", below(1000));
    note->place = random_place();
    note->time = below(5) ? "time" : NULL;
    note->period = random_period();
    note->tag_count = random_tags(&note->tags);
    change.keeps_times = below(4);
    note->created_us = random_time();
    note->updated_us = random_time();
    note->dimensions = below(5);
    note->vector = note->dimensions ? vector : NULL;
    note->model = note->dimensions == 4 ? "model" : "";
    return change;
}

static void change_randomly(struct store *store, int64_t revision)
{
    struct change changes[BATCH_MAX];
    size_t count = below(4) ? BATCH_MAX : 1 + below(3), space = below(6) == 0, first = below(IDS);
    for (size_t i = 0; i < count; i++)
        changes[i] = random_change(space, (first + 7 * i) % IDS);
    int64_t given;
    OK(store_change(store, changes, count, &given, &problem));
    ck_assert_int_eq(given, revision);
    for (size_t i = 0; i < count; i++) {
        struct change *last = &model[space][(first + 7 * i) % IDS];
        if (changes[i].existed != is_present(last))
            ck_abort_msg("%s has the wrong `existed`", changes[i].note.id);
        *last = changes[i];
        last->note.revision = revision;
        last->note.position = (uint32_t)i;
    }
}

/* ---- Reading ---- */

static bool was_within(const struct period *period, int64_t instant_us)
{
    return !period || (instant_us && period->begins_us <= instant_us && instant_us <= period->ends_us);
}

static bool passes(const struct filter *filter, const struct change *change)
{
    const struct note *note = &change->note;
    size_t tags = 0;
    for (size_t i = 0; i < filter->tag_count; i++)
        for (size_t j = 0; j < note->tag_count; j++)
            tags += !strcmp(filter->tags[i].name, note->tags[j].name) &&
                    !strcmp(filter->tags[i].value, note->tags[j].value);
    return is_present(change) && tags == filter->tag_count && was_within(filter->created, note->created_us) &&
           was_within(filter->updated, note->updated_us) &&
           (!filter->period || (note->time && note->period.begins_us <= filter->period->ends_us &&
                                filter->period->begins_us <= note->period.ends_us)) &&
           (!filter->box || (note->place && place_meets(note->place, filter->box)));
}

static void expect_same(const struct buffer *found, const struct buffer *expected)
{
    const char *a = text_of(found), *b = text_of(expected);
    size_t same = 0;
    while (a[same] && a[same] == b[same])
        same++;
    ck_assert_msg(a[same] == b[same], "found \"%.200s\", not \"%.200s\"", a + same, b + same);
}

struct paging {
    struct buffer lines;
    char last[8];
    size_t count;
};

static int take_note(const struct note *note, void *context, struct problem *unused)
{
    struct paging *pages = context;
    snprintf(pages->last, sizeof pages->last, "%s", note->id);
    pages->count++;
    return describe_note(note, &pages->lines, unused);
}

/* Reads a few pages, which may not be all. */
static void expect_pages(struct store *store, const struct filter *filter, struct buffer *expected, size_t limit)
{
    struct paging pages = { 0 };
    struct listing listing = { *filter, .limit = limit, .with_vectors = true };
    int left = PAGES_READ;
    do {
        listing.after = pages.count ? print("%s", pages.last) : NULL;
        pages.count = 0;
        OK(store_list(store, &listing, take_note, &pages, &problem));
        ck_assert(listing.has_more ? pages.count == limit : pages.count <= limit && (pages.count || !listing.after));
    } while (listing.has_more && --left);
    if (listing.has_more && pages.lines.length < expected->length)
        expected->data[pages.lines.length] = '\0';
    else
        ck_assert(!listing.has_more);
    expect_same(&pages.lines, expected);
    buffer_clear(&pages.lines);
}

static void add_to_summary(struct summary *summary, const struct note *note)
{
    struct box bounds[2], *box = &summary->box;
    for (size_t i = 0, count = note->place ? place_bounds(note->place, bounds) : 0; i < count; i++) {
        *box = (struct box){ fmin(box->west, bounds[i].west), fmin(box->south, bounds[i].south),
                             fmax(box->east, bounds[i].east), fmax(box->north, bounds[i].north) };
        summary->has_box = true;
    }
    if (note->time && note->period.begins_us < summary->period.begins_us)
        summary->period.begins_us = note->period.begins_us;
    if (note->time && note->period.ends_us > summary->period.ends_us)
        summary->period.ends_us = note->period.ends_us;
    summary->has_period |= note->time != NULL;
    summary->count++;
}

static void expect_filter(struct store *store, size_t space, const struct filter *filter)
{
    AUTO_BUFFER struct buffer lines = { 0 };
    struct summary found,
        expected = { .box = { 180, 90, -180, -90 }, .period = { .begins_us = INT64_MAX, .ends_us = INT64_MIN } };
    for (size_t id = 0; id < IDS; id++) {
        if (passes(filter, &model[space][id])) {
            describe_change(&model[space][id], &lines, NULL);
            add_to_summary(&expected, &model[space][id].note);
        }
    }
    OK(store_summarize(store, filter, true, &found, &problem));
    ck_assert_int_eq(found.count, expected.count);
    ck_assert(found.has_box == expected.has_box && found.has_period == expected.has_period);
    ck_assert(!found.has_box || (found.box.west == expected.box.west && found.box.south == expected.box.south &&
                                 found.box.east == expected.box.east && found.box.north == expected.box.north));
    ck_assert(!found.has_period ||
              (found.period.begins_us == expected.period.begins_us && found.period.ends_us == expected.period.ends_us));
    expect_pages(store, filter, &lines, 1 + (below(2) ? below(8) : (size_t)expected.count / (1 + below(4))));
}

static void filter_randomly(struct store *store)
{
    size_t space = below(6) == 0;
    struct box box = random_box();
    struct period period = random_period(), created = random_period(), updated = random_period();
    struct filter filter = { .space = spaces[space] };
    filter.box = below(3) ? &box : NULL;
    filter.period = below(2) ? &period : NULL;
    filter.created = below(5) ? NULL : &created;
    filter.updated = below(5) ? NULL : &updated;
    filter.tag_count = below(2) ? random_tags(&filter.tags) : 0;
    expect_filter(store, space, &filter);
}

static int compare_changes(const void *left, const void *right)
{
    const struct note *a = &((const struct change *)left)->note, *b = &((const struct change *)right)->note;
    return a->revision != b->revision ? (int)(a->revision - b->revision) : (int)a->position - (int)b->position;
}

static void expect_page_of_changes(struct store *store, int64_t latest)
{
    static struct change sorted[SPACES * IDS];
    const char *space = below(2) ? spaces[below(SPACES)] : NULL;
    struct checkpoint after = { .revision = below((uint32_t)latest + 1) }, reached;
    size_t count = 0, limit = 1 + below(150), end = 0;
    for (size_t i = 0; i < SPACES; i++)
        for (size_t id = 0; id < IDS && (!space || space == spaces[i]); id++)
            if (model[i][id].note.revision > after.revision)
                sorted[count++] = model[i][id];
    qsort(sorted, count, sizeof *sorted, compare_changes);

    AUTO_BUFFER struct buffer found = { 0 }, expected = { 0 };
    while (end < count && (end < limit || sorted[end].note.revision == sorted[end - 1].note.revision))
        describe_change(&sorted[end++], &expected, NULL);
    OK(store_changes(store, space, &after, limit, describe_change, &found, &reached, &problem));
    expect_same(&found, &expected);
    ck_assert_int_eq(reached.revision, end < count ? sorted[end - 1].note.revision : latest);
}

/* ---- Following ---- */

static int apply_change(const struct change *change, void *batch, struct problem *unused)
{
    const struct change *last = &model[!strcmp(change->note.space, "two")][atoi(change->note.id)];
    buffer_add_bytes(batch, last, sizeof *last); /* expect_page_of_changes shows that it is the same */
    return 0;
}

static void follow_one_page(struct store *primary, struct store *replica)
{
    AUTO_BUFFER struct buffer batch = { 0 };
    struct checkpoint at = store_checkpoint(replica);
    OK(store_changes(primary, NULL, &at, 60, apply_change, &batch, &at, &problem));
    OK(store_apply(replica, (void *)batch.data, batch.length / sizeof(struct change), &at, &problem));
}

static void expect_tag_names(struct store *store)
{
    const char **names;
    size_t count;
    OK(store_tag_names(store, "one", 9, &arena, &names, &count, &problem));
    ck_assert(count == 3 && !strcmp(names[0], "kind") && !strcmp(names[1], "number"));
    OK(store_tag_names(store, "one", 1, &arena, &names, &count, &problem));
    ck_assert_uint_eq(count, 1);
    OK(store_tag_names(store, "three", 9, &arena, &names, &count, &problem));
    ck_assert_uint_eq(count, 0);
}

START_TEST(the_store_agrees_with_an_array)
{
    seed = 1 + (uint64_t)_i;
    memset(model, 0, sizeof model);
    struct store *primary = open_store("primary", STORE_PRIMARY), *replica = open_store("replica", STORE_REPLICA);
    for (int64_t revision = 1; revision <= ROUNDS; revision++) {
        change_randomly(primary, revision);
        filter_randomly(primary);
        filter_randomly(primary);
        expect_page_of_changes(primary, revision);
        if (below(2))
            follow_one_page(primary, replica);
        if (revision == ROUNDS / 2)
            OK(store_reset(replica, &problem));
        if (below(20) == 0) {
            store_close(primary);
            primary = open_store("primary", STORE_PRIMARY);
        }
    }
    while (store_checkpoint(replica).revision < ROUNDS)
        follow_one_page(primary, replica);
    for (size_t space = 0; space < SPACES; space++)
        expect_filter(replica, space, &(struct filter){ .space = spaces[space] });
    for (int i = 0; i < 20; i++)
        filter_randomly(replica);
    expect_tag_names(primary);
    ck_assert_int_eq(store_figures(replica).notes, store_figures(primary).notes);
    store_close(primary);
    store_close(replica);
    arena_clear(&arena);
}

/* MODEL_SEEDS=100 tries more. */
int main(void)
{
    const char *seeds = getenv("MODEL_SEEDS");
    TCase *tests = new_case();
    tcase_add_loop_test(tests, the_store_agrees_with_an_array, 0, seeds ? atoi(seeds) : 1);
    return run_case("model", tests);
}
