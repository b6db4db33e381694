/* scheme.c - finds the provider that serves an address, see backend.h */
#include "operations/place/backend.h"

#include <string.h>

#include "common/base/buffer.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/loader/name.h"
#include "core/loader/open.h"
#include "core/loader/search.h"

struct search {
    memories_context *context;
    const char *scheme;
    const struct plugin *found;
    struct buffer others;    /* the schemes that there are */
    memories_error *refusal; /* of the first provider that may have the scheme, and can't be loaded */
};

static bool has_scheme(struct search *search, json_object *description)
{
    json_object *schemes = json_get_array(description, "schemes");
    if (json_has_string(schemes, search->scheme))
        return true;
    json_each_string(schemes, scheme)
        if (scheme)
            buffer_printf(&search->others, "%.32s://, ", scheme);
    return false;
}

static void try_provider(struct search *search, const char *name)
{
    AUTO_ERROR memories_error *problem = NULL;
    const struct plugin *provider = context_provider(search->context, name, NULL, &problem);
    if (!provider)
        error_move(&search->refusal, STEAL(problem));
    else if (has_scheme(search, provider->description))
        search->found = provider;
}

/* A plugin whose file tells that it lacks the scheme is not loaded. */
static void try_file(struct search *search, const char *path)
{
    struct plugin_file_name file;
    if (!plugin_file_name_parse(path, &file) || file.kind != MEMORIES_PLUGIN_PROVIDER)
        return;
    AUTO_JSON json_object *description = metadata_description(path, NULL);
    if (!description || has_scheme(search, description))
        try_provider(search, file.name);
}

static void refuse(struct search *search, const char *url, memories_error **error)
{
    const char *others = buffer_text(&search->others);
    error_set(error, MEMORIES_UNSUPPORTED, "no installed provider supports addresses with %s://", search->scheme);
    error_where(error, "%s", url);
    error_hint(error, "install the provider for this scheme, or use one of these: %sa directory", others ? others : "");
    if (search->refusal)
        error_chain(error, STEAL(search->refusal));
}

const struct plugin *scheme_provider(memories_context *context, const char *url, memories_error **error)
{
    AUTO_FREE char *scheme = strndup(url, strcspn(url, ":"));
    if (!scheme)
        return error_null(error);
    struct search search = { .context = context, .scheme = scheme };
    for (const struct builtin_plugin *builtin = loader_builtins(); !search.found && builtin->name; builtin++)
        if (builtin->kind == MEMORIES_PLUGIN_PROVIDER)
            try_provider(&search, builtin->name);
    AUTO_JSON json_object *paths = search_path_files(search_path_or_default(context->plugin_path));
    json_each_string_while(paths, path, !search.found)
        try_file(&search, path);
    if (!search.found)
        refuse(&search, url, error);
    buffer_clear(&search.others);
    memories_error_free(search.refusal);
    return search.found;
}
