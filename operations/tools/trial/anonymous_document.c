/* anonymous_document.c - documents without what identifies an account, see anonymous.h */
#include "operations/tools/trial/anonymous.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"

/* ---- What members hold. One that is in no list is taken for a name, so a gap costs detail and not privacy. ---- */

/* Files, consoles and logs. The extensions of a machine on Azure tell what their scripts have printed. */
static const char *const raw_texts[] = { "content",  "contents", "output",     "events",
                                         "*payload", "rows",     "extensions", NULL };
/* Users choose all that is in these, the names of members too. */
static const char *const free_texts[] = {
    "*tags", "tagset", "*labels", "annotations", "settings", "*description", NULL
};
static const char *const accounts[] = {
    "account", "project", "projectid", "project_id", "subscription", "tenant", NULL
};
static const char *const messages[] = { "*message", "*reason", "error", "cause", NULL };
static const char *const terms[] = { "*state",    "*status",  "*code",         "*type",       "*types",  "kind",
                                     "*mode",     "*tier",    "*protocol",     "*version",    "*zone",   "zones",
                                     "region",    "location", "*architecture", "*devicename", "*method", "*option",
                                     "*scheme",   "*size",    "*actions",      "permissions", "metric",  "unit",
                                     "direction", "access",   "tenancy",       "isolation",   NULL };
/* Objects whose "name" is a term. */
static const char *const named_terms[] = { "*state", "sku", NULL };
/* What programs read in the report itself. Only the cloud's support can resolve the id of a request. */
static const char *const verbatim[] = { "request_id", "deployment_id", "remove_with", "name",     "app_name",
                                        "stage",      "status",        "provider",    "topology", "type",
                                        "kind",       "code",          NULL };

static enum anonymous_kind kind_of_member(const char *parent, const char *name, json_object *value,
                                          enum anonymous_kind kind)
{
    if (kind == ANONYMOUS_PROSE && (!strcmp(name, "cause") || !strcmp(name, "line"))) /* a cloud's, a console's */
        return ANONYMOUS_MESSAGE;
    if (kind == ANONYMOUS_SECRET || kind == ANONYMOUS_TAG || kind == ANONYMOUS_PROSE)
        return kind;
    bool is_metadata = !strcmp(parent, "items") && !strcmp(name, "value"); /* of an instance on Google Cloud */
    if (is_metadata || form_names_secret(name) || form_matches(name, raw_texts))
        return ANONYMOUS_SECRET;
    if (kind == ANONYMOUS_RECEIVED && form_matches(name, free_texts))
        return ANONYMOUS_TAG;
    if (!json_object_is_type(json_count(value) ? json_at(value, 0) : value, json_type_string))
        return kind;
    if (form_matches(name, accounts))
        return ANONYMOUS_ACCOUNT;
    if (kind != ANONYMOUS_SENT && form_matches(name, messages))
        return ANONYMOUS_MESSAGE;
    /* Google names a disk's device after its instance. */
    if (!strcmp(name, "deviceName") && !text_begins_with(json_object_get_string(value), "/dev/"))
        return kind;
    bool is_term = form_matches(name, terms) || (!strcmp(name, "name") && form_matches(parent, named_terms));
    return is_term && !form_matches(parent, free_texts) ? ANONYMOUS_TERM : kind;
}

static enum anonymous_kind kind_of_key(const char *parent, const char *name, enum anonymous_kind kind)
{
    static const char *const structure[] = { "key", "value", "item", "items", "member", "fingerprint", NULL };
    if (form_matches(name, structure))
        return ANONYMOUS_TERM;
    if (kind == ANONYMOUS_TAG || (kind == ANONYMOUS_SENT && form_matches(parent, free_texts)))
        return kind;
    return ANONYMOUS_TERM;
}

/* ---- The copy ---- */

static json_object *copy_value(struct anonymous *anonymous, const char *name, json_object *value,
                               enum anonymous_kind kind);

static json_object *copy_array(struct anonymous *anonymous, const char *name, json_object *array,
                               enum anonymous_kind kind)
{
    AUTO_JSON json_object *copy = json_object_new_array();
    json_each_while(array, element, copy)
        if (element ? json_add(copy, copy_value(anonymous, name, element, kind)) : json_object_array_add(copy, NULL))
            return NULL;
    return STEAL(copy);
}

static json_object *copy_object(struct anonymous *anonymous, const char *parent, json_object *object,
                                enum anonymous_kind kind)
{
    AUTO_JSON json_object *copy = json_object_new_object();
    json_each_member(object, name, value) {
        AUTO_FREE char *key = anonymous_text(anonymous, name, kind_of_key(parent, name, kind));
        if (!key)
            return NULL;
        bool stays =
            kind == ANONYMOUS_PROSE && json_object_is_type(value, json_type_string) && form_matches(name, verbatim);
        json_object *member =
            stays ? json_ref(value) : copy_value(anonymous, name, value, kind_of_member(parent, name, value, kind));
        if ((value && !member) || json_set(copy, key, member))
            return NULL;
    }
    return STEAL(copy);
}

static json_object *copy_text(struct anonymous *anonymous, const char *text, enum anonymous_kind kind)
{
    /* Azure passes the error of another service on as a message. */
    AUTO_JSON json_object *inner = kind == ANONYMOUS_MESSAGE && *text == '{' ? json_tokener_parse(text) : NULL;
    AUTO_JSON json_object *inner_copy = anonymous_document(anonymous, inner, ANONYMOUS_RECEIVED);
    AUTO_FREE char *copy = inner_copy ? json_text(inner_copy) : anonymous_text(anonymous, text, kind);
    return copy ? json_object_new_string(copy) : NULL;
}

static json_object *copy_value(struct anonymous *anonymous, const char *name, json_object *value,
                               enum anonymous_kind kind)
{
    switch (json_object_get_type(value)) {
    case json_type_array:
        return copy_array(anonymous, name, value, kind);
    case json_type_object:
        return copy_object(anonymous, name, value, kind);
    case json_type_string:
        return copy_text(anonymous, json_object_get_string(value), kind);
    default:
        return json_copy(value);
    }
}

json_object *anonymous_document(struct anonymous *anonymous, json_object *document, enum anonymous_kind kind)
{
    return copy_value(anonymous, "", document, kind);
}
