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

json_object *document_take(char *text)
{
    json_object *document = text ? json_tokener_parse(text) : NULL;
    memories_free(text);
    return document;
}
