/* test_postings.c - postings are found as they were added, and a merge gives the bytes of a fresh build */
#include <stdio.h>

#include "common/base/cleanup.h"
#include "server/index/text/postings.h"
#include "tests/unit/server/search/support.h"

#define SOURCES 4
#define SLOTS_MAX 2500 /* enough for grades */
#define KEY_BYTES 16

static struct key random_key(uint64_t *seed, char bytes[KEY_BYTES])
{
    size_t number = random_below(seed, (size_t)1 << random_below(seed, 18));
    return (struct key){ bytes, (size_t)snprintf(bytes, KEY_BYTES, "%zu", number) };
}

static struct segment *finish(struct sink *sink, uint32_t slots)
{
    struct segment *segment = sink_finish(sink, &(struct segment_summary){ .count = slots });
    ck_assert_ptr_nonnull(segment);
    return segment;
}

static void check_lists(const struct postings_builder *builder, const struct section *section)
{
    ck_assert_uint_eq(postings_key_count(section), builder->keys.count);
    ck_assert_uint_eq(postings_find(section, (struct key){ "absent", 6 }).count, 0);
    AUTO_FREE struct posting_list *lists = calloc(builder->keys.count + 1, sizeof *lists);
    size_t count = 0;
    for (uint32_t key = 0; key < builder->keys.count; key++) {
        lists[key] = postings_find(section, dictionary_key(&builder->keys, key));
        count += lists[key].count;
    }
    ck_assert_uint_eq(count, builder->count);
    for (size_t i = 0; i < count; i++)
        if (*lists[builder->occurrences[i].key].items++ != builder->occurrences[i].posting)
            ck_abort_msg("occurrence %zu is not in its place", i);
}

/* Clears the builder. */
static struct segment *write_and_check(struct postings_builder *builder, uint32_t slots)
{
    struct sink *sink = sink_new(ON_HEAP, NULL);
    struct grader grader;
    ck_assert(grader_init(&grader, slots, 10));
    postings_write(builder, SECTION_WORDS, &grader, sink);
    grader_clear(&grader);
    struct segment *segment = finish(sink, slots);
    check_lists(builder, &segment->sections[SECTION_WORDS]);
    postings_clear(builder);
    return segment;
}

/* What is not dropped is also added to `kept`. */
static struct segment *invent_segment(uint64_t *seed, const uint32_t *new_slots, uint32_t slots,
                                      struct postings_builder *kept)
{
    struct postings_builder builder = { 0 };
    for (uint32_t slot = 0; slot < slots; slot++)
        for (size_t left = random_below(seed, 20); left; left--) {
            char bytes[KEY_BYTES];
            struct key key = random_key(seed, bytes);
            uint32_t payload = random_bits(seed) & PAYLOAD_MASK;
            if (!postings_add(&builder, key, posting_of(slot, payload)) ||
                (new_slots[slot] != NO_SLOT && !postings_add(kept, key, posting_of(new_slots[slot], payload))))
                ck_abort_msg("out of memory");
        }
    return write_and_check(&builder, slots);
}

/* So nothing is left of the notes that it drops. */
START_TEST(a_merge_equals_a_build_of_what_is_kept)
{
    uint64_t seed = (uint64_t)_i;
    uint32_t new_slots[SOURCES][SLOTS_MAX], count = 0;
    struct segment *segments[SOURCES];
    struct source sources[SOURCES];
    struct postings_builder kept = { 0 };
    for (size_t i = 0; i < SOURCES; i++) {
        uint32_t slots = random_below(&seed, 3) ? SLOTS_MAX : 1;
        for (uint32_t slot = 0; slot < slots; slot++)
            new_slots[i][slot] = random_below(&seed, 4) < (size_t)_i ? count++ : NO_SLOT;
        segments[i] = invent_segment(&seed, new_slots[i], slots, &kept);
        sources[i] = (struct source){ .segment = segments[i], .new_slots = new_slots[i] };
    }
    struct sink *sink = sink_new(ON_HEAP, NULL);
    struct grader grader;
    ck_assert(grader_init(&grader, count + 1, 10));
    postings_merge(sources, SOURCES, SECTION_WORDS, &grader, sink);
    grader_clear(&grader);
    struct segment *merged = finish(sink, count + 1), *built = write_and_check(&kept, count + 1);
    const struct section *got = &merged->sections[SECTION_WORDS], *expected = &built->sections[SECTION_WORDS];
    ck_assert_uint_eq(got->length, expected->length);
    ck_assert(!got->length || !memcmp(got->bytes, expected->bytes, got->length));
    segment_release(merged);
    segment_release(built);
    for (size_t i = 0; i < SOURCES; i++)
        segment_release(segments[i]);
}
END_TEST

START_TEST(keys_with_one_fingerprint_stay_apart)
{
    static const char zeros[9];
    struct postings_builder builder = { 0 };
    for (uint32_t length = sizeof zeros; length; length--) {
        struct key key = { zeros, length };
        ck_assert_uint_eq(key_fingerprint(key), 0);
        ck_assert(postings_add(&builder, key, posting_of(SEGMENT_NOTES_MAX - length, PAYLOAD_MASK)));
    }
    segment_release(write_and_check(&builder, SEGMENT_NOTES_MAX));
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("postings");
    tcase_add_loop_test(tests, a_merge_equals_a_build_of_what_is_kept, 0, 5);
    tcase_add_test(tests, keys_with_one_fingerprint_stay_apart);
    return run_tests("postings", tests);
}
