/* fabric_guest.c - adds and removes a guest's address and ports, see fabric_guest.h */
#include "plugins/providers/local/fabric_guest.h"

#include "common/base/json.h"
#include "plugins/providers/local/fabric_change.h"
#include "plugins/providers/local/rootless.h"

/* ip refuses to delete a missing address, so it is added in any case. */
static int32_t set_guest(const struct fabric *fabric, const struct fabric_guest *guest, bool stays,
                         struct problem *problem)
{
    AUTO_BUFFER struct buffer script = { 0 };
    AUTO_JSON json_object *ports = stays ? json_ref(guest->ports) : json_object_new_array();
    if (!ports)
        return problem_no_memory(problem);

    const char *address = ADDRESS_TEXT(guest->address);
    if (guest->address)
        buffer_printf(&script, "addr replace %s/32 dev lo\n", address);
    if (guest->address && !stays)
        buffer_printf(&script, "addr del %s/32 dev lo\n", address);
    if (fabric_run_ip(fabric, true, &script, "change the addresses of the network's namespace", problem))
        return problem->code;

    const struct relayed_node relayed = { guest->name, guest->address, guest->access };
    return fabric->holder ? relays_set(fabric->holder, &relayed, ports, problem) : 0;
}

int32_t fabric_add_guest(const struct local *local, const struct fabric_guest *guest, struct problem *problem)
{
    AUTO_FABRIC struct fabric fabric = { 0 };
    return fabric_begin(local, &fabric, problem) ? problem->code : set_guest(&fabric, guest, true, problem);
}

int32_t fabric_remove_guest(const struct local *local, const struct fabric_guest *guest, struct problem *problem)
{
    AUTO_FABRIC struct fabric fabric = { 0 };
    if (fabric_begin(local, &fabric, problem))
        return problem->code;
    return fabric_space_exists(&fabric, fabric.names.space) ? set_guest(&fabric, guest, false, problem) : 0;
}
