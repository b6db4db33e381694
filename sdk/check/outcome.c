/* outcome.c - what the process of a case has reported, see run.h */
#include "sdk/check/run.h"

#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "core/base/json.h"
#include "sdk/check/watch/watch.h"

void outcome_clear(struct outcome *outcome)
{
    json_object_put(outcome->findings);
    json_object_put(outcome->needles);
    json_object_put(outcome->sample);
    json_object_put(outcome->plugin);
    json_object_put(outcome->left);
    free(outcome->skip);
    free(outcome->inapplicable);
    free(outcome->crash);
    free(outcome->crash_slot);
    free(outcome->waits);
}

static char *crash_text(json_object *crash)
{
    int number = (int)json_get_int(crash, "signal", 0);
    const char *memory = json_get_string(crash, "memory"), *how = json_get_string(crash, "how");
    const char *call = json_get_string(crash, "call");
    if (call)
        return text_format("the plugin called %s, but a pure slot may read only its request, and must have no side "
                           "effects",
                           call);
    if (memory && !strcmp(how, "expired"))
        return text_format("the plugin used %s after the slot had returned", memory);
    if (memory)
        return text_format("the plugin read past the end of %s", memory);
    return text_format("the plugin crashed: signal %d (%s)", number, strsignal(number));
}

static void take_crash(struct outcome *outcome, json_object *crash)
{
    if (outcome->crash)
        return;
    text_keep(&outcome->waits, json_get_string(crash, "waits"));
    outcome->crash = crash_text(crash);
    text_keep(&outcome->crash_slot, json_get_string(crash, "slot"));
}

static void take_line(struct outcome *outcome, json_object *line)
{
    const char *skip = json_get_string(line, "skip"), *deployment = json_get_string(line, "deployment");
    const char *removed = json_get_string(line, "removed"), *inapplicable = json_get_string(line, "inapplicable");
    if (json_get(line, "secret"))
        needles_add(outcome->needles, json_get_string(line, "secret"), json_get_string(line, "value"),
                    (size_t)json_get_int(line, "part_bytes", 0));
    if (json_get(line, "sample") && !json_find(outcome->findings, "severity", "failure"))
        outcome->sample = json_ref(json_get(line, "sample"));
    if (json_get(line, "finding") && !json_has(outcome->findings, json_get(line, "finding")))
        json_add(outcome->findings, json_ref(json_get(line, "finding")));
    if (skip && !outcome->skip && !outcome->sample)
        outcome->skip = strdup(skip);
    if (inapplicable && !outcome->inapplicable)
        outcome->inapplicable = strdup(inapplicable);
    if (deployment)
        json_set_bool(outcome->left, deployment, true);
    if (removed)
        json_object_object_del(outcome->left, removed);
    if (json_get(line, "crash"))
        take_crash(outcome, json_get(line, "crash"));
    if (json_get(line, "plugin"))
        outcome->plugin = json_ref(json_get(line, "plugin"));
    outcome->is_complete |= json_get_bool(line, "complete", false);
    outcome->ended |= json_get_bool(line, "end", false);
}

static void take_report(struct outcome *outcome, char *report)
{
    for (char *line = report, *end; (end = strchr(line, '\n')); line = end + 1) {
        *end = '\0';
        AUTO_JSON json_object *json = json_parse(line, "a report", NULL);
        if (json)
            take_line(outcome, json);
    }
}

int outcome_add_failure(struct outcome *outcome, const char *rule, const char *slot, const char *message,
                        const char *hint)
{
    return json_add_object(outcome->findings, JSON_TEXT("severity", "failure"), JSON_TEXT("rule", rule),
                           JSON_TEXT("slot", slot), JSON_TEXT("message", message), JSON_TEXT("hint", hint));
}

/* The last lines that were printed: they may explain a crash. */
static char *last_words(const char *output)
{
    size_t length = strlen(output);
    while (length && output[length - 1] == '\n')
        length--;
    size_t from = length;
    while (from && output[from - 1] != '\n' && length - from < 300)
        from--;
    return length > from ? text_format("the plugin printed: %.*s", (int)(length - from), output + from) : NULL;
}

