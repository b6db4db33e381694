/* document.h - reads the JSON documents of the library */
#ifndef AGENT_BASE_DOCUMENT_H
#define AGENT_BASE_DOCUMENT_H

#include <memories/memories.h>

#include "common/base/json.h"

/* Parses and frees one that a call has returned. New reference; NULL for NULL. */
static inline json_object *document_take(char *text)
{
    json_object *document = text ? json_tokener_parse(text) : NULL;
    memories_free(text);
    return document;
}

#endif
