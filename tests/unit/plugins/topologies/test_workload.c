/* test_workload.c - what a swarm plans for each key of a workload, and what it refuses */
#include <check.h>
#include <json-c/json_pointer.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/text.h"
#include "core/base/json.h"
#include "operations/config/config.h"
#include "tests/unit/plugins/topologies/topology.h"
#include "tests/unit/support/fake_host.h"

#define DOCKERFILE "directory: 'bundle:1', build: dockerfile"
#define RECIPE "directory: 'bundle:1', build: node"
/* In a workload's text, other keys of the configuration follow this. */
#define BESIDE "\n"
#define WEB "/services/0"
#define SHIPMENT "/nodes/0/bootstrap/shipment"

extern const char schema_config[];

static json_object *parse_yaml(const char *text)
{
    memories_error *error = NULL;
    json_object *document = config_parse_text(text, strlen(text), "test", &error);
    ck_assert_msg(document, "%s: %s", text, error ? memories_error_message(error) : "");
    return document;
}

static char *request_for(const char *workload)
{
    int length = (int)strcspn(workload, BESIDE);
    AUTO_FREE char *text = text_format("{version: 1, deployment: test, config: {"
                                       "swarm: {manager_nodes: 1, worker_nodes: 2}, workload: {%.*s}, %s}}",
                                       length, workload, workload + length);
    AUTO_JSON json_object *request = parse_yaml(text);
    return json_text(request);
}

static struct memories_call *plan(const char *topology, const char *workload)
{
    AUTO_FREE char *request = request_for(workload);
    struct memories_call *call = fake_call_new();
    open_topology(topology)->plan(call, request);
    return call;
}

/* New reference; NULL if the spec has nothing there. */
static json_object *planned(const char *workload, const char *pointer)
{
    struct memories_call *call = plan("swarmed", workload);
    ck_assert_msg(!fake_call_error(call), "%s: %s", workload, fake_call_error(call)->message);

    json_object *found = NULL;
    json_pointer_get(fake_call_result(call), pointer, &found);
    json_object *copy = json_copy(found);
    fake_call_free(call);
    return copy;
}

/* ---- What works ---- */

