/* program_hint.c - gives the commands and options in a hint the names that they have in memories.h */
#include <string.h>

#include "common/base/buffer.h"
#include "common/base/cleanup.h"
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

/* Any other option is an argument of the function, or a member of its options, with about the same name. */
static const struct option {
    const char *name;
    const char *words;    /* NULL: it means nothing to a program */
    const char *function; /* that sets it, or NULL */
} options[] = {
    { "allow-data-loss", "MEMORIES_ALLOW_DATA_LOSS", NULL },
    { "allow-downgrade", "MEMORIES_ALLOW_DOWNGRADE", NULL },
    { "ca", "MEMORIES_ROTATE_AUTHORITY", NULL },
    { "console", "MEMORIES_LOG_CONSOLE", NULL },
    { "env", "environment", "memories_config_set_environment" },
    { "force-new-cluster", "force_new_cluster", NULL },
    { "forget", "MEMORIES_FORGET", NULL },
    { "from", "backup", "memories_config_load_backup" },
    { "from-cache", "MEMORIES_FROM_CACHE", NULL },
    { "isolate", "isolation", "memories_isolate_plugin" },
    { "json", NULL, NULL },
    { "new-disk", "MEMORIES_HEAL_NEW_DISKS", NULL },
    { "keep-on-failure", "MEMORIES_KEEP_ON_FAILURE", NULL },
    { "name", "name", "memories_config_set_name" },
    { "no-wait", "MEMORIES_NO_WAIT", NULL },
    { "passphrase-file", "a passphrase from", NULL },
    { "plugin-path", "plugin_path", "memories_context_new" },
    { "provider", "provider", "memories_config_set_provider" },
    { "region", "region", "memories_config_set" },
    { "reveal", "the secret", NULL },
    { "rollback", "MEMORIES_ROLL_BACK", NULL },
    { "seal", "a passphrase", NULL },
    { "secret", "secret", "memories_config_set_secret" },
    { "set", "setting", "memories_config_set" },
    { "state-dir", "state_dir", "memories_context_new" },
    { "timeout", "timeout", "memories_context_set_timeout" },
    { "topology", "topology", "memories_config_set_topology" },
    { "wait", NULL, NULL },
    { "yes", NULL, NULL },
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

static struct option option_of(const char *name)
{
    for (size_t i = 0; i < ARRAY_COUNT(options); i++)
        if (!strcmp(options[i].name, name))
            return options[i];
    return (struct option){ name, name, NULL };
}

/* implied: an option that needs no words unless it has a value, or NULL. */
static void append_options(struct buffer *text, json_object *given, const char *implied, const char *separator)
{
    json_each(given, one) {
        const struct option option = option_of(json_get_string(one, "name"));
        const char *value = json_get_string(one, "value");
        if (!option.words || (implied && !value && !strcmp(option.name, implied)))
            continue;
        buffer_printf(text, "%s%s%s%s", separator, option.words, value ? " " : "", value ? value : "");
        if (option.function)
            buffer_printf(text, " (%s)", option.function);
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
    append_options(text, json_get(part, "options"), function.option, " with ");
}

static void append_part(struct buffer *text, json_object *part)
{
    const char *verb = json_get_string(part, "command");
    size_t length = text->length;
    if (verb)
        append_call(text, part, verb);
    else
        append_options(text, json_get(part, "options"), NULL, "");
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
