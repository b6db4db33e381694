/* mime.h - writes the parts of a mail so that any UTF-8 stays text. Lines end with LF, as sendmail takes them. */
#ifndef AGENT_NOTICES_MIME_H
#define AGENT_NOTICES_MIME_H

#include <stdbool.h>
#include <time.h>

#include "common/base/buffer.h"

/* Whether this is one mailbox, "name@host" or a local "name", that no sendmail takes for an option, a file, a command
 * or a list. */
bool mime_is_address(const char *text);

/* The text has a few hundred bytes at most. */
void mime_add_header(struct buffer *mail, const char *name, const char *text);
void mime_add_date(struct buffer *mail, time_t time);
/* Ends the header. */
void mime_add_body(struct buffer *mail, const char *text);

#endif
