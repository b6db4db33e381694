/* test_bundles.c - the paths in a configuration become bundles, which stay as long as they are needed */
#include <check.h>
#include <glob.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "common/base/buffer.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "core/store/store.h"
#include "operations/bundle/intake.h"
#include "operations/config/config.h"
#include "tests/unit/support/api_fixture.h"

static void put(const char *path, const char *content)
{
    ck_assert_int_eq(file_write(path, content, strlen(content), 0644, false, NULL), 0);
}

/* The test works in a directory that has project/app. */
static void set_up(void)
{
    api_set_up();
    AUTO_FREE char *work = text_format("%s/work", api_state_dir);
    ck_assert(!mkdir(work, 0700) && !chdir(work) && !directory_make("project/app", 0700, NULL));
    put("project/app/main.py", "one");
    put("project/app/same.py", "same");
}

static memories_config *load(const char *body)
{
    AUTO_FREE char *text = text_format("topology: fake\nprovider: fake\nname: one\nconfig:\n  %s\n", body);
    put("project/memories.yaml", text);
    memories_config *config = memories_config_load(context, "project/memories.yaml", NULL);
    ck_assert_ptr_nonnull(config);
    return config;
}

static void deploy(const char *body)
{
    AUTO_CONFIG memories_config *config = load(body);
    memories_error *error = NULL;
    memories_deployment *deployment = memories_deploy(context, config, 0, &error);
    api_expect(deployment, error, "running");
}

static void update_with(const memories_config *config)
{
    memories_error *error = NULL;
    memories_deployment *deployment = memories_update(context, "one", config, 0, &error);
    api_expect(deployment, error, "running");
}

/* what: "objects", "manifests" or "incoming". */
static size_t count_kept(const char *what)
{
    AUTO_FREE char *pattern = text_format("%s/bundles/%s/*", api_state_dir, what);
    glob_t found;
    size_t count = glob(pattern, 0, NULL, &found) ? 0 : found.gl_pathc;
    globfree(&found);
    return count;
}

/* What a file holds in the version that is on record. */
static void expect_recorded(const char *path, const char *content)
{
    AUTO_JSON json_object *record = api_record();
    const char *digest = bundle_digest(json_get_string(json_get(record, "config"), "fake_directory"));
    AUTO_MANIFEST struct manifest manifest = { 0 };
    ck_assert(digest && !manifest_load(api_state_dir, digest, &manifest, NULL) && manifest_find(&manifest, path));
    AUTO_FREE char *object = bundle_object_path(api_state_dir, manifest_find(&manifest, path)->sha256);
    AUTO_FREE char *found = file_read(object, 100, NULL, NULL);
    ck_assert_pstr_eq(found, content);
}

static void expect_refusal(const char *body, const char *where, const char *message)
{
    AUTO_CONFIG memories_config *config = load(body);
    AUTO_ERROR memories_error *error = NULL;
    ck_assert_int_eq(memories_validate(context, config, NULL, &error), MEMORIES_INVALID);
    ck_assert_str_eq(memories_error_where(error), where);
    ck_assert_msg(strstr(memories_error_message(error), message), "%s", memories_error_message(error));
}

START_TEST(a_path_begins_at_the_file_and_with_set_in_the_working_directory)
{
    deploy("fake_directory: ./app");
    expect_recorded("main.py", "one");
    ck_assert_int_eq(mkdir("app", 0700), 0);
    put("app/main.py", "other");
    AUTO_CONFIG memories_config *config = load("fake_directory: ./app");
    ck_assert_int_eq(memories_config_set(config, "fake_directory=./app", NULL), 0);
    update_with(config);
    expect_recorded("main.py", "other");
}
END_TEST

START_TEST(what_is_on_record_needs_no_directory)
{
    deploy("{fake_directory: app, fake_files: [app/main.py]}");
    ck_assert_int_eq(directory_remove("project", NULL), 0);
    AUTO_CONFIG memories_config *changes = memories_config_recorded(NULL);
    ck_assert_int_eq(memories_config_set(changes, "fake_nodes=2", NULL), 0);
    update_with(changes);
    AUTO_CONFIG memories_config *exported = memories_export(context, "one", NULL);
    update_with(exported);
    expect_recorded("main.py", "one");
}
END_TEST

