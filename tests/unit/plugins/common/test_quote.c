/* test_quote.c - what is written in another language is read as it was meant, by the language's own reader if it is
 * here */
#include <check.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "sdk/kit/quote.h"
#include "tests/unit/support/fake_host.h"
#include "tests/unit/support/skip.h"

#define SEEDS 400

static struct memories_call *call;

static void set_up(void)
{
    fake_host_reset();
    plugin_init(fake_host(), NULL);
    call = fake_call_new();
}

static void tear_down(void)
{
    fake_call_free(call);
}

/* Up to 12 pieces, among them everything that shells, YAML or systemd give a meaning. */
static const char *random_text(uint32_t seed)
{
    static const char *const pieces[] = {
        "a",          "S3cr$t",     "$",      "$$",     "${HOME}", "%",  "%%",     "%h", "\"",
        "'",          "\\",         "\\n",    "\n",     "\r",      "\t", " ",      "  ", "\x1b[0m",
        "\x7f",       "#",          ";",      "=",      "`",       "*",  "&",      "!",  "{{ .Status }}",
        "\u00fc",     "\xc2\x85",   "\u2028", "\ufeff", "\ufffe",  "~",  "\ufdd0", "-",  "\\x41",
        "\U0001F600", "\U0001FFFE", ": ",     "@",
    };
    struct buffer text = plugin_buffer(call);
    uint32_t state = seed * 2654435761U + 1;
    for (uint32_t count = seed % 13; count; count--) {
        state = state * 1664525U + 1013904223U;
        buffer_add(&text, pieces[(state >> 16) % ARRAY_COUNT(pieces)]);
    }
    return buffer_text(&text);
}

/* Writes `script`, runs `command` on it, and holds what it prints, each with a NUL behind it, against the texts. */
static void expect_all(const char *command, const char *script)
{
    char path[] = "/tmp/memories-quote.XXXXXX", line[512];
    int fd = mkstemp(path);
    ck_assert_int_ge(fd, 0);
    ck_assert_int_eq(write(fd, script, strlen(script)), (ssize_t)strlen(script));
    close(fd);
    snprintf(line, sizeof line, "%s %s", command, path);
    FILE *output = popen(line, "r");
    ck_assert_ptr_nonnull(output);
    AUTO_FREE char *found = NULL;
    size_t capacity = 0;
    for (uint32_t seed = 0; seed < SEEDS; seed++) {
        ck_assert_msg(getdelim(&found, &capacity, '\0', output) > 0, "%s ends before text %u", command, seed);
        ck_assert_msg(!strcmp(found, random_text(seed)), "%s, text %u: \"%s\" became \"%s\"", command, seed,
                      random_text(seed), found);
    }
    ck_assert_int_eq(pclose(output), 0);
    unlink(path);
}

START_TEST(a_shell_reads_every_text)
{
    struct buffer script = plugin_buffer(call);
    buffer_add(&script, "printf '%s\\0'");
    for (uint32_t seed = 0; seed < SEEDS; seed++) {
        buffer_add(&script, " ");
        quote_shell(&script, random_text(seed));
    }
    expect_all("sh", buffer_text(&script));
}
END_TEST

START_TEST(json_and_yaml_read_every_text)
{
    struct buffer list = plugin_buffer(call);
    for (uint32_t seed = 0; seed < SEEDS; seed++) {
        buffer_add(&list, seed ? ", " : "[");
        quote_json(&list, random_text(seed));
    }
    buffer_add(&list, "]\n");
    AUTO_JSON json_object *read = json_tokener_parse(buffer_text(&list));
    ck_assert_uint_eq(json_count(read), SEEDS);
    for (uint32_t seed = 0; seed < SEEDS; seed++)
        ck_assert_str_eq(json_object_get_string(json_at(read, seed)), random_text(seed));
    /* The reader that cloud-init has */
    if (system("python3 -c 'import yaml' 2>/dev/null") == 0)
        expect_all(
            "python3 -c 'import sys, yaml\n"
            "for text in yaml.safe_load(open(sys.argv[1], \"rb\")): sys.stdout.buffer.write(text.encode() + b\"\\0\")'",
            buffer_text(&list));
}
END_TEST

