/* bulk_format.c - the media types of bulk bodies, see bulk_format.h */
#include "common/service/http/bulk_format.h"

#include <string.h>

#include "common/base/cleanup.h"

bool bulk_find_format(const char *header, enum bulk_format *format)
{
    static const struct {
        const char *name;
        enum bulk_format format;
    } types[] = {
        { "application/x-ndjson", BULK_JSON_LINES },
        { "application/ndjson", BULK_JSON_LINES },
        { "application/jsonl", BULK_JSON_LINES },
        { "application/geo+json", BULK_GEOJSON },
    };
    size_t length = header ? strcspn(header, ",; \t") : 0;
    for (size_t i = 0; i < ARRAY_COUNT(types); i++) {
        if (length == strlen(types[i].name) && !strncasecmp(header, types[i].name, length)) {
            *format = types[i].format;
            return true;
        }
    }
    return false;
}
