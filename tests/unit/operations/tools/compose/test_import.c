/* test_import.c - what becomes of the keys of a Compose file, and that whatever is printed is a valid configuration */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/base/buffer.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "operations/config/config.h"

static char directory[] = "/tmp/memories-import.XXXXXX";
static memories_context *context;

static void put(const char *path, const char *text)
{
    ck_assert_int_eq(file_write(path, text, strlen(text), 0644, false, NULL), 0);
}

static void set_up(void)
{
    const char *builddir = getenv("builddir") ? getenv("builddir") : ".";
    AUTO_FREE char *root = realpath(builddir, NULL);
    AUTO_FREE char *plugins =
        text_format("%s/plugins/topologies/swarmed/.libs:%s/plugins/providers/local/.libs", root, root);
    memset(directory + strlen(directory) - 6, 'X', 6);
    ck_assert(mkdtemp(directory) && !chdir(directory) && !mkdir("conf", 0700) && !mkdir("conf/more", 0700));
    struct memories_context_options options = MEMORIES_CONTEXT_OPTIONS_INIT;
    options.state_dir = directory;
    options.plugin_path = plugins;
    context = memories_context_new(&options, NULL);
    ck_assert_ptr_nonnull(context);
    put("conf/a.conf", "a");
    put("conf/more/b.conf", "b");
    put("empty", "");
    ck_assert(!mkdir("code", 0700));
    put("code/Dockerfile", "FROM x");
    put("tls.key", "k");
    put(".env", "T_SET=set\nT_EMPTY=\nT_BOTH=file\nT_PASSWORD=s3cr3t!\n");
    put("a.env",
        "# comment\r\nexport A=1 # one\nB = \"x\\t${A}\\$\"\nC='$A \\' #'\nD=a#b\nE: \"two\nlines\"\nT_SET\nT_UNSET\n");
    put("slash.env", "A='c:\\d\\\\'\nB=\"\\d\"\n");
    put("raw.env", "A=\"$B\" # c\n");
    setenv("T_BOTH", "process", 1);
    unsetenv("COMPOSE_PROFILES");
}

static void tear_down(void)
{
    memories_context_free(context);
    ck_assert(!chdir("/") && !directory_remove(directory, NULL));
}

static json_object *import(const char *text, memories_error **error)
{
    put("compose.yaml", text);
    AUTO_FREE char *answer = memories_import(context, "compose.yaml", error);
    return answer ? json_parse(answer, "the answer", NULL) : NULL;
}

static void expect_valid(json_object *answer, const char *origin)
{
    AUTO_ERROR memories_error *error = NULL;
    const char *yaml = json_get_string(answer, "yaml");
    AUTO_CONFIG memories_config *config = memories_config_parse(context, yaml, strlen(yaml), "imported", &error);
    ck_assert_msg(config && !memories_validate(context, config, NULL, &error), "%s: %s, for: %.1500s",
                  memories_error_where(error), memories_error_message(error), origin);
}

/* ---- Each key ---- */

#define WEB(keys) "services: {web: {image: x, " keys "}}"
#define AS(keys) "[{name: web, image: x, " keys "}]"
#define ON_WORKER ", placement: {node: worker-1}"

