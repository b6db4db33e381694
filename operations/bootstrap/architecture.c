/* architecture.c - whether the nodes' processors can run what a spec brings to them, see bootstrap.h */
#include "operations/bootstrap/bootstrap.h"
#include "operations/bootstrap/notes.h"

#include <fnmatch.h>
#include <string.h>

#include "common/product/architecture.h"
#include "common/product/bundle.h"
#include "common/product/gateway.h"
#include "common/product/installation.h"
#include "core/base/error.h"
#include "core/store/resource.h"
#include "operations/bootstrap/shipment.h"

struct knowledge {
    json_object *config;
    json_object *rules;  /* "architecture" of the provider's description */
    json_object *chosen; /* choices.nodes; NULL: the provider has not been asked */
    const char *own;     /* of this machine, if the nodes run on it; else NULL */
    bool needs_programs; /* the nodes are new, and have only what is shipped to them */
};

static const char *by_machine_type(json_object *rules, const char *type)
{
    json_each_string(json_get_array(rules, "arm64_types"), pattern)
        if (!fnmatch(pattern, type, FNM_CASEFOLD))
            return "arm64";
    return NULL;
}

/* NULL: it is not known. */
static const char *architecture_of(const struct knowledge *known, json_object *node)
{
    if (known->own)
        return known->own;
    const char *chosen = json_get_string(json_get(known->chosen, json_get_string(node, "name")), "architecture");
    if (chosen || !known->rules)
        return chosen;
    const char *type = json_get_string(json_get(node, "machine"), json_get_string(known->rules, "type_key"));
    const char *asked = json_get_string(json_get(json_get(node, "hardware"), "cpu"), "architecture");
    return asked ? asked : type ? by_machine_type(known->rules, type) : json_get_string(known->rules, "default");
}

static struct knowledge gather_knowledge(json_object *description, json_object *choices)
{
    json_object *rules = json_get_object(description, "architecture");
    return (struct knowledge){ .rules = rules,
                               .chosen = json_get_object(choices, "nodes"),
                               .own = json_get_bool(rules, "of_this_machine", false) ? architecture_own() : NULL };
}

const char *architecture_expected(json_object *spec, json_object *description, json_object *choices)
{
    const struct knowledge known = gather_knowledge(description, choices);
    const char *shared = NULL;
    json_each(json_get_array(spec, "nodes"), node) {
        const char *architecture = architecture_of(&known, node);
        if (!architecture)
            architecture = json_get_string(known.rules, "default");
        if (!architecture || (shared && strcmp(architecture, shared)))
            return NULL;
        shared = architecture;
    }
    return shared;
}

/* "node1", or the host that it is on. New string. */
static char *describe_machine(const struct knowledge *known, json_object *node)
{
    const char *name = json_get_string(node, "name"), *host = json_get_string(json_get(known->chosen, name), "ssh");
    return host ? text_format("the host %s", host) : strdup(known->own ? "this machine" : name);
}

/* Where the provider has machine types, another type is a way out too. New string; NULL without memory. */
static char *offer_types(const struct knowledge *known, const char *remedy, const char *architecture)
{
    if (remedy && known->rules && !known->own)
        return text_format(
            "%s, or choose a machine type or a value of hardware.cpu.architecture that gives the node %s "
            "CPUs",
            remedy, architecture);
    return remedy ? strdup(remedy) : NULL;
}

/* ---- What the topology brings ---- */

static bool is_unset_or_same(json_object *executable, const char *key, json_object *value)
{
    return !json_get(executable, key) || json_equal(json_get(executable, key), value);
}

/* NULL: it is built on a node whose architecture is not known. */
static const char *architecture_needed(const struct knowledge *known, json_object *nodes, json_object *executable)
{
    const char *builder = json_get_string(executable, "built_on");
    json_object *node = builder ? json_find(nodes, "name", builder) : NULL;
    return node ? architecture_of(known, node) : json_get_string(executable, "architecture");
}

/* A node that is meant to run it, and can't; NULL: all is well. */
static json_object *find_misfit(const struct knowledge *known, json_object *nodes, json_object *executable,
                                const char *needs)
{
    json_object *misfit = NULL;
    json_each(nodes, node) {
        if (!is_unset_or_same(executable, "role", json_get(node, "role")) ||
            !is_unset_or_same(executable, "node", json_get(node, "name")))
            continue;
        const char *architecture = architecture_of(known, node);
        if (architecture && strcmp(architecture, needs))
            misfit = misfit ? misfit : node;
        else if (json_get_bool(executable, "one_is_enough", false))
            return NULL;
    }
    return misfit;
}

static int refuse(const struct knowledge *known, json_object *node, json_object *executable, const char *needs,
                  memories_error **error)
{
    const char *has = architecture_of(known, node);
    const char *given = json_get_string(executable, "hint");
    AUTO_FREE char *machine = describe_machine(known, node),
                   *usual = text_format("use a program that was built for %s", has);
    AUTO_FREE char *hint = offer_types(known, given && !known->own ? given : usual, needs);
    if (!machine || !hint)
        return error_no_memory(error);
    error_set(error, MEMORIES_INVALID, "%s is for %s CPUs, and %s is %s", json_get_string(executable, "what"), needs,
              machine, has);
    error_where(error, "%s", json_get_string(executable, "where"));
    error_hint(error, "%s", hint);
    return MEMORIES_INVALID;
}

