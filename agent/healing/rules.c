/* rules.c - what is to be done about the nodes of a deployment, see rules.h */
#include "agent/healing/rules.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "agent/base/clock.h"
#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"

/* What one look counts for at most. So the time in which nobody has looked is no evidence: the agent did not run, this
 * machine slept, its clock was set, or somebody worked on the deployment. */
#define LOOK_MS_MAX MINUTE_MS
/* How long a node gets at least to work after a remedy: a cloud's machine has to boot. */
#define RECOVERY_MS (5 * MINUTE_MS)
/* After so long a node that is well has no history. */
#define STEADY_MS (10 * MINUTE_MS)
/* A node that stays off after so many starts is replaced. */
#define STARTS_MAX 3
/* New machines that are broken too have a cause that the next one would not escape. */
#define BROKEN_REPLACEMENTS_MAX 3
/* For so long it is not asked again whether a lost node has the only copy of something. */
#define ONLY_COPY_MS HOUR_MS

/* ---- The history ---- */

static int64_t count_of(const struct patient *patient, const char *key)
{
    return json_get_int(patient->history, key, 0);
}

void history_interrupt(json_object *state)
{
    json_object *nodes = json_get_object(state, "nodes");
    if (!nodes)
        return;
    json_object_object_del(state, "looked_ms");
    json_each_member(nodes, name, history)
        json_set_int(history, "for_ms", 0);
}

void history_count_remedy(const struct patient *patient, int count)
{
    static const char *const keys[] = {
        [DECISION_START] = "starts",
        [DECISION_RESTART] = "restarts",
        [DECISION_REPLACE] = "replacements",
    };
    const char *key = keys[patient->decision];
    json_fill(patient->history, JSON_INT(key, count_of(patient, key) + count), JSON_BOOL("is_treated", true));
    json_object_object_del(patient->history, "told");
    json_fill(patient->history, JSON_INT("for_ms", count > 0 ? 0 : patient->for_ms),
              JSON_TEXT("group", group_name(count > 0 ? GROUP_UNCLEAR : group_of(patient->finding))));
}

void history_note_only_copy(const struct patient *patient, int64_t now_ms)
{
    json_set_int(patient->history, "only_copy_ms", now_ms);
}

/* Returns for how long the findings have been in this group. What is unclear neither adds evidence nor breaks it. */
static int64_t add_evidence(json_object *history, enum finding_group group, int64_t look_ms)
{
    const char *former = json_get_string(history, "group"), *name = group_name(group);
    if (group == GROUP_UNCLEAR)
        return 0;
    int64_t for_ms = former && strcmp(former, name) == 0 ? json_get_int(history, "for_ms", 0) + look_ms : 0;
    json_fill(history, JSON_TEXT("group", name), JSON_INT("for_ms", for_ms));
    return for_ms;
}

/* Of a node that is well. Returns whether its history is still needed. A remedy that has helped may help again. */
static bool note_well(json_object *history, int64_t look_ms)
{
    static const char *const over[] = { "starts", "restarts", "is_treated", "only_copy_ms", "told", "heard" };
    if (!json_get(history, "is_treated") && !json_get(history, "replacements") &&
        !json_says(history, "group", group_name(GROUP_WELL)))
        return false;
    for (size_t i = 0; i < ARRAY_COUNT(over); i++)
        json_object_object_del(history, over[i]);
    return add_evidence(history, GROUP_WELL, look_ms) < STEADY_MS;
}

/* Peers may believe that they work with a member of which they have heard nothing since the last look. */
static int check_witnesses(json_object *member, json_object *history)
{
    const char *heard = json_get_string(member, "heard"), *before = json_get_string(history, "heard");
    if (heard && before && strcmp(heard, before) == 0)
        return json_set_bool(member, "seen_by_peers", false);
    json_object_object_del(history, "heard");
    return heard ? json_set_string(history, "heard", heard) : 0;
}

/* former, nodes: {name: history} before this look, and after it. */
static bool examine(struct triage *triage, json_object *member, json_object *former, json_object *nodes,
                    int64_t look_ms)
{
    const char *name = json_get_string(member, "name");
    json_object *history = name ? json_get_object(former, name) : NULL;
    if (!name || finding_of(member, &triage->census) == FOUND_WELL)
        return !history || !note_well(history, look_ms) || !json_set(nodes, name, json_ref(history));
    history = history ? json_ref(history) : json_object_new_object();
    if (json_set_new(nodes, name, history) || check_witnesses(member, history))
        return false;
    enum finding finding = finding_of(member, &triage->census);
    triage->gone += group_of(finding) == GROUP_GONE;
    triage->unmade += finding == FOUND_UNMADE;
    triage->patients[triage->count++] = (struct patient){
        .name = name,
        .history = history,
        .finding = finding,
        .for_ms = add_evidence(history, group_of(finding), look_ms),
        .is_voting = json_get_bool(member, "voting", false),
    };
    return true;
}

