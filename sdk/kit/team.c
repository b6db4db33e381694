/* team.c - the machines of a team that manage a shared deployment, see memories/kit/team.h */
#include <memories/kit/team.h>

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"

/* Each takes a rule for each managing port, and a security group of AWS has 60. */
#define TEAM_MACHINES_MAX 10
/* Stands for the machine that has managed the deployment before it was shared. */
#define FORMER "former"
#define FORMER_S (30 * 24 * 3600)

static int put_machine(json_object *team, const char *name, json_object *blocks, int64_t until_s)
{
    return json_fill(team, JSON_OBJECT(name, JSON_NEW("blocks", json_copy(blocks)), JSON_INT("until_s", until_s)));
}

/* Wider blocks were not one machine's. */
static int put_former(json_object *team, json_object *operators, json_object *own, int64_t now_s)
{
    AUTO_JSON json_object *blocks = json_object_new_array();
    json_each_string(operators, block)
        if (!strchr(block, ':') && text_equals(strchr(block, '/'), "/32") && !json_has_string(own, block) &&
            json_add_string(blocks, block))
            return -1;
    return json_count(blocks) ? put_machine(team, FORMER, blocks, now_s + FORMER_S) : 0;
}

/* Leaves room for one more. Those whose time ends first go first. */
static void thin_out(json_object *team, int64_t now_s)
{
    for (;;) {
        const char *first = NULL;
        int64_t first_s = INT64_MAX;
        json_each_member(team, name, machine) {
            if (json_get_int(machine, "until_s", 0) < first_s) {
                first = name;
                first_s = json_get_int(machine, "until_s", 0);
            }
        }
        if (!first || (first_s > now_s && json_object_object_length(team) < TEAM_MACHINES_MAX))
            return;
        json_object_object_del(team, first);
    }
}

/* Sorted, so that the firewall is the same whoever has asked. */
static int add_blocks(json_object *all, json_object *team)
{
    json_each_member(team, name, machine) {
        if (json_add_missing(all, json_get_array(machine, "blocks")))
            return -1;
    }
    json_sort_strings(all);
    return 0;
}

int plugin_admit_team(json_object *request, json_object *own, json_object *choices)
{
    json_object *machine = json_get(request, "machine"), *earlier = json_get(request, "choices");
    json_object *before = json_get_object(earlier, "team");
    const char *name = json_get_string(machine, "name");
    if (!name)
        return 0;
    if (json_get(json_get(json_get(request, "spec"), "operators"), "source_ranges"))
        return !json_set_new_object(choices, "team");
    if (!own)
        return json_set_optional_ref(choices, "team", before);
    int64_t now_s = json_get_int(machine, "now_s", 0);
    json_object *team = before ? json_copy(before) : json_object_new_object();
    if (json_set_new(choices, "team", team) ||
        (!before && put_former(team, json_get_array(earlier, "operators"), own, now_s)))
        return -1;
    json_object_object_del(team, name);
    thin_out(team, now_s);
    return put_machine(team, name, own, json_get_int(machine, "until_s", 0)) || add_blocks(own, team);
}
