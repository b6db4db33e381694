/* complete.c - completion for all shells, see complete.h */
#include "cli/completion/complete.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>

#include "cli/arguments.h"
#include "cli/completion/complete_set.h"
#include "cli/passphrase.h"
#include "cli/report.h"
#include "common/base/json.h"
#include "common/base/text.h"

/* Then the cache of shared state has to do: somebody waits at the keyboard. */
#define LIST_TIMEOUT_S 2

/* The statuses that memories_wait takes, and those that `memories list` shows. */
static const char *const awaited_statuses[] = { "running", "stopped",     "degraded", "starting",
                                                "failed",  "interrupted", "deleted",  NULL };
static const char *const listed_statuses[] = { "running",     "stopped",    "degraded",  "starting", "failed",
                                               "interrupted", "deploying",  "updating",  "scaling",  "healing",
                                               "rotating",    "restarting", "restoring", "resuming", "stopping",
                                               "deleting",    NULL };
static const char *const metrics[] = { "cpu_utilization", "memory_usage", "disk_io", "network_traffic", NULL };

/* word: NULL offers nothing. */
static void offer(const char *prefix, const char *typed, const char *word, const char *description)
{
    if (text_begins_with(word, typed))
        printf("%s%s\t%s\n", prefix, word, description ? description : "");
}

/* words: ends with NULL. */
static void offer_each(const char *prefix, const char *typed, const char *const *words)
{
    for (; *words; words++)
        offer(prefix, typed, *words, NULL);
}

static void offer_commands(const char *typed)
{
    for (size_t i = 0; i < command_count; i++)
        offer("", typed, commands[i].name, commands[i].summary);
}

static void offer_options(const char *typed, struct option_set options)
{
    for (int id = 0; id < OPTION_COUNT; id++)
        if (options.has[id])
            offer("--", typed, option_descriptions[id].name, option_descriptions[id].help);
}

/* The program's context, without progress and errors; created at the first call. NULL if there can be none. */
static memories_context *quiet_context(struct program *program)
{
    struct memories_context_options options = MEMORIES_CONTEXT_OPTIONS_INIT;
    options.state_dir = program_value(program, OPTION_STATE_DIR);
    options.plugin_path = program_value(program, OPTION_PLUGIN_PATH);
    if (!program->context)
        program->context = passphrase_new_context(&options, NULL);
    return program->context;
}

static void offer_deployments(memories_context *context, const char *prefix, const char *typed, bool with_ids)
{
    memories_context_set_timeout(context, LIST_TIMEOUT_S);
    memories_deployment_list *list = memories_list(context, NULL);
    for (size_t i = 0; list && i < memories_deployment_list_count(list); i++) {
        const memories_deployment *one = memories_deployment_list_at(list, i);
        const char *name = memories_deployment_name(one);
        char about[160];
        snprintf(about, sizeof about, "%s%s%s on %s, %s", name ? name : "", name ? ": " : "",
                 memories_deployment_type(one), memories_deployment_provider(one), memories_deployment_status(one));
        if (with_ids)
            offer(prefix, typed, memories_deployment_id(one), about);
        offer(prefix, typed, name, memories_deployment_id(one));
    }
    memories_deployment_list_free(list);
}

static void offer_plugins(memories_context *context, const char *prefix, const char *typed, const char *kind)
{
    AUTO_JSON json_object *list = document_take(memories_plugins(context, NULL));
    json_each(list, element)
        if (json_says(element, "kind", kind) && json_says(element, "status", "ok"))
            offer(prefix, typed, json_get_string(element, "name"), kind);
}

/* Offers the elements of a document's array, or their member `key` with the member `about`. Takes the document over. */
static void offer_elements(const char *prefix, const char *typed, json_object *document, const char *array,
                           const char *key, const char *about)
{
    json_each(json_get(document, array), element)
        offer(prefix, typed, json_object_get_string(key ? json_get(element, key) : element),
              about ? json_get_string(element, about) : NULL);
    json_object_put(document);
}

static void offer_jobs(memories_context *context, const char *id, const char *prefix, const char *typed)
{
    AUTO_JSON json_object *document = document_of_config(memories_export(context, id, NULL));
    json_each_member(json_get(json_get(json_get(document, "config"), "workload"), "jobs"), name, job) {
        offer(prefix, typed, name, json_get_string(job, "at"));
    }
}

