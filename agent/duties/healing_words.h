/*
 * healing_words.h - how the verdicts of healing are put to people
 *
 * The texts have nothing that a node has said, since that may contain secrets. New strings; NULL without memory.
 */
#ifndef AGENT_DUTIES_HEALING_WORDS_H
#define AGENT_DUTIES_HEALING_WORDS_H

#include "agent/duties/healing_rules.h"

/* The reason of an act: "starting node1, which has been off for 2m; restarting node2, which has been halted for 2m". */
char *remedies_text(const struct triage *triage);

/* The key of a refusal's incident: "healing/only-copy". */
const char *refusal_key(enum verdict refusal);
/* Which nodes are left alone, why, and what a person can do. At least one patient has to have this verdict. */
char *refusal_text(const struct triage *triage, enum verdict refusal, const char *id);

#endif
