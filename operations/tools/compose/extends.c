/* extends.c - services that extend another one of the same file, see compose.h */
#include <string.h>

#include "operations/tools/compose/compose.h"

#define CHAIN_MAX 32

/* The service's own items come first and so win, but of files of variables the last one does. */
static int merge_lists(json_object *into, const char *key, json_object *own, json_object *inherited)
{
    if (!strcmp(key, "env_file")) {
        json_object *both = json_copy(inherited);
        return json_add_all(both, own) | json_set_new(into, key, both);
    }
    return json_add_missing(own, inherited);
}

/* base: a copy that is the service's own. */
static int merge(json_object *into, json_object *base)
{
    int failed = 0;
    json_each_member(base, key, inherited) {
        json_object *own = json_get(into, key);
        if (!json_object_object_get_ex(into, key, NULL))
            failed |= json_set(into, key, json_ref(inherited));
        else if (json_get_object(into, key))
            failed |= merge(own, inherited);
        else if (json_count(own) && json_count(inherited) && !compose_is_among(key, "command entrypoint test"))
            failed |= merge_lists(into, key, own, inherited);
    }
    return failed;
}

static void resolve(struct import *import, json_object *services, const char *name, unsigned depth)
{
    json_object *service = json_get(services, name), *extends = json_get(service, "extends");
    const char *other = compose_text(extends) ? compose_text(extends) : json_get_string(extends, "service");
    if (!other || json_get(extends, "file") || import->error)
        return;
    const char *key = import_format(import, "services.%s.extends", name);
    json_object *base = json_get_object(services, other);
    if (!base || depth > CHAIN_MAX) {
        import_fail(import, key, "in `extends`, name another service of this file",
                    base ? "service %s extends itself, or its chain of `extends` is too long"
                         : "there is no service %s",
                    other);
        return;
    }
    resolve(import, services, other, depth + 1);
    const char *text = json_object_to_json_string(base);
    if (!text || !import_spend(import, key, strlen(text)))
        return;
    import_take(import, service, "extends");
    import_check(import, merge(service, import_keep(import, json_copy(base))));
}

void extends_resolve(struct import *import, json_object *services)
{
    json_each_member(services, name, service) {
        resolve(import, services, name, 0);
    }
}
