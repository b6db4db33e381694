/* world.h - a store and its search with tiny segments, seeded changes, and a judge that knows nothing of an index */
#ifndef TESTS_UNIT_SERVER_INDEX_WORLD_H
#define TESTS_UNIT_SERVER_INDEX_WORLD_H

#include <glob.h>
#include <unistd.h>

#include "server/search/search.h"
#include "tests/unit/server/search/support.h"

#define WORLD_NOTES 700

extern struct world {
    char *directory;
    struct store *store;
    struct search *search;
    struct index_settings settings;
    uint64_t seed;
} world;

/* Only the store is open at first. What is changed without a search is as if a release without this index had done it.
 */
void world_begin(void);
void world_end(void);
void open_store(void);
void open_search(void);
void close_search(void);
void close_all(void);

/* Each is one transaction, for the notes from `first` on. They may be called while other threads judge. */
void write_notes(size_t first, size_t count);
void delete_notes(size_t first, size_t count);
void embed_notes(size_t first, size_t count);
/* Writes them again with the places in the log that they have, as a replica does that loads etcd's keys. */
void copy_notes(size_t first, size_t count);
void reset_notes(void);
/* Into a space that no judge looks at. */
void write_elsewhere(const char *space, size_t count);
/* Writes, deletes or embeds some. */
void change_notes(void);

/* Holds a search of each kind against the notes. One that a change has overtaken is only seen not to fail. */
void judge(uint64_t seed);
/* A digest of the hits and scores of some searches, also by text and vector together. */
uint64_t digest_answers(void);

/* The test's time limit ends a wait in vain. */
#define AWAIT(condition) \
    while (!(condition)) \
    usleep(1000)

void await_settling(void);

/* The files of the index, sorted. They are valid until the next call. */
const glob_t *list_files(void);
/* Whether one of them has the word that only this note has. */
bool files_have_note(size_t id);

#endif
