/* bulk_format.h - the media types in which a body may be as large as BULK_BYTES_MAX */
#ifndef COMMON_SERVICE_HTTP_BULK_FORMAT_H
#define COMMON_SERVICE_HTTP_BULK_FORMAT_H

#include <stdbool.h>

enum bulk_format {
    BULK_JSON_LINES, /* notes and arrays of them, with any white space between */
    BULK_GEOJSON,    /* Features and FeatureCollections, likewise; or as a sequence of RFC 8142 */
    BULK_CSV,        /* with any separator */
};

/* Whether a header that lists media types begins with that of a format. Takes NULL. */
bool bulk_find_format(const char *header, enum bulk_format *format);

/* Whether a Content-Type is that of a format, or that of JSON, which may turn out to be an array of notes. */
bool bulk_is_possible(const char *header);

#endif
