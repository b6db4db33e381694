/* log_follow.h - waits for new text in the nodes' logs, and for new logs and nodes */
#ifndef LOCAL_LOG_FOLLOW_H
#define LOCAL_LOG_FOLLOW_H

#include "plugins/providers/local/log_reader.h"

/* Returns when the call is cancelled, or its receiver wants no more. wanted: the only node that is asked for, or NULL.
 */
int32_t log_follow(struct log_reader *reader, const char *wanted, struct problem *problem);

#endif
