/* recover.c - the command recover: deployments that exist and are not on record */
#include <stdio.h>
#include <stdlib.h>

#include "cli/command.h"
#include "cli/configuration.h"
#include "cli/report.h"
#include "cli/terminal/table.h"
#include "cli/work.h"
#include "common/base/buffer.h"
#include "common/base/json.h"
#include "common/base/text.h"

/* ---- What is there ---- */

/* "node1 ready, node2 stopped"; NULL if there are no nodes, or without memory. */
static char *nodes_text(json_object *resources)
{
    struct buffer text = { 0 };
    json_each(resources, resource) {
        const char *node = json_get_string(resource, "node"), *state = json_get_string(resource, "state");
        if (node || (node = text_after(json_get_string(resource, "key"), "node/")))
            buffer_printf(&text, "%s%s %s", text.length ? ", " : "", node, state ? state : "-");
    }
    return text.length ? buffer_take(&text) : NULL;
}

static int print_found(struct program *program, json_object *list)
{
    size_t count = json_object_array_length(list), unknown = 0;
    if (!count) {
        const char *region = program_value(program, OPTION_REGION);
        printf("No deployments were found%s%s.\n", region ? " in " : "", region ? region : "");
        return EXIT_OK;
    }
    struct table *table = TABLE_NEW({ "DEPLOYMENT", "TYPE", "RESOURCES", "ON RECORD", "NODES" }, .may_fold = true);
    json_each(list, entry) {
        json_object *resources = json_get_array(entry, "resources");
        bool is_recorded = json_get_bool(entry, "recorded", false);
        AUTO_FREE char *nodes = nodes_text(resources);
        unknown += !is_recorded;
        TABLE_ADD_MEMBERS(table, entry, "deployment_id", "type");
        table_add(table, SHORT_TEXT(32, "%zu", json_count(resources)));
        table_add(table, is_recorded ? "yes" : "no");
        table_add(table, nodes);
    }
    if (table_print(table))
        return report_no_memory(program);
    if (unknown)
        report_advice(program, "add a deployment to this machine's state with: memories recover DEPLOYMENT FILE");
    return EXIT_OK;
}

static int list_found(struct program *program)
{
    memories_error *error = NULL;
    AUTO_CONFIG memories_config *config = NULL;
    int code = configuration_empty(program, &config);
    if (code != EXIT_OK)
        return code;
    char *text = memories_discover(program->context, config, &error);
    return print_answer(program, text, error, print_found);
}

/* ---- On record ---- */

int run_recover(struct program *program)
{
    const struct settings *settings = &program->settings;
    memories_error *error = NULL;
    AUTO_CONFIG memories_config *config = NULL;
    if (settings->argument_count == 0)
        return list_found(program);
    if (settings->argument_count == 1)
        return report_usage(program,
                            "recover %s needs FILE, the configuration file that the deployment was created with",
                            settings->arguments[0]);
    int code = configuration_open(program, settings->arguments[1], &config);
    if (code != EXIT_OK)
        return code;
    work_begin(program);
    memories_deployment *deployment = memories_recover(program->context, settings->arguments[0], config, &error);
    code = work_end(program, deployment, error);
    if (code == EXIT_OK && program_has(program, OPTION_JSON))
        code = print_document(program, memories_deployment_json(deployment), NULL);
    else if (code == EXIT_OK)
        printf("Recovered deployment %s: %s\n", memories_deployment_id(deployment),
               memories_deployment_status(deployment));
    memories_deployment_free(deployment);
    return code;
}
