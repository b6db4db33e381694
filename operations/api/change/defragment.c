/*
 * defragment.c - memories_defragment: the topology gives free room in its nodes' data back
 *
 * The record does not change, so there is nothing to resume. The lease keeps other commands from restarting a node
 * meanwhile.
 */
#include <stdlib.h>

#include "core/base/argument.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/backup/restore_record.h"
#include "operations/converge/admit.h"
#include "operations/converge/repeat.h"
#include "operations/session/events.h"
#include "operations/session/recording.h"
#include "operations/session/secrets.h"
#include "operations/session/topology_request.h"

static int refuse_unable(const struct session *session, memories_error **error)
{
    const struct plugin *topology = session->topology;
    if (topology->ops.topology.converge && json_get_bool(topology->description, "defragments", false))
        return 0;
    return error_set(error, MEMORIES_UNSUPPORTED, "topology %s has nothing to defragment", topology->name);
}

static int take_steps(struct session *session, uint32_t flags, json_object **answer, memories_error **error)
{
    AUTO_JSON json_object *request = session_refreshed_request(session, "defragment", error);
    if (request && flags & MEMORIES_DEFRAGMENT_KEEP_REVISIONS && json_set_bool(request, "keep_revisions", true))
        return error_no_memory(error);
    const struct session_steps steps = { .slot_name = "converge",
                                         .request = request,
                                         .doing = "defragmenting the nodes one at a time",
                                         .too_late = "was not defragmented" };
    return request ? session_repeat(session, &steps, answer, error) : MEMORIES_FAILED;
}

static void note_failure(struct session *session, memories_error *problem, memories_error **error)
{
    int code = memories_error_code(problem);
    if (code == MEMORIES_CANCELLED || code == MEMORIES_TIMEOUT) {
        free(STEAL(problem->hint));
        error_hint(&problem,
                   "a node that has started defragmenting continues in the background: do not stop that node "
                   "before `memories status %s` shows it healthy; then run the command again",
                   session->id);
    }
    session_audit(session, code == MEMORIES_CANCELLED ? "interrupted" : "failed", error_to_json(problem));
    error_move(error, problem);
}

/* The result: what the topology says, after the deployment's id. */
static char *describe(struct session *session, json_object *told, memories_error **error)
{
    AUTO_JSON json_object *result = json_build(JSON_TEXT("deployment_id", session->id));
    int failed = !result || json_set_all(result, told);
    session_audit(session, "defragmented", json_ref(told));
    return failed ? error_null(error) : json_result(result, error);
}

char *memories_defragment(memories_context *context, const char *id, uint32_t flags, memories_error **error)
{
    context_begin_writing(context);
    if (argument_flags(flags, MEMORIES_DEFRAGMENT_KEEP_REVISIONS, error))
        return NULL;
    AUTO_SESSION struct session *session = session_find(context, id, error);
    if (!session || refuse_unable(session, error) || session_enter(session, error) ||
        session_refuse_deleted(session, error) || session_require_running(session, error) ||
        restore_refuse_pending(session, error) || session_refuse_lost_secrets(session, error))
        return NULL;
    AUTO_JSON json_object *answer = NULL;
    memories_error *problem = NULL;
    session_audit(session, "defragment", NULL);
    if (!take_steps(session, flags, &answer, &problem))
        return describe(session, json_get_object(answer, "result"), error);
    note_failure(session, problem, error);
    return NULL;
}
