/* fuzz_ini.c - any bytes as the configuration of a cloud's tools: sections of texts, or the line at fault */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/credentials/setting.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check_section(json_object *section)
{
    if (!json_object_is_type(section, json_type_object))
        abort();
    json_object_object_foreach(section, key, value) {
        if (!*key || !(json_object_is_type(value, json_type_string) || json_object_is_type(value, json_type_object)))
            abort();
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    AUTO_FREE char *text = strndup((const char *)data, size);
    size_t line, bytes = strlen(text);
    AUTO_JSON json_object *sections = ini_parse(text, &line);
    if (!sections && (!line || line > bytes + 1))
        abort();
    if (!sections)
        return 0;
    json_object_object_foreach(sections, name, section) {
        (void)name;
        check_section(section);
    }
    return 0;
}
