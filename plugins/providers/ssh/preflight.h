/* preflight.h - what is wrong with the hosts, by one login to each that only reads, and what prepare chooses by that */
#ifndef MEMORIES_SSH_PREFLIGHT_H
#define MEMORIES_SSH_PREFLIGHT_H

#include "facts.h"

enum severity {
    FINDING_NOTE,
    FINDING_WARNING,
    FINDING_UNFIT,   /* the host gets no new node; one that it has can still be worked on */
    FINDING_CLASH,   /* nor is an update of that one accepted */
    FINDING_MISTAKE, /* in the configuration: it is refused also for a spare */
};

struct finding {
    enum severity severity;
    const char *text, *remedy;
    struct finding *next;
};

struct preflight {
    struct memories_call *call;
    struct provider *provider;
    struct hosts *hosts;
    json_object *request; /* of prepare; NULL: no deployment is meant */
    const char *layout;   /* with `request` */
};

/* Visits the hosts, and gives each the findings that don't depend on where the nodes go. */
int32_t preflight_hosts(const struct preflight *preflight);

/* Fails with all findings of the chosen hosts if one of them is in the way. Otherwise they become the result's notes.
 */
int32_t preflight_conclude(const struct preflight *preflight, json_object *result);

void preflight_add(const struct preflight *preflight, struct host *host, enum severity severity, const char *remedy,
                   const char *format, ...) MEMORIES_PRINTF(5, 6);
/* Adds a note to the result of prepare; 0 or non-zero. */
int preflight_note(json_object *result, const char *where, const char *text, bool is_warning);

/* The deployment's node on the host, or NULL. */
const struct linux_report *preflight_own_node(const struct preflight *preflight, const struct host *host);
/* Whether the text begins with one of the deployment's units. */
bool preflight_is_own_unit(const struct preflight *preflight, const char *unit);
/* The layout of the deployment that gives its ports and names up before this one needs them; or NULL. */
const char *preflight_predecessor(json_object *request);

/* ---- fitness.c: whether a host can have a node: its login, its system, its clock, and the engines that it has ---- */

/* Sets the findings and the architecture of the hosts, which were visited between these times. */
int32_t fitness_judge(const struct preflight *preflight, int64_t began_s, int64_t ended_s);

/* ---- versions.c: the outside programs that nodes rely on ---- */

/* Adds " COMMAND:PACKAGE" for each that the deployment needs, or for all without one, as ssh_facts.sh takes them. */
void versions_ask(const struct preflight *preflight, struct buffer *script);
/* Gives a visited host a finding for each of these that is out of its range. */
void versions_judge(const struct preflight *preflight, struct host *host);
/* Like strcmp, but by numbers, and "3.4.23" equals the bound "3.4". NULL, "" and an unknown version equal any. */
int versions_compare(const char *version, const char *bound);
bool versions_names_package(json_object *spec, const char *package);

/* ---- placement.c: which node is on which host ---- */

/* Sets `node` and `is_new` of the visited hosts for the request of prepare. If too few are fit, it takes silent ones
 * too, so that what is wrong with them is told. */
int32_t placement_choose(struct memories_call *call, json_object *request, const char *layout, struct hosts *hosts);

/* Adds to the result's choices `nodes`, and `abandoned`: the addresses of hosts that may still have a replaced node. */
int32_t placement_record(struct memories_call *call, json_object *request, const char *layout,
                         const struct hosts *hosts, json_object *result);

/* ---- reach.c: whether the deployment's ports are free on the chosen hosts, and packets get there ---- */

/* Both add findings, once the nodes are placed and the choices have the port offset. The first goes by the facts; the
 * second connects from this machine to the public ports that are new. */
int32_t reach_judge(const struct preflight *preflight, json_object *choices);
int32_t reach_try(const struct preflight *preflight, json_object *choices);

/* ---- own_address.c: the addresses from which this machine's connections reach a host ---- */

#define EVERYBODY "0.0.0.0/0"

/* Adds this machine's IPv4 address as a visited host sees it, or else the ranges that may contain it. A host that is
 * reached by IPv6 adds nothing. Non-zero: no memory. */
int own_address_add(const struct preflight *preflight, const struct host *host, json_object *ranges);

/* ---- operators.c: who reaches the management ports without a login ---- */

/* Sets `operators` in the result's choices, once these have the nodes: those of the configuration, or else nobody, or
 * without the rule close_ports this machine. Only an update and a recovery remove previous operators. */
int32_t ssh_operators_choose(const struct preflight *preflight, json_object *result);

#endif
