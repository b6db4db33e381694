/* action.c - memories_actions and memories_action: the verbs that a topology adds */
#include "operations/realize/action.h"
#include "common/base/suggest.h"
#include "core/base/argument.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/backup/restore_record.h"
#include "operations/converge/admit.h"
#include "operations/realize/action_order.h"
#include "operations/record/find.h"
#include "operations/session/recorded_plugin.h"
#include "operations/session/recording.h"
#include "operations/session/secrets.h"
#include "operations/uses/uses.h"

char *memories_actions(memories_context *context, const char *id, memories_error **error)
{
    context_begin(context);
    AUTO_JSON json_object *record = find_record(context, id, error), *list = json_object_new_object();
    const struct plugin *topology =
        record ? recorded_plugin_load(context, record, MEMORIES_PLUGIN_TOPOLOGY, record_config(record), error) : NULL;
    if (!topology || json_set_string(list, "deployment_id", record_id(record)) ||
        json_set_new(list, "actions", action_list(topology, error)) ||
        (pending_action_name(record) && json_set_string(list, "pending", pending_action_name(record))))
        return error_null(error);
    return json_result(list, error);
}

/* New reference. */
static json_object *find_action(struct session *session, const char *name, memories_error **error)
{
    AUTO_JSON json_object *actions = action_list(session->topology, error);
    if (!actions || json_get(actions, name))
        return json_ref(json_get(actions, name));
    error_set(error, MEMORIES_INVALID, "topology %s has no action \"%s\"", session->topology->name, name);
    json_each_member(actions, known, action) {
        if (suggest_name(name, (const char *const[]){ known }, 1))
            error_hint(error, "did you mean \"%s\"?", known);
    }
    error_hint(error, "list the actions with: memories action %s", session->id);
    return NULL;
}

static int refuse_pending(const struct session *session, memories_error **error)
{
    if (!pending_action_name(session->record))
        return restore_refuse_pending(session, error);
    error_set(error, MEMORIES_CONFLICT, "the action %s was interrupted", pending_action_name(session->record));
    error_hint(error, "finish the action first: memories resume %s", session->id);
    return MEMORIES_CONFLICT;
}

char *memories_action(memories_context *context, const char *id, const char *name, const char *arguments,
                      uint32_t flags, memories_error **error)
{
    context_begin_writing(context);
    if (argument_flags(flags, MEMORIES_ACTION_FROM_TEXT, error) || argument_given(name, "name", error))
        return NULL;
    AUTO_SESSION struct session *session = session_find(context, id, error);
    AUTO_JSON json_object *action = session ? find_action(session, name, error) : NULL;
    AUTO_JSON json_object *order = action ? action_order_new(action, name, arguments, flags, error) : NULL;
    bool changes = json_get_bool(action, "changes", true);
    if (!order || (changes && session_enter(session, error)) || session_refuse_deleted(session, error) ||
        session_require_running(session, error) || (changes && refuse_pending(session, error)) ||
        session_refuse_lost_secrets(session, error) || (changes && uses_note_announced(session, error)))
        return NULL;
    AUTO_JSON json_object *answer = json_build(JSON_TEXT("deployment_id", session->id), JSON_TEXT("action", name));
    if (!answer || json_set_new(answer, "result", action_begin(session, order, error)))
        return error_null(error);
    return json_result(answer, error);
}
