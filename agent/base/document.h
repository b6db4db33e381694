/* document.h - reads the JSON documents of the library */
#ifndef AGENT_BASE_DOCUMENT_H
#define AGENT_BASE_DOCUMENT_H

#include <string.h>

#include <memories/memories.h>

#include "common/base/json.h"
#include "common/base/text.h"

/* Parses and frees one that a call has returned. New reference; NULL for NULL. */
static inline json_object *document_take(char *text)
{
    json_object *document = text ? json_tokener_parse(text) : NULL;
    memories_free(text);
    return document;
}

/* Whether a member is this text. Never if `document` or `text` is NULL. */
static inline bool document_says(json_object *document, const char *key, const char *text)
{
    return text_equals(json_get_string(document, key), text);
}

#endif
