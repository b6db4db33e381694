/* notes.h - adds to what the operator is told about a configuration: [{"where", "text", "warning"}] */
#ifndef OPERATIONS_BOOTSTRAP_NOTES_H
#define OPERATIONS_BOOTSTRAP_NOTES_H

#include "core/base/json.h"

/* where: a place in the configuration, or NULL. text: NULL without memory. 0 or MEMORIES_NO_MEMORY. */
static inline int notes_add(json_object *notes, const char *where, const char *text)
{
    json_object *note = text ? json_object_new_object() : NULL;
    if (!note || json_add(notes, note) || json_set_string(note, "where", where))
        return MEMORIES_NO_MEMORY;
    return json_set_string(note, "text", text);
}

/* The same for a note that is shown as a warning. */
static inline int notes_warn(json_object *notes, const char *where, const char *text)
{
    int failed = notes_add(notes, where, text);
    return failed ? failed : json_set_bool(json_object_array_get_idx(notes, json_count(notes) - 1), "warning", true);
}

#endif
