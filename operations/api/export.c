/* export.c - recorded configurations for people to read, and references to their secrets, see export.h */
#include "operations/api/export.h"

#include <string.h>

#include "common/base/buffer.h"
#include "common/base/json_walk.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/secret.h"
#include "core/validator/schema.h"
#include "core/validator/schema_node.h"
#include "operations/blueprint/rebuild.h"
#include "operations/packing/packing.h"
#include "operations/record/defaults.h"
#include "operations/record/find.h"
#include "operations/record/maintenance.h"
#include "operations/record/pending.h"
#include "operations/session/recorded_plugin.h"

#define PREFIX "secret:"

/* ---- Out of the record ---- */

static int hide(struct store *store, const char *id, json_object *text, memories_error **error)
{
    char fingerprint[STORE_FINGERPRINT_BYTES];
    const char *value = json_object_get_string(text);
    if (secret_name(value))
        return 0;
    int failed = store_fingerprint(store, id, value, fingerprint, error);
    AUTO_FREE char *reference = failed ? NULL : text_format(PREFIX "%s/%s", id, fingerprint);
    return failed ? failed : reference && json_object_set_string(text, reference) ? 0 : error_no_memory(error);
}

static int collect_text(json_object *text, void *texts)
{
    return json_add(texts, json_ref(text));
}

/* The texts of `config` that may be secret: all of them, if a plugin's schema is missing. New reference. */
static json_object *find_secrets(memories_context *context, json_object *record, json_object *config,
                                 memories_error **error)
{
    AUTO_ERROR memories_error *missing = NULL;
    struct recorded_plugins plugins;
    if (!recorded_plugins_load(context, record, config, &plugins, &missing)) {
        const struct schema *schema = config_schema(plugins.topology, plugins.provider, error);
        if (!schema)
            return NULL;
        return schema_secrets(schema, config) ?: error_null(error);
    }

    AUTO_FREE char *warning =
        text_format("all string values are hidden, because memories can't determine which of them are secrets: %s",
                    missing->message);
    context_say(context, MEMORIES_EVENT_WARNING, record_id(record), NULL, warning);

    AUTO_JSON json_object *texts = json_object_new_array();
    return texts && !json_each_text(config, NULL, collect_text, texts) ? STEAL(texts) : error_null(error);
}

/* The configuration with a reference in place of each value that the schemas of both plugins mark as secret, unless
 * the caller wants to see them. New reference. */
static json_object *hide_secrets(memories_context *context, json_object *record, memories_error **error)
{
    const char *id = record_id(record);
    json_object *recorded = record_config(record);
    AUTO_JSON json_object *config = recorded ? json_copy(recorded) : json_object_new_object();
    if (context->reveals && config)
        return STEAL(config);

    AUTO_JSON json_object *texts = config ? find_secrets(context, record, config, error) : error_null(error);
    if (!texts)
        return NULL;

    int failed = 0;
    for (size_t i = 0; !failed && i < json_count(texts);
         i++) /* these texts are parts of `config`, and are replaced there */
        failed = hide(find_store(context, id), id, json_object_array_get_idx(texts, i), error);
    return failed ? NULL : STEAL(config);
}

memories_config *memories_export(memories_context *context, const char *id, memories_error **error)
{
    context_begin(context);
    AUTO_JSON json_object *record = find_record(context, id, error);
    AUTO_JSON json_object *config = record ? hide_secrets(context, record, error) : NULL;
    if (!config)
        return NULL;

    json_object_object_del(config, REBUILT_KEY);
    json_object_object_del(config, MAINTENANCE_KEY);
    memories_config exported = { .file = (char *)"",
                                 .topology = (char *)record_topology(record),
                                 .provider = (char *)record_provider(record),
                                 .name = (char *)record_name(record),
                                 .config = config,
                                 .defaults = defaults_of_record(record) };
    return config_copy(&exported, error);
}

/* ---- Back into a configuration ---- */

struct filling {
    memories_context *context;
    json_object *known; /* {id: {fingerprint: value}} of the deployments that references name; {}: the deployment is not
                           on record */
    struct buffer path; /* the path of the present value */
    memories_error *wrong;
    memories_error **error;
};

/* "ID" of "secret:ID/FINGERPRINT", or NULL. *fingerprint points into `text`. */
static char *referred(const char *text, const char **fingerprint)
{
    const char *slash = secret_looks_like_one(text) ? strrchr(text, '/') : NULL;
    const char *id = text + strlen(PREFIX);
    bool is_one = slash && slash > id && strlen(slash + 1) == STORE_FINGERPRINT_BYTES - 1 &&
                  !slash[1 + strspn(slash + 1, "0123456789abcdef")] &&
                  strspn(id, "abcdefghijklmnopqrstuvwxyz0123456789_-") == (size_t)(slash - id);
    *fingerprint = is_one ? slash + 1 : NULL;
    return is_one ? strndup(id, (size_t)(slash - id)) : NULL;
}

struct indexing {
    struct store *store;
    const char *id;
    json_object *index; /* {fingerprint: text} */
    memories_error **error;
};

/* For all texts of a configuration. Some are no secrets, which does no harm: no reference names them. */
static int add_text(json_object *text, void *user_data)
{
    const struct indexing *to = user_data;
    char fingerprint[STORE_FINGERPRINT_BYTES];
    int failed = store_fingerprint(to->store, to->id, json_object_get_string(text), fingerprint, to->error);
    return !failed && json_set(to->index, fingerprint, json_ref(text)) ? error_no_memory(to->error) : failed;
}

