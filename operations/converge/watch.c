/* watch.c - checks that programs keep running, see watch.h */
#include "operations/converge/watch.h"

#include <stdlib.h>
#include <string.h>

#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/data/data_check.h"
#include "operations/logs/consoles.h"
#include "operations/node/units.h"
#include "operations/session/events.h"
#include "operations/session/resources.h"
#include "operations/status/programs.h"

/* The pause between two looks while the topology waits. With many nodes it is ten times as long as a look takes. */
#define LOOK_EVERY_MS 500
/* Most programs answer sooner after their start than a look by a login would take. */
#define FIRST_LOGIN_MS 1000
/* How long a program may keep ending before it counts as failed, unless the topology says otherwise: it may need other
 * programs to start first. */
#define START_PERIOD_MS 60000
/* One that lacks its data, or finds them damaged, only gets the time in which the other nodes' programs find each
 * other. */
#define NO_DATA_PERIOD_MS 5000
/* It also has to have ended at least this many times. */
#define SHORT_RUNS_MIN 3
/* One that fails late in each run never has short ones. It is given up when it has ended so often after its start
 * period: the program that is waited for, and any other. */
#define LATE_ENDINGS_OF_AWAITED 2
#define LATE_ENDINGS 4
/* Until then, programs that end at once are judged by their short runs. */
#define LATE_AFTER_MS 20000
/* How long a program that was started again has to keep running. */
#define STEADY_AGAIN_MS 1000
/* The same if another program has answered its health check. It needs this time to fail at the port. */
#define STEADY_BESIDE_FOREIGN_MS 10000
/* How long a program may be halted: a tool that inspects it lets it go on. */
#define HALTED_MS 2000
/* After this time it is worth logging in to a member that does not work while others do. */
#define STALLED_MS 10000
/* The pause between two questions to the topology, if only its answers tell of a new version. */
#define ASK_EVERY_MS 200

void watch_clear(struct watch *watch)
{
    free(watch->troubled);
    json_object_put(watch->runs);
}

static int take_back(json_object *answer, const char *message, int64_t pause_ms, memories_error **error)
{
    return !message || json_set_bool(answer, "done", false) || json_set_string(answer, "message", message) ||
                   json_set_int(answer, "poll_after_ms", pause_ms)
               ? error_no_memory(error)
               : 0;
}

/* Adds the hint to the error. */
static int advise(const struct watch *watch, memories_error **error)
{
    const char *id = watch->session->id;
    bool is_update = watch->session->options.reason == FOR_UPDATE;
    AUTO_FREE char *logs = consoles_log_commands(watch->session);
    error_deployment_hint(error, "see the logs with: %s; correct the configuration with: memories update %s FILE%s%s%s",
                          logs ? logs : "memories logs", id,
                          is_update ? ", or roll back to the last working configuration with: memories update " : "",
                          is_update ? id : "", is_update ? " --rollback" : "");
    return MEMORIES_FAILED;
}

static int give_up(const struct watch *watch, json_object *program, memories_error **error)
{
    AUTO_FREE char *text = program_describe(program, true);
    error_set(error, MEMORIES_FAILED, "%s", text ? text : "a program keeps exiting");
    const char *id = watch->session->id, *node = json_get_string(program, "node");
    if (json_says(program, "state", "halted"))
        error_deployment_hint(error, "restart the node with: memories heal %s, or: memories restart %s --node %s", id,
                              id, node);
    else if (program_lacks_disk_space(program))
        error_deployment_hint(error, "a disk of %s was full; free some space there, and run: memories resume %s", node,
                              id);
    else if (!watch->is_new && json_get(programs_signs_of_damage(watch->session), json_get_string(program, "name")))
        error_deployment_hint(error,
                              "see the logs with: memories logs %s --node %s; if only this node has the fault, "
                              "replace it with: memories heal %s --node %s",
                              id, node, id, node);
    else if (!watch->is_new && program_is_given_up(program))
        error_deployment_hint(error,
                              "see the logs with: memories logs %s --node %s; restart the node with: memories "
                              "restart %s --node %s; or correct the configuration with: memories update %s FILE",
                              id, node, id, node, id);
    return advise(watch, error);
}

/* No waiting brings a program its data back (docs/sdk/documents.md, "Data: lineage and revision"). */
static bool lacks_its_data(const struct watch *watch, json_object *program)
{
    return data_check_is_emptied(watch->session, program) && program_is_waiting(program);
}