/* notes: their keys, without "services.web.". */
static const struct {
    const char *compose, *services, *notes;
} cases[] = {
    { "{version: '3', x-a: &a {image: x, user: a}, x-b: &b {user: b, working_dir: /b},"
      " services: {web: {working_dir: /own, <<: [*a, *b], x-c: d, restart: always, expose: [80]}}}",
      AS("user: a, working_dir: /own"), "" },
    { WEB("environment: {A: 1.10, B: 0440, C: true, D: !!str 1, T_SET: , T_UNSET: }"),
      AS("environment: {A: '1.10', B: '0440', C: 'true', D: '1', T_SET: set}"), "environment.T_UNSET" },
    { WEB("environment: ['A=$T_SET ${T_BOTH} $$T_SET $1 $', 'B=${T_EMPTY:-a}|${T_EMPTY-a}|${T_UNSET-${T_SET}}',"
          " 'C=${T_SET:+a}|${T_EMPTY:+a}|${T_EMPTY+a}|${T_SET:?}|$T_UNSET', 'D=${T_UNSET:-{a}}=b']"),
      AS("environment: {A: set process $T_SET $1 $, B: a||set, C: a||a|set|, D: '{a}=b'}"), "environment[2]" },
    { WEB("env_file: [a.env, {path: no.env, required: false}, none.env], environment: {D: own}"),
      AS("environment: {A: '1', B: \"x\\t1$\", C: \"$A ' #\", D: own, E: \"two\\nlines\", T_SET: set}"), "env_file" },
    { WEB("env_file: slash.env"), AS("environment: {A: 'c:\\d\\\\', B: '\\d'}"), "" },
    { WEB("env_file: [{path: raw.env, format: raw}]"), AS("environment: {A: '\"$B\" # c'}"), "" },
    { WEB("command: \"a 'b c'  \\\"d\\\\\\\"\\\"e f\\\\ g ''\""), AS("arguments: [a, b c, 'd\"e', f g, '']"), "" },
    { WEB("entrypoint: sh -c, command: [a, 1]"), AS("command: [sh, -c, a, '1']"), "" },
    { WEB("entrypoint: '', command: a"), AS("command: [a]"), "" },
    { WEB("command: \"'a\", user: a b, working_dir: a"), AS(""), "command user working_dir" },
    { "services: {My_App: {build: .}, my-app: {image: x, build: .}, debug: {image: x, profiles: [a]}}",
      "[{name: my-app-2, image: 'my-app-2:to-be-built'}, {name: my-app, image: x}]",
      "services.My_App services.My_App.build services.my-app.build services.debug.profiles" },
    { WEB("ports: ['80:8080', '53:53/udp', '0.0.0.0:90-91:70-71', {published: 1, target: 2, mode: host}]"),
      AS("ports: [{published: 80, target: 8080}, {published: 53, protocol: udp}, {published: 90, target: 70},"
         " {published: 91, target: 71}, {published: 1, target: 2}]"),
      "" },
    { WEB("ports: [3000, '127.0.0.1:1:1', '[::1]:2:2', '2377:1', '1-2:1-3', 'a:b', '3:3/sctp']"), AS(""),
      "ports[0] ports[1] ports[2] ports[3] ports[4] ports[5] ports[6]" },
    { WEB("volumes: ['db_data:/a/', {type: volume, source: d, target: /b}, './new:/c']"),
      AS("volumes: [{name: db-data, path: /a}, {name: volume-d, path: /b}, {name: new, path: /c}]" ON_WORKER),
      "volumes[2]" },
    { WEB("volumes: ['./conf/a.conf:/a:ro', './conf/:/b', './tls.key:/c']"),
      AS("files: [{path: /a, source: ./conf/a.conf}, {path: /b/a.conf, source: ./conf/a.conf},"
         " {path: /b/more/b.conf, source: ./conf/more/b.conf}, {path: /c, content: 'secret:tls-key'}]"),
      "volumes[1] volumes[2]" },
    { WEB("volumes: [/a, '/run/docker.sock:/b', '.:/c', './empty:/d', './none:/e:ro', {type: tmpfs, target: /f}]"),
      AS(""), "volumes[0] volumes[1] volumes[2] volumes[3] volumes[4] volumes[5]" },
    { WEB("volumes: ['./code:/a']"), AS(""), "volumes[0]" },
    { WEB("configs: [a, {source: b, target: /b, uid: '7', mode: 0440}, c, d]") "\n"
                                                                               "configs: {a: {file: conf/a.conf}, b: "
                                                                               "{content: $T_SET}, c: {external: "
                                                                               "true}}",
      AS("files: [{path: /a, source: conf/a.conf}, {path: /b, content: set, uid: 7, mode: '0440'}]"),
      "configs[2] configs[3]" },
    { WEB("secrets: [a_b, {source: a_b, target: /etc/a, mode: 0o400}]") "\nsecrets: {a_b: {file: tls.key}}",
      AS("secrets: [{name: a_b, content: 'secret:a-b'}], files: [{path: /etc/a, content: 'secret:a-b', mode: '0400'}]"),
      "secrets.a_b" },
    { WEB("healthcheck: {test: a || b, interval: 1m30s, timeout: 500ms, retries: 5, start_interval: 1s}"),
      AS("health: {command: [/bin/sh, -c, a || b], interval_s: 90, timeout_s: 1, retries: 5}"),
      "healthcheck.start_interval" },
    { WEB("healthcheck: {test: [CMD, a], start_period: 1h}"),
      AS("health: {command: [a], interval_s: 30, timeout_s: 30, start_period_s: 3600}"), "" },
    { WEB("healthcheck: {test: [NONE]}"), AS(""), "healthcheck" },
    { WEB("ports: ['1:1'], mem_reservation: 1k, deploy: {replicas: 2, labels: [a], placement: {constraints:"
          " ['node.role == manager', node.platform.os==linux, node.labels.a==b], preferences: [a]},"
          " resources: {limits: {cpus: '0.50', memory: 1.5G, pids: 1}}}"),
      AS("ports: [{published: 1}], replicas: 2, placement: {role: manager, constraints: [node.platform.os==linux]},"
         " resources: {limits: {cpus: 0.5, memory_mb: 1611}, reservations: {memory_mb: 6}}"),
      "deploy.placement.constraints[2] deploy.labels deploy.placement.preferences deploy.resources.limits.pids" },
    { WEB("deploy: {mode: global}, privileged: true, unheard_of: 1") "\nnetworks: {a: }", AS("mode: global"),
      "privileged unheard_of networks" },
    { WEB("scale: 2, ports: ['1:1'], volumes: ['data:/a']"),
      AS("ports: [{published: 1}], volumes: [{name: data, path: /a}]" ON_WORKER), "scale" },
    { "services: {web: {extends: {service: a}, environment: [A=own], command: [own], depends_on: {a: {condition:"
      " service_completed_successfully}}}, a: {image: x, environment: {A: a, B: b}, command: [a]}}",
      "[{name: web, image: x, environment: {A: own, B: b}, arguments: [own]},"
      " {name: a, image: x, environment: {A: a, B: b}, arguments: [a], replicas: 0}]",
      "depends_on services.a" },
    /* Passwords. */
    { WEB("environment: {DB_PASSWORD: postgres, PGPASSWORD: postgres, USER: postgres, EMPTY_PASSWORD: 'yes',"
          " PASSWORD_FILE: /a, TLS_KEY: /a.pem, MONKEY: a, TOKEN_TTL: 1h}"),
      AS("environment: {DB_PASSWORD: 'secret:db-password', PGPASSWORD: 'secret:db-password', USER: postgres,"
         " EMPTY_PASSWORD: 'yes', PASSWORD_FILE: /a, TLS_KEY: /a.pem, MONKEY: a, TOKEN_TTL: 1h}"),
      "environment.DB_PASSWORD" },
    { WEB("environment: {USERS: 'me:$$2b$$04$$abc'}"), AS("environment: {USERS: 'secret:users'}"),
      "environment.USERS" },
    { WEB("environment: {A: $T_PASSWORD, B: 'a $T_PASSWORD', C: 'pg://a:b@c', D: 'a=b;Password=c', E: '${T_TOKEN:?}',"
          " F: 'http://a:80/b@c'}, command: [--requirepass, a, --port, b, '--password $$A']"),
      AS("environment: {A: 'secret:t-password', B: 'secret:b', C: 'secret:c', D: 'secret:d', E: 'secret:t-token',"
         " F: 'http://a:80/b@c'}, arguments: [--requirepass, 'secret:requirepass', --port, b, --password $A]"),
      "environment.A environment.B environment.C environment.D environment.E command" },
};

