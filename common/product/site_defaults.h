/* site_defaults.h - the settings of a gateway without the rule site_features (docs/operating/defaults.md) */
#ifndef COMMON_PRODUCT_SITE_DEFAULTS_H
#define COMMON_PRODUCT_SITE_DEFAULTS_H

#include "common/base/json.h"

/* A gateway that only passes TCP on sees no requests. */
static inline bool gateway_settings_have_http(json_object *settings)
{
    json_object *routes = json_get(settings, "routes");
    return json_get(settings, "sites") || json_find(routes, "protocol", "http") ||
           json_find(routes, "protocol", "auto");
}

/* Turns off the features that the settings don't mention. Non-zero: no memory. */
static inline int gateway_settings_disable_features(json_object *settings)
{
    json_each(json_get(json_get(settings, "sites"), "routes"), route)
        if (!json_get(route, "compress") && json_set_bool(route, "compress", false))
            return -1;
    if (!json_get(settings, "request_log") && json_set_string(settings, "request_log", "off"))
        return -1;

    bool offers_http2 = json_get_bool(settings, "http2", false);
    bool reuses = json_get_bool(settings, "reuse_connections", false);
    return json_fill(settings, JSON_BOOL("http2", offers_http2), JSON_BOOL("reuse_connections", reuses),
                     JSON_BOOL("retry_reads", true));
}

#endif