static void note_replicas(struct triage *triage, json_object *data)
{
    json_each_member(data, name, set) {
        AUTO_JSON json_object *copies = json_get(set, "lost") ? json_index(json_get(set, "copies"), "node") : NULL;
        for (size_t i = 0; copies && i < triage->count; i++)
            triage->patients[i].has_replica |=
                json_get_bool(json_get(copies, triage->patients[i].name), "backup_only", false);
    }
}

static bool examine_all(struct triage *triage, json_object *state, json_object *members, int64_t now_ms)
{
    int64_t look_ms = MAX(0, MIN(now_ms - json_get_int(state, "looked_ms", now_ms), LOOK_MS_MAX));
    AUTO_JSON json_object *nodes = json_object_new_object();
    triage->patients = calloc(json_count(members) + 1, sizeof *triage->patients);
    if (!nodes || !triage->patients)
        return false;
    json_each(members, member)
        if (!examine(triage, member, json_get(state, "nodes"), nodes, look_ms))
            return false;
    if (json_object_object_length(nodes))
        return !json_set_int(state, "looked_ms", now_ms) && !json_set(state, "nodes", STEAL(nodes));
    json_object_object_del(state, "looked_ms");
    json_object_object_del(state, "nodes");
    return true;
}

/* ---- One node ---- */

struct judging {
    struct triage *triage;
    int64_t now_ms;
    int64_t after_ms;
    size_t spare; /* voting members that may still be switched off */
};

static int64_t evidence_needed_ms(const struct judging *judging, const struct patient *patient)
{
    enum finding_group group = group_of(patient->finding);
    bool recovers = json_get(patient->history, "is_treated") && group != GROUP_OFF && group != GROUP_GONE;
    return recovers ? MAX(judging->after_ms, RECOVERY_MS) : judging->after_ms;
}

/* A member may vote while another of its programs fails. A cluster of one has no majority to lose. */
static enum decision if_spared(struct judging *judging, const struct patient *patient, enum decision remedy)
{
    if (!patient->is_voting || (remedy == DECISION_RESTART && judging->triage->census.majority.voters == 1))
        return remedy;
    if (!judging->spare)
        return DECISION_NEEDED;
    judging->spare--;
    return remedy;
}

/* While its disk exists that is not asked again, since a topology may forget where data are: Docker forgets the tasks
 * of a node that has been down for a day. */
static bool has_only_copy(const struct judging *judging, const struct patient *patient)
{
    int64_t found_ms = count_of(patient, "only_copy_ms");
    return found_ms && (patient->finding != FOUND_LOST || !clock_has_passed(found_ms, judging->now_ms, ONLY_COPY_MS));
}

static enum decision judge_replacement(struct judging *judging, const struct patient *patient)
{
    if (majority_is_lost(judging->triage->census.majority))
        return DECISION_NO_MAJORITY;
    if (has_only_copy(judging, patient))
        return DECISION_ONLY_COPY;
    return if_spared(judging, patient, DECISION_REPLACE);
}

/* A machine that still exists is given up once, and only if most nodes are well: what most of them have is no fault of
 * their machines. */
static enum decision judge_last_resort(struct judging *judging, const struct patient *patient)
{
    const struct census *census = &judging->triage->census;
    if (census->majority.voters > 1 && majority_is_lost(census->majority))
        return DECISION_NO_MAJORITY;
    if (count_of(patient, "replacements") || !census->majority.voters || census->healthy * 2 < census->members)
        return DECISION_NO_HELP;
    return judge_replacement(judging, patient);
}

/* To start a node harms nothing, so that goes on where nothing else can be done. */
static enum decision judge_off(struct judging *judging, const struct patient *patient)
{
    bool is_given_up = count_of(patient, "starts") >= STARTS_MAX && !judging->triage->gone &&
                       judge_last_resort(judging, patient) == DECISION_REPLACE;
    return is_given_up ? DECISION_REPLACE : DECISION_START;
}

