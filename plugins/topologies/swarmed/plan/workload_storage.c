/*
 * workload_storage.c - the files, volumes and kept paths of a workload's programs, see workload.h
 *
 * A volume is on one node, and a standalone's programs share their files. So all programs with a volume run on the
 * builder, where the jobs and `release` run too.
 */
#include "plugins/topologies/swarmed/plan/workload.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/json_walk.h"
#include "common/base/text.h"

#define FILES_KEY "config.workload.files"
#define FILE_MODE "0644"
/* The USER of an image that node/updater builds without a Dockerfile. */
#define RECIPE_USER_ID 65532

/* ---- Files ---- */

/* Docker sets a file's owner by number. -1: only the image knows it. */
static long owner_of(json_object *entry)
{
    if (json_get(entry, "host_usr"))
        return RECIPE_USER_ID;

    const char *user = json_get_string_or(entry, "user", "");
    char *end;
    long number = strtol(user, &end, 10);
    return end > user && (!*end || *end == ':') ? number : -1;
}

static void set_owner(struct spec *spec, json_object *entry, json_object *file)
{
    long owner = owner_of(entry);
    if (owner >= 0)
        spec->failed |= json_set_int(file, "uid", owner);
    else if (!(strtol(json_get_string_or(file, "mode", FILE_MODE), NULL, 8) & S_IROTH))
        spec_warn(spec,
                  "only root can read %s in service %s; if the service runs as another user, set image_user to that "
                  "user's numeric ID",
                  json_get_string(file, "path"), json_get_string(entry, "name"));
}

static int32_t add_file(const struct workload *workload, json_object *entry, json_object *asked, const char *path)
{
    struct spec *spec = workload->spec;
    json_object *file = json_copy(asked);
    if (json_add(json_ensure_array(entry, "files"), file) || !path || json_set_string(file, "path", path) ||
        json_set_string(file, "mode", json_get_string_or(asked, "mode", FILE_MODE)))
        return plugin_no_memory(spec->call);

    int32_t code = texts_expand(workload, file, FILES_KEY);
    if (code)
        return code;

    const char *place = json_get_string(file, "path");
    if (*place != '/' || text_begins_with(place, WORKLOAD_DATA "/"))
        return plugin_fail(spec->call, MEMORIES_INVALID, FILES_KEY,
                           "use a path below %c (the node's configuration directory)",
                           "a swarm mounts each file read-only, at an absolute path outside of the data directory "
                           "%%d; found \"%s\"",
                           path);
    set_owner(spec, entry, file);
    return MEMORIES_OK;
}

static int has_part(json_object *text, void *part)
{
    return strstr(json_object_get_string(text), json_object_get_string(part)) != NULL;
}

static bool names_file(json_object *holder, json_object *file)
{
    json_object *path = json_get(file, "path");
    return json_each_text(json_get(holder, "command"), NULL, has_part, path) ||
           json_each_text(json_get(holder, "environment"), NULL, has_part, path);
}

/* A file may hold a secret, so another image gets only those that its command or variables name. */
static int32_t add_files(const struct workload *workload, json_object *program, json_object *entry)
{
    int32_t code = MEMORIES_OK;
    json_each_while(json_get(workload->asked, "files"), file, !code)
        if (program_is_workloads(program) || names_file(program, file) || names_file(workload->asked, file))
            code = add_file(workload, entry, file, json_get_string(file, "path"));
    return code;
}

/* source: one of workload.files, or a directory of these. */
static int32_t mount_files(const struct workload *workload, json_object *entry, const char *source, const char *target,
                           const char *where)
{
    struct memories_call *call = workload->spec->call;
    size_t count = json_count(json_get(entry, "files"));
    int32_t code = MEMORIES_OK;
    json_each_while(json_get(workload->asked, "files"), file, !code) {
        const char *rest = text_after(json_get_string(file, "path"), source);
        if (rest && (!*rest || *rest == '/'))
            code = add_file(workload, entry, file, plugin_format(call, "%s%s", target, rest));
    }

    if (!code && json_count(json_get(entry, "files")) == count)
        return plugin_fail(call, MEMORIES_INVALID, where,
                           "list the file in workload.files, with a path below %c (the node's configuration "
                           "directory)",
                           "a swarm mounts only the files listed in workload.files, and %s is not among them", source);
    return code;
}

/* ---- Volumes ---- */

