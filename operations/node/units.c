/* units.c - the state of programs that a node's own systemd runs, see units.h */
#include "operations/node/units.h"

#include <stdio.h>
#include <string.h>

#include "common/base/buffer.h"
#include "common/base/shell.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/context/care_lock.h"
#include "operations/node/node_command.h"
#include "operations/session/events.h"
#include "operations/session/resources.h"

/* A firewall that drops the login's packets delays a status by this much. */
#define TIMEOUT_MS 10000
#define FAILED_GPU_LOGINS_MAX 2

/* the text of units.sh and host_changes.sh */
extern const char script_units[];

/* A provider that has the slot `programs` says in its choices for which deployments this slot does not answer. */
bool units_are_used(const struct session *session)
{
    const struct plugin *provider = session->provider;
    json_object *source = provider->ops.provider.programs ? record_choices(session->record) : provider->description;
    return provider->ops.provider.enter && json_get_string(source, "service_units");
}

const char *units_prefix(const struct session *session)
{
    const char *chosen = json_get_string(record_choices(session->record), "service_units");
    return chosen ? chosen : json_get_string(session->provider->description, "service_units");
}

const char *units_log_directory(const struct session *session)
{
    return json_get_string_or(record_choices(session->record), "service_logs", "/var/log/memories");
}

/* ---- The script's output ---- */

/* *program stays NULL if the line has another form. The widths keep all numbers from overflowing. */
static int add_program(json_object *programs, const char *node, const char *line, json_object **program)
{
    char name[256], state[16], exit[16] = "";
    long long restarts, short_runs, started_s, up_s;
    if (sscanf(line, "%255s %15[a-z] %11lld %11lld %11lld %11lld %15[a-z0-9 ]", name, state, &restarts, &short_runs,
               &started_s, &up_s, exit) < 6)
        return 0;
    bool is_launcher = !strcmp(state, "launching"), is_stopped = !strcmp(state, "stopped");
    const char *told = is_launcher ? "waiting" : is_stopped ? "exited" : state;
    json_object *added = json_object_new_object();
    if (json_add(programs, added) || json_set_string(added, "node", node) || json_set_string(added, "name", name) ||
        json_set_string(added, "state", told) || (is_stopped && json_set_bool(added, "stopped", true)) ||
        (is_launcher && json_set_bool(added, "launcher", true)) ||
        json_set_string(added, "exit", *exit ? exit : NULL) || json_set_int(added, "restarts", restarts) ||
        json_set_int(added, "short_runs", short_runs) ||
        (up_s < 0 ? json_set(added, "up_ms", NULL) : json_set_int(added, "up_ms", up_s * 1000)) ||
        (started_s > 0 && json_set_int(added, "started_ms", started_s * 1000)))
        return MEMORIES_NO_MEMORY;
    *program = added;
    return 0;
}

/* Takes the lines of a log from the beginning of *rest. */
static int add_lines(json_object *program, char **rest)
{
    struct buffer text = { 0 };
    while (*rest && **rest == '|')
        buffer_printf(&text, "%s\n", strsep(rest, "\n") + 1);
    AUTO_FREE char *lines = buffer_take(&text);
    return lines ? json_set_string(program, "last_lines", *lines ? lines : NULL) : MEMORIES_NO_MEMORY;
}

/* Takes the line that tells of a restart that is due, if *rest begins with one. */
static int add_due(json_object *program, char **rest)
{
    const char *due = *rest && **rest == '!' ? strsep(rest, "\n") + 1 : "";
    return !strcmp(due, "node") || !strcmp(due, "program") ? json_set_string(program, "restart_due", due) : 0;
}

/* A line of host_changes.sh, which follow the node's last program. */
static int add_change(json_object *program, const char *line)
{
    char kind[32], text[512];
    if (!program || sscanf(line, "~%31[a-z_] %511[ -~]", kind, text) != 2)
        return 0;
    return json_add_object(json_ensure_array(program, "host_changes"), JSON_TEXT("kind", kind),
                           JSON_TEXT("text", text));
}

int units_parse(char *output, const char *node, json_object *programs)
{
    int failed = 0;
    for (json_object *last = NULL; !failed && output;) {
        const char *line = strsep(&output, "\n");
        json_object *program = NULL;
        failed = *line == '~' ? add_change(last, line) : *line == '|' ? 0 : add_program(programs, node, line, &program);
        if (program)
            failed = add_lines(last = program, &output) || add_due(program, &output);
    }
    return failed;
}

