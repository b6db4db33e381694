/* rfc3339.c - times as clouds write them, see formats.h */
#include "plugins/common/cloud/api/formats.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#include "common/base/clock.h"
#include "sdk/kit/plugin.h"

int64_t rfc3339_parse_ms(const char *text)
{
    struct tm parts = { 0 };
    const char *rest = text ? strptime(text, "%Y-%m-%dT%H:%M:%S", &parts) : NULL;
    int hours = 0, minutes = 0, ms = 0;
    char sign = '+';
    if (!rest)
        return 0;
    if (*rest == '.')
        for (int unit = 100; *++rest >= '0' && *rest <= '9'; unit /= 10)
            ms += (*rest - '0') * unit;
    if (strcmp(rest, "Z") && strcmp(rest, "UTC") && sscanf(rest, "%c%2d:%2d", &sign, &hours, &minutes) != 3)
        return 0;
    int64_t offset_s = (hours * 60 + minutes) * 60;
    return ((int64_t)timegm(&parts) - (sign == '-' ? -offset_s : offset_s)) * 1000 + ms;
}

int64_t rfc3339_parse(const char *text)
{
    return rfc3339_parse_ms(text) / 1000 * 1000;
}

const char *rfc3339_format(struct memories_call *call, int64_t time_ms)
{
    return plugin_format(call, "%s", CLOCK_TEXT(time_ms, false));
}
