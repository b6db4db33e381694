/* retire.c - removes the files and keys of a node's last shipment, see retire.h */
#include "operations/realize/retire.h"

#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/bootstrap/shipment.h"
#include "operations/node/node_command.h"
#include "operations/session/cancel.h"
#include "operations/session/events.h"
#include "operations/session/recording.h"

#define TIMEOUT_MS 120000

extern const char script_retire[];

int retire_note(json_object *changes, json_object *record, json_object *spec)
{
    AUTO_JSON json_object *names = json_object_new_array(), *before = json_index(record_nodes(record), "name");
    json_each(json_get_array(spec, "nodes"), node) {
        const char *name = json_get_string(node, "name");
        bool has_files =
            shipment_of(json_get(before, name)) || json_has_string(pending_get(record, PENDING_RETIRING), name);
        if (has_files && !shipment_of(node) && json_add_string(names, name))
            return MEMORIES_NO_MEMORY;
    }
    return pending_put(changes, record, PENDING_RETIRING, json_count(names) ? STEAL(names) : NULL);
}

static int retire(struct session *session, json_object *node, memories_error **error)
{
    const char *const program[] = { "python3", "-I", "-c", script_retire };
    json_object *files = json_get_array(json_get(node, "bootstrap"), "files");
    AUTO_FREE const char **words = calloc(ARRAY_COUNT(program) + json_count(files) + 1, sizeof *words);
    if (!words)
        return error_no_memory(error);

    size_t count = 0;
    for (; count < ARRAY_COUNT(program); count++)
        words[count] = program[count];
    json_each(files, file)
        words[count++] = json_get_string_or(file, "path", "");

    const struct node_command command = { .node = json_get_string(node, "name"),
                                          .words = words,
                                          .is_optional = true,
                                          .doing = "remove the shipped files",
                                          .timeout_ms = TIMEOUT_MS };
    return node_command_run(session, &command, error);
}

int retire_shipments(struct session *session, memories_error **error)
{
    json_object *names = pending_get(session->record, PENDING_RETIRING);
    if (!names)
        return 0;

    AUTO_JSON json_object *unreached = json_object_new_array();
    json_each_string(names, name) {
        json_object *node = json_find(record_nodes(session->record), "name", name);
        AUTO_ERROR memories_error *problem = NULL;
        if (!node || shipment_of(node) || !retire(session, node, &problem))
            continue;
        if (atomic_load(&session->context->cancel))
            return session_cancelled(session, error);

        session_printf(session, MEMORIES_EVENT_WARNING, "ship",
                       "%s keeps the files that were shipped to it earlier, so revoke any keys in those files; "
                       "removing the files failed: %s",
                       name, memories_error_message(problem));
        if (memories_error_retryable(problem) && json_add_string(unreached, name))
            return error_no_memory(error);
    }
    return session_set_pending(session, PENDING_RETIRING, json_count(unreached) ? STEAL(unreached) : NULL, error);
}
