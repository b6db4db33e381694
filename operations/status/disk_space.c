/* disk_space.c - the nodes' free space in a status, with its warnings and alerts, see disk_space.h */
#include "operations/status/disk_space.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/context/care_lock.h"
#include "operations/data/data_check.h"
#include "operations/data/outside_files.h"
#include "operations/node/node_command.h"
#include "operations/node/units.h"
#include "operations/record/care.h"
#include "operations/record/warnings.h"
#include "operations/session/verdict.h"
#include "operations/status/local_space.h"
#include "operations/status/report.h"

#define LOW_PERCENT 85
/* A full file system may still report a few free blocks. */
#define FULL_BELOW_BYTES (64 << 10)
/* In the file of kept measurements: the node whose disk refused writes at the last check. */
#define FAULTY_NODE "/faulty"
#define LOGINS_MS 10000
#define OUTPUT_BYTES_MAX 65536
/* When a node is asked again: late enough for all to have a turn. */
#define AGAIN_MS(session) (300000 + 3000 * (int64_t)json_count(record_nodes((session)->record)))
#define IN_UNIT(kib) (double)(kib) / ((kib) >> 20 ? 1 << 20 : 1 << 10), (kib) >> 20 ? "GiB" : "MiB"

extern const char script_space[];
/* Follows space.sh, which sets $data. A network file system may deny root what it allows the application. */
static const char script_data[] =
    "echo =memory $(sed -En 's/^Mem(Total|Available): *([0-9]+) kB$/\\2/p' /proc/meminfo 2>/dev/null)\n"
    "stat -f -c '=inodes %c %d' \"$data\" 2>/dev/null\n"
    "if [ ! -w \"$data\" ] && { [ -O \"$data\" ] || [ \"$(id -u)\" = 0 ]; }; then\n"
    "case $(stat -f -c %T \"$data\") in nfs* | cifs | smb* | fuse*) ;; *) echo =read-only ;; esac; fi\n"
    "ls -A \"$data/" MARKER_KEPT "\" 2>/dev/null | grep -q . && echo =kept\n"
    "found=$(find \"$data/\" -mindepth 1 -maxdepth 1 ! -name '.*' ! -name lost+found -printf some -quit 2>/dev/null) "
    "&&\n"
    "echo \"=files ${found:-none}\" || :";

static bool has_local_data(const struct session *session)
{
    return json_get_bool(session->provider->description, "local_data", false);
}

/* The variables that tell space.sh which directories to measure. */
static const char *directories_of(const struct session *session)
{
    if (has_local_data(session))
        return "data=$3 only=$3 configuration=${3%/*}/config logs=${3%/*}/log";
    if (units_are_used(session))
        return "data=/var/lib/${2%-} only= configuration=/etc/${2%-} logs=$1";
    return "data=. only= configuration= logs=";
}

int disk_space_begin(struct disk_space *space, const struct session *session)
{
    bool are_files = json_get_bool(session->topology->description, "data_are_files", false);
    space->is_for_inventory &= are_files && json_count(record_nodes(session->record)) == 1 && !care_lock_is_ours();
    bool searches = space->is_for_inventory && !has_local_data(session);
    AUTO_FREE char *outside = searches ? outside_files_script(session) : strdup("");
    if (!outside)
        return MEMORIES_NO_MEMORY;

    const char *lost = marker_expects_kept(session->record) ? marker_lost_script : "";

    const char *enough_mib = text_of_variable("MEMORIES_SPACE_ENOUGH_MIB");
    long long enough_kib = 1024LL * (enough_mib ? atoi(enough_mib) : INT32_MAX);

    space->script = text_format("(low_percent=%d kept_min=10 enough_kib=%lld %s\n%s\n%s\n%s\n%s)\n", LOW_PERCENT,
                                enough_kib, directories_of(session), script_space, lost, outside, script_data);
    space->outputs = json_object_new_object();
    return space->script && space->outputs ? 0 : MEMORIES_NO_MEMORY;
}

void disk_space_clear(struct disk_space *space)
{
    free(space->script);
    json_object_put(space->outputs);
}

/* Directories on this machine are measured without a login. */
struct units_extra disk_space_extra(const struct disk_space *space, const struct session *session)
{
    return (struct units_extra){ .script = has_local_data(session) ? "" : space->script, .outputs = space->outputs };
}

#define SCRIPT_WORDS(space, session, directory)                                   \
    {                                                                             \
        "sh", "-c", (space)->script, "sh", units_log_directory(session),          \
            units_are_used(session) ? units_prefix(session) : "", directory, NULL \
    }

