/* status.c - the command status, and its output for pipes, whose lines and tables stay from release to release */
#include "cli/commands/status.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#include "cli/report.h"
#include "cli/terminal/screen.h"
#include "cli/terminal/when.h"
#include "common/base/json.h"
#include "common/product/wrap.h"

const char *const status_known_fields[] = {
    "deployment_id",
    "status",
    "leader",
    "leader_node",
    "term",
    "committed_index",
    "applied_index",
    "message",
    "address",
    "members",
    "services",
    "certificates",
    "data",
    "losses",
    "programs",
    "manager_count",
    "worker_count",
    "holder",
    "interrupted",
    "migrating",
    "alerts",
    "warnings",
    "load_balancer",
    "maintenance",
    "address_checks",
    "room",
    "site_certificates",
    "sites",
    "jobs",
    "uses",
    "purge",
    "space",
    "host_changes",
    "archive",
    "health_conditions",
    "inventory",
    "not_backed_up",
    "deployment_name",
    "client_endpoints",
    "current_release",
    "node_programs",
    "node_memory",
    NULL,
};

void status_print_interrupted(const char *id, json_object *json)
{
    if (json_get_bool(json, "migrating", false)) {
        wrap_printf(stdout,
                    "Interrupted: \"memories resume %s\" continues the migration, or its rollback if one has begun; "
                    "\"memories migrate %s --undo\" returns to the old deployment\n",
                    id, id);
        return;
    }

    wrap_printf(stdout,
                "Interrupted: \"memories resume %s\" finishes what was begun, \"memories delete %s\" deletes the "
                "deployment with all its data\n",
                id, id);
}

void status_print_holder(json_object *json)
{
    json_object *holder = json_get(json, "holder");
    const char *reason = json_get_string(holder, "reason"), *since = json_get_string(holder, "since");
    long long pid = json_get_int(holder, "pid", 0);
    if (!json_object_object_get_ex(holder, "pid", NULL))
        return;
    if (reason)
        text_format_line(stdout, "In progress: ", "the %s is %s (process %lld, since %s)",
                         json_get_string(holder, "program"), reason, pid, since);
    else
        text_format_line(stdout, "In progress: ", "process %lld of %s@%s changes it since %s", pid,
                         json_get_string(holder, "user"), json_get_string(holder, "host"), since);
}

int status_print_members(const struct program *program, json_object *members)
{
    struct table *table = TABLE_NEW({ "MEMBER", "ROLE", "HEALTHY", "ADDRESS", "MESSAGE" }, .status = "HEALTHY",
                                    .may_fold = true, .droppable = { "ADDRESS" });
    json_each(members, member) {
        json_object *healthy = json_get(member, "healthy");
        TABLE_ADD_MEMBERS(table, member, "name", "role");
        const char *word = json_object_get_boolean(healthy) ? "yes" : "no";
        table_add(table, healthy ? word : NULL);
        TABLE_ADD_MEMBERS(table, member, "address", "message");
    }
    putchar('\n');
    return print_table(program, table);
}

static void print_balancer(json_object *balancer)
{
    print_field("Load Balancer", json_get_string(balancer, "address"));
    json_each(json_get_array(balancer, "ports"), port)
        json_each_string(json_get_array(port, "endpoints"), endpoint)
            print_field("Endpoint", endpoint);
}

int status_print_gateways(const struct program *program, json_object *members)
{
    struct table *table =
        TABLE_NEW({ "BALANCED NODE", "HEALTH", "GATEWAY", "MESSAGE" }, .status = "HEALTH", .may_fold = true);
    json_each(members, member) {
        const char *message = json_get_string(member, "message");
        TABLE_ADD_MEMBERS(table, member, "node", "health", "gateway");
        table_add(table, message ? message : json_get_string(member, "reason"));
    }
    putchar('\n');
    return print_table(program, table);
}

/* Takes the table over. keys: the member of a row for each column, and NULL. */
static int print_rows(const struct program *program, struct table *table, json_object *rows, const char *const *keys)
{
    json_each(rows, row)
        table_add_members(table, row, keys);
    putchar('\n');
    return print_table(program, table);
}

