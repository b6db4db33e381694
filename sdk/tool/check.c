/* check.c - the command check: runs the conformance suite, and prints the findings for people, as JSON or as TAP */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cli/terminal/screen.h"
#include "cli/terminal/table.h"
#include "common/base/cleanup.h"
#include "common/product/wrap.h"
#include "core/base/json.h"
#include "sdk/check/check.h"
#include "sdk/tool/child.h"
#include "sdk/tool/tool.h"

#define TIMEOUT_S 60
#define LIVE_TIMEOUT_S 180 /* a rolling restart of a database is one step */

/* ---- For people -------------------------------------------------------------------------------------------------- */

static void print_heading(json_object *document)
{
    json_object *plugin = json_get_object(document, "plugin");
    const char *file = json_get_string(document, "file");
    if (plugin)
        text_format_line(stdout, "", "%s: %s %s %s, plugin ABI %s (needs %s), %s", file,
                         json_get_string(plugin, "kind"), json_get_string(plugin, "name"),
                         json_get_string(plugin, "version"), json_get_string(plugin, "abi"),
                         json_get_string(plugin, "needs"), json_get_string(plugin, "threads"));
    else
        text_put_line(stdout, "", file);
    putchar('\n');
}

static int print_slots(json_object *slots)
{
    struct table *table = TABLE_NEW({ "SLOT", "NEED", "THERE", "WITHOUT IT" }, .status = "THERE", .may_fold = true);
    json_each(slots, slot) {
        bool present = json_get_bool(slot, "present", false);
        table_add(table, json_get_string(slot, "name"));
        table_add(table, json_get_string(slot, "need"));
        table_add(table, present ? "yes" : "no");
        table_add(table, present ? NULL : json_get_string(slot, "without"));
    }
    int failed = table_print(table);
    if (json_count(slots))
        putchar('\n');
    return failed;
}

static int print_cases(json_object *cases)
{
    struct table *table = TABLE_NEW({ "CASE", "OUTCOME", "WHAT IT MUST DO" }, .status = "OUTCOME", .may_fold = true);
    json_each(cases, one) {
        const char *outcome = json_get_string(one, "outcome");
        table_add(table, json_get_string(one, "name"));
        table_add(table, !strcmp(outcome, "passed") ? "ok" : !strcmp(outcome, "inapplicable") ? "n/a" : outcome);
        table_add(table, json_get_string(one, "title"));
    }
    return table_print(table);
}

/* One crash fails many cases. shown: the set of the tracebacks that were printed. */
static void print_traceback(const char *traceback, json_object *shown)
{
    if (!traceback || json_get(shown, traceback))
        return;

    tool_print_lines("  ", traceback);
    json_set_bool(shown, traceback, true);
}

static void print_finding(const char *case_name, json_object *finding, json_object *shown)
{
    bool failure = !strcmp(json_get_string(finding, "severity"), "failure");
    const char *slot = json_get_string(finding, "slot"), *hint = json_get_string(finding, "hint");
    struct wrap wrap;
    FILE *out = wrap_begin(&wrap, stdout, WRAP_MESSAGE);
    fprintf(out, "\n%s%s%s %s: ", screen_colour(stdout, failure ? COLOUR_RED : COLOUR_YELLOW),
            failure ? "failed" : "advice", screen_colour(stdout, COLOUR_NONE), case_name);
    if (slot) {
        text_put(out, slot);
        json_each_string(json_get(finding, "other_slots"), other)
            text_put_after(out, ", ", other);
        fputs(": ", out);
    }
    text_put(out, json_get_string_or(finding, "message", ""));
    fputc('\n', out);
    wrap_end(&wrap);
    print_traceback(json_get_string(finding, "output"), shown);
    if (hint)
        text_put_line(stdout, "  ", hint);
    if (json_get(finding, "config"))
        text_put_line(stdout, "  with: ", json_object_to_json_string(json_get(finding, "config")));
    if (json_get(finding, "rule"))
        printf("  rule: %s (see that section of the manual, plugins.md)\n", json_get_string(finding, "rule"));
}

static void print_findings(json_object *cases)
{
    AUTO_JSON json_object *shown = json_object_new_object();
    json_each(cases, one) {
        const char *reason = json_get_string(one, "reason");
        json_each(json_get_array(one, "findings"), finding)
            print_finding(json_get_string(one, "name"), finding, shown);
        if (reason && !strcmp(json_get_string(one, "outcome"), "skipped"))
            text_format_line(stdout, "\n", "skipped %s: %s", json_get_string(one, "name"), reason);
        else if (reason && text_begins_with(json_get_string(one, "name"), "live-"))
            text_format_line(stdout, "\n", "n/a %s: %s", json_get_string(one, "name"), reason);
    }
}

/* Most cases don't apply to a machine driver, for a few reasons. */
static int print_exemptions(json_object *cases)
{
    AUTO_JSON json_object *by_reason = json_object_new_object();
    json_each(cases, one) {
        if (json_says(one, "outcome", "inapplicable") &&
            json_add_string(json_ensure_array(by_reason, json_get_string(one, "reason")), json_get_string(one, "name")))
            return MEMORIES_NO_MEMORY;
    }

    if (json_first_entry(by_reason))
        putchar('\n');
    json_each_member(by_reason, reason, names) {
        AUTO_FREE char *list = json_join(names, NULL, ", ", SIZE_MAX);
        if (!list)
            return MEMORIES_NO_MEMORY;
        text_format_line(stdout, "", "n/a %s: %s", list, reason);
    }
    return 0;
}

