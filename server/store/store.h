/*
 * store.h - the notes of all spaces in one SQLite file
 *
 * All functions may be called by many threads at once. Each read sees one revision.
 */
#ifndef SERVER_STORE_STORE_H
#define SERVER_STORE_STORE_H

#include "server/notes/filter.h"

#define READERS_MAX 24 /* reads at one time; further ones wait */

struct store;

enum store_role {
    STORE_PRIMARY, /* the only copy: it numbers the revisions, and what it acknowledges is on disk */
    STORE_REPLICA, /* a copy of a log that lies elsewhere: it is not synced, and is set aside if it is damaged */
};

/* Opens the store in this directory, or creates it there. */
int store_open(const char *directory, enum store_role role, struct store **store, struct problem *problem);
void store_close(struct store *store);
/* A large store is checked after it is opened. If it fails that, close it: opening it again deals with the damage. */
bool store_is_suspect(struct store *store);

/* For a primary: 503 from the moment at which its files are found removed or replaced. It takes no more changes then,
 * and reads from the files that it still has open. */
int store_check_files(struct store *store, struct problem *problem);
/* 503 while one write has not advanced for more than `limit_ms`, as on a disk that stalls. */
int store_check_progress(struct store *store, int64_t limit_ms, struct problem *problem);

/* ---- Changing ---- */

#define EXPECT_ANYTHING ((int64_t)-1)
#define EXPECT_PRESENT ((int64_t)-2)
#define EXPECT_ABSENT ((int64_t)0)

/* An embedding is the vector that the server's model has made of a note's text. It is a change of its own, with its own
 * revision, and no part of the note: only searches see it. It goes when the note is replaced or deleted. Its `note` has
 * space, id, revision, position, the model, and the vector unless the model has refused the text. It is passed over,
 * and `existed` is false, unless the note has the `expected` revision, a text, and no vector of its own. */
struct change {
    struct note note; /* of a deletion: space, id, revision and position only */
    bool is_deletion;
    bool is_embedding; /* with `is_deletion`, which only a replica takes: the note stays, and loses its embedding */
    int64_t expected;  /* the revision that the note must have before, or one of EXPECT_… */
    bool keeps_times;  /* the note's times of writing count, if it has any, as in an import */
    bool existed;      /* a result: there was a note with this id before */
};

/* For a primary: one transaction, all or nothing, in which each id comes once. It gets the next revision, and its notes
 * their times of writing. 412 if an expectation fails, 404 for the deletion of a note that is not there, 507 if the
 * disk is full. */
int store_change(struct store *store, struct change *changes, size_t count, int64_t *revision, struct problem *problem);

/* The changes of one transaction. */
struct change_list {
    struct change *changes;
    size_t count;
};

/* As store_change for each of them in turn, but all or none. They share one commit, which costs less. None of them is
 * empty, deletes, or expects anything. */
int store_change_all(struct store *store, const struct change_list *lists, size_t count, int64_t *revision,
                     struct problem *problem);

/* The 412 or 404 of store_change, for a note that has this revision; 0: there is none. */
int store_check_expectation(const struct change *change, int64_t revision, struct problem *problem);

/* Gives the change its times of writing. `created_us` is that of the note which it replaces, if it does. A later call
 * overrides an earlier one. */
void store_stamp(struct change *change, bool replaces, int64_t created_us, int64_t now_us);

#define HISTORY_BYTES 64

/* A point in a log. Revisions of different histories can't be compared: a restored backup begins another one. */
struct checkpoint {
    char history[HISTORY_BYTES]; /* "" before the first change of a replica */
    int64_t revision;
};

/* Whether store_changes has given it for a page that does not reach the end. */
bool checkpoint_is_partial(const struct checkpoint *checkpoint);

/* For a replica: takes changes with the revisions and positions that they have, and is at `reached` afterwards. */
int store_apply(struct store *store, struct change *changes, size_t count, const struct checkpoint *reached,
                struct problem *problem);
/* For a replica: forgets all notes, and its checkpoint. */
int store_reset(struct store *store, struct problem *problem);
/* For a replica: whether it has notes from a release that passed over times of writing and lists, until all are loaded
 * again. */
bool store_lacks_supplements(struct store *store);
/* For a primary: the revision of the last note that had times of writing when the store was opened; or 0. */
int64_t store_stamped_revision(struct store *store);
/* For its replica, which lacks supplements if it has that note without them: a rolled-back primary has sent it so. */
int store_compare_stamps(struct store *store, int64_t stamped_revision, struct problem *problem);
/* For a replica that loads all notes again without giving up those that it has: the mark stands for what it has now. */
int64_t store_mark(struct store *store);
/* Deletes the notes that were not written since the mark, and is at `reached` afterwards. */
int store_end_reload(struct store *store, int64_t mark, const struct checkpoint *reached, struct problem *problem);
/* For a replica: notes that its log has gone another way. That lasts over restarts, until store_reset. */
void store_set_forked(struct store *store, bool is_forked);
bool store_is_forked(struct store *store);
/* For a replica: takes the lineage of its primary. */
int store_adopt_lineage(struct store *store, const char *lineage, struct problem *problem);
/* For a replica: from now on, a read that sees a checkpoint without a history fails with 503. */
void store_refuse_reads_while_loading(struct store *store);

/* ---- Following ---- */

struct checkpoint store_checkpoint(struct store *store);
/* The lineage tells a store from one that has taken its place: it is the name of the first history, so restarts and
 * copies keep it. Returns `lineage`; "" before the first change of a replica. */