START_TEST(keys_are_carried_over_or_named)
{
    AUTO_ERROR memories_error *error = NULL;
    AUTO_JSON json_object *answer = import(cases[_i].compose, &error);
    AUTO_JSON json_object *wanted = NULL;
    ck_assert_msg(answer, "%s", memories_error_message(error));
    ck_assert_int_eq(config_parse_value(cases[_i].services, "the case", &wanted, NULL), 0);
    json_object *services = json_get(json_get(json_get(answer, "configuration"), "config"), "services");
    ck_assert_msg(json_equal(services, wanted), "found %s", json_object_to_json_string(services));
    struct buffer text = { 0 };
    json_object *notes = json_get(answer, "notes");
    for (size_t i = 0; i < json_count(notes); i++) {
        const char *key = json_get_string(json_object_array_get_idx(notes, i), "key");
        buffer_printf(&text, "%s%s", i ? " " : "", key + (strncmp(key, "services.web.", 13) ? 0 : 13));
    }
    AUTO_FREE char *keys = buffer_take(&text);
    ck_assert_str_eq(keys, cases[_i].notes);
    ck_assert_ptr_null(strstr(json_object_to_json_string(answer), "s3cr3t"));
    expect_valid(answer, cases[_i].compose);
}
END_TEST

/* ---- What is refused ---- */