/* No action is left but the text "{{" itself. */
START_TEST(go_expands_templates_to_every_text)
{
    static const char braces[] = "{{\"{{\"}}";
    for (uint32_t seed = 0; seed < SEEDS; seed++) {
        struct buffer template = plugin_buffer(call), read = plugin_buffer(call);
        const char *expected = plugin_format(call, "%s{%s", random_text(seed), random_text(seed + 1));
        quote_go_template(&template, expected);
        const char *at = buffer_text(&template);
        for (const char *action; (action = strstr(at, "{{")); at = action + strlen(braces)) {
            ck_assert_msg(!strncmp(action, braces, strlen(braces)), "%s", action);
            buffer_add_bytes(&read, at, (size_t)(action - at));
            buffer_add(&read, "{{");
        }
        buffer_add(&read, at);
        ck_assert_str_eq(buffer_text(&read), expected);
    }
}
END_TEST

/* ---- systemd ---- */

/* The next word of a setting by the rules of systemd.syntax(7) and systemd.service(5), all of whose words are quoted or
 * plain here; NULL at the end. */
static const char *next_word(const char **at, bool of_command)
{
    struct buffer word = plugin_buffer(call);
    const char *from = *at + strspn(*at, " ");
    bool is_quoted = *from == '"';
    if (!*from || *from == '\n')
        return NULL;
    for (from += is_quoted; is_quoted ? *from != '"' : !strchr(" \n", *from); from++) {
        char byte = *from;
        ck_assert_msg((unsigned char)byte >= ' ' && byte != 0x7f, "a control character stands in the unit");
        if (byte == '\\') {
            unsigned code = 0;
            byte = *++from;
            if (byte == 'x') {
                ck_assert_int_eq(sscanf(from + 1, "%2x", &code), 1);
                byte = (char)code;
                from += 2;
            } else {
                ck_assert_msg(strchr("n\"\\", byte) != NULL, "an escape \\%c", byte);
                byte = byte == 'n' ? '\n' : byte;
            }
        } else if (byte == '%' || (byte == '$' && of_command)) {
            ck_assert_msg(from[1] == byte, "%c is not doubled", byte);
            from++;
        }
        buffer_add_bytes(&word, &byte, 1);
    }
    *at = from + is_quoted;
    return buffer_text(&word);
}

/* What the service is given: {"environment": {name: text}, "command": [text, …]} */
static json_object *read_service(const char *lines)
{
    json_object *service = json_object_new_object();
    json_object *environment = json_set_new_object(service, "environment");
    json_object *command = json_set_new_array(service, "command");
    for (const char *word; !strncmp(lines, "Environment=", 12); lines++) {
        lines += 12;
        while ((word = next_word(&lines, false))) {
            const char *equals = strchr(word, '=');
            size_t length = (size_t)(equals - word);
            ck_assert_msg(strspn(word, "ABCDEFGHIJKLMNOPQRSTUVWXYZ_") == length && !strpbrk(word, "\r\x1b\x7f") &&
                              !strstr(word, "\ufffe") && !strstr(word, "\ufdd0") && !strstr(word, "\U0001FFFE"),
                          "systemd leaves it out: %s", word);
            json_set_string(environment, plugin_format(call, "%.*s", (int)length, word), equals + 1);
        }
    }
    ck_assert_msg(!strncmp(lines, "ExecStart=", 10), "no ExecStart= but %s", lines);
    lines += 10;
    bool by_env = !strncmp(lines, "/usr/bin/env -- ", 16);
    lines += by_env ? 16 : 0;
    for (const char *word, *equals; (word = next_word(&lines, true));) {
        if (by_env && !json_count(command) && (equals = strchr(word, '=')))
            json_set_string(environment, plugin_format(call, "%.*s", (int)(equals - word), word), equals + 1);
        else
            json_add_string(command, word);
    }
    ck_assert_str_eq(lines, "\n");
    return service;
}

