/* verdict.c - derives a deployment's status from the conditions of its parts, see verdict.h */
#include "operations/session/verdict.h"

#include <string.h>

#include <memories/plugin.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "common/product/rules.h"
#include "core/store/members.h"

/* Causes are reported before their effects, so the first fault decides: the database of a stopped node is no news.
 * Only the service can make the whole worse than "degraded". */
static int decide(json_object *status)
{
    json_object *first = NULL;
    size_t faults = 0;
    json_each(conditions_of_status(status), condition)
        if (!condition_is_healthy(condition) && !faults++)
            first = condition;
    if (!first)
        return 0;

    json_object_object_del(status, "degraded_by");
    bool only_lags = faults == 1 && condition_is(first, PART_ARCHIVE, CONDITION_DEGRADED);
    if (only_lags && json_set_string(status, "degraded_by", "archive_lag"))
        return MEMORIES_NO_MEMORY;

    const char *state = json_get_string_or(first, "state", CONDITION_UNKNOWN);
    bool is_known_service = json_says(first, "part", PART_SERVICE) && !text_equals(state, CONDITION_UNKNOWN);
    bool names_status = is_known_service || text_equals(state, CONDITION_STARTING);
    return json_set_string(status, "status", names_status ? state : "degraded");
}

/* A part is listed as "ok" only while it has no other condition. */
static int add(json_object *status, json_object *condition)
{
    json_object *conditions = json_ensure_array(status, CONDITIONS_FIELD);
    const char *part = json_get_string(condition, "part");
    if (json_says(condition, "state", CONDITION_OK) && json_find(conditions, "part", part))
        return 0;

    for (size_t i = json_count(conditions); i-- > 0;)
        if (condition_is(json_at(conditions, i), part, CONDITION_OK))
            json_object_array_del_idx(conditions, i, 1);
    if (json_add(conditions, json_ref(condition)))
        return MEMORIES_NO_MEMORY;
    return decide(status);
}

static json_object *condition_new(const char *part, const char *state, const char *message)
{
    if (!message && !text_equals(state, CONDITION_OK))
        return NULL;
    return json_build(JSON_TEXT("part", part), JSON_TEXT("state", state), JSON_OPTIONAL_TEXT("message", message));
}

static int explain(json_object *document, const char *why)
{
    const char *known = json_get_string(document, "message");
    if (!why)
        return MEMORIES_NO_MEMORY;
    if (!known)
        return json_set_string(document, "message", why);

    AUTO_FREE char *text = text_format("%s; %s", why, known);
    return text ? json_set_string(document, "message", text) : MEMORIES_NO_MEMORY;
}

int verdict_begin(json_object *status)
{
    const char *word = json_get_string(status, "status");
    json_object_object_del(status, CONDITIONS_FIELD);
    if (!word)
        return 0;
    if (text_equals(word, "running"))
        return verdict_note(status, PART_SERVICE, CONDITION_OK, NULL);
    return verdict_note(status, PART_SERVICE, word, json_get_string_or(status, "message", word));
}

int verdict_note(json_object *status, const char *part, const char *state, const char *message)
{
    AUTO_JSON json_object *condition = condition_new(part, state, message);
    return condition ? add(status, condition) : MEMORIES_NO_MEMORY;
}

int verdict_adopt(json_object *status, json_object *condition)
{
    const char *message = json_get_string_or(condition, "message", "the topology plugin gave no reason");
    if (json_says(condition, "state", CONDITION_WARNING) && verdict_warn(status, message))
        return MEMORIES_NO_MEMORY;
    if (condition_is_healthy(condition))
        return add(status, condition);

    json_object_object_del(status, "can_roll");
    if (json_says(status, "status", "running"))
        json_object_object_del(status, "message"); /* it said that all is well */

    bool is_said = strstr(json_get_string_or(status, "message", ""), message);
    if (!is_said && explain(status, message))
        return MEMORIES_NO_MEMORY;
    return add(status, condition);
}

int verdict_report(json_object *status, const char *part, const char *state, const char *message)
{
    AUTO_JSON json_object *condition = condition_new(part, state, message);
    return condition ? verdict_adopt(status, condition) : MEMORIES_NO_MEMORY;
}

bool verdict_is_strict(json_object *record)
{
    return later_rule_applies(record_spec(record), RULE_STRICT_STATUS);
}

const char *verdict_suspicion(json_object *record)
{
    return verdict_is_strict(record) ? CONDITION_UNKNOWN : CONDITION_WARNING;
}

int verdict_blame(json_object *member, const char *why)
{
    return json_set_bool(member, "healthy", false) ? MEMORIES_NO_MEMORY : explain(member, why);
}

int verdict_warn(json_object *status, const char *text)
{
    if (!text)
        return MEMORIES_NO_MEMORY;

    json_object *warnings = json_ensure_array(status, "warnings");
    return json_has_string(warnings, text) ? 0 : json_add_string(warnings, text);
}
