/* test_vectors.c - a segment gives back the vectors that it was given, and a merge is what a builder would write */
#include <string.h>

#include "common/base/cleanup.h"
#include "server/index/segment/bits.h"
#include "server/index/vectors/vectors.h"
#include "tests/unit/server/search/support.h"

#define SLOTS 3000
#define SOURCES 3
#define DIMENSIONS_MAX 70

static const struct {
    const char *model;
    size_t dimensions;
} kinds[] = { { "b", DIMENSIONS_MAX }, { "a", DIMENSIONS_MAX }, { "b", 1 }, { "", 64 } };

static void invent(uint64_t seed, float *vector)
{
    for (size_t i = 0; i < DIMENSIONS_MAX; i++)
        vector[i] = random_float(&seed);
}

/* Adds nothing for a kind behind the last. */
static void add(struct vectors_builder *builder, size_t kind, uint64_t seed, uint32_t slot)
{
    float vector[DIMENSIONS_MAX];
    invent(seed, vector);
    if (kind < ARRAY_COUNT(kinds) && !vectors_add(builder, kinds[kind].model, vector, kinds[kind].dimensions, slot))
        ck_abort();
}

static struct sink *begin(void)
{
    struct sink *sink = sink_new(ON_HEAP, NULL);
    sink_begin(sink, SECTION_VECTORS);
    return sink;
}

static struct segment *finish(struct sink *sink)
{
    struct segment *segment = sink_finish(sink, &(struct segment_summary){ .count = SLOTS });
    ck_assert_ptr_nonnull(segment);
    return segment;
}

static struct segment *build(struct vectors_builder *builder)
{
    struct sink *sink = begin();
    vectors_write(builder, sink);
    vectors_builder_clear(builder);
    return finish(sink);
}

static void check_row(const struct vector_set *set, uint32_t row, uint32_t slot)
{
    float vector[DIMENSIONS_MAX];
    int8_t codes[2 * CODE_STEP_BYTES];
    invent(slot, vector);
    struct coding coding = codes_make(vector, set->dimensions, codes);
    ck_assert_uint_eq(vector_slot(set, row), slot);
    ck_assert_uint_eq(vector_row(set, slot), row);
    ck_assert_mem_eq(vector_at(set, row).codes, codes, codes_bytes(set->dimensions));
    ck_assert_mem_eq(vector_at(set, row).coding, &coding, sizeof coding);
}

START_TEST(a_set_has_the_vectors_of_its_kind)
{
    uint64_t seed = 1, wanted[SLOTS / 64 + 1] = { 0 };
    size_t kind_of[SLOTS], kind_count = (size_t)_i;
    struct vectors_builder builder = { 0 };
    for (uint32_t slot = SLOTS; slot--;) {
        add(&builder, kind_of[slot] = random_below(&seed, kind_count), slot, slot);
        if (!random_below(&seed, 1 + slot / 50))
            bits_add(wanted, slot);
    }
    struct segment *segment = build(&builder);
    for (size_t kind = 0; kind < ARRAY_COUNT(kinds); kind++) {
        struct vector_set set;
        ck_assert_int_eq(vectors_find(segment, kinds[kind].model, kinds[kind].dimensions, &set), kind < kind_count);
        if (kind >= kind_count)
            continue;
        uint32_t next = 0, rows[SLOTS];
        size_t count = vector_rows_within(&set, wanted, &next, rows, SLOTS), expected = 0;
        FOR_EACH_SLOT(slot, wanted, SLOTS) {
            if (kind_of[slot] == kind)
                check_row(&set, rows[expected++], slot);
            else
                ck_assert_uint_eq(vector_row(&set, slot), NO_ROW);
        }
        ck_assert_uint_eq(count, expected);
    }
    segment_release(segment);
}
END_TEST

/* The sources interleave, in runs from one note to all. */
START_TEST(a_merge_equals_a_segment_of_the_kept_vectors)
{
    uint64_t seed = (uint64_t)_i;
    struct vectors_builder builders[SOURCES] = { 0 }, of_kept = { 0 };
    uint32_t new_slots[SLOTS], kept = 0;
    size_t source = 0, kind = 0;
    bool is_kept = true;
    for (uint32_t slot = 0; slot < SLOTS; slot++) {
        if (!slot || !random_below(&seed, (size_t)1 << _i / 2)) {
            source = random_below(&seed, SOURCES);
            kind = random_below(&seed, ARRAY_COUNT(kinds) + 1);
            is_kept = random_below(&seed, 3);
        }
        add(&builders[source], kind, slot, slot);
        new_slots[slot] = is_kept ? kept++ : NO_SLOT;
        if (is_kept)
            add(&of_kept, kind, slot, new_slots[slot]);
    }
    struct segment *inputs[SOURCES];
    struct source sources[SOURCES];
    for (size_t i = 0; i < SOURCES; i++)
        sources[i] = (struct source){ inputs[i] = build(&builders[i]), new_slots };
    struct sink *sink = begin();
    vectors_merge(sources, SOURCES, sink);
    struct segment *merged = finish(sink), *expected = build(&of_kept);

    const struct section *a = &merged->sections[SECTION_VECTORS], *b = &expected->sections[SECTION_VECTORS];
    ck_assert_uint_eq(a->length, b->length);
    ck_assert(!a->length || !memcmp(a->bytes, b->bytes, a->length));
    for (size_t i = 0; i < SOURCES; i++)
        segment_release(inputs[i]);
    segment_release(merged);
    segment_release(expected);
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("vectors");
    tcase_add_loop_test(tests, a_set_has_the_vectors_of_its_kind, 1, ARRAY_COUNT(kinds) + 2);
    tcase_add_loop_test(tests, a_merge_equals_a_segment_of_the_kept_vectors, 0, 28);
    return run_tests("vectors", tests);
}
