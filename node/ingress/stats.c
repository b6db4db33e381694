/* stats.c - reads HAProxy's table of statistics, see stats.h */
#include "node/ingress/stats.h"

#include <stdio.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/product/haproxy_cli.h"

static unsigned number_in(const char *cell)
{
    return (unsigned)strtoul(cell, NULL, 10);
}

/* Whether the name is this word, a hyphen and a number. */
static bool read_name(const char *name, const char *word, unsigned *number)
{
    if (!text_begins_with(name, word) || name[strlen(word)] != '-')
        return false;
    *number = number_in(name + strlen(word) + 1);
    return true;
}

static bool read_slot(char *const *cells, struct slot *slot)
{
    unsigned number;
    for (enum role role = 0; role <= ROLE_RELAY; role++) {
        if (!read_name(cells[STAT_SERVER], role_name(role), &number))
            continue;
        *slot = (struct slot){ .server.role = role, .number = number, .open = number_in(cells[STAT_SESSIONS]) };
        snprintf(slot->server.address, ADDRESS_BYTES, "%s", cells[STAT_ADDRESS]);
        if (text_begins_with(cells[STAT_STATUS], "UP") || !strcmp(cells[STAT_STATUS], "no check"))
            slot->state = SLOT_WORKING;
        else if (text_begins_with(cells[STAT_STATUS], "DOWN"))
            slot->state = SLOT_FAILING;
        return true;
    }
    return false;
}

/* HAProxy does not write its table at one instant, so the parts may exceed the sum. */
static unsigned count_pausing(const struct backend *backend, unsigned all)
{
    unsigned placed = backend->held + backend->relay.open;
    for (size_t i = 0; i < backend->slot_count; i++)
        placed += backend->slots[i].open;
    return all > placed ? all - placed : 0;
}

/* The line of a backend follows those of its servers. `next` is where the next slot goes. */
static void read_line(char *const *cells, struct stats *stats, struct slot **next)
{
    if (text_begins_with(cells[STAT_PROXY], FRONTEND_PREFIX) && !strcmp(cells[STAT_SERVER], "FRONTEND") &&
        stats->port_count < ARRAY_COUNT(stats->ports)) {
        stats->ports[stats->port_count++] = number_in(cells[STAT_PROXY] + strlen(FRONTEND_PREFIX));
        stats->clients += number_in(cells[STAT_SESSIONS]);
    }
    if (stats->backend_count == ARRAY_COUNT(stats->backends))
        return;
    struct backend *backend = &stats->backends[stats->backend_count];
    for (enum mode mode = 0; mode < MODE_COUNT; mode++) {
        if (!read_name(cells[STAT_PROXY], mode_name(mode), &backend->id))
            continue;
        bool is_slot = read_slot(cells, *next);
        if (is_slot && (*next)->server.role == ROLE_RELAY) {
            backend->relay = **next;
        } else if (is_slot) {
            ++*next;
            backend->slot_count++;
        } else if (!strcmp(cells[STAT_SERVER], OLD_VERSION_MARK)) {
            stats->is_old = true;
        } else if (!strcmp(cells[STAT_SERVER], "BACKEND")) {
            backend->mode = mode;
            backend->has_fixed_slots = stats->is_old || mode == MODE_ENTRY;
            backend->held = number_in(cells[STAT_QUEUED]);
            backend->slots = *next - backend->slot_count;
            backend->pausing = count_pausing(backend, number_in(cells[STAT_SESSIONS]));
            stats->backend_count++;
        }
    }
}

/* A line of the table is "0x…: key=http-80/target-1 use=2 exp=0 conn_cur=2". */
static void set_streams_apart(const struct backend *backend, struct slot *slot, const char *table)
{
    static const char column[] = " conn_cur=";
    if (!slot->open)
        return;
    char key[sizeof " key= " + SERVER_PATH_BYTES], path[SERVER_PATH_BYTES];
    snprintf(key, sizeof key, " key=%s ", slot_path(backend, slot, path));
    const char *line = strstr(table, key), *cell = line ? strstr(line, column) : NULL;
    unsigned count = cell ? number_in(cell + strlen(column)) : 0;
    slot->streams = count < slot->open ? count : slot->open;
    slot->open -= slot->streams;
}

/* Streams that HAProxy does not report count as requests. */
static void read_streams(const char *directory, struct stats *stats)
{
    AUTO_BUFFER struct buffer table = { 0 };
    struct problem ignored;
    if (!stats->clients ||
        runtime_run(directory, &table, &ignored, "show table " STREAMS_TABLE " data.conn_cur gt 0") || !table.length)
        return;
    for (struct backend *backend = stats->backends; backend < stats->backends + stats->backend_count; backend++) {
        set_streams_apart(backend, &backend->relay, table.data);
        for (size_t i = 0; i < backend->slot_count; i++)
            set_streams_apart(backend, &backend->slots[i], table.data);
    }
}

int stats_read(const char *directory, struct stats *stats, struct problem *problem)
{
    AUTO_BUFFER struct buffer table = { 0 };
    if (runtime_run(directory, &table, problem, "show stat"))
        return problem->status;
    if (table.length < 2 || strcmp(table.data + table.length - 2, "\n\n"))
        return FAIL(problem, "HAProxy's statistics are truncated");
    struct stats fresh = { 0 };
    struct slot *next = arena_take(&fresh.arena, table.length / STAT_COLUMNS + 1, sizeof *next);
    if (!next)
        return problem_no_memory(problem);
    for (char *rest = table.data, *cells[STAT_COLUMNS]; haproxy_next_row(&rest, cells);)
        read_line(cells, &fresh, &next);
    read_streams(directory, &fresh);
    stats_clear(stats);
    *stats = fresh;
    return 0;
}

void stats_clear(struct stats *stats)
{
    arena_clear(&stats->arena);
    *stats = (struct stats){ 0 };
}

const struct backend *stats_find(const struct stats *stats, unsigned id)
{
    for (size_t i = 0; i < stats->backend_count; i++)
        if (stats->backends[i].id == id)
            return &stats->backends[i];
    return NULL;
}

bool backend_find_working(const struct backend *backend, const struct servers *wanted, struct arena *arena,
                          struct servers *working)
{
    size_t slot_count = backend ? backend->slot_count : 0;
    *working = (struct servers){ .items = arena_take(arena, slot_count + 1, sizeof *working->items) };
    if (!working->items)
        return false;
    for (size_t i = 0; i < slot_count; i++)
        if (backend->slots[i].state == SLOT_WORKING && servers_find(wanted, &backend->slots[i].server))
            working->items[working->count++] = backend->slots[i].server;
    qsort(working->items, working->count, sizeof *working->items, server_compare);
    return true;
}

const char *slot_path(const struct backend *backend, const struct slot *slot, char path[SERVER_PATH_BYTES])
{
    snprintf(path, SERVER_PATH_BYTES, BACKEND_NAME "/" SERVER_NAME, mode_name(backend->mode), backend->id,
             role_name(slot->server.role), slot->number);
    return path;
}
