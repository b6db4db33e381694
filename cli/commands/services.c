/* services.c - the command services: the services that run on a deployment's nodes */
#include <inttypes.h>
#include <stdio.h>

#include "cli/command.h"
#include "cli/commands/services.h"
#include "cli/report.h"
#include "cli/terminal/table.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"

/* Of a service's addresses, and of its nodes. */
enum { SHOWN_MAX = 6 };

static void add_number(struct table *table, json_object *service, const char *key)
{
    json_object *number;
    table_add(table, json_object_object_get_ex(service, key, &number) ? json_object_get_string(number) : NULL);
}

/* "10.0.0.4:8000 10.0.0.5:8000 +2": the first `shown` strings of an array, and the number of the others. */
static void add_some(struct table *table, json_object *strings, size_t shown)
{
    AUTO_FREE char *text = NULL;
    size_t count = json_count(strings), length;
    FILE *stream = count && shown ? open_memstream(&text, &length) : NULL;
    if (stream) {
        for (size_t i = 0; i < count && i < shown; i++)
            fprintf(stream, "%s%s", i ? " " : "", json_string_at(strings, i));
        if (count > shown)
            fprintf(stream, " +%zu", count - shown);
        fclose(stream);
    }
    table_add(table, text);
}

/* The names of the nodes that have tasks of a service, each once. A new array. */
static json_object *nodes_of(json_object *service)
{
    json_object *tasks = json_get_array(service, "tasks"), *nodes = json_object_new_array();
    AUTO_JSON json_object *seen = json_object_new_object();
    for (size_t i = 0; i < json_count(tasks); i++) {
        const char *node = json_get_string(json_object_array_get_idx(tasks, i), "node");
        if (node && !json_get(seen, node) && !json_set_bool(seen, node, true))
            json_add_string(nodes, node);
    }
    return nodes;
}

static struct table *tabulate(json_object *services, size_t addresses_shown, size_t nodes_shown)
{
    static const char *const headings[] = { "NAME",      "REPLICAS", "RUNNING", "STATUS",
                                            "ADDRESSES", "NODES",    "MESSAGE", NULL };
    struct table *table = table_new(headings);
    for (size_t i = 0; i < json_count(services); i++) {
        json_object *service = json_object_array_get_idx(services, i);
        AUTO_JSON json_object *nodes = nodes_of(service);
        table_add(table, json_get_string(service, "name"));
        add_number(table, service, "replicas");
        add_number(table, service, "running");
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
    static const int droppable[] = { 1, 5, 4, -1 }; /* a degraded service has its replicas in its status too */
    struct table *table = print_is_for_person() ? tabulate_to_fit(services) : tabulate(services, 1, 0);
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