const char *store_lineage(struct store *store, char lineage[HISTORY_BYTES]);
/* Whether the store has reached this revision within that time. */
bool store_await(struct store *store, int64_t revision, int64_t timeout_ms);
/* Ends all waits, and those to come: the server is stopping. */
void store_interrupt(struct store *store);

/* A function that takes what is read borrows it, and returns 0, or a status with which the read ends. */
typedef int change_taker(const struct change *change, void *context, struct problem *problem);
typedef int note_taker(const struct note *note, void *context, struct problem *problem);

/* The last change of each note that was changed after this point, in the order of revision and position; space NULL:
 * of all spaces. It ends with the first whole revision at which there are `limit` changes, or 4 MiB. `reached` is where
 * to go on. 410 if `after` is not a point of this store's past, or its deletions are forgotten: the caller has to begin
 * at revision 0. An empty history stands for the present one. The caller passes `reached.history` back as it is, and
 * draws no conclusion from it: it changes with each start of the primary, and from page to page. */
int store_changes(struct store *store, const char *space, const struct checkpoint *after, size_t limit,
                  change_taker *take, void *context, struct checkpoint *reached, struct problem *problem);
/* The same with the embeddings, each of which comes after its note. */
int store_changes_and_embeddings(struct store *store, const char *space, const struct checkpoint *after, size_t limit,
                                 change_taker *take, void *context, struct checkpoint *reached,
                                 struct problem *problem);

/* ---- Reading ---- */

/* 404 if there is no such note. */
int store_get(struct store *store, const char *space, const char *id, note_taker *take, void *context,
              struct problem *problem);

/* Gives the notes that have these ids, each with the index of its id. Ids that are NULL are passed over. `take` must
 * not use the store. */
int store_get_each(struct store *store, const char *space, const char *const *ids, size_t count,
                   void (*take)(const struct note *note, size_t index, void *context), void *context,
                   struct problem *problem);

/* The revision of the note that was written last; 0 if there is none, or it can't be read. */
int64_t store_newest_revision(struct store *store);

struct listing {
    struct filter filter;
    const char *after; /* the last id of the page before; or NULL */
    size_t limit;
    bool with_vectors;
    /* The results */
    bool has_more; /* also when the page has ended before the limit, at 4 MiB */
    int64_t revision;
};

/* The notes that pass, in the order of their ids' bytes. */
int store_list(struct store *store, struct listing *listing, note_taker *take, void *context, struct problem *problem);

struct summary {
    int64_t count;
    bool has_box, has_period;
    bool has_spans; /* some note's time is more than an instant */
    struct box box; /* it does not cross 180° */
    struct period period;
};

/* How many notes pass. With `with_extent` also where and when they are. */
int store_summarize(struct store *store, const struct filter *filter, bool with_extent, struct summary *summary,
                    struct problem *problem);

/* The names of the tags that notes of this space have, sorted; at most `limit`. They lie in the arena. */
int store_tag_names(struct store *store, const char *space, size_t limit, struct arena *arena, const char ***names,
                    size_t *count, struct problem *problem);
/* For each of these names, whether a note of this space has a list under it. */
int store_find_lists(struct store *store, const char *space, const char *const *names, size_t count, bool *has_lists,
                     struct problem *problem);

struct listed_space {
    const char *name;
    int64_t notes;
};

struct space_listing {
    const char *only;  /* the one name that may be listed; or NULL */
    const char *after; /* the last name of the page before; or NULL */
    size_t limit;
    /* The results */
    struct listed_space *spaces;
    size_t count;
    bool has_more;
    int64_t revision;
};

/* The spaces that have notes, sorted by name. They lie in the arena. */
int store_spaces(struct store *store, struct space_listing *listing, struct arena *arena, struct problem *problem);

struct store_figures {
    int64_t notes, bytes;
    bool is_checking; /* the check after opening has not ended */
};

struct store_figures store_figures(struct store *store);

/* ---- The notes that lack an embedding of a model, among those with a text and without a vector of their own ---- */

struct embedding_figures {
    int64_t waiting; /* notes that lack one */
    int64_t refused; /* notes whose embedding has no vector */
};

/* It reads no note. */
int store_embedding_figures(struct store *store, const char *model, struct embedding_figures *figures,
                            struct problem *problem);

struct log_place {
    int64_t revision;
    uint32_t position;
};

/* Goes round the notes of all spaces, in the order of writing. */
struct sweep {
    struct log_place behind; /* it goes on after this; all zero at first */
    struct note *notes;      /* room for `limit` */
    size_t limit;
    /* The results */
    size_t count;
    bool is_done; /* no note lacks one */
};

/* Gives the next notes that lack one, with their parts in the arena; they come again until they have it. A call looks
 * at a few thousand notes at most, so it may give none before it is done. */
int store_sweep(struct store *store, const char *model, struct sweep *sweep, struct arena *arena,
                struct problem *problem);

/* ---- Copying ---- */

/* Copies the store in `directory`, which a server may be using, as it is at one revision. The copy is a store in the
 * directory `target`, which is created; it is on disk when this returns. A process that is killed leaves a part of it,
 * so give it the name by which it is found only afterwards. */
int store_snapshot(const char *directory, const char *target, struct problem *problem);
/* The same without disk space, for when that has failed with 507: `target` shares the store's files, by hard links.
 * Read it as files and within a day, and then remove it: until then the server's log grows (freeze.c). */
int store_share(const char *directory, const char *target, struct problem *problem);
/* As store_snapshot, from the files that the store has open, also if they have no name any more. */
int store_copy(struct store *store, const char *target, struct problem *problem);
/* How many notes such a store has. */
int store_count(const char *directory, int64_t *notes, struct problem *problem);

#endif
