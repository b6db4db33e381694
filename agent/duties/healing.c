/*
 * healing.c - the duty that starts, restarts and replaces nodes, and tells what it leaves to a person
 *
 * agent/healing decides. Starts and restarts only switch machines, so they are over soon whatever else is wrong, and
 * the next visits show whether they have helped. What a deployment needs beyond that is left to memories_resume: beside
 * the history, the state has "resumes_left" until that has succeeded, and "is_replacing" if a replacement is not
 * finished.
 */
#include <string.h>

#include "agent/duties/duties.h"
#include "agent/healing/rules.h"
#include "agent/visit/act.h"
#include "common/base/array.h"
#include "common/base/json.h"

/* How often a replacement that has failed is resumed although all members are well, or the node seems past help. */
#define REPLACEMENT_RESUMES 3
/* The member of the state for what is off or hangs, and is not a node. */
#define OTHERS_OFF "others_off"

static bool gets_remedy(const struct patient *patient)
{
    return patient->decision != DECISION_WAIT && patient->decision < DECISION_FIRST_REFUSAL;
}

static void forget_unfinished(struct visit *visit)
{
    json_object_object_del(visit->state, "resumes_left");
    json_object_object_del(visit->state, "is_replacing");
}

/* ---- Telling ---- */

/* How many nodes have a history with this key under "told"; NULL: with none. */
static size_t count_told(const struct visit *visit, const char *key)
{
    json_object *nodes = json_get_object(visit->state, "nodes");
    size_t count = 0;
    if (!nodes)
        return 0;
    json_each_member(nodes, name, history) {
        const char *told = json_get_string(history, "told");
        count += told && key ? strcmp(told, key) == 0 : told == key;
    }
    return count;
}

/* A refusal has one incident for all its nodes. It lasts while their evidence begins again. */
static void tell_refusals(struct visit *visit, const struct triage *triage)
{
    array_each(triage->patients, triage->count, patient)
        if (patient->decision >= DECISION_FIRST_REFUSAL)
            json_set_string(patient->history, "told", refusal_key(patient->decision));
    for (enum decision refusal = DECISION_FIRST_REFUSAL; refusal < DECISION_COUNT; refusal++) {
        AUTO_FREE char *text = triage->decisions[refusal] ? refusal_text(triage, refusal, visit->id) : NULL;
        if (text) {
            visit_save(visit);
            incident_begin(visit_subject(visit), refusal_key(refusal), "%s", text);
        } else if (!count_told(visit, refusal_key(refusal))) {
            incident_end(visit_subject(visit), refusal_key(refusal));
        }
    }
}

/* ---- Remedies ---- */

/* Of the nodes that get one; the last element is NULL. To be freed. */
static const char **list_names(const struct triage *triage)
{
    const char **names = calloc(triage->count + 1, sizeof *names);
    for (size_t i = 0, count = 0; names && i < triage->count; i++)
        if (gets_remedy(&triage->patients[i]))
            names[count++] = triage->patients[i].name;
    return names;
}

static bool begin_remedies(struct visit *visit, const struct triage *triage)
{
    AUTO_FREE char *reason = remedies_text(triage);
    return reason && act_begin(visit, "%s", reason);
}

static void count_remedies(const struct triage *triage, enum decision remedy, int count)
{
    for (size_t i = 0; i < triage->count; i++)
        if (triage->patients[i].decision == remedy)
            history_count_remedy(&triage->patients[i], count);
}

/* A call that has failed says nothing about the node, and leads to no stronger remedy; unless there is no capacity
 * where the node is. */
static void switch_nodes(struct visit *visit, const struct triage *triage, const char *const *names)
{
    struct memories_restart_options options = MEMORIES_RESTART_OPTIONS_INIT;
    options.flags = MEMORIES_RESTART_AT_ONCE;
    options.nodes = names;
    if (!begin_remedies(visit, triage))
        return;
    /* Resuming what has failed is another duty's decision. */
    if (!json_says(visit->record, "status", "failed")) {
        json_set_int(visit->state, "resumes_left", 1);
        visit_save(visit);
    }
    memories_error *error = NULL;
    memories_deployment_free(memories_restart(visit->context, visit->id, &options, 0, &error));
    if (!error || memories_error_code(error) == MEMORIES_CAPACITY)
        count_remedies(triage, DECISION_START, 1);
    if (!error)
        count_remedies(triage, DECISION_RESTART, 1);
    act_end(visit, error);
}

