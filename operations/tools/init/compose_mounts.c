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
    const char *volume = project_format(carrier->project, "%s:%s", source, target);
    carrier->project->no_memory |= !json_has_string(volumes, volume) && json_add_string(volumes, volume);
}

/* Whether a service of another image mounts the same directory. */
static bool is_shared(const struct carrier *carrier, const struct carried *service, const struct mount *mount)
{
    struct project *project = carrier->project;
    if (!*mount->name || *mount->source == '/' || image_mounts_file(project, mount->target) ||
        project_has(project, mount->source))
        return false;

    bool is_mounted_by_other = false;
    bool is_written = !mount->is_read_only;
    array_each(carrier->services, carrier->count, other) {
        if (other == service || other->role == ROLE_OMITTED || (has_own_image(other) && has_own_image(service)))
            continue;

        json_each(composition_mounts(project, carrier->compose, other->from), entry) {
            struct mount its = read_mount(entry);
            if (strcmp(identify(&its), identify(mount)))
                continue;
            is_mounted_by_other = true;
            is_written |= !its.is_read_only;
        }
    }
    return is_mounted_by_other && is_written;
}

static void carry_shared(const struct carrier *carrier, const struct carried *service, const struct mount *mount)
{
    struct project *project = carrier->project;
    const char *name = identify(mount) + strspn(identify(mount), "./~_-");
    const char *label = project_format(project, "shared-%s", carrier_label(project, name));
    bool is_read_only = mount->is_read_only && !has_own_image(service);
    add_volume(carrier, find_volumes(carrier, service), label,
               project_format(project, "%s%s", mount->target, is_read_only ? ":ro" : ""));
    if (!has_own_image(service))
        return;

    const char *others = json_get_string_or(project->variables, "volumes", "");
    project_state(project, "volumes", project_format(project, "%s\n%s", mount->target, others));
    project_say(project, carrier->compose->file, "%s is the volume %s, which several services use", mount->target,
                label);
}

static void ship(const struct carrier *carrier, const struct carried *service, const struct mount *mount)
{
    struct project *project = carrier->project;
    json_object *holder = service->role == ROLE_WEB ? project->workload : service->to;
    const char *source = project_format(project, "%%p/%s", project_escape(project, mount->source));
    const char *volume = project_format(project, "%s:%s", source, mount->target);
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
        return mount->is_read_only || rules_match(project, mount->target, "{code_folder}");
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

    /* A store's directory may have a name such as data.ms. */
    bool is_file = service->role == ROLE_STORE ? rules_match(project, mount->target, "{settings_name}")
                                               : image_mounts_file(project, mount->target);
    if (mount->is_read_only || (*mount->source && is_file)) {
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
    int count = 0;
    json_each(composition_mounts(project, carrier->compose, service->from), entry) {
        struct mount mount = read_mount(entry);
        if (is_shared(carrier, service, &mount)) {
            carry_shared(carrier, service, &mount);
        } else if (carry_files(carrier, service, &mount)) {
            continue;
        } else if (has_own_image(service)) {
            image_keep(project, carrier->compose->file, mount.target);
        } else {
            const char *name = count++ ? project_format(project, "%s-%d", service->label, count) : service->label;
            add_volume(carrier, find_volumes(carrier, service), name, mount.target);
        }
    }
}
