/* gate.c - no node of a cluster is restarted or replaced unless the others can bear it, see gate.h */
#include "operations/converge/gate.h"

#include "common/base/clock.h"
#include "common/product/majority.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/converge/repeat.h"
#include "operations/session/recording.h"
#include "operations/session/resources.h"
#include "operations/session/topology_request.h"
#include "operations/status/programs.h"
#include "operations/status/report.h"

/* During an election no member votes. A majority that stays away for longer is lost, and then the change may be what
 * brings it back. */
#define ELECTION_MS 10000
/* How long a member is waited for that has been running for a while, and does not work. */
#define RETURN_MS 15000
#define LOOK_MS 500
#define LOOK_SLOWLY_MS 2000

/* ---- What a status allows ---- */

static bool votes(json_object *member)
{
    return json_get_bool(member, "voting", false);
}

/* A topology need not judge its members. */
static bool works(json_object *member)
{
    return json_get_bool(member, "healthy", true);
}

static bool answers(json_object *member)
{
    return works(member) || json_get_bool(member, "bootstrapped", false) || json_get_bool(member, "reached", false);
}

struct cluster {
    struct majority votes, work;
};

static bool counts(const struct cluster *cluster, json_object *member)
{
    return member && (!cluster->votes.voters || json_get(member, "voting"));
}

static struct cluster count_members(json_object *members)
{
    struct cluster cluster = { .votes = majority_count(members) };
    json_each(members, member) {
        cluster.work.voters += counts(&cluster, member);
        cluster.work.voting += counts(&cluster, member) && works(member);
    }
    return cluster;
}

static bool may_be_electing(const struct cluster *cluster, bool is_settled)
{
    return !is_settled && (majority_is_lost(cluster->votes) || majority_is_lost(cluster->work));
}

/* Whether `taken` of the members that make up this majority can go. Where none is missing, as many can as the caller
 * takes at a time: a cluster of two has no better moment. */
static bool can_spare(const struct gate *gate, struct majority majority, size_t taken)
{
    bool is_whole = majority.voting == majority.voters;
    return taken <= majority_spare(majority) || (is_whole && taken <= (gate->at_once ? gate->at_once : 1));
}

/* The less a member does for the others, the sooner it has its turn. */
enum { RANKS = 5 };
static int rank_of(json_object *member)
{
    return answers(member) + votes(member) + works(member) + json_get_bool(member, "restart_last", false);
}

json_object *gate_choose(const struct gate *gate, json_object *members, bool is_settled)
{
    const struct cluster cluster = count_members(members);
    AUTO_JSON json_object *by_name = json_index(members, "name"), *turn = json_object_new_object();
    bool is_electing = may_be_electing(&cluster, is_settled);
    size_t room = gate->at_once ? gate->at_once : SIZE_MAX, voting = 0, working = 0;
    for (int rank = 0; by_name && rank < RANKS; rank++) {
        json_each_string_while(gate->waiting, name, room) {
            json_object *member = json_get(by_name, name);
            bool is_working = counts(&cluster, member) && works(member);
            bool may_be_elected = is_electing && counts(&cluster, member) && answers(member);
            bool keeps_votes =
                majority_is_lost(cluster.votes) || can_spare(gate, cluster.votes, voting + votes(member));
            if (rank_of(member) != rank || may_be_elected || !keeps_votes ||
                !can_spare(gate, cluster.work, working + is_working))
                continue;
            if (json_set_bool(turn, name, true))
                return NULL;
            voting += votes(member);
            working += is_working;
            room--;
        }
    }
    return by_name ? STEAL(turn) : NULL;
}

/* ---- Waiting for a member ---- */

struct passage {
    struct session *session;
    const struct gate *gate;
    int64_t began_ms;
    int64_t starting_ms; /* when the member that is waited for was last seen to start, or else began_ms */
    int64_t looked_ms;   /* when the latest look began; its depth and its verdict follow from this one time */
    json_object *turn;   /* owned */
};

/* For how long it makes sense to wait for a member that does not work. */
static int64_t hope_ms(const struct gate *gate, json_object *member)
{
    bool runs = json_says(member, "state", "ready") || json_says(member, "state", "unknown");
    if (json_get_bool(member, "needs_copy", false))
        return 0;
    if (json_says(member, "program", "halted"))
        return RETURN_MS;
    if (json_says(member, "state", "pending") || json_get_bool(member, "starting", false))
        return INT64_MAX;
    if (!runs || json_says(member, "program", "ended"))
        return 0;
    bool may_boot = gate->patience == GATE_FOR_BOOTING && !json_get_bool(member, "reached", false);
    return may_boot || gate->patience == GATE_FOR_RUNNING ? INT64_MAX : RETURN_MS;
}

/* Of the members that are missed, the one that is most likely to come back. */
static json_object *find_missed(const struct gate *gate, json_object *members, const struct cluster *cluster)
{
    json_object *missed = NULL;
    json_each(members, member) {
        bool is_missed = counts(cluster, member) && (!works(member) || (cluster->votes.voters && !votes(member)));
        if (is_missed && (!missed || hope_ms(gate, member) > hope_ms(gate, missed)))
            missed = member;
    }
    return missed;
}

