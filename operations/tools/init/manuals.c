/* manuals.c - lists the Compose files, `docker run` lines and variables in a project's manual, see inventory.h */
#include <string.h>

#include "operations/tools/init/inventory.h"

#define LINE_BYTES_MAX 4000

struct manual {
    struct project *project;
    const char *file;
    const char *rest; /* of its text */
};

/* The line `services:` at the start of the rest, with those that are indented below it. */
static bool read_compose(struct manual *manual)
{
    size_t indent = strspn(manual->rest, " ");
    const char *end = manual->rest;
    do {
        end += strcspn(end, "\n");
        end += *end == '\n';
    } while (*end && (strspn(end, " ") > indent || strchr("\n#", end[strspn(end, " ")])) && end[strspn(end, " ")]);

    const char *text = project_format(manual->project, "%.*s", (int)(end - manual->rest), manual->rest);
    struct composition compose = composition_read(manual->project, manual->file, text);
    if (composition_has_application(manual->project, &compose))
        inventory_add_composition(manual->project, &compose);
    else if (!compose.services || !strstr(text, "image:"))
        return false;

    manual->rest = end;
    return true;
}

/* With its continuation lines. */
static const char *next_line(struct manual *manual)
{
    const char *line = project_next_line(manual->project, &manual->rest);
    while (*manual->rest && *line && line[strlen(line) - 1] == '\\' && strlen(line) < LINE_BYTES_MAX)
        line = project_format(manual->project, "%.*s %s", (int)strlen(line) - 1, line,
                              project_next_line(manual->project, &manual->rest));
    return project_format(manual->project, "%.*s", LINE_BYTES_MAX, line);
}

/* text: "SOURCE:TARGET[:OPTIONS]", or the fields of --mount. */
static void add_mount(const struct manual *manual, const char *text, enum item_source source)
{
    const char *field = strstr(text, "target=") ?: strstr(text, "destination=") ?: strstr(text, "dst=");
    const char *sign = field ? strchr(field, '=') : strstr(text, ":/");
    if (!sign)
        return;

    const char *path = project_format(manual->project, "%.*s", (int)strcspn(sign + 1, ":,\"' `"), sign + 1);
    if (rules_match(manual->project, path, "^/[[:alnum:]_.]{path}$"))
        inventory_add(manual->project, (struct item){ ITEM_MOUNT, source, manual->file,
                                                      .name = syntax_path(manual->project, "/", path) });
}

static void add_variable(const struct manual *manual, const char *text)
{
    const char *name = project_format(manual->project, "%.*s", (int)strspn(text, WORD_CHARACTERS), text);
    inventory_add(manual->project, (struct item){ ITEM_SETTING, SOURCE_RECIPE, manual->file, .name = name,
                                                  .value = text_after(text + strlen(name), "=") });
}

/* What follows `docker run`, `docker exec` or their like in Compose. */
static void read_docker_line(const struct manual *manual, const char *arguments, bool is_exec)
{
    struct project *project = manual->project;
    json_object *words = syntax_words(project, arguments);
    json_object *operands = project_new_array(project); /* the image or container, and the command */
    json_object *mounts = project_new_array(project);
    json_object *variables = project_new_array(project);
    json_object *ports = project_new_array(project);

    for (size_t i = 0; i < json_count(words) && json_string_at(words, i); i++) {
        const char *word = json_string_at(words, i);
        if (rules_match(project, word, "^ ?[#|&;>]"))
            break;
        if (*word != '-' || json_count(operands)) {
            if (json_count(operands) || rules_match(project, word, "^[[:alnum:]<$[][^ ]*$"))
                project->no_memory |= json_add_string(operands, word) != 0;
            continue;
        }
        if (rules_match(project, word, "^(-[dit]+|--(rm|detach|init|interactive|tty|privileged|read-only|no-deps))$"))
            continue;

        const char *value = strchr(word, '=') ? strchr(word, '=') + 1 : json_string_at(words, ++i);
        if (value && rules_match(project, word, "^(-v|--volume|--mount)(=|$)"))
            project->no_memory |= json_add_string(mounts, value) != 0;
        if (value && rules_match(project, word, "^(-e|--env)(=|$)"))
            project->no_memory |= json_add_string(variables, value) != 0;
        if (rules_match(project, word, "^(-p|--publish)(=|$)") && rules_match(project, value, ":[0-9]+$"))
            project->no_memory |= json_add_string(ports, strrchr(value, ':') + 1) != 0;
    }

    if (rules_match(project, json_string_at(operands, 0), "{store_image}|{proxy_image}|{tool_image}"))
        return;
    inventory_add_ports(project, ports);
    json_each_string(mounts, mount)
        add_mount(manual, mount, SOURCE_RECIPE);
    json_each_string(variables, variable)
        add_variable(manual, variable);

    const char *command = strchr(syntax_join(project, operands, " ", SIZE_MAX), ' ');
    bool is_certain = !is_exec && text_begins_with(arguments, " -"); /* not prose, and not for upkeep */
    bool is_relevant = rules_match(project, command, is_certain ? "^ [[:alpha:]./-]" : "{setup_command}");
    if (is_relevant && !rules_match(project, command, "{upkeep_command}"))
        inventory_add(project, (struct item){ ITEM_COMMAND, SOURCE_EXAMPLE, manual->file, .name = command + 1 });
}

void inventory_add_line(struct project *project, const char *file, const char *line)
{
    const struct manual *manual = &(struct manual){ project, .file = file };
    if (strstr(line, "docker") || strstr(line, "podman")) {
        const char *verb = strstr(line, " run ") ?: strstr(line, " exec ") ?: strstr(line, " create ");
        if (verb && rules_match(project, line,
                                "^[$%>` ]*(sudo )?(docker|podman)([ -]compose.*| container)? (run|exec|create) ")) {
            const char *arguments = strchr(verb + 1, ' ');
            read_docker_line(manual, project_format(project, "%.*s", (int)strcspn(arguments, "`"), arguments),
                             text_begins_with(verb, " exec"));
            return;
        }
    }

    if (*line == '-' && rules_match(project, line, "^(-|-v|--volume) +{q}?[^ :=]+:/[^/]"))
        add_mount(manual, line, SOURCE_EXAMPLE);
    if (strchr(DIGITS "*@", *line) && rules_match(project, line, "{cron_line}"))
        inventory_add(project, (struct item){ ITEM_COMMAND, SOURCE_RECIPE, manual->file, .name = line });
    inventory_add_mentions(project, manual->file, line);
}

void inventory_add_manual(struct project *project, const char *file)
{
    struct manual manual = { project, file, project_read_up_to(project, file, FILE_BYTES_MAX) };
    while (*manual.rest) {
        bool is_compose = text_begins_with(manual.rest + strspn(manual.rest, " "), "services:");
        if (!is_compose || !read_compose(&manual))
            inventory_add_line(project, file, next_line(&manual));
    }
}
