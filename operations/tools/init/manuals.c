/* manuals.c - lists the Compose files, `docker run` lines and variables in a project's manual, see inventory.h */
#include <string.h>

#include "operations/tools/init/inventory.h"

struct manual {
    struct project *project;
    const char *file;
    const char *rest; /* of its text */
};

/* Returns whether the rest begins with a Compose file, and then moves on. */
static bool read_compose(struct manual *manual)
{
    const char *text = recipes_find_compose(manual->project, manual->rest);
    if (!text)
        return false;

    struct composition compose = composition_read_in_manual(manual->project, manual->file, text);
    if (composition_has_application(manual->project, &compose))
        inventory_add_composition(manual->project, &compose);
    else if (!compose.services || !strstr(text, "image:"))
        return false;

    manual->rest += strlen(text);
    return true;
}

/* text: "SOURCE:TARGET[:OPTIONS]" */
static void add_mount(const struct manual *manual, const char *text, enum item_source source)
{
    const char *sign = strstr(text, ":/");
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
    json_object *service = recipes_read_run(project, arguments);
    if (rules_match(project, json_get_string(service, "image"), "{store_image}|{proxy_image}|{tool_image}"))
        return;

    inventory_add_ports(project, composition_ports(project, &(struct composition){ 0 }, service));
    json_each_string(json_get(service, "volumes"), mount)
        add_mount(manual, mount, SOURCE_RECIPE);
    json_each_string(json_get(service, "environment"), variable)
        add_variable(manual, variable);

    const char *command = syntax_join(project, json_get(service, "command"), " ", SIZE_MAX);
    command = *command ? project_format(project, " %s", command) : "";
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
        if (!read_compose(&manual))
            inventory_add_line(project, file, recipes_next_line(project, &manual.rest));
    }
}
