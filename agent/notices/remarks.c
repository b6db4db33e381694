/* remarks.c - delivers notices to the events of their deployments, see notice.h */
#include "agent/notices/notice.h"

#include <stdio.h>
#include <string.h>

#include "agent/base/document.h"
#include "agent/base/text.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"

/* How far back a notice in doubt is looked for. */
#define EVENTS_SEARCHED 200
#define REMARK_KIND "notification"

/* Agents up to 1.1 wrote only a text. */
static bool older_remark_is_notice(const char *text)
{
    return text_begins_with(text, "problem: ") || text_begins_with(text, "over after ");
}

/* The same line never follows itself, since each incident ends before it begins again. */
static bool is_last_notice(memories_context *context, const char *id, const char *line)
{
    AUTO_JSON json_object *events = document_take(memories_audit_last(context, id, EVENTS_SEARCHED, NULL));
    for (size_t i = json_count(events); i--;) {
        json_object *detail = json_get(json_object_array_get_idx(events, i), "detail");
        const char *text = json_get_string(detail, "text");
        bool is_notice = json_says(detail, "kind", REMARK_KIND) || older_remark_is_notice(text);
        if (is_notice && json_says(detail, "program", AGENT_PROGRAM))
            return text_equals(text, line);
    }
    return false;
}

static int add_remark(struct remarks *remarks, json_object *notice, memories_error **error)
{
    const char *id = json_get_string(notice, "deployment_id");
    AUTO_FREE char *line = notice_line(notice);
    if (!remarks->context)
        remarks->context = settings_new_context(remarks->settings, error);
    if (!line || !remarks->context)
        return MEMORIES_FAILED;
    if (!remarks->has_delivered && is_last_notice(remarks->context, id, line))
        return 0;
    return memories_remark_about(remarks->context, id, AGENT_PROGRAM, REMARK_KIND, NULL, line, error);
}

enum outcome remarks_deliver(struct remarks *remarks, json_object *notice, char reason[static REASON_BYTES_MAX])
{
    AUTO_ERROR memories_error *error = NULL;
    int failed = add_remark(remarks, notice, &error);
    if (!failed || failed == MEMORIES_NOT_FOUND) { /* a deleted deployment gets no more events */
        remarks->has_delivered = true;
        return OUTCOME_DELIVERED;
    }
    AUTO_FREE char *why = error ? text_of_error(error) : NULL;
    snprintf(reason, REASON_BYTES_MAX, "%s", why ? why : "out of memory");
    return OUTCOME_FAILED;
}

void remarks_rest(struct remarks *remarks)
{
    memories_context_free(STEAL(remarks->context));
}
