/* own_programs.c - the programs of this installation that shipments need, see own_programs.h */
#include "operations/node/own_programs.h"

#include <errno.h>
#include <unistd.h>

#include "common/product/architecture.h"
#include "common/product/installation.h"
#include "common/product/omission.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/bootstrap/shipment.h"
#include "operations/bundle/pack.h"

static int pack_once(struct own_programs *programs, const char *path, memories_context *context, memories_error **error)
{
    if (json_get(programs->packed, path))
        return 0;
    if (!programs->intake && !(programs->intake = intake_open(context->state_dir, error)))
        return MEMORIES_FAILED;
    AUTO_MANIFEST struct manifest manifest = { 0 };
    char digest[BUNDLE_DIGEST_BYTES];
    const struct tree tree = { path, true, context->state_dir, .cancel = &context->cancel };
    if (pack_tree(&tree, programs->intake, &manifest, digest, error))
        return MEMORIES_FAILED;
    return json_set_format(programs->packed, path, BUNDLE_PREFIX "%s", digest) ? error_no_memory(error) : 0;
}

/* name: of a file or folder of the installation. */
static int pack_for_node(struct own_programs *programs, memories_context *context, json_object *choices,
                         const char *node, const char *name, memories_error **error)
{
    struct omission omission;
    if (omission_of_program(name, &omission))
        return error_with_hint(error, MEMORIES_UNSUPPORTED, omission.hint, "%s, which %s needs", omission.problem,
                               node);

    const char *architecture = json_get_string(json_get(json_get(choices, "nodes"), node), "architecture");
    AUTO_FREE char *path = architecture_path(architecture, name);
    if (path && access(path, F_OK) && errno == ENOENT) {
        /* Each comes in a package of its own name. */
        error_set(error, MEMORIES_UNSUPPORTED, MISSING_PACKAGE "a node needs", name);
        error_cause(error, "there is no %s", path);
        AUTO_FREE char *remedy = architecture_package_remedy(architecture, name);
        if (remedy)
            error_hint(error, "%s", remedy);
        return MEMORIES_UNSUPPORTED;
    }
    int failed = path ? pack_once(programs, path, context, error) : error_no_memory(error);
    if (failed)
        return failed;
    json_object *of_node = json_ensure_object(programs->of_nodes, node);
    return json_set(of_node, name, json_ref(json_get(programs->packed, path))) ? error_no_memory(error) : 0;
}

static bool are_replaced(json_object *record)
{
    json_object *decision = pending_get(record, PENDING_PROGRAMS);
    if (decision)
        return json_object_get_boolean(decision);

    /* An earlier release may have begun the update. */
    return !record_has_worked(record) || pending_changes_programs(record);
}

int own_programs_pack(struct own_programs *programs, memories_context *context, json_object *record,
                      memories_error **error)
{
    json_object *nodes = record_nodes(record), *choices = record_choices(record);
    programs->are_kept = !are_replaced(record);
    programs->packed = json_object_new_object();
    programs->of_nodes = json_object_new_object();
    int failed = programs->packed && programs->of_nodes ? 0 : error_no_memory(error);
    json_each_while(nodes, node, !failed) {
        json_object *shipment = shipment_of(node);
        const char *name = json_get_string(node, "name");
        json_each_while(json_get_array(shipment, "files"), file, !failed) {
            const char *program = json_get_string(file, "program");
            failed = program ? pack_for_node(programs, context, choices, name, program, error) : 0;
        }
        if (!failed && json_get(shipment, "program"))
            failed = pack_for_node(programs, context, choices, name, json_get_string(shipment, "program"), error);
    }
    return failed;
}

void own_programs_close(struct own_programs *programs)
{
    intake_close(programs->intake);
    json_object_put(programs->packed);
    json_object_put(programs->of_nodes);
}

static int add_kept(json_object *shipment, const char *path)
{
    return json_add_string(json_ensure_array(json_ensure_object(shipment, "occasion"), "kept_programs"), path);
}

static int list_kept(json_object *shipment)
{
    json_each(json_get_array(shipment, "files"), file)
        if (json_get(file, "program") && add_kept(shipment, json_get_string(file, "path")))
            return MEMORIES_NO_MEMORY;
    return json_get(shipment, "program") ? add_kept(shipment, "%p") : 0;
}

int own_programs_add(const struct own_programs *programs, const char *node, json_object *shipment)
{
    if (programs->are_kept && list_kept(shipment))
        return MEMORIES_NO_MEMORY;

    json_object *of_node = json_get(programs->of_nodes, node);
    const char *folder = json_get_string(shipment, "program");
    int failed = folder && json_set_string(shipment, "directory", json_get_string(of_node, folder));
    json_object_object_del(shipment, "program");
    json_each_while(json_get_array(shipment, "files"), file, !failed) {
        const char *program = json_get_string(file, "program");
        failed = program && (json_set_string(file, "source", json_get_string(of_node, program)) ||
                             (!json_get(file, "mode") && json_set_string(file, "mode", "0755")));
        json_object_object_del(file, "program");
    }
    return failed;
}

/* ---- Updates ---- */

static int add_name(json_object *names, json_object *shipped)
{
    const char *program = json_get_string(shipped, "program");
    return program ? json_set_bool(names, program, true) : 0;
}

json_object *own_programs_names(json_object *spec)
{
    AUTO_JSON json_object *names = json_object_new_object();
    int failed = !names;
    json_each_while(json_get_array(spec, "nodes"), node, !failed) {
        json_object *shipment = shipment_of(node);
        failed = add_name(names, shipment);
        json_each_while(json_get_array(shipment, "files"), file, !failed)
            failed = add_name(names, file);
    }
    return failed ? NULL : json_keys(names);
}

static bool are_shipped(json_object *record)
{
    json_each(record_nodes(record), node) {
        json_object *shipment = shipment_of(node);
        if (json_get(shipment, "program") || json_find_having(json_get_array(shipment, "files"), "program"))
            return true;
    }
    return false;
}

int own_programs_begin_update(json_object *changes, json_object *record, bool replaces)
{
    if (!are_shipped(changes))
        return pending_put(changes, record, PENDING_PROGRAMS, NULL);

    json_object *decision = json_object_new_boolean(replaces || are_replaced(record));
    return decision ? pending_put(changes, record, PENDING_PROGRAMS, decision) : MEMORIES_NO_MEMORY;
}

int own_programs_end_update(json_object *changes, json_object *record)
{
    bool were_replaced = json_object_get_boolean(pending_get(record, PENDING_PROGRAMS));
    return were_replaced ? pending_put(changes, record, PENDING_PROGRAMS, NULL) : 0;
}
