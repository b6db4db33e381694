/* compatibility.c - what can pass from one configuration to another, see transfer.h */
#include "operations/transfer/transfer.h"

#include "core/base/json.h"
#include "operations/blueprint/used.h"

static bool is_topology(struct transfer_side side, const char *name)
{
    return text_equals(side.topology, name);
}

static bool has_workload(struct transfer_side side)
{
    return (is_topology(side, "standalone") || is_topology(side, "swarmed")) && json_get(side.config, "workload");
}

struct transfer_side transfer_side_of_spec(const char *topology, json_object *config, json_object *spec)
{
    return (struct transfer_side){ topology, config, json_get(spec, "own_program"), .used = uses_get(spec, "used") };
}

/* The rules of the topologies of 1.1.0 and earlier, whose backups do not tell it. */
static bool older_backup_has_server(struct transfer_side side)
{
    bool is_asked_for = json_get(side.config, "server");
    if (is_topology(side, "standalone"))
        return !has_workload(side);
    if (is_topology(side, "swarmed"))
        return is_asked_for || (!has_workload(side) && !json_get(side.config, "services"));
    return is_topology(side, "consensus") && is_asked_for;
}

struct transfer_side transfer_side_of_backup(json_object *header)
{
    struct transfer_side side = { .topology = json_get_string_or(header, "topology", "unknown"),
                                  .config = json_get(header, "config"),
                                  .used = json_get_object(header, "used"),
                                  .surroundings = header };
    side.has_server = json_get_bool(header, "has_server", older_backup_has_server(side));
    return side;
}

enum transfer_content transfer_content_of(struct transfer_side from, struct transfer_side to)
{
    if (from.has_server && to.has_server)
        return TRANSFER_NOTES;
    return has_workload(from) && has_workload(to) ? TRANSFER_FILES : TRANSFER_NOTHING;
}
