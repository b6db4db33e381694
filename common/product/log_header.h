/* log_header.h - the line that tells, in a stream of several logs, whose lines follow */
#ifndef COMMON_PRODUCT_LOG_HEADER_H
#define COMMON_PRODUCT_LOG_HEADER_H

#include <string.h>

/* The name in a header such as "==> web.1 <==\n", for the caller to free. NULL if the text is not a header. */
static inline char *log_header_name(const char *bytes, size_t count)
{
    static const char before[] = "==> ", after[] = " <==\n";
    size_t around = strlen(before) + strlen(after);
    if (count <= around || memcmp(bytes, before, strlen(before)) != 0 ||
        memcmp(bytes + count - strlen(after), after, strlen(after)) != 0 || memchr(bytes, '\n', count - 1))
        return NULL;
    return strndup(bytes + strlen(before), count - around);
}

#endif
