/* protection.c - the key `protect`, see protection.h */
#include "operations/session/protection.h"

#include <string.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/config/care_keys.h"

#define WAY_OUT "--set protect=false"

/* A plugin may be missing. */
static bool is_plugins_key(const struct session *session)
{
    return config_key_is_taken(PROTECT_KEY, session->topology ? session->topology->description : NULL,
                               session->provider ? session->provider->description : NULL);
}

bool protection_is_in(const struct session *session, json_object *config)
{
    return json_get_bool(config, PROTECT_KEY, false) && !is_plugins_key(session);
}

int protection_refuse(const struct session *session, const char *what, memories_error **error)
{
    if (!protection_is_in(session, record_config(session->record)))
        return 0;

    error_set(error, MEMORIES_CONFLICT, "%s has `protect: true`, which prevents %s", session->id, what);
    error_hint(error, "to remove the protection, first run: memories update %s " WAY_OUT, session->id);
    return MEMORIES_CONFLICT;
}

int protection_refuse_consent(const struct session *session, uint32_t flags, memories_error **error)
{
    return flags & MEMORIES_ALLOW_DATA_LOSS ? protection_refuse(session, "--allow-data-loss", error) : 0;
}

void protection_amend_hints(const struct session *session, memories_error **error)
{
    if (!error_is_open(error) || !protection_is_in(session, record_config(session->record)))
        return;

    for (memories_error *one = *error; one; one = one->next) {
        if (!one->hint || !strstr(one->hint, "--allow-data-loss") || strstr(one->hint, WAY_OUT))
            continue;

        char *hint =
            text_format("%s; `protect: true` prevents any loss of data until you run: memories update %s " WAY_OUT,
                        one->hint, session->id);
        if (!hint)
            return;
        free(one->hint);
        one->hint = hint;
    }
}

int protection_keep(const struct session *session, json_object *config)
{
    if (is_plugins_key(session))
        return 0;

    json_object_object_del(config, PROTECT_KEY);
    return json_set_optional_ref(config, PROTECT_KEY, json_get(record_config(session->record), PROTECT_KEY));
}
