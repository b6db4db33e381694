/* command_services.c - the command services: the services that run on a deployment's nodes */
#include <inttypes.h>
#include <stdio.h>

#include "cli/command.h"
#include "cli/report.h"
#include "cli/services.h"
#include "cli/table.h"

static void add_number(struct table *table, json_object *service, const char *key)
{
    json_object *number;
    table_add(table, json_object_object_get_ex(service, key, &number) ? json_object_get_string(number) : NULL);
}

/* "10.0.0.4:8000 +2": the first address, and the number of others. */
static void add_addresses(struct table *table, json_object *service)
{
    json_object *addresses = document_array(service, "addresses");
    size_t count = addresses ? json_object_array_length(addresses) : 0;
    const char *first = count ? json_object_get_string(json_object_array_get_idx(addresses, 0)) : NULL;
    char text[300];
    if (first && count > 1)
        snprintf(text, sizeof text, "%s +%zu", first, count - 1);
    table_add(table, first && count > 1 ? text : first);
}

int services_print(const struct program *program, json_object *services)
{
    static const char *const headings[] = { "NAME", "REPLICAS", "RUNNING", "STATUS", "ADDRESSES", "MESSAGE", NULL };
    static const int droppable[] = { 1, 4, -1 }; /* a degraded service has its replicas in its status too */
    struct table *table = table_new(headings);
    for (size_t i = 0; i < json_object_array_length(services); i++) {
        json_object *service = json_object_array_get_idx(services, i);
        table_add(table, document_string(service, "name"));
        add_number(table, service, "replicas");
        add_number(table, service, "running");
        table_add(table, document_string(service, "status"));
        add_addresses(table, service);
        table_add(table, document_string(service, "message"));
    }
    table_may_fold(table);
    table_may_drop(table, droppable);
    return table_print(table, 3) == 0 ? EXIT_OK : report_no_memory(program);
}

static int print_services(struct program *program, const memories_services *services)
{
    if (program_has(program, OPTION_JSON))
        return print_json(program, memories_services_json(services));
    json_object *list = document_read(program, memories_services_json(services));
    if (!list)
        return EXIT_FAILED;
    int code = EXIT_OK;
    if (json_object_array_length(list))
        code = services_print(program, list);
    else
        report_advice(program, "No services run on it.");
    json_object_put(list);
    return code;
}

int run_services(struct program *program)
{
    memories_error *error = NULL;
    memories_context *context = program_open(program);
    if (!context)
        return EXIT_FAILED;
    memories_services *services = memories_services_get(context, program->settings.arguments[0], &error);
    if (!services)
        return report_error(program, error);
    int code = print_services(program, services);
    memories_services_free(services);
    return code;
}
