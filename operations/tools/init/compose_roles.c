/* compose_roles.c - decides which services of a Compose file are deployed, and under which names, see carrier.h */
#include <string.h>

#include "operations/tools/init/carrier.h"

bool carried_depends_on(const struct carried *service, const char *name)
{
    json_object *others = json_get(service->from, "depends_on") ?: json_get(service->from, "links");
    return json_get(others, name) || json_has_string(others, name);
}

bool carried_runs_once(const struct carrier *carrier, const struct carried *service)
{
    array_each(carrier->services, carrier->count, other) {
        json_object *dependency = json_get(json_get(other->from, "depends_on"), service->name);
        if (json_says(dependency, "condition", "service_completed_successfully"))
            return true;
    }
    return rules_match(carrier->project, service->name, "migrat|prestart|(^|[-_])(init|setup)$|create.?bucket");
}

/* Whether Compose starts it only on request. */
static bool is_switched_off(const struct carrier *carrier, const struct carried *service)
{
    json_object *replicas = json_get(json_get(service->from, "deploy"), "replicas") ?: json_get(service->from, "scale");
    return json_get(service->from, "profiles") || !strcmp(carrier_text(carrier, replicas), "0");
}

static bool shares_files(const struct carrier *carrier, const struct carried *service)
{
    json_each(service->mounts, mount) {
        if (json_find(carrier->web->mounts, "name", json_get_string(mount, "name")))
            return true;
    }
    return json_get(service->from, "volumes_from");
}

static void omit_proxy(const struct carrier *carrier, const struct carried *proxy)
{
    struct project *project = carrier->project;
    const char *file = carrier->compose->file;
    if (shares_files(carrier, proxy))
        project_ask(project, file,
                    "%s is left out, but it served files of the application; make sure that the application "
                    "serves these files, or add %s to `services` under the name `web`",
                    proxy->name, proxy->name);
    else
        project_say(project, file, "%s is left out; the node's gateway replaces it", proxy->name);

    json_each_string(composition_ports(project, carrier->compose, proxy->from), port) {
        if (!rules_match(project, port, "^(80|443|8080|8443)$"))
            topics_add(project, TOPIC_PORT, file, port, project_format(project, "of the proxy %s", proxy->name));
    }
}

static void omit_tool(const struct carrier *carrier, const struct carried *tool)
{
    struct project *project = carrier->project;
    const char *file = carrier->compose->file;
    project_say(project, file, "%s is left out, because it is a tool or an optional service", tool->name);

    json_each_string(carrier_find_references(carrier, carrier->web, tool->name), key) {
        project_ask(project, file,
                    "the variable %s pointed to %s, which is not deployed; if the application needs such a server, "
                    "set the variable to a real one",
                    key, tool->name);
        json_object_object_del(carrier->web->variables, key);
    }
}

bool carried_is_behind_proxy(const struct carrier *carrier, const struct carried *service)
{
    struct project *project = carrier->project;
    const char *labels = json_object_get_string(json_get(service->from, "labels"));
    if (rules_match(project, labels, "traefik\\.http\\.routers|caddy[._]"))
        return true;

    const char *pattern = project_format(project, "[ /]%s:[0-9$]", service->name);
    array_each(carrier->services, rules_match(project, service->name, "^{path}$") ? carrier->count : 0, proxy) {
        bool is_proxy = rules_match(project, proxy->image, "{proxy_image}");
        json_each(is_proxy ? proxy->mounts : NULL, mount) {
            const char *source = json_get_string(mount, "source");
            if (rules_match(project, source, "^[[:alnum:]._]{path}$") &&
                rules_hold(project, project_format(project, "%s %s/* ~ %s", source, source, pattern)))
                return true;
        }
    }
    return false;
}

/* For a service that web does not use itself. */
static bool belongs_to_application(const struct carrier *carrier, const struct carried *service)
{
    array_each(carrier->services, carrier->count, other) {
        bool is_own = rules_match(carrier->project, other->image, "{own_image}");
        if (is_own && (other == service || json_count(carrier_find_references(carrier, other, service->name))))
            return true;
    }
    return carried_is_behind_proxy(carrier, service) || shares_files(carrier, service);
}

static enum role choose_own_role(const struct carrier *carrier, const struct carried *service)
{
    struct project *project = carrier->project;
    if (!is_switched_off(carrier, service))
        return ROLE_PROCESS;

