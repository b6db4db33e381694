/*
 * history.h - keeps the audit trail and the journal within their bounds (STORE_…_KEPT in store.h)
 *
 * Each function has a transaction of its own, and only if there is something to remove. If that fails, as it may on a
 * full disk, the work that came before still counts, and the next call removes what this one has left.
 */
#ifndef CORE_STORE_HISTORY_H
#define CORE_STORE_HISTORY_H

#include "core/store/database.h"

/* After an entry was added. */
void history_trim_audit(struct store *store, const char *deployment);
/* After a lease was taken: then no work is under way that will come back to its lines. */
void history_trim_journal(struct store *store, const char *deployment);
/* After a deployment was deleted. */
void history_trim_deleted(struct store *store);

#endif