START_TEST(systemd_gives_every_text_to_the_program)
{
    for (uint32_t seed = 0; seed < SEEDS; seed++) {
        AUTO_JSON json_object *environment = json_object_new_object(), *command = json_object_new_array();
        json_set_string(environment, "PLAIN", random_text(seed));
        json_set_string(environment, seed % 2 ? "spring.datasource.url" : "OTHER", random_text(seed + 1));
        json_set_string(environment, seed % 3 ? "MY-VAR" : "THIRD", random_text(seed + 2));
        json_add_string(command, "program");
        json_add_string(command, random_text(seed + 3));
        json_add_string(command, random_text(seed + 4));
        struct buffer text = plugin_buffer(call);
        quote_unit_service(&text, environment, command);
        AUTO_JSON json_object *read = read_service(buffer_text(&text));
        ck_assert_msg(json_object_equal(json_get_object(read, "environment"), environment) &&
                          json_object_equal(json_get_array(read, "command"), command),
                      "seed %u: %s\nread as %s", seed, text.data, json_object_to_json_string(read));
    }
}
END_TEST

/* The next word of a command line as systemd prints it; NULL at the end. */
static const char *next_dumped_word(const char **at)
{
    static const char escapes[] = "a\ab\bf\fn\nr\rt\tv\v";
    struct buffer word = plugin_buffer(call);
    const char *from = *at + strspn(*at, " ");
    bool is_quoted = *from == '"';
    if (!*from || *from == '\n')
        return NULL;
    for (from += is_quoted; is_quoted ? *from != '"' : !strchr(" \n", *from); from++) {
        char byte = *from;
        unsigned code;
        int length = 0;
        if (byte == '\\') {
            byte = *++from;
            const char *escape = strchr("abfnrtv", byte) ? strchr(escapes, byte) : NULL;
            if (sscanf(from, "x%2x%n", &code, &length) == 1 || sscanf(from, "%3o%n", &code, &length) == 1)
                byte = (char)code;
            else if (escape)
                byte = escape[1];
            from += length ? length - 1 : 0;
        }
        if (byte == '$') /* doubled still: that is for whoever runs it */
            from += from[1] == '$' ? 1 : 2;
        buffer_add_bytes(&word, &byte, 1);
    }
    *at = from + is_quoted;
    return buffer_text(&word);
}

/* Starts nothing: `systemd --test` prints what it has read. It refuses to do that for root. */
static const char *dump_unit(const char *unit)
{
    static char dump[1 << 20];
    static const char script[] = "cd \"$(mktemp -d)\" && chmod 755 . && mkdir run && cat >quote.service && nobody= &&\n"
                                 "{ [ \"$(id -u)\" != 0 ] || { chown 65534 . run && nobody='setpriv --reuid 65534 "
                                 "--regid 65534 --clear-groups'; }; } &&\n"
                                 "$nobody env -i HOME=\"$PWD\" XDG_RUNTIME_DIR=\"$PWD/run\" SYSTEMD_UNIT_PATH=\"$PWD\" "
                                 "SYSTEMD_LOG_TARGET=console \\\n"
                                 "    /lib/systemd/systemd --test --user --unit=quote.service 2>/dev/null\n"
                                 "rm -rf \"$PWD\"\n";
    char path[] = "/tmp/memories-quote.XXXXXX", line[sizeof script + 64];
    int fd = mkstemp(path);
    ck_assert_int_eq(write(fd, unit, strlen(unit)), (ssize_t)strlen(unit));
    close(fd);
    snprintf(line, sizeof line, "exec 2>/dev/null <%s\n%s", path, script);
    FILE *output = popen(line, "r");
    ck_assert_ptr_nonnull(output);
    dump[fread(dump, 1, sizeof dump - 1, output)] = '\0';
    pclose(output);
    unlink(path);
    return strstr(dump, "-> Unit quote.service:");
}

static const char unit_head[] = "[Unit]\nDefaultDependencies=no\n[Service]\n";

