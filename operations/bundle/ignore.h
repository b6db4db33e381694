/*
 * ignore.h - which files of a directory are left out of its bundle
 *
 * The rules are those of gitignore(5), without classes such as [:digit:]. They compare bytes, whatever the locale.
 */
#ifndef OPERATIONS_BUNDLE_IGNORE_H
#define OPERATIONS_BUNDLE_IGNORE_H

#include <stddef.h>

#include <memories/memories.h>

#define IGNORE_FILE ".memoriesignore"
#define IGNORE_BYTES_MAX (64u << 10)

struct ignore;

/* The default rules, then the lines of `more` unless it is NULL, then those of a file, as editors save it. */
struct ignore *ignore_parse(const char *more, const char *bytes, size_t count, memories_error **error);
void ignore_free(struct ignore *ignore);

/* path: from the top of the directory. The directories that it is in are not judged again. */
bool ignore_matches(const struct ignore *ignore, const char *path, bool is_directory);
/* Whether an exception names it without a wildcard, or by a pattern that spells out ".env". */
bool ignore_asks_for(const struct ignore *ignore, const char *path, bool is_directory);

#endif
