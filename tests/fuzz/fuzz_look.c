/* fuzz_look.c - any JSON object as the arguments of the tool `look`: if they are taken, their box is one on Earth */
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include "server/mcp/look_arguments.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    AUTO_ARENA struct arena arena = { 0 };
    struct json_span object = { size ? (const char *)data : "", size };
    struct look_arguments arguments;
    struct problem problem;
    if (look_arguments_parse(object, &arena, &arguments, &problem))
        return 0;
    char text[128];
    struct box box = arguments.box;
    snprintf(text, sizeof text, "%.15g,%.15g,%.15g,%.15g", box.west, box.south, box.east, box.north);
    if (box_parse(text, &box, &problem) || arguments.limit < 1)
        abort();
    return 0;
}
