/* draft.h - puts a note together from the parts of a row or record. It becomes JSON, and is checked as any note is. */
#ifndef SERVER_BULK_DRAFT_H
#define SERVER_BULK_DRAFT_H

#include "server/bulk/input.h"
#include "server/notes/note.h"

/* All zero is an empty one. */
struct draft {
    struct buffer members, tags;
    bool has_place, has_vector; /* for the caller to keep */
};

/* Both return the buffer to which the caller adds one JSON value. */
struct buffer *draft_member(struct draft *draft, const char *name);
struct buffer *draft_tag(struct draft *draft, const char *name);

/* A tag of any JSON value. One that a tag can't have, such as an object, is kept as its JSON text. */
void draft_add_tag(struct draft *draft, const char *name, struct json_span value);

/* The same for each member of an object. */
int draft_add_tags(struct draft *draft, struct json_span object, struct problem *problem);

/* The member "time", in any form of dates.h. */
int draft_add_time(struct draft *draft, const char *text, struct input *input, struct problem *problem);
/* Likewise "created" or "updated". A day stands for its beginning. */
int draft_add_instant(struct draft *draft, const char *name, const char *text, struct input *input,
                      struct problem *problem);

int draft_finish(struct draft *draft, struct arena *arena, struct note *note, struct problem *problem);

void draft_clear(struct draft *draft);
#define AUTO_DRAFT __attribute__((cleanup(draft_clear)))

#endif
