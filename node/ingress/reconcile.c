/* reconcile.c - takes servers in and out by HAProxy's commands, see generation.h */
#include "node/ingress/generation.h"

#include <string.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"

struct reconciliation {
    const char *directory;
    const struct backend *backend;
    bool *has_changed;
    size_t next_unused[ROLE_COUNT]; /* no slot before this index is left for the role */
    size_t next_number;
};

static int disable_server(struct reconciliation *pass, const struct slot *slot, struct problem *problem)
{
    char path[SERVER_PATH_BYTES];
    *pass->has_changed = true;
    if (pass->backend->mode == MODE_ENTRY &&
        runtime_run(pass->directory, NULL, problem, "clear map " ENTRY_SERVERS_FILE, pass->backend->id))
        return problem->status;
    return runtime_run(pass->directory, NULL, problem, "set server %s state maint",
                       slot_path(pass->backend, slot, path));
}

/* A kept connection that is still in use would take later requests to the slot's former address. */
static const struct slot *take_unused_slot(struct reconciliation *pass, enum role role)
{
    while (pass->next_unused[role] < pass->backend->slot_count) {
        const struct slot *slot = &pass->backend->slots[pass->next_unused[role]++];
        bool is_busy = pass->backend->mode == MODE_ENTRY && slot->open + slot->streams;
        if (slot->state == SLOT_UNUSED && slot->server.role == role && !is_busy)
            return slot;
    }
    return NULL;
}

static void write_new_address(struct buffer *commands, const char *path, const char *address)
{
    const char *colon = strrchr(address, ':');
    int brackets = *address == '[';
    buffer_printf(commands, "set server %s addr %.*s port %s", path, (int)(colon - address) - 2 * brackets,
                  address + brackets, colon + 1);
}

/* A server that leaves maintenance counts as working. In the state `drain` it gets no requests until that is undone. */
static int enable_server(struct reconciliation *pass, const struct server *server, struct problem *problem)
{
    AUTO_BUFFER struct buffer commands = { 0 };
    const struct slot *slot = take_unused_slot(pass, server->role);
    if (!slot && pass->backend->has_fixed_slots)
        return 0;
    char path[SERVER_PATH_BYTES];
    slot_path(pass->backend, slot ? slot : &(struct slot){ .server = *server, .number = pass->next_number++ }, path);
    if (slot) {
        write_new_address(&commands, path, server->address);
    } else {
        buffer_printf(&commands, "add server %s", path);
        ingress_write_server(&commands, server);
    }
    if (pass->backend->mode != MODE_ENTRY)
        buffer_printf(&commands, ";enable health %s;set server %s state drain;set server %s health down", path, path,
                      path);
    if (commands.failed)
        return problem_no_memory(problem);
    *pass->has_changed = true;
    return runtime_run(pass->directory, NULL, problem, "%s;set server %s state ready", commands.data, path);
}

/* One thread may queue a request just after another has emptied the queue. This command has the server look again. */
static int wake_queue(const struct reconciliation *pass, const struct slot *slot, struct problem *problem)
{
    char path[SERVER_PATH_BYTES];
    return runtime_run(pass->directory, NULL, problem, "set maxconn server %s %d", slot_path(pass->backend, slot, path),
                       SERVER_REQUESTS_MAX);
}

static bool works_in(const struct backend *backend, const struct server *server)
{
    for (size_t i = 0; i < backend->slot_count; i++)
        if (backend->slots[i].state == SLOT_WORKING && !server_compare(&backend->slots[i].server, server))
            return true;
    return false;
}

/* A twin that works keeps the other one out, so that no program can take over its clients by listening there. */
static bool yields_to_twin(const struct backend *backend, const struct servers *wanted, const struct server *server)
{
    for (const struct server *twin = wanted->items; server->twin_port && twin < wanted->items + wanted->count; twin++)
        if (twin != server && twin->twin_port == server->twin_port && works_in(backend, twin))
            return twin > server || !works_in(backend, server);
    return false;
}

