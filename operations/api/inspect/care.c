/* care.c - the calls for programs that look after deployments: records, wishes, purposes and remarks */
#include "operations/record/care.h"
#include "operations/shared/shared.h"

#include <string.h>

#include "core/base/argument.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/memo.h"
#include "operations/api/outcome.h"
#include "operations/context/context.h"
#include "operations/record/find.h"
#include "operations/record/record.h"
#include "operations/record/warnings.h"
#include "operations/session/recorded_plugin.h"

static json_object *entry_of(json_object *record)
{
    AUTO_JSON json_object *entry =
        outcome_summary(record, record_is_interrupted(record) ? "interrupted" : record_status(record));
    json_object *last_work = record_last_work(record);
    if (json_fill(entry, JSON_TEXT("goal", record_goal(record)), JSON_INT("revision", record_revision(record)),
                  JSON_OPTIONAL_REF("last_work", last_work)))
        return NULL;
    return STEAL(entry);
}

/* A lease may end without a change of the store, so the text is kept only while there is none. */
static char *list_records(memories_context *context, memories_error **error)
{
    AUTO_JSON json_object *records = find_all_records(context, error);
    if (!records)
        return NULL;
    AUTO_JSON json_object *entries = json_object_new_array();
    bool has_lease = false;
    json_each(records, record) {
        json_object *entry = entry_of(record);
        if (!entry || json_add(entries, entry))
            return error_null(error);
        has_lease = has_lease || record_is_leased(record);
    }
    char *text = entries ? json_result(entries, error) : error_null(error);
    if (text && !has_lease && !context->shared)
        store_memo_put(context->store, text);
    return text;
}

char *memories_records(memories_context *context, memories_error **error)
{
    context_begin(context);
    struct store *store = context_store(context, error);
    if (store)
        context->is_routine = true;
    const char *known = store && !shared_is_configured(context) ? store_memo_get(store) : NULL;
    char *copy = known ? strdup(known) : NULL;
    return copy || !store ? copy : list_records(context, error);
}

char *memories_care(memories_context *context, const char *id, memories_error **error)
{
    context_begin(context);
    AUTO_JSON json_object *record = find_record(context, id, error);
    if (!record)
        return NULL;

    AUTO_ERROR memories_error *missing = NULL;
    struct recorded_plugins plugins;
    recorded_plugins_load(context, record, record_config(record), &plugins, &missing);
    json_object *topology = plugins.topology ? plugins.topology->description : NULL;
    json_object *provider = plugins.provider ? plugins.provider->description : NULL;

    AUTO_JSON json_object *care = care_of(record, topology, provider);
    AUTO_FREE char *explanation = missing ? recorded_plugins_explain(missing) : NULL;
    if (missing && (!explanation || json_set_string(care, "missing_plugins", explanation)))
        return error_null(error);
    return care ? json_result(care, error) : error_null(error);
}

static int check_text(const char *text, const char *name, size_t bytes_max, memories_error **error)
{
    if (argument_given(text, name, error))
        return MEMORIES_INVALID;
    if (*text && strnlen(text, bytes_max + 1) <= bytes_max)
        return 0;
    return error_set(error, MEMORIES_INVALID, "%s must be 1 to %zu bytes long", name, bytes_max);
}

/* The detail of a remark. name: of the argument `text`. New reference. */
static json_object *remark_new(const char *program, const char *text, const char *name, memories_error **error)
{
    if (check_text(program, "program", MEMORIES_PROGRAM_BYTES_MAX, error) ||
        check_text(text, name, MEMORIES_REMARK_BYTES_MAX, error))
        return NULL;
    AUTO_JSON json_object *remark = json_build(JSON_TEXT("program", program), JSON_TEXT("text", text));
    return remark ? STEAL(remark) : error_null(error);
}

int memories_context_set_purpose(memories_context *context, const struct memories_purpose *given,
                                 memories_error **error)
{
    struct memories_purpose purpose = MEMORIES_PURPOSE_INIT;
    if (context_check(context, error) || ARGUMENT_OPTIONS(memories_purpose, revision, &purpose, given, error) ||
        argument_flags(purpose.flags, 0, error))
        return MEMORIES_INVALID;
    json_object *remark = given ? remark_new(purpose.program, purpose.reason, "reason", error) : NULL;
    if (given && !remark)
        return MEMORIES_INVALID;
    json_object_put(context->purpose.remark);
    context->purpose = (struct lease_purpose){ .remark = remark, .revision = (int64_t)purpose.revision };
    return 0;
}

int memories_remark(memories_context *context, const char *id, const char *program, const char *text,
                    memories_error **error)
{
    return memories_remark_about(context, id, program, NULL, NULL, text, error);
}

int memories_remark_about(memories_context *context, const char *id, const char *program, const char *kind,
                          const char *subject, const char *text, memories_error **error)
{
    context_begin(context);
    if (kind && check_text(kind, "kind", MEMORIES_PROGRAM_BYTES_MAX, error))
        return MEMORIES_INVALID;
    if (subject && check_text(subject, "subject", MEMORIES_REMARK_BYTES_MAX, error))
        return MEMORIES_INVALID;

    AUTO_ERROR memories_error *problem = NULL;
    AUTO_JSON json_object *remark = remark_new(program, text, "text", &problem);
    AUTO_JSON json_object *record = remark ? find_record(context, id, &problem) : NULL;
    if (!record)
        return error_move(error, STEAL(problem));

    if (json_fill(remark, JSON_OPTIONAL_TEXT("kind", kind), JSON_OPTIONAL_TEXT("subject", subject)))
        return error_no_memory(error);
    return store_audit_add(find_store(context, record_id(record)), record_id(record), "remark", remark, error);
}

/* *warnings: a new array; it stays NULL if there are none. */
static int list_warnings(const char *const *texts, json_object **warnings, memories_error **error)
{
    for (size_t i = 0; texts && texts[i]; i++) {
        if (i == MEMORIES_WARNINGS_MAX)
            return error_set(error, MEMORIES_INVALID, "at most %d warnings are allowed in one call",
                             MEMORIES_WARNINGS_MAX);
        if (check_text(texts[i], "a warning", MEMORIES_REMARK_BYTES_MAX, error))
            return MEMORIES_INVALID;
        if (json_add_string(*warnings ? *warnings : (*warnings = json_object_new_array()), texts[i]))
            return error_no_memory(error);
    }
    return 0;
}

int memories_care_warn(memories_context *context, const char *id, const char *const *texts, memories_error **error)
{
    context_begin(context);
    if (context_check(context, error) || argument_given(id, "id", error))
        return MEMORIES_INVALID;
    AUTO_JSON json_object *warnings = NULL;
    int failed = list_warnings(texts, &warnings, error);
    AUTO_JSON json_object *former = failed || strchr(id, '/') ? NULL : warnings_read(context->state_dir, id);
    if (failed || json_object_equal(warnings, former))
        return failed;
    AUTO_ERROR memories_error *problem = NULL;
    AUTO_JSON json_object *record = find_record(context, id, &problem);
    if (!record)
        return error_move(error, STEAL(problem));
    if (strcmp(record_id(record), id) != 0)
        return error_set(error, MEMORIES_INVALID, "\"%s\" is not a full deployment id", id);
    return warnings_write(context->state_dir, id, warnings, error);
}
