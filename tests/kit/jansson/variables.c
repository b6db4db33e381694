/* variables.c - the part of the plugin that uses Jansson, with the names that the kit has too */
#include "variables.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include <memories/kit/base64.h>
#include <memories/kit/block.h>
#include <memories/kit/buffer.h>
#include <memories/kit/doctor.h>
#include <memories/kit/http.h>
#include <memories/kit/quote.h>
#include <memories/kit/run.h>
#include <memories/kit/text.h>

static int add_as_texts(struct memories_kit_buffer *text, json_t *object)
{
    static const char *const keys[] = { "WORKERS", "PORT", "DEBUG" };
    json_auto_t *texts = json_object();
    int failed = 0;
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++) {
        json_t *value = json_object_getn(object, keys[i], strlen(keys[i]));
        if (!value)
            continue;
        char *dumped = json_dumps(value, JSON_ENCODE_ANY);
        failed |= json_object_set_new(texts, keys[i], json_string(dumped));
        free(dumped);
    }
    char *dumped = failed ? NULL : json_dumps(texts, 0);
    if (!dumped)
        return -1;
    memories_kit_buffer_add(text, dumped);
    free(dumped);
    return 0;
}

bool variables_merge(struct memories_kit_buffer *merged_text, const char *defaults, const char *given, bool *is_same)
{
    json_auto_t *original = json_loads(defaults, 0, NULL), *changes = json_loads(given, 0, NULL);
    json_auto_t *merged = json_copy(original);
    if (json_object_update(merged, changes))
        return false;
    *is_same = json_equal(merged, original);
    return !add_as_texts(merged_text, merged);
}