/* What is wrong with a site stands among the warnings. */
static int print_sites(const struct program *program, json_object *sites)
{
    struct table *table = TABLE_NEW({ "SITE", "CERTIFICATE", "VALID UNTIL", "NEXT TRY" }, .status = "CERTIFICATE",
                                    .droppable = { "NEXT TRY" });
    return print_rows(program, table, sites,
                      (const char *const[]){ "name", "status", "valid_until", "next_try", NULL });
}

static int print_jobs(const struct program *program, json_object *jobs)
{
    struct table *table = TABLE_NEW({ "JOB", "STATE", "LAST RESULT", "LAST START", "NEXT START" },
                                    .status = "LAST RESULT", .droppable = { "LAST START" });
    json_each(jobs, job) {
        json_object *last = json_get(job, "last");
        const char *since = json_get_string(job, "running_since");
        TABLE_ADD_MEMBERS(table, job, "name", "state");
        table_add(table, json_get_string(last, "result"));
        table_add(table, since ? since : json_get_string(last, "started"));
        table_add(table, json_get_string(job, "next"));
    }
    putchar('\n');
    return print_table(program, table);
}

/* Prints the warnings, and that the certificates end soon. If they have ended, the status message says so. */
static void print_warnings(json_object *status)
{
    json_object *certificates = json_get(status, "certificates"), *warnings = json_get_array(status, "warnings");
    json_each_string(warnings, warning)
        print_field("Warning", warning);
    const char *warning = json_get_string(certificates, "warning"), *message = json_get_string(status, "message");
    if (warning && (!message || strcmp(message, warning)))
        print_field("Warning", warning);
}

/* key: the member with the time, in milliseconds since 1970. */
static void print_last_time(const char *what, const char *subject, json_object *entry, const char *key)
{
    time_t seconds = (time_t)(json_get_int(entry, key, 0) / 1000);
    long long endings = json_get_int(entry, "endings", 0);
    char text[WHEN_TEXT_BYTES], often[80] = "";
    if (endings > 1)
        snprintf(often, sizeof often, " (its containers have ended at least %lld times)", endings);
    if (seconds && when_format(seconds, text))
        text_format_line(stdout, "\n", "Last %s of %s: %s%s", what, subject, text, often);
}

void status_print_troubles(json_object *entries)
{
    json_each(entries, entry) {
        const char *lines = json_get_string(entry, "last_lines"), *node = json_get_string(entry, "node");
        /* "web on node1", or without the node for a service of a swarm */
        AUTO_FREE char *subject =
            text_format("%s%s%s", json_get_string(entry, "name"), node ? " on " : "", node ? node : "");
        if (!subject)
            return;
        bool has_started = !json_get_bool(entry, "launcher", false) || json_get_int(entry, "restarts", 0);
        if (has_started)
            print_last_time("start", subject, entry, "started_ms");
        print_last_time("failure", subject, entry, "failed_ms");
        if (!lines)
            continue;
        text_format_line(stdout, "\n", "Last lines of %s:", subject);
        print_lines(stdout, lines);
    }
}

/* Prints only the first alerts: a thousand nodes may raise the same one. */
static void print_alerts(json_object *alerts)
{
    static const size_t shown_max = 10;
    size_t count = alerts ? json_object_array_length(alerts) : 0;
    for (size_t i = 0; i < count && i < shown_max; i++)
        print_field("Alert", json_get_string(json_object_array_get_idx(alerts, i), "message"));
    if (count > shown_max)
        printf("Alert: and %zu more\n", count - shown_max);
}

static void print_archive(json_object *archive)
{
    const char *address = json_get_string(archive, "address");
    if (address && json_get(archive, "at_risk_s"))
        text_format_line(stdout,
                         "Archive: ", "%s; the last %s would be lost now, because those changes are not archived yet",
                         address, moment_duration((int64_t)json_get_double(archive, "at_risk_s")).text);
    else if (address)
        text_format_line(stdout, "Archive: ", "%s; `memories backups` tells whether and how far it reaches", address);
}

