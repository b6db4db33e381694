/* look_arguments.h - the arguments of the tool `look`, as tools/look.json describes them */
#ifndef SERVER_MCP_LOOK_ARGUMENTS_H
#define SERVER_MCP_LOOK_ARGUMENTS_H

#include "server/notes/filter.h"

/* Texts that are not given are NULL. */
struct look_arguments {
    struct box box; /* with the radius. For a feature or a memory, look_arguments_set_box sets it */
    double radius_m;
    const char *feature; /* SOURCE/ID */
    const char *memory;
    const char *datetime, *source, *measure, *after;
    bool wants_picture;
    int limit;
};

/* The texts lie in the arena. */
int look_arguments_parse(struct json_span object, struct arena *arena, struct look_arguments *arguments,
                         struct problem *problem);

void look_arguments_set_box(struct look_arguments *arguments, struct box of_place);

/* The box that reaches so far beyond this one on each side. */
struct box look_widen(struct box box, double by_m);

#endif