/* ---- Asking ---- */

static bool reads_by_login(const struct session *session)
{
    return json_get_bool(session->provider->description, "read_probes", false);
}

/* New string. */
static char *script_with(const struct units_extra *extra)
{
    return text_format("%s%s", extra ? extra->script : "", script_units);
}

/* Whether a login that only asks this node may be the first one. */
static enum exec_trust units_trust(const struct session *session, json_object *resources, const char *node)
{
    json_each(resources, resource)
        if (text_equals(resource_node(resource), node) && login_is_new_machine(session, resource))
            return EXEC_NEW_MACHINE;
    return login_is_new_machine(session, NULL) ? EXEC_NEW_MACHINE : EXEC_KNOWN_MACHINE;
}

int units_query(struct session *session, json_object *resources, const char *node, const char *const *words,
                const char *doing, struct buffer *output, memories_error **error)
{
    const struct node_command command = { .node = node,
                                          .resources = resources,
                                          .words = words,
                                          .trust = units_trust(session, resources, node),
                                          .is_optional = true,
                                          .doing = doing,
                                          .output = output,
                                          .timeout_ms = TIMEOUT_MS };
    return node_command_run(session, &command, error);
}

json_object *units_refresh(struct session *session, uint32_t lines, const struct units_extra *extra,
                           memories_error **error)
{
    if (!units_are_used(session) || !reads_by_login(session))
        return session_refresh(session, error);
    AUTO_FREE char *script = script_with(extra);
    if (!script)
        return error_null(error);
    const char *const words[] = { "sh", "-c", script, "sh", units_log_directory(session), units_prefix(session) };
    struct buffer text = { 0 };
    for (size_t i = 0; i < ARRAY_COUNT(words); i++) {
        quote_shell(&text, words[i]);
        buffer_add(&text, " ");
    }
    buffer_printf(&text, "%u", lines);
    AUTO_FREE char *probe = buffer_take(&text);
    return probe ? session_probe(session, probe, error) : error_null(error);
}

static const char *find_probe_output(json_object *resources, const char *node)
{
    const char *output = NULL;
    json_each_while(resources, resource, !output)
        if (text_equals(resource_node(resource), node))
            output = resource_probe_output(resource);
    return output;
}

int units_ask_node(struct session *session, json_object *resources, const char *node, uint32_t lines,
                   const struct units_extra *extra, json_object *programs, memories_error **error)
{
    const char *probed = find_probe_output(resources, node);
    if (probed) {
        AUTO_FREE char *copy = strdup(probed);
        return !copy || units_parse(copy, node, programs) ? error_no_memory(error) : 0;
    }
    const char *count = SHORT_TEXT(16, "%u", lines);
    const char *logs = units_log_directory(session);
    AUTO_FREE char *script = script_with(extra);
    const char *const words[] = { "sh", "-c", script, "sh", logs, units_prefix(session), count, NULL };
    struct buffer text = { 0 };
    int failed = script ? units_query(session, resources, node, words, "report the state of its programs", &text, error)
                        : error_no_memory(error);
    AUTO_FREE char *output = buffer_take(&text);
    if (extra)
        json_set_string(extra->outputs, node, output);
    if (failed)
        return failed;
    return !output || units_parse(output, node, programs) ? error_no_memory(error) : 0;
}

/* A program that asks for the status each minute would get this each time, and can do nothing about it. */
static void warn(struct session *session, const char *node, bool is_healthy, const memories_error *problem)
{
    if (care_lock_is_ours() && !session->lease)
        return;
    if (is_healthy && !reads_by_login(session)) /* a cloud's firewall may be meant to drop logins */
        return;

    const char *hint = memories_error_hint(problem);
    const char *unknown = is_healthy ? "out-of-memory kills and other changes to the machine"
                                     : "the exit codes and last log lines of the programs";
    session_printf(session, MEMORIES_EVENT_WARNING, "note", "%s on %s are unknown: %s%s%s", unknown, node,
                   memories_error_message(problem), hint ? "; " : "", hint ? hint : "");
}

