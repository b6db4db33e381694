/* numbers.h - writes lists of numbers as JSON */
#ifndef SERVER_WORKER_STAC_NUMBERS_H
#define SERVER_WORKER_STAC_NUMBERS_H

#include "common/base/buffer.h"
#include "server/notes/place.h"

/* With commas between them; NAN as null. */
void numbers_add(struct buffer *buffer, const double *numbers, size_t count);
/* After a comma, as the member "bbox". */
void box_add_member(struct buffer *buffer, const struct box *box);

#endif
