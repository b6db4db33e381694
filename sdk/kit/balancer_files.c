/* balancer_files.c - the files of a gateway: its settings, certificates and keys, see balancer.h */
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/product/sites.h"
#include "sdk/kit/balancer.h"

/* The settings, the default certificate, the deployment's CA and four for ACME; one for each port, two for each site.
 */
#define FILES_MAX (7 + GATEWAY_ROUTES_MAX + 2 * GATEWAY_SITES_MAX)

int32_t balancer_begin_files(struct balancer_setup *plan, struct spec *spec, const struct balancer_options *options)
{
    *plan = (struct balancer_setup){ .files = plugin_allocate(spec->call, FILES_MAX * sizeof *plan->files) };
    if (!plan->files || !balancer_add_file(plan, spec, options, BALANCER_SETTINGS_FILE, "{}"))
        return plugin_no_memory(spec->call);
    return MEMORIES_OK;
}

const char *balancer_add_file(struct balancer_setup *plan, struct spec *spec, const struct balancer_options *options,
                              const char *name, const char *content)
{
    const char *path = name ? plugin_format(spec->call, "%s%s", options->directory, name) : NULL;
    spec->failed |= !path || !content;
    plan->files[plan->file_count++] = (struct balancer_file){ .path = path, .content = content };
    return path;
}

const char *balancer_add_secret(struct balancer_setup *plan, struct spec *spec, const struct balancer_options *options,
                                const char *reference)
{
    const char *name = reference ? plugin_format(spec->call, "sites-%s", reference + strlen(SITES_SECRET)) : NULL;
    return balancer_add_file(plan, spec, options, name, reference);
}

const char *balancer_write_settings(struct spec *spec, json_object *settings)
{
    AUTO_FREE char *text = settings ? json_write(settings, JSON_C_TO_STRING_NOSLASHESCAPE) : NULL;
    const char *copy = plugin_copy(spec->call, text);
    spec->failed |= !copy;
    return copy;
}

static json_object *read_settings(const struct balancer_setup *plan, const struct spec *spec)
{
    return spec->failed ? NULL : json_tokener_parse(plan->files[0].content);
}

void balancer_set_fallbacks(struct balancer_setup *plan, struct spec *spec, json_object *fallbacks)
{
    AUTO_JSON json_object *settings = read_settings(plan, spec);
    json_object *lists[] = { json_get(settings, "routes"), json_get(json_get(settings, "sites"), "routes") };
    for (size_t i = 0; i < ARRAY_COUNT(lists); i++)
        for (size_t k = 0; k < json_count(lists[i]); k++)
            spec->failed |= json_set(json_at(lists[i], k), "fallbacks", json_ref(fallbacks));
    plan->files[0].content = balancer_write_settings(spec, settings);
}

void balancer_set_health(struct balancer_setup *plan, struct spec *spec, json_object *health)
{
    AUTO_JSON json_object *settings = read_settings(plan, spec);
    spec->failed |= json_set_new(settings, "health", json_ref(health));
    plan->files[0].content = balancer_write_settings(spec, settings);
}

void balancer_set_acme(struct balancer_setup *plan, struct spec *spec, const char *key, json_object *value)
{
    AUTO_JSON json_object *settings = read_settings(plan, spec);
    if (json_get(settings, "acme"))
        spec->failed |= json_set_new(json_get(settings, "acme"), key, json_ref(value));
    plan->files[0].content = balancer_write_settings(spec, settings);
}
