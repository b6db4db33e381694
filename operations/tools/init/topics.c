/* topics.c - collects what is not settled, so that each topic makes one decision */
#include <string.h>

#include "operations/tools/init/project.h"

#define NAMES_SHOWN 16

static const struct {
    const char *name, *text;
} topics[TOPIC_COUNT] = {
    [TOPIC_REQUIRED] = { "required", "the project requires these variables, some perhaps only for an optional "
                                     "feature; set the variables that apply in `environment`" },
    [TOPIC_DIRECTORY] = { "directory", "the application may write to these directories, which are read-only or lost at "
                                       "each update; add the directories that hold data to `keep`" },
    [TOPIC_PLACE] = { "place",
                      "these settings may define where data is stored; make sure that each points into a directory "
                      "that is listed in `keep`" },
    [TOPIC_DATABASE] = { "database", "these settings may not point to the database that is deployed; set the host, "
                                     "role, name and type in the settings that the application uses" },
    [TOPIC_SERVER] = { "server", "no server is deployed for these dependencies; if the application needs one, add "
                                 "`database: postgresql`, `cache: redis` or a service with its `image`, and set the "
                                 "connection variables" },
    [TOPIC_STORE] = { "store", "these settings assume features that the database, cache or storage may lack; provide "
                               "the features, or change the settings" },
    [TOPIC_FRONT_END] = { "front end",
                          "these front ends are not built; if the application serves them, give `build` the `tools` "
                          "{ node: project }, and a `command` that runs npm install && npm run build in their "
                          "directories" },
    [TOPIC_TOOL] = { "tool", "the project also uses these tools, which this build may lack; add the required tools "
                             "to `build.tools` or `packages`, or select a Dockerfile with --use" },
    [TOPIC_IGNORED] = { "ignored",
                        "the application may need these files, which .memoriesignore excludes; create the required "
                        "files, and add a line !/FILE for each" },
    [TOPIC_FILE] = { "file", "the project expects these files, but they are not deployed; create the required files "
                             "and ship them; to mount one into an image, list \"%p/FILE:PATH\" in `volumes`" },
    [TOPIC_WRITTEN_KEY] = { "written key", "these keys and passwords have a value that anyone who reads the project "
                                           "knows; replace each "
                                           "value (for an environment variable, write \"secret:NAME\")" },
    [TOPIC_OWN_KEY] = { "own key", "these secrets are not set, so they have a default or no value; setting one may "
                                   "enable a feature. \"secret:NAME\" generates a random value, so for a value that "
                                   "a third party issues, also deploy with --secret NAME=FILE" },
    [TOPIC_KEY_FORM] = { "key form",
                         "these secret keys are generated as 32 random letters and digits; if a key needs another "
                         "format, such as a hash or 64 hexadecimal digits, deploy with --secret NAME=FILE" },
    [TOPIC_ACCESS] = { "access", "the site is public as soon as it is deployed; register the first account at once, "
                                 "replace default passwords, and restrict open access" },
    [TOPIC_ADDRESS] = { "address", "the names of these settings suggest that they hold the site's public address; "
                                   "check what each is for before you set it" },
    [TOPIC_START] = { "start", "the command of the service `web` is a guess, and the project's own files start the "
                               "application differently; if the application needs those arguments or steps, correct "
                               "`services`" },
    [TOPIC_TIMER] = { "timer", "the project expects cron to call these commands or URLs, but nothing is scheduled; "
                               "add the required ones to `jobs`, using curl for a URL" },
    [TOPIC_STEP] = { "step", "memories.yaml does not seem to cover these steps of the project's instructions" },
    [TOPIC_COMMAND] = { "command",
                        "init found nothing that runs these commands of the project; add the required "
                        "commands to `services`, `release` or `jobs`, or run them once with `memories run`" },
    [TOPIC_PORT] = { "port", "these ports are closed; if the site listens on one of them, set it as `port`; to open "
                             "another port, add `publish: [\"OUTER:PORT\"]` to the service `web`" },
    [TOPIC_FOREIGN_KEY] = { "foreign key",
                            "these keys are not set, and may belong to third-party services; uncomment the "
                            "keys that the application needs, and deploy with --secret NAME=FILE" },
    [TOPIC_TAKEN] = { "taken",
                      "these settings are taken unchanged from the project's files; make sure that they suit your "
                      "site" },
    [TOPIC_OPTION] = { "option", "the project's instructions mention these variables, which are not set; set the "
                                 "variables that you use" },
    [TOPIC_FEATURE] = { "feature", "init guesses that these variables are optional, and does not set them" },
};

void topics_add(struct project *project, enum topic topic, const char *file, const char *name, const char *detail)
{
    /* A password for visitors belongs beside the variables that switch its login on. */
    if (topic == TOPIC_OWN_KEY && rules_match(project, name, "{login_password}")) {
        topic = TOPIC_ACCESS;
        detail = "not set";
    }

    json_object *known = json_get(project->unsettled, name);
    if (known && json_object_get_int(json_get(known, "topic")) <= (int)topic)
        return;

    bool is_open_key = topic == TOPIC_WRITTEN_KEY || topic == TOPIC_OWN_KEY;
    if (is_open_key && variables_is_own_key(project, settings_normalize(project, name)))
        project_state(project, "has_open_key", "yes");

    if (topic == TOPIC_ACCESS)
        project_state(project, "has_sign_of_access", "yes");

    if (is_open_key && rules_match(project, name, "^PASSWORD$|ADMIN"))
        project_state(project, "has_first_account", "yes");

    if (topic == TOPIC_DIRECTORY && rules_match(project, name, "{data_name}"))
        project_state(project, "has_open_data", "yes");

    const char *shown = detail ? project_format(project, "%s (%s)", name, detail) : name;
    project->no_memory |=
        json_set_new(project->unsettled, name,
                     json_build(JSON_INT("topic", topic), JSON_TEXT("file", file), JSON_TEXT("shown", shown))) != 0;
}

void topics_add_by_name(struct project *project, const char *topic, const char *file, const char *name)
{
    for (enum topic i = 0; i < TOPIC_COUNT; i++) {
        if (!strcmp(topics[i].name, topic))
            topics_add(project, i, file, name, NULL);
    }
}

/* {file: [name]} */
static json_object *group_by_file(struct project *project, enum topic topic)
{
    json_object *files = project_new_object(project);
    json_each_member(project->unsettled, name, entry) {
        if (json_object_get_int(json_get(entry, "topic")) != (int)topic)
            continue;
        json_object *names = json_ensure_array(files, json_get_string(entry, "file"));
        project->no_memory |= json_add_string(names, json_get_string(entry, "shown")) != 0;
    }
    return files;
}

static void pose(struct project *project, enum topic topic)
{
    json_object *files = group_by_file(project, topic);
    const char *first = NULL;
    const char *text = topics[topic].text;

    json_each_member(files, file, names) {
        const char *list = syntax_join(project, names, ", ", NAMES_SHOWN);
        if (first)
            text = project_format(project, "%s; in %s: %s", text, file, list);
        else
            text = project_format(project, "%s: %s", text, list);
        first = first ?: file;
    }
    if (first && topic == TOPIC_FEATURE)
        project_say(project, first, "%s", text);
    else if (first)
        project_ask(project, first, "%s", text);
}

void topics_pose(struct project *project)
{
    for (enum topic topic = 0; topic < TOPIC_COUNT; topic++)
        pose(project, topic);
}