/* {node: true} of those that are off, lost or still starting, or have just not answered a probe. New reference. */
static json_object *find_unready(const struct session *session, json_object *resources)
{
    AUTO_JSON json_object *nodes = json_object_new_object();
    json_each(resources, resource) {
        const char *node = resource_node(resource);
        bool is_silent = reads_by_login(session) && resource_is_unseen(resource);
        if (node && (is_silent || resource_state(resource) != RESOURCE_READY) && json_set_bool(nodes, node, true))
            return NULL;
    }
    return STEAL(nodes);
}

/* Asks `count` of `nodes`: the first one, the last one, and some between them. They all get the same packages at about
 * the same time, and restart in this order. */
static void ask_some(struct session *session, json_object *resources, json_object *nodes, size_t count,
                     const struct units_extra *extra, json_object *programs)
{
    size_t total = json_count(nodes);
    count = count < total ? count : total;
    for (size_t i = 0; i < count; i++) {
        json_object *node = json_object_array_get_idx(nodes, i ? i * (total - 1) / (count - 1) : 0);
        if (units_ask_node(session, resources, json_object_get_string(node), 0, extra, programs, NULL))
            return;
    }
}

static bool has_gpu(json_object *resources, const char *node)
{
    json_each(resources, resource)
        if (text_equals(resource_node(resource), node) && json_get_bool(resource_inputs(resource), "gpu_driver", false))
            return true;
    return false;
}

/* A GPU fails alone, so each node is asked. One that hangs does not hide the others. */
static void ask_gpu_nodes(struct session *session, json_object *resources, json_object *nodes,
                          const struct units_extra *extra, json_object *programs)
{
    int failures = 0;
    json_each_string_while(nodes, node, failures < FAILED_GPU_LOGINS_MAX)
        if (units_ask_node(session, resources, node, 0, extra, programs, NULL))
            failures++;
}

/* During a node's first setup systemd does not know its services yet. Adds them to what this node has told. */
static int add_unstarted(const struct session *session, const char *node, json_object *told)
{
    if (json_count(told) != 1 || !json_says(json_find(told, "name", "bootstrap"), "state", "running"))
        return 0;
    json_object *bootstrap = json_get(json_find(record_nodes(session->record), "name", node), "bootstrap");
    int failed = 0;
    json_each_while(json_get_array(bootstrap, "services"), service, !failed)
        failed = json_add_object(told, JSON_TEXT("node", node), JSON_TEXT("name", json_get_string(service, "name")),
                                 JSON_TEXT("state", "waiting"));
    return failed;
}

json_object *units_ask(struct session *session, json_object *resources, json_object *status, uint32_t lines,
                       json_object *others, const struct units_extra *extra)
{
    json_object *members = json_get_array(status, "members");
    AUTO_JSON json_object *programs = json_object_new_array(), *unready = find_unready(session, resources);
    AUTO_JSON json_object *healthy = json_object_new_array(), *with_gpu = json_object_new_array();
    AUTO_ERROR memories_error *problem = NULL;
    size_t asked = 0;
    /* After one failure no other node is asked: most likely each would take as long to fail. */
    json_each_while(members, member, unready && !problem && asked < UNITS_NODES_MAX) {
        const char *node = json_get_string(member, "name");
        bool is_healthy = json_get_bool(member, "healthy", true);
        if (!node || json_get(unready, node))
            continue;
        if (is_healthy && json_count(members) > 1) {
            bool has_told = others && find_probe_output(resources, node);
            json_object *later = has_gpu(resources, node) ? with_gpu : healthy;
            if (has_told ? units_ask_node(session, resources, node, 0, extra, others, NULL)
                         : json_add_string(later, node))
                return NULL;
            continue;
        }
        asked++;
        AUTO_JSON json_object *told = json_object_new_array();
        if (units_ask_node(session, resources, node, lines, extra, told, &problem))
            warn(session, node, is_healthy, problem);
        if (!told || add_unstarted(session, node, told) || json_add_all(programs, told))
            return NULL;
    }
    if (others && !problem)
        ask_gpu_nodes(session, resources, with_gpu, extra, others);
    if (others && !problem && !care_lock_is_ours()) /* It is not worth logins each minute. */
        ask_some(session, resources, healthy, UNITS_NODES_MAX - asked, extra, others);
    return unready ? STEAL(programs) : NULL;
}