/* NULL without memory. */
static char *run_script_here(const struct disk_space *space, struct session *session, const char *directory)
{
    const char *const words[] = SCRIPT_WORDS(space, session, directory);
    struct buffer text = { 0 };
    const struct node_command command = {
        .words = words, .is_here = true, .doing = "run df", .output = &text, .timeout_ms = LOGINS_MS
    };
    node_command_run(session, &command, NULL);
    return buffer_take(&text);
}

/* For a node whose data are on this machine. Each file system is measured once. The agent does this at every check, so
 * the script runs only if the directory is read-only, or if local_space_measure() has no result. */
static const char *measure_here(struct disk_space *space, struct session *session, json_object *resource)
{
    const char *data = json_get_string(resource_outputs(resource), "data_directory");
    struct stat info;
    if (!data || stat(data, &info))
        return NULL;

    /* The result for a read-only directory does not apply to the other directories. */
    bool is_writable = !access(data, W_OK);
    const char *key = is_writable ? SHORT_TEXT(24, "/%ju", (uintmax_t)info.st_dev) : data;
    if (json_get(space->outputs, key))
        return json_get_string(space->outputs, key);

    AUTO_FREE char *output = is_writable ? local_space_measure(data, LOW_PERCENT) : NULL;
    if (!output)
        output = run_script_here(space, session, data);

    json_set_string(space->outputs, key, output);
    return json_get_string(space->outputs, key);
}

/* What a node has printed when the status asked it for its programs; or NULL. */
static const char *told_by(json_object *outputs, json_object *resource)
{
    const char *probed = resource_probe_output(resource);
    return probed ? probed : json_get_string(outputs, resource_node(resource));
}

unsigned disk_space_data_flags(const struct units_extra *extra, json_object *resources)
{
    json_each_while(resources, resource, extra) {
        const char *output = resource_node(resource) ? told_by(extra->outputs, resource) : NULL;
        unsigned kept = output && strstr(output, "\n=kept\n") ? DATA_CHECK_SAW_KEPT : 0;
        kept |= output && strstr(output, "\n=lost ") ? DATA_CHECK_SAW_LOST : 0;
        if (output && strstr(output, "\n=files some\n"))
            return DATA_CHECK_SAW_FILES | kept;
        if (output && strstr(output, "\n=files none\n"))
            return DATA_CHECK_SAW_NO_FILES | kept;
    }
    return 0;
}

/* kept: {node: {"output", "time_ms"}} of logins that were made only for this. */
static int64_t age_ms(json_object *kept, json_object *resource)
{
    return llabs(clock_now_ms() - json_get_int(json_get(kept, resource_node(resource)), "time_ms", 0));
}

static bool is_seen_running(json_object *resource)
{
    return resource_state(resource) == RESOURCE_READY && !resource_is_unseen(resource);
}

/* Logs in to the next of the nodes that have not told, side by side. Returns to how many. */
static size_t ask_others(struct disk_space *space, struct session *session, json_object *resources, json_object *kept)
{
    const char *const words[] = SCRIPT_WORDS(space, session, NULL), *nodes[CHILDREN_AT_ONCE];
    struct login logins[CHILDREN_AT_ONCE] = { 0 };
    struct buffer outputs[CHILDREN_AT_ONCE] = { 0 };
    struct child children[CHILDREN_AT_ONCE];
    AUTO_FREE struct child_result *results = calloc(CHILDREN_AT_ONCE, sizeof *results);
    size_t count = 0;
    json_each_while(resources, resource, results && count < CHILDREN_AT_ONCE) {
        nodes[count] = resource_node(resource);
        if (!nodes[count] || !is_seen_running(resource) || told_by(space->outputs, resource) ||
            age_ms(kept, resource) < AGAIN_MS(session))
            continue;
        const struct node_command command = { nodes[count], resources, words, .is_optional = true };
        children[count] = (struct child){
            .arguments = login_open(&logins[count], session, &command, NULL) ? NULL : logins[count].arguments,
            .output = &outputs[count],
            .output_bytes_max = OUTPUT_BYTES_MAX,
            .cancel = &session->context->cancel,
            .timeout_ms = LOGINS_MS,
        };
        count++;
    }
    child_run_all(children, count, results);
    for (size_t i = 0; i < count; i++) {
        json_fill(kept, JSON_OBJECT(nodes[i], JSON_INT("time_ms", clock_now_ms()),
                                    JSON_TEXT("output", buffer_text(&outputs[i]))));
        buffer_clear(&outputs[i]);
        login_close(&logins[i]);
    }
    return count;
}

