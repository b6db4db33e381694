/* ask.c - reports of cases, and calls of the plugin's slots */
#include <stdarg.h>
#include <string.h>

#include "common/base/array.h"
#include "common/base/buffer.h"
#include "common/base/io.h"
#include "common/base/variadic.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/loader/slot.h"
#include "core/validator/schema.h"
#include "operations/config/config.h"
#include "operations/pki/pki.h"
#include "sdk/check/check.h"
#include "sdk/check/driver/driver.h"

/* ---- Saying ------------------------------------------------------------------------------------------------------ */

void check_report(int report, const char *format, ...)
{
    AUTO_BUFFER struct buffer line = { 0 };
    VARIADIC_CALL(format, buffer_vprintf, &line);
    buffer_add(&line, "\n");
    if (!line.failed)
        write_all(report, line.data, line.length); /* it fails if the parent process has ended */
}

static void say(struct check *check, json_object *line)
{
    AUTO_FREE char *text = line ? json_text(line) : NULL;
    check_report(check->report, "%s", text ? text : "{\"no_memory\":true}");
}

PRINTF_LIKE(6, 0)
static void say_finding(struct check *check, const char *severity, const char *rule, const char *slot, const char *hint,
                        const char *format, va_list arguments)
{
    AUTO_FREE char *text = text_vformat(format, arguments);
    AUTO_FREE char *traceback = text ? tracebacks_find(text) : NULL;
    AUTO_JSON json_object *line = json_build(
        JSON_OBJECT("finding", JSON_TEXT("severity", severity), JSON_TEXT("rule", rule), JSON_TEXT("slot", slot),
                    JSON_TEXT("message", text), JSON_TEXT("hint", hint), JSON_OPTIONAL_TEXT("output", traceback)));
    say(check, line);
}

bool check_fail(struct check *check, const char *slot, const char *hint, const char *format, ...)
{
    VARIADIC_CALL(format, say_finding, check, "failure", NULL, slot, hint);
    check->failed = true;
    return false;
}

void check_break(struct check *check, const char *rule, const char *slot, const char *hint, const char *format, ...)
{
    VARIADIC_CALL(format, say_finding, check, "failure", rule, slot, hint);
    check->failed = true;
}

bool check_no_memory(struct check *check)
{
    return check_fail(check, NULL, NULL, "the check itself ran out of memory");
}

bool check_advise(struct check *check, const char *slot, const char *hint, const char *format, ...)
{
    VARIADIC_CALL(format, say_finding, check, "advice", NULL, slot, hint);
    return true;
}

void check_skip(struct check *check, const char *format, ...)
{
    AUTO_FREE char *reason = VARIADIC_TEXT(format);
    AUTO_JSON json_object *line = json_object_new_object();
    say(check, json_set_string(line, "skip", reason) ? NULL : line);
    check->skipped = true;
}

void check_not_applicable(struct check *check, const char *reason)
{
    free(STEAL(check->inapplicable));
    text_keep(&check->inapplicable, reason);
}

static char *error_words(const memories_error *error)
{
    const char *where = memories_error_where(error), *cause = memories_error_cause(error);
    return text_format("%s%s%s%s%s", where ? where : "", where ? ": " : "", memories_error_message(error),
                       cause ? ": " : "", cause ? cause : "");
}

/* The error's hint, unless it is the core's advice for users who have a defective plugin: this is no help for its
 * author. */
static const char *hint_for_author(const memories_error *error)
{
    return error && error->hint_names_author ? NULL : memories_error_hint(error);
}

bool check_fail_error(struct check *check, const char *slot, memories_error *error)
{
    AUTO_FREE char *words = error_words(error);
    tracebacks_remember(error);
    check_fail(check, slot, hint_for_author(error), "%s", words ? words : memories_error_message(error));
    memories_error_free(error);
    return false;
}

