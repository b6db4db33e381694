/* repeat.c - calls a slot of the topology until it is done */
#include "operations/converge/repeat.h"

#include <stdlib.h>
#include <string.h>

#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/blueprint/checks.h"
#include "operations/bootstrap/bootstrap.h"
#include "operations/converge/port_watch.h"
#include "operations/converge/watch.h"
#include "operations/logs/consoles.h"
#include "operations/record/names.h"
#include "operations/session/addresses.h"
#include "operations/session/cancel.h"
#include "operations/session/events.h"
#include "operations/session/filter.h"
#include "operations/session/login.h"
#include "operations/session/options.h"
#include "operations/session/resources.h"
#include "operations/session/wait.h"

/* How many seconds a topology may take to converge, if the provider's node type does not say. */
#define CONVERGE_S 300
/* A wait whose message stays for so long is searched for a cause. */
#define STANDSTILL_MS 20000

/* How long the nodes may take to work together or to leave, if the caller has set no limit. */
static int64_t default_limit_ms(struct session *session, const struct session_steps *steps)
{
    int64_t seconds = 0;
    json_each_member(json_get_object(session->provider->description, "resource_types"), name, type) {
        if (json_get_bool(type, "is_node", false) && json_get_int(type, "timeout_s", 0) > seconds)
            seconds = json_get_int(type, "timeout_s", 0);
    }
    /* A gateway that is replaced drains, and the balancer needs as long again to notice the new one. */
    int64_t balancer_s = balancer_of(session->record) ? 2 * balancer_drain_s(session->record) : 0;
    return ((seconds ? seconds : CONVERGE_S) + balancer_s) * 1000 + steps->extra_ms;
}

/* Only the user's own programs may need root. A cloud's node may not even have booted, which its console tells. */
static bool may_need_root(const struct session *session, const struct session_steps *steps)
{
    json_object *workload = json_get(record_config(session->record), "workload");
    return !strcmp(steps->slot_name, "converge") && !consoles_are_provided(session) &&
           (json_get(workload, "command") || json_get(workload, "services")) &&
           bootstrap_has_users(record_spec(session->record));
}

static int timed_out(struct session *session, const struct session_steps *steps, const char *message,
                     const struct wait *wait, memories_error **error)
{
    int64_t usual_ms = default_limit_ms(session, steps);
    int64_t waited_ms = session->options.timeout_ms ? session->options.timeout_ms : usual_ms;
    bool is_cut_short = session->options.timeout_ms && wait->until_ms - wait->began_ms < usual_ms;

    error_set(error, MEMORIES_TIMEOUT, "%s %s %s within %lld s", session->topology->name, session->id, steps->too_late,
              (long long)(waited_ms / 1000));
    /* If nobody knows what the programs do, a missing permission may be the reason. The hint is dropped with a first
     * deployment that is removed. */
    AUTO_FREE char *left_out = admission_reason(&session->admission);
    bool has_users = !left_out && may_need_root(session, steps);
    error_cause(error, "%s%s%s%s", message ? message : "the topology plugin gave no reason", left_out ? "; " : "",
                left_out ? left_out : "",
                has_users ? " (the programs do not run as root: set user: root for a program that requires root)" : "");
    AUTO_FREE char *logs = consoles_log_commands(session);
    error_deployment_hint(error, "check the status with: memories status %s; %s; continue with: memories resume %s",
                          session->id, logs ? logs : "memories logs", session->id);
    ERROR_MARK(error, is_from_wait);
    if (!is_cut_short && steps->judges_version)
        error_from_converge(error, true);
    return MEMORIES_TIMEOUT;
}

/* The last message of a slot, and since when it is the same. */
struct waiting {
    char *message; /* owned; NULL: no message yet */
    int64_t since_ms;
    int64_t searches;   /* for a cause, since then */
    json_object *nodes; /* owned: "waiting_on" of the last answer, or NULL */
};

static void waiting_close(struct waiting *waiting)
{
    free(waiting->message);
    json_object_put(waiting->nodes);
}
#define AUTO_WAITING __attribute__((cleanup(waiting_close)))

/* Calls the slot once. The operator gets its message if that is new. An error that may pass counts as the answer "not
 * yet". */
static int take_step(struct session *session, const struct session_steps *steps, json_object **answer,
                     struct waiting *waiting, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    int failed = steps->ask ? steps->ask(answer, steps->user_data, &problem)
                            : call_document(session->topology, &session->environment, steps->slot_name, steps->request,
                                            answer, &problem);
    if (failed && !memories_error_retryable(problem))
        return error_move(error, STEAL(problem));
    filter_document(session, failed ? NULL : *answer);
    int refused = !failed && steps->amend ? steps->amend(*answer, steps->user_data, error) : 0;
    if (refused)
        return refused;

    json_object *nodes = failed ? NULL : json_get_array(*answer, "waiting_on");
    json_replace(&waiting->nodes, json_ref(nodes));
    const char *message = failed ? memories_error_message(problem) : json_get_string(*answer, "message");
    if (message && (!waiting->message || strcmp(waiting->message, message))) {
        session_say(session, MEMORIES_EVENT_PROGRESS, steps->slot_name, message);
        free(waiting->message);
        *waiting = (struct waiting){ strdup(message), .since_ms = clock_monotonic_ms(), .nodes = waiting->nodes };
    }
    return !failed && steps->on_answer ? steps->on_answer(*answer, steps->user_data, error) : 0;
}