static const struct {
    const char *workload, *pointer, *expected;
} plans[] = {
    /* Images and commands */
    { DOCKERFILE, WEB "/built_on", "manager-1" },
    { DOCKERFILE, WEB "/arguments", "null" },
    { DOCKERFILE ", services: {web: \"serve --name 'a b' -x=\\\"\\\"\"}", WEB "/arguments",
      "[serve, --name, a b, -x=]" },
    { DOCKERFILE ", services: {web: serve $PORT}", WEB "/arguments", "[sh, -c, exec serve $PORT]" },
    { DOCKERFILE ", services: {web: A=1 serve}", WEB "/arguments", "[sh, -c, A=1 exec serve]" },
    { DOCKERFILE ", services: {web: \"serve 'open\"}", WEB "/arguments", "[sh, -c, \"exec serve 'open\"]" },
    { DOCKERFILE ", entrypoint: [/init, '%%']", WEB "/command", "[/init, '%']" },
    { DOCKERFILE ", entrypoint: [], command: [/web]", WEB "/command", "['']" },
    { DOCKERFILE ", image_user: '7:7'", WEB "/user", "'7:7'" },
    { DOCKERFILE ", working_dir: /srv", WEB "/working_dir", "/srv" },
    { DOCKERFILE, "/nodes/1/bootstrap/packages/1", "null" },
    { "image: nginx", WEB "/image", "nginx" },
    { "image: nginx", SHIPMENT "/engine/image", "null" },
    { "image_archive: 'bundle:2'", WEB "/image_archive", "'bundle:2'" },
    { RECIPE ", services: {web: npm start}", WEB "/host_usr", "true" },
    { RECIPE ", services: {web: npm start, db: {image: redis}}", "/services/1/host_usr", "null" },
    { RECIPE ", command: a, packages: [{name: libpq5}]", "/nodes/2/bootstrap/packages/1/name", "libpq5" },
    { "directory: 'bundle:1', static: dist", WEB "/env/WORK", "/tmp/.nginx" },
    /* Specifiers */
    { RECIPE ", command: ['%p/a', '%a', '%c/b', '%c/uses/db.crt', '%l', '9%%']", WEB "/arguments",
      "[/app/a, 0.0.0.0, /memories/config/b, /run/uses/db.crt, /tmp, 9%]" },
    { DOCKERFILE ", environment: {A: 'x%%y %{secret:a}', B: b}, services: {web: {environment: {B: c}}}", WEB "/env",
      "{A: 'x%y %{secret:a}', B: c, PORT: '8080'}" },
    { DOCKERFILE ", environment: {A: '%n-%%n-%n'}", WEB "/node_env", "{A: ['', '-%n-', '']}" },
    /* Ports and checks */
    { DOCKERFILE ", port: 3000", WEB "/balanced_ports", "[{published: 8080, target: 3000, protocol: tcp}]" },
    { DOCKERFILE ", ports: [80]" BESIDE "network: {domain: shop.example.org}", WEB "/env/PORT", "'80'" },
    { DOCKERFILE ", ports: [9000, 9001]", WEB "/ports", "[{published: 9001, target: 9001, protocol: tcp}]" },
    { DOCKERFILE ", services: {web: {publish: ['2222:22']}}", WEB "/ports/0/target", "22" },
    { DOCKERFILE, "/load_balancer/ports/0/scheme", "http" },
    { DOCKERFILE ", health: {path: /up, host: a.example, start_period_s: 70}", WEB "/http",
      "{port: 8080, check: /up, check_host: a.example, start_period_s: 70}" },
    { RECIPE ", command: work", "/load_balancer", "null" },
    /* Replicas and stops */
    { DOCKERFILE, WEB "/replicas", "3" },
    { DOCKERFILE ", replicas: 7", WEB "/replicas", "7" },
    { DOCKERFILE ", replicas: 7, services: {web: a, mail: b}", "/services/1/replicas", "1" },
    { DOCKERFILE ", services: {web: a, mail: {command: b, replicas: 0}}", "/services/1/replicas", "0" },
    { DOCKERFILE ", restart: always, stop_signal: SIGINT", WEB "/stop_signal", "SIGINT" },
    { DOCKERFILE ", stop_timeout_ms: 5, services: {web: {stop_timeout_ms: 9}}", WEB "/stop_timeout_ms", "9" },
    /* Files that last */
    { DOCKERFILE ", keep: []", WEB "/placement", "null" },
    { DOCKERFILE ", keep: [uploads]", WEB "/volumes", "[{name: memories-workload, path: /memories/data}]" },
    { DOCKERFILE ", keep: [uploads]", WEB "/replicas", "1" },
    { DOCKERFILE ", services: {web: a, mail: [b, '%d']}", WEB "/placement", "null" },
    { DOCKERFILE ", services: {web: a, mail: [b, '%d']}", "/services/1/placement", "{node: manager-1}" },
    { DOCKERFILE ", jobs: {j: {at: '0 3 * * *', command: [a, '%d']}}", WEB "/placement", "{node: manager-1}" },
    { DOCKERFILE ", keep: [a], working_dir: /srv", SHIPMENT "/engine/working_dir", "/srv" },
    { DOCKERFILE ", keep: [/a], services: {web: a, mail: {working_dir: /b}}", SHIPMENT "/engine/working_dir", "null" },
    { DOCKERFILE ", keep: [a], image_user: shop, services: {web: {image_user: root}, mail: b}", SHIPMENT "/engine/user",
      "shop" },
    { "image_archive: 'bundle:1', port: 80, command: [b, '%d']", "/warnings/0",
      "'with `image_archive`, the data directory %d belongs to root; if the image of service workload runs as "
      "another user, mount a volume at a directory that this user owns'" },
    { "image: a, image_user: shop, command: [b, '%d']", SHIPMENT "/engine/user", "shop" },
    { "image: a, disposable: [/a], volumes: ['db:/b:ro', '%c/d:/c'], files: [{path: '%c/d/a', content: b}]",
      SHIPMENT "/engine/services/0",
      "{name: web, image: a, image_port: {usual: 0, published: 8080}, covered: [/a, /b, /c]}" },
    { "disposable: [/a], image: a, services: {web: b, db: {image: c}}", SHIPMENT "/engine/services/1/covered", "[]" },
    { DOCKERFILE ", environment: {A: '%d'}, services: {web: a, db: {image: b}}", "/services/1/volumes", "null" },
    { "image: a, volumes: ['db:/var/db:ro']", WEB "/volumes", "[{name: db, path: /var/db, read_only: true}]" },
    /* Files */
    { DOCKERFILE ", files: [{path: '%c/a', content: '%%'}]", WEB "/files",
      "[{path: /memories/config/a, mode: '0644', content: '%'}]" },
    { "services: {web: {image: a}}, files: [{path: '%c/a', content: b}]", WEB "/files", "null" },
    { "services: {web: {image: a, volumes: ['%c/d:/etc/d']}}, files: [{path: '%c/d/a', content: b}]",
      WEB "/files/0/path", "/etc/d/a" },
    { DOCKERFILE ", files: [{path: /a, content: '%% %{secret:b}'}]", SHIPMENT "/engine/services/0/secrets/0/content",
      "'%% %{secret:b}'" },
    /* The release command and jobs */
    { DOCKERFILE ", release: migrate now", "/release/command", "[migrate, now]" },
    { DOCKERFILE ", release: a, release_timeout_s: 5", "/release/timeout_s", "5" },
    { DOCKERFILE ", jobs: {j: {at: '0 3 * * *', command: 'date +%%s'}}", SHIPMENT "/jobs/0/command", "[date, '+%%s']" },
    { DOCKERFILE ", jobs: {j: {at: '0 3 * * *', command: a}}, jobs_paused: true", SHIPMENT "/jobs/0/paused", "true" },
    /* Beside other services */
    { DOCKERFILE BESIDE "services: [{name: up, image: a, replicas: 2, volumes: [{name: up, path: /up}]}]",
      "/warnings/2",
      "'each node has different files in the volumes of service up: a task does not see the files that tasks on "
      "other nodes write'" },
    { DOCKERFILE BESIDE "services: [{name: db, image: redis}]", "/services/1/name", "web" },
    { DOCKERFILE BESIDE "server: {}", "/services/1/name", "memories-api" },
};

