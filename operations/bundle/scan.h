/*
 * scan.h - lists a file or a directory of the user, without reading the files
 *
 * So what can't be in a bundle, and what is beyond a limit, is refused before anything is copied. What memories itself
 * has written into a directory is left out: backups, and state directories with their keys.
 */
#ifndef OPERATIONS_BUNDLE_SCAN_H
#define OPERATIONS_BUNDLE_SCAN_H

#include <json-c/json.h>
#include <stdatomic.h>
#include <sys/stat.h>

#include "operations/bundle/manifest.h"

struct tree {
    const char *path;
    bool may_be_directory;
    const char *state_dir; /* is left out; it need not exist */
    const atomic_int *cancel;
    json_object *withheld; /* an array that gets the paths of the backups, keys and private files; or NULL */
    const char *left_out;  /* lines that count before those of its ignore file; or NULL */
    /* Whether an entry of a directory is left out unless the ignore file asks for it; or NULL. */
    bool (*is_private)(const char *path, const struct stat *info, void *user_data);
    void *user_data;
};

/* Fills a manifest, sorted, whose files have a stamp and no digest yet. */
int scan_tree(const struct tree *tree, struct manifest *manifest, memories_error **error);

/* A number that differs after the file was written or replaced. */
uint64_t scan_stamp(const struct stat *info);
/* Where an entry is on this machine. New string; NULL without memory. */
char *scan_path(const struct tree *tree, const char *entry_path);
/* Reports that a system call on this file has failed with `number`. */
int scan_fail(const struct tree *tree, const char *path, int number, memories_error **error);
/* MEMORIES_CANCELLED if the call is. */
int scan_check_cancel(const struct tree *tree, memories_error **error);

#endif
