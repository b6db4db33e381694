/* care.h - what a deployment's configuration asks of a program that looks after it */
#ifndef OPERATIONS_RECORD_CARE_H
#define OPERATIONS_RECORD_CARE_H

#include <json-c/json.h>

/* The document of memories_care. topology, provider: their descriptions. New reference; NULL: no memory. */
json_object *care_of(json_object *record, json_object *topology, json_object *provider);

/* The alerts that a spec asks for: [{"type", "threshold", "duration_s", "notify"}]. New reference; NULL: no memory. */
json_object *care_alerts(json_object *spec);

/* backup.archive of a configuration; or NULL. */
json_object *care_archive_key(json_object *config);
/* Adds that key to a request for node/archiver, as "access" and "settings", with its secrets. Non-zero: no memory. */
int care_put_archive(json_object *request, json_object *record);

#endif