/* Notes the nodes that have the only copy of something. Returns whether the plan loses any data. */
static bool note_losses(const struct visit *visit, const struct triage *triage, json_object *plan)
{
    json_object *losses = json_get_array(plan, "data_loss");
    AUTO_JSON json_object *holders = json_name_set(losses, "node");
    for (size_t i = 0; i < triage->count; i++)
        if (json_get(holders, triage->patients[i].name))
            history_note_only_copy(&triage->patients[i], visit->now_ms);
    return json_count(losses);
}

/* A replacement is counted before it begins, since another duty finishes one that is interrupted. */
static void replace_now(struct visit *visit, const struct triage *triage, const struct memories_heal_options *options)
{
    count_remedies(triage, DECISION_REPLACE, 1);
    json_fill(visit->state, JSON_INT("resumes_left", REPLACEMENT_RESUMES), JSON_BOOL("is_replacing", true));
    visit_save(visit);
    memories_error *error = NULL;
    memories_deployment_free(memories_heal(visit->context, visit->id, options, 0, &error));
    bool is_unfinished = memories_error_deployment_id(error);
    if (error && !is_unfinished)
        count_remedies(triage, DECISION_REPLACE, -1);
    if (!is_unfinished)
        forget_unfinished(visit);
    act_end(visit, error);
}

static void replace_nodes(struct visit *visit, const struct triage *triage, const char *const *names)
{
    struct memories_heal_options options = MEMORIES_HEAL_OPTIONS_INIT;
    options.nodes = names;
    if (act_is_paused(visit))
        return;
    AUTO_ERROR memories_error *error = NULL;
    AUTO_JSON json_object *plan = document_take(memories_plan_heal(visit->context, visit->id, &options, &error));
    if (!plan && !error)
        return;
    if (note_losses(visit, triage, plan) || !begin_remedies(visit, triage))
        return;
    if (error)
        act_end(visit, STEAL(error));
    else
        replace_now(visit, triage, &options);
}

/* Returns whether one is due. */
static bool give_remedies(struct visit *visit, const struct triage *triage)
{
    bool switches = triage->decisions[DECISION_START] || triage->decisions[DECISION_RESTART];
    if (!switches && !triage->decisions[DECISION_REPLACE])
        return false;
    AUTO_FREE const char **names = list_names(triage);
    if (names && switches)
        switch_nodes(visit, triage, names);
    else if (names)
        replace_nodes(visit, triage, names);
    return true;
}

/* What is off or hangs, and is not a node: the load balancer of `local`, a swarm's tasks. A start brings both back. It
 * waits for the nodes, so they have to be well. Returns whether there is such a part. */
static bool start_others(struct visit *visit, const struct triage *triage, int64_t after_ms)
{
    const struct condition down = { OTHERS_OFF, after_ms, 0 };
    const char *off = json_string_at(json_get_array(visit->status, "stopped_resources"), 0);
    const char *part = off ? off : json_string_at(json_get_array(visit->status, "hung"), 0);
    bool is_down =
        part && !triage->count && !triage->census.is_untried && !json_says(visit->record, "status", "failed");
    if (condition_judge(&down, visit->state, is_down, visit->now_ms) != VERDICT_TROUBLE ||
        !act_begin(visit, "%s %s, which has %s for %s", off ? "starting" : "restarting", part,
                   off ? "been off" : "not responded",
                   clock_duration_text(visit->now_ms - condition_since_ms(&down, visit->state)).text))
        return is_down;
    memories_error *error = NULL;
    memories_deployment_free(memories_start(visit->context, visit->id, 0, &error));
    act_end(visit, error);
    return true;
}

/* ---- Afterwards ---- */

