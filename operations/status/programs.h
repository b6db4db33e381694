/*
 * programs.h - the state of the programs on the nodes
 *
 * A node can be ready while its program keeps ending. Providers that know the programs have the slot `programs`. Nodes
 * with a systemd of their own can be asked themselves (operations/node/units.h). Otherwise no program is ever in
 * trouble.
 */
#ifndef OPERATIONS_STATUS_PROGRAMS_H
#define OPERATIONS_STATUS_PROGRAMS_H

#include "operations/node/units.h"
#include "operations/session/session.h"

/* A program that does not answer so soon after its start may yet do so. */
#define PROGRAM_STARTING_MS 20000

/* An array as in docs/sdk/documents.md; empty if the provider can't tell. lines: how many of the last lines of each
 * program are wanted. whole (may be NULL): the provider's answer, which also has alerts, or NULL; a new reference, too.
 * New reference; NULL without memory. */
json_object *programs_ask(struct session *session, json_object *resources, uint32_t lines, json_object **whole);
/* The same for all resources on record, without lines. NULL also if the store fails. */
json_object *programs_ask_all(struct session *session, json_object **whole);

/* Whether the provider tells of programs on every node, and each of them runs and is not in trouble. */
bool programs_all_run(struct session *session, json_object *resources);

/* Whether it has ended with an error, is waiting to be started again, has ended several times soon after its start, or
 * is halted. */
bool program_is_in_trouble(json_object *program);
/* Whether it has failed for good or is halted: its node does nothing about that. */
bool program_is_given_up(json_object *program);
/* Whether it has ended well, and is not started again. */
bool program_is_finished(json_object *program);
/* It will be started, for the first time or again. Its launcher may run meanwhile. */
bool program_is_waiting(json_object *program);
/* "workload on node1 keeps ending (exit 1)"; with_count: "(exit 1, started 7 times)". New string. */
char *program_describe(json_object *program, bool with_count);

/* The topology's "signs_of_damage", or NULL if they mean nothing now. */
json_object *programs_signs_of_damage(const struct session *session);
/* Whether it keeps ending with such a sign in its last lines; it then gets "damaged". One of a node's own systemd has
 * to have its lines already. */
bool program_has_damaged_data(struct session *session, json_object *resources, json_object *program);
/* By its last lines, if it has them. */
bool program_lacks_disk_space(json_object *program);

/* Adds the programs that are in trouble or have not started to a status document, as "programs". Their members are not
 * healthy then, and the whole is not running. */
int programs_judge_status(struct session *session, json_object *resources, json_object *programs, json_object *status,
                          memories_error **error);

/* The same with what the nodes' own systemd knows. Adds the programs that it has judged to the array `all`. */
int programs_judge_units(struct session *session, json_object *resources, const struct units_extra *extra,
                         json_object *all, json_object *status, memories_error **error);
/* The programs of the nodes that are not healthy, as their own systemd knows them. New reference; NULL if they can't be
 * asked in this way. */
json_object *programs_of_unhealthy_units(struct session *session, uint32_t lines);
/* The same after work that has failed with `problem`; NULL also if they are not the cause. */
json_object *programs_of_failed_units(struct session *session, const memories_error *problem, uint32_t lines);

/* To be called when work on the deployment has failed: adds the last lines of the programs that may be the reason. */
void programs_explain(struct session *session, memories_error **error);

/* session_refresh, for resources that programs_judge_units will get. */
json_object *programs_refresh(struct session *session, const struct units_extra *extra, memories_error **error);

#endif
