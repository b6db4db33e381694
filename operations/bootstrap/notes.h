/* notes.h - adds to what the operator is told about a configuration: [{"where", "text", "warning"}] */
#ifndef OPERATIONS_BOOTSTRAP_NOTES_H
#define OPERATIONS_BOOTSTRAP_NOTES_H

#include "core/base/json.h"

/* where: a place in the configuration, or NULL. text: NULL without memory. 0 or MEMORIES_NO_MEMORY. */
static inline int notes_add(json_object *notes, const char *where, const char *text)
{
    return text ? json_add_object(notes, JSON_TEXT("where", where), JSON_TEXT("text", text)) : MEMORIES_NO_MEMORY;
}

/* The same for a note that is shown as a warning. */
static inline int notes_warn(json_object *notes, const char *where, const char *text)
{
    int failed = notes_add(notes, where, text);
    return failed ? failed : json_set_bool(json_object_array_get_idx(notes, json_count(notes) - 1), "warning", true);
}

#endif
