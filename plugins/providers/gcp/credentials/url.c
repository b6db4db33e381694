/* url.c - which places may be told a secret, or asked for one, see sources.h */
#include "plugins/providers/gcp/credentials/sources.h"

#include <string.h>
#include <strings.h>

#include "common/base/cleanup.h"

/* A label of `service`'s host: its name, or that beside the name of a region or of a private endpoint. */
static bool names_service(const char *label, size_t label_length, const char *service)
{
    size_t length = strlen(service);
    if (label_length < length)
        return false;
    const char *end = label + label_length - length;
    bool begins = !strncasecmp(label, service, length), ends = !strncasecmp(end, service, length);
    return label_length == length ? begins : (begins && label[length] == '-') || (ends && end[-1] == '-');
}

bool gcp_url_is_service(const char *url, const char *service, const char *universe)
{
    struct url_place place = url_read(url);
    size_t length = strlen(universe);
    if (!place.is_https || place.length <= length + 1 || place.host[place.length - length - 1] != '.' ||
        strncasecmp(place.host + place.length - length, universe, length) != 0)
        return false;
    const char *end = place.host + place.length - length - 1;
    for (const char *label = place.host; label < end;) {
        const char *dot = memchr(label, '.', (size_t)(end - label));
        const char *next = dot ? dot : end;
        if (names_service(label, (size_t)(next - label), service))
            return true;
        label = next + 1;
    }
    return false;
}

bool gcp_url_is_host(const char *url, const char *host)
{
    struct url_place place = url_read(url);
    return url_host_is(&place, host) && place.is_https;
}

bool gcp_url_is_metadata(const char *url)
{
    static const char *const names[] = { "169.254.169.254", "[fd00:ec2::254]", "[fd20:ce::254]",
                                         "metadata.google.internal" };
    struct url_place place = url_read(url);
    for (size_t i = 0; i < ARRAY_COUNT(names); i++)
        if (url_host_is(&place, names[i]))
            return true;
    return url_is_loopback(url);
}
