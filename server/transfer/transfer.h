/*
 * transfer.h - what the files of memories-transfer share
 *
 * The program reads the data of a backup (docs/internals/formats.md), counts its notes or its workload's files, and
 * writes them as the data of another topology. Notes pass through a store in the scratch directory, so memory does not
 * grow with them. Each function returns 0, or the status of its problem.
 */
#ifndef SERVER_TRANSFER_TRANSFER_H
#define SERVER_TRANSFER_TRANSFER_H

#include <json-c/json.h>
#include <limits.h>
#include <stdio.h>

#include "common/service/program/command_line.h"
#include "server/store/store.h"

enum topology { NO_TOPOLOGY, STANDALONE, CONSENSUS, SWARMED };

/* The data of a backup: a file from `offset` to its end. */
struct source {
    int fd;
    uint64_t offset, bytes;
};

struct transfer {
    struct source source;
    enum topology from, to; /* without `to`, it only counts */
    bool is_list;           /* the source only lists the members of an archive */
    FILE *output;
    const char *scratch;
    json_object *report;

    bool takes_files;             /* a workload's, in place of notes; with these: */
    bool has_data_directory;      /* the target has a place for %d */
    bool is_in_container;         /* the workload is an image, and not built by a recipe */
    struct option_values volumes; /* the names of the target's other volumes */
    struct option_values moves;   /* "VOLUME:PATH": a directory of a standalone's %d becomes one of them */
    json_object *keep;            /* the target's kept paths, without a slash at either end */
    bool sees_only_kept;          /* its programs do not name %d */
    const char *previous_data;    /* the path of the source's %d; or NULL */
};

/* ---- transfer.c ---- */

/* Reads exactly `count` bytes. */
int source_read(const struct source *source, void *into, size_t count, uint64_t at, struct problem *problem);
int output_write(FILE *output, const void *bytes, size_t count, struct problem *problem);
/* Adds to the number of things of this kind that are not transferred. kind: a plural, as "files in the volume x". */
int transfer_leave_out(struct transfer *transfer, const char *kind, int64_t count, struct problem *problem);
/* As that, for one thing. The report has the advice for the first one of each kind. */
int transfer_advise(struct transfer *transfer, const char *kind, const char *advice, struct problem *problem);
/* The path of a name in the scratch directory. */
int transfer_path(const struct transfer *transfer, const char *name, char path[PATH_MAX], struct problem *problem);

/* ---- notes.c, files.c: each does all the work, and fills the report ---- */

int transfer_notes(struct transfer *transfer, struct problem *problem);
int transfer_files(struct transfer *transfer, struct problem *problem);

/* ---- notes_tar.c: the backups of a standalone and a swarm ---- */

/* Copies the files of the store, if there is one, into an empty directory. Of a list it only makes the account. */
int notes_from_tar(struct transfer *transfer, const char *directory, struct problem *problem);
/* The store in that directory has to be closed. */
int notes_to_tar(struct transfer *transfer, const char *directory, struct problem *problem);

/* ---- snapshot_read.c, snapshot_write.c: the backups of a consensus ---- */

/* Fills an empty replica. */
int notes_from_snapshot(struct transfer *transfer, struct store *store, struct problem *problem);
int notes_to_snapshot(struct transfer *transfer, struct store *store, struct problem *problem);

#endif