void check_judge_error(struct check *check, const char *slot, memories_error *error)
{
    switch (memories_error_code(error)) {
    case MEMORIES_DENIED:
    case MEMORIES_TRANSIENT:
    case MEMORIES_TIMEOUT:
    case MEMORIES_THROTTLED:
    case MEMORIES_QUOTA:
    case MEMORIES_CAPACITY: {
        AUTO_FREE char *words = error_words(error);
        check_skip(check, "%s: %s", slot, words ? words : "");
        memories_error_free(error);
        break;
    }
    default:
        check_fail_error(check, slot, error);
    }
}

void check_told_error(struct check *check, const char *slot, const memories_error *error)
{
    const char *message = memories_error_message(error), *end = message + strlen(message);
    if (memories_error_code(error) == MEMORIES_NO_MEMORY)
        return;
    if (!error->message || !*message)
        check_break(check, RULE_ERRORS, slot, "give the error a message that says what failed, and why",
                    "the plugin reported an error (%s) without a message",
                    memories_code_name(memories_error_code(error)));
    else if (end[-1] == '.' || strchr(message, '\n'))
        check_break(check, RULE_ERRORS, slot,
                    "write the error message as one sentence without a final period, because memories prints "
                    "other text around the message",
                    "the message of an error is not a plain sentence: \"%s\"", message);
    else if (end - message > 500)
        check_break(check, RULE_ERRORS, slot, "put the service's original error text into `cause`",
                    "the message of an error is too long: %zu characters", (size_t)(end - message));
}

bool check_is_defect(const memories_error *error)
{
    return error && error->is_defect;
}

void check_refusal(struct check *check, const char *slot, const memories_error *error)
{
    if (check_is_defect(error))
        check_break(check, RULE_ERRORS, slot, NULL, "%s", memories_error_message(error));
    else if (error)
        check_told_error(check, slot, error);
}

/* ---- Slots ------------------------------------------------------------------------------------------------------- */

#define PROVIDER(slot) #slot, MEMORIES_PLUGIN_PROVIDER, true
#define TOPOLOGY(slot) #slot, MEMORIES_PLUGIN_TOPOLOGY, false

const struct check_document_slot check_document_slots[] = {
    { PROVIDER(prepare), false, false },  { PROVIDER(lower), true, false },        { PROVIDER(discover), false, false },
    { PROVIDER(metrics), false, false },  { PROVIDER(logs), false, true },         { PROVIDER(doctor), false, false },
    { PROVIDER(estimate), false, false }, { PROVIDER(programs), false, false },    { PROVIDER(enter), false, true },
    { TOPOLOGY(plan), true, false },      { TOPOLOGY(converge), false, false },    { TOPOLOGY(status), false, false },
    { TOPOLOGY(release), false, true },   { TOPOLOGY(service_logs), false, true }, { TOPOLOGY(act), false, true },
    { TOPOLOGY(backup), false, true },
};
const size_t check_document_slot_count = ARRAY_COUNT(check_document_slots);

const struct check_document_slot *check_slot(const char *name)
{
    return ARRAY_FIND(check_document_slots, check_document_slot_count, name, name);
}

json_object *check_call(struct check *check, const struct check_document_slot *slot, void *instance,
                        json_object *request, memories_error **error)
{
    json_object *result = NULL;
    if (call_instance_document(check->plugin, &check->environment, slot->name, instance, request, &result, error))
        return NULL;
    return result || (result = json_object_new_object()) ? result : error_null(error);
}

bool check_has_slot(const struct check *check, const struct check_document_slot *slot)
{
    return slot_is_filled(check->plugin, slot_find(slot->kind, slot->name));
}

void check_try(struct check *check, const struct check_document_slot *slot, void *instance, json_object *request)
{
    AUTO_ERROR memories_error *error = NULL;
    json_object_put(check_call(check, slot, instance, request, &error));
    check_refusal(check, slot->name, error);
}