static int check_executables(const struct knowledge *known, json_object *spec, memories_error **error)
{
    json_object *nodes = json_get_array(spec, "nodes");
    json_each(json_get_array(spec, "executables"), executable) {
        const char *needs = architecture_needed(known, nodes, executable);
        json_object *misfit = needs ? find_misfit(known, nodes, executable, needs) : NULL;
        if (misfit)
            return refuse(known, misfit, executable, needs, error);
    }
    return 0;
}

/* ---- What the core ships ---- */

#define FOR_OTHER "the %s of this installation is for %s CPUs, and %s is %s"

/* A program of this installation that a node is to get. */
struct shipped {
    const char *name;  /* also that of its package */
    bool is_folder;    /* the program is the file of the same name in it */
    const char *where; /* the key that asks for it */
    const char *lack;  /* what the node does without it; NULL: it is needed */
};

/* A note where something stands in for the program, and else a refusal. problem, hint: NULL without memory. */
static int tell_lack(const struct shipped *shipped, int code, const char *problem, const char *hint, json_object *notes,
                     memories_error **error)
{
    if (!problem || !hint)
        return error_no_memory(error);
    if (shipped->lack) {
        AUTO_FREE char *text = text_format("%s, so it %s; %s", problem, shipped->lack, hint);
        return notes_add(notes, shipped->where, text) ? error_no_memory(error) : 0;
    }
    error_set(error, code, "%s", problem);
    error_where(error, "%s", shipped->where);
    error_hint(error, "%s", hint);
    return code;
}

static char *remedy_for_other(const struct shipped *shipped, const char *architecture)
{
    if (bundle_exists())
        return architecture_package_remedy(architecture, shipped->name);

    /* A build without a sysroot, like that of Debian's packages, has all but the worker. */
    if (shipped->is_folder && architecture_has(architecture, GATEWAY_PROGRAM))
        return text_format("copy the build for %s CPUs as described in docs/sdk/installing-from-source.md",
                           architecture);
    return architecture_remedy(architecture);
}

static int check_shipped(const struct knowledge *known, json_object *node, const struct shipped *shipped,
                         json_object *notes, memories_error **error)
{
    const char *name = shipped->name, *has = architecture_of(known, node);
    AUTO_FREE char *file = shipped->is_folder ? text_format("%s/%s", name, name) : strdup(name);
    AUTO_FREE char *path = file ? architecture_path(NULL, file) : NULL;
    if (!path || architecture_has(has, file))
        return path ? 0 : error_no_memory(error);
    const char *built_for = architecture_of_program(path), *what = text_after(name, "memories-");
    if (!built_for && !bundle_exists())
        built_for = architecture_own();
    if (has && built_for && strcmp(has, built_for)) {
        AUTO_FREE char *machine = describe_machine(known, node);
        AUTO_FREE char *problem = machine ? text_format(FOR_OTHER, what ? what : name, built_for, machine, has) : NULL;
        AUTO_FREE char *remedy = remedy_for_other(shipped, has);
        AUTO_FREE char *hint = offer_types(known, remedy, built_for);
        return tell_lack(shipped, MEMORIES_INVALID, problem, hint, notes, error);
    }
    if (!known->needs_programs || !access(path, F_OK))
        return 0;
    AUTO_FREE char *problem = text_format(MISSING_PACKAGE "%s needs", name, json_get_string(node, "name"));
    AUTO_FREE char *hint = architecture_package_remedy(has, name);
    return tell_lack(shipped, MEMORIES_UNSUPPORTED, problem, hint, notes, error);
}

/* is_noted: another node has got a note, which stands for all. */
static int check_node(const struct knowledge *known, json_object *node, bool is_noted, json_object *notes,
                      memories_error **error)
{
    const struct shipped gateway = { .name = GATEWAY_PROGRAM, .where = gateway_config_key(known->config) };
    json_object *shipment = shipment_of(node), *stand_in = shipment_stand_in(shipment);
    json_object *files = json_get_array(shipment, "files");
    const char *where = stand_in ? json_get_string(stand_in, "where") : "config";
    const struct shipped folder = { .name = json_get_string(shipment, "program"), .is_folder = true, .where = where };
    int failed = gateway_is_wanted(node) ? check_shipped(known, node, &gateway, notes, error) : 0;
    if (!failed && folder.name)
        failed = check_shipped(known, node, &folder, notes, error);
    for (size_t i = 0; !failed && stand_in && !is_noted && i < json_count(files); i++) {
        const struct shipped file = { .name = json_get_string(json_at(files, i), "program"),
                                      .where = where,
                                      .lack = json_get_string(stand_in, "lack") };
        failed = file.name ? check_shipped(known, node, &file, notes, error) : 0;
    }
    return failed;
}

int architecture_check(json_object *config, json_object *spec, json_object *description, json_object *choices,
                       bool is_first, json_object *notes, memories_error **error)
{
    struct knowledge known = gather_knowledge(description, choices);
    known.config = config;
    known.needs_programs = is_first && !json_get_bool(choices, "own_programs", false);
    if (json_get_bool(known.rules, "of_this_machine", false))
        return known.own ? check_executables(&known, spec, error) : 0;
    int failed = check_executables(&known, spec, error);
    size_t former_notes = json_count(notes);
    json_each_while(json_get_array(spec, "nodes"), node, !failed)
        failed = check_node(&known, node, json_count(notes) > former_notes, notes, error);
    return failed;
}

int architecture_tell_lacking(json_object *request)
{
    const char *other = text_equals(architecture_own(), "arm64") ? "x86_64" : "arm64";
    AUTO_FREE char *remedy = architecture_has(other, GATEWAY_PROGRAM) ? NULL : architecture_remedy(other);
    return remedy && json_set_string(json_set_new_object(request, "lacking"), other, remedy);
}
