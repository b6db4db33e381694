/* backup_lineage.h - which data a backup has: those on record, or what came after their loss */
#ifndef OPERATIONS_BACKUP_BACKUP_LINEAGE_H
#define OPERATIONS_BACKUP_BACKUP_LINEAGE_H

#include "operations/session/session.h"

struct backup_lineage {
    json_object *data; /* {name: {"lineage", "revision"}}; the backup has at least this revision. NULL: unknown */
    int64_t losses;    /* how often data were lost before these, and not restored */
    char *loss;        /* if it lacks data that are on record: the status's words for that; else NULL */
    /* The data have a revision, and no copy was seen to be current: an earlier backup may have more. */
    bool is_unconfirmed;
};

/* Looks at the nodes, before their data are read. The caller has to call backup_lineage_clear in any case. */
int backup_lineage_find(struct backup_lineage *lineage, struct session *session, memories_error **error);
void backup_lineage_clear(struct backup_lineage *lineage);
/* Adds "data" and "losses" to the backup's header or result. 0 or MEMORIES_NO_MEMORY. */
int backup_lineage_put(const struct backup_lineage *lineage, json_object *document);
/* Records it as the last backup of its data. path: NULL if it has none. */
void backup_lineage_note(const struct backup_lineage *lineage, struct session *session, const char *path);

#endif
