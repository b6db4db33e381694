/* compose_mounts.c - the mounts of a Compose file become kept paths, volumes or shipped files */
#include <string.h>

#include "operations/tools/init/carrier.h"
#include "operations/tools/init/inventory.h"

struct mount {
    const char *name;   /* as it is written */
    const char *source; /* "" for a volume */
    const char *target;
    bool is_read_only;
};

static struct mount read_mount(json_object *entry)
{
    return (struct mount){
        .name = json_get_string(entry, "name"),
        .source = json_get_string(entry, "source"),
        .target = json_get_string(entry, "target"),
        .is_read_only = json_get_bool(entry, "is_read_only", false),
    };
}

static const char *identify(const struct mount *mount)
{
    return text_or_null(mount->source) ?: mount->name;
}

static bool is_in_project(struct project *project, const struct mount *mount)
{
    const char *source = mount->source;
    return *source && *source != '/' && strcmp(source, "..") && declared_exists(project, source);
}

static bool has_own_image(const struct carried *service)
{
    return service->role == ROLE_WEB || service->role == ROLE_PROCESS;
}

/* The services of the application's image have the same volumes, which are those of the workload. */
static json_object *find_volumes(const struct carrier *carrier, const struct carried *service)
{
    return json_ensure_array(has_own_image(service) ? carrier->project->workload : service->to, "volumes");
}

static void add_volume(const struct carrier *carrier, json_object *volumes, const char *source, const char *target)
{
    struct project *project = carrier->project;
    const char *volume = project_format(project, "%s:%s", source, project_escape(project, target));
    project->no_memory |= !json_has_string(volumes, volume) && json_add_string(volumes, volume);
}

/* With a number if the name is taken. */
static const char *name_volume(const struct carrier *carrier, const char *wish)
{
    const char *name = wish;
    int number = (int)json_get_int(carrier->volumes, wish, 1);
    while (json_get(carrier->volumes, name))
        name = project_format(carrier->project, "%s-%d", wish, ++number);

    carrier->project->no_memory |=
        json_set_int(carrier->volumes, name, 1) || json_set_int(carrier->volumes, wish, number);
    return name;
}

/* A store's or companion's directory may have a name such as data.ms. */
static bool is_file(struct project *project, const struct carried *service, const struct mount *mount)
{
    if (has_own_image(service))
        return image_mounts_file(project, mount->target);
    return rules_match(project, mount->target, "{file_name}");
}

/* ---- Shared directories ---- */

static bool can_be_shared(struct project *project, const struct carried *service, const struct mount *mount)
{
    return *mount->name && strcmp(mount->source, ".") && !rules_match(project, mount->source, "{host_path}|^/etc/") &&
           !is_file(project, service, mount) && !project_has(project, mount->source);
}

void carrier_index_mounts(const struct carrier *carrier)
{
    struct project *project = carrier->project;
    array_each(carrier->services, carrier->count, service) {
        json_each(service->role == ROLE_OMITTED ? NULL : service->mounts, entry) {
            struct mount mount = read_mount(entry);
            if (!can_be_shared(project, service, &mount))
                continue;

            /* `keep` gives the services of the application's image the same directory at the same path. */
            const char *holder = has_own_image(service) ? mount.target : service->label;
            json_object *source = json_ensure_object(carrier->sources, identify(&mount));
            bool is_shared = json_get(source, "holder") && !json_says(source, "holder", holder);

            project->no_memory |= json_set_string(source, "holder", holder) != 0;
            project->no_memory |= is_shared && json_set_bool(source, "is_shared", true);
            project->no_memory |= !mount.is_read_only && json_set_bool(source, "is_written", true);
        }
    }
}

static void carry_shared(const struct carrier *carrier, const struct carried *service, const struct mount *mount,
                         json_object *source)
{
    struct project *project = carrier->project;
    if (!json_get(source, "volume")) {
        const char *wish = project_format(project, "shared-%s", carrier_label(project, identify(mount)));
        project->no_memory |= json_set_string(source, "volume", name_volume(carrier, wish)) != 0;
    }

    const char *volume = json_get_string_or(source, "volume", "");
    bool is_read_only = mount->is_read_only && !has_own_image(service);
    add_volume(carrier, find_volumes(carrier, service), volume,
               project_format(project, "%s%s", mount->target, is_read_only ? ":ro" : ""));
    if (!has_own_image(service))
        return;

    const char *others = json_get_string_or(project->variables, "volumes", "");
    project_state(project, "volumes", project_format(project, "%s\n%.4000s", mount->target, others));
    project_say(project, carrier->compose->file, "%s is the volume %s, which is also mounted elsewhere", mount->target,
                volume);
}

