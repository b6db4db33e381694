/* document.c - checks a document that a plugin has returned, see document.h */
#include "core/loader/document.h"

#include "core/base/cleanup.h"
#include "core/base/error.h"
#include "core/loader/schemas.h"

int document_check(const char *schema_text, json_object *document, const struct plugin *plugin, const char *what,
                   memories_error **error)
{
    const struct schema *schema = schemas_document(plugin, schema_text, what, error);
    if (!schema)
        return MEMORIES_INTERNAL;
    AUTO_ERROR memories_error *problem = NULL;
    if (!schema_require(schema, document, what, &problem))
        return 0;
    error_set(error, MEMORIES_INTERNAL, "plugin %s returned a wrong document: %s", plugin->name,
              memories_error_message(problem));
    if (memories_error_where(problem))
        error_where(error, "%s", memories_error_where(problem));
    error_hint(error, "this is a defect of the plugin %s; docs/documents.md describes the document", plugin->path);
    return MEMORIES_INTERNAL;
}
