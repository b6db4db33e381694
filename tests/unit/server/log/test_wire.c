/* test_wire.c - changes are read back as they were written, and damaged ones give a change or a reason */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "server/log/wire.h"

#define MEMORY "\"memory\":{\"text\":\"a\\nb\",\"tags\":{\"k\":\"v\"},\"model\":\"m\",\"vector\":\"AACAPw==\"}"

static const char transaction[] = "{\"expected\":-2,\"space\":\"s\",\"id\":\"a/b\"," MEMORY "}\n"
                                  "{\"expected\":7,\"space\":\"t\",\"id\":\"a/b\",\"deleted\":true}\n";

START_TEST(a_transaction_is_written_as_it_was_read)
{
    AUTO_BATCH struct batch batch = { 0 };
    AUTO_BUFFER struct buffer written = { 0 };
    struct problem problem;
    ck_assert_int_eq(wire_read_transaction(transaction, strlen(transaction), &batch, &problem), 0);
    wire_write_transaction(&written, batch.changes, batch.count);
    ck_assert_str_eq(written.data, transaction);
}
END_TEST

START_TEST(a_value_gets_its_names_from_the_key)
{
    static const char value[] = "{\"position\":3,\"id\":\"other\",\"revision\":1,\"later\":[{}]," MEMORY "}";
    AUTO_ARENA struct arena arena = { 0 };
    AUTO_BUFFER struct buffer written = { 0 };
    struct change change = { .note = { .space = "s", .id = "a", .revision = 9 } };
    struct problem problem;
    ck_assert_int_eq(wire_read_value(value, strlen(value), &arena, &change, &problem), 0);
    wire_write_change(&written, &change, WIRE_LISTS_BESIDE);
    ck_assert_str_eq(written.data, "{\"revision\":9,\"position\":3,\"space\":\"s\",\"id\":\"a\"," MEMORY "}");
}
END_TEST

#define TIMES "\"created\":\"2026-05-03T14:00:00Z\",\"updated\":\"2026-05-04T08:00:00.000001Z\""
#define LISTS "\"tags\":{\"a\":[\"y\",\"x\"],\"b\":\"1\",\"c\":[\"z\"]}"

START_TEST(what_earlier_releases_would_refuse_stands_beside_the_memory)
{
    static const char value[] =
        "{\"position\":0,\"memory\":{\"text\":\"\",\"tags\":{\"a\":\"y\",\"b\":\"1\",\"c\":\"z\"}}," TIMES "," LISTS
        "}";
    AUTO_ARENA struct arena arena = { 0 };
    AUTO_BUFFER struct buffer written = { 0 }, passed_on = { 0 };
    struct change change = { .note = { .space = "s", .id = "a" } };
    ck_assert_int_eq(wire_read_value(value, strlen(value), &arena, &change, &(struct problem){ 0 }), 0);
    wire_write_value(&written, &change);
    ck_assert_str_eq(written.data, value);
    wire_write_transaction(&passed_on, &change, 1);
    ck_assert_str_eq(passed_on.data,
                     "{\"expected\":-1,\"space\":\"s\",\"id\":\"a\",\"memory\":{\"text\":\"\"," LISTS "}," TIMES "}\n");
}
END_TEST

static const char *const bad_pages[] = {
    "{\"changes\":[],\"revision\":1}",
    "{\"changes\":[],\"history\":\"h\"}",
    "{\"changes\":[],\"history\":\"h HTTP/1.1\\r\\n\",\"revision\":1}",
    "{\"changes\":[],\"history\":\"h\",\"revision\":1",
    "{\"changes\":[{\"space\":\"s\",\"id\":\"a\",\"deleted\":true}],\"history\":\"h\",\"revision\":1}",
    "{\"changes\":[{\"revision\":2,\"space\":\"s\",\"id\":\"a\",\"deleted\":true}],\"history\":\"h\",\"revision\":1}",
};

START_TEST(a_bad_page_is_refused)
{
    struct page page = { 0 };
    struct problem problem;
    ck_assert_int_eq(wire_read_page(bad_pages[_i], strlen(bad_pages[_i]), &page, &problem), 400);
    batch_clear(&page.batch);
}
END_TEST

START_TEST(damage_gives_valid_changes_or_a_reason)
{
    for (unsigned round = 0, seed = 1; round < 3000; round++) {
        AUTO_FREE char *damaged = strdup(transaction);
        size_t length = strlen(transaction);
        damaged[(size_t)rand_r(&seed) % length] = transaction[(size_t)rand_r(&seed) % sizeof transaction];
        AUTO_BATCH struct batch batch = { 0 };
        struct problem problem;
        int status = wire_read_transaction(damaged, length, &batch, &problem);
        ck_assert(!status || (status == 400 && *problem.message));
        for (size_t i = 0; !status && i < batch.count; i++)
            ck_assert(wire_names_note(&batch.changes[i].note) &&
                      batch.changes[i].is_deletion == !batch.changes[i].note.text);
    }
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("wire");
    TCase *tests = tcase_create("wire");
    tcase_set_timeout(tests, 120);
    tcase_add_test(tests, a_transaction_is_written_as_it_was_read);
    tcase_add_test(tests, a_value_gets_its_names_from_the_key);
    tcase_add_test(tests, what_earlier_releases_would_refuse_stands_beside_the_memory);
    tcase_add_loop_test(tests, a_bad_page_is_refused, 0, ARRAY_COUNT(bad_pages));
    tcase_add_test(tests, damage_gives_valid_changes_or_a_reason);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
