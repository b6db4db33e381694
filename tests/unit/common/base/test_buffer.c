/* test_buffer.c - a buffer has what was added, on the heap and in a pool, and remembers that memory ran out */
#include "common/base/arena.h"
#include "common/base/buffer.h"
#include "tests/unit/common/service/fixture.h"

#define ROUNDS 300
#define STEPS 20
#define PIECE_MAX 700

static void *from_arena(void *arena, size_t bytes)
{
    return arena_take(arena, bytes, 1);
}

static void *only_once(void *memory, size_t bytes)
{
    return bytes <= 256 ? memory : NULL;
}

static void change_both(struct buffer *buffer, char *wanted)
{
    char piece[PIECE_MAX + 1] = "";
    size_t length = (size_t)random_between(0, random_between(0, PIECE_MAX)), used = strlen(wanted);
    memset(piece, random_between('a', 'z'), length);
    int way = random_between(0, 4);
    if (way == 0) {
        buffer_truncate(buffer, length);
        wanted[length < used ? length : used] = '\0';
        return;
    }
    AUTO_FREE char *formatted = text_format("%.*s", (int)length, piece);
    if (way == 1)
        buffer_add(buffer, formatted);
    else if (way == 2)
        buffer_printf(buffer, "%s", piece);
    else if (way == 3)
        buffer_add_bytes(buffer, piece, length);
    else
        memcpy(buffer_extend(buffer, length), piece, length);
    memcpy(wanted + used, piece, length + 1);
}

START_TEST(it_has_what_was_added)
{
    for (int round = 0; round < ROUNDS; round++) {
        char wanted[STEPS * PIECE_MAX + 1] = "";
        AUTO_ARENA struct arena arena = { 0 };
        AUTO_BUFFER struct buffer buffer = { .allocate = round % 2 ? from_arena : NULL, .pool = &arena };
        for (int step = 0; step < STEPS; step++) {
            change_both(&buffer, wanted);
            REQUIRE(buffer.length == strlen(wanted) && !strcmp(buffer.data ? buffer.data : "", wanted),
                    "round %d, step %d", round, step);
        }
    }
}
END_TEST

START_TEST(what_is_taken_is_the_callers)
{
    struct buffer buffer = { 0 };
    AUTO_FREE char *empty = buffer_take(&buffer);
    ck_assert_str_eq(empty, "");
    buffer_add(&buffer, "one");
    AUTO_FREE char *one = buffer_take(&buffer);
    ck_assert_str_eq(one, "one");
    ck_assert(!buffer.data && !buffer.length);
}
END_TEST

START_TEST(a_failure_is_remembered)
{
    char memory[256];
    struct buffer buffer = { .allocate = only_once, .pool = memory };
    buffer_add(&buffer, "kept");
    buffer_printf(&buffer, "%300s", "too long");
    buffer_add(&buffer, "short");
    ck_assert(buffer.failed);
    ck_assert_str_eq(buffer.data, "kept");
    ck_assert_ptr_null(buffer_text(&buffer));
    ck_assert_ptr_null(buffer_take(&buffer));
    ck_assert_str_eq(buffer_text(&buffer), "");
    ck_assert_ptr_null(buffer_extend(&buffer, SIZE_MAX));
}
END_TEST

START_TEST(text_is_quoted_for_json_and_urls)
{
    AUTO_BUFFER struct buffer buffer = { 0 };
    buffer_add_string(&buffer, "\"é\\\n\x01");
    buffer_add_string(&buffer, NULL);
    buffer_add_encoded(&buffer, "a~/ \0é?", 8, "/");
    ck_assert_str_eq(buffer.data, "\"\\\"é\\\\\\n\\u0001\"nulla~/%20%00%C3%A9%3F");
}
END_TEST

int main(void)
{
    TCase *tests = tcase_create("buffer");
    tcase_add_test(tests, it_has_what_was_added);
    tcase_add_test(tests, what_is_taken_is_the_callers);
    tcase_add_test(tests, a_failure_is_remembered);
    tcase_add_test(tests, text_is_quoted_for_json_and_urls);
    return run_tests(tests);
}
