/*
 * words.h - how the decisions of healing are put to people
 *
 * The texts have nothing that a node has said, since that may contain secrets. New strings; NULL without memory.
 */
#ifndef AGENT_HEALING_WORDS_H
#define AGENT_HEALING_WORDS_H

#include "agent/healing/rules.h"

/* The reason of an act: "starting node1, which has been off for 2m; restarting node2, which has been halted for 2m". */
char *remedies_text(const struct triage *triage);

/* The key of a refusal's incident: "healing/only-copy". */
const char *refusal_key(enum decision refusal);
/* Which nodes are left alone, why, and what a person can do. At least one patient has to have this decision. */
char *refusal_text(const struct triage *triage, enum decision refusal, const char *id);

#endif
