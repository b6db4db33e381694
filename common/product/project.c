/* project.c - the name that an application's directory suggests, see project.h */
#include "common/product/project.h"

#include <string.h>

struct project_name project_default_name(const char *directory)
{
    struct project_name name = { "" };
    size_t length = 0;
    for (const char *at = strrchr(directory, '/'); *at && length < PROJECT_NAME_BYTES_MAX; at++) {
        char lower = (char)(*at | ('a' - 'A')); /* whatever the locale */
        bool is_digit = *at >= '0' && *at <= '9';
        if ((lower >= 'a' && lower <= 'z') || (is_digit && length))
            name.text[length++] = lower;
        else if (length && name.text[length - 1] != '-')
            name.text[length++] = '-';
    }

    if (!length)
        return (struct project_name){ "app" };
    if (name.text[length - 1] == '-')
        name.text[length - 1] = '\0';
    return name;
}