/* Errors and older topologies lack "waiting_on", and name the nodes only in their message. */
static bool is_awaited(const struct session *session, const struct waiting *waiting, const char *node)
{
    if (waiting->nodes)
        return json_has_string(waiting->nodes, node);
    if (json_count(record_nodes(session->record)) == 1)
        return true;
    return waiting->message && names_is_in_text(node, waiting->message);
}

/* The names of the nodes that the wait depends on. Leaving nodes don't count. New array; NULL without memory. */
static json_object *find_awaited(const struct session *session, const struct session_steps *steps,
                                 const struct waiting *waiting)
{
    json_object *leaving = json_get(steps->request, "leaving");
    AUTO_JSON json_object *names = json_object_new_array();

    json_each(record_nodes(session->record), node) {
        const char *name = json_get_string(node, "name");
        if (is_awaited(session, waiting, name) && !json_has_string(leaving, name) && json_add_string(names, name))
            return NULL;
    }
    return STEAL(names);
}

/* For the topology's waits that have no watch of their own, and for those that need one service. `heal` restarts what
 * hangs in a later step. */
static int refuse_standstill(struct session *session, const struct session_steps *steps, struct waiting *waiting,
                             memories_error **error)
{
    if (!waiting->message || clock_monotonic_ms() - waiting->since_ms < (waiting->searches + 1) * STANDSTILL_MS ||
        (!steps->needed_service && (steps->ask || steps->amend || session_traits(session)->repairs)))
        return 0;
    waiting->searches++;

    AUTO_JSON json_object *nodes = find_awaited(session, steps, waiting);
    if (!nodes)
        return error_no_memory(error);
    return watch_refuse_given_up(session, nodes, steps->needed_service, error);
}

/* Hands the answer's "progress" to the next call. Work that gets on has the usual time for each of its parts. */
static int take_progress(struct session *session, const struct session_steps *steps, json_object *answer,
                         struct wait *wait)
{
    json_object *progress = json_get_object(answer, "progress");
    if (!progress || json_equal(progress, json_get(steps->request, "progress")))
        return 0;

    wait_clear(wait);
    *wait = wait_by_default(session, default_limit_ms(session, steps));
    return json_set(steps->request, "progress", json_ref(progress));
}

int session_repeat(struct session *session, const struct session_steps *steps, json_object **final,
                   memories_error **error)
{
    session_say(session, MEMORIES_EVENT_PHASE, steps->slot_name, steps->doing);
    session_mark_stale(session); /* time has passed, and nodes may have changed */
    int64_t began = clock_monotonic_ms();
    AUTO_WAIT struct wait wait = wait_by_default(session, default_limit_ms(session, steps));
    AUTO_WAITING struct waiting waiting = { 0 };
    struct peer_watch peers = { .began_ms = began };
    while (!atomic_load(&session->context->cancel)) {
        AUTO_JSON json_object *answer = NULL;
        int64_t now = clock_monotonic_ms();
        if (json_fill(steps->request, JSON_INT("elapsed_ms", now - began), JSON_TEXT("waiting_for", waiting.message),
                      JSON_INT("waiting_ms", waiting.message ? now - waiting.since_ms : 0)))
            return error_no_memory(error);
        login_forget_attempts(session);
        admission_begin_step(&session->admission);
        int failed = take_step(session, steps, &answer, &waiting, error);
        if (failed)
            return failed;
        if (json_get_bool(answer, "done", false)) {
            *final = STEAL(answer);
            return 0;
        }

        /* A topology that also sends requests may make progress without its commands. */
        bool depends_on_login = session->command.has_wanted_login && !session->admission.has_asked;
        if (depends_on_login && needs_check_undeclared_login(session->topology, session->provider, error))
            return MEMORIES_FAILED;
        if (refuse_standstill(session, steps, &waiting, error) ||
            peer_watch_look(&peers, session, steps->request, json_get_object(answer, "peers"), error))
            return MEMORIES_FAILED;
        if (take_progress(session, steps, answer, &wait))
            return error_no_memory(error);
        if (wait_is_over(&wait))
            return timed_out(session, steps, waiting.message, &wait, error);

        AUTO_JSON json_object *awaited = find_awaited(session, steps, &waiting);
        int64_t pause_ms = answer ? json_get_int(answer, "poll_after_ms", 200) : 500;
        failed = awaited ? wait_for_nodes(&wait, awaited, pause_ms, error) : error_no_memory(error);
        if (failed == MEMORIES_FAILED && steps->judges_version)
            error_from_converge(error, true);
        if (failed)
            return failed;
    }
    return session_cancelled(session, error);
}
