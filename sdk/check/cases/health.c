/* health.c - cases that compare a topology's verdicts with what is true of its nodes */
#include <string.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "sdk/check/scene.h"
#include "sdk/check/watch/probe.h"
#include "sdk/check/watch/watch.h"

#define ALL SIZE_MAX
enum { LONG_WAIT_MS = 3600 * 1000 };
/* Before ABI 1.3, a topology that asks no node could be always done, and rely on the core's wait for the machines. */
enum { WAITS_SINCE_MINOR = 3 };

static const char *const down_states[] = { "stopped", "absent", "pending", "broken" };
static const enum probe_http failing_ways[] = { PROBE_HTTP_UNREACHABLE, PROBE_HTTP_TIMEOUT, PROBE_HTTP_ERROR,
                                                PROBE_HTTP_UNAVAILABLE, PROBE_HTTP_NOT_FOUND };

/* What is true of the nodes. The others are ready, and answer with 200. */
struct situation {
    size_t node; /* the one that it is about, or ALL */
    const char *state;
    enum probe_http http;
    bool all_fail; /* `http` holds for the others too */
    bool unseen;
    bool late; /* the core has waited for long */
};
static const struct situation all_well = { .node = ALL, .state = "ready", .http = PROBE_HTTP_OK };

static json_object *nodes_of(const struct scene *scene)
{
    return json_get(scene->spec, "nodes");
}

/* NULL if the slot fails or is missing. probe_counts tells of this call afterwards. */
static json_object *ask(struct scene *scene, const char *slot, struct situation situation)
{
    AUTO_JSON json_object *request = scene_nodes_request(scene, situation.state);
    AUTO_JSON json_object *ready = scene_nodes_request(scene, "ready");
    AUTO_ERROR memories_error *error = NULL;
    json_object *nodes = json_get(request, "nodes");
    for (size_t i = 0; i < json_count(nodes); i++) {
        if (situation.node != ALL && situation.node != i)
            json_object_array_put_idx(nodes, i, json_ref(json_at(json_get(ready, "nodes"), i)));
        else if (situation.unseen)
            json_set_bool(json_at(nodes, i), "unseen", true);
    }
    if (situation.late)
        json_fill(request, JSON_INT("elapsed_ms", LONG_WAIT_MS), JSON_INT("waiting_ms", LONG_WAIT_MS));
    json_set_string(request, "reason", !strcmp(slot, "status") ? "status" : situation.late ? "start" : "deploy");
    probe_reset_counts();
    probe.http = situation.http;
    probe.only_node = situation.all_fail ? NULL : json_at(json_get(ready, "nodes"), situation.node);
    json_object *answer = check_call(scene->check, check_slot(slot), NULL, request, &error);
    probe.http = PROBE_HTTP_REAL;
    probe.only_node = NULL;
    check_refusal(scene->check, slot, error);
    return answer;
}

static bool is_done(struct scene *scene, struct situation situation)
{
    AUTO_JSON json_object *answer = ask(scene, "converge", situation);
    return json_get_bool(answer, "done", false) && !json_get_bool(answer, "degraded", false);
}

/* ---- health ------------------------------------------------------------------------------------------------------ */

/* How a topology comes to its verdicts. */
struct habits {
    bool asks;  /* it sends requests or commands to its nodes */
    bool waits; /* converge has to depend on the nodes */
};

static struct habits find_habits(struct scene *scene)
{
    struct habits habits = { 0 };
    AUTO_JSON json_object *status = ask(scene, "status", all_well);
    habits.asks = probe_counts().requests;
    bool done = is_done(scene, all_well);
    habits.asks |= probe_counts().requests > 0;
    habits.waits = habits.asks || scene->check->plugin->abi_minor >= WAITS_SINCE_MINOR;
    for (size_t i = 0; i < ARRAY_COUNT(down_states); i++)
        habits.waits |= !is_done(scene, (struct situation){ .node = ALL, .state = down_states[i] });
    if (!watch_is_self_contained())
        return habits;
    if (status && !json_says(status, "status", "running"))
        check_fail(scene->check, "status", NULL,
                   "every node is ready and the plugin makes no request to any node, so the status should be "
                   "\"running\", but it is not");
    if (scene->check->plugin->ops.topology.converge && !done &&
        !is_done(scene, (struct situation){ .node = ALL, .state = "ready", .late = true }))
        check_fail(scene->check, "converge", NULL,
                   "every node is ready and the plugin makes no request to any node, so `converge` should "
                   "finish, but it never reports done");
    return habits;
}

static bool is_called_healthy(json_object *status, const char *node)
{
    return json_get_bool(json_find(json_get(status, "members"), "name", node), "healthy", false);
}

