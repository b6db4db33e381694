/* notes.c - notes on keys of a configuration that have no effect on this machine, see prepare.h */
#include "plugins/providers/local/prepare.h"

#include <stdio.h>
#include <string.h>
#include <sys/statvfs.h>
#include <sys/sysinfo.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "common/base/variadic.h"

#define BYTES_PER_GB 1e9
#define METRICS_COUNT 4

int notes_add(json_object *notes, const char *where, const char *format, ...)
{
    char text[1024];
    VARIADIC_WRITE(text, sizeof text, format);
    return json_add_object(notes, JSON_TEXT("where", where), JSON_TEXT("text", text));
}

/* Reads the state of the disk of a directory that may not exist before the first deployment. */
static void look_at_disk(const char *directory, struct statvfs *disk)
{
    AUTO_FREE char *path = strdup(directory);
    while (path && *path && statvfs(path, disk)) {
        char *slash = strrchr(path, '/');
        *(slash ? slash : path) = '\0';
    }
    if (!path || !*path)
        statvfs("/", disk);
}

void machine_describe(struct machine *machine, const char *state_dir, bool has_namespaces)
{
    struct utsname system = { 0 };
    uname(&system);
    struct sysinfo memory = { 0 };
    struct statvfs disk = { 0 };
    sysinfo(&memory);
    look_at_disk(state_dir, &disk);
    *machine = (struct machine){
        .processors = sysconf(_SC_NPROCESSORS_ONLN),
        .memory_gb = (double)memory.totalram * memory.mem_unit / BYTES_PER_GB,
        .disk_free_gb = (double)disk.f_bavail * (double)disk.f_frsize / BYTES_PER_GB,
        .has_namespaces = has_namespaces,
        .limits_processors = geteuid() == 0,
    };
    snprintf(machine->architecture, sizeof machine->architecture, "%s", system.machine);
}

typedef int note_fn(json_object *notes, const char *where, json_object *value, const struct machine *machine);

static int note_size(json_object *notes, const char *where, json_object *value, const struct machine *machine)
{
    return notes_add(notes, where, "%s is ignored: the nodes share this machine's %ld CPUs and %.1f GB of memory",
                     json_object_get_string(value), machine->processors, machine->memory_gb);
}

/* The note does not have the value, so that one note is enough for nodes in different zones. */
static int note_place(json_object *notes, const char *where, json_object *value, const struct machine *machine)
{
    return notes_add(notes, where, "this key is ignored: every node is on this machine");
}

static int note_processors(json_object *notes, const char *where, json_object *value, const struct machine *machine)
{
    int64_t wanted = json_object_get_int64(value);
    if (wanted > machine->processors)
        return notes_add(notes, where, "the request for %lld CPUs is ignored: this machine has only %ld CPUs",
                         (long long)wanted, machine->processors);
    if (machine->limits_processors)
        return 0;
    return notes_add(notes, where,
                     "the request for %lld CPUs is ignored: limiting CPU usage requires root, so each node may "
                     "use all %ld CPUs",
                     (long long)wanted, machine->processors);
}

static int note_memory(json_object *notes, const char *where, json_object *value, const struct machine *machine)
{
    return notes_add(notes, where, "the request for %s GB is ignored: the nodes share this machine's %.1f GB of memory",
                     json_object_get_string(value), machine->memory_gb);
}

static int note_architecture(json_object *notes, const char *where, json_object *value, const struct machine *machine)
{
    if (!strcmp(json_object_get_string(value), machine->architecture))
        return 0;
    return notes_add(notes, where, "%s is ignored: this machine's CPU architecture is %s",
                     json_object_get_string(value), machine->architecture);
}

static int note_disk(json_object *notes, const char *where, json_object *value, const struct machine *machine)
{
    return notes_add(
        notes, where,
        "the disk settings are ignored: nodes keep their data in the state directory, where %.1f GB are free",
        machine->disk_free_gb);
}

static int note_gpu(json_object *notes, const char *where, json_object *value, const struct machine *machine)
{
    return notes_add(notes, where, "the GPU settings are ignored: nodes see the devices of this machine");
}

static int note_addresses(json_object *notes, const char *where, json_object *value, const struct machine *machine)
{
    if (machine->has_namespaces)
        return 0;
    return notes_add(notes, where, "%s is ignored: without namespaces the nodes have loopback addresses",
                     json_object_get_string(value));
}

static int note_rules(json_object *notes, const char *where, json_object *value, const struct machine *machine)
{
    if (machine->has_namespaces || !json_count(value))
        return 0;
    return notes_add(notes, where,
                     "firewall rules are ignored: without namespaces, every process on this machine can reach the "
                     "nodes, and other machines can reach a program that listens on all addresses");
}

static int note_operators(json_object *notes, const char *where, json_object *value, const struct machine *machine)
{
    return notes_add(notes, where, "this key is ignored: local nodes are managed only from this machine");
}

static int note_nat(json_object *notes, const char *where, json_object *value, const struct machine *machine)
{
    if (!machine->has_namespaces || !json_object_get_boolean(value))
        return 0;
    return notes_add(notes, where,
                     "this key is ignored: local nodes that run in namespaces can reach only each other and this "
                     "machine");
}

static int note_scaling(json_object *notes, const char *where, json_object *value, const struct machine *machine)
{
    if (machine->has_growing_nodes)
        return 0;
    return notes_add(notes, where, "this key is ignored: this topology does not add or remove nodes based on load");
}