/* text: SOURCE:/PATH, or SOURCE:/PATH:ro. */
static int32_t add_volume(const struct workload *workload, json_object *entry, const char *text, const char *where)
{
    struct spec *spec = workload->spec;
    const char *rest = strchr(text, ':') + 1;
    const char *source = plugin_format(spec->call, "%.*s", (int)strcspn(text, ":"), text);
    const char *target = plugin_format(spec->call, "%.*s", (int)strcspn(rest, ":"), rest);
    if (!source || !target)
        return plugin_no_memory(spec->call);
    if (*source == '%')
        return mount_files(workload, entry, source, target, where);
    if (strlen(source) < 2 || text_begins_with(source, "memories-"))
        return plugin_fail(spec->call, MEMORIES_INVALID, where, "give the volume another name",
                           "expected a name of at least two characters that does not begin with memories-, found %s",
                           source);

    json_object *volume = json_add_new_object(json_ensure_array(entry, "volumes"));
    spec->failed |= json_fill(volume, JSON_TEXT("name", source), JSON_TEXT("path", target));
    spec->failed |= strchr(rest, ':') && json_set_bool(volume, "read_only", true);
    return texts_expand(workload, volume, where);
}

/* `release` and the jobs run with the mounts of their service. */
static bool has_command_with_data(const struct workload *workload, json_object *program)
{
    if (program == workload->application && workload_has_specifier(json_get(workload->asked, "release"), 'd'))
        return true;

    json_each_member(json_get(workload->asked, "jobs"), name, job) {
        const char *service = json_get_string_or(job, "service", program_name(workload->application));
        if (!strcmp(service, program_name(program)) && workload_has_specifier(job, 'd'))
            return true;
    }
    return false;
}

static bool names_data_itself(const struct workload *workload, json_object *program)
{
    return workload_has_specifier(json_get(program, "command"), 'd') ||
           workload_has_specifier(json_get(program, "environment"), 'd') ||
           workload_has_specifier(json_get(program, CONTAINER), 'd') || has_command_with_data(workload, program);
}

static bool shares_texts_with_data(const struct workload *workload)
{
    return workload_has_specifier(json_get(workload->asked, "environment"), 'd') ||
           workload_has_specifier(json_get(workload->asked, "files"), 'd');
}

/* What makes the program need the workload's volume; or NULL. */
static const char *find_need_of_data(const struct workload *workload, json_object *program)
{
    json_object *asked = workload->asked;
    if (!program_is_workloads(program))
        return NULL;
    if (json_count(json_get(asked, "keep")))
        return "workload.keep";

    return names_data_itself(workload, program) || shares_texts_with_data(workload) ? "%d" : NULL;
}

static void bind_to_builder(struct spec *spec, json_object *entry, const char *reason)
{
    spec->failed |= json_set_string(json_set_new_object(entry, "placement"), "node", BUILDER);
    spec_warn(spec,
              "service %s runs only on " BUILDER
              ", which stores the files of %s, and is unavailable while that node is down; to "
              "run the service on several nodes, keep these files in a database or a bucket",
              json_get_string(entry, "name"), reason);
}

bool storage_has_data(const struct workload *workload)
{
    json_each(workload->programs, program)
        if (find_need_of_data(workload, program))
            return true;
    return false;
}

/* ---- Who writes to the workload's volume ---- */

static const char *container_text(json_object *program, const char *key)
{
    return json_get_string(json_get(program, CONTAINER), key);
}

static bool is_root(const char *user)
{
    return text_equals(user, "root") || text_equals(user, "0") || text_begins_with(user, "root:") ||
           text_begins_with(user, "0:");
}

/* Root can write to the files of any owner. */
static int32_t choose_user(const struct workload *workload, json_object *writer)
{
    struct spec *spec = workload->spec;
    json_object *first = NULL;
    json_each(workload->programs, program) {
        const char *user = container_text(program, "user");
        if (!find_need_of_data(workload, program) || (user && is_root(user)))
            continue;

        if (!first)
            first = program;
        if (!text_is_same(user, container_text(first, "user")))
            return plugin_fail(spec->call, MEMORIES_INVALID, workload_key(spec, program, "image_user"),
                               "give both services the same `image_user`",
                               "services %s and %s run as different users but share files (workload.keep or the data "
                               "directory %%d); on a swarm, these files can have only one owner",
                               program_name(first), program_name(program));
    }

    spec->failed |= json_set_optional_string(writer, "user", container_text(first, "user"));
    return MEMORIES_OK;
}

static bool keeps_relative_path(const struct workload *workload)
{
    json_each_string(json_get(workload->asked, "keep"), path)
        if (*path != '/')
            return true;
    return false;
}

