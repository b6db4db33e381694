/* test_model.c - what the server makes of the worker's list of models, and of a model's vectors */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "server/embedding/filler.h"

static const char list[] = "{\"data\":[{\"id\":\"large\",\"use\":\"chat\"},7,"
                           "{\"vectors\":\"a@2\",\"use\":\"embeddings\",\"id\":\"small\"},"
                           "{\"id\":\"other\",\"use\":\"embeddings\",\"vectors\":\"b\"}]}";
static const char vectors[] = "{\"data\":[{\"index\":1,\"embedding\":[3,4]},{\"embedding\":\"AACAPw==\",\"index\":0}]}";

static struct problem problem;

START_TEST(the_first_model_for_embeddings_counts)
{
    struct model model;
    ck_assert_int_eq(model_read_list(list, strlen(list), &model, &problem), 0);
    ck_assert_str_eq(model.name, "small");
    ck_assert_str_eq(model.mark, "a@2");
    static const char none[] = "{\"data\":[]}", unmarked[] = "{\"data\":[{\"id\":\"a\",\"use\":\"embeddings\"}]}";
    ck_assert(!model_read_list(none, strlen(none), &model, &problem) && !*model.name);
    ck_assert_int_eq(model_read_list(unmarked, strlen(unmarked), &model, &problem), 502);
    ck_assert_int_eq(model_read_list(NULL, 0, &model, &problem), 502);
}

START_TEST(vectors_go_by_their_index)
{
    AUTO_ARENA struct arena arena = { 0 };
    struct note notes[2];
    ck_assert_int_eq(model_read_vectors(vectors, strlen(vectors), notes, 2, &arena, &problem), 0);
    ck_assert(notes[0].dimensions == 1 && notes[0].vector[0] == 1 && notes[1].dimensions == 2 &&
              notes[1].vector[1] == 4);
}

static const struct {
    const char *json;
    int status;
} bad_vectors[] = {
    { "{\"data\":[{\"embedding\":[1]}]}", 502 },
    { "{\"data\":[{\"embedding\":[1]},{\"embedding\":[1]},{\"embedding\":[1]}]}", 502 },
    { "{\"data\":[{\"embedding\":[1]},{\"embedding\":[1],\"index\":0}]}", 502 },
    { "{\"data\":[{\"embedding\":[1]},{\"embedding\":[1],\"index\":-1}]}", 502 },
    { "{\"data\":[{\"embedding\":[1]},{}]}", 502 },
    { "{\"data\":[{\"embedding\":[1]},{\"embedding\":[0,0]}]}", 422 },
    { "{\"data\":[{\"embedding\":[1]},{\"embedding\":[null]}]}", 422 },
};

START_TEST(each_text_needs_one_sound_vector)
{
    AUTO_ARENA struct arena arena = { 0 };
    struct note notes[2];
    const char *json = bad_vectors[_i].json;
    ck_assert_int_eq(model_read_vectors(json, strlen(json), notes, 2, &arena, &problem), bad_vectors[_i].status);
}

START_TEST(a_spoiled_answer_is_refused_or_whole)
{
    static const char bytes[] = "{}[],:\"019-eA=";
    unsigned seed = 3;
    for (int round = 0; round < 2000; round++) {
        AUTO_ARENA struct arena arena = { 0 };
        AUTO_FREE char *json = strdup(round % 2 ? list : vectors);
        size_t length = strlen(json);
        json[(size_t)rand_r(&seed) % length] = bytes[(size_t)rand_r(&seed) % sizeof bytes];
        struct model model;
        struct note notes[2];
        ck_assert(model_read_list(json, length, &model, &problem) || !*model.name == !*model.mark);
        ck_assert(model_read_vectors(json, length, notes, 2, &arena, &problem) || (notes[0].vector && notes[1].vector));
    }
}

int main(void)
{
    Suite *suite = suite_create("model");
    TCase *tests = tcase_create("all");
    tcase_set_timeout(tests, 300);
    tcase_add_test(tests, the_first_model_for_embeddings_counts);
    tcase_add_test(tests, vectors_go_by_their_index);
    tcase_add_loop_test(tests, each_text_needs_one_sound_vector, 0, ARRAY_COUNT(bad_vectors));
    tcase_add_test(tests, a_spoiled_answer_is_refused_or_whole);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
