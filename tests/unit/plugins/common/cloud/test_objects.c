/* test_objects.c - how a batch of operations on a cloud's objects is parsed and answered */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/json.h"
#include "plugins/common/cloud/objects/objects.h"
#include "tests/unit/support/fake_host.h"

#define NOW_MS 1800000000000
#define CONSISTENT_AFTER_S 180

struct kind {
    const char *type;
};
static const struct kind kinds[] = { { "disk" }, { "network" } };

static struct cloud cloud;
static struct memories_call *call;
static struct objects objects;

static const struct kind *kind_of(const char *type)
{
    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++) {
        if (strcmp(kinds[i].type, type) == 0)
            return &kinds[i];
    }
    return NULL;
}

static void open_with(const char *text)
{
    json_object *request = json_tokener_parse(text);
    ck_assert_int_eq(cloud_open(&cloud, "Cirrus", NULL, request, CONSISTENT_AFTER_S), 0);
    json_object_put(request);
}

static void setup(void)
{
    plugin_host = fake_host();
    fake_host_reset();
    fake_host_set_now(NOW_MS);
    call = fake_call_new();
    open_with("{\"deployment\":\"d1\",\"config\":{\"provider\":\"cirrus\"}}");
}

static void teardown(void)
{
    objects_clear(&objects);
    objects = (struct objects){ 0 };
    cloud_close(&cloud);
    fake_call_free(call);
}

/* One operation of a new call, parsed; what is not given is as in a first try to create it. */
static struct object *parse(struct memories_operation operation)
{
    static struct memories_operation kept;
    static const struct memories_operation *const list[] = { &kept };
    kept = operation;
    kept.size = sizeof kept;
    kept.key = "node/a";
    kept.type = kept.type ? kept.type : "disk";
    kept.token = kept.token ? kept.token : "t1";
    kept.attempt = kept.attempt ? kept.attempt : 1;
    objects_clear(&objects);
    fake_call_free(call);
    call = fake_call_new();
    operations_note_unsent(&cloud, list, 1);
    ck_assert_int_eq(objects_parse(&objects, &cloud, call, list, 1, kind_of), MEMORIES_OK);
    return &objects.items[0];
}

static const struct fake_answer *answer(void)
{
    const struct fake_answer *given = fake_call_answer(call, 0);
    ck_assert_ptr_nonnull(given);
    return given;
}

START_TEST(a_cloud_keeps_what_it_was_opened_with)
{
    ck_assert_str_eq(cloud.deployment, "d1");
    ck_assert_str_eq(json_get_string(cloud.config, "provider"), "cirrus");
    cloud_close(&cloud);
    open_with("{}");
    ck_assert_ptr_null(cloud.deployment);
    ck_assert_ptr_null(cloud.config);
}
END_TEST

START_TEST(an_unknown_type_is_refused_by_name)
{
    const struct memories_operation operation = { .size = sizeof operation, .key = "node/a", .type = "comet" };
    const struct memories_operation *const list[] = { &operation };
    ck_assert_int_eq(objects_parse(&objects, &cloud, call, list, 1, kind_of), MEMORIES_UNSUPPORTED);
    ck_assert_str_eq(fake_call_error(call)->message, "the provider for Cirrus has no resources of the type comet");
    ck_assert_str_eq(fake_call_error(call)->where, "node/a");
}
END_TEST

START_TEST(what_is_made_is_told_where_it_lives_and_since_when)
{
    struct object *object = parse((struct memories_operation){ .inputs = "{\"home\":{\"region\":\"north\"}}" });
    ck_assert_ptr_eq(object->kind, &kinds[0]);
    ck_assert_str_eq(objects.region, "north");
    object_answer(&objects, object, MEMORIES_STATE_READY, json_tokener_parse("{\"id\":\"x\"}"), 0);
    ck_assert_uint_eq(answer()->state, MEMORIES_STATE_READY);
    ck_assert_str_eq(json_get_string(json_get_object(answer()->outputs, "home"), "region"), "north");
    ck_assert_int_eq(json_get_int(answer()->outputs, "created_ms", 0), NOW_MS);
}
END_TEST

START_TEST(time_of_creation_stays_that_of_the_record)
{
    struct object *object = parse((struct memories_operation){ .outputs = "{\"id\":\"x\",\"created_ms\":5}" });
    object_answer(&objects, object, MEMORIES_STATE_READY, json_tokener_parse("{\"id\":\"x\"}"), 0);
    ck_assert_int_eq(json_get_int(answer()->outputs, "created_ms", 0), 5);
}
END_TEST

START_TEST(without_an_answer_the_effect_is_unknown)
{
    struct object *object = parse((struct memories_operation){ .inputs = "{}" });
    ck_assert(!object_is_in_doubt(&objects, object));
    object_note_effect(&objects, object, true);
    object_fail_with(&objects, object, MEMORIES_TRANSIENT, "try again", "no answer to %d", 1);
    ck_assert_int_eq(answer()->error.effect, MEMORIES_EFFECT_UNKNOWN);
    ck_assert_str_eq(answer()->error.message, "no answer to 1");
    ck_assert_str_eq(answer()->error.where, "node/a");

    object = parse((struct memories_operation){ .inputs = "{}", .attempt = 2 });
    ck_assert(object_is_in_doubt(&objects, object));
    ck_assert(object_waits_for_doubt(&objects, object));
    ck_assert_str_eq(answer()->error.message,
                     "an earlier request may have created the resource, and Cirrus may not list it yet");
    ck_assert_uint_gt(answer()->error.retry_after_ms, 0);
}
END_TEST

