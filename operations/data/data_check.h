/* data_check.h - holds the data that a status tells of against the record, and brings both up to date */
#ifndef OPERATIONS_DATA_DATA_CHECK_H
#define OPERATIONS_DATA_DATA_CHECK_H

#include <json-c/json.h>

#include "operations/session/session.h"

enum data_check_flags {
    DATA_CHECK_LOG_IN = 1 << 0,     /* nodes on other machines may be logged in to */
    DATA_CHECK_AFTER_WORK = 1 << 1, /* the session has just brought the deployment to work */
    DATA_CHECK_SAW_FILES = 1 << 2,  /* another login has just listed the only node's data directory */
    DATA_CHECK_SAW_NO_FILES = 1 << 3,
    DATA_CHECK_SAW_KEPT = 1 << 4, /* with one of these two: MARKER_KEPT has entries */
    DATA_CHECK_SAW_LOST = 1 << 5, /* likewise: marker_lost_script has named a path */
};

/* Whether the topology tells of its data, or the core can find out itself. */
bool data_check_is_possible(const struct session *session);

/* status: with the topology's answer to this session's last request, and the programs in trouble. Its "data" become
 * {name: set}, each as in operations/record/lineage.h and with its "copies"; one that is lost or has damaged copies has
 * a "message", and makes the whole degraded. A copy on a lost or broken machine has "needs_machine". "losses" counts
 * those that no restore has undone. */
int data_check(struct session *session, json_object *resources, json_object *status, unsigned flags,
               memories_error **error);

/* Whether the program has last ended because it has had data, and finds none. */
bool data_check_is_emptied(const struct session *session, json_object *program);
/* {node: true} of those in a status that have such a program. New reference. */
json_object *data_check_emptied_nodes(const struct session *session, json_object *status);

/* ---- marker.c: the lineage of data that are plain files, and of which their topology tells nothing ----
 *
 * It is a random text in a file among them, which is lost when they all are. Backups leave it out. */

/* The name of such data as a set. */
#define MARKER_SET "files"
/* Where node/updater/kept.py puts the paths of `keep`. */
#define MARKER_KEPT ".kept"
/* Where node/updater/kept_list.py lists those that have existed. */
#define MARKER_KEPT_LIST ".memories-kept-paths"
/* Prints "=lost PATH" for each of them that the directory $data has lost. */
extern const char marker_lost_script[];

/* {MARKER_SET: {"copies": […]}}, as a topology would tell it; {} if the data are not files in one place. may_create: a
 * directory that has files and no marker gets one. may_log_in: also if it is on another machine. New reference; NULL
 * without memory. */
json_object *marker_tell(struct session *session, json_object *resources, bool may_create, bool may_log_in);
/* Notes in a recorded set whether its directory still has visible files. 0 or MEMORIES_NO_MEMORY. */
int marker_observe(json_object *set, json_object *copies);
/* Whether the node with the data has paths in `keep`. */
bool marker_expects_kept(json_object *record);
/* Whether MARKER_KEPT has lost a path, or all its entries. set: may be NULL. */
bool marker_lacks_kept(json_object *set);
/* The same, or the directory had visible files, and has none now. set: may be NULL. */
bool marker_is_emptied(json_object *set);
/* Adds what is gone to an array: "*" for all visible files, MARKER_KEPT, and paths in that. 0 or MEMORIES_NO_MEMORY. */
int marker_list_gone(json_object *set, json_object *gone);

/* ---- words.c: tells a person of data that are lost or damaged, and of the way back ---- */

/* What messages call the set with this name. Borrowed. */
const char *words_for_set(json_object *record, const char *name);
/* set: as in a status (data_check.h). New string; NULL without memory. */
char *words_of_trouble(const char *deployment, const char *name, json_object *set, bool has_archive);

#endif
