/* own_programs.c - the programs of this installation that shipments need, see own_programs.h */
#include "core/realize/own_programs.h"

#include <stdlib.h>

#include "common/installation.h"
#include "core/base/cleanup.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/text.h"
#include "core/bootstrap/server.h"
#include "core/bootstrap/shipment.h"
#include "core/bundle/pack.h"

/* The gateway is the server's program with other options. */
static bool needs_server(json_object *shipment)
{
    return shipment_is_server(shipment) || shipment_has_gateway(shipment);
}

/* Packs a file or folder of the installation. Returns the reference, a new string. */
static char *pack_installed(struct own_programs *programs, const char *name, memories_context *context,
                            memories_error **error)
{
    if (!programs->intake && !(programs->intake = intake_open(context->state_dir, error)))
        return NULL;
    AUTO_FREE char *path = text_format("%s/%s", installed_images().path, name);
    AUTO_MANIFEST struct manifest manifest = { 0 };
    char digest[BUNDLE_DIGEST_BYTES];
    const struct tree tree = { path, true, context->state_dir, &context->cancel };
    if (!path)
        return error_null(error);
    if (pack_tree(&tree, programs->intake, &manifest, digest, error))
        return NULL;
    char *reference = text_format(BUNDLE_PREFIX "%s", digest);
    return reference ? reference : error_null(error);
}

int own_programs_pack(struct own_programs *programs, memories_context *context, json_object *nodes,
                      memories_error **error)
{
    bool wants_server = false, wants_worker = false;
    for (size_t i = 0; i < json_count(nodes); i++) {
        json_object *shipment = shipment_of(json_object_array_get_idx(nodes, i));
        wants_server |= needs_server(shipment);
        wants_worker |= shipment_has_worker(shipment);
    }
    if (wants_server && !(programs->server = pack_installed(programs, SERVER_NAME, context, error)))
        return MEMORIES_FAILED;
    if (wants_worker && !(programs->worker = pack_installed(programs, WORKER_NAME, context, error)))
        return MEMORIES_FAILED;
    return 0;
}

void own_programs_close(struct own_programs *programs)
{
    intake_close(programs->intake);
    free(programs->server);
    free(programs->worker);
}

int own_programs_add(const struct own_programs *programs, json_object *shipment)
{
    if (shipment_has_worker(shipment) && json_set_string(shipment, "directory", programs->worker))
        return MEMORIES_NO_MEMORY;
    if (!needs_server(shipment))
        return 0;
    json_object *file = json_object_new_object();
    return json_add(json_ensure_array(shipment, "files"), file) || json_set_string(file, "path", SERVER_SHIPPED_PATH) ||
           json_set_string(file, "source", programs->server) || json_set_string(file, "mode", "0755");
}
