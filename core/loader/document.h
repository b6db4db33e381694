/* document.h - checks a document that a plugin has returned */
#ifndef CORE_LOADER_DOCUMENT_H
#define CORE_LOADER_DOCUMENT_H

#include "core/loader/loader.h"

/* schema_text: one of schemas. what: the document's name, for errors. A mismatch is a defect of the plugin, not
 * the user's fault: MEMORIES_INTERNAL. */
int document_check(const char *schema_text, json_object *document, const struct plugin *plugin, const char *what,
                   memories_error **error);

#endif
