/*
 * log_merge.h - lines of many logs, put in the order of their times
 *
 * Lines are added log by log and handed out in the order of their times. Up to 32 MiB of them are kept in memory. More
 * go into a temporary file as sorted pieces, and are merged from there.
 */
#ifndef OPERATIONS_API_INSPECT_LOG_MERGE_H
#define OPERATIONS_API_INSPECT_LOG_MERGE_H

#include <stddef.h>
#include <stdint.h>

#include <memories/memories.h>

struct log_merge;

/* directory: for the temporary file. NULL without memory. */
struct log_merge *log_merge_new(const char *directory);
void log_merge_free(struct log_merge *merge);
/* For tests: sets how many bytes are kept in memory. */
void log_merge_set_limit(struct log_merge *merge, size_t bytes);

/* Lines with the same time keep the order in which they were added. 0, or the code of an error. */
int log_merge_add(struct log_merge *merge, int64_t time_ms, const char *node, const char *log, const char *text,
                  size_t length, memories_error **error);
size_t log_merge_bytes(const struct log_merge *merge);

/* Hands out the lines up to until_ms (INT64_MAX: all) and removes them. Lines in the file are handed out whatever their
 * time is. *stopped: what on_line returned last. */
int log_merge_emit(struct log_merge *merge, int64_t until_ms, memories_log_line_fn *on_line, void *user_data,
                   int *stopped, memories_error **error);

#endif
