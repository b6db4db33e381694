/* bulk_format.c - the media types of bulk bodies, see request.h */
#include "common/service/http/request.h"

#include <string.h>

#include "common/base/cleanup.h"

static bool begins_with_type(const char *header, const char *type)
{
    return header && strcspn(header, ",; \t") == strlen(type) && !strncasecmp(header, type, strlen(type));
}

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
        { "text/csv", BULK_CSV },
        { "text/tab-separated-values", BULK_CSV },
        { "application/csv", BULK_CSV },
        { "application/vnd.ms-excel", BULK_CSV }, /* what browsers on Windows say of a .csv */
    };
    for (size_t i = 0; i < ARRAY_COUNT(types); i++) {
        if (begins_with_type(header, types[i].name)) {
            *format = types[i].format;
            return true;
        }
    }
    return false;
}

bool bulk_is_possible(const char *header)
{
    enum bulk_format format;
    return bulk_find_format(header, &format) || begins_with_type(header, "application/json");
}
