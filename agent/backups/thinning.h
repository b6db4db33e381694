/* thinning.h - removes the backups that a new one has made superfluous */
#ifndef AGENT_BACKUPS_THINNING_H
#define AGENT_BACKUPS_THINNING_H

#include "agent/backups/series.h"
#include "agent/visit/visit.h"

/* To be called when the last backup is whole. */
void thinning_run(struct visit *visit);
/* No backups are asked for any more. */
void thinning_forget(struct visit *visit);

/* Sets is_kept for each file of a series that ends with the new backup. proven_number: 0 if there is none. */
void thinning_choose(const struct series *series, int64_t keep, int64_t proven_number, bool *is_kept);

#endif
