/* program_hint.c - gives the commands and options in a hint the names that they have in memories.h */
#include <string.h>

#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "core/base/hint_options.h"
#include "core/base/hint_parts.h"
#include "core/base/json.h"

/* The function of any other command is memories_VERB. The first row that fits counts. */
static const struct function {
    const char *verb;
    const char *option; /* the row is for the command with this option, which the function stands for too; or NULL */
    const char *name;
} functions[] = {
    { "doctor", "trial", "memories_trial" },
    { "env", NULL, "memories_environment" },
    { "exec", NULL, "memories_exec_command" },
    { "logs", "console", "memories_log_lines" },
    { "logs", "service", "memories_log_lines" },
    { "logs", "since", "memories_log_lines" },
    { "logs", "until", "memories_log_lines" },
    { "metrics", NULL, "memories_metrics_get" },
    { "plan", "deployment", "memories_plan_update" },
    { "rollback", "dry-run", "memories_plan_roll_back" },
    { "rollback", NULL, "memories_roll_back_to" },
    { "run", "job", "memories_job_command" },
    { "run", NULL, "memories_run_command" },
    { "services", NULL, "memories_services_get" },
    { "show", "audit", "memories_audit" },
    { "show", "reveal", "memories_secret" },
    { "update", "rollback", "memories_roll_back" },
};

static struct function function_of(json_object *part, const char *verb)
{
    if (!strcmp(verb, "recover") && !json_count(json_get(part, "arguments")) && json_count(json_get(part, "options")))
        return (struct function){ verb, NULL, "memories_discover" };
    for (size_t i = 0; i < ARRAY_COUNT(functions); i++)
        if (!strcmp(functions[i].verb, verb) &&
            (!functions[i].option || json_find(json_get(part, "options"), "name", functions[i].option)))
            return functions[i];
    return (struct function){ verb, NULL, NULL };
}

/* The words after "--" come as an option that no table has. */
static struct option_traits traits_of(const char *name, const char *verb)
{
    const struct hint_option *option = hint_option_find(name, strlen(name), verb);
    return option ? option->traits : (struct option_traits){ 0 };
}

/* implied: an option that needs no words unless it has a value, or NULL. */
static void append_options(struct buffer *text, json_object *part, const char *implied, const char *separator)
{
    json_each(json_get(part, "options"), option) {
        const char *name = json_get_string(option, "name");
        const char *value = json_get_string(option, "value");
        const struct option_traits traits = traits_of(name, json_get_string(part, "command"));
        const char *words = traits.c_name ? traits.c_name : name;
        if (!*words || (!value && text_equals(implied, name)))
            continue;

        buffer_printf(text, "%s%s", separator, words);
        if (value)
            buffer_printf(text, " %s", value);
        if (traits.c_setter)
            buffer_printf(text, " (%s)", traits.c_setter);
        separator = " and ";
    }
}

static void append_call(struct buffer *text, json_object *part, const char *verb)
{
    const struct function function = function_of(part, verb);
    if (function.name)
        buffer_add(text, function.name);
    else if (text_begins_with(verb, "state "))
        buffer_printf(text, "memories_state_%s", verb + strlen("state "));
    else
        buffer_printf(text, "memories_%s", verb);
    json_each_string(json_get(part, "arguments"), argument)
        buffer_printf(text, " %s", argument);
    append_options(text, part, function.option, " with ");
}

static void append_part(struct buffer *text, json_object *part)
{
    const char *verb = json_get_string(part, "command");
    size_t length = text->length;
    if (verb)
        append_call(text, part, verb);
    else
        append_options(text, part, NULL, "");
    if (text->length == length)
        buffer_add(text, json_get_string(part, "text"));
}

char *memories_error_program_hint(const memories_error *error)
{
    const char *hint = memories_error_hint(error);
    AUTO_JSON json_object *parts = hint ? hint_parts(hint) : NULL;
    struct buffer text = { 0 };
    json_each(parts, part)
        append_part(&text, part);
    return parts ? buffer_take(&text) : NULL;
}