/* A store's files are of no use to the service that mounts a directory above them. */
static void ask_for_outer(const struct carrier *carrier, const struct carried *service, const struct mount *mount)
{
    struct project *project = carrier->project;
    const char *outer = syntax_folder(project, mount->source);
    while (strchr(outer, '/') && !json_get(carrier->sources, outer))
        outer = syntax_folder(project, outer);

    const char *holder = json_get_string(json_get(carrier->sources, outer), "holder");
    bool is_own = holder && (has_own_image(service) ? *holder == '/' : !strcmp(holder, service->label));
    if (holder && !is_own && service->role != ROLE_STORE)
        project_ask(project, carrier->compose->file,
                    "%s of the service %s is no longer a part of %s, which another service mounts; if both need these "
                    "files, give both the same volume",
                    mount->source, service->label, outer);
}

/* `keep` has one directory for each path. */
static void keep(const struct carrier *carrier, const struct carried *service, const struct mount *mount)
{
    struct project *project = carrier->project;
    const char *other = json_get_string(carrier->kept, mount->target);
    if (other && strcmp(other, identify(mount)))
        project_ask(project, carrier->compose->file,
                    "%s now shares %s with another service of its image; if they need separate directories, give each "
                    "its own entry in `volumes`",
                    service->label, mount->target);

    project->no_memory |= json_set_string(carrier->kept, mount->target, identify(mount)) != 0;
    image_keep(project, carrier->compose->file, mount->target);
}

/* ---- Files ---- */

static void ship(const struct carrier *carrier, const struct carried *service, const struct mount *mount)
{
    struct project *project = carrier->project;
    json_object *holder = service->role == ROLE_WEB ? project->workload : service->to;
    const char *source = project_format(project, "%%p/%s", project_escape(project, mount->source));
    const char *volume = project_format(project, "%s:%s", source, project_escape(project, mount->target));
    if (has_own_image(service) && json_has_string(json_get(project->workload, "volumes"), volume))
        return;

    add_volume(carrier, json_ensure_array(holder, "volumes"), source, mount->target);
    project_state(project, "mounts_files", "yes");

    if (project_has(project, mount->source) && service->role != ROLE_STORE) {
        topics_add(project, TOPIC_TAKEN, carrier->compose->file, mount->source, "mounted as it is");
        inventory_add_mounted(project, mount->source);
    }
}

static void ask_for_file(const struct carrier *carrier, const struct carried *service, const struct mount *mount,
                         const char *origin)
{
    struct project *project = carrier->project;
    const char *detail = project_format(project, "%s %s", origin, identify(mount));
    if (!has_own_image(service))
        detail = project_format(project, "%s, for the service %s", detail, service->label);
    topics_add(project, TOPIC_FILE, carrier->compose->file, mount->target, detail);
}

/* Returns whether the mount needs no volume. */
static bool carry_files(const struct carrier *carrier, const struct carried *service, const struct mount *mount)
{
    struct project *project = carrier->project;
    bool exists = is_in_project(project, mount);

    if (rules_match(project, mount->target, "^/etc/(localtime|timezone)$"))
        return true;
    if (!strcmp(mount->source, "."))
        return mount->is_read_only || (rules_match(project, mount->target, "{code_folder}") &&
                                       !rules_match(project, mount->target, "{data_name}"));
    if (rules_match(project, mount->source, "{host_path}")) {
        project_ask(project, carrier->compose->file,
                    "%s does not get the host's %s, because a container can't use the node's sockets, devices or "
                    "system files; the features that depend on that mount will not work",
                    service->label, mount->source);
        return true;
    }
    if (exists && (mount->is_read_only || project_has(project, mount->source) || strstr(mount->target, "initdb"))) {
        ship(carrier, service, mount);
        return true;
    }
    if (mount->is_read_only || (*mount->source && is_file(project, service, mount))) {
        ask_for_file(carrier, service, mount, "from");
        return true;
    }

    /* A kept directory starts with the image's files, not with those that Compose would mount. */
    if (exists && rules_match(project, mount->source, "^{path}$") &&
        rules_hold(project, project_format(project, "%s/**.@(y?(a)ml|json|toml|conf|ini)", mount->source)))
        ask_for_file(carrier, service, mount, "the settings in");
    return false;
}

void carry_mounts(const struct carrier *carrier, const struct carried *service)
{
    struct project *project = carrier->project;
    if (rules_match(project, json_object_get_string(json_get(service->from, "volumes")), "\"subpath\""))
        project_ask(project, carrier->compose->file,
                    "the key `subpath` of %s is not imported, so the service gets the whole volume", service->label);

    json_each(service->mounts, entry) {
        struct mount mount = read_mount(entry);
        json_object *source = json_get(carrier->sources, identify(&mount));
        if (json_get(source, "is_shared") && json_get(source, "is_written")) {
            carry_shared(carrier, service, &mount, source);
            continue;
        }
        if (carry_files(carrier, service, &mount))
            continue;

        ask_for_outer(carrier, service, &mount);
        if (has_own_image(service))
            keep(carrier, service, &mount);
        else
            add_volume(carrier, find_volumes(carrier, service), name_volume(carrier, service->label), mount.target);
    }
}
