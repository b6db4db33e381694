/* import_state.h - the state of one import, which its stages share */
#ifndef SERVER_API_IMPORT_STATE_H
#define SERVER_API_IMPORT_STATE_H

#include <stdint.h>

#include "server/api/bulk.h"

#define COMPARED_IDS_MAX 1000000
/* They share a commit, and so the pages of the indexes that it writes. Other writes wait for it. */
#define BATCH_NOTES (20 * CHANGES_MAX)

/* For a note whose id the space has, with other content. By default it is replaced, except that the rule
 * import_keeps_both keeps both if the id is the number of a row. */
enum policy { EXISTING_REPLACE, EXISTING_KEEP, EXISTING_BOTH, EXISTING_DEFAULT };

enum verdict { NEW, SAME, REPLACED, KEPT, VERDICTS };

/* A note of the file. */
struct record {
    struct note note;
    struct arena arena;
    size_t index, line, bytes;
    enum verdict verdict;
    bool has_id, is_exported;
    const char *alias;        /* its id if its own is taken; NULL if it is never renamed */
    const char *ownerless_id; /* as in struct input */
    const struct tag *cells;  /* likewise */
};

struct import {
    struct request *request;
    struct bulk bulk;
    const char *id_prefix; /* or NULL */
    enum policy policy;
    bool is_dry_run;

    size_t total, stored;                           /* notes of the file; how many of the first ones are dealt with */
    uint64_t superseded[COMPARED_IDS_MAX / 64 + 1]; /* by index: a later note of the file has the same id */
    uint64_t repeated[COMPARED_IDS_MAX / 64 + 1];   /* an earlier one has, and both are kept */
    size_t counts[VERDICTS], renamed, example_count;
    struct buffer examples; /* of the notes that are replaced */
    int64_t revision;

    /* The batch */
    struct record records[BATCH_NOTES];
    const char *ids[BATCH_NOTES]; /* of the records that have yet to be looked up; otherwise NULL */
    size_t count, bytes;
    struct change changes[BATCH_NOTES];
    struct record *sources[BATCH_NOTES]; /* of the changes */
    struct change_list transactions[BATCH_NOTES];
    struct buffer scratch;
};

#endif
