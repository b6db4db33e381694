/* status.c - what a status has to say of a deployment that works, see live.h */
#include "sdk/check/live/live.h"

#include <sys/param.h>

#include "core/base/error.h"
#include "core/base/json.h"

static const char *members_problem(struct live *live)
{
    json_object *members = json_get(live->status, "members"), *nodes = json_get(live->scene.real, "nodes");
    const char *leader = json_get_string(live->status, "leader");
    if (leader && !json_find(nodes, "name", leader))
        return live_say(live, "the status names %s as `leader`, but no node has that name", leader);
    json_each(nodes, node) {
        const char *name = json_get_string(node, "name");
        json_object *member = json_find(members, "name", name);
        if (!json_get_bool(member, "healthy", false))
            return live_say(live, "%s is not a healthy member: %s", name,
                            json_get_string_or(member, "message", "no message was given"));
        json_each(nodes, other)
            if (other != node && json_says(json_get(other, "outputs"), "address", json_get_string(member, "address")))
                return live_say(live, "the status reports member %s with the address of another node, %s", name,
                                json_get_string(other, "name"));
    }
    return json_count(members) == json_count(nodes) ? NULL : "the status has more members than there are nodes";
}

/* Nodes of one role keep the same, unless the topology places services on them. */
const char *live_unlisted(struct live *live, json_object *holder)
{
    json_each(json_get(live->scene.spec, "services") ? NULL : json_get(live->scene.spec, "nodes"), node) {
        const char *name = json_get_string(node, "name");
        bool is_listed = !json_says(node, "role", json_get_string(holder, "role"));
        json_each_member(json_get(live->status, "data"), set_name, set)
            is_listed |= json_find(json_get(set, "copies"), "node", name) != NULL;
        if (!is_listed && json_count(json_get(node, "data")))
            return live_say(
                live, "node %s has `data` in the spec, but the status does not list that node under `copies`", name);
    }
    return NULL;
}

static const char *copies_problem(struct live *live, const char *set, json_object *copies)
{
    const char *lineage = json_get_string(json_find_true(copies, "current"), "lineage");
    if (!lineage)
        return live_say(live,
                        "the status reports no copy of %s that is marked `current` and has a `lineage` (the data's "
                        "identifier)",
                        set);
    json_each(copies, copy) {
        const char *name = json_get_string(copy, "node");
        json_object *node = json_find(json_get(live->scene.spec, "nodes"), "name", name);
        if (json_get_bool(copy, "backup_only", false) && !json_get_bool(copy, "current", false))
            continue;
        if (!json_count(json_get(node, "data")))
            return live_say(live, "a copy of %s is on \"%s\", which is not a node with `data` in the spec", set, name);
        if (!json_says(copy, "lineage", lineage) || json_get_bool(copy, "damaged", false))
            return live_say(
                live, "the copy of %s on %s is `damaged`, or does not have the same `lineage` as the current copy", set,
                name);
        if (live_unlisted(live, node))
            return live->problem;
    }
    return NULL;
}

static const char *data_problem(struct live *live)
{
    json_object *data = json_get(live->status, "data"), *description = live->check->plugin->description;
    bool tells = json_get_bool(description, "tells_data", false);
    if (data && !tells)
        return "the status has the field `data`, which is ignored unless the plugin's description sets "
               "`tells_data`";
    if (tells && *live->mark && !json_first_entry(data) && !json_get_bool(description, "data_are_files", false))
        return "the plugin's description sets `tells_data`, but the reported status has no field `data`";
    json_each_member(data, name, set)
        if (copies_problem(live, name, json_get(set, "copies")))
            return live->problem;
    return NULL;
}

const char *live_is_well(struct live *live)
{
    const char *problem = live_look(live);
    if (problem || (problem = members_problem(live)) || (problem = data_problem(live)))
        return problem;
    AUTO_ERROR memories_error *error = NULL;
    memories_cluster_status *status = memories_status(live->context, live->id, &error);
    AUTO_JSON json_object *told =
        status ? json_parse(memories_cluster_status_json(status), "the status", &error) : NULL;
    memories_cluster_status_free(status);
    if (json_says(told, "status", "running"))
        return NULL;
    return live_say(live, "the status is %s: %s", json_get_string_or(told, "status", "unknown"),
                    error ? memories_error_message(error)
                          : json_get_string_or(told, "message", "no message was given"));
}

static int64_t highest_revision(json_object *set)
{
    int64_t highest = 0;
    json_each(json_get(set, "copies"), copy)
        highest = MAX(highest, json_get_int(copy, "revision", 0));
    return highest;
}

/* Copies may follow a write later. Until each has, the loss of a node may cost the mark. */
static const char *is_copied(struct live *live)
{
    if (live_look(live))
        return live->problem;
    json_each_member(json_get(live->status, "data"), name, set) {
        if (!json_get(live->written, name))
            json_set_int(live->written, name, highest_revision(set));
        json_each(json_get(set, "copies"), copy)
            if (json_get_int(copy, "revision", INT64_MAX) < json_get_int(live->written, name, 0))
                return live_say(live, "the `revision` of %s on node %s does not catch up with the latest write", name,
                                json_get_string(copy, "node"));
    }
    return NULL;
}

bool live_await_copies(struct live *live, const char *when)
{
    json_replace(&live->written, json_object_new_object());
    return live_await(live, live_read, when) && live_await(live, is_copied, when);
}

bool live_works(struct live *live, const char *when)
{
    return live_await(live, live_is_well, when) && live_await(live, live_read, when) &&
           live_await(live, live_write, when) && live_await_copies(live, when);
}

bool live_has_other_copies(const struct live *live, const char *node)
{
    json_each_member(json_get(live->status, "data"), name, set) {
        size_t others = 0;
        json_each(json_get(set, "copies"), copy)
            others += !json_says(copy, "node", node) && !json_get_bool(copy, "backup_only", false);
        if (!others)
            return false;
    }
    return json_first_entry(json_get(live->status, "data")) || !live->write;
}

json_object *live_current_copy(const struct live *live)
{
    json_each_member(json_get(live->status, "data"), name, set)
        if (json_find_true(json_get(set, "copies"), "current"))
            return json_find_true(json_get(set, "copies"), "current");
    return NULL;
}

int64_t live_revision(struct live *live)
{
    int64_t sum = 0;
    json_each_member(live_look(live) ? NULL : json_get(live->status, "data"), name, set)
        sum += highest_revision(set);
    return sum;
}

/* A revision may also grow by itself, but not with each call and at no other time. Even reading may raise it, as a
 * checkpoint does, so that alone is no failure. */
void live_expect_no_change(struct live *live, const char *slot, json_object *request)
{
    enum { ROUNDS = 4 };
    AUTO_JSON json_object *owned = request;
    live_read(live);
    AUTO_FREE char *marks = STEAL(live->marks);
    for (int round = 0; round < ROUNDS; round++) {
        int64_t earlier = live_revision(live), before = live_revision(live);
        check_try(live->check, check_slot(slot), NULL, owned);
        if (earlier != before || live_revision(live) == before)
            return;
    }
    bool is_harmless = !live_read(live) && text_is_same(marks, live->marks);
    (is_harmless ? check_advise : check_fail)(
        live->check, slot, NULL,
        "the slot that was called should change no data in this situation, but each call changes the "
        "data's revision");
}
