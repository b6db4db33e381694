/* fuzz_routes.c - the settings of a node's gateway: none that are accepted can add a word to HAProxy's files */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/service/program/text_file.h"
#include "node/ingress/configuration.h"
#include "node/ingress/proxy.h"
#include "node/ingress/site_rules.h"

#define VARIED_BYTES_MAX 1000

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* In place of the real one, so that no file is opened: each has its path as its text. */
int text_file_read(const char *path, char **text, struct problem *problem)
{
    return (*text = strdup(path)) ? 0 : problem_no_memory(problem);
}

static void demand_plain(const char *text)
{
    for (; text && *text; text++)
        if (*text <= ' ' || *text > '~' || strchr("\"'\\#;$", *text))
            abort();
}

static void check_route(const struct settings *settings, const struct ingress_route *route)
{
    AUTO_ARENA struct arena arena = { 0 };
    struct ingress_route copy;
    demand_plain(route->path);
    demand_plain(route->check);
    demand_plain(route->check_host);
    demand_plain(route->redirect_to);
    for (size_t i = 0; i < route->name_count; i++) {
        demand_plain(route->names[i]);
        if (!sites_find_name(&settings->sites, route->names[i]) ||
            route_find_by_name(settings, route->names[i], route->path) != route)
            abort();
    }
    if (route_remember(route, &arena, &copy) &&
        (route_find_counterpart(settings, &copy) != route || !routes_check_alike(&copy, route)))
        abort();
}

static void check_settings(const char *text)
{
    AUTO_BUFFER struct buffer files = { 0 };
    struct settings settings;
    struct problem problem;
    if (!settings_read(text, &settings, &problem)) {
        struct haproxy_setup setup = { .settings = &settings, .open_files = INGRESS_OPEN_FILES_MIN };
        for (size_t i = 0; i < settings.route_count; i++)
            check_route(&settings, &settings.routes[i]);
        if (settings.trusted_proxies &&
            settings.trusted_proxies[strspn(settings.trusted_proxies, "0123456789abcdefABCDEF.:/\n")])
            abort();
        ingress_write_configuration(&files, &setup, NULL);
        site_rules_write_routes(&files, &settings);
    }
    settings_clear(&settings);
}

/* The same text as a record of HAProxy's log, which gives one line or none. */
static void check_record(const char *text)
{
    AUTO_BUFFER struct buffer line = { 0 };
    AUTO_FREE char *record = strndup(text, strcspn(text, "\n"));
    if (record)
        request_log_word(record, &line);
    if (!line.failed && line.length && strchr(line.data, '\n') != line.data + line.length - 1)
        abort();
}

/* Each byte is also replaced by some that mean something to HAProxy, so that a small corpus reaches each check. */
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    AUTO_FREE char *text = strndup((const char *)data, size);
    if (!text)
        return 0;
    check_settings(text);
    check_record(text);
    for (char *at = text; *at && size <= VARIED_BYTES_MAX; at++) {
        char original = *at;
        for (const char *other = " #'\\"; (*at = *other); other++)
            check_settings(text);
        *at = original;
    }
    return 0;
}
