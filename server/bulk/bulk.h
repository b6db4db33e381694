/* bulk.h - reads a file of notes, one after the other, in memory that does not grow with the file */
#ifndef SERVER_BULK_BULK_H
#define SERVER_BULK_BULK_H

#include "common/service/http/request.h"
#include "server/bulk/json_file.h"
#include "server/bulk/table.h"

/* At first all zero, but for the format, the input's options and its window's source. */
struct bulk {
    enum bulk_format format;
    struct input input;

    struct json_file json;
    struct table table;
};

/* Gives the next note, whose parts lie in the arena. At the end its text is NULL. A problem names the line. */
int bulk_next(struct bulk *bulk, struct arena *arena, struct note *note, struct problem *problem);

void bulk_clear(struct bulk *bulk);
#define AUTO_BULK __attribute__((cleanup(bulk_clear)))

#endif