static int give_up_without_data(const struct watch *watch, json_object *program, memories_error **error)
{
    const char *id = watch->session->id, *node = json_get_string(program, "node");
    error_set(error, MEMORIES_FAILED, "%s on %s has lost its data, and does not start without it",
              json_get_string(program, "name"), node);
    error_deployment_hint(error,
                          "check which copies of the data remain with: memories status %s; if the other nodes are "
                          "healthy, replace this node with: memories heal %s --node %s; otherwise restore a backup "
                          "with: memories restore %s FILE",
                          id, id, node, id);
    return MEMORIES_FAILED;
}

static int give_up_damaged(const struct watch *watch, json_object *program, memories_error **error)
{
    const char *id = watch->session->id;
    AUTO_FREE char *text = program_describe(program, true);
    error_set(error, MEMORIES_FAILED, "%s", text ? text : "a program's data is damaged");
    error_deployment_hint(error,
                          "if the other nodes are healthy, replace the node with: memories heal %s; otherwise check "
                          "which copies of the data remain with: memories status %s",
                          id, id);
    return MEMORIES_FAILED;
}

/* Once in a wait, when a former version has had its time to close the port. */
static int refuse_taken_port(struct watch *watch, json_object *awaited, json_object *program, memories_error **error)
{
    if (watch->is_port_checked || clock_monotonic_ms() - watch->troubled_ms < STALLED_MS ||
        !program_is_waiting(program) || !json_equal(json_get(awaited, "node"), json_get(program, "node")))
        return 0;
    watch->is_port_checked = true;
    return port_refuse_taken(watch->session, watch->resources, awaited, program, error);
}

/* A program that ends may be waiting for another program. Fails if this takes too long. */
static int wait_or_give_up(struct watch *watch, json_object *answer, json_object *program, memories_error **error)
{
    const char *state = json_get_string(program, "state");
    bool have_others_met = clock_monotonic_ms() - watch->began_ms >= NO_DATA_PERIOD_MS;
    if (have_others_met && lacks_its_data(watch, program))
        return give_up_without_data(watch, program, error);
    if (have_others_met && program_has_damaged_data(watch->session, watch->resources, program))
        return give_up_damaged(watch, program, error);
    int64_t now = clock_monotonic_ms(), allowed_ms = json_get_int(answer, "start_period_ms", START_PERIOD_MS);
    AUTO_FREE char *text = program_describe(program, false);
    char *name = text_format("%s/%s", json_get_string(program, "node"), json_get_string(program, "name"));
    if (!name || !watch->troubled || strcmp(name, watch->troubled) != 0)
        watch->troubled_ms = now;
    free(watch->troubled);
    watch->troubled = name;
    if (refuse_taken_port(watch, json_get(answer, "awaited"), program, error))
        return MEMORIES_FAILED;
    /* A program that was last started within its time may have recovered. */
    int64_t started_ms = now - json_get_int(program, "up_ms", 0);
    bool is_over =
        started_ms - watch->troubled_ms >= allowed_ms && json_get_int(program, "short_runs", 0) >= SHORT_RUNS_MIN;
    if (is_over || !strcmp(state, "failed") || (!strcmp(state, "halted") && now - watch->troubled_ms >= HALTED_MS))
        return give_up(watch, program, error);
    return take_back(answer, text, LOOK_EVERY_MS, error);
}

/* How often the program has failed since its start period, which begins when it is first seen to run; -1: no memory. */
static int64_t count_endings(struct watch *watch, json_object *answer, json_object *program)
{
    AUTO_FREE char *name = text_format("%s/%s", json_get_string(program, "node"), json_get_string(program, "name"));
    watch->runs = watch->runs ? watch->runs : json_object_new_object();
    json_object *runs = name ? json_ensure_object(watch->runs, name) : NULL;
    int64_t now_ms = clock_monotonic_ms(), seen_ms = json_get_int(runs, "seen_ms", now_ms);
    int64_t restarts = json_get_int(program, "restarts", 0), endings = json_get_int(runs, "endings", 0);
    const char *exit = json_get_string(program, "exit");
    if (restarts > json_get_int(runs, "restarts", restarts) && exit && strcmp(exit, "exit 0") &&
        now_ms - seen_ms >= json_get_int(answer, "start_period_ms", START_PERIOD_MS) && !endings++ &&
        !program_is_in_trouble(program))
        session_printf(watch->session, MEMORIES_EVENT_WARNING, "converge", "%s on %s exited (%s), and is restarting",
                       json_get_string(program, "name"), json_get_string(program, "node"), exit);
    if (json_fill(runs, JSON_INT("seen_ms", seen_ms), JSON_INT("restarts", restarts), JSON_INT("endings", endings)))
        return -1;
    return now_ms - seen_ms < LATE_AFTER_MS ? 0 : endings;
}

