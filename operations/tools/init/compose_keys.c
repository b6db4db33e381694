/*
 * compose_keys.c - gives a random secret to each key on which the services of a Compose file have to agree
 *
 * Two variables agree if they have the same origin: a variable of the file, as in ${NAME}, or a value that is written
 * out. Only signing keys, and keys that one of the services checks, are generated. Any other may be a third party's.
 */
#include <string.h>

#include "operations/tools/init/carrier.h"

struct sharing {
    const struct carrier *carrier;
    struct project *project;
    json_object *values;    /* of the file's variables, with their specifiers */
    json_object *generated; /* {"$NAME": secret} */
    json_object *replaced;  /* {key that was written out: secret} */
};

/* ---- Origins ---- */

/* The password or token in a URL; "" if there is none. */
static const char *find_login(struct project *project, const char *url)
{
    const char *rest = strstr(url, "://") ? strstr(url, "://") + strlen("://") : "";
    const char *colon = rest + strcspn(rest, ":@/");
    if (*colon == ':' && colon[strcspn(colon, "@/")] == '@')
        return project_format(project, "%.*s", (int)strcspn(colon + 1, "@"), colon + 1);

    const char *token = strstr(rest, "token=") ? strstr(rest, "token=") + strlen("token=") : "";
    return project_format(project, "%.*s", (int)strcspn(token, "&"), token);
}

/* "$NAME" for each variable of the file that a text uses. */
static json_object *list_sources(struct project *project, const char *text)
{
    json_object *sources = project_new_array(project);
    for (const char *at = text; (at = strchr(at, '$'));) {
        at += strspn(at, "${");
        project->no_memory |= json_add_format(sources, "$%.*s", (int)strspn(at, WORD_CHARACTERS), at) != 0;
    }
    return sources;
}

/* The origin of the key in a variable, which is its whole value or the login of its URL; NULL if it has none. */
static const char *find_origin(struct project *project, const char *name, json_object *variable)
{
    const char *written = json_get_string(variable, "written");
    const char *key = variables_sounds_secret(project, name) ? written : find_login(project, written);
    if (!strchr(key, '$'))
        return text_or_null(key);
    if (!rules_match(project, key, "^\\$(\\w+|\\{\\w+(:?[-?][^}]*)?\\})$"))
        return NULL;

    key += strspn(key, "${");
    return project_format(project, "$%.*s", (int)strspn(key, WORD_CHARACTERS), key);
}

/* {origin: [name]} of a service's variables. */
static json_object *index_origins(struct project *project, const struct carried *service)
{
    json_object *index = project_new_object(project);
    json_each_member(service->variables, name, variable) {
        json_object *origins = list_sources(project, json_get_string(variable, "written"));
        const char *origin = find_origin(project, name, variable);
        project->no_memory |= origin && *origin != '$' && json_add_string(origins, origin);

        json_each_string(origins, one)
            project->no_memory |= json_add_string(json_ensure_array(index, one), name) != 0;
    }
    return index;
}

/* ---- Generating ---- */

/* A key that is written out is replaced only where it is marked; a variable of the file is replaced everywhere. */
static void generate(const struct sharing *sharing, const char *origin, const char *secret, json_object *variable)
{
    struct project *project = sharing->project;
    if (*origin != '$') {
        project->no_memory |= !json_get(variable, "secret") && json_set_string(variable, "secret", secret);
        project->no_memory |= json_set_string(sharing->replaced, origin, secret) != 0;
    } else if (!json_get(sharing->generated, origin)) {
        project->no_memory |= json_set_string(sharing->generated, origin, secret) ||
                              json_set_format(sharing->values, origin + 1, "%%{secret:%s}", secret);
    }
}

static const char *name_secret(struct project *project, const struct carried *service, const char *name)
{
    return service->role == ROLE_WEB ? name : project_format(project, "%s-%s", service->label, name);
}

/* Equal examples make two keys one only if both are signing keys. */
static void share_signing_keys(const struct sharing *sharing, const struct carried *owner, const struct carried *other)
{
    struct project *project = sharing->project;
    json_object *index = index_origins(project, other);
    json_each_member(json_first_entry(index) ? owner->variables : NULL, name, key) {
        const char *origin = variables_is_own_key(project, name) ? find_origin(project, name, key) : NULL;
        const char *secret = json_get_string(key, "secret") ?: name_secret(project, owner, name);

        json_each_string(origin ? json_get(index, origin) : NULL, twin) {
            if (*origin != '$' && !variables_is_own_key(project, twin))
                continue;
            generate(sharing, origin, secret, key);
            generate(sharing, origin, secret, json_get(other->variables, twin));
        }
    }
}

/* A server may also get a key in order to pass it to a third party. Only a variable's name shows that. */
static bool is_passed_on(struct project *project, const char *name)
{
    return rules_match(project, name, "{foreign_name}|RELAY|UPSTREAM");
}

