/* variables.c - the names of a project's variables. Their values are a developer's, or secret, and are never taken. */
#include <ctype.h>
#include <string.h>

#include "operations/tools/init/project.h"

#define NAME_BYTES_MAX 63

static bool sounds_secret(const char *name)
{
    return strstr(name, "SECRET") || strstr(name, "PASSW") ||
           text_is_listed(strrchr(name, '_') ? strrchr(name, '_') + 1 : name,
                          (const char *const[]){ "KEY", "TOKEN", "PASS", "SALT", NULL });
}

/* What `database` offers for a name like DB_HOST, or NULL. */
static const char *find_database_value(const char *name)
{
    static const char *const prefixes[] = { "DB_", "DATABASE_", "POSTGRES_", "PG", NULL };
    for (const char *const *prefix = prefixes; *prefix; prefix++) {
        const char *part = text_after(name, *prefix);
        if (!part)
            continue;
        if (text_is_listed(part, (const char *const[]){ "HOST", "HOSTNAME", "SERVER", NULL }))
            return "%d/.database/live";
        if (text_is_listed(part, (const char *const[]){ "NAME", "DATABASE", "DB", "USER", "USERNAME", NULL }))
            return "app";
        if (!strcmp(part, "PORT"))
            return "5432"; /* a part of the socket's name */
    }
    return NULL;
}

/* A random value in a URL or a switch would only break the application. */
static void add_variable(struct project *project, const char *file, const char *name)
{
    if (text_is_listed(name, (const char *const[]){ "PORT", "PATH", "HOME", NULL }) ||
        json_get(json_get(project->workload, "environment"), name) ||
        (!strcmp(name, "DATABASE_URL") && json_get(project->workload, "database")))
        return;
    const char *value = json_get(project->workload, "database") ? find_database_value(name) : NULL;
    project->no_memory |= json_set_string(project->variables, "name", name) != 0;
    if (rules_hold(project, "$name ~ ^{public}")) {
        project_say(project, file, "%s is public, and not set; the pages get the value that it has in `environment`",
                    name);
    } else if (json_get(project->workload, "cache") && text_begins_with(name, "REDIS_")) {
        if (strcmp(name, "REDIS_URL"))
            project_say(project, file, "%s is not set; have the application read REDIS_URL, which `cache` gives", name);
    } else if (value) {
        project_set_variable(project, name, value, *value == '%' ? UNUSED_VALUE : value);
        project_say(project, file, "%s is that of the node's database", name);
    } else if (sounds_secret(name) && json_get(project->workload, "static")) {
        project_say(project, file, "%s is not set: a static site has no program that could keep a secret", name);
    } else if (sounds_secret(name)) {
        project_set_variable(project, name, project_format(project, "secret:%s", name), UNUSED_VALUE);
        project_say(project, file, "%s is a secret: random, unless you deploy with --secret %s=FILE", name, name);
    } else {
        project_say(project, file, "%s is not set; if it is needed, add it to `environment`", name);
    }
}

static void add_once(struct project *project, const char *file, const char *name, json_object *seen)
{
    if (!name || !isupper((unsigned char)*name) || name[strspn(name, UPPER_CASE "0123456789_")] ||
        strlen(name) > NAME_BYTES_MAX || json_get(seen, name))
        return;
    project->no_memory |= json_set_bool(seen, name, true) != 0;
    add_variable(project, file, name);
}

/* A value in quotes, or a pasted key, may have further lines, which can look like assignments. */
static const char *end_of_value(const char *at)
{
    if (*at && strchr("\"'`", *at)) {
        for (char quote = *at++; *at && *at != quote; at++)
            at += *at == '\\' && at[1];
    } else if (text_begins_with(at, "-----BEGIN")) {
        const char *end = strstr(at, "-----END");
        at = end ? end : at + strlen(at);
    }
    return at + strcspn(at, "\n");
}

static void read_names(struct project *project, const char *file, json_object *seen)
{
    for (const char *at = project_read(project, file); *(at += strspn(at, " \t\n")); at = end_of_value(at)) {
        const char *exported = text_after(at, "export "), *word = exported ? exported + strspn(exported, " ") : at;
        size_t length = strspn(word, WORD_CHARACTERS ".-");
        const char *value = text_after(word + length + strspn(word + length, " \t"), "=");
        if (!value)
            continue;
        at = value + strspn(value, " \t");
        add_once(project, file, project_format(project, "%.*s", (int)length, word), seen);
    }
}

void guess_variables(struct project *project)
{
    static const char *const files[] = { ".env",      ".env.example", ".env.sample", ".env.template",
                                         ".env.dist", ".example.env", NULL };
    json_object *seen = project_keep(project, json_object_new_object());
    for (const char *const *file = files; *file; file++)
        read_names(project, *file, seen);
    json_each(rules_find_all(project, "{demanded}"), variable)
        add_once(project, json_get_string(variable, "file"), json_get_string(variable, "name"), seen);
}