/* Fails if a program keeps ending while the topology waits, however long each of its runs takes. */
static int refuse_late_endings(struct watch *watch, json_object *answer, json_object *programs, memories_error **error)
{
    const char *awaited = json_get_string(json_get(answer, "awaited"), "service");
    json_each_while(programs, program, !json_get_bool(answer, "done", false)) {
        int64_t endings = json_says(program, "state", "running") ? count_endings(watch, answer, program) : 0;
        if (endings < 0)
            return error_no_memory(error);
        if (endings < (awaited && json_says(program, "name", awaited) ? LATE_ENDINGS_OF_AWAITED : LATE_ENDINGS))
            continue;
        return json_set_int(program, "short_runs", endings) ? error_no_memory(error) : give_up(watch, program, error);
    }
    return 0;
}

/* How long a program still has to run until it counts as steady. */
static int64_t unsteady_ms(json_object *program, int64_t steady_ms)
{
    int64_t up_ms = json_get_int(program, "up_ms", -1);
    int64_t needed_ms =
        json_get_int(program, "short_runs", 0) && steady_ms < STEADY_AGAIN_MS ? STEADY_AGAIN_MS : steady_ms;
    return up_ms < 0 || up_ms >= needed_ms ? 0 : needed_ms - up_ms;
}

/* Fails if all programs have been running for as long as the topology allows, and it is still not done. A program that
 * the change has not restarted gets the same time. */
static int refuse_late(const struct watch *watch, json_object *answer, json_object *programs, memories_error **error)
{
    int64_t allowed_ms = json_get_int(answer, "ready_within_ms", 0);
    json_object *late = NULL;
    if (allowed_ms <= 0 || clock_monotonic_ms() - watch->began_ms < allowed_ms)
        return 0;
    json_each(programs, program) {
        if (json_get_int(program, "up_ms", -1) >= allowed_ms)
            late = late ? late : program;
        else if (!program_is_finished(program))
            return 0;
    }
    if (!late)
        return 0;
    const char *message = json_get_string(answer, "message");
    error_set(error, MEMORIES_TIMEOUT, "%s on %s is running, but did not become healthy within its start period",
              json_get_string(late, "name"), json_get_string(late, "node"));
    if (message)
        error_cause(error, "%s", message);
    error_hint(error, "correct the health check or the program, or give the program more time to start");
    return MEMORIES_TIMEOUT;
}

/* ---- A new version ---- */

/* Fails if the topology has not been done once within the time that it gives a new version, whatever the programs do.
 */
static int refuse_never_done(struct watch *watch, json_object *answer, memories_error **error)
{
    int64_t allowed_ms = json_get_int(answer, "new_within_ms", 0);
    const char *message = json_get_string(answer, "message");
    watch->was_done |= json_get_bool(answer, "done", false);
    if (!watch->is_new || watch->was_done || allowed_ms <= 0 || clock_monotonic_ms() - watch->began_ms < allowed_ms)
        return 0;
    error_set(error, MEMORIES_FAILED, "the new version did not become healthy within %lld s",
              (long long)(allowed_ms / 1000));
    if (message)
        error_cause(error, "%s", message);
    error_hint(error, "correct the program or its health check; if the program only needs more time, raise "
                      "network.load_balancer.hold_s (and also health.start_period_s, if you have set it)");
    return MEMORIES_FAILED;
}

static int64_t count_restarts(json_object *programs)
{
    int64_t count = 0;
    json_each(programs, program)
        count += json_get_int(program, "restarts", 0);
    return count;
}

/* The program that has been running for the shortest time, or waits for its start; NULL: none runs or waits. */
static json_object *find_youngest(json_object *programs)
{
    json_object *youngest = NULL;
    json_each(programs, program) {
        /* systemd has a moment in which a program has ended, and neither runs nor waits yet. */
        bool counts = json_get(program, "up_ms") || program_is_waiting(program) ||
                      (json_get(program, "exit") && !program_is_finished(program));
        if (counts && (!youngest || json_get_int(program, "up_ms", -1) < json_get_int(youngest, "up_ms", -1)))
            youngest = program;
    }
    return youngest;
}

