/* duties.h - the duties that keep a deployment well; agent/schedule/lanes.c has their order */
#ifndef AGENT_DUTIES_DUTIES_H
#define AGENT_DUTIES_DUTIES_H

#include <json-c/json.h>
#include <stddef.h>
#include <stdint.h>

#include "agent/visit/visit.h"

/* Those that only tell. */
void plugins_run(struct visit *visit);
void plugins_run_standing_by(struct visit *visit); /* the only one while another agent manages the deployment */
void disk_run(struct visit *visit);
void space_run(struct visit *visit);
void data_run(struct visit *visit);
void health_run(struct visit *visit);
void alerts_run(struct visit *visit);
void sites_run(struct visit *visit);
void jobs_run(struct visit *visit);
void host_changes_run(struct visit *visit);
void open_ports_run(struct visit *visit);
void uses_run(struct visit *visit);

/* In the watch lane. */
void long_work_run(struct visit *visit);

/* Those that repair. */
void resume_run(struct visit *visit);
void start_run(struct visit *visit);
void healing_run(struct visit *visit);
void former_nodes_run(struct visit *visit);
void admission_run(struct visit *visit);

/* Those that maintain. */
void retention_run(struct visit *visit);
void certificates_run(struct visit *visit);
void scaling_run(struct visit *visit);
void purge_run(struct visit *visit);
void defragment_run(struct visit *visit);

/* ---- condition.c: tells a trouble that lasts from one that passes by itself, by what successive visits see ---- */

struct condition {
    const char *name;        /* of what is remembered: a member of the duty's state, only while there is trouble */
    int64_t begins_after_ms; /* of trouble; breaks that are too short to end it count as trouble */
    int64_t ends_after_ms;   /* without trouble */
};

enum verdict {
    VERDICT_OPEN, /* things stay as they are */
    VERDICT_TROUBLE,
    VERDICT_FINE,
};

/* A time that has passed counts only with several looks, so not when the machine has slept or its clock has jumped. */
enum verdict condition_judge(const struct condition *condition, json_object *state, bool has_trouble, int64_t now_ms);

/* When the trouble was first seen; 0: there is none. */
int64_t condition_since_ms(const struct condition *condition, json_object *state);

/* ---- defragment.c: when a cluster's databases are worth defragmenting ---- */

/* "room" of a status: of the member whose database is the largest. */
struct room {
    int64_t quota_bytes;
    int64_t limit_bytes; /* writes end when so much is in use; with a server that is less than the quota */
    int64_t size_bytes;  /* of the file, which is what counts for the quota */
    int64_t used_bytes;  /* without its free pages */
    bool is_full;        /* writes are refused */
    size_t member_count;
};

/* last_ms: when the last defragmentation has ended; 0: never. */
bool defragment_is_due(const struct room *room, int64_t last_ms, int64_t now_ms);

#endif