/* What the script has printed for a node; NULL or "": unknown. */
static const char *output_of(struct disk_space *space, struct session *session, json_object *resource,
                             json_object *kept)
{
    if (has_local_data(session))
        return measure_here(space, session, resource);
    const char *told = told_by(space->outputs, resource);
    if (told || !is_seen_running(resource) || age_ms(kept, resource) >= 3 * AGAIN_MS(session))
        return told;
    return json_get_string(json_get(kept, resource_node(resource)), "output");
}

/* The widths keep all numbers from overflowing. Some file systems in user space tell no size. */
static int add_disks(json_object *disks, const char *node, const char *output)
{
    json_object *disk = NULL;
    size_t first = json_count(disks);
    int failed = 0, used, inodes, low;
    long long size, left;
    char text[2048];
    for (const char *at = output; at; at = text_after(strchr(at, '\n'), "\n")) {
        if (disk && sscanf(at, "=usage %2047[^\n]", text) == 1)
            failed |= json_set_string(disk, "usage", text_make_printable(text));
        if (disk && sscanf(at, "=inodes %15lld%*1[ ]%15lld", &size, &left) == 2 && size > 0 && !left)
            failed |= json_set_bool(json_at(disks, first), "lacks_inodes", true);
        if (disk && text_begins_with(at, "=read-only\n"))
            failed |= json_set_bool(json_at(disks, first), "read_only", true);
        if (sscanf(at, "=space %15lld %15lld %3d %3d %1d %2047[^\n]", &size, &left, &used, &inodes, &low, text) != 6 ||
            size <= 0)
            continue;
        AUTO_FREE char *message =
            text_format("%s is %d %% full%s, with %.1f %s of %.1f %s free", text_make_printable(text),
                        MAX(used, inodes), inodes > used ? " (inodes)" : "", IN_UNIT(left), IN_UNIT(size));
        disk = json_add_new_object(disks);
        failed |= json_set_string(disk, "node", node) || json_set_string(disk, "path", text) ||
                  json_set_int(disk, "size_bytes", size * 1024) || json_set_int(disk, "free_bytes", left * 1024) ||
                  json_set_int(disk, "used_percent", MAX(used, inodes)) || json_set_string(disk, "message", message) ||
                  (low && (json_set_bool(disk, "low", true) || json_set_string(disk, "usage", "unknown")));
    }
    return disk ? failed : json_add_object(disks, JSON_TEXT("node", node), JSON_TEXT("message", "unknown"));
}

/* The same script measures the memory, to save a login. */
static int add_memory(json_object *status, const char *node, const char *output)
{
    const char *line = output ? strstr(output, "=memory ") : NULL;
    long long size_kib, available_kib;
    if (!line || sscanf(line, "=memory %15lld%*1[ ]%15lld", &size_kib, &available_kib) != 2 || size_kib <= 0)
        return 0;
    return json_add_object(json_ensure_array(status, "node_memory"), JSON_TEXT("node", node),
                           JSON_INT("size_bytes", size_kib * 1024), JSON_INT("available_bytes", available_kib * 1024));
}

/* One warning for the low disks with one mount point, since a thousand nodes fill alike. */
static int warn(json_object *status, json_object *low)
{
    json_object *disk = json_at(low, 0);
    for (size_t i = 1; i < json_count(low); i++)
        if (json_get_int(json_at(low, i), "used_percent", 0) > json_get_int(disk, "used_percent", 0))
            disk = json_at(low, i);
    AUTO_FREE char *nodes = json_join(low, "node", ", ", 3);
    AUTO_FREE char *warning = text_format(
        "low disk space on %s: %s; usage on %s: %s; remove files, or enlarge the disk", nodes ? nodes : "nodes",
        json_get_string(disk, "message"), json_get_string(disk, "node"), json_get_string(disk, "usage"));
    return verdict_report(status, PART_DISK, CONDITION_WARNING, warning) || json_set_string(disk, "warning", warning);
}

/* The first disk of each node holds its data. NULL if all of these accept writes. */
static const char *find_faulty_node(json_object *disks)
{
    const char *previous = NULL;
    json_each(disks, disk) {
        const char *node = json_get_string(disk, "node");
        bool is_full = json_get_int(disk, "free_bytes", INT64_MAX) < FULL_BELOW_BYTES || json_get(disk, "lacks_inodes");
        if ((is_full || json_get(disk, "read_only")) && !text_equals(node, previous))
            return node;
        previous = node;
    }
    return NULL;
}