static void share_logins(const struct sharing *sharing, const struct carried *client, const struct carried *server)
{
    struct project *project = sharing->project;
    json_object *references = carrier_find_references(sharing->carrier, client, server->label);
    bool is_used = json_count(references) || carried_depends_on(client, server->name);
    json_object *index = is_used ? index_origins(project, server) : NULL;

    json_each_member(index ? client->variables : NULL, name, key) {
        const char *origin = find_origin(project, name, key);
        bool is_generic = rules_match(project, name, "{generic_key}");
        bool is_url = json_has_string(references, name);
        bool is_tied = carrier_is_for_server(project, name, server, references);
        if (!origin || !(is_generic || is_url || is_tied) || (*origin == '$' && is_passed_on(project, origin + 1)))
            continue;

        const char *secret = name_secret(project, is_url ? server : client, is_url ? "password" : name);
        if (!is_url && json_get(server->inherited, name) && !is_passed_on(project, name))
            generate(sharing, origin, secret, key);

        json_each_string(json_get(index, origin), twin) {
            if (is_passed_on(project, twin))
                continue;

            json_object *variable = json_get(server->variables, twin);
            generate(sharing, origin, secret, variable);
            generate(sharing, origin, json_get_string(variable, "secret") ?: secret, key);
        }
    }
}

/* ---- Settling ---- */

/* The value with a secret in place of its marked key. */
static const char *replace_key(struct project *project, const char *name, json_object *variable)
{
    const char *secret = json_get_string(variable, "secret");
    if (variables_sounds_secret(project, name))
        return project_format(project, "%%{secret:%s}", secret);

    const char *url = project_escape(project, json_get_string(variable, "value"));
    const char *login = find_login(project, url);
    const char *at =
        strstr(url, project_format(project, ":%s@", login)) ?: strstr(url, project_format(project, "=%s", login));
    if (!at)
        return NULL;
    return project_format(project, "%.*s%%{secret:%s:url}%s", (int)(at + 1 - url), url, secret, at + 1 + strlen(login));
}

/* NULL if the variable has no shared key, or lacks something else. */
static const char *compose_value(const struct sharing *sharing, const char *name, json_object *variable)
{
    struct project *project = sharing->project;
    if (json_get(variable, "secret"))
        return replace_key(project, name, variable);

    bool has_secret = false;
    json_each_string(list_sources(project, json_get_string(variable, "written")), source)
        has_secret |= json_get(sharing->generated, source) != NULL;
    if (!has_secret)
        return NULL;

    const char *missing = NULL;
    const char *written = project_escape(project, json_get_string(variable, "written"));
    const char *value = syntax_substitute(project, written, sharing->values, &missing);
    return missing ? NULL : value;
}

static void settle(const struct sharing *sharing, const struct carried *service)
{
    struct project *project = sharing->project;
    json_each_member(service->variables, name, variable) {
        const char *value = compose_value(sharing, name, variable);
        if (!value)
            continue;

        if (rules_match(project, value, "^%\\{secret:[^:}]+\\}$"))
            value = project_format(project, "%.*s", (int)(strlen(value) - strlen("%{}")), value + strlen("%{"));
        if (service->role == ROLE_WEB)
            project_say(project, sharing->carrier->compose->file, "%s has a random secret that several services share",
                        name);
        carrier_settle(sharing->carrier, service, name, value);
    }
}

/* A key in a command, or within a longer value, is not replaced. */
static void ask_for_remains(const struct sharing *sharing, const struct carried *service, const char *place,
                            const char *text)
{
    struct project *project = sharing->project;
    const char *secret = NULL;
    json_each_member(sharing->replaced, key, for_key)
        secret = strstr(text, key) ? json_object_get_string(for_key) : secret;
    json_each_string(list_sources(project, text), source)
        secret = json_get_string(sharing->generated, source) ?: secret;

    if (secret)
        project_ask(project, sharing->carrier->compose->file,
                    "%s of the service %s seems to contain a key that the random secret %s has replaced elsewhere; "
                    "give the service that secret in a variable",
                    place, service->label, secret);
}

static void share_with_others(const struct sharing *sharing, const struct carried *service)
{
    array_each(sharing->carrier->services, sharing->carrier->count, other) {
        if (other == service || !carried_is_client(other))
            continue;

        share_signing_keys(sharing, service, other);
        if (other->role == ROLE_COMPANION)
            share_logins(sharing, service, other);
    }
}

void carrier_share_keys(const struct carrier *carrier)
{
    struct project *project = carrier->project;
    const struct sharing sharing = { carrier, project, .values = project_new_object(project),
                                     .generated = project_new_object(project),
                                     .replaced = project_new_object(project) };
    json_each_member(carrier->compose->values, source, example)
        project->no_memory |=
            json_set_string(sharing.values, source, project_escape(project, json_object_get_string(example))) != 0;

    /* web comes first, so that the secrets are named after its variables. */
    share_with_others(&sharing, carrier->web);
    array_each(carrier->services, carrier->count, service) {
        if (service != carrier->web && carried_is_client(service))
            share_with_others(&sharing, service);
    }

    array_each(carrier->services, carrier->count, service) {
        if (!carried_is_client(service))
            continue;

        settle(&sharing, service);
        ask_for_remains(&sharing, service, "the command",
                        json_object_get_string(json_get(service->from, "command")) ?: "");
        json_each_member(service->variables, name, variable) {
            if (!variables_sounds_secret(project, name))
                ask_for_remains(&sharing, service, name, json_get_string(variable, "value"));
        }
    }
}
