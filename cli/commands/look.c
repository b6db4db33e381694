/* look.c - the commands list and show */
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cli/command.h"
#include "cli/commands/status.h"
#include "cli/report.h"
#include "cli/terminal/screen.h"
#include "cli/terminal/table.h"
#include "common/base/json.h"
#include "common/product/wrap.h"

/* ---- list ---- */

static bool matches(const char *wanted, const char *found)
{
    return !wanted || (found && fnmatch(wanted, found, 0) == 0);
}

static bool is_listed(const struct program *program, json_object *deployment)
{
    return matches(program_value(program, OPTION_LISTED_TOPOLOGY), json_get_string(deployment, "type")) &&
           matches(program_value(program, OPTION_LISTED_PROVIDER), json_get_string(deployment, "provider")) &&
           matches(program_value(program, OPTION_LISTED_NAME), json_get_string(deployment, "name")) &&
           matches(program_value(program, OPTION_LISTED_STATUS), json_get_string(deployment, "status"));
}

/* What a program such as the agent is doing of its own accord. */
static void add_activity(struct table *table, json_object *holder)
{
    const char *name = json_get_string(holder, "program"), *reason = json_get_string(holder, "reason");
    AUTO_FREE char *text = name && reason ? text_format("%s: %s", name, reason) : NULL;
    table_add(table, text);
}

static int print_list(const struct program *program, json_object *all)
{
    AUTO_JSON json_object *listed = json_object_new_array();
    json_each(all, one)
        if (is_listed(program, one))
            json_add(listed, json_ref(one));
    if (program_has(program, OPTION_JSON))
        return print_json_object(program, listed);
    if (!json_count(listed)) {
        report_advice(program, json_count(all)
                                   ? "No deployment matches the filters; \"memories list\" shows all deployments."
                                   : "There are no deployments; \"memories deploy FILE\" creates one.");
        return EXIT_OK;
    }
    struct table *table =
        TABLE_NEW({ "ID", "NAME", "TYPE", "PROVIDER", "STATUS", "CREATED", "ACTIVITY" }, .status = "STATUS",
                  .may_fold = true, .droppable = { "CREATED", "PROVIDER", "TYPE", "NAME" });
    json_each(listed, one) {
        TABLE_ADD_MEMBERS(table, one, "id", "name", "type", "provider", "status", "created_at");
        add_activity(table, json_get(one, "holder"));
    }
    return print_table(program, table);
}

int run_list(struct program *program)
{
    memories_error *error = NULL;
    memories_deployment_list *list = memories_list(program->context, &error);
    if (!list)
        return report_error(program, error);
    AUTO_JSON json_object *all = document_read(program, memories_deployment_list_json(list));
    memories_deployment_list_free(list);
    return all ? print_list(program, all) : EXIT_FAILED;
}

/* ---- show ---- */

static int print_audit(const struct program *program, json_object *audit)
{
    struct table *table = TABLE_NEW({ "AT", "EVENT", "ACTOR", "DETAIL" }, .may_fold = true);
    json_each(audit, entry) {
        json_object *detail = json_get(entry, "detail");
        TABLE_ADD_MEMBERS(table, entry, "at", "event", "actor");
        table_add(table, detail ? json_object_to_json_string_ext(detail, JSON_C_TO_STRING_NOSLASHESCAPE) : NULL);
    }
    printf("\nAudit trail:\n");
    return print_table(program, table);
}

/* kind: "topology" or "provider". */
static void print_plugin_version(json_object *json, const char *label, const char *kind)
{
    print_field(label, json_get_string(json_get(json_get(json, "software"), kind), "version"));
}