/* Fails if a program has ended since the new version was seen to work. */
static int refuse_ended(const struct watch *watch, json_object *programs, memories_error **error)
{
    json_object *program = watch->has_worked ? find_youngest(programs) : NULL;
    if (!program || (!program_is_in_trouble(program) && count_restarts(programs) <= watch->restarts))
        return 0;
    const char *exit = json_get_string(program, "exit");
    error_set(error, MEMORIES_FAILED, "%s on %s exited (%s) while its new version was being monitored",
              json_get_string(program, "name"), json_get_string(program, "node"), exit ? exit : "exit 0");
    return advise(watch, error);
}

/* For programs that are well, and the answer "done": takes it back until all have been running for "watch_ms". */
static int watch_version(struct watch *watch, json_object *answer, json_object *programs, memories_error **error)
{
    json_object *program = find_youngest(programs);
    int64_t watch_ms = json_get_int(answer, "watch_ms", 0), up_ms = json_get_int(program, "up_ms", 0);
    int64_t watched_ms = clock_monotonic_ms() - watch->began_ms;
    if (program && up_ms > watched_ms &&
        json_says(watch->session->pass.shipped, json_get_string(program, "node"), "overlapped"))
        up_ms = watched_ms; /* its supervisor has seen no start */
    if (!program || up_ms >= watch_ms)
        return 0;
    if (!watch->has_worked && up_ms >= STEADY_AGAIN_MS && watched_ms >= json_get_int(answer, "may_end_ms", 0)) {
        watch->has_worked = true;
        watch->restarts = count_restarts(programs);
    }
    AUTO_FREE char *text = text_format("monitoring the new version for %lld s", (long long)(watch_ms / 1000));
    int64_t pause_ms = units_are_used(watch->session) ? UNITS_WATCH_PAUSE_MS : LOOK_EVERY_MS;
    return take_back(answer, text, watch_ms - up_ms < pause_ms ? watch_ms - up_ms : pause_ms, error);
}

/* The same where no program can be seen, for a topology that asks them itself: its answer has to stay "done". One lapse
 * may be a slow answer, and makes the time begin again. */
static int watch_answers(struct watch *watch, json_object *answer, memories_error **error)
{
    int64_t now = clock_monotonic_ms(), watch_ms = json_get_int(answer, "watch_ms", 0);
    if (json_get_bool(answer, "done", false)) {
        watch->done_ms = watch->done_ms ? watch->done_ms : now;
        AUTO_FREE char *text = text_format("monitoring the new version for %lld s", (long long)(watch_ms / 1000));
        return now - watch->done_ms < watch_ms ? take_back(answer, text, ASK_EVERY_MS, error) : 0;
    }
    watch->lapses += watch->done_ms && now - watch->began_ms >= json_get_int(answer, "may_end_ms", 0);
    watch->done_ms = 0;
    if (watch->lapses < 2)
        return 0;
    const char *message = json_get_string(answer, "message");
    error_set(error, MEMORIES_FAILED, "the new version became unhealthy twice while it was being monitored");
    if (message)
        error_cause(error, "%s", message);
    return advise(watch, error);
}

/* ---- Each answer ---- */

/* How long the programs have to run. Another holder of their port is no error yet: it may be their container. */
static int64_t steady_ms_of(struct watch *watch, json_object *answer, json_object *programs)
{
    bool is_young = json_get_int(find_youngest(programs), "up_ms", 0) < STEADY_BESIDE_FOREIGN_MS;
    if (json_get_bool(answer, "done", false) && is_young && !watch->is_holder_checked) {
        watch->is_holder_checked = true;
        watch->has_foreign_holder = port_warn_of_foreign(watch->session, watch->resources);
    }
    return watch->has_foreign_holder ? STEADY_BESIDE_FOREIGN_MS : json_get_int(answer, "steady_ms", 0);
}

