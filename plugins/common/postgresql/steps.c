/* steps.c - runs node/postgresql/steps.py on a node, for upgrades and actions, see postgresql.h */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <memories/kit/quote.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "plugins/common/postgresql/postgresql.h"

#define PIECE_BYTES (32 << 20)
#define ACTION_MS (24 * 60 * 60 * 1000)
#define CATALOGS_MS (5 * 60 * 1000)
#define VERSION_KEY "config.postgres.version"

extern const char script_postgresql_steps[];

/* Parameters may be secrets, which are not for a command line. */
const char *postgresql_script(struct memories_call *call, json_object *request, const char *step)
{
    static const char *const keys[] = { "port", "version", "extensions", "locale", "trust_backups", NULL };
    AUTO_JSON json_object *settings = json_object_new_object();
    if (!step || !settings || json_take_members(settings, json_get(json_get(request, "spec"), "postgres"), keys))
        return NULL;
    const char *text = plugin_json_text(call, settings);
    struct buffer line = plugin_buffer(call);
    buffer_add(&line, "exec python3 -I -S -c ");
    quote_shell(&line, script_postgresql_steps);
    buffer_add(&line, " ");
    quote_shell(&line, text ? text : "");
    buffer_printf(&line, " %s", step);
    return text ? buffer_text(&line) : NULL;
}

struct memories_command postgresql_command(const struct postgresql_node *node, const char *step, uint32_t timeout_ms)
{
    const char *const line[] = { "sh", "-c", postgresql_script(node->call, node->request, step), NULL };
    const char **words = plugin_allocate(node->call, sizeof line);
    struct memories_command command = plugin_command(node->name, words ? memcpy(words, line, sizeof line) : NULL, NULL);
    command.timeout_ms = timeout_ms;
    command.service = node->service;
    return command;
}

int32_t postgresql_run(const struct postgresql_node *node, const char *step, uint32_t timeout_ms,
                       const struct memories_command_result **result)
{
    const struct memories_command command = postgresql_command(node, step, timeout_ms);
    return plugin_run(node->call, &command, 1, result);
}

/* ---- Updates ---- */

static int tell(json_object *answer, const char *key, const char *text)
{
    json_object *setting = json_add_new_object(json_ensure_array(answer, "settings"));
    return !text || json_set_string(setting, "input", key) || json_set_string(setting, "text", text);
}

static int32_t foresee(const struct postgresql_node *node, int version, int wanted, int copies, json_object *answer)
{
    struct memories_call *call = node->call;
    const struct memories_command_result *result;
    int64_t size_mib = 0, free_mib = 0, seconds = 0;
    bool asks = node->name && version < wanted;
    int32_t code = asks ? postgresql_run(node, "foresee", 0, &result) : MEMORIES_OK;
    if (code)
        return code;
    bool is_measured = asks && sscanf(result->output, "%d %" SCNd64 " %" SCNd64 " %" SCNd64, &version, &size_mib,
                                      &free_mib, &seconds) == 4;
    if (version > wanted)
        return plugin_fail(
            call, MEMORIES_INVALID, VERSION_KEY,
            "keep the current version, or load a backup into a new deployment: memories deploy NEW.yaml --from FILE",
            "PostgreSQL %d can't read the data of PostgreSQL %d", wanted, version);
    if (version == wanted)
        return MEMORIES_OK;
    if (free_mib < size_mib + size_mib / 10)
        return plugin_fail(call, MEMORIES_CONFLICT, VERSION_KEY, "enlarge the disk first",
                           "not enough disk space for the upgrade, which keeps a copy of the old data: %s has %" PRId64
                           " MiB of data, and %" PRId64 " MiB free",
                           node->name, size_mib, free_mib);
    const char *text =
        is_measured
            ? plugin_format(
                  call, "PostgreSQL %d -> %d: writes pause for about %" PRId64 " s, while %" PRId64 " MiB are copied",
                  version, wanted, seconds * copies, size_mib)
            : plugin_format(call,
                            "upgrade to PostgreSQL %d: writes pause while the data of an older version is copied; the "
                            "duration is unknown, because no node reports the size of the data",
                            wanted);
    return tell(answer, "postgres.version", text) ? plugin_no_memory(call) : MEMORIES_OK;
}

int32_t postgresql_check_update(const struct postgresql_node *node, int version, int copies)
{
    json_object *before = json_get(json_get(node->request, "proven"), "postgres");
    json_object *after = json_get(json_get(node->request, "wanted"), "postgres");
    int wanted = (int)json_get_int(after, "version", 0);
    AUTO_JSON json_object *answer = json_object_new_object();
    bool is_other = wanted && wanted != json_get_int(before, "version", 0) && json_get(node->request, "proven");
    int32_t code = is_other ? foresee(node, version, wanted, copies, answer) : MEMORIES_OK;
    int failed = json_set_bool(answer, "done", true);
    if (before && after && !json_equal(json_get(before, "locale"), json_get(after, "locale")))
        failed |= tell(answer, "postgres.locale",
                       "the locale applies only to new databases; existing databases keep their locale");
    return code ? code : plugin_result(node->call, failed ? NULL : json_ref(answer));
}

int32_t postgresql_check_undo(const struct postgresql_node *node, int version)
{
    int64_t tried = json_get_int(json_get(json_get(node->request, "spec"), "postgres"), "version", 0);
    int64_t previous = json_get_int(json_get(json_get(node->request, "wanted"), "postgres"), "version", 0);
    if (tried > previous && !version && node->name) {
        const struct memories_command_result *result;
        int32_t code = postgresql_run(node, "data_version", 0, &result);
        if (code)
            return code;
        version = atoi(result->output);
    }

    if (tried > previous && !version && json_get(json_get(node->request, "wanted"), "postgres"))
        plugin_log(node->call, MEMORIES_LOG_WARNING,
                   "the data may already have been upgraded; if the SQL command SHOW server_version confirms "
                   "that, set postgres.version: %" PRId64,
                   tried);

    bool is_upgraded = tried > previous && version == tried;
    return plugin_host->result(node->call, is_upgraded ? "{\"done\": true, \"applied\": true}" : "{\"done\": true}");
}

