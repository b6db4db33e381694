/* bundle_changes.h - the files that a new version adds, changes and removes */
#ifndef OPERATIONS_PREVIEW_BUNDLE_CHANGES_H
#define OPERATIONS_PREVIEW_BUNDLE_CHANGES_H

#include "operations/context/context.h"

/* So many files are named for one key. */
#define BUNDLE_CHANGES_NAMED_MAX 30

/* Completes the lines of differences.h whose new value is the bundle of a directory. They get "files": {"added",
 * "changed", "removed": how many; "first": [{"change", "path"}]}, and these numbers in their "text". *has_files: there
 * is such a line. 0 or MEMORIES_NO_MEMORY. */
int bundle_changes_add(memories_context *context, json_object *lines, bool *has_files);

#endif
