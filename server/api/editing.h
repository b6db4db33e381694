/*
 * editing.h - changes that depend on what the request's space holds
 *
 * Each reads the latest state of the log, and writes on condition that what it has read is unchanged. If another
 * client was quicker, on any replica, it reads again.
 */
#ifndef SERVER_API_EDITING_H
#define SERVER_API_EDITING_H

#include "server/api/api.h"

struct edit {
    const char *id;
    const struct json_span *patches; /* for note_patch, in turn */
    size_t patch_count;
    int64_t expected; /* as of a change */
    bool may_create;  /* without such a note, the last patch is a new one */
};

struct receipt {
    const char *id;
    int64_t revision; /* of the note */
    bool existed;
    bool is_unchanged; /* the space had it already, so nothing was written */
};

int api_edit_note(struct request *request, const struct edit *edit, struct receipt *receipt);

/* Stores a note under a new id, unless the space has a duplicate: the receipt is that one's then. */
int api_add_note_once(struct request *request, const struct note *note, struct receipt *receipt);

/* Deletes the notes that pass, in as many transactions as it takes. A problem tells how many are gone. */
int api_delete_notes(struct request *request, const struct filter *filter, int64_t *count, int64_t *revision);

#endif
