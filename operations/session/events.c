/* events.c - reports events and audit entries, without secrets, see events.h */
#include "operations/session/events.h"

#include <string.h>

#include "common/base/buffer.h"
#include "common/base/text.h"
#include "common/base/variadic.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/session/filter.h"

#define REMEMBERED_WARNINGS_MAX 4096

/* A plugin that is polled has no memory of what it has said. Plugins log from any thread. */
static bool is_new_warning(struct session *session, const char *text)
{
    LOCK_SCOPE(&session->context->event_lock);
    if (!session->filter.warned)
        session->filter.warned = json_object_new_object();
    bool is_new = !json_get(session->filter.warned, text);
    if (is_new && session->filter.warned && json_object_object_length(session->filter.warned) < REMEMBERED_WARNINGS_MAX)
        json_set_bool(session->filter.warned, text, true);
    return is_new;
}

void session_on_plugin_log(const char *plugin, int32_t level, const char *text, void *user_data)
{
    struct session *session = user_data;
    if (level > MEMORIES_LOG_WARNING)
        session_say(session, MEMORIES_EVENT_LOG, NULL, text);
    else if (is_new_warning(session, text))
        session_say(session, MEMORIES_EVENT_WARNING, NULL, text);
}

void session_on_engine_event(const struct engine_event *from, void *user_data)
{
    struct session *session = user_data;
    AUTO_FREE char *text = filter_text(session, from->text ? strdup(from->text) : NULL);
    struct memories_event event = { .kind = from->kind,
                                    .deployment = session->id,
                                    .operation = from->operation,
                                    .key = from->key,
                                    .type = from->type,
                                    .text = text,
                                    .done = from->done,
                                    .total = from->total };
    context_emit(session->context, &event, from->run, from->error);
}

void session_say(struct session *session, uint32_t kind, const char *operation, const char *text)
{
    AUTO_FREE char *filtered = filter_text(session, text ? strdup(text) : NULL);
    context_say(session->context, kind, session->id, operation, filtered);
}

void session_printf(struct session *session, uint32_t kind, const char *operation, const char *format, ...)
{
    AUTO_FREE char *line = VARIADIC_TEXT(format);
    session_say(session, kind, operation, line);
}

void session_tell_bytes(struct session *session, const char *operation, const char *node, int64_t done, int64_t total)
{
    AUTO_FREE char *text =
        total < 100000 ? text_format("%s has received %lld of %lld bytes", node, (long long)done, (long long)total)
                       : text_format("%s has received %.1f of %.1f MB", node, (double)done / 1e6, (double)total / 1e6);
    struct memories_event event = { .kind = MEMORIES_EVENT_PROGRESS,
                                    .deployment = session->id,
                                    .operation = operation,
                                    .text = text,
                                    .bytes_done = (uint64_t)done,
                                    .bytes_total = (uint64_t)total };
    if (text)
        context_emit(session->context, &event, 0, NULL);
}

void session_say_notes(struct session *session, json_object *notes)
{
    json_each(notes, note) {
        const char *location = json_get_string(note, "location");
        const char *where = json_get_string(note, "where");
        const char *kind = json_get_bool(note, "warning", false) ? "warning" : "note";

        AUTO_BUFFER struct buffer prefix = { 0 };
        if (location)
            buffer_printf(&prefix, "%s: ", location);
        if (where)
            buffer_printf(&prefix, "%s: ", where);

        session_printf(session, MEMORIES_EVENT_WARNING, kind, "%s%s", buffer_text(&prefix) ?: "",
                       json_get_string(note, "text"));
    }
}

void session_say_new_notes(struct session *session, json_object *notes)
{
    AUTO_JSON json_object *known = json_object_new_object();
    AUTO_JSON json_object *fresh = json_object_new_array();
    json_each(record_notes(session->record), note)
        json_set_bool(known, json_object_to_json_string(note), true);
    json_each(notes, note)
        if (!json_get(known, json_object_to_json_string(note)))
            json_add(fresh, json_ref(note));
    session_say_notes(session, fresh);
}

void session_audit(struct session *session, const char *event, json_object *detail)
{
    AUTO_ERROR memories_error *error = NULL;
    if (store_audit_add(session->store, session->id, event, detail, &error))
        session_say(session, MEMORIES_EVENT_WARNING, NULL, memories_error_message(error));
    json_object_put(detail);
}

json_object *session_shown_config(struct session *session, json_object *config)
{
    AUTO_ERROR memories_error *error = NULL;
    json_object *shown = config ? blueprint_redact(session->topology, session->provider, config, &error) : NULL;
    if (error)
        session_say(session, MEMORIES_EVENT_WARNING, NULL, memories_error_message(error));
    return shown;
}
