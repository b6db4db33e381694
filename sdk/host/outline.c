/* outline.c - the kit's part of a spec, for a topology that is a program, see executable.h */
#include "sdk/host/executable.h"

#include <memories/kit.h>

#include "common/base/json.h"
#include "common/base/text.h"

static int32_t add_network(struct spec *spec, json_object *wanted)
{
    struct spec_opening *openings = plugin_allocate(spec->call, json_count(wanted) * sizeof *openings);
    for (size_t i = 0; i < json_count(wanted); i++) {
        json_object *opening = json_at(wanted, i), *numbers = json_get(opening, "ports");
        int *ports = plugin_allocate(spec->call, json_count(numbers) * sizeof *ports);
        if (!openings || !ports)
            return plugin_no_memory(spec->call);
        for (size_t k = 0; k < json_count(numbers); k++)
            ports[k] = json_object_get_int(json_at(numbers, k));
        openings[i] =
            (struct spec_opening){ json_get_string(opening, "name"), json_get_string_or(opening, "protocol", "tcp"),
                                   json_get_string(opening, "source"), ports, json_count(numbers) };
    }
    return spec_network(spec, openings, json_count(wanted));
}

/* The members of the outline's node go over those of the configuration. */
static void add_node(struct spec *spec, json_object *node)
{
    spec_add_node(spec, json_get_string(node, "name"), json_get_string(node, "role"), NULL);
    spec_expect_clients(spec);
    spec->failed |= json_set_all(json_at(spec->nodes, json_count(spec->nodes) - 1), node);
}

/* Each node gets a gateway. */
static int32_t add_balancer(struct spec *spec, json_object *wanted)
{
    size_t count = json_count(wanted);
    struct balancer_offer *offers = plugin_allocate(spec->call, count * sizeof *offers);
    struct balancer_primary *primaries = plugin_allocate(spec->call, count * sizeof *primaries);
    for (size_t i = 0; i < count; i++) {
        json_object *offer = json_at(wanted, i), *primary = json_get(offer, "primary");
        const char *const *targets = executable_words(spec->call, json_get(primary, "targets"));
        if (!offers || !primaries || !targets)
            return plugin_no_memory(spec->call);
        primaries[i] = (struct balancer_primary){ targets,
                                                  json_count(json_get(primary, "targets")),
                                                  (int)json_get_int(primary, "check_port", 0),
                                                  (int)json_get_int(primary, "direct_port", 0),
                                                  json_get(primary, "check_steps"),
                                                  json_get_bool(primary, "check_tls", false) };
        offers[i] =
            (struct balancer_offer){ (int)json_get_int(offer, "port", 0), json_get_string(offer, "target"),
                                     json_get_string(offer, "check"), .primary = primary ? &primaries[i] : NULL };
    }
    struct balancer_setup setup;
    spec_open(spec,
              &(struct spec_opening){ "memories-receiver", "tcp", SPEC_OPERATORS, &(int){ SPEC_RECEIVER_PORT }, 1 });
    int32_t code =
        balancer_plan(&setup, spec, &(struct balancer_options){ offers, count, BALANCER_NODE_DIRECTORY, true });
    json_each_while(spec->nodes, node, !code) {
        balancer_add_to_node(&setup, spec, json_get(node, "bootstrap"));
        balancer_add_member(spec, json_get_string(node, "name"));
    }
    return code;
}

int32_t executable_plan(struct memories_call *call, const char *request, const char *topology, json_object *outline)
{
    AUTO_SPEC struct spec spec;
    int32_t code = spec_begin(&spec, call, request, topology);
    if (!code)
        code = add_network(&spec, json_get(outline, "openings"));
    if (code)
        return code;
    json_each(json_get(outline, "nodes"), node)
        add_node(&spec, node);
    json_each_string(json_get(outline, "warnings"), warning)
        spec_warn(&spec, "%s", warning);
    json_each_member(outline, key, value)
        if (!text_is_listed(key, (const char *const[]){ "nodes", "openings", "offers", NULL }))
            spec.failed |= json_set(spec.document, key, json_ref(value));
    if (json_get(outline, "offers") && balancer_is_wanted(&spec))
        code = add_balancer(&spec, json_get(outline, "offers"));
    return code ? code : spec_finish(&spec);
}