static int32_t choose_working_dir(const struct workload *workload, json_object *writer)
{
    struct spec *spec = workload->spec;
    json_object *first = NULL;
    json_each_while(workload->programs, program, keeps_relative_path(workload)) {
        if (!find_need_of_data(workload, program))
            continue;

        if (!first)
            first = program;
        if (!text_is_same(container_text(program, "working_dir"), container_text(first, "working_dir")))
            return plugin_fail(spec->call, MEMORIES_INVALID, workload_key(spec, program, "working_dir"),
                               "give both services the same `working_dir`, or write absolute paths in workload.keep",
                               "a relative path listed in workload.keep would refer to different locations in the "
                               "services %s and %s",
                               program_name(first), program_name(program));
    }

    spec->failed |= json_set_optional_string(writer, "working_dir", container_text(first, "working_dir"));
    return MEMORIES_OK;
}

int32_t storage_describe_writer(const struct workload *workload, json_object *writer)
{
    return FIRST_FAILURE(choose_user(workload, writer), choose_working_dir(workload, writer));
}

/* The builder gives the volume to the image's user, but it does not get an archive. */
static int32_t check_data_of_archive(struct spec *spec, json_object *program)
{
    const char *user = container_text(program, "user");
    if (user && !is_root(user))
        return plugin_fail(spec->call, MEMORIES_INVALID, workload_key(spec, program, "image_user"),
                           "instead of the data directory %d, mount a volume at a directory that the service's user "
                           "owns in the image, as in volumes: [\"data:/var/lib/app\"]",
                           "on a swarm, the data directory %%d of a service with `image_archive` belongs to root, so "
                           "user %s can't write to it",
                           user);

    if (!user)
        spec_warn(spec,
                  "with `image_archive`, the data directory %%d belongs to root; if the image of service %s "
                  "runs as another user, mount a volume at a directory that this user owns",
                  program_name(program));
    return MEMORIES_OK;
}

/* Another image does not get the volume. It may inherit a variable with %d that is meant for the application. */
static int32_t check_data_of_other_image(const struct workload *workload, json_object *program)
{
    bool is_unclaimed = shares_texts_with_data(workload) && !storage_has_data(workload);
    if (program_is_workloads(program) || (!names_data_itself(workload, program) && !is_unclaimed))
        return MEMORIES_OK;

    return plugin_fail(
        workload->spec->call, MEMORIES_INVALID, workload_key(workload->spec, program, "image"),
        "instead of the data directory %d, use a path that the service lists under `volumes`, as in "
        "volumes: [\"data:/var/lib/app\"]",
        "service %s has its own image and gets no data directory %%d on a swarm, so the files that it writes there "
        "would be lost",
        program_name(program));
}

/* ---- All of it ---- */

int32_t storage_plan(const struct workload *workload, json_object *program, json_object *entry)
{
    struct spec *spec = workload->spec;
    int32_t code = FIRST_FAILURE(check_data_of_other_image(workload, program), add_files(workload, program, entry));
    json_each_string_while(json_get(json_get(program, CONTAINER), "volumes"), volume, !code)
        code = add_volume(workload, entry, volume, workload_key(spec, program, "volumes"));

    const char *need = find_need_of_data(workload, program);
    if (!code && need && json_get(entry, "image_archive"))
        code = check_data_of_archive(spec, program);
    if (code)
        return code;

    if (need) {
        spec->failed |= json_add_object(json_ensure_array(entry, "volumes"), JSON_TEXT("name", WORKLOAD_VOLUME),
                                        JSON_TEXT("path", WORKLOAD_DATA));
    }
    if (json_get(entry, "volumes"))
        bind_to_builder(spec, entry, need ? need : "its volumes");
    return MEMORIES_OK;
}

void storage_list_covered(const struct workload *workload, json_object *program, json_object *service,
                          json_object *holder)
{
    json_object *container = json_get(program, CONTAINER), *covered = json_set_new_array(holder, "covered");
    struct spec *spec = workload->spec;
    spec->failed |= !covered || json_add_all(covered, json_get(container, "disposable"));
    json_each(json_get(service, "volumes"), volume)
        spec->failed |= json_add_string(covered, json_get_string(volume, "path"));

    /* As on a standalone, shipped files take the place of a VOLUME. */
    json_each_string(json_get(container, "volumes"), text) {
        const char *target = strchr(text, ':') + 1;
        spec->failed |= *text == '%' && json_add_format(covered, "%.*s", (int)strcspn(target, ":"), target);
    }
}
