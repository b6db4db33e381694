/* converge.c - waits until the topology works as a whole, see converge.h */
#include "operations/converge/converge.h"

#include "common/base/clock.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/blueprint/certificates.h"
#include "operations/converge/copies.h"
#include "operations/converge/repeat.h"
#include "operations/converge/run.h"
#include "operations/converge/watch.h"
#include "operations/data/data_disks.h"
#include "operations/session/addresses.h"
#include "operations/session/lineages.h"
#include "operations/session/options.h"
#include "operations/session/recording.h"
#include "operations/session/resources.h"
#include "operations/session/topology_request.h"

/* The programs are first looked at after this time, so that a deployment which works sooner needs no such call. */
#define FIRST_LOOK_MS 500
/* How often a wait looks for a loss of data. */
#define LOSS_CHECK_MS 15000
/* The default of update.watch_s. */
#define WATCH_S 10

struct goal {
    bool releases_data;     /* programs have to stop using the data, instead of working */
    json_object *unchanged; /* {node: true} of the nodes in later batches, or NULL */
    json_object *ignored;   /* {node: true} of the nodes whose programs may fail, or NULL */
};

/* The restart of a service that the topology has to do, or NULL. */
static json_object *restart_of_topology(const struct session *session)
{
    return pending_restarts_nodes(session->record) ? NULL : pending_get(session->record, PENDING_RESTART);
}

static bool has_new_programs(json_object *record)
{
    return json_get_bool(pending_get(record, PENDING_UNTRIED), "new_programs", false);
}

/* How long the nodes' programs are to be watched, because they are of a version that has not worked yet; else 0. */
static int64_t watch_ms_of(json_object *record)
{
    json_object *wish = json_get_object(record_config(record), "update");
    return has_new_programs(record) ? json_get_int(wish, "watch_s", WATCH_S) * 1000 : 0;
}

static int store_result(struct session *session, json_object *answer, memories_error **error)
{
    json_object *result = json_get_object(answer, "result");
    AUTO_JSON json_object *changes = json_object_new_object();
    AUTO_JSON json_object *resources = balancer_of(session->record) ? session_recorded(session, NULL) : NULL;

    int failed = record_set_result(changes, result ? json_ref(result) : json_object_new_object());
    if (!failed)
        failed = entrances_put(session, resources, record_result(changes));
    if (!failed && restart_of_topology(session))
        failed = pending_put(changes, session->record, PENDING_RESTART, NULL);
    if (failed)
        return error_no_memory(error);

    return session_update(session, STEAL(changes), error);
}

/* Requests omit a flag that is false. */
static int add_flag(json_object *request, const char *name, bool is_set)
{
    return is_set ? json_set_bool(request, name, true) : 0;
}

/* A restore stops the programs only before its last phase. */
static bool stops_for_backup(json_object *record)
{
    return !pending_get(record, PENDING_RESTORING) || pending_is_restoring(record, "check");
}

static int add_goal(json_object *request, struct session *session, const struct goal *goal)
{
    bool is_for_backup = goal->releases_data && stops_for_backup(session->record);
    json_object *restart = goal->releases_data ? NULL : restart_of_topology(session);

    return FIRST_FAILURE(
        add_flag(request, "release_data", goal->releases_data), add_flag(request, "for_backup", is_for_backup),
        json_set_optional_ref(request, "restart", restart), certificates_tell_authority(session->secrets, request),
        json_set_optional_ref(request, "shipped", session->pass.shipped),
        json_set_optional_ref(request, "stopped", session->command.stopped),
        json_set_optional_ref(request, "unchanged", goal->unchanged));
}

/* `resume` learns it from the record. */
static bool is_rollback(const struct session *session)
{
    return session->options.reason == FOR_ROLL_BACK ||
           json_says(pending_get(session->record, PENDING_ORIGIN), "reason", "rollback") ||
           json_get_string(pending_get(session->record, PENDING_UNTRIED), "failure");
}

static int add_restored(json_object *request, json_object *record)
{
    if (!pending_is_restoring(record, "check"))
        return 0;
    json_object *bundles = json_get_array(pending_get(record, PENDING_RESTORING), "bundles");
    return json_set_bool(request, "restored", true) || json_set_optional_ref(request, "restored_bundles", bundles);
}

static int add_history(json_object *request, struct session *session, json_object *resources)
{
    AUTO_JSON json_object *disks = session->command.has_successors ? data_disks_sound(session, resources) : NULL;
    int64_t watch_ms = watch_ms_of(session->record);

    int failed = FIRST_FAILURE(add_flag(request, "never_worked", !record_has_worked(session->record)),
                               add_flag(request, "is_rollback", is_rollback(session)),
                               add_flag(request, "booting", json_first_entry(disks) != NULL));
    if (!failed && watch_ms)
        failed = json_set_int(request, "watch_ms", watch_ms);
    return failed ? failed : add_restored(request, session->record);
}

/* What the callbacks of one wait share. */
struct convergence {
    struct watch *watch;
    json_object *request;
    int64_t loss_check_ms; /* when to look for a loss next */
};