START_TEST(each_key_has_its_effect)
{
    AUTO_FREE char *text = text_format("{value: %s}", plans[_i].expected);
    AUTO_JSON json_object *expected = parse_yaml(text);
    AUTO_JSON json_object *found = planned(plans[_i].workload, plans[_i].pointer);
    ck_assert_msg(json_object_equal(found, json_get(expected, "value")), "%s: %s is %s", plans[_i].workload,
                  plans[_i].pointer, json_object_to_json_string(found));
}
END_TEST

static const struct {
    const char *workload;
    bool has_new_image, runs_release;
} changes[] = {
    { "directory: 'bundle:2', build: dockerfile, release: a", true, true },
    { "directory: 'bundle:1', build: {dockerfile: Dockerfile, target: b}, release: a", true, true },
    { DOCKERFILE ", release: a" BESIDE "rebuilt_at: today", true, true },
    { DOCKERFILE ", release: a, command: [b, '%d']", true, true },
    { DOCKERFILE ", release: b", false, true },
    { DOCKERFILE ", release: a, replicas: 9, environment: {A: 'secret:a'}", false, false },
    { "directory: 'bundle:1', build: {dockerfile: Dockerfile, secrets: {A: 'secret:a'}}, release: a", false, false },
};

START_TEST(the_image_depends_on_who_writes_its_kept_files)
{
    AUTO_JSON json_object *usual = planned(DOCKERFILE ", keep: [a]", WEB "/image");
    AUTO_JSON json_object *with_user = planned(DOCKERFILE ", keep: [a], image_user: shop", WEB "/image");
    AUTO_JSON json_object *with_directory = planned(DOCKERFILE ", keep: [a], working_dir: /srv", WEB "/image");
    ck_assert(!json_equal(usual, with_user));
    ck_assert(!json_equal(usual, with_directory));
}
END_TEST

static bool differs(size_t change, const char *pointer)
{
    AUTO_JSON json_object *before = planned(DOCKERFILE ", release: a", pointer);
    AUTO_JSON json_object *after = planned(changes[change].workload, pointer);
    ck_assert(before && after);
    return !json_equal(before, after);
}

START_TEST(only_new_inputs_make_a_new_version)
{
    ck_assert_int_eq(differs(_i, WEB "/image"), changes[_i].has_new_image);
    ck_assert_int_eq(differs(_i, "/release/key"), changes[_i].runs_release);
}
END_TEST

/* Each of them can make the release command due without a new image. */
static const char *const new_versions[] = {
    "image: a, release: c",
    "image: a, release: b, environment: {DATABASE_URL: c}",
    "image: a, release: b" BESIDE "rebuilt_at: today",
};