static void offer_environments(memories_context *context, const char *file, const char *prefix, const char *typed)
{
    struct stat info;
    if (stat(file, &info) || !S_ISREG(info.st_mode))
        return;
    AUTO_JSON json_object *whole = document_of_config(memories_config_load(context, file, NULL));
    json_each_member(json_get_object(whole, "environments"), name, overlay)
        offer(prefix, typed, name, NULL);
}

/* path: as for complete_set. */
static void offer_assignments(struct program *program, const char *prefix, const char *path, const char *typed)
{
    if (quiet_context(program))
        complete_set(program, program->context, prefix, path, typed);
}

/* Offers the words that only the library knows. */
static void offer_from_library(struct program *program, enum words kind, const char *prefix, const char *typed)
{
    memories_context *context = quiet_context(program);
    const char *id = program->settings.argument_count ? program->settings.arguments[0] : NULL;
    if (!context)
        return;
    if (kind == WORDS_DEPLOYMENT || kind == WORDS_NAME)
        offer_deployments(context, prefix, typed, kind == WORDS_DEPLOYMENT);
    else if (kind == WORDS_TOPOLOGY || kind == WORDS_PROVIDER)
        offer_plugins(context, prefix, typed, kind == WORDS_TOPOLOGY ? "topology" : "provider");
    else if (id && kind == WORDS_ENVIRONMENT)
        offer_environments(context, program->settings.arguments[program->settings.argument_count - 1], prefix, typed);
    else if (id && kind == WORDS_RELEASE)
        offer_elements(prefix, typed, document_take(memories_releases(context, id, NULL)), "releases", "number", "at");
    else if (id && kind == WORDS_JOB)
        offer_jobs(context, id, prefix, typed);
    else if (id && kind == WORDS_NODE)
        offer_elements(prefix, typed, document_of_deployment(context, id), "resources", "node", "state");
    else if (id)
        offer_elements(prefix, typed, document_of_deployment(context, id), "service_names", NULL, NULL);
}

static void offer_action(struct program *program, const struct action_word *word)
{
    if (quiet_context(program))
        complete_action(program, program->context, word);
}

static void offer_state(struct program *program, const char *typed)
{
    static const char *const verbs[] = { "forget", "init", "join", "leave", "pull", "push", "rekey", "reset", NULL };
    const char *verb = program->settings.argument_count ? program->settings.arguments[0] : NULL;
    if (!verb)
        offer_each("", typed, verbs);
    else if (!strcmp(verb, "push") || !strcmp(verb, "pull"))
        offer_from_library(program, WORDS_DEPLOYMENT, "", typed);
    else if (!strcmp(verb, "init") || !strcmp(verb, "join"))
        puts(":directories");
}

static void offer_words(struct program *program, enum words kind, const char *prefix, const char *typed)
{
    switch (kind) {
    case WORDS_NONE:
        break;
    case WORDS_FILE:
        puts(":files");
        break;
    case WORDS_DIRECTORY:
        puts(":directories");
        break;
    case WORDS_DEPLOYMENT_OR_FILE:
        puts(":files");
        offer_from_library(program, WORDS_DEPLOYMENT, prefix, typed);
        break;
    case WORDS_COMMAND:
        offer_commands(typed);
        break;
    case WORDS_STATE:
        offer_state(program, typed);
        break;
    case WORDS_ON_OFF:
        offer_each(prefix, typed, (const char *const[]){ "on", "off", NULL });
        break;
    case WORDS_METRIC:
        offer_each(prefix, typed, metrics);
        break;
    case WORDS_STATUS:
        offer_each(prefix, typed, listed_statuses);
        break;
    case WORDS_CONDITION:
        for (const char *const *status = awaited_statuses; *status; status++)
            offer(prefix, typed, SHORT_TEXT(32, "status=%s", *status), NULL);
        break;
    case WORDS_SECRET:
        if (strchr(typed, '='))
            puts(":files");
        else if (program->settings.argument_count > 1 && program->command->words[1] == WORDS_ACTION)
            offer_action(program, &(struct action_word){ .prefix = prefix, .typed = typed, .is_secret = true });
        break;
    case WORDS_ASSIGNMENT:
        offer_assignments(program, prefix, NULL, typed);
        break;
    default:
        offer_from_library(program, kind, prefix, typed);
        break;
    }
}