static int judge(struct watch *watch, json_object *answer, json_object *programs, memories_error **error)
{
    for (size_t i = watch->ignored ? json_count(programs) : 0; i--;)
        if (json_get(watch->ignored, json_get_string(json_at(programs, i), "node")))
            json_object_array_del_idx(programs, i, 1);
    json_object *youngest = NULL;
    int64_t left_ms = 0, steady_ms = steady_ms_of(watch, answer, programs);
    if (!json_count(programs) && !steady_ms && json_get(answer, "watch_ms"))
        return watch_answers(watch, answer, error);
    if (refuse_ended(watch, programs, error) || refuse_late_endings(watch, answer, programs, error))
        return MEMORIES_FAILED;
    json_each(programs, program) /* first, since others may keep ending for want of it */
        if (program_is_given_up(program))
            return wait_or_give_up(watch, answer, program, error);
    json_each(programs, program) {
        if (program_is_in_trouble(program))
            return wait_or_give_up(watch, answer, program, error);
        if (unsteady_ms(program, steady_ms) > left_ms) {
            youngest = program;
            left_ms = unsteady_ms(program, steady_ms);
        }
    }
    free(STEAL(watch->troubled));
    if (!json_get_bool(answer, "done", false))
        return refuse_late(watch, answer, programs, error);
    if (!youngest)
        return watch_version(watch, answer, programs, error);
    AUTO_FREE char *text = text_format("checking that %s on %s keeps running", json_get_string(youngest, "name"),
                                       json_get_string(youngest, "node"));
    return take_back(answer, text, left_ms, error);
}

/* Programs that a node's own systemd runs. */
static int judge_units(struct watch *watch, json_object *answer, memories_error **error)
{
    AUTO_FREE char *pending = NULL;
    AUTO_JSON json_object *programs =
        units_watch_look(&watch->units, watch->session, watch->resources, answer, &pending);
    bool is_stalled = !json_get_bool(answer, "done", false) && clock_monotonic_ms() - watch->began_ms >= STALLED_MS;
    if (programs && !json_count(programs) && is_stalled && programs_signs_of_damage(watch->session) &&
        units_watch_add_unhealthy(watch->session, watch->resources, programs))
        return error_no_memory(error);
    int failed = programs ? judge(watch, answer, programs, error) : error_no_memory(error);
    if (failed || !pending || watch->troubled)
        return failed;
    return take_back(answer, pending, UNITS_WATCH_PAUSE_MS, error);
}

static int judge_programs(struct watch *watch, json_object *answer, memories_error **error)
{
    AUTO_JSON json_object *programs = programs_ask(watch->session, watch->resources, 0, NULL);
    return programs ? judge(watch, answer, programs, error) : error_no_memory(error);
}

int watch_refuse_given_up(struct session *session, json_object *nodes, const char *service, memories_error **error)
{
    AUTO_JSON json_object *resources = session_recorded(session, NULL);
    AUTO_JSON json_object *programs = resources ? programs_ask(session, resources, 0, NULL) : NULL;
    if (programs && !service && units_are_used(session) && units_watch_add_unhealthy(session, resources, programs))
        return error_no_memory(error);
    json_each(programs, program) {
        const char *node = json_get_string(program, "node");
        if (program_is_given_up(program) && node && (!nodes || json_has_string(nodes, node)) &&
            (!service || json_says(program, "name", service)))
            return give_up(&(struct watch){ .session = session }, program, error);
    }
    return 0;
}

/* A start period that the user has set ends with "ready_within_ms". */
static int refuse_closed_port(struct watch *watch, json_object *answer, memories_error **error)
{
    struct session *session = watch->session;
    json_object *awaited = json_get_bool(answer, "done", false) ? NULL : json_get_object(answer, "awaited");
    return port_watch_look(&watch->port, session, watch->resources, awaited, json_get(answer, "ready_within_ms"),
                           watch->is_new || !record_has_worked(session->record), error);
}

int watch_programs(struct watch *watch, json_object *answer, memories_error **error)
{
    if (!json_get_bool(answer, "done", false) && session_is_cut_off_from_all(watch->session, watch->resources)) {
        watch->began_ms = clock_monotonic_ms(); /* a version's time begins again when it can be seen */
        return 0;
    }
    if (refuse_closed_port(watch, answer, error) || refuse_never_done(watch, answer, error))
        return MEMORIES_FAILED;
    int64_t now = clock_monotonic_ms();
    if (!watch->look_ms && units_are_used(watch->session))
        watch->look_ms = now + FIRST_LOGIN_MS;
    if (!json_get_bool(answer, "done", false) && now < watch->look_ms && !watch->done_ms)
        return 0;
    int failed =
        units_are_used(watch->session) ? judge_units(watch, answer, error) : judge_programs(watch, answer, error);
    watch->look_ms = now + LOOK_EVERY_MS + 10 * (clock_monotonic_ms() - now);
    return failed;
}
