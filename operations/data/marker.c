/*
 * marker.c - the lineage of data that are plain files, see data_check.h
 *
 * An empty directory gets no marker: programs such as initdb refuse one that has anything in it. The directory may be
 * a service's own, so no link is followed that it may have laid there.
 */
#include "operations/data/data_check.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/entries.h"
#include "common/base/io.h"
#include "core/base/crypto.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/archive/archive.h"
#include "operations/bootstrap/shipment.h"
#include "operations/data/data_script.h"
#include "operations/node/node_command.h"

#define LINEAGE_DIGITS 32
#define LOGIN_MS 30000
/* What the script prints for a directory without a marker. */
#define NONE "none"
/* What it prints after a marker if there are only hidden files. */
#define EMPTY "empty"
/* Likewise, if MARKER_KEPT is missing or empty. */
#define UNKEPT "unkept"

struct lineage {
    bool is_known;
    bool has_visible_files;        /* `rm -r *` would remove something */
    bool has_kept;                 /* MARKER_KEPT has entries */
    char text[LINEAGE_DIGITS + 1]; /* "": there is none */
};

static struct lineage parse(const char *text)
{
    struct lineage lineage = { .is_known = true };
    if (strspn(text, "0123456789abcdef") == LINEAGE_DIGITS)
        memcpy(lineage.text, text, LINEAGE_DIGITS);
    return lineage;
}

static struct lineage draw(void)
{
    struct lineage lineage = { 0 };
    lineage.is_known = !random_hex(lineage.text, sizeof lineage.text, NULL);
    return lineage;
}

/* ---- On this machine ---- */

static bool has_files(const char *path, bool with_hidden)
{
    static const char *const no_data[] = { ".", "..", "lost+found", ARCHIVE_MARKER, NULL };
    AUTO_DIR DIR *entries = opendir(path);
    for (const struct dirent *entry; (entry = entries_next(entries));)
        if (!text_is_listed(entry->d_name, no_data) && (with_hidden || *entry->d_name != '.'))
            return true;
    return !entries && !with_hidden; /* a directory that can't be listed is not known to be emptied */
}

static bool has_kept(const char *path)
{
    AUTO_FREE char *kept = text_format("%s/" MARKER_KEPT, path);
    if (!kept)
        return true;
    return access(kept, R_OK) ? errno != ENOENT : has_files(kept, true);
}

static struct lineage read_from(int fd)
{
    char text[LINEAGE_DIGITS + 1] = "";
    return pread(fd, text, LINEAGE_DIGITS, 0) < 0 ? (struct lineage){ 0 } : parse(text);
}

/* Several looks may come at once, without a lease: the lock lets only one of them draw. One that a crash has left
 * incomplete is written again. It is on disk before it can be on record. It belongs to the directory's owner, whose
 * programs may change the mode of all their files. */
static struct lineage create_here(int directory)
{
    AUTO_FD int fd = openat(directory, ARCHIVE_MARKER, O_RDWR | O_CREAT | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, 0644);
    struct stat info;
    if (fd < 0 || fstat(fd, &info) || !S_ISREG(info.st_mode) || info.st_nlink != 1 || flock(fd, LOCK_EX | LOCK_NB))
        return (struct lineage){ 0 };
    struct lineage lineage = read_from(fd);
    if (!lineage.is_known || *lineage.text)
        return lineage;
    lineage = draw();
    if (fstat(directory, &info) || (!geteuid() && fchown(fd, info.st_uid, info.st_gid)) || ftruncate(fd, 0) ||
        write_all(fd, lineage.text, strlen(lineage.text)) || fsync(fd) || fsync(directory))
        lineage.is_known = false;
    return lineage;
}

