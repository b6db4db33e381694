/* test_files.c - what the services of swarmed get beside their image: files, secrets, logins and variables */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "tests/unit/plugins/topologies/swarmed/swarmed_fixture.h"

/* The service "web" with these keys, and another one with a file of its own. */
#define WEB(keys)                                                              \
    "'services':[{'name':'web','image':'registry.example.org/web:1'" keys "}," \
    "{'name':'other','image':'other:1','files':[{'path':'/a','content':'one'}]}]"
#define FILE_A(content) ",'files':[{'path':'/a','content':'" content "'}]"
#define LOGIN(server, password) "'registries':[{'server':'" server "','username':'me','password':'" password "'}],"

/* What an update to this configuration changes. */
static const char *changes_of(const char *config)
{
    swarmed_reason = "update";
    swarmed_plan(1, 1, config);
    swarmed_until_done(swarmed->converge, 30);
    return fake_swarm_log();
}

static json_object *container_of(const char *service)
{
    return json_get(json_get(json_get(fake_service(service), "Spec"), "TaskTemplate"), "ContainerSpec");
}

static const char *text_of(json_object *value)
{
    return json_object_to_json_string_ext(value, JSON_C_TO_STRING_PLAIN | JSON_C_TO_STRING_NOSLASHESCAPE);
}

/* ---- Files. The log has their content in base64. ---- */

START_TEST(a_file_is_there_before_its_service_and_goes_after_it)
{
    swarmed_open_formed(1, 1, WEB(""));
    ck_assert_str_eq(changes_of(WEB(FILE_A("two"))), "create config dHdv\nupdate web\n");
    ck_assert_str_eq(changes_of(WEB(FILE_A("two"))), "");
    ck_assert_str_eq(changes_of(WEB(FILE_A("six"))), "create config c2l4\nupdate web\ndelete config dHdv\n");
    ck_assert_str_eq(changes_of(WEB(FILE_A("two"))), "create config dHdv\nupdate web\ndelete config c2l4\n");
    ck_assert_str_eq(changes_of(WEB("")), "update web\ndelete config dHdv\n");
    ck_assert_str_eq(changes_of("'services':[]"), "remove web, remove other\ndelete config b25l\n");
}
END_TEST

START_TEST(another_mode_or_owner_needs_no_other_object)
{
    swarmed_open_formed(1, 1, WEB(",'secrets':[{'name':'key','content':'two'}]"));
    ck_assert_str_eq(changes_of(WEB(",'secrets':[{'name':'key','content':'two','mode':'0400','uid':7}]")),
                     "update web\n");
    json_object *reference = json_at(json_get(container_of("web"), "Secrets"), 0);
    ck_assert_str_eq(text_of(json_get(reference, "File")),
                     "{\"Name\":\"/run/secrets/key\",\"UID\":\"7\",\"GID\":\"0\",\"Mode\":256}");
    ck_assert_str_eq(json_get_string(reference, "SecretID"), json_get_string(json_at(fake_swarm.secrets, 0), "ID"));
    ck_assert_ptr_null(strstr(text_of(fake_service("web")), "dHdv"));
    ck_assert_str_eq(changes_of(WEB("")), "update web\ndelete secret dHdv\n");
}
END_TEST

START_TEST(a_file_whose_content_is_a_secret_is_one_for_docker)
{
    swarmed_open_formed(1, 1, WEB(""));
    ck_assert_str_eq(changes_of(WEB(FILE_A("secret:ab"))), "create secret c2VjcmV0OmFi\nupdate web\n");
    swarmed_plan(1, 1, WEB(FILE_A("a/%{secret:ab}")));
    ck_assert_uint_eq(json_count(json_get(json_at(json_get(swarmed_spec(), "services"), 0), "secrets")), 1);
}
END_TEST

START_TEST(what_docker_refuses_for_a_while_is_tried_again)
{
    swarmed_open_formed(1, 1, WEB(FILE_A("two")));
    fake_swarm_refuse("create config c2l4", 503, "no leader");
    ck_assert_str_eq(changes_of(WEB(FILE_A("six"))),
                     "create config c2l4\ncreate config c2l4\nupdate web\ndelete config dHdv\n");
    fake_swarm_refuse("delete config c2l4", 503, "no leader");
    ck_assert_str_eq(changes_of(WEB("")), "update web\ndelete config c2l4\ndelete config c2l4\n");
}
END_TEST

