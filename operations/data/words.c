/* words.c - tells a person of data that are lost or damaged, see data_check.h */
#include "operations/data/data_check.h"

#include <inttypes.h>
#include <string.h>

#include "common/base/json.h"
#include "common/base/shell.h"
#include "core/store/resource.h"
#include "operations/record/lineage.h"

#define NODES_NAMED 3

static void add_nodes(struct buffer *text, json_object *nodes)
{
    size_t count = json_count(nodes), named = count > NODES_NAMED ? NODES_NAMED : count;
    for (size_t i = 0; i < named; i++)
        buffer_printf(text, "%s%s", !i ? "" : i == count - 1 ? " and " : ", ", json_string_at(nodes, i));
    if (count > named)
        buffer_printf(text, " and %zu more", count - named);
}

/* ": node1 and node2 have none" */
static void add_lacking(struct buffer *text, json_object *set, enum copy_kind kind, const char *what)
{
    AUTO_JSON json_object *nodes = json_object_new_array();
    json_each(json_get_array(set, "copies"), copy)
        if (lineage_kind_of(set, copy) == kind && !json_get(copy, "backup_only"))
            text->failed |= json_add_string(nodes, json_get_string(copy, "node")) != 0;
    if (json_count(nodes)) {
        buffer_add(text, ", ");
        add_nodes(text, nodes);
        buffer_printf(text, " %s %s", json_count(nodes) == 1 ? "has" : "have", what);
    }
}

/* A restore would overwrite it. An etcd that has started without its majority is such a copy. */
static void add_silent(struct buffer *text, const char *id, json_object *set)
{
    json_object *copies = json_get_array(set, "copies"), *silent = NULL;
    size_t unknown = 0;
    json_each(copies, copy) {
        unknown += lineage_kind_of(set, copy) == COPY_UNKNOWN;
        if (!silent && lineage_kind_of(set, copy) == COPY_UNKNOWN && !json_get_bool(copy, "current", false))
            silent = copy;
    }
    if (silent && unknown < json_count(copies))
        buffer_printf(text,
                      "; %s may still have the data, so first try `memories backup %s FILE`, and restore that "
                      "backup",
                      json_get_string(silent, "node"), id);
}

/* As one word of a shell's command. */
static void add_path(struct buffer *text, const char *path)
{
    static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/._-";
    if (path[strspn(path, plain)])
        quote_shell(text, path);
    else
        buffer_add(text, path);
}

/* `restore` needs all machines. Where several nodes had the data, those that are left may be too few to replace one. */
static void add_commands(struct buffer *text, const char *id, json_object *set, const char *file)
{
    json_object *copies = json_get_array(set, "copies"), *gone = NULL;
    size_t full = 0;
    json_each(copies, copy) {
        full += !json_get(copy, "backup_only");
        gone = json_get(copy, "needs_machine") && !json_get(copy, "backup_only") ? copy : gone;
    }
    if (gone && full == 1)
        buffer_printf(text, "`memories heal %s --node %s --allow-data-loss`, then ", id, json_get_string(gone, "node"));
    if (gone && full > 1)
        buffer_add(text, "`memories deploy --name NEW --from ");
    else
        buffer_printf(text, "`memories restore %s ", id);
    add_path(text, file ? file : "FILE");
    buffer_add(text, "`");
}

static void add_restore(struct buffer *text, const char *id, json_object *set, bool has_archive)
{
    if (has_archive) {
        buffer_printf(text, "see `memories backups %s`, then `memories restore %s --at TIME`", id, id);
        return;
    }
    json_object *backup = json_get_object(set, "backup");
    int64_t revision = json_get_int(set, "revision", -1), saved = json_get_int(backup, "revision", revision);
    if (backup)
        buffer_printf(text, "the backup from %s has the data that was lost", json_get_string(backup, "at"));
    else
        buffer_add(text, "no backup of the data is recorded; if you have a backup");
    if (saved < revision)
        buffer_printf(text, ", at revision %" PRId64 " of %" PRId64, saved, revision);
    buffer_add(text, ": ");
    add_commands(text, id, set, json_get_string(backup, "file"));
}

/* A copy that is left is the way back, unless a backup has come further. */
static void add_loss(struct buffer *text, const char *id, const char *name, json_object *set, bool has_archive)
{
    json_object *best = lineage_best(set, json_get_array(set, "copies")), *backup = json_get_object(set, "backup");
    int64_t revision = json_get_int(set, "revision", -1), left = json_get_int(best, "revision", -1);
    buffer_printf(text, "data is lost (%s)", name);
    if (json_get(set, "went_back_to"))
        buffer_printf(text, ", it reverted from revision %" PRId64 " to %" PRId64, revision,
                      json_get_int(set, "went_back_to", 0));
    add_lacking(text, set, COPY_NONE, "none");
    add_lacking(text, set, COPY_OTHER, "different data");
    if (best && left >= json_get_int(backup, "revision", -1)) {
        buffer_printf(text, "; the best copy is on %s", json_get_string(best, "node"));
        if (left >= 0 && left < revision)
            buffer_printf(text, ", at revision %" PRId64 " of %" PRId64, left, revision);
        buffer_printf(text, ": save that copy with `memories backup %s FILE`%s, and restore it with ", id,
                      json_get(best, "backup_only") ? " before anything restarts" : "");
        add_commands(text, id, set, NULL);
        return;
    }
    add_silent(text, id, set);
    buffer_add(text, "; ");
    add_restore(text, id, set, has_archive);
    buffer_printf(text, "; or continue without the data: `memories heal %s --allow-data-loss`", id);
}

static void add_damage(struct buffer *text, const char *id, const char *name, json_object *set, bool has_archive)
{
    json_object *damaged = json_get_array(set, "damaged"), *copies = json_get_array(set, "copies");
    buffer_printf(text, "the data (%s) on ", name);
    add_nodes(text, damaged);
    const char *damage = json_get_string(set, "damage");
    bool has_others = json_count(damaged) < json_count(copies) || json_count(damaged) == 1;
    if (damage)
        buffer_printf(text, " has %s", damage);
    else
        buffer_add(text, has_others ? " differs from the data on the other nodes"
                                    : " differs, and there is no majority to determine which copy is correct");
    if (has_others) {
        buffer_printf(text, ": replace the node with `memories heal %s --node %s`", id, json_string_at(damaged, 0));
        return;
    }
    buffer_add(text, "; ");
    add_restore(text, id, set, has_archive);
}

/* A workload's database is in the data directory, so it belongs to that directory's set. */
const char *words_for_set(json_object *record, const char *name)
{
    bool has_database = json_get(json_get(record_config(record), "workload"), "database");
    return has_database && text_equals(name, MARKER_SET) ? "database and files" : name;
}

char *words_of_trouble(const char *deployment, const char *name, json_object *set, bool has_archive)
{
    struct buffer text = { 0 };
    if (lineage_is_lost(set))
        add_loss(&text, deployment, name, set, has_archive);
    else
        add_damage(&text, deployment, name, set, has_archive);
    return buffer_take(&text);
}
