/*
 * intake.h - adds objects and manifests to the state directory
 *
 * What is new waits in a directory of the intake's own until it is on disk. So a file that has its final name is whole,
 * even after a power failure. While an intake is open, in whatever process, nothing is swept away.
 */
#ifndef OPERATIONS_BUNDLE_INTAKE_H
#define OPERATIONS_BUNDLE_INTAKE_H

#include "operations/bundle/manifest.h"

struct intake;

/* Waits for a sweep that is going on. The state directory must exist. */
struct intake *intake_open(const char *state_dir, memories_error **error);
/* Drops the objects that no intake_commit has followed. */
void intake_close(struct intake *intake);

/* Delivers exactly `count` further bytes of an object, or fails. */
typedef int intake_read_fn(void *source, void *bytes, size_t count, memories_error **error);

/* Reads an object of this length once, and tells its digest. It is not written if the state directory has it. With NULL
 * for `intake`, only the digest is computed. */
int intake_add(struct intake *intake, uint64_t bytes, intake_read_fn *read, void *source,
               char sha256[BUNDLE_DIGEST_BYTES], memories_error **error);

/* Makes a bundle of objects that were added or were there before. It is on disk when this returns. */
int intake_commit(struct intake *intake, const struct manifest *manifest, memories_error **error);

#endif
