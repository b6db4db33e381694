/*
 * log_lines.h - writes logs to a socket as the page reads them: a JSON object on each line
 *
 * That is {"node", "log", "text"}, with "time_ms" if it is known and "is_cut" if the text was longer; or at the end
 * {"error"}. The functions that take a writer are the library's callbacks, and return non-zero when nobody reads.
 */
#ifndef AGENT_WEB_LOG_LINES_H
#define AGENT_WEB_LOG_LINES_H

#include <memories/memories.h>

#include "common/base/buffer.h"

#define LOG_TEXT_BYTES_MAX 4000

/* All zero but for the socket at first. */
struct log_writer {
    int fd;
    /* Of plain text: whose it is, and the line that has not ended yet. */
    char node[256], log[256];
    struct buffer line;
};

memories_log_line_fn log_write_line;
/* For memories_logs. */
memories_log_fn log_write_text;

/* error: NULL if the logs have just ended. Frees what the writer holds, but does not close its socket. */
void log_writer_finish(struct log_writer *writer, const memories_error *error);

#endif
