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
    AUTO_FREE char *plugins = text_format("%s/plugins/topologies/swarmed/.libs:%s/plugins/topologies/standalone/.libs:"
                                          "%s/plugins/providers/local/.libs",
                                          root, root, root);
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
    put("code/Other", "FROM y");
    put("proxy.conf", "proxy_pass http://app:3000;");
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

/* topology: NULL for the default. */
static json_object *import(const char *text, const char *topology, memories_error **error)
{
    put("compose.yaml", text);
    AUTO_FREE char *answer = topology ? memories_import_as(context, "compose.yaml", topology, error)
                                      : memories_import(context, "compose.yaml", error);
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

/* wanted: a swarm's `services`, or a standalone's `workload`. notes: their keys, without "services.web.". */
struct translation {
    const char *compose, *wanted, *notes;
};

static const struct translation cases[] = {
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
    { WEB("stop_signal: QUIT, stop_grace_period: 20s"), AS("stop_signal: SIGQUIT, stop_timeout_ms: 20000"), "" },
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

static const struct translation standalone_cases[] = {
    /* Containers. */
    { "services: {a_B: {image: x, entrypoint: sh -c, command: ['date +%d'], user: '1:2', working_dir: /a%,"
      " environment: {A: 5%}}}",
      "{services: {a_B: {image: x, entrypoint: [sh, -c], command: ['date +%%d'], image_user: '1:2',"
      " working_dir: /a%%, environment: {A: 5%%}}}}",
      "" },
    { "{x-a: &a {image: x, environment: {A: '%'}}, services: {a: {<<: *a, command: b 'c d'}, b: {extends: a,"
      " entrypoint: []}}}",
      "{services: {a: {image: x, command: [b, c d], environment: {A: '%%'}}, b: {image: x, entrypoint: [],"
      " command: [b, c d], environment: {A: '%%'}}}}",
      "" },
    { "services: {memories-receiver: {image: 'x y'}}",
      "{services: {my-memories-receiver: {image: 'my-memories-receiver:to-be-built'}}}",
      "services.memories-receiver services.memories-receiver.image" },
    { "services: {a: {image: x, restart: 'no', stop_signal: QUIT, stop_grace_period: 1m0.5s, scale: 1},"
      " b: {image: x, restart: 'on-failure:3', stop_signal: SIGKILL, stop_grace_period: 1h}, c: {image: x,"
      " restart: unless-stopped}}",
      "{services: {a: {image: x, restart: never, stop_signal: SIGQUIT, stop_timeout_ms: 60500}, b: {image: x,"
      " restart: on-failure, stop_timeout_ms: 600000}, c: {image: x}}}",
      "services.b.stop_signal services.b.stop_grace_period services.b.restart" },
    { "services: {a: {image: x, cap_add: [a], network_mode: host, healthcheck: {test: a}, deploy: {replicas: 2},"
      " models: [a]}}",
      "{services: {a: {image: x}}}",
      "services.a.cap_add services.a.network_mode services.a.healthcheck services.a.deploy.replicas"
      " services.a.models" },
    /* Passwords. */
    { "services: {a: {image: x, environment: {PASSWORD: $T_PASSWORD}, entrypoint: [sh, -c, 'a $T_PASSWORD']},"
      " b: {image: x, command: --requirepass=$T_PASSWORD}}",
      "{services: {a: {image: x, entrypoint: [], command: [sh, -c, 'secret:a-command'],"
      " environment: {PASSWORD: 'secret:t-password'}}, b: {image: x}}}",
      "services.a.environment.PASSWORD services.a.command services.b.command services.b.command" },
    /* Builds. */
    { "services: {a: {image: own, build: {context: ./code/, args: [A=1%, TOKEN=$T_PASSWORD]}}, b: {image: own},"
      " c: {build: {context: code, dockerfile: ./Dockerfile, args: {A: 1%}}}}",
      "{directory: code, build: {dockerfile: Dockerfile, environment: {A: 1%%}}, services: {a: {}, b: {}, c: {}}}",
      "services.a.build.args.TOKEN" },
    { "services: {a: {build: code}, b: {image: y, build: none}, c: {build: 'https://example.org/c.git'},"
      " web: {ports: ['80:80'], build: {context: code, dockerfile: Other, target: t, ssh: [a]}}}",
      "{ports: [80], directory: code, build: {dockerfile: Other, target: t}, services: {web: {port: 80},"
      " a: {image: 'a:to-be-built'}, b: {image: y}, c: {image: 'c:to-be-built'}}}",
      "services.b.build services.c.build build.ssh services.a.build" },
    /* Mounts. */
    { "services: {a: {image: x, volumes: ['db_data:/a%:ro', './new:/b', './conf:/c/', './empty:/d', '/srv:/e',"
      " {source: v, target: '/f:g'}]}}",
      "{services: {a: {image: x, volumes: ['db-data:/a%%:ro', 'new:/b', '%c/files/a/c:/c',"
      " '%c/files/a/d:/d']}}, files: [{path: '%c/files/a/c/a.conf', source: ./conf/a.conf},"
      " {path: '%c/files/a/c/more/b.conf', source: ./conf/more/b.conf}, {path: '%c/files/a/d', source: ./empty}]}",
      "services.a.volumes[1] services.a.volumes[2] services.a.volumes[4] services.a.volumes[5]" },
    { "{services: {a: {image: x, configs: [c], secrets: [{source: s, mode: 0400}]}}, configs: {c: {content: 1%}},"
      " secrets: {s: {file: tls.key}}}",
      "{services: {a: {image: x, volumes: ['%c/files/a/c:/c', '%c/files/a/run/secrets/s:/run/secrets/s']}},"
      " files: [{path: '%c/files/a/c', content: 1%%}, {path: '%c/files/a/run/secrets/s', content: 'secret:s'}]}",
      "secrets.s services.a.secrets[0].mode" },
    /* Ports, and the service web. */
    { "services: {web: {image: x, ports: ['2222:22', '8000:3000', '127.0.0.1:90-91:70-71', '53-54:53-54/udp',"
      " '22:23', '10.0.0.1:1:1', 2]}}",
      "{ports: [8000], services: {web: {image: x, port: 3000, publish: ['2222:22', '127.0.0.1:90:70',"
      " '127.0.0.1:91:71']}}}",
      "ports[3] ports[4] ports[5] ports[6]" },
    { "services: {db: {image: y, ports: ['3306:3306'], environment: {MYSQL_USER: app, A: /srv/app,"
      " B: 'a://app@db'}}, app: {image: x, ports: ['2368:2368']}, worker: {image: x, depends_on: [app]}}",
      "{ports: [2368], services: {web: {image: x, port: 2368}, db: {image: y, publish: ['3306:3306'],"
      " environment: {MYSQL_USER: app, A: /srv/app, B: 'a://app@db'}}, worker: {image: x, depends_on: [web]}}}",
      "services.db.ports[0] services.app" },
    { "services: {app: {image: x, ports: ['80:80']}, b: {image: y, environment: {API: 'http://app/a'}}}",
      "{services: {app: {image: x, publish: ['80:80']}, b: {image: y, environment: {API: 'http://app/a'}}}}",
      "services.app" },
    { "services: {app: {image: x, ports: ['80:80']}, b: {image: y, volumes: ['./proxy.conf:/a']}}",
      "{services: {app: {image: x, publish: ['80:80']}, b: {image: y, volumes: ['%c/files/b/a:/a']}},"
      " files: [{path: '%c/files/b/a', source: ./proxy.conf}]}",
      "services.app" },
    { "services: {web: {image: x, ports: ['127.0.0.1:80:80']}}",
      "{services: {web-app: {image: x, publish: ['127.0.0.1:80:80']}}}", "services.web" },
    { "services: {proxy: {image: y, ports: ['8080:80'], depends_on: [web]}, web: {image: x}}",
      "{ports: [8081], services: {web: {image: x}, proxy: {image: y, publish: ['8080:80'], depends_on: [web]}}}",
      "services.web" },
    { "services: {a: {image: x, environment: {A: 'one:1', B: two}}, b: {image: y, container_name: one,"
      " networks: {n: {aliases: [two, three]}}}}",
      "{services: {a: {image: x, environment: {A: 'one:1', B: two}}, b: {image: y}}}",
      "services.b.container_name services.b.networks services.a services.a" },
    /* Services that run once. */
    { "services: {m: {image: x, command: migrate 1%, environment: {A: a}}, n: {image: y}, a: {image: x,"
      " depends_on: {m: &done {condition: service_completed_successfully}, n: *done}}}",
      "{release: [migrate, 1%%], services: {a: {image: x}, n: {image: y, restart: on-failure}}}",
      "services.m services.m.environment.A services.n" },
    { "services: {web: {image: x, ports: ['80:80'], environment: {PORT: ''}}, m: {build: code, command: m},"
      " a: {build: code, depends_on: {m: {condition: service_completed_successfully}}}}",
      "{ports: [80], directory: code, build: {dockerfile: Dockerfile},"
      " release: [m], services: {web: {image: x, port: 80, environment: {}}, a: {}}}",
      "environment.PORT services.m" },
    /* Dependencies. */
    { "services: {a: {image: x, depends_on: {b: {condition: service_healthy, restart: true}, none: {}}},"
      " b: {image: x, depends_on: [a]}}",
      "{services: {a: {image: x, depends_on: [b]}, b: {image: x}}}",
      "services.a.depends_on.b.restart services.b.depends_on services.a.depends_on" },
};

static void expect_translation(const struct translation *one, const char *topology, const char *member)
{
    AUTO_ERROR memories_error *error = NULL;
    AUTO_JSON json_object *answer = import(one->compose, topology, &error);
    AUTO_JSON json_object *wanted = NULL;
    ck_assert_msg(answer, "%s", memories_error_message(error));
    ck_assert_int_eq(config_parse_value(one->wanted, "the case", &wanted, NULL), 0);
    json_object *found = json_get(json_get(json_get(answer, "configuration"), "config"), member);
    ck_assert_msg(json_equal(found, wanted), "found %s", json_object_to_json_string(found));
    struct buffer text = { 0 };
    json_object *notes = json_get(answer, "notes");
    for (size_t i = 0; i < json_count(notes); i++) {
        const char *key = json_get_string(json_object_array_get_idx(notes, i), "key");
        buffer_printf(&text, "%s%s", i ? " " : "", key + (strncmp(key, "services.web.", 13) ? 0 : 13));
    }
    AUTO_FREE char *keys = buffer_take(&text);
    ck_assert_str_eq(keys, one->notes);
    ck_assert_ptr_null(strstr(json_object_to_json_string(answer), "s3cr3t"));
    expect_valid(answer, one->compose);
}

START_TEST(keys_are_carried_over_or_named)
{
    expect_translation(&cases[_i], NULL, "services");
}
END_TEST

START_TEST(keys_are_carried_over_to_a_standalone_or_named)
{
    expect_translation(&standalone_cases[_i], "standalone", "workload");
}
END_TEST

/* ---- What is refused ---- */

static const struct {
    const char *compose, *dotenv, *message;
} wrong[] = {
    { "services: [a]", "", "expected a mapping of 1 to 1000 services, keyed by name" },
    { "services: {web: a}", "", "expected a service: a mapping with an image" },
    { WEB("<<: a"), "", "a merge key (<<) needs a mapping, or a list of mappings" },
    { WEB("user: '${T_UNSET:?}'"), "", "the variable T_UNSET needs a value" },
    { WEB("user: '${A'"), "", "a ${ is not closed" },
    { WEB("user: '${A/b/c}'"), "", "the text after ${A is not valid Compose variable syntax" },
    { WEB("extends: web"), "", "service web extends itself, or its chain of `extends` is too long" },
    { WEB("extends: a"), "", "there is no service a" },
    { WEB(""), "A='b\n", "a quotation mark is not closed" },
    { WEB(""), "a b\n", "a line is not a variable assignment" },
    { WEB(""), "A=\xFF\n", "the file is not UTF-8 text" },
    { WEB(""),
      "A=0123456789\nA=$A$A$A$A$A$A$A$A$A$A$A$A$A$A$A$A\nA=$A$A$A$A$A$A$A$A$A$A$A$A$A$A$A$A\n"
      "A=$A$A$A$A$A$A$A$A$A$A$A$A$A$A$A$A\nA=$A$A$A$A$A$A$A$A$A$A$A$A$A$A$A$A\nA=$A$A$A$A$A$A$A$A$A$A$A$A$A$A$A$A\n",
      "expanding variables, environment files and `extends` adds more than 4194304 bytes of text" },
};

START_TEST(wrong_files_are_refused)
{
    AUTO_ERROR memories_error *error = NULL;
    put(".env", wrong[_i].dotenv);
    ck_assert_ptr_null(import(wrong[_i].compose, NULL, &error));
    ck_assert_int_eq(memories_error_code(error), MEMORIES_INVALID);
    ck_assert_str_eq(memories_error_message(error), wrong[_i].message);
}
END_TEST

START_TEST(another_topology_is_refused)
{
    AUTO_ERROR memories_error *error = NULL;
    ck_assert_ptr_null(import("services: {a: {image: x}}", "consensus", &error));
    ck_assert_str_eq(memories_error_message(error), "a Compose file can't be imported for the topology \"consensus\"");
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

/* The cases of both topologies, in turn. */
static const char *sample(size_t number)
{
    size_t index = number % (ARRAY_COUNT(cases) + ARRAY_COUNT(standalone_cases));
    return index < ARRAY_COUNT(cases) ? cases[index].compose : standalone_cases[index - ARRAY_COUNT(cases)].compose;
}

static const char *const topologies[] = { "swarmed", "standalone" };

START_TEST(a_damaged_file_is_refused_or_becomes_a_valid_configuration)
{
    const char *rounds = getenv("IMPORT_ROUNDS");
    unsigned seed = 30, accepted = 0;
    AUTO_FREE char *variables = file_read("a.env", 1000, &(size_t){ 0 }, NULL);
    for (int round = 0; round < (rounds ? atoi(rounds) : 200); round++) {
        AUTO_ERROR memories_error *error = NULL;
        AUTO_FREE char *text = damaged(sample((size_t)round), &seed);
        AUTO_FREE char *other = damaged(variables, &seed);
        put(round % 4 ? "a.env" : ".env", other);
        AUTO_JSON json_object *answer = import(text, topologies[_i], &error);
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
    tcase_add_loop_test(tests, keys_are_carried_over_to_a_standalone_or_named, 0, (int)ARRAY_COUNT(standalone_cases));
    tcase_add_loop_test(tests, wrong_files_are_refused, 0, (int)ARRAY_COUNT(wrong));
    tcase_add_test(tests, another_topology_is_refused);
    tcase_add_loop_test(tests, a_damaged_file_is_refused_or_becomes_a_valid_configuration, 0,
                        (int)ARRAY_COUNT(topologies));
    suite_add_tcase(suite, tests);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
