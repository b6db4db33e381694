/* import_file.h - reads and validates the notes of an imported file, without the store */
#ifndef SERVER_API_IMPORT_FILE_H
#define SERVER_API_IMPORT_FILE_H

#include "server/api/import_state.h"

/* Reads the next note, and adds the import's prefix to its id. note->text is NULL at the end of the file. */
int import_read_note(const struct import *import, struct bulk *bulk, struct arena *arena, struct note *note,
                     struct problem *problem);

/* The hash in a note's alias, or 0 if it gets none. The content is hashed, so a repeated import finds its notes. */
uint64_t import_alias_hash(struct import *import, const struct input *input, const struct note *note);

/* The first pass: validates all notes, and sets `total`, `superseded` and `repeated`. */
int import_check_file(struct import *import, struct problem *problem);

#endif
