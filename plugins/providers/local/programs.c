/* programs.c - the slot `programs`: the states of the nodes' services, as their supervisors report them */
#include <string.h>
#include <time.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/json.h"
#include "common/product/gateway.h"
#include "plugins/providers/local/local.h"
#include "plugins/providers/local/node/node_client.h"
#include "sdk/kit/plugin.h"

#define STATUS_TIMEOUT_MS 2000
#define LINES_MAX 100
#define MEMORY_KILL_SHOWN_MS 3600000 /* as on nodes with systemd */

/* With JSON logs, such as those of etcd, a panic repeats only the message of the entry that has its cause. */
static char *find_crash(const char *path)
{
    static const char *const crashes[] = { "panic: ", "fatal error: ", NULL };
    static const char *const entries[] = { "{\"level\":\"panic\"", NULL };
    AUTO_FREE char *crash = local_file_find_line(path, crashes);
    const char *message = crash ? text_after(crash, "panic: ") : NULL;
    AUTO_FREE char *entry = message ? local_file_find_line(path, entries) : NULL;
    return entry && strstr(entry, message) ? STEAL(entry) : STEAL(crash);
}

/* A program in Go, such as dockerd or etcd, says why it crashes above a long stack trace, and ends with 2. */
static char *read_last_lines(const char *directory, const char *service, const char *ending, size_t lines)
{
    AUTO_FREE char *path = text_format("%s/log/%s.log", directory, service);
    const char *left_out = strcmp(service, GATEWAY_SERVICE) ? NULL : GATEWAY_REQUEST_LINE;
    AUTO_FREE char *last = path ? local_file_last_lines(path, lines, left_out) : NULL;
    AUTO_FREE char *cause = last && text_equals(ending, "exit 2") ? find_crash(path) : NULL;
    return cause && !strstr(last, cause) ? text_format("%s\n...\n%s", cause, last) : STEAL(last);
}

static int add_memory_kill(json_object *program, json_object *service)
{
    int64_t killed_ms = json_get_int(service, "memory_kill_ms", 0);
    struct tm killed;
    if (clock_now_ms() - killed_ms > MEMORY_KILL_SHOWN_MS || !gmtime_r(&(time_t){ killed_ms / 1000 }, &killed))
        return 0;

    AUTO_FREE char *text = text_format("the kernel has killed a process of %s for lack of memory, most recently at "
                                       "%02d:%02d UTC; give the node more memory, or reduce the service's memory usage",
                                       json_get_string(service, "name"), killed.tm_hour, killed.tm_min);
    return !text || json_add_object(json_ensure_array(program, "host_changes"), JSON_TEXT("kind", "memory"),
                                    JSON_TEXT("text", text));
}

static int add_program(json_object *programs, const char *node, const char *directory, json_object *service,
                       size_t lines)
{
    static const char *const copied[] = { "name", "state", "exit", "restarts", "short_runs", "up_ms", "started_ms" };
    const char *name = json_get_string(service, "name");
    json_object *program = name ? json_add_new_object(programs) : NULL;
    int failed = json_set_string(program, "node", node);
    for (size_t i = 0; i < ARRAY_COUNT(copied); i++)
        failed |= json_set(program, copied[i], json_ref(json_get(service, copied[i])));
    if (json_says(service, "state", "launching"))
        failed |= json_set_string(program, "state", "waiting") | json_set_bool(program, "launcher", true);
    AUTO_FREE char *said =
        lines && name ? read_last_lines(directory, name, json_get_string(service, "exit"), lines) : NULL;
    return failed | json_set_string(program, "last_lines", said) | add_memory_kill(program, service);
}

/* A command that has failed keeps the services from starting, so it counts as a program. */
static int add_failed_commands(json_object *programs, const char *node, const char *directory, json_object *status,
                               size_t lines)
{
    const char *failure = json_get_string(status, "commands_error");
    if (!failure)
        return 0;
    AUTO_JSON json_object *commands =
        json_build(JSON_TEXT("name", "commands"), JSON_TEXT("state", "failed"), JSON_TEXT("exit", failure));
    return add_program(programs, node, directory, commands, lines);
}

static int add_alerts(json_object *alerts, const char *node, json_object *raised)
{
    int failed = 0;
    json_each(raised, alert)
        failed |= json_set_string(alert, "node", node) | json_add(alerts, json_ref(alert));
    return failed;
}

/* Nodes that are machines are left out: their own systemd runs the services. */
static int add_node(const struct local *local, const char *node, size_t lines, json_object *result)
{
    json_object *programs = json_get(result, "programs"), *alerts = json_get(result, "alerts");
    AUTO_FREE char *directory = local_node_directory(local, node);
    if (!directory)
        return MEMORIES_NO_MEMORY;
    struct problem ignored;
    bool runs = node_is_running(directory);
    /* The time is spent for one halted supervisor only. */
    bool is_asked = runs && !(json_get(result, "silent") && node_is_halted(directory));
    AUTO_JSON json_object *status = is_asked ? node_status(directory, STATUS_TIMEOUT_MS, &ignored) : NULL;
    if (runs && !status)
        return json_add_string(json_ensure_array(result, "silent"), node);
    int failed = add_alerts(alerts, node, json_get_array(status, "alerts"));
    if (json_get_bool(status, "lacks_firewall", false))
        failed |= json_add_string(json_ensure_array(result, "without_firewall"), node);
    if (!status || local_is_machine(json_get_string(status, "isolation")))
        return failed;
    failed |= add_failed_commands(programs, node, directory, status, lines);
    json_each(json_get_array(status, "services"), service)
        failed |= add_program(programs, node, directory, service, lines);
    return failed;
}

int32_t local_programs(void *instance, struct memories_call *call, const char *request)
{
    AUTO_JSON json_object *document = plugin_parse(call, request, "request of programs");
    if (!document)
        return MEMORIES_INTERNAL;
    json_object *resources = json_get_array(document, "resources");
    int64_t lines = json_get_int(document, "lines", 0);
    size_t wanted = lines < 0 ? 0 : lines > LINES_MAX ? LINES_MAX : (size_t)lines;
    AUTO_JSON json_object *result = json_object_new_object();
    int failed =
        json_set_new_array(result, "programs") && json_set_new_array(result, "alerts") ? 0 : MEMORIES_NO_MEMORY;
    for (size_t i = 0; i < json_count(resources) && !plugin_host->cancelled(call); i++) {
        const char *node = local_node_of_key(json_get_string(json_at(resources, i), "key"));
        if (node)
            failed |= add_node(instance, node, wanted, result);
    }
    return plugin_result(call, failed ? NULL : STEAL(result));
}