json_object *check_ask(struct check *check, const char *slot, void *instance, json_object *request)
{
    const struct check_document_slot *known = check_slot(slot);
    memories_error *error = NULL;
    json_object *result = check_call(check, known, instance, request, &error);
    if (result)
        return result;
    if (!known->may_refuse || memories_error_code(error) == MEMORIES_INTERNAL) {
        check_judge_error(check, slot, error);
        return NULL;
    }
    check_told_error(check, slot, error);
    memories_error_free(error);
    return json_object_new_object();
}

/* ---- Requests ---------------------------------------------------------------------------------------------------- */

json_object *check_request(struct check *check, const char *deployment)
{
    return json_build(JSON_INT("version", 1), JSON_TEXT("deployment", deployment));
}

json_object *check_plan_request(struct check *check, const char *deployment)
{
    AUTO_JSON json_object *request = check_request(check, deployment);
    return json_set(request, "config", json_ref(check->subject->config)) ? NULL : STEAL(request);
}

bool check_open(struct check *check, const char *deployment, void **instance)
{
    AUTO_JSON json_object *request = check_request(check, deployment);
    memories_error *error = NULL;
    /* the check itself reads objects that were never created, and the provider must not count them as hidden */
    if (json_set_string(request, "state_dir", check->subject->state_dir) ||
        json_set_int(request, "consistent_after_s", 0) ||
        json_set(request, "config", json_ref(check->subject->config)) || driver_complete_opening(check, request))
        error_no_memory(&error);
    else if (!call_open(check->plugin, &check->environment, request, instance, &error))
        return true;
    check_judge_error(check, "open", error);
    return false;
}

void check_close(struct check *check, void *instance)
{
    call_close(check->plugin, instance);
}

char *check_secrets_directory(const struct check *check, const char *deployment)
{
    return text_format("%s/secrets/%s", check->subject->state_dir, deployment);
}

struct secrets *check_secrets(struct check *check, const char *deployment, json_object *spec, json_object *choices)
{
    AUTO_FREE char *directory = check_secrets_directory(check, deployment);
    memories_error *error = NULL;
    struct secrets *secrets = directory ? secrets_open(directory, deployment, &error) : NULL;
    if (secrets && !secrets_prepare_for(secrets, spec, choices, RENEW_NOTHING, &error))
        return secrets;
    if (!directory)
        error_no_memory(&error);
    secrets_free(secrets);
    check_fail_error(check, NULL, error);
    return NULL;
}

/* ---- Documents --------------------------------------------------------------------------------------------------- */

struct schema *check_config_schema(const struct check *check, memories_error **error)
{
    /* The description of the other plugin of a pair, which adds nothing. */
    static const char nothing[] = "{\"version\": 1, \"resource_types\": {\"none.none\": {}}}";
    AUTO_JSON json_object *other = json_parse(nothing, "a description", error);
    bool provider = check->plugin->kind == MEMORIES_PLUGIN_PROVIDER;
    AUTO_JSON json_object *joined = other ? config_schema_combine(provider ? other : check->plugin->description,
                                                                  provider ? check->plugin->description : other, error)
                                          : NULL;
    return joined ? schema_compile(joined, "the configuration's schema", error) : NULL;
}

struct problems {
    struct check *check;
    const char *slot;
};

static void on_problem(const struct schema_problem *problem, void *user_data)
{
    const struct problems *problems = user_data;
    check_break(problems->check, RULE_DOCUMENTS, problems->slot,
                problem->hint ? problem->hint : "see docs/sdk/documents.md for the format of this JSON document",
                "%s: %s", problem->path, problem->message);
}

bool check_schema(struct check *check, const char *slot, const char *schema_text, const char *name,
                  json_object *document)
{
    memories_error *error = NULL;
    AUTO_JSON json_object *parsed = json_parse(schema_text, name, &error);
    AUTO_SCHEMA struct schema *schema = parsed ? schema_compile(parsed, name, &error) : NULL;
    if (!schema)
        return check_fail_error(check, slot, error);
    struct problems problems = { check, slot };
    return !schema_check(schema, document, name, on_problem, &problems);
}
