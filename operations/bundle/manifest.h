/*
 * manifest.h - the list of what a bundle holds
 *
 * As text it has one JSON value on each line: {"bundle":1}, and then the entries, sorted by the bytes of their paths.
 * There is one way only to write a manifest, so the same files always have the same digest.
 *
 *     ["link","latest","lib/app.py"]
 *     ["directory","lib"]
 *     ["file","lib/app.py",1234,"SHA256"]
 *     ["program","run",99,"SHA256"]
 */
#ifndef OPERATIONS_BUNDLE_MANIFEST_H
#define OPERATIONS_BUNDLE_MANIFEST_H

#include <stdint.h>
#include <stdio.h>

#include <memories/memories.h>

#include "operations/bundle/bundle.h"

#define MANIFEST_ENTRIES_MAX 200000
#define MANIFEST_BYTES_MAX (32u << 20)
#define MANIFEST_PATH_BYTES_MAX 4096
#define MANIFEST_CONTENT_BYTES_MAX (UINT64_C(64) << 30)

/* The path of the only entry in the bundle of a single file, and a length that its manifest stays below. */
#define MANIFEST_SINGLE_PATH "."
#define MANIFEST_SINGLE_BYTES_MAX 128

enum entry_kind { ENTRY_DIRECTORY, ENTRY_FILE, ENTRY_PROGRAM, ENTRY_LINK };

struct entry {
    char *path;
    char *target;   /* of a link; otherwise NULL */
    uint64_t bytes; /* of a file or program */
    uint64_t stamp; /* see scan.h; no part of the text */
    enum entry_kind kind;
    char sha256[BUNDLE_DIGEST_BYTES]; /* of a file or program */
};

struct manifest {
    struct entry *entries;
    size_t count, capacity;
    size_t line_bytes;      /* of the entries' lines */
    uint64_t content_bytes; /* of all files */
};
void manifest_clear(struct manifest *manifest);
#define AUTO_MANIFEST __attribute__((cleanup(manifest_clear), unused))

static inline bool entry_has_object(const struct entry *entry)
{
    return entry->kind == ENTRY_FILE || entry->kind == ENTRY_PROGRAM;
}

/* Appends a copy of the entry, whose sha256 may come later. MEMORIES_INVALID if that is beyond a limit. */
int manifest_add(struct manifest *manifest, const struct entry *entry, memories_error **error);
void manifest_sort(struct manifest *manifest);
/* The entry with this path in a sorted manifest, or NULL. */
const struct entry *manifest_find(const struct manifest *manifest, const char *path);

static inline bool manifest_is_single_file(const struct manifest *manifest)
{
    return manifest_find(manifest, MANIFEST_SINGLE_PATH);
}

size_t manifest_text_bytes(const struct manifest *manifest);
/* Computes the digest of a sorted manifest, and writes its text to `file` unless that is NULL. 0 or
 * MEMORIES_NO_MEMORY; the caller asks `file` for its errors. */
int manifest_write(const struct manifest *manifest, FILE *file, char digest[BUNDLE_DIGEST_BYTES]);

/* Reads a text that need not be trusted: it must have this digest, and be what manifest_write makes of a tree. */
int manifest_read(FILE *file, const char *digest, struct manifest *manifest, memories_error **error);
/* The same for a bundle of the state directory. MEMORIES_NOT_FOUND if it is not there. */
int manifest_load(const char *state_dir, const char *digest, struct manifest *manifest, memories_error **error);
/* Calls back with the digest of each object of such a bundle, if it is there. This is much faster, as it checks
 * nothing. The callback returns non-zero if it has no memory. */
int manifest_each_object(const char *state_dir, const char *digest, int visit(const char *sha256, void *user_data),
                         void *user_data, memories_error **error);

#endif
