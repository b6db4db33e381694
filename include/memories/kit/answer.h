/*
 * memories/kit/answer.h - the answers of a topology's converge, release, act and status (docs/sdk/documents.md)
 *
 * The functions that return a document give a new reference for memories_kit_plugin_result, or NULL without memory.
 */
#ifndef MEMORIES_KIT_ANSWER_H
#define MEMORIES_KIT_ANSWER_H

#include <memories/kit/json.h>

MEMORIES_BEGIN_DECLS

/* The step was the last one. result: what the command prints, borrowed; or NULL. */
json_object *memories_kit_answer_done(json_object *result);
/* The core is to call again. A message that is NULL counts as a failed allocation. */
json_object *memories_kit_answer_wait(const char *message, int poll_after_ms);

/* Why a node of a request can't be asked, such as "stopped"; NULL if it can. Borrowed. */
const char *memories_kit_answer_node_problem(json_object *node);

/* Adds the member for a node of the request to a status. problem: NULL if it is healthy. Returns the member, borrowed;
 * NULL without memory. */
json_object *memories_kit_answer_add_member(json_object *status, json_object *node, const char *problem);

/* What a node has of a set of data. */
struct memories_kit_answer_copy {
    const char *lineage; /* NULL: it is seen to have none */
    int64_t revision;    /* negative: these data have no such number */
    bool is_current;     /* it has every acknowledged write */
};
/* Adds a node's copy to the status's set of data with this name. copy: NULL if it is unknown. 0 or non-zero. */
int memories_kit_answer_add_copy(json_object *status, const char *set, const char *node,
                                 const struct memories_kit_answer_copy *copy);

/* After all members: sets `status`. quorum: how many have to be healthy for clients to be served. 0 or non-zero. */
int memories_kit_answer_set_status(json_object *status, size_t quorum);

MEMORIES_END_DECLS

#endif
