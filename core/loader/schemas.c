/* schemas.c - the schemas that are used with plugins, each compiled once for a context, see schemas.h */
#include "core/loader/schemas.h"

#include <stdlib.h>

#include "core/base/error.h"
#include "core/base/json.h"

struct known_schema {
    struct known_schema *next;
    const void *source, *other_source; /* what it was made of: a text and NULL, or a provider and a topology */
    struct schema *schema;
};

static const struct schema *find(const struct known_schema *known, const void *source, const void *other_source)
{
    while (known && (known->source != source || known->other_source != other_source))
        known = known->next;
    return known ? known->schema : NULL;
}

/* Takes the document over. It is NULL if the error is set already. */
static const struct schema *add(struct known_schema **schemas, const void *source, const void *other_source,
                                json_object *document, const char *name, memories_error **error)
{
    AUTO_JSON json_object *owned = document;
    AUTO_SCHEMA struct schema *schema = owned ? schema_compile(owned, name, error) : NULL;
    if (!schema)
        return NULL;
    struct known_schema *known = malloc(sizeof *known);
    if (!known)
        return error_null(error);
    *known = (struct known_schema){ *schemas, source, other_source, schema };
    *schemas = known;
    return STEAL(schema);
}

const struct schema *schemas_of_pair(const struct plugin *topology, const struct plugin *provider,
                                     schemas_combiner *combine, const char *name, memories_error **error)
{
    const struct schema *schema = find(*provider->schemas, provider, topology);
    if (schema)
        return schema;
    json_object *document = combine(topology ? topology->description : NULL, provider->description, error);
    return add(provider->schemas, provider, topology, document, name, error);
}

int document_check(const char *schema_text, json_object *document, const struct plugin *plugin, const char *what,
                   memories_error **error)
{
    const struct schema *schema = find(*plugin->schemas, schema_text, NULL);
    if (!schema)
        schema = add(plugin->schemas, schema_text, NULL, json_parse(schema_text, what, error), what, error);
    if (!schema)
        return MEMORIES_INTERNAL;
    AUTO_ERROR memories_error *problem = NULL;
    if (!schema_require(schema, document, what, &problem))
        return 0;
    error_set(error, MEMORIES_INTERNAL, "plugin %s returned an invalid document: %s", plugin->name,
              memories_error_message(problem));
    if (memories_error_where(problem))
        error_where(error, "%s", memories_error_where(problem));
    error_hint(error, "this is a defect of the plugin %s; docs/sdk/documents.md describes the document", plugin->path);
    return MEMORIES_INTERNAL;
}

void schemas_free(struct known_schema *schemas)
{
    while (schemas) {
        struct known_schema *first = schemas;
        schemas = first->next;
        schema_free(first->schema);
        free(first);
    }
}