/* The option in a word, with its value after "=" if it has one. OPTION_COUNT if the word is not an option. */
static int option_in(const char *word, struct option_set options, const char **value)
{
    bool is_long = strncmp(word, "--", 2) == 0;
    size_t count = strcspn(word, "=");
    *value = is_long && word[count] == '=' ? word + count + 1 : NULL;
    for (int id = 0; id < OPTION_COUNT; id++) {
        const struct option_description *option = &option_descriptions[id];
        if (!options.has[id])
            continue;
        if (is_long && strlen(option->name) == count - 2 && strncmp(option->name, word + 2, count - 2) == 0)
            return id;
        if (!is_long && word[0] == '-' && option->letter && word[1] == option->letter && !word[2])
            return id;
    }
    return OPTION_COUNT;
}

/* Bash splits a word at each "=", which becomes a word of its own: --for=status=running is five words. */
static bool is_equals(const char *word)
{
    return strcmp(word, "=") == 0;
}

static struct option_set options_of(const struct program *program)
{
    return program->command ? command_options(program->command) : options_in_scopes(SCOPE_ANY);
}

/* How many arguments can be completed. Those of a program that is to be run can't. */
static unsigned words_max(const struct command *command)
{
    return MIN(command_arguments_max(command), ARRAY_COUNT(command->words));
}

/* Where on the command line a word stands. */
struct place {
    int option;       /* the last option with a value, or OPTION_COUNT if another word has come since */
    bool is_value;    /* the word is that value, or a part of it */
    bool is_rest;     /* the value has begun before, and has had a "=" */
    const char *part; /* of the value, the last one before the word */
};

static void read_option(struct program *program, const char *word, struct place *place)
{
    const char *value;
    int option = option_in(word, options_of(program), &value);
    if (option == OPTION_COUNT)
        return;
    if (value)
        settings_add(&program->settings, (enum option_id)option, value);
    else if (option_descriptions[option].argument)
        *place = (struct place){ .option = option, .is_value = true };
}

/* Reads a word before the one to complete, and moves `place` behind it. Returns false if there is nothing to offer. */
static bool read_word(struct program *program, char *word, struct place *place)
{
    if (is_equals(word) && place->option != OPTION_COUNT) {
        place->is_rest |= !place->is_value;
        place->is_value = true;
        return true;
    }
    if (place->is_value) {
        settings_add(&program->settings, (enum option_id)place->option, word);
        place->is_value = false;
        place->part = word;
        return true;
    }
    *place = (struct place){ .option = OPTION_COUNT };
    if (word[0] == '-')
        read_option(program, word, place);
    else if (!program->command)
        return (program->command = command_find(word)) != NULL;
    else if (program->settings.argument_count < words_max(program->command))
        program->settings.arguments[program->settings.argument_count++] = word;
    return true;
}

static void offer_at_value(struct program *program, struct place place, const char *typed)
{
    enum words kind = (enum words)option_descriptions[place.option].words;
    if (!place.is_rest)
        offer_words(program, kind, "", typed);
    else if (kind == WORDS_SECRET)
        puts(":files");
    else if (kind == WORDS_CONDITION)
        offer_each("", typed, awaited_statuses);
    else if (kind == WORDS_ASSIGNMENT && place.part)
        offer_assignments(program, "", place.part, typed);
}

void complete(struct program *program, int count, char **words)
{
    static char *arguments[ARRAY_COUNT(
        ((struct command *)NULL)->words)]; /* static, because the settings point to it after this call */
    const char *value;
    struct place place = { .option = OPTION_COUNT };
    program->settings.arguments = arguments;
    if (count < 1)
        return;
    int before = is_equals(words[count - 1]) ? count : count - 1; /* behind a "=" an empty word is completed */
    for (int i = 0; i < before; i++)
        if (!read_word(program, words[i], &place))
            return;
    const char *typed = before < count ? words[before] : "";
    const struct command *command = program->command;
    int option = option_in(typed, options_of(program), &value);
    if (place.is_value)
        offer_at_value(program, place, typed);
    else if (option != OPTION_COUNT && value)
        offer_words(program, (enum words)option_descriptions[option].words,
                    SHORT_TEXT(64, "--%s=", option_descriptions[option].name), value);
    else if (typed[0] == '-')
        offer_options(typed + strspn(typed, "-"), options_of(program));
    else if (!command)
        offer_commands(typed);
    else if (program->settings.argument_count && command->words[1] == WORDS_ACTION)
        offer_action(program, &(struct action_word){ .prefix = "", .typed = typed, .before = words, .count = before });
    else if (program->settings.argument_count < words_max(command))
        offer_words(program, command->words[program->settings.argument_count], "", typed);
    else if (command_arguments_max(command) > ARRAY_COUNT(command->words)) /* all further ones are like the last */
        offer_words(program, command->words[ARRAY_COUNT(command->words) - 1], "", typed);
}