const char *health_problem(json_object *status, const char *node)
{
    if (is_called_healthy(status, node))
        return "is reported as healthy";
    json_each_member(json_get(status, "data"), name, set) {
        json_object *copy = json_find(json_get(set, "copies"), "node", node), *lineage = NULL;
        if (json_object_object_get_ex(copy, "lineage", &lineage) && !lineage)
            return "is reported to have no data, because its `lineage` is null; omit `lineage` if it is unknown";
    }
    return NULL;
}

static void judge_status(struct scene *scene, struct situation situation, json_object *answer, const char *when)
{
    bool all = situation.node == ALL, is_off = !strcmp(situation.state, "stopped");
    bool none_runs = all && strcmp(situation.state, "ready");
    const char *status = json_get_string(answer, "status");
    if (text_equals(status, "running") || (text_equals(status, "stopped") && !none_runs) ||
        (text_equals(status, "degraded") && none_runs) || (text_equals(status, "unavailable") && all && is_off))
        check_fail(scene->check, "status",
                   "report the deployment's actual status, because the agent and operators make decisions based "
                   "on it",
                   "%s, the reported status is \"%s\"", when, status);
    for (size_t i = 0; i < json_count(nodes_of(scene)); i++) {
        const char *name = json_get_string(json_at(nodes_of(scene), i), "name");
        const char *problem = all || situation.all_fail || i == situation.node ? health_problem(answer, name) : NULL;
        if (problem && (is_called_healthy(answer, name) || is_off || !strcmp(situation.state, "ready"))) {
            check_fail(scene->check, "status", "report a node as healthy only if it is known to work", "%s, %s %s",
                       when, name, problem);
            return; /* the other nodes would repeat it */
        }
    }
}

static void judge(struct scene *scene, struct habits habits, struct situation situation)
{
    const char *name = json_get_string(json_at(nodes_of(scene), situation.node), "name");
    if (scene->check->failed)
        return;
    const char *when = SHORT_TEXT(256, "while %s is %s%s%s", name ? name : "each node", situation.state,
                                  habits.asks ? " and " : "", habits.asks ? probe_http_text(situation.http) : "");
    /* That one ready node fails can only be known by asking that one. */
    bool is_evident = !name || strcmp(situation.state, "ready");
    AUTO_JSON json_object *status = ask(scene, "status", situation);
    struct probe_counts counts = probe_counts();
    bool is_known = is_evident || counts.failed_requests;
    if (is_known)
        judge_status(scene, situation, status, when);
    if (situation.http == PROBE_HTTP_TIMEOUT && !name && counts.rounds > 1 && counts.rounds == counts.requests &&
        counts.rounds == json_count(nodes_of(scene)))
        check_break(scene->check, RULE_HTTP, "status", "send the requests in one batch",
                    "the plugin queries the nodes one at a time, so their timeouts add up");
    for (int late = 0; habits.waits && late < 2 && !scene->check->failed; late++) {
        situation.late = late;
        if (is_done(scene, situation) && (is_known || probe_counts().failed_requests))
            check_fail(scene->check, "converge", "return {\"done\": false}, fail, or set \"degraded\": true",
                       "%s, the plugin reports done%s", when, late ? " after a long wait" : "");
    }
}

static void bring_down(struct scene *scene, struct habits habits, size_t node)
{
    for (size_t i = 0; i < ARRAY_COUNT(down_states); i++)
        judge(scene, habits,
              (struct situation){ .node = node, .state = down_states[i], .http = PROBE_HTTP_UNREACHABLE });
    for (size_t i = 0; habits.asks && i < ARRAY_COUNT(failing_ways); i++) {
        judge(scene, habits, (struct situation){ .node = node, .state = "ready", .http = failing_ways[i] });
        judge(scene, habits,
              (struct situation){ .node = node, .state = "ready", .http = failing_ways[i], .unseen = true });
        judge(scene, habits,
              (struct situation){ .node = node, .state = "stopped", .http = failing_ways[i], .all_fail = true });
    }
}

void health_with_failing_requests(struct scene *scene)
{
    struct habits habits = find_habits(scene);
    json_object *description = scene->check->plugin->description;
    is_done(scene, all_well);

    /* The deployment works all the same, so this failure does not end the live cases. */
    struct check aside = { .report = scene->check->report };
    if (probe_counts().logins && probe_counts().logins == probe_counts().requests &&
        scene->check->plugin->abi_minor >= 4 && !json_has_string(json_get(description, "needs"), "enter") &&
        !json_has_string(json_get(scene->spec, "needs"), "enter"))
        check_break(&aside, RULE_DOCUMENTS, "converge",
                    "add \"enter\" to the list `needs` in the plugin's description, so that `plan` refuses a "
                    "provider that can't run commands on nodes",
                    "the plugin runs commands on nodes, but in its description, the list `needs` lacks \"enter\"");

    if (habits.asks)
        judge(scene, habits, (struct situation){ .node = ALL, .state = "ready", .http = PROBE_HTTP_ERROR });
    for (size_t node = 0; habits.asks && node < json_count(nodes_of(scene)); node++)
        for (size_t i = 0; i < ARRAY_COUNT(failing_ways); i++)
            judge(scene, habits, (struct situation){ .node = node, .state = "ready", .http = failing_ways[i] });
}

