/*
 * series.h - the backups of one deployment in one directory or at one URL, as their names tell them
 *
 *     NAME.ID.000042.20260225T123456Z.backup
 *     NAME.ID.000043.20260225T133456Z.empty.backup           the deployment had no data
 *     NAME.ID.000044.20260225T143456Z.after-loss-1.backup    its data were lost once before these
 *
 * The numbers give the order, because the clock may have been set.
 */
#ifndef AGENT_BACKUPS_SERIES_H
#define AGENT_BACKUPS_SERIES_H

#include <json-c/json.h>
#include <stddef.h>
#include <stdint.h>

#include <memories/memories.h>

#include "agent/visit/visit.h"

struct series_file {
    char *path;
    int64_t number;
    bool is_empty;
    int64_t losses; /* as in the result of memories_backup; 0 for an empty one */
    int64_t bytes;  /* in a directory: for the caller to fill in */
    int64_t time_s;
};

struct series {
    struct series_file *files; /* the oldest first */
    size_t count;
};

/* record: the deployment's entry of memories_records. *why: after a failure a new string, or NULL without memory. */
bool series_read(struct series *series, memories_context *context, const char *directory, json_object *record,
                 char **why);
/* NULL: none has this number. */
const struct series_file *series_find(const struct series *series, int64_t number);
/* It is no failure if the file is gone. */
bool series_remove(memories_context *context, const struct series_file *file, char **why);
void series_clear(struct series *series);
#define AUTO_SERIES __attribute__((cleanup(series_clear)))

/* New string; NULL: no memory. */
char *series_path(const char *directory, json_object *record, int64_t number, int64_t time_ms, bool is_empty,
                  int64_t losses);

/* ---- thinning.c: removes the backups that a new one has made superfluous ---- */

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