START_TEST(jobs_wait_for_a_version_with_the_same_image)
{
    AUTO_JSON json_object *before = planned("image: a, release: b", SHIPMENT "/engine/version");
    AUTO_JSON json_object *scaled = planned("image: a, release: b, replicas: 9", SHIPMENT "/engine/version");
    AUTO_JSON json_object *after = planned(new_versions[_i], SHIPMENT "/engine/version");
    ck_assert(json_equal(before, scaled));
    ck_assert(!json_equal(before, after));
}
END_TEST

START_TEST(another_source_of_a_file_runs_the_release_command)
{
    AUTO_JSON json_object *before =
        planned("image: a, release: b, files: [{path: /c, source: 'bundle:1'}]", "/release");
    AUTO_JSON json_object *after = planned("image: a, release: b, files: [{path: /c, source: 'bundle:2'}]", "/release");
    ck_assert_str_ne(json_get_string(before, "key"), json_get_string(after, "key"));
}
END_TEST

/* ---- What is refused ---- */

static const struct {
    const char *workload, *key, *part;
} refusals[] = {
    { DOCKERFILE ", database: postgresql", "workload.database", "memories update shop FILE" },
    { DOCKERFILE ", database_url: tcp", "workload.database_url", "only by TCP" },
    { DOCKERFILE ", cache: redis", "workload.cache", "REDIS_URL" },
    { DOCKERFILE ", commands: [[a]]", "workload.commands", "build.command" },
    { DOCKERFILE ", backup: {before: [a]}", "workload.backup", "write a dump" },
    { DOCKERFILE ", user: root", "workload.user", "image_user" },
    { DOCKERFILE ", packages: [{name: a}]", "workload.packages", "in the image" },
    { DOCKERFILE ", services: {web: {restart: never}}", "workload.services.web.restart", "`release` or `jobs`" },
    { DOCKERFILE ", services: {web: {start_delay_ms: 5}}", "workload.services.web.start_delay_ms", "immediately" },
    { DOCKERFILE ", services: {web: {depends_on: [b]}, b: a}", "workload.services.web.depends_on", "retry" },
    { DOCKERFILE ", services: {web: {publish: ['127.0.0.1:1:1']}}", "workload.services.web.publish", "127.0.0.1" },
    { DOCKERFILE ", services: {Mail_1: a}", "workload.services", "DNS label" },
    { DOCKERFILE ", services: {memories-release: a}", "workload.services", "built-in services" },
    { DOCKERFILE BESIDE "services: [{name: web, image: a}]", "workload.services", "already has a service \"web\"" },
    { DOCKERFILE BESIDE "update: {overlap: false}", "update.overlap", "two versions" },
    { DOCKERFILE ", ports: [2377]", "workload.services.web", "the Docker engines" },
    { DOCKERFILE ", ports: [8437]", "workload", "port 8437" },
    { DOCKERFILE ", ports: [80], health: {port: 81}", "workload.health.port", "which is 80" },
    { DOCKERFILE ", command: ['%p/a']", "workload.command", "inside the image" },
    { DOCKERFILE ", command: [a, '%n']", "workload.command", "MEMORIES_NODE_NAME" },
    { DOCKERFILE ", environment: {A: '%r'}", "workload.services.web.environment.A", "domain" },
    { DOCKERFILE ", environment: {A: '%%{secret:a}'}", "workload.services.web.environment.A", "whole value" },
    { DOCKERFILE ", entrypoint: []", "workload.services.web.command", "nothing to run" },
    { DOCKERFILE ", files: [{path: '%d/a', content: b}]", "workload.files", "below %c" },
    { "image: a, volumes: ['%c/a:/a']", "workload.services.web.volumes", "workload.files" },
    { "image: a, volumes: ['memories-db:/a']", "workload.services.web.volumes", "another name" },
    { DOCKERFILE ", keep: [a], services: {web: a, mail: {working_dir: /b}}", "workload.services.mail.working_dir",
      "absolute paths" },
    { DOCKERFILE ", keep: [a], services: {web: a, mail: {image_user: b}}", "workload.services.mail.image_user",
      "one owner" },
    { "image_archive: 'bundle:1', image_user: shop, command: [b, '%d']", "workload.image_user", "volumes:" },
    { DOCKERFILE ", services: {web: a, db: {image: b, environment: {A: '%d/b'}}}", "workload.services.db.image",
      "volumes:" },
    { DOCKERFILE ", services: {web: a, db: {image: b, command: [c, '%d']}}", "workload.services.db.image", "volumes:" },
    { "services: {db: {image: a}}, release: [b, '%d']", "workload.services.db.image", "volumes:" },
    { "services: {db: {image: a}}, environment: {A: '%d'}", "workload.services.db.image", "volumes:" },
    { "image: a, keep: [uploads]", "workload.keep", "volumes:" },
    { "image: a, directory: 'bundle:1'", "workload.directory", "a prebuilt image" },
    { "command: [sleep, '9']", "workload.command", "set `workload.directory`" },
};