START_TEST(a_recovered_deployment_has_its_files)
{
    api_deploy("{fake_directory: project/app}");
    AUTO_FREE char *bundles = bundle_directory(api_state_dir);
    api_lose_store();
    ck_assert_int_eq(directory_remove(bundles, NULL), 0);
    AUTO_CONFIG memories_config *config = load("fake_directory: app");
    memories_error *error = NULL;
    memories_deployment *recovered = memories_recover(context, api_id(), config, &error);
    api_expect(recovered, error, "running");
    expect_recorded("main.py", "one");
}
END_TEST

START_TEST(errors_have_the_place_of_the_key)
{
    expect_refusal("fake_directory: none", "project/memories.yaml:5: config.fake_directory", "/project/none");
    expect_refusal("fake_files:\n  - app/main.py\n  - app", "project/memories.yaml:7: config.fake_files[1]",
                   "/project/app is a directory, not a file");
    expect_refusal("fake_directory: ''", "project/memories.yaml:5: config.fake_directory", "is not a path");
    expect_refusal("fake_directory: bundle:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef",
                   "project/memories.yaml:5: config.fake_directory", "the bundle 0123456789ab is not in ");
    /* A mistake in the file is told before anything is read. */
    expect_refusal("{fake_directory: none, fake_nodes: 0}", "project/memories.yaml:5: config.fake_nodes", "");
}
END_TEST

START_TEST(looking_keeps_nothing)
{
    AUTO_CONFIG memories_config *config = load("fake_directory: app");
    ck_assert_int_eq(memories_validate(context, config, NULL, NULL), 0);
    AUTO_FREE char *plan = memories_plan(context, config, NULL);
    ck_assert_ptr_nonnull(plan);
    ck_assert_uint_eq(count_kept("objects") + count_kept("manifests") + count_kept("incoming"), 0);
}
END_TEST

static void expect_kept(size_t manifests, size_t objects)
{
    ck_assert_uint_eq(count_kept("manifests"), manifests);
    ck_assert_uint_eq(count_kept("objects"), objects);
    ck_assert_uint_eq(count_kept("incoming"), 0);
}

static void update_to(const char *content)
{
    put("project/app/main.py", content);
    AUTO_CONFIG memories_config *config = load("fake_directory: app");
    update_with(config);
}

static void delete_one(void)
{
    memories_error *error = NULL;
    memories_deployment *deleted = memories_delete(context, "one", 0, &error);
    api_expect(deleted, error, "deleted");
}

START_TEST(a_bundle_stays_while_there_is_a_way_back_to_it)
{
    deploy("fake_directory: app");
    update_to("two");
    expect_kept(2, 3);
    ck_assert_int_eq(directory_remove("project", NULL), 0);
    memories_error *error = NULL;
    memories_deployment *back = memories_roll_back(context, "one", 0, &error);
    api_expect(back, error, "running");
    expect_recorded("main.py", "one");
    delete_one();
    expect_kept(0, 0);
}
END_TEST

START_TEST(a_bundle_goes_with_the_last_release_that_has_it)
{
    deploy("fake_directory: app");
    for (int i = 2; i <= 11; i++) {
        AUTO_FREE char *content = text_format("version %d", i);
        update_to(content);
    }
    expect_kept(11, 12);
    memories_error *error = NULL;
    memories_deployment *back = memories_roll_back_to(context, "one", 2, 0, &error);
    api_expect(back, error, "running");
    expect_recorded("main.py", "version 2");
    expect_kept(10, 11);
}
END_TEST

START_TEST(a_refused_change_leaves_nothing)
{
    deploy("{fake_directory: app, fake_data: true}");
    put("project/app/main.py", "two");
    AUTO_CONFIG memories_config *config = load("{fake_directory: app, fake_data: true, fake_machine: larger}");
    ck_assert_ptr_null(memories_update(context, "one", config, 0, NULL));
    expect_kept(1, 2);
    ck_assert_ptr_null(memories_deploy(context, config, 0, NULL)); /* the name is in use */
    expect_kept(1, 2);
    expect_recorded("main.py", "one");
}
END_TEST