static int note_measuring(json_object *notes, const char *where, json_object *value, const struct machine *machine)
{
    if (json_object_get_boolean(value) || !machine->follows_load)
        return 0;
    return notes_add(notes, where,
                     "alerts are disabled, but metrics are still collected, because autoscaling "
                     "depends on them");
}

static int note_metrics(json_object *notes, const char *where, json_object *value, const struct machine *machine)
{
    if (json_count(value) >= METRICS_COUNT)
        return 0;
    return notes_add(notes, where, "the selection of metrics is ignored: all %d metrics are collected", METRICS_COUNT);
}

static int note_retention(json_object *notes, const char *where, json_object *value, const struct machine *machine)
{
    return notes_add(notes, where,
                     "each log is kept for %s days, up to %d MiB; the logs of containers have no age "
                     "limit",
                     json_object_get_string(value), machine->is_booted ? 40 : 30);
}

static int note_log_service(json_object *notes, const char *where, json_object *value, const struct machine *machine)
{
    if (!json_get_bool(value, "enabled", true))
        return 0;
    return notes_add(notes, where, "this key is ignored: logs stay in each node's directory (memories logs)");
}

/* The notes by key, in any place of the configuration, because topologies nest these keys differently. `parent`: only
 * below this key. */
static const struct {
    const char *parent, *key;
    note_fn *note;
} rules[] = {
    { NULL, "instance_type", note_size },
    { NULL, "machine_type", note_size },
    { NULL, "vm_size", note_size },
    { NULL, "region", note_place },
    { NULL, "zone", note_place },
    { NULL, "location", note_place },
    { NULL, "project_id", note_place },
    { NULL, "resource_group", note_place },
    { "cpu", "vcpus", note_processors },
    { "cpu", "architecture", note_architecture },
    { "memory", "ram", note_memory },
    { "memory", "swap", note_memory },
    { NULL, "storage", note_disk },
    { NULL, "storage_size", note_disk },
    { NULL, "gpu", note_gpu },
    { NULL, "cidr", note_addresses },
    { "security", "rules", note_rules },
    { "network", "operators", note_operators },
    { "network", "nat", note_nat },
    { NULL, "scaling", note_scaling },
    { "monitoring", "enabled", note_measuring },
    { "monitoring", "metrics", note_metrics },
    { "logging", "retention_days", note_retention },
    { "logging", "cloudwatch", note_log_service },
    { "logging", "cloud_logging", note_log_service },
    { "logging", "log_analytics", note_log_service },
};

static note_fn *find_rule(const char *parent, const char *key)
{
    for (size_t i = 0; i < ARRAY_COUNT(rules); i++)
        if (!strcmp(rules[i].key, key) && (!rules[i].parent || !strcmp(rules[i].parent, parent)))
            return rules[i].note;
    return NULL;
}

static int walk(json_object *notes, const struct machine *machine, json_object *value, const char *key,
                const char *where);

static int walk_members(json_object *notes, const struct machine *machine, json_object *object, const char *parent,
                        const char *where)
{
    int failed = 0;
    json_each_member(object, key, value) {
        AUTO_FREE char *path = text_format("%s.%s", where, key);
        note_fn *note = value ? find_rule(parent, key) : NULL;
        if (!path)
            return MEMORIES_NO_MEMORY;
        failed |= note ? note(notes, path, value, machine) : walk(notes, machine, value, key, path);
    }
    return failed;
}

static int walk(json_object *notes, const struct machine *machine, json_object *value, const char *key,
                const char *where)
{
    if (json_object_is_type(value, json_type_object))
        return walk_members(notes, machine, value, key, where);
    int failed = 0;
    for (size_t i = 0; i < json_count(value); i++) {
        AUTO_FREE char *path = text_format("%s[%zu]", where, i);
        failed |= path ? walk(notes, machine, json_at(value, i), key, path) : MEMORIES_NO_MEMORY;
    }
    return failed;
}

/* "config.node_specs[12].zone" -> "config.node_specs[*].zone", in place. */
static void generalise(char *where)
{
    char *to = where;
    for (const char *from = where; *from; from++) {
        *to++ = *from;
        if (*from != '[')
            continue;
        *to++ = '*';
        from += strcspn(from, "]") - 1;
    }
    *to = '\0';
}

/* Adds the notes, but only one for equal notes on several elements of an array, with [*] for their number. */
static int add_distinct(json_object *notes, json_object *found)
{
    AUTO_JSON json_object *seen = json_object_new_object(); /* place and text -> note */
    int failed = seen ? 0 : MEMORIES_NO_MEMORY;
    json_each_while(found, note, !failed) {
        AUTO_FREE char *where = strdup(json_get_string(note, "where"));
        if (!where)
            return MEMORIES_NO_MEMORY;
        generalise(where);
        AUTO_FREE char *identity = text_format("%s %s", where, json_get_string(note, "text"));
        json_object *same = identity ? json_get(seen, identity) : NULL;
        if (same)
            failed = json_set_string(same, "where", where);
        else
            failed = identity ? json_add(notes, json_ref(note)) | json_set(seen, identity, json_ref(note))
                              : MEMORIES_NO_MEMORY;
    }
    return failed;
}

int notes_of_config(json_object *notes, json_object *config, const struct machine *machine)
{
    AUTO_JSON json_object *found = json_object_new_array();
    return walk(found, machine, config, "config", "config") | add_distinct(notes, found);
}
