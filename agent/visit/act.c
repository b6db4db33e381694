/* act.c - a duty changes something, see act.h */
#include "agent/visit/act.h"

#include "common/base/variadic.h"

#define FIRST_PAUSE_MS MINUTE_MS
#define LONGEST_PAUSE_MS HOUR_MS
/* Of an act, in real time. */
#define LONGEST_USUAL_MS HOUR_MS

int64_t act_attempts(const struct visit *visit)
{
    return json_get_int(visit->state, "attempts", 0);
}

static int64_t pause_ms(const struct visit *visit)
{
    int64_t longest_ms =
        visit->longest_act_pause_ms > LONGEST_PAUSE_MS ? visit->longest_act_pause_ms : LONGEST_PAUSE_MS;
    int64_t ms = FIRST_PAUSE_MS;
    for (int64_t attempts = act_attempts(visit); attempts > 1 && ms < longest_ms; attempts--)
        ms *= 2;
    return ms < longest_ms ? ms : longest_ms;
}

bool act_is_paused(const struct visit *visit)
{
    if (json_get(visit->state, "has_lacked_room") && !visit_lacks_room(visit))
        return false;
    int64_t attempted_ms = json_get_int(visit->state, "attempted_ms", 0);
    return attempted_ms && !clock_has_passed(attempted_ms, clock_ms(), pause_ms(visit));
}

/* attempted_ms: when the pause begins; 0: there is none. */
static void save_attempts(struct visit *visit, int64_t attempts, int64_t attempted_ms)
{
    json_object_object_del(visit->state, "attempts");
    json_object_object_del(visit->state, "attempted_ms");
    json_object_object_del(visit->state, "has_lacked_room");
    if (attempted_ms && visit_lacks_room(visit))
        json_set_bool(visit->state, "has_lacked_room", true);
    if (attempts)
        json_set_int(visit->state, "attempts", attempts);
    if (attempted_ms)
        json_set_int(visit->state, "attempted_ms", attempted_ms);
    visit_save(visit);
}

void act_end_pause(struct visit *visit)
{
    save_attempts(visit, act_attempts(visit), 0);
}

bool act_begin(struct visit *visit, const char *format, ...)
{
    if (*visit->is_ending || act_is_paused(visit))
        return false;
    AUTO_FREE char *reason = VARIADIC_RESULT(format, text_vformat_line, MEMORIES_REMARK_BYTES_MAX);
    if (!reason)
        return false;
    struct memories_purpose purpose = MEMORIES_PURPOSE_INIT;
    purpose.program = AGENT_PROGRAM;
    purpose.reason = reason;
    purpose.revision = (uint64_t)json_get_int(visit->record, "revision", 0);
    if (memories_context_set_purpose(visit->context, &purpose, NULL))
        return false;
    save_attempts(visit, act_attempts(visit) + 1, clock_ms());
    log_line(LOG_INFO, visit->id, "%s", reason);
    visit->reason = STEAL(reason);
    visit->has_acted = true;
    visit_expect(visit, LONGEST_USUAL_MS);
    return true;
}

static void finish(struct visit *visit, enum act_outcome outcome)
{
    memories_context_set_purpose(visit->context, NULL, NULL);
    free(STEAL(visit->reason));
    if (outcome == ACT_POSTPONED)
        save_attempts(visit, act_attempts(visit) - 1, 0);
    else
        save_attempts(visit, act_attempts(visit), clock_ms());
}

void act_succeed(struct visit *visit, const char *format, ...)
{
    AUTO_FREE char *result = VARIADIC_TEXT(format);
    finish(visit, ACT_DONE);
    if (result)
        visit_remark(visit, "%s", result);
}

void act_succeed_silently(struct visit *visit)
{
    finish(visit, ACT_DONE);
}

void act_fail(struct visit *visit, const char *format, ...)
{
    AUTO_FREE char *why = VARIADIC_TEXT(format);
    log_line(LOG_ERR, visit->id, "%s; the next attempt is in %s", why ? why : "out of memory",
             clock_duration_text(pause_ms(visit)).text);
    incident_begin(visit_subject(visit), visit->duty, "the agent failed while %s: %s", visit->reason,
                   why ? why : "out of memory");
    finish(visit, ACT_FAILED);
}

void act_postpone(struct visit *visit, const char *why)
{
    log_line(LOG_INFO, visit->id, "postponed: %s", why);
    finish(visit, ACT_POSTPONED);
}

enum act_outcome act_end(struct visit *visit, memories_error *error)
{
    AUTO_ERROR memories_error *owned = error;
    int code = memories_error_code(error);
    if (code && code != MEMORIES_BUSY && code != MEMORIES_CANCELLED) {
        AUTO_FREE char *why = text_of_error(error);
        act_fail(visit, "%s", why ? why : memories_error_message(error));
        return ACT_FAILED;
    }
    if (code) {
        act_postpone(visit, memories_error_message(error));
        return ACT_POSTPONED;
    }
    log_line(LOG_INFO, visit->id, "done: %s", visit->reason);
    finish(visit, ACT_DONE);
    return ACT_DONE;
}

void act_refused(struct visit *visit, memories_error *error)
{
    AUTO_ERROR memories_error *owned = error;
    visit_remark(visit, "the agent's request was refused: %s; the next attempt is in %s", memories_error_message(error),
                 clock_duration_text(pause_ms(visit)).text);
    finish(visit, ACT_FAILED);
}

void act_start_over(struct visit *visit)
{
    if (act_attempts(visit))
        save_attempts(visit, 0, 0);
}

void act_forget(struct visit *visit)
{
    incident_end(visit_subject(visit), visit->duty);
    act_start_over(visit);
}
