/* visit.c - one visit to a deployment, see visit.h */
#include "agent/visit/visit.h"

#include <string.h>

void visit_save(struct visit *visit)
{
    saved_write(visit->saved, visit->id);
}

void visit_again_within(struct visit *visit, int64_t ms)
{
    if (ms < visit->pause_ms)
        visit->pause_ms = ms;
}

void visit_remark(const struct visit *visit, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    AUTO_FREE char *text = text_vformat(format, arguments);
    va_end(arguments);
    if (!text)
        return;
    text_make_line(text, MEMORIES_REMARK_BYTES_MAX);
    log_line(LOG_INFO, visit->id, "%s", text);
    AUTO_ERROR memories_error *error = NULL;
    if (memories_remark(visit->context, visit->id, AGENT_PROGRAM, text, &error))
        log_error(visit->id, error);
}

bool visit_has_goal(const struct visit *visit, const char *goal)
{
    const char *recorded = json_get_string(visit->record, "goal");
    return recorded && strcmp(recorded, goal) == 0;
}

bool visit_is_settled(const struct visit *visit)
{
    const char *recorded = json_get_string(visit->record, "status");
    return recorded && strcmp(recorded, "running") == 0;
}

bool visit_is_undisturbed(const struct visit *visit)
{
    json_object *members = json_get_array(visit->status, "members");
    for (size_t i = 0; i < json_count(members); i++)
        if (!json_get_bool(json_object_array_get_idx(members, i), "healthy", false))
            return false;
    return visit->status && visit_is_settled(visit);
}

bool visit_follows_own_work(const struct visit *visit)
{
    const char *program = json_get_string(json_get(visit->record, "last_work"), "program");
    return program && strcmp(program, AGENT_PROGRAM) == 0;
}

bool visit_follows_reboot(const struct visit *visit)
{
    return json_get_bool(visit->care, "is_cheap", false) &&
           json_get_bool(json_get(visit->record, "last_work"), "is_before_boot", false);
}

json_object *document_take(char *text)
{
    json_object *document = text ? json_tokener_parse(text) : NULL;
    memories_free(text);
    return document;
}
