/* port.c - chooses the port on which an image serves the web */
#include <stdlib.h>
#include <string.h>

#include "operations/tools/init/declared.h"

#define PORT_MAX 65535

/* Without those of TLS and SSH. */
static json_object *for_http(struct project *project, json_object *ports)
{
    json_object *rest = project_new_array(project);
    json_each_string(ports, port)
        project->no_memory |= !rules_match(project, port, "^(22|443|8443)$") && json_add_string(rest, port);
    return rest;
}

static const char *choose(json_object *ports)
{
    static const char *const usual[] = { "80", "8080", "3000", "8000", NULL };
    for (const char *const *port = usual; *port; port++) {
        if (json_has_string(ports, *port))
            return *port;
    }
    return json_string_at(ports, 0);
}

/* Those of the ports that a text has after a colon; or all, if it has none. */
static json_object *narrow(struct project *project, json_object *ports, const char *text)
{
    json_object *named = project_new_array(project);
    json_each_string(ports, port) {
        if (rules_match(project, text, project_format(project, ":%s\\b", port)))
            project->no_memory |= json_add_string(named, port) != 0;
    }
    return json_count(named) ? named : ports;
}

static const char *list_with_colons(struct project *project, json_object *ports)
{
    return project_format(project, ":%s", syntax_join(project, ports, " :", SIZE_MAX));
}

static void set_port(struct project *project, const char *file, json_object *candidates)
{
    const char *port = choose(candidates);
    long number = strtol(port ?: "", NULL, 10);
    if (number < 1 || number > PORT_MAX || json_get(project->workload, "port"))
        return;

    project->no_memory |= json_set_int(project->workload, "port", number) != 0;
    if (json_count(candidates) == 1)
        project_say(project, file, "the service `web` listens on port %s", port);
    else
        project_say(project, file, "port %s is a guess, because the site may listen on any of %s", port,
                    syntax_join(project, candidates, ", ", SIZE_MAX));
}

/* Those to which the project's proxy forwards requests, or else those that the service publishes. */
static json_object *find_web_ports(struct project *project, json_object *service, json_object *published)
{
    static const char sign[] = "loadbalancer.server.port";
    const char *label = strstr(json_object_get_string(json_get(service, "labels")) ?: "", sign);
    const char *number = label ? label + strlen(sign) + strspn(label + strlen(sign), "=\": ") : "";
    if (!strspn(number, DIGITS))
        return for_http(project, published);

    json_object *ports = project_new_array(project);
    project->no_memory |= json_add_format(ports, "%.*s", (int)strspn(number, DIGITS), number) != 0;
    return ports;
}

void guess_port(struct project *project, bool is_built)
{
    const struct composition *compose = &project->declared->compose;
    const struct dockerfile *dockerfile = &project->declared->dockerfile;
    json_object *exposed = is_built ? dockerfile->ports : NULL;
    json_object *service = compose->is_for_development ? NULL : json_get(compose->services, compose->main ?: "");
    json_object *published = composition_ports(project, compose, service);
    json_object *documented = for_http(project, project->declared->ports);

    const char *check = composition_text(project, compose, json_get(json_get(service, "healthcheck"), "test"));
    const char *check_file = *check ? compose->file : dockerfile->file;
    check = declared_follow(project, text_or_null(check) ?: dockerfile->health_check);

    json_object *of_compose = narrow(project, find_web_ports(project, service, published), check);
    of_compose = narrow(project, of_compose, list_with_colons(project, exposed));
    json_object *of_image = narrow(project, for_http(project, exposed), check);
    of_image = narrow(project, of_image, list_with_colons(project, documented));

    const char *port = choose(of_compose);
    if (port && (json_count(exposed) != 1 || !json_has_string(exposed, port)))
        set_port(project, compose->file, of_compose);
    if (!port && json_count(exposed) > 1)
        set_port(project, dockerfile->file, of_image);

    const char *web = json_object_get_string(json_get(project->workload, "port")) ?: choose(of_image);
    json_each_string(json_count(published) ? published : exposed, other) {
        if (!text_equals(other, web) && !rules_match(project, other, "^(80|443|8443)$"))
            topics_add(project, TOPIC_PORT, json_count(published) ? compose->file : dockerfile->file, other, NULL);
    }

    if (port && json_count(exposed) && !json_has_string(exposed, port))
        project_ask(project, compose->file,
                    "this Compose file gives the service `web` the port %s, but %s exposes %s; check which of "
                    "the two files has the current port, command and volumes",
                    port, dockerfile->file, syntax_join(project, exposed, ", ", SIZE_MAX));

    if (!port && web && json_count(documented) && !json_has_string(documented, web))
        topics_add(project, TOPIC_PORT, dockerfile->file, choose(documented), "in the project's instructions");

    const char *own = is_built ? json_get_string(dockerfile->environment, "PORT") : NULL;
    if (rules_match(project, own, "^[0-9]+$") && web && strcmp(own, web) && !json_has_string(exposed, own))
        project_ask(project, dockerfile->file,
                    "the image sets PORT=%s, but the node replaces that with %s, the port of the service `web`; if a "
                    "program behind the image's own proxy reads PORT, start the image's command with `env PORT=%s`",
                    own, web, own);

    bool is_known = port || json_count(exposed) || json_get(dockerfile->environment, "PORT");
    project_state(project, "has_port", is_known ? "yes" : NULL);
    project_state(project, "documented_port", choose(documented));
    project_state(project, "web_port", web);
    project_state(project, "health_check", check);
    project_state(project, "health_file", check_file);
}
