/* test_protobuf.c - messages of Protocol Buffers: known ones, random ones, and damaged ones */
#include <check.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "sdk/kit/etcd/grpc.h"

#define SEEDS 2000

static const struct protobuf_field inner[] = { { .name = "id", .number = 1 }, { 0 } };
static const struct protobuf_field fields[] = {
    { .name = "id", .number = 1 },
    { .name = "name", .number = 2, .type = PROTOBUF_STRING },
    { .name = "members", .number = 3, .type = PROTOBUF_MESSAGE, .is_repeated = true, .fields = inner },
    { .name = "learner", .number = 16, .type = PROTOBUF_BOOL },
    { 0 },
};

#define BYTES(text) text, sizeof text - 1

/* The first three are examples of protobuf.dev/programming-guides/encoding. */
static const struct {
    const char *bytes;
    size_t count;
    const char *json; /* NULL: it is damaged */
    bool is_written;  /* the JSON gives these bytes again */
} known[] = {
    { BYTES("\x08\x96\x01"), "{'id':'150'}", true },
    { BYTES("\x12\x07testing"), "{'name':'testing'}", true },
    { BYTES("\x1a\x03\x08\x96\x01"), "{'members':[{'id':'150'}]}", true },
    { BYTES("\x08\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01"), "{'id':'18446744073709551615'}", true },
    { BYTES("\x80\x01\x01"), "{'learner':true}", true },
    { BYTES("\x25wxyz\x29stuvwxyz\x08\x01"), "{'id':'1'}", false }, /* fields of a later etcd */
    { BYTES("\x08\x96"), NULL, false },
    { BYTES("\x12\x08testing"), NULL, false },
    { BYTES("\x12\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01"), NULL, false },
    { BYTES("\x1a\x01\x08"), NULL, false },
    { BYTES("\x0b"), NULL, false },
};

/* Of a copy with exactly this size, so that a sanitizer sees each read beyond it. */
static json_object *decode(const void *bytes, size_t count)
{
    AUTO_FREE unsigned char *copy = malloc(count ? count : 1);
    ck_assert_ptr_nonnull(copy);
    const struct protobuf_bytes message = { memcpy(copy, bytes, count), count };
    struct protobuf_bytes found;
    if (protobuf_find(message, 2, &found))
        ck_assert(found.at >= copy && found.count <= count - (size_t)(found.at - copy));
    return protobuf_decode(fields, message);
}

START_TEST(known_messages_are_read_and_written)
{
    AUTO_JSON json_object *read = decode(known[_i].bytes, known[_i].count);
    AUTO_JSON json_object *expected = known[_i].json ? json_tokener_parse(known[_i].json) : NULL;
    ck_assert_msg(json_object_equal(read, expected), "read as %s", json_object_to_json_string(read));
    if (!known[_i].is_written)
        return;
    struct protobuf_buffer buffer = { 0 };
    ck_assert(protobuf_encode(&buffer, fields, expected));
    ck_assert_uint_eq(buffer.count, known[_i].count);
    ck_assert_mem_eq(buffer.bytes, known[_i].bytes, buffer.count);
}
END_TEST

static uint64_t next(uint64_t *state)
{
    *state = *state * 6364136223846793005U + 1442695040888963407U;
    return *state ^ *state >> 32;
}

static void set_random_id(json_object *object, uint64_t *state)
{
    char digits[sizeof "18446744073709551615"];
    uint64_t shift = next(state) % 64;
    snprintf(digits, sizeof digits, "%" PRIu64, next(state) >> shift);
    ck_assert(!json_set_string(object, "id", digits));
}

static json_object *random_message(uint64_t *state)
{
    json_object *message = json_object_new_object(), *members = json_set_new_array(message, "members");
    char name[200] = "";
    memset(name, 'n', next(state) % sizeof name);
    set_random_id(message, state);
    ck_assert(!json_set_string(message, "name", name) && !json_set_bool(message, "learner", next(state) % 2));
    for (uint64_t count = 1 + next(state) % 7; count; count--)
        set_random_id(json_add_new_object(members), state);
    return message;
}

START_TEST(what_is_written_is_read_and_damage_does_no_harm)
{
    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        uint64_t state = seed;
        AUTO_JSON json_object *message = random_message(&state);
        struct protobuf_buffer buffer = { 0 };
        ck_assert(protobuf_encode(&buffer, fields, message));
        AUTO_JSON json_object *read = decode(buffer.bytes, buffer.count);
        ck_assert_msg(json_object_equal(read, message), "seed %" PRIu64, seed);
        ck_assert_ptr_null(decode(buffer.bytes, buffer.count - 1));
        size_t at = next(&state) % buffer.count;
        buffer.bytes[at] = (unsigned char)next(&state);
        json_object_put(decode(buffer.bytes, buffer.count));
    }
}
END_TEST

START_TEST(a_request_that_is_too_long_is_refused)
{
    struct protobuf_buffer buffer = { 0 };
    char name[sizeof buffer.bytes] = "";
    memset(name, 'n', sizeof name - 1);
    AUTO_JSON json_object *message = json_object_new_object();
    ck_assert(!json_set_string(message, "name", name));
    ck_assert(!protobuf_encode(&buffer, fields, message));
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("consensus_protobuf");
    TCase *cases = tcase_create("protobuf");
    tcase_set_timeout(cases, 120);
    tcase_add_loop_test(cases, known_messages_are_read_and_written, 0, ARRAY_COUNT(known));
    tcase_add_test(cases, what_is_written_is_read_and_damage_does_no_harm);
    tcase_add_test(cases, a_request_that_is_too_long_is_refused);
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
