/* commit.h - the commit that a program was built from. Not for the programs of shipped_version.h. */
#ifndef COMMON_PRODUCT_COMMIT_H
#define COMMON_PRODUCT_COMMIT_H

/* What scripts/commit.sh has printed, such as "3d0748b0c2f1" or "3d0748b0c2f1-dirty". NULL if it is not known. */
extern const char *const source_commit;

#endif
