/* pack.h - makes a bundle of a file or a directory of the user */
#ifndef OPERATIONS_BUNDLE_PACK_H
#define OPERATIONS_BUNDLE_PACK_H

#include "operations/bundle/intake.h"
#include "operations/bundle/scan.h"

/* Reads each file once, and fills the manifest, which the caller clears in any case. Fails if a file changes
 * meanwhile. With NULL for `intake` nothing is written. */
int pack_tree(const struct tree *tree, struct intake *intake, struct manifest *manifest,
              char digest[BUNDLE_DIGEST_BYTES], memories_error **error);

/* Whether an entry is a link that climbs out of its directory, or leads into it by `top`, its absolute path here. */
bool link_needs_this_machine(const struct entry *entry, const char *top);

#endif
