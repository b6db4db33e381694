/*
 * data.h - which data the members have (docs/sdk/documents.md, "Data: lineage and revision")
 *
 * data.c compares the members with what the core has on record, and reports their copies. lineage.c tells one
 * cluster's data from another's, and verify.c finds copies that differ.
 */
#ifndef PLUGINS_TOPOLOGIES_CONSENSUS_DATA_H
#define PLUGINS_TOPOLOGIES_CONSENSUS_DATA_H

#include "plugins/topologies/consensus/consensus.h"

/* data.c. The record of the set `keys` in the request; NULL: there is none, or its data are given up. */
json_object *data_record(const struct cluster *cluster);
bool data_are_given_up(const struct cluster *cluster);

/* A step of consensus_ask. Members of a new cluster are not healthy while another member may have the data. */
void data_find_strangers(struct cluster *cluster);
/* Whether the cluster that works lacks the recorded data. Nothing may be written into it, and no member leave it. */
bool data_are_lost(const struct cluster *cluster);
/* The member that the core names for its copy of lost data; NULL: none. */
const struct member *data_find_best(const struct cluster *cluster);
bool data_are_damaged(const struct cluster *cluster, const struct member *member);
/* The member that may have the data while others have formed a cluster without them; NULL: there is no such split. */
const struct member *data_find_outvoted(const struct cluster *cluster);
/* For a command that can't go on with lost data. */
int32_t data_fail_lost(struct cluster *cluster);
/* Adds "data" to the document of `status`. */
int32_t data_report(struct cluster *cluster, json_object *document);

/* lineage.c. Whether the member has answered with the id of the recorded cluster. */
bool lineage_has_recorded_id(const struct cluster *cluster, const struct member *member);
/* Sets `lineage` of the members, as far as it can be told. */
int32_t lineage_ask(struct cluster *cluster);

/* verify.c: sets `verdict` of the members that can be compared. */
int32_t verify_members(struct cluster *cluster);

#endif
