/* record.h - what the members of a deployment's record (core/store/store.h) mean */
#ifndef OPERATIONS_RECORD_RECORD_H
#define OPERATIONS_RECORD_RECORD_H

#include <json-c/json.h>

#include <memories/memories.h>

#include "core/store/members.h"
#include "operations/pki/pki.h"

/* Whether the status means that there is, or was, work on the deployment: "deploying", "scaling". */
bool record_is_under_way(const char *status);
/* Whether work on the deployment was begun, and no process does it any more. */
bool record_is_interrupted(json_object *record);

/* Adds to the record which files a client needs to connect. Results have them as "client". */
int record_note_client(json_object *record, const struct secrets *secrets, memories_error **error);

/* A design: these three members of a record, which tell what an update changes. New reference; NULL: no memory. */
json_object *design_new(json_object *config, json_object *secrets, json_object *spec);

/* {name: choice}: what the provider has chosen for each node. Borrowed. */
json_object *choice_nodes(json_object *choices);

/* The nodes of the recorded spec. Borrowed. */
json_object *record_nodes(json_object *record);
/* {name: group} of the groups of nodes that can be scaled. Borrowed; or NULL. */
json_object *spec_scaling_groups(json_object *spec);
/* {"name", "title", "cache"} if they run a program of this installation in place of the user's; or NULL. Borrowed. */
json_object *record_own_program(json_object *record);
/* goal: "running", "stopped" or "deleted". record may be NULL. */
bool record_has_goal(json_object *record, const char *goal);
/* Whether the deployment has ever worked as a whole. */
bool record_has_worked(json_object *record);
/* Whether any new node may lack data: the deployment has worked, or a migration has handed its clients over. */
bool record_may_have_data(json_object *record);
/* Whether the pending restore fills a new deployment, which has no previous data to roll back to. */
bool record_has_first_restore(json_object *record);
/* Whether a deployment that has never worked has received the data of the pending restore. */
bool record_has_unproven_restore(json_object *record);
/* Whether the data of the pending restore have worked, and the restore can no longer be rolled back. */
bool record_has_proven_restore(json_object *record);
/* Whether either applies: the nodes have the data of the pending restore, and no previous data to roll back to. */
bool record_has_irreversible_restore(json_object *record);
/* Whether it has worked with the recorded configuration, whatever has become of it since: that is then a release. */
bool record_is_release(json_object *record);
/* Otherwise an update has to finish what an earlier command has begun. */
bool record_is_at_rest(json_object *record);

#endif