START_TEST(systemd_itself_reads_every_text)
{
    if (!dump_unit(plugin_format(call, "%sExecStart=/bin/true\n", unit_head))) {
        skip_part("systemd_itself_reads_every_text: systemd --test does not run here");
        return;
    }
    AUTO_JSON json_object *environment = json_object_new_object(), *command = json_object_new_array();
    json_add_string(command, "/bin/true");
    for (uint32_t seed = 0; seed < SEEDS; seed++) {
        json_set_string(environment, plugin_format(call, "V%u", seed), random_text(seed));
        json_add_string(command, random_text(seed));
    }
    struct buffer unit = plugin_buffer(call);
    buffer_add(&unit, unit_head);
    quote_unit_service(&unit, environment, command);
    const char *dump = dump_unit(buffer_text(&unit));
    const char *line = dump ? strstr(dump, "Command Line: ") : NULL;
    ck_assert_msg(line, "systemd does not take the unit");
    line += strlen("Command Line: ");
    AUTO_JSON json_object *given = json_object_new_object(); /* by env(1) */
    for (const char *word; (word = next_dumped_word(&line)) && strcmp(word, "/bin/true") != 0;)
        json_set_bool(given, word, true);
    for (uint32_t seed = 0; seed < SEEDS; seed++) {
        const char *pair = plugin_format(call, "V%u=%s", seed, random_text(seed));
        ck_assert_msg(json_get(given, pair) || strstr(dump, plugin_format(call, "\tEnvironment: %s\n", pair)),
                      "the variable %s is lost", pair);
        const char *word = next_dumped_word(&line);
        ck_assert_msg(word && !strcmp(word, random_text(seed)), "argument %u: \"%s\" became \"%s\"", seed,
                      random_text(seed), word ? word : "");
    }
    ck_assert_ptr_null(next_dumped_word(&line));
}
END_TEST

START_TEST(a_command_gets_the_variables_of_a_unit)
{
    AUTO_JSON json_object *environment = json_object_new_object(), *command = json_tokener_parse("[\"a\"]");
    struct buffer unit = plugin_buffer(call);
    for (uint32_t seed = 0; seed < SEEDS; seed++)
        json_set_string(environment, plugin_format(call, "V%u", seed), random_text(seed));
    quote_unit_service(&unit, environment, command);
    const char *lines = buffer_text(&unit);
    char path[] = "/tmp/memories-quote.XXXXXX";
    FILE *file = fdopen(mkstemp(path), "w");
    ck_assert(file && fputs(lines, file) >= 0 && !fclose(file));

    struct buffer line = plugin_buffer(call);
    buffer_add(&line, "bash -c ");
    quote_shell(&line, quote_unit_variables);
    buffer_printf(&line, " %s env -0", path);
    FILE *output = popen(buffer_text(&line), "r");
    AUTO_JSON json_object *given = json_object_new_object();
    AUTO_FREE char *pair = NULL;
    for (size_t capacity = 0; getdelim(&pair, &capacity, '\0', output) > 0;)
        json_set_bool(given, pair, true);
    ck_assert_int_eq(pclose(output), 0);
    unlink(path);
    for (uint32_t seed = 0; seed < SEEDS; seed++) {
        bool is_variable = strstr(lines, plugin_format(call, "Environment=\"V%u=", seed));
        ck_assert_msg(!is_variable || json_get(given, plugin_format(call, "V%u=%s", seed, random_text(seed))),
                      "\"%s\" is lost", random_text(seed));
    }
    ck_assert(json_get(given, "V0="));
}
END_TEST

/* ---- nftables ---- */