static enum decision judge(struct judging *judging, const struct patient *patient)
{
    switch (patient->finding) {
    case FOUND_WELL:
    case FOUND_UNCLEAR:
    case FOUND_UNMADE:
        break;
    case FOUND_OFF:
        return judge_off(judging, patient);
    case FOUND_LOST:
        return judge_replacement(judging, patient);
    case FOUND_BROKEN:
        return count_of(patient, "replacements") < BROKEN_REPLACEMENTS_MAX ? judge_replacement(judging, patient)
                                                                           : DECISION_NO_HELP;
    case FOUND_HALTED:
    case FOUND_CRASHING:
    case FOUND_HUNG:
    case FOUND_CUT_OFF:
        if (patient->has_replica)
            return DECISION_UNSAVED;
        return count_of(patient, "restarts") ? judge_last_resort(judging, patient)
                                             : if_spared(judging, patient, DECISION_RESTART);
    case FOUND_ENDED:
        return DECISION_ENDED;
    case FOUND_WAITING:
        return DECISION_UNSTARTED;
    case FOUND_OUTDATED:
        return DECISION_OUTDATED;
    case FOUND_UNTRIED:
        return DECISION_UNTRIED;
    case FOUND_SEEN_BY_PEERS:
        return DECISION_SEEN_BY_PEERS;
    case FOUND_WITHOUT_MAJORITY:
        return DECISION_NO_MAJORITY;
    case FOUND_UNREACHED:
        return DECISION_UNREACHED;
    }
    return DECISION_WAIT;
}

/* ---- All together ---- */

static void judge_each(struct judging *judging)
{
    struct triage *triage = judging->triage;
    array_each(triage->patients, triage->count, patient) {
        int64_t left_ms = evidence_needed_ms(judging, patient) - patient->for_ms;
        patient->decision = left_ms > 0 ? DECISION_WAIT : judge(judging, patient);
        triage->decisions[patient->decision]++;
        if (left_ms > 0 && group_of(patient->finding) != GROUP_UNCLEAR)
            triage->due_in_ms = MIN(triage->due_in_ms, left_ms);
    }
}

static void postpone(struct triage *triage, enum decision decision)
{
    for (size_t i = 0; i < triage->count; i++)
        if (triage->patients[i].decision == decision)
            triage->patients[i].decision = DECISION_WAIT;
    triage->decisions[DECISION_WAIT] += triage->decisions[decision];
    triage->decisions[decision] = 0;
}

/* Whether a node may yet get well by itself, or by a start or restart. */
static bool awaits_recovery(const struct triage *triage)
{
    return triage->decisions[DECISION_WAIT] > triage->unmade || triage->decisions[DECISION_START] ||
           triage->decisions[DECISION_RESTART];
}

/* A replacement ends when the whole works. It can't while a node is gone and is not replaced with the others. And it
 * would only wait for one that may yet get a milder remedy, but that is no reason to wait for ever. */
static bool can_replace_now(const struct judging *judging)
{
    const struct triage *triage = judging->triage;
    bool is_overdue = false;
    array_each(triage->patients, triage->count, patient) {
        if (patient->decision != DECISION_REPLACE && group_of(patient->finding) == GROUP_GONE)
            return false;
        is_overdue |= patient->decision == DECISION_REPLACE &&
                      patient->for_ms >= evidence_needed_ms(judging, patient) + judging->after_ms + RECOVERY_MS;
    }
    return !awaits_recovery(triage) || (is_overdue && !triage->decisions[DECISION_RESTART]);
}

bool triage_make(struct triage *triage, json_object *state, json_object *status, int64_t now_ms, int64_t after_ms)
{
    *triage = (struct triage){ .census = census_take(status), .due_in_ms = INT64_MAX };
    if (!examine_all(triage, state, json_get_array(status, "members"), now_ms))
        return false;
    note_replicas(triage, json_get(status, "data"));
    struct judging judging = { triage, now_ms, after_ms, .spare = majority_spare(triage->census.majority) };
    judge_each(&judging);
    /* The majority may come back with the nodes that are still being looked after. */
    bool has_hope = awaits_recovery(triage) || triage->decisions[DECISION_REPLACE];
    if (triage->decisions[DECISION_REPLACE] && can_replace_now(&judging))
        postpone(triage, DECISION_START); /* a replacement switches them on too */
    else
        postpone(triage, DECISION_REPLACE);
    if (has_hope) {
        postpone(triage, DECISION_NO_MAJORITY);
        postpone(triage, DECISION_NEEDED);
    }
    return true;
}
