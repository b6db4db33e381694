/*
 * snapshot.h - everything of a deployment that is at AWS, as AWS lists it
 *
 * One request a kind of list (more when it has pages), all sent at once, however many objects are asked for. What is on
 * record and not in its list is asked for by its id (snapshot_ids.c).
 */
#ifndef AWS_SNAPSHOT_H
#define AWS_SNAPSHOT_H

#include "plugins/providers/aws/aws.h"

enum snapshot_list {
    LIST_NONE,
    LIST_VPCS,
    LIST_GATEWAYS,
    LIST_SUBNETS,
    LIST_TABLES,
    LIST_ADDRESSES,
    LIST_NATS,
    LIST_GROUPS,
    LIST_INSTANCES,
    LIST_VOLUMES,       /* the data disks; others only by their ids */
    LIST_MODIFICATIONS, /* of volumes, and the next of instances with their profiles: only by the ids of these */
    LIST_ASSOCIATIONS,
    LIST_ROLE, /* the one of the deployment, or none; so are the next three */
    LIST_ROLE_POLICIES,
    LIST_PROFILE,
    LIST_LOG_GROUPS, /* whose names begin as that of the deployment does */
    LIST_LOG_TAGS,   /* of that of the deployment */
    LIST_ALARMS,
    LIST_TOPIC,
    LIST_SUBSCRIPTIONS,
    LIST_BALANCERS,     /* the one of the deployment, or none */
    LIST_TARGET_GROUPS, /* all of the region: one name that AWS does not know would fail a request for several */
    LIST_LISTENERS,
    LIST_TARGETS, /* of several groups: snapshot_add_each */
    LIST_CALLER,  /* whose credentials these are */
    LIST_COUNT
};

struct snapshot {
    struct memories_call *call;
    const char *deployment; /* whose; NULL: of all */
    struct aws_list lists[LIST_COUNT];
    bool wanted[LIST_COUNT];
    json_object *unseen; /* {id: true} of instances that AWS can't tell of now; NULL: none */
};

/* What the lists are asked for. */
struct snapshot_scope {
    const char *deployment; /* whose tagged objects; NULL: those of all deployments */
    /* For a list that is not filtered by tags: the name, ARN or name prefix to ask for, or NULL. For LIST_TABLES it is
     * the VPC, whose main route table has no tags. */
    const char *names[LIST_COUNT];
};

/* Takes all lists that are wanted. A list that failed holds its error; a code is returned, and the reason reported,
 * only when nothing could be asked. Call snapshot_clear afterwards, also after a failure. */
int32_t snapshot_take(struct snapshot *snapshot, struct aws *aws, struct memories_call *call, const char *region,
                      const struct snapshot_scope *scope);
/* Adds those of `wanted` ({id: its zone, or ""}) that the list lacks, for marks can be taken off. What is there no more
 * stays away.
 * Of instances there may be no list at all while a zone is disturbed, or one without those in there: asked for by id,
 * those in other zones are told. The list holds its error then, which is that of whatever has no id on record. */
int32_t snapshot_add_by_id(struct snapshot *snapshot, struct aws *aws, const char *region, enum snapshot_list list,
                           json_object *wanted);
/* Takes a list that is asked for by a name once for each of `names`. Its elements get that name as "listed_by". */
int32_t snapshot_add_each(struct snapshot *snapshot, struct aws *aws, const char *region, enum snapshot_list list,
                          json_object *names);
void snapshot_clear(struct snapshot *snapshot);
#define AUTO_SNAPSHOT __attribute__((cleanup(snapshot_clear)))

/* Whether AWS answered that it can't tell now, as it does of instances while a zone is disturbed. */
bool snapshot_is_disturbed(const struct aws_list *list);

/* For snapshot_ids.c: how a list is asked for (`parameters` is taken over), and what came of it: that there is no such
 * thing is an answer, not an error. 0, or MEMORIES_NO_MEMORY. */
struct aws_list snapshot_question(enum snapshot_list list, json_object *parameters);
int snapshot_settle(enum snapshot_list which, struct aws_list *list);

/* The element of a list whose member is `value`; NULL. Borrowed. */
json_object *snapshot_find(const struct snapshot *snapshot, enum snapshot_list list, const char *member,
                           const char *value);

/* A tag, in EC2's form ([{"key", "value"}]) or IAM's ([{"Key", "Value"}]); NULL. */
const char *tag_of(json_object *tags, const char *name);

#endif
