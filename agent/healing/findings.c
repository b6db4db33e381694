/* findings.c - what one status says of each node, see findings.h */
#include "agent/healing/findings.h"

#include "common/base/json.h"
#include "common/product/conditions.h"

static const struct {
    enum finding_group group;
    const char *words;
} findings[] = {
    [FOUND_WELL] = { GROUP_WELL, "well" },
    [FOUND_UNCLEAR] = { GROUP_UNCLEAR, "in an unknown state" },
    [FOUND_UNMADE] = { GROUP_UNCLEAR, "without a machine" },
    [FOUND_OFF] = { GROUP_OFF, "off" },
    [FOUND_LOST] = { GROUP_GONE, "lost" },
    [FOUND_BROKEN] = { GROUP_GONE, "broken" },
    [FOUND_HALTED] = { GROUP_FAILING, "halted" },
    [FOUND_CRASHING] = { GROUP_FAILING, "crashing" },
    [FOUND_HUNG] = { GROUP_FAILING, "unhealthy" },
    [FOUND_CUT_OFF] = { GROUP_FAILING, "silent" },
    [FOUND_ENDED] = { GROUP_DOUBTFUL, "without its program" },
    [FOUND_WAITING] = { GROUP_DOUBTFUL, "without its program" },
    [FOUND_OUTDATED] = { GROUP_DOUBTFUL, "crashing" },
    [FOUND_UNTRIED] = { GROUP_DOUBTFUL, "unhealthy" },
    [FOUND_SEEN_BY_PEERS] = { GROUP_DOUBTFUL, "unreachable" },
    [FOUND_WITHOUT_MAJORITY] = { GROUP_DOUBTFUL, "unhealthy" },
    [FOUND_UNREACHED] = { GROUP_DOUBTFUL, "unreachable" },
};

enum finding_group group_of(enum finding finding)
{
    return findings[finding].group;
}

const char *finding_words(enum finding finding)
{
    return findings[finding].words;
}

const char *group_name(enum finding_group group)
{
    static const char *const names[] = {
        [GROUP_WELL] = "well", [GROUP_UNCLEAR] = "unclear", [GROUP_OFF] = "off",
        [GROUP_GONE] = "gone", [GROUP_FAILING] = "failing", [GROUP_DOUBTFUL] = "doubtful",
    };
    return names[group];
}

/* ---- The whole ---- */

/* A topology need not judge its members. */
static bool is_healthy(json_object *member)
{
    return json_get_bool(member, "healthy", true);
}

struct census census_take(json_object *status)
{
    json_object *members = json_get_array(status, "members");
    struct census census = { .members = json_count(members),
                             .majority = majority_count(members),
                             .is_untried = json_get_bool(status, "untried", false) };
    for (size_t i = 0; i < census.members; i++) {
        json_object *member = json_object_array_get_idx(members, i);
        census.healthy += is_healthy(member);
        census.reached += is_healthy(member) || json_get_bool(member, "reached", false);
    }
    census.needs_operator = census.members == 1 && conditions_need_operator(status);
    census.awaits_used = census.members == 1 && conditions_find(status, PART_USES, CONDITION_DEGRADED);
    return census;
}

/* ---- One node ---- */

/* Of a node whose programs seem to run. That it does not answer says as much of this machine as of the node, so it
 * takes a witness: the node itself, or its peers. A login is none while the way to the checked port is at fault. */
static enum finding find_in_silence(json_object *member, const struct census *census)
{
    bool is_reached = json_get_bool(member, "reached", false), peers_have_told = json_get(member, "seen_by_peers");
    bool is_only_voter = census->majority.voters == 1 && json_get(member, "voting");
    if (json_get_bool(member, "starting", false))
        return FOUND_UNCLEAR;
    if (json_get_bool(member, "seen_by_peers", false))
        return FOUND_SEEN_BY_PEERS;
    if (majority_is_lost(census->majority) && !is_only_voter)
        return census->reached ? FOUND_WITHOUT_MAJORITY : FOUND_UNREACHED;
    if (peers_have_told)
        return FOUND_CUT_OFF;
    return is_reached && !json_get_bool(member, "path_fault", false) ? FOUND_HUNG : FOUND_UNREACHED;
}

static enum finding find_in_running(json_object *member, const struct census *census)
{
    if (is_healthy(member))
        return FOUND_WELL;
    if (json_says(member, "program", "halted"))
        return FOUND_HALTED;
    if (census->is_untried)
        return FOUND_UNTRIED;
    if (census->awaits_used || (census->needs_operator && json_says(member, "program", "crashing")))
        return FOUND_UNCLEAR;
    if (json_get_bool(member, "outdated", false) && json_says(member, "program", "crashing"))
        return FOUND_OUTDATED;
    if (json_says(member, "program", "ended"))
        return FOUND_ENDED;
    if (json_says(member, "program", "waiting"))
        return json_get_bool(member, "starting", false) ? FOUND_UNCLEAR : FOUND_WAITING;
    return json_says(member, "program", "crashing") ? FOUND_CRASHING : find_in_silence(member, census);
}

enum finding finding_of(json_object *member, const struct census *census)
{
    if (json_says(member, "state", "ready"))
        return find_in_running(member, census);
    if (json_says(member, "state", "stopped"))
        return FOUND_OFF;
    if (json_says(member, "state", "lost"))
        return FOUND_LOST;
    if (json_says(member, "state", "broken"))
        return FOUND_BROKEN;
    if (json_says(member, "state", "planned"))
        return FOUND_UNMADE;
    return is_healthy(member) ? FOUND_WELL : FOUND_UNCLEAR;
}
