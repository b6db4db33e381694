/* options.c - what the caller has asked of a session, see options.h */
#include "operations/session/options.h"

#include "common/base/clock.h"
#include "common/product/rules.h"

void session_set_reason(struct session *session, enum reason reason)
{
    session->options.reason = reason;
}

const struct reason_traits *session_traits(const struct session *session)
{
    return &reasons[session->options.reason];
}

void session_act_on_behalf(struct session *session)
{
    session->options.is_on_behalf = true;
}

void session_pass_migration(struct session *session)
{
    session->options.knows_migration = true;
}

void session_keep_design(struct session *session)
{
    session->options.keeps_design = true;
}

json_object *session_forgetting(const struct session *session)
{
    if (session->context->purpose.remark)
        return NULL;
    return session->options.forgetting ? session->options.forgetting : pending_get(session->record, PENDING_FORGETTING);
}

void session_adopt_limit(struct session *session)
{
    session->options.timeout_ms = session->context->limit.timeout_ms;
    session->options.deadline_ms = session->context->limit.deadline_ms;
    session->environment.deadline_ms = session->options.deadline_ms;
}

void session_set_timeout(struct session *session, int64_t timeout_ms)
{
    context_set_limit(session->context, timeout_ms);
    session_adopt_limit(session);
}

int64_t session_elapsed_ms(const struct session *session)
{
    return clock_monotonic_ms() - session->command.began_ms;
}

int64_t session_deadline_ms(const struct session *session)
{
    return session->options.deadline_ms;
}

bool session_is_out_of_time(const struct session *session)
{
    return session->options.timeout_ms && clock_monotonic_ms() >= session_deadline_ms(session);
}

struct call_environment session_transfer_environment(const struct session *session)
{
    struct call_environment environment = session->environment;
    environment.limits_transfers = later_rule_applies(record_spec(session->record), RULE_LIMIT_TRANSFERS);
    return environment;
}
