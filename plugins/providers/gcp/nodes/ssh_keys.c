/* ssh_keys.c - who may log in to an instance by SSH, see instance.h */
#include "plugins/providers/gcp/nodes/instance.h"

#include <string.h>

#include "common/base/json.h"

/* As Google's agent on the node reads them. */
#define KEYS_KEY "ssh-keys"
#define LOGIN_KEY "enable-oslogin"
/* This metadata item lists the keys that memories has set. All other keys are left alone. */
#define OWN_KEYS_KEY "memories-ssh-keys"

static bool has_line(const char *text, const char *line, size_t length)
{
    for (size_t own; text && *text; text += own + (text[own] != '\0')) {
        own = strcspn(text, "\n");
        if (own == length && !strncmp(text, line, length))
            return true;
    }
    return false;
}

/* The wanted keys, together with those that others have set; NULL: no memory. */
static const char *keys_for(struct memories_call *call, json_object *items, const char *wanted)
{
    struct buffer text = plugin_buffer(call);
    const char *own = metadata_get(items, OWN_KEYS_KEY), *line = metadata_get(items, KEYS_KEY);
    buffer_printf(&text, "%s", wanted);
    for (size_t length; line && *line; line += length + (line[length] != '\0')) {
        length = strcspn(line, "\n");
        if (length && !has_line(own, line, length) && !has_line(wanted, line, length))
            buffer_printf(&text, "%s%.*s", text.length ? "\n" : "", (int)length, line);
    }
    return buffer_text(&text);
}

/* Whether memories has set keys, or is to. */
static bool has_own_keys(json_object *items, const char *wanted)
{
    const char *own = metadata_get(items, OWN_KEYS_KEY);
    return *wanted || (own && *own);
}

bool ssh_keys_fit(struct memories_call *call, json_object *seen, json_object *inputs)
{
    json_object *items = json_get_array(json_get_object(seen, "metadata"), "items");
    const char *wanted = json_get_string_or(inputs, "ssh_keys", "");
    return !has_own_keys(items, wanted) || (text_equals(metadata_get(items, OWN_KEYS_KEY), wanted) &&
                                            text_equals(metadata_get(items, KEYS_KEY), keys_for(call, items, wanted)));
}

/* Keys in the metadata count only where OS Login does not. */
int ssh_keys_set(struct memories_call *call, json_object *items, json_object *inputs)
{
    const char *wanted = json_get_string_or(inputs, "ssh_keys", "");
    if (!has_own_keys(items, wanted))
        return 0;
    return metadata_set(items, KEYS_KEY, keys_for(call, items, wanted)) | metadata_set(items, OWN_KEYS_KEY, wanted) |
           metadata_set(items, LOGIN_KEY, "FALSE");
}