static void print_not_backed_up(json_object *lines)
{
    static const size_t shown_max = 10;
    size_t count = json_count(lines);
    for (size_t i = 0; i < count && i < shown_max; i++)
        print_field("Not Backed Up", json_string_at(lines, i));
    if (count > shown_max)
        printf("Not Backed Up: and %zu more, which --json lists\n", count - shown_max);
}

/* Prints nothing if the number is unknown. */
static void print_number(const char *label, json_object *number)
{
    if (number)
        printf("%s: %llu\n", label, (unsigned long long)json_object_get_uint64(number));
}

static int print_status(struct program *program, json_object *json)
{
    bool is_cluster = json_object_object_get_ex(json, "leader", NULL); /* null while it has none */
    puts("Cluster Status:");
    if (is_cluster)
        print_field("Leader", json_get_string_or(json, "leader", "none"));
    print_number("Term", json_get(json, "term"));
    print_number("Committed Index", json_get(json, "committed_index"));
    print_number("Applied Index", json_get(json, "applied_index"));
    print_field("Status", json_get_string(json, "status"));
    print_field("Message", json_get_string(json, "message"));
    print_field("Maintenance", json_get_string(json_get(json, "maintenance"), "state"));
    if (json_object_object_get_ex(json, "interrupted", NULL))
        status_print_interrupted(json_get_string(json, "deployment_id"), json);
    print_field("Capacity", json_get_string(json_get(json, "room"), "message"));
    status_print_holder(json);
    print_warnings(json);
    print_alerts(json_get_array(json, "alerts"));
    print_field("Address", json_get_string(json, "address"));
    print_archive(json_get(json, "archive"));
    print_not_backed_up(json_get_array(json, "not_backed_up"));
    json_object *balancer = json_object_object_get(json, "load_balancer");
    print_balancer(balancer);
    print_unchecked_addresses(json);
    print_other_fields(json, status_known_fields);
    json_object *members = json_get_array(json, "members"), *services = json_get_array(json, "services");
    int code = members && json_object_array_length(members) ? status_print_members(program, members) : EXIT_OK;
    if (code == EXIT_OK && json_get_array(json, "space"))
        code = print_rows(program, TABLE_NEW({ "NODE", "DISK SPACE" }), json_get_array(json, "space"),
                          (const char *const[]){ "node", "message", NULL });
    if (code == EXIT_OK && json_get_array(balancer, "members"))
        code = status_print_gateways(program, json_get_array(balancer, "members"));
    AUTO_JSON json_object *names = json_object_new_array();
    for (size_t i = 0; i < json_count(json_get_array(json, "sites")); i++)
        json_add_all(names, json_get_array(json_at(json_get(json, "sites"), i), "by_name"));
    if (code == EXIT_OK && json_count(names))
        code = print_sites(program, names);
    if (code == EXIT_OK && json_get_array(json, "jobs"))
        code = print_jobs(program, json_get_array(json, "jobs"));
    if (code == EXIT_OK && services && json_object_array_length(services)) {
        putchar('\n');
        code = services_print(program, services);
    }
    status_print_troubles(services);
    status_print_troubles(json_get_array(json, "programs"));
    return code;
}

int run_status(struct program *program)
{
    memories_error *error = NULL;
    const char *id = program->settings.arguments[0];
    memories_cluster_status *status = program_has(program, OPTION_VERIFY)
                                          ? memories_verify(program->context, id, &error)
                                          : memories_status(program->context, id, &error);
    if (!status)
        return report_error(program, error);
    document_printer *print = print_is_for_person() ? status_print_summary : print_status;
    int code = print_document(program, memories_cluster_status_json(status), print);
    if (!code && program_has(program, OPTION_EXIT_CODE) &&
        !text_equals(memories_cluster_status_status(status), "running"))
        code = EXIT_FAILED;
    memories_cluster_status_free(status);
    return code;
}
