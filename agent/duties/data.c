/*
 * data.c - the duty that tells of data that are lost or differ, and has their copies compared once a day
 *
 * State: "verified_ms", when they were compared last, or when the agent first saw them.
 */
#include "agent/duties/duties.h"

#define LOST_INCIDENT "data/lost"
#define DAMAGED_INCIDENT "data/damaged"
#define VERIFY_EVERY_MS DAY_MS

/* Unlike other trouble these don't pass by themselves, and each write may make them worse: they are told at once. */
static void tell(const struct visit *visit, json_object *data, const char *key, const char *member)
{
    json_each_member(data, name, set) {
        if (json_get(set, member) && json_get_string(set, "message")) {
            incident_begin(visit_subject(visit), key, "%s", json_get_string(set, "message"));
            return;
        }
    }
    incident_end(visit_subject(visit), key);
}

static bool has_copies(json_object *data)
{
    json_each_member(data, name, set) {
        if (json_count(json_get_array(set, "copies")) > 1)
            return true;
    }
    return false;
}

/* The status after a comparison, if one is due; else NULL. */
static json_object *verify(struct visit *visit)
{
    if (!has_copies(json_get(visit->status, "data")) || !visit_has_lasted(visit, "verified_ms", VERIFY_EVERY_MS))
        return NULL;
    json_object *document = visit_ask_status(visit, memories_verify);
    if (document && !json_get(document, "holder"))
        json_set_int(visit->state, "verified_ms", visit->now_ms);
    return document;
}

void data_run(struct visit *visit)
{
    if (!visit->status)
        return;
    AUTO_JSON json_object *verified = verify(visit);
    json_object *data = json_get_object(verified ? verified : visit->status, "data");
    tell(visit, data, LOST_INCIDENT, "lost");
    tell(visit, data, DAMAGED_INCIDENT, "damaged");
}
