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
                             "the provider reports the nodes' machines as healthy, so the agent's machine may have "
                             "lost "
                             "its connection to those machines",
                             "find the cause with `memories status`; on a cloud, if this machine's IP address has "
                             "changed, allow the new address in the firewall with",
                             "update", false },
    [DECISION_SEEN_BY_PEERS] = { "healing/seen-by-peers",
                                 "the other cluster members report no problem, so the fault may be in the network "
                                 "path from the agent's machine",
                                 "if the network works, restart the node with", "restart", true },
    [DECISION_NO_MAJORITY] = { "healing/no-majority",
                               "no majority of the cluster members is working and reachable from the agent's "
                               "machine",
                               "see the options for recovering the cluster with", "status", false },
    [DECISION_NEEDED] = { "healing/needed", "the cluster would lose its majority during the repair of the node",
                          "if an interruption is acceptable, restart the node with", "restart", true },
    [DECISION_ONLY_COPY] = { "healing/only-copy",
                             "replacing the node would lose data of which no other node has a copy",
                             "if you accept losing that data, or will run `memories restore` afterwards, replace the "
                             "node "
                             "with",
                             "heal", true },
    [DECISION_UNSAVED] = { "healing/unsaved",
                           "data was lost, and the node may hold the last copy of that data, which a restart may "
                           "destroy",
                           "save the data as `memories status` describes, and then restart the node with", "restart",
                           true },
    [DECISION_NO_HELP] = { "healing/no-help", "the repairs that the agent is allowed to make have not helped",
                           "look for the cause with", "logs", true },
    [DECISION_ENDED] = { "healing/ended", "a program has exited and is not configured to restart",
                         "find the cause with `memories logs`, and start the program again with", "restart", true },
    [DECISION_UNSTARTED] = { "healing/waiting",
                             "a program on the node can't start until its files have arrived or a preceding command "
                             "has "
                             "run",
                             "see the details with `memories status`, and continue the unfinished operation with",
                             "resume", false },
    [DECISION_UNTRIED] = { "healing/untried",
                           "the configuration of the last update has not run successfully yet, and may be the cause of "
                           "the failure",
                           "correct the update's configuration, or roll back with", "update --rollback", false },
    [DECISION_OUTDATED] = { "healing/outdated",
                            "the node's operating system has changed since the application was built or the database "
                            "was "
                            "created",
                            "restarting the node would not help; see how to fix the problem with", "status", false },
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
    return json_get_int(patient->history, "starts", 0) ? " in spite of an attempt to start it" : "";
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