/* ---- Backups ---- */

static int32_t add_unchecked(const struct postgresql_node *node, const char *problem, json_object *status)
{
    const char *message =
        plugin_format(node->call,
                      "could not check whether any database refuses connections (a backup omits such databases), "
                      "or what a restore would require: %s",
                      problem);
    json_object *entry = json_add_new_object(json_ensure_array(status, "excluded_data"));
    int failed = json_set_string(entry, "name", "databases that allow no connections");
    failed |= json_set_string(entry, "node", node->name);
    failed |= json_set_string(entry, "message", message);
    failed |= json_set_bool(entry, "unchecked", true);
    return failed || !message ? plugin_no_memory(node->call) : MEMORIES_OK;
}

int32_t postgresql_warn_of_backup(const struct postgresql_node *node, json_object *status)
{
    struct memories_call *call = node->call;
    if (!json_get_bool(node->request, "for_backup", false))
        return MEMORIES_OK;
    if (!node->name)
        return add_unchecked(node, "no primary was found", status);

    const struct memories_command_result *result;
    int32_t code = postgresql_run(node, "obstacles", CATALOGS_MS, &result);
    if (code || result->error_code == MEMORIES_UNSUPPORTED) /* without a login, a backup has files and no dump */
        return code;

    const char *problem = plugin_run_problem(call, result);
    AUTO_JSON json_object *found = problem ? NULL : json_tokener_parse(result->output);
    if (!json_object_is_type(found, json_type_array))
        return add_unchecked(node, problem ? problem : "unexpected output", status);

    json_object *warnings = json_set_new_array(status, "backup_warnings");
    int failed = !warnings;
    for (size_t i = 0; i < json_count(found); i++) {
        json_object *entry = json_at(found, i);
        if (json_object_is_type(entry, json_type_object)) {
            failed |= json_set_string(entry, "node", node->name);
            failed |= json_add(json_ensure_array(status, "excluded_data"), json_ref(entry));
        } else {
            failed |= json_add(warnings, json_ref(entry));
        }
    }
    return failed ? plugin_no_memory(call) : MEMORIES_OK;
}

/* ---- Actions ---- */

static int32_t read_piece(struct memories_call *call, const char *path, int64_t offset,
                          struct memories_command *command)
{
    char *piece = plugin_allocate(call, PIECE_BYTES);
    if (!piece)
        return plugin_no_memory(call);
    int file = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    ssize_t count = file < 0 ? -1 : pread(file, piece, PIECE_BYTES, offset);
    int number = errno;
    if (file >= 0)
        close(file);
    if (count < 0)
        return plugin_fail_errno(call, number, "file", "give the path of a file written by pg_dump", "can't read %s",
                                 path);
    command->input = piece;
    command->input_bytes = (uint32_t)count;
    return MEMORIES_OK;
}

/* Each call of `import` sends a piece of the file. The empty one at its end has the node load it. */
int32_t postgresql_act(const struct postgresql_node *node)
{
    struct memories_call *call = node->call;
    json_object *arguments = json_get(node->request, "arguments");
    const char *action = json_get_string(node->request, "action"), *path = json_get_string(arguments, "file");
    const char *database = json_get_string(arguments, "database");
    int64_t sent = json_get_int(json_get(node->request, "progress"), "sent_bytes", 0);
    if (!text_equals(action, "import") && !text_equals(action, "databases") && !text_equals(action, "drop"))
        return plugin_fail(call, MEMORIES_UNSUPPORTED, NULL, NULL,
                           "the request to the topology plugin names an unknown action");
    struct buffer step = plugin_buffer(call);
    buffer_printf(&step, "%s ", path ? "receive" : action);
    if (database)
        quote_shell(&step, database);
    if (path)
        buffer_printf(&step, " %s %" PRId64, json_get_bool(arguments, "replace", false) ? "true" : "false", sent);
    struct memories_command command = postgresql_command(node, buffer_text(&step), ACTION_MS);
    const struct memories_command_result *result;
    int32_t code = path ? read_piece(call, path, sent, &command) : MEMORIES_OK;
    if (code || (code = plugin_run(call, &command, 1, &result)))
        return code;
    if (result->exit_code) {
        const char *said = strstr(result->messages, "memories: ");
        said = said ? text_after(said, "memories: ") : plugin_run_problem(call, result);
        return plugin_fail(call, MEMORIES_FAILED, node->name, NULL, "%.*s", (int)strcspn(said, "\n"), said);
    }
    if (*result->messages)
        plugin_log(call, MEMORIES_LOG_WARNING, "%.*s", (int)strlen(result->messages) - 1, result->messages);
    AUTO_JSON json_object *answer = json_object_new_object();
    sent += command.input_bytes;
    int failed = json_set_bool(answer, "done", !command.input_bytes);
    if (command.input_bytes)
        failed |= json_set_int(json_set_new_object(answer, "progress"), "sent_bytes", sent) |
                  json_set_string(answer, "message", plugin_format(call, "%" PRId64 " KiB sent", sent >> 10));
    else if (database)
        failed |= json_set_string(json_set_new_object(answer, "result"), "database", database);
    else
        failed |= json_set_new(answer, "result", json_tokener_parse(result->output));
    return plugin_result(call, failed ? NULL : json_ref(answer));
}
