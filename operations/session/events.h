/* events.h - reports events and audit entries, without secrets */
#ifndef OPERATIONS_SESSION_EVENTS_H
#define OPERATIONS_SESSION_EVENTS_H

#include "operations/session/session.h"

/* Sends an event about this deployment. Does nothing if the text is NULL. */
void session_say(struct session *session, uint32_t kind, const char *operation, const char *text);
/* The same with a format. Without memory nothing is sent. */
void session_printf(struct session *session, uint32_t kind, const char *operation, const char *format, ...)
    PRINTF_LIKE(4, 5);
/* Reports the progress of a transfer to a node. Safe from any thread. */
void session_tell_bytes(struct session *session, const char *operation, const char *node, int64_t done, int64_t total);

/* Sends the warnings of a blueprint as events. */
void session_say_notes(struct session *session, json_object *notes);
/* The same without the stored warnings, which were sent before. */
void session_say_new_notes(struct session *session, json_object *notes);

/* Listeners for plugins and for the engine. user_data: the session. */
void session_on_plugin_log(const char *plugin, int32_t level, const char *text, void *user_data);
void session_on_engine_event(const struct engine_event *from, void *user_data);

/* Adds an entry to the audit trail, and takes ownership of `detail`. A failure is a warning. */
void session_audit(struct session *session, const char *event, json_object *detail);
/* A configuration without its secrets, for the audit trail. New reference; NULL after a warning. */
json_object *session_shown_config(struct session *session, json_object *config);

#endif