/* If the child did not finish, this is a finding of its own. */
static int add_ending(struct outcome *outcome, const struct child_end *end, uint32_t timeout_ms)
{
    AUTO_FREE char *ending = child_end_text(end, timeout_ms);
    AUTO_FREE char *words =
        end->timed_out && !*end->output
            ? strdup("the time limit applies to all calls of the test case together; on a busy machine, raise "
                     "--timeout")
            : last_words(end->output);
    AUTO_FREE char *pending =
        end->timed_out && outcome->waits ? text_format("%s: %s was still pending", ending, outcome->waits) : NULL;
    const char *message = outcome->crash && !end->timed_out ? outcome->crash : pending ? pending : ending;
    return message ? outcome_add_failure(outcome, NULL, outcome->crash_slot, message, words) : MEMORIES_NO_MEMORY;
}

/* A plugin must not print to standard output, which belongs to the host program and may be read by another one. */
static int add_printed(struct outcome *outcome, const struct child_end *end)
{
    if (!*end->printed)
        return 0;
    AUTO_FREE char *words = last_words(end->printed);
    AUTO_FREE char *message =
        text_format("the plugin wrote to standard output%s%s", words ? "; " : "", words ? words : "");
    return message ? outcome_add_failure(outcome, RULE_MESSAGES, NULL, message,
                                         "send messages to the operator with host->log")
                   : MEMORIES_NO_MEMORY;
}

/* Empties a text that shows a secret, so that no other finding quotes it. */
static int add_printed_secret(struct outcome *outcome, char *text, const char *stream)
{
    const char *name = needles_find(outcome->needles, text, strlen(text));
    if (!name)
        return 0;
    *text = '\0';
    AUTO_FREE char *message = text_format("the plugin wrote %s, or a part of it, to %s", name, stream);
    return message ? outcome_add_failure(outcome, RULE_SECRETS, NULL, message, NULL) : MEMORIES_NO_MEMORY;
}

int outcome_read(struct outcome *outcome, struct child_end *end, uint32_t timeout_ms)
{
    outcome->findings = json_object_new_array();
    outcome->left = json_object_new_object();
    outcome->needles = json_object_new_object();
    if (!outcome->findings || !outcome->left || !outcome->needles)
        return MEMORIES_NO_MEMORY;
    take_report(outcome, end->report);
    return add_printed_secret(outcome, end->output, "standard error") ||
           add_printed_secret(outcome, end->printed, "standard output") ||
           (!outcome->ended && !end->interrupted && add_ending(outcome, end, timeout_ms)) || add_printed(outcome, end);
}

/* Gives each failure its rule, and the configuration that has led to it. */
static int complete_failures(const struct outcome *outcome, const char *rule)
{
    int failed = 0;
    json_each(outcome->findings, finding) {
        if (!json_says(finding, "severity", "failure"))
            continue;
        if (!json_get(finding, "rule"))
            failed |= json_set_string(finding, "rule", rule);
        failed |= json_set_optional_ref(finding, "config", outcome->sample);
    }
    return failed;
}

int outcome_record(const struct outcome *outcome, json_object *document)
{
    const struct check_case *check_case = outcome->check_case;
    bool has_failed = json_find(outcome->findings, "severity", "failure");
    const char *reason = has_failed ? NULL : outcome->skip ? outcome->skip : outcome->inapplicable;
    const char *word = has_failed ? "failed" : outcome->skip ? "skipped" : reason ? "inapplicable" : "passed";
    return complete_failures(outcome, check_case->rule) ||
           json_add_object(json_get(document, "cases"), JSON_TEXT("name", check_case->name),
                           JSON_TEXT("title", check_case->title), JSON_TEXT("rule", check_case->rule),
                           JSON_TEXT("outcome", word), JSON_TEXT("reason", reason),
                           JSON_REF("findings", outcome->findings)) ||
           json_set_int(document, word, json_get_int(document, word, 0) + 1);
}