START_TEST(a_refusal_after_a_change_is_tried_again_for_a_minute)
{
    const struct memories_error_detail refused = { .size = sizeof refused,
                                                   .code = MEMORIES_CONFLICT,
                                                   .message = "the address is in use" };
    const struct {
        int64_t now_ms;
        int32_t code;
    } tries[] = { { NOW_MS, MEMORIES_TRANSIENT },
                  { NOW_MS + 59999, MEMORIES_TRANSIENT },
                  { NOW_MS + 60000, MEMORIES_CONFLICT } };
    for (size_t i = 0; i < sizeof tries / sizeof *tries; i++) {
        struct object *object = parse((struct memories_operation){ .inputs = "{}" });
        fake_host_set_now(tries[i].now_ms);
        object_fail_unsettled(&objects, object, &refused);
        ck_assert_int_eq(answer()->error.code, tries[i].code);
    }
}
END_TEST

/* What `outputs` on record and `observed` make of an object that the cloud does not show. */
static const struct fake_answer *look(const char *outputs, uint32_t generation, struct observed observed)
{
    const struct memories_error_detail failure = { .size = sizeof failure, .code = MEMORIES_FAILED };
    struct object *object = parse(
        (struct memories_operation){ .inputs = "{}", .outputs = outputs, .generation = generation, .attempt = 2 });
    observed.state = MEMORIES_STATE_ABSENT;
    object_answer_observed(&objects, object, &observed, &failure);
    return answer();
}

START_TEST(what_is_not_shown_is_gone_only_when_it_is_old)
{
    ck_assert_uint_eq(look("{\"created_ms\":1799999999000}", 0, (struct observed){ 0 })->state, MEMORIES_STATE_PENDING);
    ck_assert_uint_eq(look("{\"created_ms\":1799999000000}", 0, (struct observed){ 0 })->state, MEMORIES_STATE_ABSENT);
    ck_assert_uint_eq(look(NULL, 0, (struct observed){ 0 })->state, MEMORIES_STATE_ABSENT);
}
END_TEST

START_TEST(a_creation_that_failed_later_fails_with_its_reason)
{
    const struct fake_answer *given = look("{\"created_ms\":1799999999000}", 7,
                                           (struct observed){ .reason_code = "NO_ROOM", .reason = "the zone is full" });
    ck_assert_int_eq(given->error.code, MEMORIES_FAILED);
    ck_assert_str_eq(given->error.message, "node/a was not created");
    ck_assert_str_eq(given->error.cause, "NO_ROOM: the zone is full");
}
END_TEST

START_TEST(what_was_recovered_is_not_new)
{
    static const struct memories_operation operations[] = {
        { .token = "", .inputs = "{}" },                /* recover looks for it */
        { .token = "", .outputs = "{\"id\":\"x\"}" },   /* a refresh */
        { .token = "t1", .outputs = "{\"id\":\"x\"}" }, /* an update */
    };
    for (size_t i = 0; i < sizeof operations / sizeof *operations; i++) {
        object_answer(&objects, parse(operations[i]), MEMORIES_STATE_READY, json_tokener_parse("{\"id\":\"x\"}"), 0);
        ck_assert_str_eq(json_get_string(answer()->outputs, "id"), "x");
        ck_assert_ptr_null(json_get(answer()->outputs, "created_ms"));
    }
}
END_TEST

START_TEST(an_id_that_is_unknown_may_be_too_new)
{
    struct object *object = parse((struct memories_operation){ .outputs = "{\"created_ms\":1799999999000}" });
    ck_assert(object_may_be_hidden(&objects, object));
    ck_assert_str_eq(answer()->error.message,
                     "Cirrus does not find the resource, possibly because it was only just created");
    object_note_seen(&objects, object);
    ck_assert(!object_may_be_hidden(&objects, object));
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("cloud objects");
    TCase *tests = tcase_create("objects");
    tcase_add_checked_fixture(tests, setup, teardown);
    tcase_add_test(tests, a_cloud_keeps_what_it_was_opened_with);
    tcase_add_test(tests, an_unknown_type_is_refused_by_name);
    tcase_add_test(tests, what_is_made_is_told_where_it_lives_and_since_when);
    tcase_add_test(tests, time_of_creation_stays_that_of_the_record);
    tcase_add_test(tests, without_an_answer_the_effect_is_unknown);
    tcase_add_test(tests, a_refusal_after_a_change_is_tried_again_for_a_minute);
    tcase_add_test(tests, what_is_not_shown_is_gone_only_when_it_is_old);
    tcase_add_test(tests, a_creation_that_failed_later_fails_with_its_reason);
    tcase_add_test(tests, what_was_recovered_is_not_new);
    tcase_add_test(tests, an_id_that_is_unknown_may_be_too_new);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