START_TEST(nothing_is_swept_while_another_call_may_record_it)
{
    deploy("fake_directory: app");
    struct intake *other = intake_open(api_state_dir, NULL);
    delete_one();
    ck_assert_uint_eq(count_kept("objects"), 2);
    intake_close(other);
    AUTO_FREE char *left = text_format("%s/bundles/incoming/killed", api_state_dir);
    ck_assert_int_eq(directory_make(left, 0700, NULL), 0);
    deploy("fake_nodes: 1");
    expect_kept(0, 0);
}
END_TEST

static json_object *plan_of(const memories_config *config)
{
    AUTO_FREE char *text = memories_plan_update(context, "one", config, NULL);
    ck_assert_ptr_nonnull(text);
    return json_parse(text, "the plan", NULL);
}

static json_object *first_change(json_object *plan)
{
    ck_assert(json_get_bool(plan, "has_effect", false));
    return json_object_array_get_idx(json_get_array(plan, "config_changes"), 0);
}

static void note_text(const struct memories_event *event, void *said)
{
    buffer_printf(said, "%s\n", event->text ? event->text : "");
}

START_TEST(a_new_version_is_told_by_its_files)
{
    put("project/app/old.py", "old");
    put("project/app/run", "run");
    deploy("fake_directory: app");
    put("project/app/same.py", "same");
    AUTO_CONFIG memories_config *config = load("fake_directory: app");
    AUTO_JSON json_object *none = plan_of(config);
    ck_assert(!json_get_bool(none, "has_effect", true) && !json_count(json_get(none, "config_changes")));

    put("project/app/main.py", "two");
    ck_assert(!unlink("project/app/old.py") && !chmod("project/app/run", 0755) && !mkdir("project/app/empty", 0700) &&
              !mkdir("project/app/lib", 0700) && !symlink("lib", "project/app/lib.link"));
    put("project/app/lib/new.py", "new");
    AUTO_JSON json_object *plan = plan_of(config);
    AUTO_FREE char *files = json_text(json_get(first_change(plan), "files"));
    ck_assert_str_eq(json_get_string(first_change(plan), "input"), "fake_directory");
    ck_assert_str_eq(files, "{\"added\":3,\"changed\":2,\"removed\":1,\"first\":["
                            "{\"change\":\"added\",\"path\":\"empty/\"},{\"change\":\"added\",\"path\":\"lib.link\"},"
                            "{\"change\":\"added\",\"path\":\"lib/new.py\"},"
                            "{\"change\":\"changed\",\"path\":\"main.py\"},"
                            "{\"change\":\"removed\",\"path\":\"old.py\"},{\"change\":\"changed\",\"path\":\"run\"}]}");
    expect_kept(1, 4);

    for (int i = 0; i < 50; i++) {
        AUTO_FREE char *path = text_format("project/app/z%d", i);
        put(path, "");
    }
    AUTO_JSON json_object *large = plan_of(config);
    ck_assert_uint_eq(json_count(json_get(json_get(first_change(large), "files"), "first")), 30);
    struct buffer said = { 0 };
    memories_context_free(context);
    context = api_context(note_text, &said);
    update_with(config);
    AUTO_FREE char *events = buffer_take(&said);
    ck_assert_ptr_nonnull(strstr(events, "; files: 53 added, 2 changed, 1 removed\n"));
    ck_assert_ptr_nonnull(strstr(events, "fake_directory: removed old.py\n"));
}
END_TEST

START_TEST(a_path_that_an_earlier_version_has_recorded_is_kept_by_the_next_update)
{
    deploy("fake_nodes: 1");
    AUTO_JSON json_object *record = api_record();
    AUTO_JSON json_object *changes = json_parse("{\"config\": {\"fake_directory\": \"project/app\"}}", "", NULL);
    const char *id = json_get_string(record, "id");
    struct store *store = store_open(api_state_dir, NULL, NULL);
    struct lease *lease;
    ck_assert(!store_lease_take(store, id, 60000, &lease, NULL) &&
              !store_deployment_settle(store, lease, changes, NULL));
    store_close(store);
    AUTO_CONFIG memories_config *config = memories_config_recorded(NULL);
    AUTO_JSON json_object *plan = plan_of(config);
    ck_assert_ptr_nonnull(strstr(json_get_string(first_change(plan), "text"),
                                 "; from now on, memories stores a copy instead of reading the path at each update"));
    update_with(config);
    expect_recorded("main.py", "one");
}
END_TEST