static void check_refusal(struct memories_call *call, const char *key, const char *part)
{
    const struct memories_error_detail *error = fake_call_error(call);
    ck_assert_msg(error, "%s is not refused", key);
    AUTO_FREE char *where = text_format("config.%s", key), *said = text_format("%s %s", error->message, error->hint);
    ck_assert_int_eq(error->code, MEMORIES_INVALID);
    ck_assert_str_eq(error->where, where);
    ck_assert_msg(strstr(said, part), "%s: %s", key, said);
    fake_call_free(call);
}

START_TEST(what_a_swarm_lacks_is_refused_with_advice)
{
    check_refusal(plan("swarmed", refusals[_i].workload), refusals[_i].key, refusals[_i].part);
}
END_TEST

START_TEST(a_standalone_refuses_replicas)
{
    check_refusal(plan("standalone", "command: a, replicas: 2"), "workload.replicas", "topology: swarmed");
    check_refusal(plan("standalone", "services: {web: {command: a, replicas: 2}}"), "workload.services.web.replicas",
                  "topology: swarmed");
}
END_TEST

/* ---- All keys ---- */

static bool is_tested(const char *key)
{
    AUTO_FREE char *typed = text_format("%s: ", key);
    for (size_t i = 0; i < ARRAY_COUNT(plans); i++)
        if (strstr(plans[i].workload, typed))
            return true;
    for (size_t i = 0; i < ARRAY_COUNT(refusals); i++)
        if (strstr(refusals[i].workload, typed))
            return true;
    return false;
}

/* A key that is added for a standalone must not be ignored by a swarm. No topology sees `secrets`, which the core turns
 * into `environment`. */
START_TEST(the_tables_have_each_key_of_the_schema)
{
    static const char *const definitions[] = { "memories_workload", "memories_workload_service" };
    AUTO_JSON json_object *schema = json_tokener_parse(schema_config);
    json_object *keys = json_get(json_get(json_get(schema, "$defs"), definitions[_i]), "properties");
    ck_assert_ptr_nonnull(keys);
    json_each_member(keys, key, value)
        ck_assert_msg(is_tested(key) || !strcmp(key, "secrets"), "neither table has the key %s", key);
}
END_TEST

START_TEST(a_lack_of_memory_is_reported)
{
    AUTO_FREE char *request =
        request_for(DOCKERFILE ", release: migrate, keep: [a], environment: {A: '%n', B: '%%'}, health: {path: /up},"
                               "files: [{path: '%c/a', content: 'secret:a'}], volumes: ['db:/db'],"
                               "jobs: {j: {at: '0 3 * * *', command: a}}");
    check_out_of_memory(open_topology("swarmed")->plan, request);
}
END_TEST

int main(void)
{
    TCase *test_case = tcase_create("workload");
    tcase_set_timeout(test_case, 60);
    tcase_add_loop_test(test_case, each_key_has_its_effect, 0, (int)ARRAY_COUNT(plans));
    tcase_add_loop_test(test_case, only_new_inputs_make_a_new_version, 0, (int)ARRAY_COUNT(changes));
    tcase_add_loop_test(test_case, what_a_swarm_lacks_is_refused_with_advice, 0, (int)ARRAY_COUNT(refusals));
    tcase_add_test(test_case, the_image_depends_on_who_writes_its_kept_files);
    tcase_add_loop_test(test_case, jobs_wait_for_a_version_with_the_same_image, 0, ARRAY_COUNT(new_versions));
    tcase_add_test(test_case, another_source_of_a_file_runs_the_release_command);
    tcase_add_test(test_case, a_standalone_refuses_replicas);
    tcase_add_loop_test(test_case, the_tables_have_each_key_of_the_schema, 0, 2);
    tcase_add_test(test_case, a_lack_of_memory_is_reported);

    Suite *suite = suite_create("topology_workload");
    suite_add_tcase(suite, test_case);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
