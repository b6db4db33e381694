/* users.c - updates a deployment that uses another one, see users.h */
#include "operations/change/users.h"

#include "operations/change/change.h"
#include "operations/change/rollback.h"
#include "operations/session/lease.h"
#include "operations/session/options.h"
#include "operations/session/versions.h"
#include "operations/uses/uses.h"

bool user_is_settled(json_object *user)
{
    return record_is_at_rest(user) || text_equals(record_status(user), "stopped");
}

int user_update(memories_context *context, json_object *record, memories_error **error)
{
    AUTO_SESSION struct session *user = session_for_record(context, record, error);
    if (!user)
        return MEMORIES_FAILED;

    session_act_on_behalf(user); /* the revision that a watchdog or the agent demands is the used deployment's */
    if (session_lock(user, error) || versions_check(user, error) ||
        (!user_is_settled(user->record) && uses_require_rest(user, error)))
        return MEMORIES_FAILED;
    return user_update_locked(user, error);
}

int user_update_locked(struct session *user, memories_error **error)
{
    memories_context *context = user->context;
    session_keep_design(user);
    AUTO_JSON json_object *config = json_ref(record_config(user->record));
    const struct update update = { .reason = FOR_UPDATE, .config = config, .roll_back = MEMORIES_ROLL_BACK };
    int64_t generation = record_generation(user->record);
    int failed = change_carry_out(user, &update, 0, error);

    const struct time_limit limit = context->limit; /* a rollback replaces it */
    if (record_generation(user->record) != generation)
        rollback_if_due(user, false, error);
    context->limit = limit;
    return failed;
}