static char *recorded_file(size_t index)
{
    AUTO_JSON json_object *record = api_record();
    json_object *files = json_get_array(json_get(record, "config"), "fake_files");
    return strdup(json_object_get_string(json_object_array_get_idx(files, index)));
}

START_TEST(only_an_absolute_path_of_a_file_is_read_again_without_a_configuration)
{
    AUTO_FREE char *body = text_format("fake_files: [%s/work/project/app/main.py, app/same.py]", api_state_dir);
    AUTO_CONFIG memories_config *config = memories_config_recorded(NULL);
    put("project/app/main.py", "alike");
    put("project/app/same.py", "alike");
    deploy(body);
    AUTO_FREE char *absolute = recorded_file(0), *relative = recorded_file(1);
    ck_assert_str_eq(absolute, relative);
    put("project/app/main.py", "built again");
    put("project/app/same.py", "this one too");
    update_with(config);
    AUTO_FREE char *second = recorded_file(0), *same = recorded_file(1);
    ck_assert_str_ne(second, absolute);
    ck_assert_str_eq(same, relative);

    /* A file that was taken back stays so until it changes again. */
    memories_error *error = NULL;
    memories_deployment *deployment = memories_roll_back(context, "one", 0, &error);
    api_expect(deployment, error, "running");
    update_with(config);
    AUTO_FREE char *back = recorded_file(0);
    ck_assert_str_eq(back, absolute);
    put("project/app/main.py", "and a third time");
    update_with(config);
    AUTO_FREE char *third = recorded_file(0);
    ck_assert(strcmp(third, absolute) && strcmp(third, second));

    ck_assert_int_eq(remove("project/app/main.py"), 0);
    update_with(config);
    AUTO_FREE char *kept = recorded_file(0);
    ck_assert_str_eq(kept, third);
}
END_TEST

START_TEST(links_that_need_this_machine_are_named)
{
    AUTO_FREE char *own = realpath("project/app/main.py", NULL);
    ck_assert(!mkdir("project/app/lib", 0700) && !symlink("./../main.py", "project/app/lib/inside") &&
              !symlink("/usr/bin/python3", "project/app/lib/python") && !symlink(own, "project/app/own") &&
              !symlink("x/../../..", "project/app/lib/outside"));
    struct buffer said = { 0 };
    memories_context_free(context);
    context = api_context(note_text, &said);
    AUTO_CONFIG memories_config *config = load("fake_directory: app");
    ck_assert_int_eq(memories_validate(context, config, NULL, NULL), 0);
    AUTO_FREE char *events = buffer_take(&said);
    ck_assert_ptr_nonnull(strstr(events, "symbolic links are shipped unchanged, and 2 of the links in "));
    ck_assert_ptr_nonnull(strstr(events, "such as lib/outside -> x/../../..\n"));
}
END_TEST

int main(void)
{
    api_begin();
    Suite *suite = suite_create("bundles");
    TCase *test_case = tcase_create("bundles");
    tcase_add_checked_fixture(test_case, set_up, api_tear_down);
    tcase_set_timeout(test_case, 60);
    tcase_add_test(test_case, a_path_begins_at_the_file_and_with_set_in_the_working_directory);
    tcase_add_test(test_case, what_is_on_record_needs_no_directory);
    tcase_add_test(test_case, a_recovered_deployment_has_its_files);
    tcase_add_test(test_case, errors_have_the_place_of_the_key);
    tcase_add_test(test_case, looking_keeps_nothing);
    tcase_add_test(test_case, a_bundle_stays_while_there_is_a_way_back_to_it);
    tcase_add_test(test_case, a_bundle_goes_with_the_last_release_that_has_it);
    tcase_add_test(test_case, a_refused_change_leaves_nothing);
    tcase_add_test(test_case, nothing_is_swept_while_another_call_may_record_it);
    tcase_add_test(test_case, a_new_version_is_told_by_its_files);
    tcase_add_test(test_case, a_path_that_an_earlier_version_has_recorded_is_kept_by_the_next_update);
    tcase_add_test(test_case, only_an_absolute_path_of_a_file_is_read_again_without_a_configuration);
    tcase_add_test(test_case, links_that_need_this_machine_are_named);
    suite_add_tcase(suite, test_case);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
