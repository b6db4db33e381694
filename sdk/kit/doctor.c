/* doctor.c - the result of a provider's `doctor`, see doctor.h */
#include "sdk/kit/doctor.h"

#include "common/base/cleanup.h"
#include "common/base/json.h"

int32_t doctor_run(struct memories_call *call, const char *request,
                   int32_t (*examine)(struct doctor *doctor, void *context), void *context)
{
    AUTO_JSON json_object *document = plugin_parse(call, request, "request of doctor");
    if (!document)
        return MEMORIES_INTERNAL;
    AUTO_JSON json_object *result = json_object_new_object();
    struct doctor doctor = { .call = call, .result = result, .checks = json_set_new_array(result, "checks") };
    return doctor.checks ? examine(&doctor, context) : plugin_no_memory(call);
}

struct memories_call *doctor_call(const struct doctor *doctor)
{
    return doctor->call;
}

void doctor_add(struct doctor *doctor, const char *name, const char *status, const char *text, const char *hint)
{
    json_object *check = json_add_new_object(doctor->checks);
    doctor->failed |= json_set_string(check, "name", name) | json_set_string(check, "status", status) |
                      (text ? json_set_string(check, "text", text) : MEMORIES_NO_MEMORY) |
                      (hint ? json_set_string(check, "hint", hint) : 0);
}

void doctor_add_error(struct doctor *doctor, const char *name, const char *status,
                      const struct memories_error_detail *error, const char *hint)
{
    const char *text = plugin_format(doctor->call, "%s%s%s", error->message, error->cause ? ": " : "",
                                     error->cause ? error->cause : "");
    doctor_add(doctor, name, status, text, hint);
}

void doctor_note_right(struct doctor_rights *rights, const char *name, bool is_there)
{
    rights->count++;
    if (!is_there)
        buffer_printf(&rights->missing, "%s%s", rights->missing_count++ ? ", " : "", name);
}

void doctor_add_rights(struct doctor *doctor, struct doctor_rights *rights, const char *name, const char *status,
                       const char *use, const char *hint)
{
    const char *list = buffer_text(&rights->missing), *text = NULL;
    size_t count = rights->count, missing_count = rights->missing_count;
    if (!missing_count)
        text = count == 1 ? "the required permission is granted"
                          : plugin_format(doctor->call, "all %zu required permissions are granted", count);
    else if (missing_count == count)
        text = plugin_format(doctor->call,
                             "none of the required permissions is granted, so the following is unavailable: %s", use);
    else if (list)
        text = plugin_format(doctor->call, "missing: %s (%zu of %zu)", list, missing_count, count);
    doctor_add(doctor, name, missing_count ? status : "ok", text, missing_count ? hint : NULL);
}

int32_t doctor_tell(struct doctor *doctor)
{
    return doctor->failed ? plugin_no_memory(doctor->call) : plugin_result(doctor->call, json_ref(doctor->result));
}
