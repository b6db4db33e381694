/* findings.h - what one status says of each node, and how far that can be believed */
#ifndef AGENT_HEALING_FINDINGS_H
#define AGENT_HEALING_FINDINGS_H

#include <json-c/json.h>
#include <stddef.h>

#include "common/product/majority.h"

enum finding {
    FOUND_WELL,
    FOUND_UNCLEAR, /* it is starting, being switched or waiting for an operator, or the provider can't tell */
    FOUND_UNMADE,  /* it has no machine until the work is resumed, and waiting does not change that */

    /* The provider says so. */
    FOUND_OFF,
    FOUND_LOST,
    FOUND_BROKEN,

    /* It runs, and the fault is its own. */
    FOUND_HALTED,
    FOUND_CRASHING,
    FOUND_HUNG,    /* it does not work although this machine reaches it */
    FOUND_CUT_OFF, /* neither this machine nor its peers do */

    /* It runs, and the cause may lie elsewhere. */
    FOUND_ENDED,            /* a program has ended, and the configuration says that it is not started again */
    FOUND_WAITING,          /* a program has not started, and a restart would not bring what it waits for */
    FOUND_OUTDATED,         /* a program keeps ending, and the system has changed below its build or its data */
    FOUND_UNTRIED,          /* an update has not worked yet */
    FOUND_SEEN_BY_PEERS,    /* only this machine does not reach it */
    FOUND_WITHOUT_MAJORITY, /* then no member works */
    FOUND_UNREACHED,        /* this machine does not reach it, and there is nobody else to ask */
};

/* The groups above. Evidence adds up as long as the findings stay in one of them. */
enum finding_group { GROUP_WELL, GROUP_UNCLEAR, GROUP_OFF, GROUP_GONE, GROUP_FAILING, GROUP_DOUBTFUL };

/* The members of a status, counted. */
struct census {
    size_t members;
    size_t healthy;
    size_t reached; /* by this machine: the healthy ones, and others */
    struct majority majority;
    bool is_untried;
    bool awaits_used;    /* the only node uses a deployment that is down */
    bool needs_operator; /* the only node has a fault that no restart fixes, such as a read-only database */
};

struct census census_take(json_object *status);

enum finding finding_of(json_object *member, const struct census *census);
enum finding_group group_of(enum finding finding);
/* What follows "node1, which has been": "lost". */
const char *finding_words(enum finding finding);
const char *group_name(enum finding_group group);

#endif
