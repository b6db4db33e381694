/* services.c - the command services: the services that run on a deployment's nodes */
#include "cli/command.h"
#include "cli/report.h"
#include "cli/terminal/table.h"
#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"

/* Of a service's addresses, and of its nodes. */
enum { SHOWN_MAX = 6 };

/* "10.0.0.4:8000 10.0.0.5:8000 +2": the first `shown` strings of an array, and the number of the others. */
static void add_some(struct table *table, json_object *strings, size_t shown)
{
    AUTO_BUFFER struct buffer text = { 0 };
    size_t count = json_count(strings);
    for (size_t i = 0; i < count && i < shown; i++)
        buffer_printf(&text, "%s%s", i ? " " : "", json_string_at(strings, i));
    if (shown && count > shown)
        buffer_printf(&text, " +%zu", count - shown);
    table_add(table, text.length ? buffer_text(&text) : NULL);
}

static struct table *tabulate(json_object *services, size_t addresses_shown, size_t nodes_shown)
{
    /* A degraded service has its replicas in its status too. */
    struct table *table =
        TABLE_NEW({ "NAME", "REPLICAS", "RUNNING", "STATUS", "ADDRESSES", "NODES", "MESSAGE" }, .status = "STATUS",
                  .may_fold = true, .droppable = { "REPLICAS", "NODES", "ADDRESSES" });
    json_each(services, service) {
        AUTO_JSON json_object *busy = json_name_set(json_get_array(service, "tasks"), "node");
        AUTO_JSON json_object *nodes = json_keys(busy);
        table_add(table, json_get_string(service, "name"));
        table_add(table, json_object_get_string(json_get(service, "replicas")));
        table_add(table, json_object_get_string(json_get(service, "running")));
        table_add(table, json_get_string(service, "status"));
        add_some(table, json_get_array(service, "addresses"), addresses_shown);
        add_some(table, nodes, nodes_shown);
        table_add(table, json_get_string(service, "message"));
    }
    return table;
}

/* With as many addresses as the terminal has room for, and then as many nodes. */
static struct table *tabulate_to_fit(json_object *services)
{
    for (size_t addresses = SHOWN_MAX; addresses; addresses--) {
        for (size_t nodes = SHOWN_MAX; nodes; nodes--) {
            struct table *table = tabulate(services, addresses, nodes);
            if (table_fits(table))
                return table;
            table_free(table);
        }
    }
    return tabulate(services, 1, 1);
}

int services_print(const struct program *program, json_object *services)
{
    struct table *table = print_is_for_person() ? tabulate_to_fit(services) : tabulate(services, 1, 0);
    return print_table(program, table);
}

static int print_services(struct program *program, json_object *services)
{
    if (json_count(services))
        return services_print(program, services);
    report_advice(program, "No services run on this deployment.");
    return EXIT_OK;
}

int run_services(struct program *program)
{
    memories_error *error = NULL;
    memories_services *services = memories_services_get(program->context, program->settings.arguments[0], &error);
    if (!services)
        return report_error(program, error);
    int code = print_document(program, memories_services_json(services), print_services);
    memories_services_free(services);
    return code;
}