/* A new node may not exist or join until its replacement is resumed. After a start or restart that would only wait. */
static bool can_resume(const struct visit *visit, const struct triage *triage)
{
    if (!json_get_bool(visit->state, "is_replacing", false))
        return !triage->count;
    return !triage->gone && !majority_is_lost(triage->census.majority);
}

/* Somebody may have finished the replacement, or have begun something else that has failed. */
static bool is_left_to_healing(const struct visit *visit, const struct triage *triage)
{
    if (json_get_int(visit->state, "resumes_left", 0) <= 0 || triage->census.is_untried)
        return false;
    bool has_failed = json_says(visit->record, "status", "failed");
    return has_failed ? visit_follows_own_work(visit) : !json_get_bool(visit->state, "is_replacing", false);
}

static void resume(struct visit *visit, const struct triage *triage)
{
    bool is_replacing = json_get_bool(visit->state, "is_replacing", false);
    int64_t left = json_get_int(visit->state, "resumes_left", 0);
    const char *reason =
        is_replacing ? "continuing a failed node replacement"
                     : "completing the healing operation that the agent began earlier, now that all nodes work again";
    if (!left || !can_resume(visit, triage) || !act_begin(visit, "%s", reason))
        return;
    memories_error *error = NULL;
    memories_deployment_free(memories_resume(visit->context, visit->id, 0, &error));
    enum act_outcome outcome = act_end(visit, error);
    if (outcome == ACT_DONE)
        forget_unfinished(visit);
    else if (outcome == ACT_FAILED && (!triage->count || triage->decisions[DECISION_NO_HELP]))
        json_set_int(visit->state, "resumes_left", left - 1);
}

/* The pauses go on growing until the nodes have been well for long, except those that are left to a person. */
static void rest(struct visit *visit, const struct triage *triage)
{
    if (visit->has_acted || json_get(visit->state, "is_replacing"))
        return;
    if (!triage->count && !json_says(visit->record, "status", "failed"))
        incident_end(visit_subject(visit), visit->duty);
    if (!count_told(visit, NULL))
        act_forget(visit);
}

/* ---- The turn ---- */

static void forget_all(struct visit *visit, const char *why)
{
    json_object_object_del(visit->state, OTHERS_OFF);
    json_object_object_del(visit->state, "nodes");
    json_object_object_del(visit->state, "looked_ms");
    forget_unfinished(visit);
    incidents_dismiss(visit_subject(visit), visit->duty, NULL, why);
    act_forget(visit);
}

/* Unfinished work, and a deployment that is off as a whole, have duties of their own. Nodes that share a full disk with
 * the agent fail for no fault of theirs, and a replacement would take a member away without making another. */
static bool can_judge(const struct visit *visit)
{
    if (json_get_bool(visit->care, "is_cheap", false) && visit_lacks_room(visit))
        return false;
    return visit->status && !json_says(visit->status, "status", "stopped") &&
           !json_says(visit->record, "status", "interrupted") && !json_says(visit->record, "status", "starting");
}

void healing_run(struct visit *visit)
{
    json_object *healing = json_get(visit->care, "healing");
    if (!visit_has_goal(visit, "running") || (visit->care && !healing)) {
        forget_all(visit, healing ? "the deployment is no longer supposed to be running" : "healing is disabled");
        return;
    }
    if (!healing || !can_judge(visit)) {
        json_object_object_del(visit->state, OTHERS_OFF);
        history_interrupt(visit->state);
        return;
    }
    struct triage triage;
    int64_t after_ms = json_get_int(healing, "after_s", 0) * SECOND_MS;
    if (triage_make(&triage, visit->state, visit->status, visit->now_ms, after_ms)) {
        visit_again_within(visit, triage.due_in_ms);
        tell_refusals(visit, &triage);
        if (!is_left_to_healing(visit, &triage)) /* now: after a remedy, the last work is always the agent's */
            forget_unfinished(visit);
        if (!give_remedies(visit, &triage) && !start_others(visit, &triage, after_ms)) {
            resume(visit, &triage);
            rest(visit, &triage);
        }
    }
    free(triage.patients);
}
