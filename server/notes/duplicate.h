/* duplicate.h - notes that say the same: their text, place, time and tags are equal, whatever their ids and vectors */
#ifndef SERVER_NOTES_DUPLICATE_H
#define SERVER_NOTES_DUPLICATE_H

#include "server/notes/note.h"

/* A time may be written in another way, and the values of a tag in another order. */
bool note_is_duplicate(const struct note *one, const struct note *other);

/* A hash that duplicates have in common. The index stores it: see SEGMENT_FORMAT. */
uint32_t note_fingerprint(const struct note *note);

#endif