    topics_add(project, TOPIC_COMMAND, carrier->compose->file, project_format(project, "the service %s", service->name),
               NULL);
    return ROLE_OMITTED;
}

static enum role choose_role(const struct carrier *carrier, const struct carried *service)
{
    struct project *project = carrier->project;
    const char *file = carrier->compose->file;
    const char *image = service->image;
    if (composition_is_own(project, carrier->compose, service->from))
        return choose_own_role(carrier, service);

    bool is_named = json_count(carrier_find_references(carrier, carrier->web, service->name));
    const char *volumes = json_object_get_string(json_get(service->from, "volumes"));
    bool is_store =
        rules_match(project, image, "{store_image}") || rules_match(project, volumes, "lib\\W+(postgresql|mysql)");
    bool is_needed = is_named || is_store || carried_depends_on(carrier->web, service->name);
    bool is_aside =
        rules_match(project, service->name, "{development_name}") || rules_match(project, image, "{monitoring_image}");

    if (rules_match(project, image, "{proxy_image}"))
        omit_proxy(carrier, service);
    else if (is_switched_off(carrier, service) && !is_named)
        omit_tool(carrier, service);
    else if (carried_runs_once(carrier, service) && !is_store)
        project_ask(project, file,
                    "%s prepares the other services once, and is left out; if that step is needed, run it yourself, "
                    "or add it to `release`",
                    service->name);
    else if (rules_match(project, image, "{tool_image}") || (is_aside && !is_needed))
        omit_tool(carrier, service);
    else if (!*composition_published_image(project, carrier->compose, service->from))
        project_ask(project, file,
                    "%s is not deployed, because it has its own build; build and push its image, and add it to "
                    "`services`",
                    service->name);
    else if (!is_needed && !belongs_to_application(carrier, service))
        project_ask(project, file, "%s is not deployed; if it is needed, add it to `services` with `image: %s`",
                    service->name, image);
    else
        return is_store ? ROLE_STORE : ROLE_COMPANION;
    return ROLE_OMITTED;
}

static void read_services(struct carrier *carrier)
{
    struct project *project = carrier->project;
    const struct composition *compose = carrier->compose;
    json_each_member(compose->services, name, from) {
        bool is_web = !strcmp(name, compose->main);
        const char *label = carrier_label(project, name);
        struct carried *service = &carrier->services[carrier->count++];
        *service = (struct carried){
            .role = is_web ? ROLE_WEB : ROLE_OMITTED,
            .name = name,
            .label = strcmp(label, "web") ? label : "other-web",
            .image = composition_image(project, compose, from),
            .from = from,
            .to = project_new_object(project),
            .variables = carrier_read_variables(carrier, from),
            .inherited = project_new_object(project),
            .mounts = composition_mounts(project, compose, from),
        };
        if (is_web) {
            service->label = "web";
            carrier->web = service;
        }
    }
}

void carrier_assign_roles(struct carrier *carrier)
{
    read_services(carrier);
    array_each(carrier->services, carrier->count, service) {
        const char *name = service->name;
        carrier_rename_host(carrier, service, carrier_text(carrier, json_get(service->from, "container_name")), name);
        carrier_rename_host(carrier, service, carrier_text(carrier, json_get(service->from, "hostname")), name);

        json_each_member(json_get_object(service->from, "networks"), network, settings) {
            json_each_string(json_get(settings, "aliases"), alias)
                carrier_rename_host(carrier, service, alias ?: "", name);
        }
    }

    array_each(carrier->services, carrier->count, service) {
        if (service != carrier->web)
            service->role = choose_role(carrier, service);
        if (service->role == ROLE_COMPANION || service->role == ROLE_STORE)
            carrier->project->no_memory |= json_set_string(service->to, "image", service->image) != 0;
    }

    /* A store's name changes together with its password. web comes last, because another service may have its name. */
    array_each(carrier->services, carrier->count, service) {
        if (service != carrier->web && carried_is_client(service))
            carrier_rename_host(carrier, service, service->name, service->label);
    }
    carrier_rename_host(carrier, carrier->web, carrier->web->name, carrier->web->label);

    array_each(carrier->services, carrier->count, service) {
        if (service != carrier->web && carried_is_client(service))
            carrier_drop_inherited(carrier, service);
    }
}