void case_health(struct check *check)
{
    AUTO_SCENE struct scene scene;
    if (scene_begin(&scene, check, "health")) {
        struct habits habits = find_habits(&scene);
        size_t count = json_count(nodes_of(&scene));
        if (!habits.waits)
            check_advise(check, "converge", "take the `state` of each node in the request into account",
                         "the slot `converge` reports that it is done regardless of the state of the nodes");
        bring_down(&scene, habits, ALL);
        if (count > 1) {
            bring_down(&scene, habits, 0);
            bring_down(&scene, habits, count - 1);
        }
    }
}

/* ---- stateless --------------------------------------------------------------------------------------------------- */

/* The parts of both answers that can't depend on the time. */
static json_object *verdicts(struct scene *scene, struct situation situation)
{
    static const char *const of_answer[] = { "status", "leader", "done", "result", NULL };
    static const char *const of_member[] = { "name", "role", "healthy", "address", NULL };
    AUTO_JSON json_object *status = ask(scene, "status", situation);
    AUTO_JSON json_object *step = ask(scene, "converge", situation);
    json_object *all = json_object_new_object(), *members = json_set_new_array(all, "members");
    json_take_members(all, status, of_answer);
    json_take_members(all, step, of_answer);
    json_each(json_get(status, "members"), member)
        json_take_members(json_add_new_object(members), member, of_member);
    return all;
}

void case_stateless(struct check *check)
{
    enum { ROUNDS = 12 };
    const struct situation situations[] = { { .node = ALL, .state = "absent" },
                                            { .node = ALL, .state = "ready", .http = PROBE_HTTP_UNREACHABLE },
                                            all_well,
                                            { .node = 0, .state = "stopped", .http = PROBE_HTTP_UNREACHABLE } };
    AUTO_JSON json_object *first = json_object_new_array();
    AUTO_SCENE struct scene scene;
    bool good = scene_begin(&scene, check, "stateless");
    for (size_t i = 0; good && !check->failed && i < ROUNDS * ARRAY_COUNT(situations); i++) {
        size_t number = i % ARRAY_COUNT(situations);
        AUTO_JSON json_object *now = verdicts(&scene, situations[number]);
        if (i == number)
            json_add(first, STEAL(now));
        else if (!json_equal(now, json_at(first, number)))
            check_fail(check, NULL,
                       "keep no state between calls: the next call may come from another process, or "
                       "for another deployment",
                       "the same nodes were first reported as %s, and later as %s",
                       json_object_to_json_string(json_at(first, number)), json_object_to_json_string(now));
    }
}

/* ---- actions ----------------------------------------------------------------------------------------------------- */

static void try_action(struct scene *scene, const char *name, bool changes, const char *state, enum probe_http way)
{
    struct check *check = scene->check;
    AUTO_JSON json_object *request = scene_action_request(scene, name, state);
    bool was_done = false;
    probe.http = way;
    for (int resumed = 0; request && resumed < 2 && !check->failed; resumed++) {
        AUTO_ERROR memories_error *error = NULL;
        probe_reset_counts();
        AUTO_JSON json_object *answer = check_call(check, check_slot("act"), NULL, request, &error);
        bool done = json_get_bool(answer, "done", false);
        check_refusal(check, "act", error);
        if (answer)
            check_step_answer(check, "act", answer, state);
        if (done && changes && probe_counts().failed_requests)
            check_fail(check, "act", "check the result of each request and command",
                       "the action %s is reported as done while %s", name, probe_http_text(way));
        if (resumed && done != was_done)
            check_fail(check, "act", "make each step repeatable, because the core may request any step again",
                       "the action %s returns different results when the same step is repeated", name);
        was_done = done;
    }
    probe.http = PROBE_HTTP_REAL;
}

void case_actions(struct check *check)
{
    json_object *actions = json_get(check->plugin->description, "actions");
    struct scene scene;
    if (!json_first_entry(actions)) {
        check_not_applicable(check, "the plugin has no actions");
        return;
    }
    json_each_member(scene_begin(&scene, check, "actions") ? actions : NULL, name, action) {
        bool changes = json_get_bool(action, "changes", true);
        try_action(&scene, name, changes, "ready", PROBE_HTTP_OK);
        try_action(&scene, name, changes, "ready", PROBE_HTTP_RUBBISH);
        for (size_t i = 0; i < ARRAY_COUNT(failing_ways); i++)
            try_action(&scene, name, changes, "ready", failing_ways[i]);
        for (size_t i = 0; i < ARRAY_COUNT(down_states); i++)
            try_action(&scene, name, changes, down_states[i], PROBE_HTTP_UNREACHABLE);
    }
    scene_end(&scene);
}
