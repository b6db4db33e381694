/*
 * layout.h - the names of objects, and what a listing of them tells
 *
 *     catalog/NUMBER
 *     logs/NAME/ID.MARK/NUMBER                an entry; NAME is the id where there is no name
 *     logs/NAME/ID.MARK/NUMBER.snapshot       the state after that entry
 *     logs/NAME/ID.MARK/NUMBER.part.MARK.N    more of a large one of these
 *     files/ID.MARK/MAC.KEY.AT
 *     probe/lock                              for the test of lock.c
 *
 * NUMBER counts down from 999999999999, so that the newest comes first.
 */
#ifndef OPERATIONS_LOG_LAYOUT_H
#define OPERATIONS_LOG_LAYOUT_H

#include "operations/log/team.h"

#define LAYOUT_CATALOG "catalog/"
#define LAYOUT_LOGS "logs/"
#define LAYOUT_FILES "files/"
#define LAYOUT_LOCK_TEST PLACE_PROBE_FOLDER "lock"
#define LAYOUT_ENTRY ""
#define LAYOUT_SNAPSHOT ".snapshot"

struct object_name {
    char text[2 * TEAM_WORD_BYTES + 128];
};

/* Whether it can be the id or the name of a log. */
bool layout_is_word(const char *text);

struct object_name layout_catalog(int64_t version);
/* The folder of all logs that have or had this name. */
struct object_name layout_namesakes(const char *word);
struct object_name layout_log(const struct log *log);
struct object_name layout_record(const struct log *log, int64_t number, const char *suffix);
struct object_name layout_files(const struct log *log);
struct object_name layout_file(const struct log *log, const char *mac, uint32_t key, int64_t at);

/* The number of an object of this folder that has this suffix (NULL: any); otherwise 0. */
int64_t layout_number(const char *name, const char *folder, const char *suffix);
/* The highest one in a listing. */
int64_t layout_newest(const struct place_request *listing, const char *folder, const char *suffix);
/* The highest entry from `first` to `last` that a listing lacks, or 0. */
int64_t layout_gap(const struct place_request *listing, const char *folder, int64_t first, int64_t last);
/* The mark of the log that an object belongs to. false: it is not an object of a log. */
bool layout_mark_of(const char *name, char mark[TEAM_MARK_BYTES]);

#endif
