/* care.h - what a deployment's configuration asks of a program that looks after it */
#ifndef OPERATIONS_RECORD_CARE_H
#define OPERATIONS_RECORD_CARE_H

#include <json-c/json.h>

/* The document of memories_care. topology, provider: their descriptions. New reference; NULL: no memory. */
json_object *care_of(json_object *record, json_object *topology, json_object *provider);

/* How much a key of the configuration depends on an agent, in ascending order. */
enum agent_need {
    AGENT_ASSISTS,   /* the feature works, apart from the agent's share */
    AGENT_AUTOMATES, /* a command can do the agent's work */
    AGENT_REQUIRED,  /* the key has no effect without an agent */
};

/* The keys in effect that have at least this need, such as ["backup", "monitoring.alerts"]. Healing counts only if the
 * configuration asks for it. New reference; NULL: no memory. */
json_object *care_agent_keys(json_object *record, json_object *topology, json_object *provider, enum agent_need least);

/* The alerts that a spec asks for: [{"type", "threshold", "duration_s", "notify"}]. New reference; NULL: no memory. */
json_object *care_alerts(json_object *spec);

/* backup.archive of a configuration; or NULL. */
json_object *care_archive_key(json_object *config);
/* Its `keep`, as it is written or by default; and in seconds. */
const char *care_archive_keep(json_object *archive);
int64_t care_archive_keep_s(json_object *archive);
/* Whether both exist, and have the same `to`. */
bool care_archives_share_address(json_object *archive, json_object *other);
/* Adds that key to a request for node/archiver, as "access" and "settings", with its secrets. Non-zero: no memory. */
int care_put_archive(json_object *request, json_object *record);
/* Says whose credentials a request uses if it has no keys, or on a node none that work. record: of the deployment on
 * whose node it runs; NULL: it runs on this machine. Non-zero: no memory. */
int care_put_archive_identity(json_object *request, json_object *record);

#endif