START_TEST(nft_reads_every_text)
{
    char path[] = "/tmp/memories-quote.XXXXXX", line[512];
    FILE *script = fdopen(mkstemp(path), "w");
    ck_assert_ptr_nonnull(script);
    fputs("table inet quote {\nchain one {\n", script);
    for (uint32_t seed = 0; seed < SEEDS; seed++) {
        fputs("accept comment ", script);
        quote_nft(script, plugin_format(call, "%u %s", seed, random_text(seed)));
        fputc('\n', script);
    }
    fputs("}\n}\n", script);
    ck_assert_int_eq(fclose(script), 0);
    /* In a network namespace of its own: nothing of this machine's is touched. */
    if (system("unshare -rn nft list ruleset >/dev/null 2>&1") != 0) {
        skip_part("nft_reads_every_text: nft does not run here");
        unlink(path);
        return;
    }
    snprintf(line, sizeof line, "unshare -rn sh -c 'nft -f %s && nft list ruleset'", path);
    FILE *output = popen(line, "r");
    AUTO_FREE char *found = NULL;
    size_t capacity = 0;
    uint32_t seed = 0;
    while (getline(&found, &capacity, output) > 0) {
        const char *comment = strstr(found, "accept comment \"");
        if (!comment)
            continue;
        char *expected = strdup(plugin_format(call, "%u %s", seed, random_text(seed)));
        for (char *at = expected; *at; at++)
            *at = *at == '"' ? '\'' : (unsigned char)*at < ' ' || *at == 0x7f ? ' ' : *at;
        /* Characters that are none are one space, and the end of long ones is missing. */
        comment += strlen("accept comment \"");
        size_t length = strlen(comment) - strlen("\"\n"), same = 0;
        for (const char *at = expected; same < length && *at; same++)
            at += comment[same] == *at ? 1 : comment[same] != ' ' ? strlen(at) : !strncmp(at, "\U0001FFFE", 4) ? 4 : 3;
        ck_assert_msg(same == length && !strcmp(comment + length, "\"\n"), "\"%s\" became %s", expected, found);
        free(expected);
        seed++;
    }
    ck_assert_int_eq(pclose(output), 0);
    ck_assert_uint_eq(seed, SEEDS);
    unlink(path);
}
END_TEST

START_TEST(units_read_as_people_write_them)
{
    static const struct {
        const char *environment, *command, *lines;
    } cases[] = {
        { "{\"DB_PASSWORD\": \"S3cr$t 5%\"}", "[\"a\", \"$x\"]",
          "Environment=\"DB_PASSWORD=S3cr$t 5%%\"\nExecStart=\"a\" \"$$x\"\n" },
        { "{\"a.b\": \"$x\", \"C\": \"1\\r\\n\"}", "[\"a\"]",
          "ExecStart=/usr/bin/env -- \"a.b=$$x\" \"C=1\\x0d\\n\" \"a\"\n" },
        /* Programs that systemd would not find: it expands no $$ in their names, and knows prefixes. */
        { NULL, "[\"/opt/a$b\"]", "ExecStart=/usr/bin/env -- \"/opt/a$$b\"\n" },
        { NULL, "[\"@a\", \"b\"]", "ExecStart=/usr/bin/env -- \"@a\" \"b\"\n" },
        { "{\"a.b\": \"\"}", "[\"/a=b\"]", "ExecStart=/usr/bin/env -- \"a.b=\" nice -n 0 -- \"/a=b\"\n" },
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        AUTO_JSON json_object *environment = cases[i].environment ? json_tokener_parse(cases[i].environment) : NULL;
        AUTO_JSON json_object *command = json_tokener_parse(cases[i].command);
        struct buffer text = plugin_buffer(call);
        quote_unit_service(&text, environment, command);
        ck_assert_str_eq(buffer_text(&text), cases[i].lines);
    }
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("quote");
    TCase *cases = tcase_create("quote");
    tcase_add_checked_fixture(cases, set_up, tear_down);
    tcase_add_test(cases, a_shell_reads_every_text);
    tcase_add_test(cases, json_and_yaml_read_every_text);
    tcase_add_test(cases, go_expands_templates_to_every_text);
    tcase_add_test(cases, systemd_gives_every_text_to_the_program);
    tcase_add_test(cases, systemd_itself_reads_every_text);
    tcase_add_test(cases, a_command_gets_the_variables_of_a_unit);
    tcase_add_test(cases, nft_reads_every_text);
    tcase_add_test(cases, units_read_as_people_write_them);
    suite_add_tcase(suite, cases);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