static int print_details(const struct program *program, const memories_deployment *deployment)
{
    size_t count = memories_deployment_resource_count(deployment);
    printf("Deployment Details for %s:\n", memories_deployment_id(deployment));
    print_field("Name", memories_deployment_name(deployment));
    print_field("Type", memories_deployment_type(deployment));
    print_field("Provider", memories_deployment_provider(deployment));
    print_field("Created", memories_deployment_created_at(deployment));
    print_field("Status", memories_deployment_status(deployment));
    AUTO_JSON json_object *json = document_read(program, memories_deployment_json(deployment));
    if (!strcmp(memories_deployment_status(deployment), "interrupted"))
        status_print_interrupted(memories_deployment_id(deployment), json);
    print_field("Pending Action", json_get_string(json, "pending_action"));
    if (json_get_string(json_object_object_get(json, "holder"), "reason"))
        status_print_holder(json);
    print_field("Rolled Back", json_get_string(json, "rolled_back"));
    print_restored(stdout, json);
    json_each_string(json_get_array(json, "gateway_addresses"), gateway)
        print_field("Gateway", gateway);
    print_dns_records(json);
    print_field("Access", json_get_string(json, "access"));
    print_field("Defaults", json_get_string(json, "defaults"));
    print_plugin_version(json, "Topology Version", "topology");
    print_plugin_version(json, "Provider Version", "provider");
    printf("Resources: %zu resource%s\n", count, count == 1 ? "" : "s");
    if (!count)
        return EXIT_OK;
    struct table *table =
        TABLE_NEW({ "RESOURCE", "TYPE", "STATE", "ADDRESS" }, .status = "STATE", .droppable = { "TYPE" });
    json_each(json_get_array(json, "resources"), resource) {
        TABLE_ADD_MEMBERS(table, resource, "key", "type", "state");
        table_add(table, json_get_string(json_get(resource, "outputs"), "address"));
    }
    putchar('\n');
    return print_table(program, table);
}

/* The deployment and its audit trail, or only the audit trail if the deployment was deleted. */
static int print_show_json(const struct program *program, const memories_deployment *deployment, json_object *audit)
{
    AUTO_JSON json_object *json =
        deployment ? document_read(program, memories_deployment_json(deployment)) : json_object_new_object();
    if (!json)
        return EXIT_FAILED;
    if (!deployment)
        json_set_string(json, "id", program->settings.arguments[0]);
    json_set_optional_ref(json, "audit", audit);
    return print_json_object(program, json);
}

/* NULL with *error if there is no audit trail, not even of a deleted deployment. */
static json_object *read_audit(struct program *program, memories_error **error)
{
    const char *id = program->settings.arguments[0];
    char *text = program_has(program, OPTION_LAST)
                     ? memories_audit_last(program->context, id, program->settings.last, error)
                     : memories_audit(program->context, id, error);
    json_object *audit = text ? document_read(program, text) : NULL;
    memories_free(text);
    return audit;
}

static int reveal(struct program *program, const char *name)
{
    memories_error *error = NULL;
    char *value = memories_secret(program->context, program->settings.arguments[0], name, &error);
    if (!value)
        return report_error(program, error);
    int code = EXIT_OK;
    if (program_has(program, OPTION_JSON)) {
        AUTO_JSON json_object *object = json_build(JSON_TEXT(name, value));
        code = print_json_object(program, object);
    } else {
        printf("%s%s", value, *value && value[strlen(value) - 1] == '\n' ? "" : "\n");
    }
    memories_free(value);
    return code;
}

int run_show(struct program *program)
{
    memories_error *error = NULL;
    AUTO_JSON json_object *audit = NULL;
    if (program_has(program, OPTION_REVEAL))
        return reveal(program, program_value(program, OPTION_REVEAL));
    memories_deployment *deployment = memories_show(program->context, program->settings.arguments[0], &error);
    bool gone = !deployment && memories_error_code(error) == MEMORIES_NOT_FOUND;
    if (program_has(program, OPTION_AUDIT) && (deployment || gone))
        audit = read_audit(program, deployment ? &error : NULL);
    if (error && !(gone && audit && json_object_array_length(audit))) {
        memories_deployment_free(deployment);
        return report_error(program, error);
    }
    memories_error_free(error);
    int code = EXIT_OK;
    if (program_has(program, OPTION_JSON)) {
        code = print_show_json(program, deployment, audit);
    } else {
        if (deployment)
            code = print_details(program, deployment);
        else
            printf("Deployment %s is gone.\n", program->settings.arguments[0]);
        if (audit && code == EXIT_OK)
            code = print_audit(program, audit);
    }
    memories_deployment_free(deployment);
    return code;
}