static int report_condition(json_object *status, const char *faulty_node)
{
    json_object *faulty = faulty_node ? json_find(json_get(status, "space"), "node", faulty_node) : NULL;
    if (faulty && !json_get(faulty, "free_bytes")) {
        AUTO_FREE char *why = text_format(
            "the disk of %s rejected writes earlier, and its current state could not be checked", faulty_node);
        return verdict_report(status, PART_DISK, CONDITION_UNKNOWN, why);
    }
    if (json_get(faulty, "read_only")) {
        AUTO_FREE char *why =
            text_format("the data directory of %s is read-only; check its disk and its mount", faulty_node);
        return verdict_report(status, PART_DISK, CONDITION_DEGRADED, why);
    }
    if (faulty_node) {
        AUTO_FREE char *why = text_format("the disk of %s is full; remove files, or enlarge the disk", faulty_node);
        return verdict_report(status, PART_DISK, CONDITION_DEGRADED, why);
    }

    json_each(json_get(status, "space"), disk)
        if (json_get(disk, "free_bytes"))
            return verdict_note(status, PART_DISK, CONDITION_OK, NULL);
    return 0;
}

static bool may_refuse_writes(const char *directory)
{
    struct statvfs info;
    if (!directory || statvfs(directory, &info))
        return false;

    bool is_full = info.f_bavail * info.f_frsize < FULL_BELOW_BYTES || (info.f_files && !info.f_ffree);
    return is_full || access(directory, W_OK);
}

bool disk_space_is_suspect(const struct session *session, json_object *resources)
{
    json_each_while(resources, resource, has_local_data(session))
        if (may_refuse_writes(json_get_string(resource_outputs(resource), "data_directory")))
            return true;

    AUTO_FREE char *name = text_format("%s" WARNINGS_SPACE, session->id);
    AUTO_JSON json_object *file = name ? warnings_read(session->context->state_dir, name) : NULL;
    return json_get(json_at(file, 0), FAULTY_NODE);
}

int disk_space_report(struct disk_space *space, struct session *session, json_object *resources, json_object *status)
{
    AUTO_FREE char *name = text_format("%s" WARNINGS_SPACE, session->id);
    AUTO_JSON json_object *file = name ? warnings_read(session->context->state_dir, name) : NULL;
    AUTO_JSON json_object *by_path = json_object_new_object(), *rules = care_alerts(record_spec(session->record));
    json_object *kept = file ? json_at(file, 0) : json_add_new_object(file = json_object_new_array());
    int failed = !name || !kept || !rules;
    bool measures = !failed && record_has_goal(session->record, "running");

    bool is_remote = measures && !has_local_data(session);
    AUTO_JSON json_object *was_faulty = json_ref(json_get(kept, FAULTY_NODE));
    if (was_faulty)
        json_object_object_del(kept, json_object_get_string(was_faulty));
    bool has_asked = is_remote && ask_others(space, session, resources, kept);

    json_each_while(resources, resource, measures && !failed) {
        const char *node = resource_node(resource);
        const char *output = node ? output_of(space, session, resource, kept) : NULL;
        failed =
            node && (add_disks(json_ensure_array(status, "space"), node, output) || add_memory(status, node, output));
        if (!failed && node && space->is_for_inventory)
            failed = is_remote ? outside_files_note(status, node, output)
                               : outside_files_glance(session, resources, node, status);
    }
    json_each(json_get(status, "space"), disk) {
        if (json_get(disk, "low"))
            failed |= json_add(json_ensure_array(by_path, json_get_string(disk, "path")), json_ref(disk));
        failed |= alerts_put_space(status, rules, disk);
    }
    json_each_member(by_path, path, low)
        failed |= warn(status, low);

    const char *faulty_node = find_faulty_node(json_get(status, "space"));
    json_object *previous =
        was_faulty ? json_find(json_get(status, "space"), "node", json_object_get_string(was_faulty)) : NULL;
    if (!faulty_node && !json_get(previous, "free_bytes"))
        faulty_node = json_get_string(previous, "node"); /* until it is measured again */
    if (is_remote && (has_asked || was_faulty || faulty_node) && !json_set_string(kept, FAULTY_NODE, faulty_node))
        warnings_write(session->context->state_dir, name, file, NULL); /* or else the nodes are asked sooner */
    return failed ? MEMORIES_NO_MEMORY : report_condition(status, faulty_node);
}
