/* answer.c - the answers of a topology, see memories/kit/answer.h */
#include <memories/kit/answer.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"

json_object *memories_kit_answer_done(json_object *result)
{
    return json_build(JSON_BOOL("done", true), JSON_OPTIONAL_REF("result", result));
}

json_object *memories_kit_answer_wait(const char *message, int poll_after_ms)
{
    return message ? json_build(JSON_BOOL("done", false), JSON_TEXT("message", message),
                                JSON_INT("poll_after_ms", poll_after_ms))
                   : NULL;
}

const char *memories_kit_answer_node_problem(json_object *node)
{
    if (json_get_bool(node, "unseen", false)) /* its state is only the last one on record */
        return "the provider can't determine the state of the node";
    if (!json_says(node, "state", "ready"))
        return json_get_string_or(node, "state", "absent");
    return json_get_string(json_get(node, "outputs"), "address") ? NULL : "the node has no address";
}

json_object *memories_kit_answer_add_member(json_object *status, json_object *node, const char *problem)
{
    json_object *member = json_add_new_object(json_ensure_array(status, "members"));
    bool failed = json_take_members(member, node, (const char *const[]){ "name", "role", NULL }) ||
                  json_set_bool(member, "healthy", !problem) ||
                  json_set_string(member, "address", json_get_string(json_get(node, "outputs"), "address")) ||
                  json_set_string(member, "message", problem);
    return failed ? NULL : member;
}

int memories_kit_answer_add_copy(json_object *status, const char *set, const char *node,
                                 const struct memories_kit_answer_copy *copy)
{
    json_object *data = json_ensure_object(json_ensure_object(status, "data"), set);
    json_object *entry = json_add_new_object(json_ensure_array(data, "copies"));
    int failed = json_set_string(entry, "node", node);
    if (copy)
        failed |= json_set_string(entry, "lineage", copy->lineage) | json_set_bool(entry, "current", copy->is_current);
    return failed || (copy && copy->revision >= 0 && json_set_int(entry, "revision", copy->revision));
}

int memories_kit_answer_set_status(json_object *status, size_t quorum)
{
    json_object *members = json_get(status, "members");
    size_t healthy = 0, stopped = 0;
    json_each(members, member) {
        healthy += json_get_bool(member, "healthy", false);
        stopped += json_says(member, "message", "stopped");
    }
    if (healthy && healthy >= quorum)
        return json_set_string(status, "status", healthy == json_count(members) ? "running" : "degraded");
    return json_set_string(status, "status", stopped == json_count(members) ? "stopped" : "unavailable");
}
