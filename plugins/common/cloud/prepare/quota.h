/* quota.h - what fits into an account's quotas: for the hint of a refusal, and for `doctor` */
#ifndef PLUGINS_COMMON_CLOUD_QUOTA_H
#define PLUGINS_COMMON_CLOUD_QUOTA_H

#include "plugins/common/cloud/prepare/preparation.h"
#include "plugins/common/doctor.h"

/* ---- Ways out of a refusal ---- */

/* Whether all known quotas allow the preparation's demands. It is called with other demands than those of the spec,
 * and neither asks the cloud nor reports. */
typedef bool quota_test(struct preparation *preparation);

/* Advice to have fewer nodes, in the call's memory. NULL: no number fits that the spec allows and that keeps the
 * existing nodes. */
const char *quota_fewer_nodes(struct preparation *preparation, quota_test *fits);

/* Whether every node is new or gets another type anyway. If not, no other type is advised. */
bool quota_may_change_type(const struct preparation *preparation);
/* Whether the nodes would fit if all had this type. */
bool quota_fits_type(struct preparation *preparation, quota_test *fits, const char *type);

/* Joins the ways out, in the call's memory. type and fewer_nodes may be NULL. */
const char *quota_hint(const struct preparation *preparation, const char *type, const char *fewer_nodes,
                       const char *otherwise);

/* ---- How many default nodes fit ---- */

/* Of each cloud's default types. */
#define DEFAULT_NODE_VCPUS 2

/* The quota that allows the fewest further nodes. Begins as { 0 }. */
struct quota_room {
    const char *name; /* borrowed; NULL: no quota is known */
    double limit, used;
    int64_t nodes;
};

/* Takes one more quota into account. A negative limit is none. */
void quota_room_narrow(struct quota_room *room, const char *name, double limit, double used, double per_node);
/* Adds the check "quota". how_to_raise: a command or an address. */
void doctor_add_quota(struct doctor *doctor, const struct quota_room *room, const char *region,
                      const char *how_to_raise);

#endif
