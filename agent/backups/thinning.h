/* thinning.h - removes the backups that a new one has made superfluous */
#ifndef AGENT_BACKUPS_THINNING_H
#define AGENT_BACKUPS_THINNING_H

#include "agent/backups/series.h"
#include "agent/visit/visit.h"

/* To be called when the last backup is whole. result: that of memories_backup. */
void thinning_run(struct visit *visit, json_object *result);
/* No backups are asked for any more. */
void thinning_forget(struct visit *visit);

struct retention {
    int64_t keep;
    int64_t proven_number; /* 0 if there is none */
    bool are_lost;         /* the new backup lacks data that are lost, and nobody has given them up */
    int64_t keep_s;        /* 0: none is kept for its age */
    json_object *keep_by;  /* {"hourly", "daily", …}, or NULL */
};

/* Sets is_kept for each file of a series that ends with the new backup. */
void thinning_choose(const struct series *series, const struct retention *retention, bool *is_kept);

#endif