static int add_record(struct store *store, json_object *record, json_object *index, memories_error **error)
{
    struct indexing indexing = { store, record_id(record), index, error };
    int failed = json_each_text(record_config(record), NULL, add_text, &indexing);
    json_each_member(pending_get(record, PENDING_REFERENCES), former, present) {
        json_object *value = json_get(index, json_object_get_string(present));
        if (!failed && value && json_set(index, former, json_ref(value)))
            failed = error_no_memory(error);
    }
    return failed;
}

int export_keep_references(struct store *from, struct store *to, json_object *record, memories_error **error)
{
    AUTO_JSON json_object *index = json_object_new_object(), *references = json_object_new_object();
    int failed = index && references ? add_record(from, record, index, error) : error_no_memory(error);
    json_each_member(index, former, value) {
        char fingerprint[STORE_FINGERPRINT_BYTES];
        if (!failed)
            failed = store_fingerprint(to, record_id(record), json_object_get_string(value), fingerprint, error);
        if (!failed && json_set_string(references, former, fingerprint))
            failed = error_no_memory(error);
    }
    return !failed && pending_put(record, record, PENDING_REFERENCES, STEAL(references)) ? error_no_memory(error)
                                                                                         : failed;
}

/* {fingerprint: value} of a deployment. Borrowed; NULL with an error. */
static json_object *values_of(struct filling *filling, const char *id)
{
    json_object *known = json_get(filling->known, id);
    if (known || !context_store(filling->context, filling->error))
        return known;
    AUTO_ERROR memories_error *problem = NULL;
    AUTO_JSON json_object *record = find_record(filling->context, id, &problem);
    AUTO_JSON json_object *index = json_object_new_object();
    bool is_gone =
        record ? strcmp(record_id(record), id) != 0
               : memories_error_code(problem) == MEMORIES_NOT_FOUND || memories_error_code(problem) == MEMORIES_INVALID;
    if (!index || (!record && !is_gone)) {
        error_move(filling->error, STEAL(problem));
        return NULL;
    }
    if (!is_gone && add_record(find_store(filling->context, id), record, index, filling->error))
        return NULL;
    if (json_set(filling->known, id, json_ref(index)))
        return error_null(filling->error);
    return json_get(filling->known, id);
}

static void refuse(struct filling *filling, const char *id, bool is_gone)
{
    memories_error *one = NULL;
    error_set(&one, MEMORIES_INVALID,
              is_gone ? "this placeholder stands for a hidden value of the deployment %s, but that deployment is not "
                        "recorded on this machine"
                      : "this placeholder stands for a hidden value that the deployment %s no longer has",
              id);
    error_where(&one, "%s", filling->path.data);
    error_hint(&one, "replace the placeholder with the value, or with secret:NAME, and provide that secret with "
                     "--secret NAME=FILE");
    error_chain(&filling->wrong, one);
}

static int fill_text(json_object *text, void *user_data)
{
    struct filling *filling = user_data;
    const char *fingerprint;
    AUTO_FREE char *id = referred(json_object_get_string(text), &fingerprint);
    if (!fingerprint)
        return 0;
    json_object *values = id ? values_of(filling, id) : NULL;
    if (!values)
        return id ? MEMORIES_FAILED : error_no_memory(filling->error);
    const char *value = json_get_string(values, fingerprint);
    if (!value)
        refuse(filling, id, !json_object_object_length(values));
    return !value || json_object_set_string(text, value) ? 0 : error_no_memory(filling->error);
}

int export_fill(memories_context *context, memories_config *config, memories_error **error)
{
    AUTO_JSON json_object *known = json_object_new_object();
    struct filling filling = { .context = context, .known = known, .error = error };
    if (!known)
        return error_no_memory(error);
    buffer_add(&filling.path, "config");
    int failed = json_each_text(config->config, &filling.path, fill_text, &filling);
    if (filling.path.failed)
        failed = error_no_memory(error);
    buffer_clear(&filling.path);
    if (failed || !filling.wrong) {
        memories_error_free(filling.wrong);
        return failed;
    }
    config_locate(config, filling.wrong);
    return error_move(error, filling.wrong);
}

/* The entries of dotenv files are settled once, so their warnings are not repeated. */
static void take_secrets(memories_config *config, memories_config *settled)
{
    json_replace(&config->secrets, STEAL(settled->secrets));
    json_replace(&config->secret_entries, NULL);
}

json_object *export_settle(memories_context *context, memories_config *config, json_object *record,
                           memories_error **error)
{
    AUTO_JSON json_object *recorded = json_copy(record_config(record));
    if ((!recorded && record_config(record)) || sources_put_changed(pending_get(record, PENDING_SOURCES), recorded))
        return error_null(error);
    AUTO_CONFIG memories_config *settled = config_on_top(config, recorded, error);
    const char *topology = record_topology(record), *provider = record_provider(record);
    if (settled && recorded_plugins_load(context, record, settled->config, &(struct recorded_plugins){ 0 }, error))
        return NULL;
    if (!settled || context_settle_typed(context, settled, topology, provider, error) ||
        export_fill(context, settled, error) || defaults_choose(context, settled, record, error) ||
        packing_replace_paths(context, settled, topology, provider, record, error) ||
        secret_entries_require(context, settled, record_secrets(record), error))
        return NULL;

    take_secrets(config, settled);
    if (maintenance_keep(settled->config, record))
        return error_null(error);
    json_object *wanted = settled->config ? json_ref(settled->config) : json_object_new_object();
    return wanted ? wanted : error_null(error);
}
