/* overview.c - the board's entries as they are shown, and the routes that need nothing else, see routes.h */
#include "agent/web/routes.h"

#include <limits.h>

#include "agent/schedule/board.h"
#include "agent/web/web.h"
#include "common/base/json.h"

static int count_members(json_object *entry, json_object *members)
{
    int64_t healthy = 0;
    json_each(members, member)
        healthy += json_get_bool(member, "healthy", false);
    return json_fill(entry, JSON_INT("member_count", (int64_t)json_count(members)), JSON_INT("healthy_count", healthy));
}

int overview_judge(json_object *entry)
{
    if (!json_says(entry, "goal", "running")) {
        json_object_object_del(entry, "seen");
        json_object_object_del(entry, "error");
    }
    json_object *seen = json_get(entry, "seen"), *members = json_get_array(seen, "members");
    if (members && count_members(entry, members))
        return MEMORIES_NO_MEMORY;
    /* Work that goes on or has not ended well says more than the nodes do. */
    if (json_get(entry, "holder") || json_says(entry, "status", "interrupted") || json_says(entry, "status", "failed"))
        return 0;
    const char *status = json_get(entry, "error") ? "unknown" : json_get_string(seen, "status");
    return status ? json_set_string(entry, "status", status) : 0;
}

json_object *overview_read(const char *id, struct problem *problem)
{
    if (!board_has_records()) {
        problem_set(problem, 503, "starting",
                    "the agent has not read the deployment records yet; if this persists, see the "
                    "agent's log");
        return NULL;
    }
    AUTO_JSON json_object *entries = board_read(id);
    int failed = !entries;
    json_each_while(entries, entry, !failed)
        failed = overview_judge(entry);
    if (!failed)
        return STEAL(entries);
    problem_no_memory(problem);
    return NULL;
}

json_object *overview_find(struct request *request)
{
    if (access_check_page(request))
        return NULL;
    AUTO_JSON json_object *entries = overview_read(request->argument, &request->problem);
    if (json_count(entries))
        return json_ref(json_object_array_get_idx(entries, 0));
    if (entries)
        problem_set(&request->problem, 404, "not_found", "there is no such deployment; it may have been deleted");
    return NULL;
}

/* Sends {key: value}, with what each view needs. Takes the value. */
static int send_view(struct request *request, const char *key, json_object *value)
{
    char host[HOST_NAME_MAX + 1] = "";
    gethostname(host, sizeof host - 1);
    AUTO_JSON json_object *view = json_build(JSON_NEW(key, value), JSON_NEW("incidents", incidents_list()),
                                             JSON_TEXT("host", host), JSON_INT("now_ms", clock_ms()));
    AUTO_FREE char *text = view ? json_write(view, JSON_C_TO_STRING_PLAIN) : NULL;
    if (!text)
        return problem_no_memory(&request->problem);
    buffer_add(&request->answer, text);
    return 0;
}

/* Of a status, which may have a thousand members, the list gets only the message. */
static int answer_all(struct request *request)
{
    json_object *entries = access_check_page(request) ? NULL : overview_read(NULL, &request->problem);
    if (!entries)
        return request->problem.status;
    json_each(entries, entry) {
        json_set_string(entry, "message", json_get_string(json_get(entry, "seen"), "message"));
        json_object_object_del(entry, "seen");
    }
    return send_view(request, "deployments", entries);
}

static int answer_one(struct request *request)
{
    json_object *entry = overview_find(request);
    return entry ? send_view(request, "deployment", entry) : request->problem.status;
}

const struct route overview_routes[] = {
    { .method = "GET", .path = "/page/deployments", .right = RIGHT_READ, .answer = answer_all },
    { .method = "GET", .path = "/page/deployments/*", .right = RIGHT_READ, .answer = answer_one },
    { 0 },
};
