/*
 * rules.h - what is to be done about the nodes of a deployment; it calls nothing
 *
 * The rules keep a history in the duty's state, for as long as a node is not well, or has not been well for long after
 * a remedy: {"looked_ms", "nodes": {name: history}}. A history has these members, if they are not 0:
 *
 *     "group", "for_ms"      the evidence: the group of its findings, and for how long there has been no other
 *     "starts", "restarts"   since it was last seen well
 *     "replacements"         since it was last well for long
 *     "is_treated"           it has not been seen well since the last of these
 *     "only_copy_ms"         when it was found to have data that no other node has
 *     "told"                 the key of the incident that says why it is left alone
 */
#ifndef AGENT_HEALING_RULES_H
#define AGENT_HEALING_RULES_H

#include <stdint.h>

#include "agent/healing/findings.h"

enum decision {
    DECISION_WAIT, /* for more evidence, or for another node */

    DECISION_START,
    DECISION_RESTART,
    DECISION_REPLACE,

    /* It takes a person. */
    DECISION_UNREACHED,
    DECISION_SEEN_BY_PEERS,
    DECISION_NO_MAJORITY,
    DECISION_NEEDED, /* for the majority */
    DECISION_ONLY_COPY,
    DECISION_UNSAVED,
    DECISION_NO_HELP,
    DECISION_ENDED,
    DECISION_UNSTARTED,
    DECISION_UNTRIED,
    DECISION_OUTDATED,
    DECISION_COUNT
};
#define DECISION_FIRST_REFUSAL DECISION_UNREACHED

/* A node that is not well. Its pointers are borrowed from the status and the state. */
struct patient {
    const char *name;
    json_object *history;
    enum finding finding;
    int64_t for_ms;
    bool is_voting;
    bool has_replica; /* of data that are lost: a restart may end that copy */
    enum decision decision;
};

/* Starts and restarts come together. Replacements come together too, but only when none of those is due. */
struct triage {
    struct census census;
    struct patient *patients; /* to be freed */
    size_t count;
    size_t decisions[DECISION_COUNT]; /* how many patients have each */
    size_t gone;                      /* how many are lost or broken */
    size_t unmade;                    /* how many have no machine yet */
    int64_t due_in_ms;                /* until the evidence for the next one may be complete; INT64_MAX: none waits */
};

/* Adds a status to the history, and decides. after_ms: `healing.after`. false: no memory. */
bool triage_make(struct triage *triage, json_object *state, json_object *status, int64_t now_ms, int64_t after_ms);

/* The status is not known: all evidence begins again. */
void history_interrupt(json_object *state);
/* The node has got the remedy that its decision names. count: 1, or -1 to take that back. */
void history_count_remedy(const struct patient *patient, int count);
void history_note_only_copy(const struct patient *patient, int64_t now_ms);

/* ---- words.c: how the decisions of healing are put to people ----
 *
 * The texts have nothing that a node has said, since that may contain secrets. New strings; NULL without memory. */

/* The reason of an act: "starting node1, which has been off for 2m; restarting node2, which has been halted for 2m". */
char *remedies_text(const struct triage *triage);

/* The key of a refusal's incident: "healing/only-copy". */
const char *refusal_key(enum decision refusal);
/* Which nodes are left alone, why, and what a person can do. At least one patient has to have this decision. */
char *refusal_text(const struct triage *triage, enum decision refusal, const char *id);

#endif
