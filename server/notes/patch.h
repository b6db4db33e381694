/* patch.h - changes a part of a note, by a JSON merge patch (RFC 7396) */
#ifndef SERVER_NOTES_PATCH_H
#define SERVER_NOTES_PATCH_H

#include "server/notes/note.h"

/* Patches the note's JSON, and reads that as note_parse does: `patched`, which may be `note`, lies in the arena. A
 * vector describes one text, so another text removes it, unless the patch brings its own. The id can't be changed. */
int note_patch(const struct note *note, struct json_span patch, struct arena *arena, struct note *patched,
               struct problem *problem);

#endif
