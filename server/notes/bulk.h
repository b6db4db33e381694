/* bulk.h - reads a file of notes, one after the other, in memory that does not grow with the file */
#ifndef SERVER_NOTES_BULK_H
#define SERVER_NOTES_BULK_H

#include "common/service/http/bulk_format.h"
#include "common/service/json/text_window.h"
#include "server/notes/note.h"

/* At first all zero, but for the format and the window's source. */
struct bulk {
    enum bulk_format format;
    struct text_window window;

    struct json_reader reader;
    bool is_in_features; /* within the array of a FeatureCollection */
    size_t feature;      /* the index there of the next one */
};

/* Gives the next note, whose parts lie in the arena. At the end its text is NULL. A problem names the line. */
int bulk_next(struct bulk *bulk, struct arena *arena, struct note *note, struct problem *problem);

void bulk_clear(struct bulk *bulk);
#define AUTO_BULK __attribute__((cleanup(bulk_clear)))

#endif