static bool may_serve(const struct backend *backend, const struct servers *wanted, const struct server *server,
                      bool are_held)
{
    return (!are_held || server->role & ROLE_FALLBACK) && !yields_to_twin(backend, wanted, server);
}

int reconcile_servers(const char *directory, const struct backend *backend, const struct servers *wanted, bool are_held,
                      bool *has_changed, struct problem *problem)
{
    struct reconciliation pass = { .directory = directory, .backend = backend, .has_changed = has_changed };
    AUTO_FREE bool *is_there = calloc(wanted->count + 1, sizeof *is_there);
    if (!is_there)
        return problem_no_memory(problem);
    array_each(backend->slots, backend->slot_count, slot) {
        if (slot->number >= pass.next_number)
            pass.next_number = slot->number + 1;
        if (slot->state == SLOT_UNUSED)
            continue;
        const struct server *server = servers_find(wanted, &slot->server);
        bool stays = server && may_serve(backend, wanted, server, are_held);
        if (stays)
            is_there[server - wanted->items] = true;
        if (stays ? backend->held && slot->state == SLOT_WORKING && wake_queue(&pass, slot, problem)
                  : disable_server(&pass, slot, problem))
            return problem->status;
    }
    for (size_t i = 0; i < wanted->count; i++)
        if (!is_there[i] && may_serve(backend, wanted, &wanted->items[i], are_held) &&
            enable_server(&pass, &wanted->items[i], problem))
            return problem->status;
    return 0;
}

/* With too few slots, some targets would get all reads. So it has none then, and its relay takes them. */
int reconcile_entry(const char *directory, const struct backend *entry, const struct backend *checked,
                    const struct servers *wanted, bool are_held, bool *has_changed, struct problem *problem)
{
    AUTO_ARENA struct arena arena = { 0 };
    struct servers working, targets;
    if (!backend_find_working(checked, wanted, &arena, &working))
        return problem_no_memory(problem);
    targets = (struct servers){ .items = working.items };
    for (size_t i = 0; i < working.count; i++)
        if (!(working.items[i].role & ROLE_FALLBACK))
            targets.items[targets.count++] = working.items[i];
    if (!backend_has_slots(entry, &targets))
        targets.count = 0;
    return reconcile_servers(directory, entry, &targets, are_held, has_changed, problem);
}

bool backend_has_slots(const struct backend *backend, const struct servers *wanted)
{
    size_t slots[ROLE_COUNT] = { 0 };
    if (!backend->has_fixed_slots)
        return true;
    for (size_t i = 0; i < backend->slot_count; i++)
        slots[backend->slots[i].server.role]++;
    for (enum role role = 0; role < ROLE_COUNT; role++)
        if (slots[role] < servers_count_role(wanted, role))
            return false;
    return true;
}

int reconcile_health(const char *directory, const struct backend *backend, const struct backend *model,
                     bool *has_changed, struct problem *problem)
{
    for (const struct slot *slot = backend->slots; slot < backend->slots + backend->slot_count; slot++) {
        char path[SERVER_PATH_BYTES];
        bool works = slot->state == SLOT_WORKING;
        if (slot->state == SLOT_UNUSED || works == works_in(model, &slot->server))
            continue;
        slot_path(backend, slot, path);
        *has_changed = true;
        if (runtime_run(directory, NULL, problem, "disable health %s;set server %s health %s", path, path,
                        works ? "down" : "up"))
            return problem->status;
    }
    return 0;
}

int backend_close_streams(const char *directory, const struct backend *backend, const struct slot *slot,
                          struct problem *problem)
{
    char path[SERVER_PATH_BYTES];
    if (slot->state != SLOT_UNUSED || !slot->streams || slot->open)
        return 0;
    return runtime_run(directory, NULL, problem, "shutdown sessions server %s", slot_path(backend, slot, path));
}
