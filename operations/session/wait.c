/* wait.c - the one way in which a command waits, see wait.h */
#include "operations/session/wait.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "common/base/clock.h"
#include "core/base/json.h"
#include "operations/session/cancel.h"
#include "operations/session/options.h"
#include "operations/session/resources.h"

/* The pauses between checks of the awaited nodes, by the cost of asking the provider. */
#define CHEAP_CHECK_MS 5000
#define COSTLY_CHECK_MS 30000

static struct wait wait_begin(struct session *session, int64_t limit_ms)
{
    int64_t now_ms = clock_monotonic_ms();
    return (struct wait){ .session = session, .began_ms = now_ms, .until_ms = now_ms + limit_ms };
}

struct wait wait_at_most(struct session *session, int64_t limit_ms)
{
    struct wait wait = wait_begin(session, limit_ms);
    if (session->options.timeout_ms)
        wait.until_ms = MIN(wait.until_ms, session_deadline_ms(session));
    return wait;
}

struct wait wait_by_default(struct session *session, int64_t limit_ms)
{
    struct wait wait = wait_begin(session, limit_ms);
    if (session->options.timeout_ms)
        wait.until_ms = session_deadline_ms(session);
    return wait;
}

void wait_clear(struct wait *wait)
{
    free(STEAL(wait->suspect));
}

int64_t wait_elapsed_ms(const struct wait *wait)
{
    return clock_monotonic_ms() - wait->began_ms;
}

int64_t wait_left_ms(const struct wait *wait)
{
    int64_t left_ms = wait->until_ms - clock_monotonic_ms();
    return MAX(left_ms, 0);
}

bool wait_is_over(const struct wait *wait)
{
    return !wait_left_ms(wait);
}

int wait_pause(struct wait *wait, int64_t pause_ms, memories_error **error)
{
    atomic_int *cancel = &wait->session->context->cancel;
    int64_t left_ms = wait_left_ms(wait);

    clock_wait(MIN(pause_ms, left_ms), cancel);
    return atomic_load(cancel) ? session_cancelled(wait->session, error) : 0;
}

/* ---- Whether the awaited nodes can still answer ---- */

/* An awaited machine that the command takes for running, but that does not run; or NULL, also if nobody can tell.
 * New reference. */
static json_object *find_gone(struct session *session, json_object *nodes, bool includes_unseen)
{
    AUTO_JSON json_object *current = session_probe(session, NULL, NULL);
    AUTO_JSON json_object *recorded = session_recorded(session, NULL);

    json_each(current, machine) {
        bool is_gone = resource_is_lost_or_broken(machine) || resource_state(machine) == RESOURCE_STOPPED ||
                       (includes_unseen && resource_is_unseen(machine));
        const char *node = engine_node_of(session->provider, machine);
        if (!is_gone || !node || !json_has_string(nodes, node))
            continue;

        json_object *expected = json_find(recorded, "key", resource_key(machine));
        if (resource_state(expected) == RESOURCE_READY && !resource_doubt(expected))
            return json_ref(machine);
    }
    return NULL;
}

static int report_gone(const struct session *session, json_object *machine, memories_error **error)
{
    error_set(error, MEMORIES_FAILED, "%s of %s went down while the command waited for it",
              engine_node_of(session->provider, machine), session->id);
    error_cause(error, "the provider %s reports the node's machine as %s", session->provider->name,
                resource_state_name(machine));
    error_deployment_hint(error, "check the status with: memories status %s; continue with: memories %s %s",
                          session->id, resource_is_lost_or_broken(machine) ? "heal" : "resume", session->id);
    ERROR_MARK(error, is_from_wait);
    return MEMORIES_FAILED;
}

/* A cloud may restart a machine by itself, so two checks in a row have to agree. */
static int check_nodes(struct wait *wait, json_object *nodes, memories_error **error)
{
    const struct engine engine = session_engine(wait->session);
    AUTO_JSON json_object *machine = json_count(nodes) ? find_gone(wait->session, nodes, engine.unseen_limit_ms) : NULL;
    if (!machine) {
        wait_clear(wait);
        return 0;
    }

    session_mark_stale(wait->session);
    if (!text_equals(wait->suspect, resource_node(machine))) {
        wait_clear(wait);
        wait->suspect = strdup(resource_node(machine));
        wait->suspect_since_ms = clock_monotonic_ms();
        return wait->suspect ? 0 : error_no_memory(error);
    }

    if (!resource_is_unseen(machine))
        return report_gone(wait->session, machine, error);
    if (clock_monotonic_ms() - wait->suspect_since_ms < engine.unseen_limit_ms)
        return 0;

    engine_report_unseen(&engine, resource_key(machine), error);
    ERROR_MARK(error, is_from_wait);
    return MEMORIES_FAILED;
}

int wait_for_nodes(struct wait *wait, json_object *nodes, int64_t pause_ms, memories_error **error)
{
    bool is_cheap = json_get_bool(wait->session->provider->description, "cheap_read", false);
    int64_t interval_ms = is_cheap ? CHEAP_CHECK_MS : COSTLY_CHECK_MS;

    if (wait_elapsed_ms(wait) - wait->checked_ms >= interval_ms) {
        int failed = check_nodes(wait, nodes, error);
        if (failed)
            return failed;
        wait->checked_ms = wait_elapsed_ms(wait);
    }

    return wait_pause(wait, pause_ms, error);
}

int wait_for_node(struct wait *wait, const char *node, int64_t pause_ms, memories_error **error)
{
    AUTO_JSON json_object *nodes = json_object_new_array();
    if (json_add_string(nodes, node))
        return error_no_memory(error);

    return wait_for_nodes(wait, nodes, pause_ms, error);
}
