/* outbox.c - the notices that wait, see notice.h */
#include "agent/notices/notice.h"

#include <string.h>

#include "agent/base/log.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"

static bool remove_route(json_object *notice, const char *route)
{
    json_object *routes = json_get_array(notice, "routes");
    for (size_t i = 0; i < json_count(routes); i++)
        if (strcmp(json_string_at(routes, i), route) == 0)
            return json_object_array_del_idx(routes, i, 1) == 0;
    return false;
}

static void drop(json_object *outbox, size_t index)
{
    json_object *notice = json_object_array_get_idx(outbox, index);
    AUTO_FREE char *line = notice_line(notice);
    log_line(LOG_ERR, json_get_string(notice, "deployment_id"),
             "too many notifications are queued; discarding this notification: %s", line ? line : "");
    json_object_array_del_idx(outbox, index, 1);
}

/* Those who have got the beginning still get the end. */
static void drop_beginning(json_object *outbox, size_t begun, size_t over)
{
    json_object *end = json_object_array_get_idx(outbox, over);
    json_each_string(json_get_array(json_object_array_get_idx(outbox, begun), "routes"), route)
        remove_route(end, route);
    drop(outbox, begun);
    if (!json_count(json_get_array(end, "routes")))
        drop(outbox, over - 1);
}

static void make_room(json_object *outbox)
{
    AUTO_JSON json_object *beginnings = json_object_new_object(); /* {incident: index} */
    for (size_t i = 0; i < json_count(outbox); i++) {
        json_object *notice = json_object_array_get_idx(outbox, i);
        const char *incident = json_get_string(notice, "incident");
        int64_t begun = json_get_int(beginnings, incident, -1);
        if (!notice_is_over(notice)) {
            json_set_int(beginnings, incident, (int64_t)i);
        } else if (begun >= 0) {
            drop_beginning(outbox, (size_t)begun, i);
            return;
        }
    }
    drop(outbox, 0);
}

void outbox_add(json_object *outbox, json_object *notice)
{
    if (json_count(outbox) >= OUTBOX_NOTICES_MAX)
        make_room(outbox);
    json_add(outbox, notice);
}

json_object *outbox_heads(json_object *outbox)
{
    AUTO_JSON json_object *heads = json_object_new_object();
    json_each(outbox, notice) {
        json_each_string(json_get_array(notice, "routes"), route)
            if (!json_get(heads, route) && json_set(heads, route, json_ref(notice)))
                return NULL;
    }
    return STEAL(heads);
}

void outbox_settle(json_object *outbox, const char *id, const char *route)
{
    for (size_t i = 0; i < json_count(outbox); i++) {
        json_object *notice = json_object_array_get_idx(outbox, i);
        AUTO_FREE char *own_id = notice_id(notice);
        if (!own_id || strcmp(own_id, id) != 0 || !remove_route(notice, route))
            continue;
        if (!json_count(json_get_array(notice, "routes")))
            json_object_array_del_idx(outbox, i, 1);
        return;
    }
}