START_TEST(a_source_is_read_only_when_the_swarm_lacks_it)
{
    char members[256];
    const char *path = swarmed_archive("source", 'b');
    FILE *file = fopen(path, "we");
    ck_assert(file && fwrite("\0\xFF", 2, 1, file) == 1 && !fclose(file));
    snprintf(members, sizeof members, "{'bundle_files':{'bundle:1':'%s'}}", path);
    swarmed_open_formed(1, 1, WEB(""));
    swarmed_set_request(members);
    ck_assert_str_eq(changes_of(WEB(",'files':[{'path':'/a','source':'bundle:1'}]")),
                     "create config AP8=\nupdate web\n");
    swarmed_set_request("{}");
    ck_assert_str_eq(changes_of(WEB(",'files':[{'path':'/a','source':'bundle:1'}],'user':'7'")), "update web\n");
    swarmed_plan(1, 1, WEB(",'files':[{'path':'/a','source':'bundle:2'}]"));
    ck_assert_str_eq(swarmed_fails(swarmed->converge, MEMORIES_FAILED)->message,
                     "can't read the stored copy of the source file for /a");
    ck_assert_str_eq(fake_swarm_log(), "");
}
END_TEST

/* The core puts the value into the spec after the plan. */
START_TEST(a_secret_that_is_too_large_changes_no_service)
{
    enum { limit = 500 * 1024 };
    AUTO_FREE char *value = calloc(1, limit + 1);
    swarmed_open_formed(1, 1, WEB(""));
    swarmed_plan(1, 1, WEB(FILE_A("secret:ab")));
    json_object *file = json_at(json_get(json_at(json_get(swarmed_spec(), "services"), 0), "secrets"), 0);
    ck_assert(!json_set_string(file, "content", memset(value, 'x', limit)));
    ck_assert_str_eq(swarmed_fails(swarmed->converge, MEMORIES_INVALID)->message,
                     "/a has 512000 bytes, but Docker accepts at most 511999");
    ck_assert_str_eq(fake_swarm_log(), "");
    ck_assert(!json_set_string(file, "content", value + 1));
    swarmed_until_done(swarmed->converge, 30);
    ck_assert_uint_eq(json_count(fake_swarm.secrets), 1);
}
END_TEST

/* ---- Logins ---- */

static const char *login_of(const char *service)
{
    return json_get_string(fake_service(service), "RegistryAuth");
}

START_TEST(a_login_comes_changes_and_goes)
{
    swarmed_open_formed(1, 1, LOGIN("registry.example.org", "one") WEB(""));
    ck_assert_ptr_nonnull(login_of("web"));
    ck_assert_ptr_null(login_of("other"));
    AUTO_FREE char *container = strdup(text_of(container_of("web")));
    ck_assert_str_eq(changes_of(LOGIN("registry.example.org", "one") WEB("")), "");
    ck_assert_str_eq(changes_of(LOGIN("registry.example.org", "?>?>?>~~") WEB("")), "update web\n");
    ck_assert_str_eq(login_of("web"), "eyJ1c2VybmFtZSI6Im1lIiwicGFzc3dvcmQiOiI_Pj8-Pz5-fiIsInNlcnZl"
                                      "cmFkZHJlc3MiOiJyZWdpc3RyeS5leGFtcGxlLm9yZyJ9");
    ck_assert_str_eq(changes_of(WEB("")), "update web\n");
    ck_assert_str_eq(login_of("web"), "e30="); /* {} */
    ck_assert_str_eq(text_of(container_of("web")), container);
}
END_TEST

static const struct {
    const char *server, *image;
    bool applies;
} registries[] = {
    { "docker.io", "web:1.4", true },
    { "docker.io", "shop/web", true },
    { "docker.io", "local/web", true },
    { "docker.io", "index.docker.io/shop/web", true },
    { "docker.io", "localhost/web", false },
    { "docker.io", "ghcr.io/shop/web", false },
    { "docker.io", "memories-server", false },
    { "localhost", "localhost/web", true },
    { "host:5000", "host:5000/web", true },
    { "example.org", "example.org:5000/web", false },
    { "example.org", "example.org.other.org/web", false },
    { "example.org", "other.org/example.org/web", false },
};

START_TEST(a_login_goes_to_its_own_registry_only)
{
    char config[256];
    snprintf(config, sizeof config, LOGIN("%s", "one") "'services':[{'name':'web','image':'%s'}]",
             registries[_i].server, registries[_i].image);
    swarmed_open_formed(1, 1, config);
    ck_assert_int_eq(login_of("web") != NULL, registries[_i].applies);
}
END_TEST

START_TEST(a_wrong_login_is_refused_unless_it_has_only_expired)
{
    swarmed_open_formed(1, 1, WEB(""));
    fake_swarm.password = "one";
    swarmed_plan(1, 1, LOGIN("registry.example.org", "two") WEB(FILE_A("two")));
    ck_assert_str_eq(swarmed_fails(swarmed->converge, MEMORIES_FAILED)->message,
                     "the registry registry.example.org refuses the login of user me");
    ck_assert_str_eq(fake_swarm_log(), "");
    ck_assert_str_eq(changes_of(LOGIN("registry.example.org", "one") WEB("")), "update web\n");
    fake_swarm.password = "two";
    ck_assert_str_eq(changes_of(LOGIN("registry.example.org", "one") WEB(",'replicas':2")), "update web\n");
}
END_TEST

