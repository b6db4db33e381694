/* coverage.h - which backups cover a set of data, and which key opens each (docs/internals/backups.md) */
#ifndef OPERATIONS_DATA_COVERAGE_H
#define OPERATIONS_DATA_COVERAGE_H

#include "operations/session/session.h"

/* The values of a backup's "key". They are stored. */
#define BACKUP_KEY_NONE "none"
#define BACKUP_KEY_STATE "memories.key"
#define BACKUP_KEY_PASSPHRASE "passphrase"
#define BACKUP_KEY_TEAM "team passphrase"
#define BACKUP_KEY_SCHEDULED "backup.passphrase"
#define BACKUP_KEY_ARCHIVE "backup.archive.passphrase"

/* What is known of one deployment's backups. All fields are borrowed. */
struct coverage {
    json_object *record;
    json_object *lineages;
    json_object *archive; /* as in a status; NULL: its node was not asked */
    json_object *checked; /* a cache, {path: its stamp}; NULL: paths may be another machine's */
};

/* The "backups" of an inventory's item. set: may be NULL. New reference; NULL without memory. */
json_object *coverage_list(const struct coverage *coverage, json_object *set);
/* The first of those that is neither missing nor unconfirmed, or NULL. Borrowed. */
json_object *coverage_best(json_object *backups);
/* Whether the last backup of a set has all that this copy has. */
bool coverage_includes(json_object *set, json_object *copy);

struct made_backup {
    const char *location; /* a path or URL; NULL: it went to a pipe */
    const char *key;
    bool is_scheduled;
    bool follows_loss;
    json_object *sets; /* {name: {"lineage", "revision"}} of its data; may be NULL */
};

/* Stores it as the last backup of its data. After a failure, the inventory only names an earlier one. */
void coverage_record(struct session *session, const struct made_backup *made);

#endif