static int judge_programs(json_object *answer, void *user_data, memories_error **error)
{
    const struct convergence *convergence = user_data;
    return watch_programs(convergence->watch, answer, error);
}

/* A topology waits for its data until the request says that they are lost. */
static int tell_losses(json_object *answer, void *user_data, memories_error **error)
{
    struct convergence *convergence = user_data;
    struct session *session = convergence->watch->session;
    if (json_get_bool(answer, "done", false) || clock_monotonic_ms() < convergence->loss_check_ms)
        return 0;

    copies_observe(session);
    convergence->loss_check_ms = clock_monotonic_ms() + LOSS_CHECK_MS;
    return lineages_tell(session, convergence->request, error);
}

/* Calls the topology's `converge` until the answer is "done". The nodes' resources do not change meanwhile. */
static int converge(struct session *session, const struct goal *goal, json_object **answer, memories_error **error)
{
    if (!session->topology->ops.topology.converge)
        return 0;

    AUTO_JSON json_object *resources = session_recorded(session, error);
    if (!resources)
        return MEMORIES_FAILED;

    AUTO_JSON json_object *request = session_topology_request(session, session_traits(session)->word, resources, error);
    if (!request)
        return MEMORIES_NO_MEMORY;
    if (add_goal(request, session, goal) || add_history(request, session, resources))
        return error_no_memory(error);

    int64_t now_ms = clock_monotonic_ms();
    AUTO_WATCH struct watch watch = {
        session,
        resources,
        goal->ignored,
        .began_ms = now_ms,
        .look_ms = now_ms + FIRST_LOOK_MS,
        .is_new = has_new_programs(session->record),
    };
    struct convergence convergence = { &watch, request, now_ms + LOSS_CHECK_MS };
    const struct session_steps steps = {
        .slot_name = "converge",
        .request = request,
        .doing = goal->releases_data ? "waiting until no program uses the data on the nodes"
                                     : "waiting until the deployment is healthy",
        .too_late = "did not become healthy",
        .extra_ms = watch_ms_of(session->record),
        .judges_version = !goal->releases_data,
        .amend = judge_programs,
        .on_answer = tell_losses,
        .user_data = &convergence,
    };
    return session_repeat(session, &steps, answer, error);
}

/* Records in the error whether it shows an unhealthy deployment. Failed logins and the caller's time limit don't. */
static void classify_failure(struct session *session, int code, memories_error **error)
{
    if (code == MEMORIES_CANCELLED || code == MEMORIES_BUSY || code == MEMORIES_NO_MEMORY)
        return;

    AUTO_JSON json_object *resources = session_recorded(session, NULL);
    bool is_judged = error && *error && (*error)->is_unhealthy;
    bool is_from_wait = code == MEMORIES_TIMEOUT || (error && *error && (*error)->is_from_wait);
    bool is_cut_short = code == MEMORIES_TIMEOUT && !is_judged && session_is_out_of_time(session);
    bool is_cut_off = is_from_wait && session_is_cut_off_from_all(session, resources);

    error_from_converge(error, !is_cut_short && !is_cut_off);
}

static int await_working(struct session *session, const struct goal *goal, memories_error **error)
{
    AUTO_JSON json_object *answer = NULL;
    int failed = converge(session, goal, &answer, error);
    json_replace(&session->command.converged, json_ref(answer));
    if (failed) {
        classify_failure(session, failed, error);
        return failed;
    }

    return store_result(session, answer, error);
}

int session_note_degraded(struct session *session, const char *reason, memories_error **error)
{
    json_object *answer = session->command.converged;
    if (answer && json_fill(answer, JSON_BOOL("degraded", true), JSON_TEXT("degraded_reason", reason)))
        return error_no_memory(error);
    return 0;
}

int session_converge(struct session *session, memories_error **error)
{
    return await_working(session, &(struct goal){ 0 }, error);
}

int session_converge_batch(struct session *session, json_object *unchanged, memories_error **error)
{
    return await_working(session, &(struct goal){ .unchanged = unchanged }, error);
}

int session_converge_except(struct session *session, json_object *unchanged, memories_error **error)
{
    return await_working(session, &(struct goal){ .unchanged = unchanged, .ignored = unchanged }, error);
}

int session_quiesce(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *answer = NULL;
    int failed = converge(session, &(struct goal){ .releases_data = true }, &answer, error);
    if (!failed && stops_for_backup(session->record))
        json_replace(&session->command.stopped, json_ref(json_get_object(answer, "stopped")));
    return failed;
}

int session_start_stopped(struct session *session, memories_error **error)
{
    AUTO_JSON json_object *answer = NULL;
    return converge(session, &(struct goal){ 0 }, &answer, error);
}

void session_recall_stopped(struct session *session, json_object *stopped)
{
    json_replace(&session->command.stopped, json_ref(stopped));
}

void session_forget_stopped(struct session *session)
{
    json_object_put(STEAL(session->command.stopped));
}