/* ---- Other keys ---- */

START_TEST(environment_is_the_same_as_env)
{
    swarmed_open_formed(1, 1, WEB(",'env':{'A':'b'}"));
    ck_assert_str_eq(changes_of(WEB(",'environment':{'A':'b'}")), "");
}
END_TEST

START_TEST(arguments_leave_the_entry_point_alone)
{
    swarmed_open_formed(1, 1, WEB(",'arguments':['-v'],'working_dir':'/app'"));
    ck_assert_str_eq(text_of(container_of("web")),
                     "{\"Image\":\"registry.example.org/web:1\",\"Args\":[\"-v\"],\"Dir\":\"/app\","
                     "\"Env\":[\"MEMORIES_NODE_NAME={{.Node.Hostname}}\"]}");
}
END_TEST

/* ---- The route to a used deployment ---- */

#define USED(target) \
    "{'environment':{'DB':'memories-route-host:memories-route-port'},'files':[],'route':{'targets':['" target "']}}"
#define USER "'services':[{'name':'web','image':'web:1'}]"

START_TEST(a_route_runs_before_its_users_and_changes_without_them)
{
    swarmed_open_formed(1, 1, USER);
    swarmed_used = USED("10.0.0.2:6543");
    ck_assert_ptr_nonnull(strstr(changes_of(USER), "create memories-route\nupdate web\n"));
    ck_assert(json_has_string(json_get(container_of("web"), "Env"), "DB=memories-route:5432"));
    ck_assert_str_eq(json_get_string(container_of("memories-route"), "Image"), swarmed_image(GATEWAY_DIGIT));
    ck_assert(
        json_says(json_get(json_get(fake_service("memories-route"), "Spec"), "UpdateConfig"), "Order", "start-first"));
    ck_assert_str_eq(changes_of(USER), "");
    swarmed_used = USED("10.0.0.3:6543");
    const char *changes = changes_of(USER);
    ck_assert(strstr(changes, "update memories-route\n") && !strstr(changes, "update web"));
    swarmed_used = "{'environment':{'DB':'10.0.0.2:6543'},'files':[]}";
    ck_assert_ptr_nonnull(strstr(changes_of(USER), "remove memories-route"));
}
END_TEST

START_TEST(a_route_is_on_the_managers_if_there_are_several_and_publishes_nothing)
{
    swarmed_used = USED("10.0.0.2:6543");
    swarmed_open((size_t)_i, 1, USER);
    json_object *route = json_find(json_get(swarmed_spec(), "services"), "name", "memories-route");
    ck_assert_pstr_eq(json_get_string(json_get(route, "placement"), "role"), _i > 1 ? "manager" : NULL);
    ck_assert_ptr_null(json_get(route, "ports"));
    ck_assert_str_eq(json_get_string(json_at(json_get(route, "files"), 0), "content"),
                     "{\"routes\":[{\"targets\":[\"10.0.0.2:6543\"],\"port\":5432}]}");
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("swarmed files");
    TCase *tests = tcase_create("files");
    tcase_add_checked_fixture(tests, swarmed_set_up, swarmed_tear_down);
    tcase_set_timeout(tests, 60);
    tcase_add_test(tests, a_file_is_there_before_its_service_and_goes_after_it);
    tcase_add_test(tests, another_mode_or_owner_needs_no_other_object);
    tcase_add_test(tests, a_file_whose_content_is_a_secret_is_one_for_docker);
    tcase_add_test(tests, what_docker_refuses_for_a_while_is_tried_again);
    tcase_add_test(tests, a_source_is_read_only_when_the_swarm_lacks_it);
    tcase_add_test(tests, a_secret_that_is_too_large_changes_no_service);
    tcase_add_test(tests, a_login_comes_changes_and_goes);
    tcase_add_loop_test(tests, a_login_goes_to_its_own_registry_only, 0, (int)ARRAY_COUNT(registries));
    tcase_add_test(tests, a_wrong_login_is_refused_unless_it_has_only_expired);
    tcase_add_test(tests, environment_is_the_same_as_env);
    tcase_add_test(tests, arguments_leave_the_entry_point_alone);
    tcase_add_test(tests, a_route_runs_before_its_users_and_changes_without_them);
    tcase_add_loop_test(tests, a_route_is_on_the_managers_if_there_are_several_and_publishes_nothing, 1, 4);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