static struct lineage find_here(const char *path, bool may_create)
{
    AUTO_FD int directory = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (directory < 0)
        return (struct lineage){ .is_known = errno == ENOENT };
    AUTO_FD int fd = openat(directory, ARCHIVE_MARKER, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
    struct lineage lineage = fd < 0 ? (struct lineage){ .is_known = errno == ENOENT } : read_from(fd);
    if (lineage.is_known && !*lineage.text && may_create && has_files(path, true))
        lineage = create_here(directory);
    lineage.has_visible_files = has_files(path, false);
    lineage.has_kept = has_kept(path);
    return lineage;
}

/* ---- On another machine, where programs begin in the data directory ---- */

/* Looks that come at once each append their offer, and all read the first. */
static struct lineage find_there(struct session *session, json_object *resources, const char *node, bool may_create)
{
    static const char script[] = "m=" ARCHIVE_MARKER "; "
                                 "if [ ! -s $m ] && [ -n \"$1\" ] && ls -A | grep -qvxF -e lost+found -e $m; then "
                                 "find $m -prune ! '(' -type f -links 1 ')' -delete 2>/dev/null; "
                                 "echo \"$1\" | dd of=$m oflag=append,nofollow,nonblock conv=notrunc status=none && "
                                 "chown -h --reference=. $m && sync $m . || exit; fi; "
                                 "if [ -f $m ] && [ ! -L $m ]; then head -c 64 $m; "
                                 "[ -e " MARKER_KEPT " ] && ls -A " MARKER_KEPT " 2>&1 | grep -q . || "
                                 "echo " UNKEPT "; "
                                 "ls | grep -qvxF lost+found || echo " EMPTY "; else echo " NONE "; fi";
    const struct lineage offered = may_create ? draw() : (struct lineage){ 0 };
    struct buffer output = { 0 };
    const struct node_command command = {
        .node = node,
        .resources = resources,
        .words = (const char *const[]){ "sh", "-c", script, "sh", offered.text, NULL },
        .doing = "report which copy of the deployment's data is on its disk",
        .output = &output,
        .timeout_ms = LOGIN_MS,
    };
    int failed = node_command_run(session, &command, NULL);
    AUTO_FREE char *text = buffer_take(&output);
    struct lineage lineage = parse(text ? text : "");
    lineage.is_known = !failed && text && (*lineage.text || !strcmp(text, NONE "\n"));
    lineage.has_visible_files = text && !strstr(text, EMPTY);
    lineage.has_kept = text && !strstr(text, UNKEPT);
    return lineage;
}

/* ---- Either ---- */

/* The node of the spec that has data, if they are in one place; else NULL. */
static json_object *find_holder(json_object *nodes)
{
    json_object *holder = NULL;
    size_t places = 0;
    json_each(nodes, node) {
        size_t count = json_count(json_get_array(node, "data"));
        places += count;
        holder = count ? node : holder;
    }
    return places == 1 ? holder : NULL;
}

static struct lineage find(struct session *session, json_object *resources, json_object *holder, bool may_create,
                           bool may_log_in)
{
    const char *node = json_get_string(holder, "name");
    if (!json_get_bool(session->provider->description, "local_data", false))
        return may_log_in ? find_there(session, resources, node, may_create) : (struct lineage){ 0 };
    const char *directory = NULL, *below = text_after(json_string_at(json_get_array(holder, "data"), 0), "%d");
    json_each_while(resources, resource, !directory)
        if (text_equals(resource_node(resource), node))
            directory = json_get_string(resource_outputs(resource), "data_directory");
    AUTO_FREE char *path = directory && below ? text_format("%s%s", directory, below) : NULL;
    return path ? find_here(path, may_create) : (struct lineage){ 0 };
}

bool marker_expects_kept(json_object *record)
{
    json_object *shipment = shipment_of(find_holder(record_nodes(record)));
    return json_count(json_get_array(shipment, "keep")) > 0 && !shipment_has_engine(shipment);
}

const char marker_lost_script[] =
    "dd if=\"$data/" MARKER_KEPT_LIST "\" iflag=nofollow,nonblock bs=64K count=1 2>/dev/null |\n"
    "while IFS= read -r line; do place=$data/" MARKER_KEPT "/${line#* }; case $line in\n"
    "'had '*) [ -e \"$place\" ] || [ -L \"$place\" ] || printf '=lost %s\\n' \"${line#* }\" ;;\n"
    "'lost '*) printf '=%s\\n' \"$line\" ;; esac; done\n";

static int add_kept(struct session *session, json_object *resources, json_object *copy, bool has_entries)
{
    const char *node = json_get_string(copy, "node");
    AUTO_FREE char *output = data_script_run(session, resources, node, DATA_AS_STORED, marker_lost_script, LOGIN_MS);
    if (output && json_set_new(copy, "lost_paths", data_script_lines(output, "=lost ")))
        return MEMORIES_NO_MEMORY;
    return json_set_bool(copy, "has_kept", has_entries);
}

json_object *marker_tell(struct session *session, json_object *resources, bool may_create, bool may_log_in)
{
    AUTO_JSON json_object *data = json_object_new_object();
    bool are_files = json_get_bool(session->topology->description, "data_are_files", false);
    json_object *holder = are_files ? find_holder(record_nodes(session->record)) : NULL;
    if (!holder)
        return STEAL(data);
    const struct lineage lineage = find(session, resources, holder, may_create, may_log_in);
    json_object *copy = json_add_new_object(json_set_new_array(json_set_new_object(data, MARKER_SET), "copies"));
    int failed = json_set_string(copy, "node", json_get_string(holder, "name")) | json_set_bool(copy, "current", true);
    if (lineage.is_known)
        failed |= json_set_string(copy, "lineage", *lineage.text ? lineage.text : NULL);
    if (lineage.is_known && *lineage.text)
        failed |= json_set_bool(copy, "has_files", lineage.has_visible_files);
    if (json_get(copy, "has_files") && marker_expects_kept(session->record))
        failed |= add_kept(session, resources, copy, lineage.has_kept);
    return failed ? NULL : STEAL(data);
}

/* A set gets the field when it is first true, so false means that the files are gone. */
static int observe_field(json_object *set, json_object *copy, const char *field)
{
    json_object *seen = json_get(copy, field);
    bool has_had_files = json_object_get_boolean(seen) || json_get(set, field);
    return seen && has_had_files ? json_set(set, field, json_ref(seen)) : 0;
}

int marker_observe(json_object *set, json_object *copies)
{
    json_object *copy = json_at(copies, 0);
    bool keeps_nothing = json_get(copy, "has_files") && !json_get(copy, "has_kept");
    if (keeps_nothing)
        json_object_object_del(set, "has_kept");

    json_object *lost = json_get_array(copy, "lost_paths");
    if (keeps_nothing || (lost && !json_count(lost)))
        json_object_object_del(set, "lost_paths");
    else if (lost && json_set(set, "lost_paths", json_ref(lost)))
        return MEMORIES_NO_MEMORY;

    return observe_field(set, copy, "has_files") | observe_field(set, copy, "has_kept");
}

bool marker_lacks_kept(json_object *set)
{
    return !json_get_bool(set, "has_kept", true) || json_get(set, "lost_paths");
}

bool marker_is_emptied(json_object *set)
{
    return !json_get_bool(set, "has_files", true) || marker_lacks_kept(set);
}

int marker_list_gone(json_object *set, json_object *gone)
{
    if (!json_get_bool(set, "has_files", true) && json_add_string(gone, "*"))
        return MEMORIES_NO_MEMORY;
    if (!json_get_bool(set, "has_kept", true) && json_add_string(gone, MARKER_KEPT))
        return MEMORIES_NO_MEMORY;

    json_each_string(json_get(set, "lost_paths"), path)
        if (json_add_format(gone, MARKER_KEPT "/%s", path))
            return MEMORIES_NO_MEMORY;
    return 0;
}