static const struct {
    const char *compose, *dotenv, *message;
} wrong[] = {
    { "services: [a]", "", "expected a mapping of 1 to 1000 services by their names" },
    { "services: {web: a}", "", "expected a service: a mapping with an image" },
    { WEB("<<: a"), "", "a merge key (<<) needs a mapping, or a list of mappings" },
    { WEB("user: '${T_UNSET:?}'"), "", "the variable T_UNSET needs a value" },
    { WEB("user: '${A'"), "", "a ${ is not closed" },
    { WEB("user: '${A/b/c}'"), "", "what follows ${A is not a variable as Compose has them" },
    { WEB("extends: web"), "", "service web extends itself, or too many others" },
    { WEB("extends: a"), "", "there is no service a" },
    { WEB(""), "A='b\n", "a quotation mark is not closed" },
    { WEB(""), "a b\n", "a line sets no variable" },
    { WEB(""), "A=\xFF\n", "this is not UTF-8 text" },
    { WEB(""),
      "A=0123456789\nA=$A$A$A$A$A$A$A$A$A$A$A$A$A$A$A$A\nA=$A$A$A$A$A$A$A$A$A$A$A$A$A$A$A$A\n"
      "A=$A$A$A$A$A$A$A$A$A$A$A$A$A$A$A$A\nA=$A$A$A$A$A$A$A$A$A$A$A$A$A$A$A$A\nA=$A$A$A$A$A$A$A$A$A$A$A$A$A$A$A$A\n",
      "variables, their files and `extends` add more than 4194304 bytes of text" },
};

START_TEST(wrong_files_are_refused)
{
    AUTO_ERROR memories_error *error = NULL;
    put(".env", wrong[_i].dotenv);
    ck_assert_ptr_null(import(wrong[_i].compose, &error));
    ck_assert_int_eq(memories_error_code(error), MEMORIES_INVALID);
    ck_assert_str_eq(memories_error_message(error), wrong[_i].message);
}
END_TEST

/* ---- Any file ---- */

/* The text with a few bytes replaced, put in or taken out. */
static char *damaged(const char *text, unsigned *seed)
{
    static const char characters[] = "$${}:-+?/.=#'\"\\ \n019amsk_";
    size_t length = strlen(text);
    char *copy = calloc(1, length + 4);
    memcpy(copy, text, length);
    for (int changes = 1 + rand_r(seed) % 3; changes; changes--) {
        char *at = copy + (size_t)rand_r(seed) % strlen(copy);
        int kind = rand_r(seed) % 3;
        if (kind < 2)
            memmove(at + kind, at + !kind, strlen(at) + (size_t)kind);
        if (kind > 0)
            *at = characters[(size_t)rand_r(seed) % strlen(characters)];
    }
    return copy;
}

START_TEST(a_damaged_file_is_refused_or_becomes_a_valid_configuration)
{
    const char *rounds = getenv("IMPORT_ROUNDS");
    unsigned seed = 30, accepted = 0;
    AUTO_FREE char *variables = file_read("a.env", 1000, &(size_t){ 0 }, NULL);
    for (int round = 0; round < (rounds ? atoi(rounds) : 200); round++) {
        AUTO_ERROR memories_error *error = NULL;
        AUTO_FREE char *text = damaged(cases[(size_t)round % ARRAY_COUNT(cases)].compose, &seed);
        AUTO_FREE char *other = damaged(variables, &seed);
        put(round % 4 ? "a.env" : ".env", other);
        AUTO_JSON json_object *answer = import(text, &error);
        ck_assert_msg(answer || memories_error_code(error) == MEMORIES_INVALID, "%s", text);
        if (answer)
            expect_valid(answer, text);
        accepted += answer != NULL;
        put(".env", "");
    }
    ck_assert_uint_gt(accepted, 50);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("import");
    TCase *tests = tcase_create("import");
    tcase_add_checked_fixture(tests, set_up, tear_down);
    tcase_set_timeout(tests, 600);
    tcase_add_loop_test(tests, keys_are_carried_over_or_named, 0, (int)ARRAY_COUNT(cases));
    tcase_add_loop_test(tests, wrong_files_are_refused, 0, (int)ARRAY_COUNT(wrong));
    tcase_add_test(tests, a_damaged_file_is_refused_or_becomes_a_valid_configuration);
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
