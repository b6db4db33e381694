/* fuzz_look.c - any JSON as the arguments of a tool: normalized it is still JSON, and a box of `look` is on Earth */
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include "server/mcp/look_finding.h"
#include "server/mcp/tools.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static bool is_json(struct json_span text)
{
    struct json_reader reader = json_value_reader(text);
    json_reader_skip(&reader, NULL);
    return !json_reader_finish(&reader, 0, &(struct problem){ 0 });
}

/* In a message the arguments lie two levels deep. */
static void check_normal_forms(struct json_span arguments)
{
    struct json_reader reader = json_value_reader(arguments);
    reader.depth = 2;
    if (!json_reader_skip(&reader, &arguments))
        return;
    for (const struct tool *tool = tools; tool->name; tool++) {
        AUTO_BUFFER struct buffer normal = { 0 };
        arguments_normalize(&normal, arguments, tool);
        if (!is_json(json_value_in(&normal)))
            abort();
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    AUTO_ARENA struct arena arena = { 0 };
    struct json_span object = { size ? (const char *)data : "", size };
    struct look_arguments arguments;
    struct problem problem;
    check_normal_forms(object);
    if (look_arguments_parse(object, &arena, &arguments, &problem))
        return 0;
    char text[128];
    struct box box = arguments.box;
    snprintf(text, sizeof text, "%.15g,%.15g,%.15g,%.15g", box.west, box.south, box.east, box.north);
    if (box_parse(text, &box, &problem) || arguments.limit < 1)
        abort();
    return 0;
}
