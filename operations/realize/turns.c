/* turns.c - what is done to some nodes at a time, see turns.h */
#include "operations/realize/turns.h"

#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/converge/converge.h"
#include "operations/converge/gate.h"
#include "operations/session/resources.h"

static int next_turn(struct session *session, json_object *names, enum turns_pace pace, json_object **turn,
                     memories_error **error)
{
    json_object *rollout = json_get_object(record_spec(session->record), "rollout");
    size_t at_once = pace == TURNS_FOR_SICK ? 0 : (size_t)json_get_int(rollout, "max_unavailable", 0);
    const struct gate gate = { .waiting = names, .at_once = at_once };
    return gate_next_turn(session, &gate, turn, error);
}

int turns_check(struct session *session, json_object *names, memories_error **error)
{
    AUTO_JSON json_object *resources = session_refresh(session, error);
    AUTO_JSON json_object *turn = NULL;
    return resources ? next_turn(session, names, TURNS_BEGIN, &turn, error) : MEMORIES_FAILED;
}

int turns_take(struct session *session, json_object *names, enum turns_pace pace, turn_fn *take, memories_error **error)
{
    AUTO_JSON json_object *left = json_ref(names);
    for (bool is_first = true; json_count(left); is_first = false) {
        bool converges = pace == TURNS_GO_ON || (pace == TURNS_BEGIN && !is_first);
        int failed = converges ? session_converge(session, error) : 0;
        AUTO_JSON json_object *turn = NULL;
        if (!failed)
            failed = FIRST_FAILURE(next_turn(session, left, pace, &turn, error), take(session, turn, error));
        if (failed)
            return failed;
        AUTO_JSON json_object *before = STEAL(left);
        if (!(left = json_except(before, NULL, turn)))
            return error_no_memory(error);
    }
    return 0;
}
