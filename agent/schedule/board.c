/* board.c - what the agent has last seen of all deployments, see board.h */
#include "agent/schedule/board.h"

#include <pthread.h>
#include <string.h>

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static char *all_records;
static json_object *visits; /* {id: {"seen", "error", "seen_ms", a lane's name: its state}} */

void board_put_records(const char *records, json_object *ids)
{
    LOCK_SCOPE(&lock);
    free(all_records);
    all_records = strdup(records);
    if (!visits)
        visits = json_object_new_object();
    json_each_member(visits, id, unused)
        if (!json_object_object_get_ex(ids, id, NULL))
            json_object_object_del(visits, id);
}

void board_put_visit(const char *id, enum lane lane, const struct lane_memory *memory)
{
    LOCK_SCOPE(&lock);
    json_object *visit = json_ensure_object(visits, id);
    json_set_string(visit, lane_name(lane), memory->saved.text);
    if (memory->status_ms)
        json_fill(visit, JSON_TEXT("seen", memory->status), JSON_TEXT("error", memory->error),
                  JSON_INT("seen_ms", memory->status_ms), JSON_BOOL("is_cheap", !memory->is_costly));
}

void board_clear(void)
{
    free(STEAL(all_records));
    json_object_put(STEAL(visits));
}

bool board_has_records(void)
{
    LOCK_SCOPE(&lock);
    return all_records != NULL;
}

static json_object *parse_member(json_object *object, const char *key)
{
    const char *text = json_get_string(object, key);
    return text ? json_tokener_parse(text) : NULL;
}

static int complete(json_object *entry, json_object *visit)
{
    json_object *duties = json_set_new_object(entry, "duties");
    int failed = !duties;
    for (size_t lane = 0; lane < LANE_COUNT; lane++) {
        AUTO_JSON json_object *states = parse_member(visit, lane_name((enum lane)lane));
        failed |= json_set_all(duties, states);
    }
    if (json_get(visit, "seen"))
        failed |= json_set_new(entry, "seen", parse_member(visit, "seen"));
    if (json_get(visit, "error"))
        failed |= json_set_string(entry, "error", json_get_string(visit, "error"));
    if (json_get(visit, "seen_ms"))
        failed |= json_set_int(entry, "seen_ms", json_get_int(visit, "seen_ms", 0));
    return failed | json_set_bool(entry, "is_cheap", json_get_bool(visit, "is_cheap", false));
}

json_object *board_read(const char *id)
{
    AUTO_JSON json_object *entries = json_object_new_array();
    pthread_mutex_lock(&lock);
    AUTO_JSON json_object *records = json_tokener_parse(all_records ? all_records : "[]");
    int failed = !entries || !records;
    json_each_while(records, entry, !failed) {
        const char *own_id = json_get_string(entry, "id");
        if (!id || strcmp(id, own_id) == 0)
            failed = complete(entry, json_get(visits, own_id)) || json_add(entries, json_ref(entry));
    }
    pthread_mutex_unlock(&lock);
    return failed ? NULL : STEAL(entries);
}