static int print_people(const struct tool_request *request, json_object *document)
{
    json_object *cases = json_get_array(document, "cases");
    print_heading(document);
    if (print_slots(json_get_array(document, "slots")) || print_cases(cases))
        return tool_report_no_memory(request);
    if (json_get_bool(json_get(document, "plugin"), "is_driver", false) && print_exemptions(cases))
        return tool_report_no_memory(request);
    print_findings(cases);
    printf("\n%d passed, %d failed, %d skipped, %d not applicable\n", (int)json_get_int(document, "passed", 0),
           (int)json_get_int(document, "failed", 0), (int)json_get_int(document, "skipped", 0),
           (int)json_get_int(document, "inapplicable", 0));
    return TOOL_OK;
}

/* ---- TAP 13: https://testanything.org/tap-version-13-specification.html -------------------------------------------
 */

/* Every JSON string is also a YAML string. */
static void print_yaml(const char *key, json_object *value)
{
    if (value)
        printf("%s: %s\n", key, json_object_to_json_string_ext(value, JSON_C_TO_STRING_NOSLASHESCAPE));
}

static void print_diagnostics(json_object *findings)
{
    if (!json_count(findings))
        return;
    puts("  ---");
    puts("  findings:");
    json_each(findings, finding) {
        print_yaml("    - severity", json_get(finding, "severity"));
        print_yaml("      rule", json_get(finding, "rule"));
        print_yaml("      config", json_get(finding, "config"));
        print_yaml("      slot", json_get(finding, "slot"));
        print_yaml("      other_slots", json_get(finding, "other_slots"));
        print_yaml("      message", json_get(finding, "message"));
        print_yaml("      output", json_get(finding, "output"));
        print_yaml("      hint", json_get(finding, "hint"));
    }
    puts("  ...");
}

static void print_tap(json_object *document)
{
    json_object *cases = json_get_array(document, "cases");
    printf("TAP version 13\n1..%zu\n", json_count(cases));
    for (size_t i = 0; i < json_count(cases); i++) {
        json_object *one = json_object_array_get_idx(cases, i);
        const char *outcome = json_get_string(one, "outcome"), *reason = json_get_string(one, "reason");
        printf("%s %zu - %s: %s", strcmp(outcome, "failed") ? "ok" : "not ok", i + 1, json_get_string(one, "name"),
               json_get_string(one, "title"));
        text_put_after(stdout, " # SKIP ", reason); /* without newlines */
        putchar('\n');
        print_diagnostics(json_get_array(one, "findings"));
    }
}

/* ---- The command ------------------------------------------------------------------------------------------------- */

/* Shows the present case on a terminal. The next one replaces it. */
static void on_case(const char *case_name)
{
    if (screen_is_terminal(stderr))
        fprintf(stderr, "\r\033[K%s", case_name ? case_name : "");
}

static int read_timeout(const struct tool_request *request, uint32_t *timeout_ms)
{
    const char *text = request->values[TOOL_OPTION_TIMEOUT];
    char *end = NULL;
    unsigned long seconds = text                                  ? strtoul(text, &end, 10)
                            : tool_has(request, TOOL_OPTION_LIVE) ? LIVE_TIMEOUT_S
                                                                  : TIMEOUT_S;
    if (text && (*text < '0' || *text > '9' || *end || !seconds || seconds > 86400))
        return tool_report_usage(request, "--timeout: \"%s\" is not a number of seconds from 1 to 86400", text);
    *timeout_ms = (uint32_t)seconds * 1000;
    return TOOL_OK;
}

static int tell(const struct tool_request *request, json_object *document)
{
    int code = TOOL_OK;
    if (tool_has(request, TOOL_OPTION_JSON))
        code = tool_print_json(request, document);
    else if (tool_has(request, TOOL_OPTION_TAP))
        print_tap(document);
    else
        code = print_people(request, document);
    if (code)
        return code;
    if (json_get_int(document, "failed", 0))
        return TOOL_PROBLEM;
    return json_get_int(document, "skipped", 0) && !tool_has(request, TOOL_OPTION_SKIPS_OK) ? TOOL_INCOMPLETE : TOOL_OK;
}

int tool_check(const struct tool_request *request)
{
    struct check_options options = { .config_file = request->values[TOOL_OPTION_CONFIG],
                                     .plugin_path = request->values[TOOL_OPTION_PLUGIN_PATH],
                                     .address = request->values[TOOL_OPTION_ADDRESS],
                                     .may_log_in = tool_has(request, TOOL_OPTION_LOG_IN),
                                     .only = request->values[TOOL_OPTION_ONLY],
                                     .is_live = tool_has(request, TOOL_OPTION_LIVE),
                                     .write = request->values[TOOL_OPTION_WRITE],
                                     .read = request->values[TOOL_OPTION_READ],
                                     .change = request->values[TOOL_OPTION_CHANGE] };
    if (!options.write != !options.read)
        return tool_report_usage(request, "--write and --read must be used together");
    if (!options.is_live && (options.write || options.change))
        return tool_report_usage(request, "--write, --read and --change require --live");
    if (tool_has(request, TOOL_OPTION_JSON) && tool_has(request, TOOL_OPTION_TAP))
        return tool_report_usage(request, "--json and --tap can't be used together");
    int code = read_timeout(request, &options.timeout_ms);
    if (code)
        return code;
    memories_error *error = NULL;
    child_catch_signals();
    AUTO_JSON json_object *document = check_run(request->arguments[0], &options, on_case, &error);
    on_case(NULL);
    if (document)
        return tell(request, document);
    code = memories_error_code(error) == MEMORIES_INVALID ? TOOL_USAGE : TOOL_PROBLEM;
    tool_report(request, error);
    return child_interrupted() ? 128 + child_interrupted() : code;
}