static int refuse(const struct passage *passage, json_object *missed, memories_error **error)
{
    const char *id = passage->session->id, *name = json_get_string(missed, "name");
    const char *why = json_get_string(missed, "message");
    error_set(error, MEMORIES_CONFLICT,
              "%s of %s is left running, because the cluster would have too few healthy "
              "members without this node",
              json_string_at(passage->gate->waiting, 0), id);
    error_cause(error, "%s is not healthy%s%s", name, why ? ": " : "", why ? why : "");
    if (json_says(missed, "state", "stopped"))
        error_deployment_hint(error, "first start the stopped node with: memories start %s", id);
    else if (json_says(missed, "state", "lost") || json_says(missed, "state", "broken") ||
             json_get_bool(missed, "needs_copy", false))
        error_deployment_hint(error, "first replace the failed node with: memories heal %s", id);
    else
        error_deployment_hint(error,
                              "first restart the failed node with: memories restart %s --node %s; if that does not "
                              "help, replace it with: memories heal %s --node %s",
                              id, name, id, name);
    ERROR_MARK(error, is_from_gate);
    return MEMORIES_CONFLICT;
}

/* The answer "not yet", or the refusal. */
static int await_missed(struct passage *passage, json_object *members, bool is_settled, json_object *answer,
                        memories_error **error)
{
    const struct cluster cluster = count_members(members);
    json_object *missed = find_missed(passage->gate, members, &cluster);
    bool is_electing = may_be_electing(&cluster, is_settled);
    int64_t now_ms = passage->looked_ms, hoped_ms = hope_ms(passage->gate, missed);
    if (hoped_ms == INT64_MAX)
        passage->starting_ms = now_ms;
    if (!is_electing && now_ms - passage->starting_ms >= hoped_ms)
        return refuse(passage, missed, error);
    const char *name = json_get_string(missed, "name"), *why = json_get_string(missed, "message");
    AUTO_FREE char *text =
        text_format("%s must be healthy before another node is restarted%s%s (if the unhealthy node hangs: "
                    "memories restart %s --node %s)",
                    name, why ? ": " : "", why ? why : "", passage->session->id, name);
    return !text ||
                   json_set_string(answer, "message",
                                   is_electing ? "waiting for a majority of the members to be available" : text) ||
                   json_set_int(answer, "poll_after_ms",
                                now_ms - passage->began_ms < RETURN_MS ? LOOK_MS : LOOK_SLOWLY_MS)
               ? error_no_memory(error)
               : 0;
}

/* Sets passage->turn, and the answer for session_repeat. Only the topology's word decides: what the core adds, such as
 * a program that still waits for its files, says nothing of the majority. */
static int look(json_object **answer, void *user_data, memories_error **error)
{
    struct passage *passage = user_data;
    struct session *session = passage->session;
    passage->looked_ms = clock_monotonic_ms();

    AUTO_JSON json_object *resources = session_recorded(session, error);
    AUTO_JSON json_object *programs = resources ? programs_ask(session, resources, 0, NULL) : NULL;
    /* Only a login tells a member that is slow to start from one that never will. */
    unsigned depth = passage->looked_ms - passage->began_ms >= RETURN_MS ? STATUS_MAY_LOG_IN : 0;
    AUTO_JSON json_object *status =
        programs ? session_topology_ask(session, resources, programs, depth, NULL, error) : NULL;
    if (!status)
        return resources && !programs ? error_no_memory(error) : MEMORIES_FAILED;
    json_object *members = json_get_array(status, "members");
    bool is_settled = passage->looked_ms - passage->began_ms >= ELECTION_MS;
    json_replace(&passage->turn, gate_choose(passage->gate, members, is_settled));
    *answer = json_object_new_object();
    if (!passage->turn || json_set_bool(*answer, "done", json_first_entry(passage->turn)))
        return error_no_memory(error);
    if (json_first_entry(passage->turn))
        return 0;
    if (members_add_programs(status, programs) || members_add_states(session, resources, status))
        return error_no_memory(error);
    return await_missed(passage, members, is_settled, *answer, error);
}

int gate_next_turn(struct session *session, const struct gate *gate, json_object **turn, memories_error **error)
{
    if (!session_has_turns(session) || !json_count(gate->waiting)) {
        *turn = gate_choose(gate, NULL, true);
        return *turn ? 0 : error_no_memory(error);
    }
    int64_t now_ms = clock_monotonic_ms();
    struct passage passage = { session, gate, .began_ms = now_ms, .starting_ms = now_ms };
    AUTO_JSON json_object *request = json_object_new_object(), *answer = NULL, *last = NULL;
    const struct session_steps steps = { .slot_name = "gate",
                                         .ask = look,
                                         .request = request,
                                         .doing = "waiting until a node can be taken out of service safely",
                                         .too_late = "could not safely take a node out of service",
                                         .user_data = &passage };
    /* Most often the gate is open, and nobody need hear of it. */
    bool is_open = !look(&answer, &passage, NULL) && json_get_bool(answer, "done", false);
    int failed = is_open ? 0 : session_repeat(session, &steps, &last, error);
    if (failed)
        json_object_put(STEAL(passage.turn));
    *turn = passage.turn;
    return failed;
}
