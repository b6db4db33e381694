/* words.c - how the decisions of healing are put to people, see rules.h */
#include "agent/healing/rules.h"

#include "agent/base/clock.h"
#include "common/base/array.h"
#include "common/base/buffer.h"
#include "common/base/json.h"

/* Of the nodes with one decision, so many are named. */
#define NAMED_MAX 3

static const struct {
    const char *key;
    const char *why;
    const char *advice; /* it is followed by the command, and that by the deployment's id */
    const char *command;
    bool names_node; /* the command has --node */
} refusals[DECISION_COUNT] = {
    [DECISION_UNREACHED] = { "healing/unreached",
                             "the provider calls the machines well, so it may be this machine that is cut off",
                             "see why with `memories status`, and on a cloud let a new address of this machine in with",
                             "update", false },
    [DECISION_SEEN_BY_PEERS] = { "healing/seen-by-peers",
                                 "the other members have no complaint, so the fault may lie on the way from this "
                                 "machine",
                                 "if the way is free, restart it with", "restart", true },
    [DECISION_NO_MAJORITY] = { "healing/no-majority", "no majority of the members works, or can be reached from here",
                               "see what can be done with", "status", false },
    [DECISION_NEEDED] = { "healing/needed", "the cluster would lose its majority meanwhile",
                          "if it may pause, restart it with", "restart", true },
    [DECISION_ONLY_COPY] = { "healing/only-copy", "a new node would lack data of which no other one has a copy",
                             "to give them up, or before `memories restore`, replace it with", "heal", true },
    [DECISION_UNSAVED] = { "healing/unsaved", "a restart may end the last copy of data that are lost",
                           "save them as `memories status` says, and then restart it with", "restart", true },
    [DECISION_NO_HELP] = { "healing/no-help", "what the agent may do has not helped", "look for the cause with", "logs",
                           true },
    [DECISION_ENDED] = { "healing/ended", "a program has ended that is not to be started again",
                         "see why with `memories logs`, and run it again with", "restart", true },
    [DECISION_UNSTARTED] = { "healing/waiting", "a program waits for its files, or for a command that comes before it",
                             "see which with `memories status`, and go on with", "resume", false },
    [DECISION_UNTRIED] = { "healing/untried", "the last update has not worked yet, and may be the cause",
                           "correct it, or go back with", "update --rollback", false },
    [DECISION_OUTDATED] = { "healing/outdated", "its system has changed below the build or the database",
                            "a restart can't help; see what does with", "status", false },
};

const char *refusal_key(enum decision refusal)
{
    return refusals[refusal].key;
}

/* The remedy that the node has had last, if it has not been well since. */
static const char *in_spite_of(const struct patient *patient)
{
    if (!json_get(patient->history, "is_treated"))
        return "";
    if (json_get_int(patient->history, "replacements", 0))
        return " in spite of a replacement";
    if (json_get_int(patient->history, "restarts", 0))
        return " in spite of a restart";
    return json_get_int(patient->history, "starts", 0) ? " in spite of a start" : "";
}

/* "node1, which has been lost for 2m, and node2, which …". Returns the first of them. */
static const struct patient *add_patients(struct buffer *text, const struct triage *triage, enum decision decision)
{
    const struct patient *first = NULL;
    size_t named = 0;
    array_each_while(triage->patients, triage->count, patient, named < NAMED_MAX) {
        if (patient->decision != decision)
            continue;
        buffer_printf(text, "%s%s, which has been %s for %s%s", named++ ? ", and " : "", patient->name,
                      finding_words(patient->finding), clock_duration_text(patient->for_ms).text, in_spite_of(patient));
        first = first ? first : patient;
    }
    if (triage->decisions[decision] > named)
        buffer_printf(text, ", and %zu more", triage->decisions[decision] - named);
    return first;
}

char *remedies_text(const struct triage *triage)
{
    static const char *const verbs[] = {
        [DECISION_START] = "starting",
        [DECISION_RESTART] = "restarting",
        [DECISION_REPLACE] = "replacing",
    };
    struct buffer text = { 0 };
    for (enum decision remedy = DECISION_START; remedy <= DECISION_REPLACE; remedy++) {
        if (!triage->decisions[remedy])
            continue;
        buffer_printf(&text, "%s%s ", text.length ? "; " : "", verbs[remedy]);
        add_patients(&text, triage, remedy);
    }
    return buffer_take(&text);
}

char *refusal_text(const struct triage *triage, enum decision refusal, const char *id)
{
    struct buffer text = { 0 };
    buffer_add(&text, "the agent does not heal ");
    const struct patient *first = add_patients(&text, triage, refusal);
    buffer_printf(&text, ": %s; %s: memories %s %s", refusals[refusal].why, refusals[refusal].advice,
                  refusals[refusal].command, id);
    if (first && refusals[refusal].names_node)
        buffer_printf(&text, " --node %s", first->name);
    return buffer_take(&text);
}
