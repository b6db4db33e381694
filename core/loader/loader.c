/*
 * loader.c - opens one plugin, from its path to a table that can be called
 *
 * The order of the checks is part of the ABI: nothing in a file is believed, and none of its code runs, before the
 * earlier checks have passed. Only this file uses libltdl. What has to be known about libltdl:
 *   - its state is global and has no lock: here one mutex protects all of it;
 *   - it turns most errors into "file not found": so dlopen is called first, and its message is kept;
 *   - it looks up functions when they are first called: that first dlopen looks up all of them;
 *   - it searches for files, and follows .la files: so it only gets absolute paths that end in .so;
 *   - closing a module crashes threads that still use one of its keys: so modules stay as long as the process.
 */
#include <dlfcn.h>
#include <ltdl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/loader/decorator.h"
#include "core/loader/descriptor.h"
#include "core/loader/isolate.h"
#include "core/loader/open.h"
#include "core/validator/schema.h"

#define ENTRY_POINT "memories_plugin_query"
#define BUILT_IN_PATH "(built in)"

/* A file that is loaded into the process; never freed. A file that was refused after loading is kept too, so that it is
 * not loaded and initialised a second time. */
struct module {
    struct module *next;
    dev_t device;
    ino_t inode;
    memories_plugin_query_fn *query; /* NULL if the file has no such function */
    struct plugin plugin;
    bool isolated;               /* its code runs in another process */
    struct decorator *innermost; /* for an isolated plugin: the decorator that sends the calls to it */
    pthread_mutex_t lock;
    bool decorated;
    bool initialised;
    bool ready;
};

/* A decorator for plugins that are loaded later. */
struct decoration {
    struct decoration *next;
    char *name; /* NULL: for every plugin */
    decorator_maker *make;
    void *data;
};

static pthread_mutex_t loader_lock = PTHREAD_MUTEX_INITIALIZER; /* protects everything below, and libltdl */
static struct module *modules;
static struct decoration *decorations; /* the one that was added first is the first */

extern const char schema_provider_description[];
extern const char schema_topology_description[];
extern const char schema_actions[];

static struct module *module_new(const char *path, memories_error **error)
{
    AUTO_FREE struct module *module = calloc(1, sizeof *module);
    if (!module || pthread_mutex_init(&module->lock, NULL) || !(module->plugin.path = strdup(path)))
        return error_null(error);
    module->next = modules;
    modules = module;
    return STEAL(module);
}

/* ---- From path to code ------------------------------------------------------------------------------------------- */

enum load_failure loader_check_path(const char *path, struct stat *info, memories_error **error)
{
    static const char hint[] = "`memories plugins` lists the plugins that were found";
    AUTO_ERROR memories_error *problem = NULL;
    int code = trust_check(path, &problem);
    if (code == MEMORIES_NOT_FOUND || (!code && stat(path, info)))
        return refuse(LOAD_NOT_FOUND, path, hint, error, "there is no such file");
    if (code) {
        const char *next_step = memories_error_hint(problem), *cause = memories_error_cause(problem);
        return refuse(LOAD_UNTRUSTED_PATH, path,
                      next_step ? next_step
                                : "load the plugin from a path in which you can read every directory and symbolic link",
                      error, "the plugin is not safe to load: %s%s%s", memories_error_message(problem),
                      cause ? ": " : "", cause ? cause : "");
    }
    if (!S_ISREG(info->st_mode))
        return refuse(LOAD_NOT_A_PLUGIN, path, "remove the file from the plugin directory", error,
                      "the plugin is not a regular file");
    return LOAD_OK;
}

/* A file without metadata is accepted. Then only its code tells what it is. */
enum load_failure loader_check_metadata(const char *path, const struct plugin_file_name *file, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    AUTO_JSON json_object *metadata = metadata_read(path, &problem);
    if (!metadata && memories_error_code(problem) == MEMORIES_NOT_FOUND)
        return LOAD_OK;
    if (!metadata)
        return refuse(LOAD_LINK, path, "make the file readable, so that the plugin can be loaded", error,
                      "it can't be read: %s",
                      memories_error_cause(problem) ? memories_error_cause(problem) : memories_error_message(problem));
    enum load_failure failure = descriptor_check_metadata(path, metadata, error);
    return failure ? failure
                   : descriptor_check_name(path, plugin_kind_of(json_get_string(metadata, "kind")),
                                           json_get_string(metadata, "name"), file, error);
}

/* dlerror's text begins with the path, which the error has already. */
static const char *without_path(const char *text, const char *path)
{
    size_t length = strlen(path);
    return !strncmp(text, path, length) && !strncmp(text + length, ": ", 2) ? text + length + 2 : text;
}

static enum load_failure refuse_link(const char *path, const char *cause, memories_error **error)
{
    AUTO_FREE char *hint = text_format("ldd -r %s shows the missing libraries and functions", path);
    refuse(LOAD_LINK, path, hint, error, "it can't be linked: %s", cause);
    return LOAD_LINK;
}

enum load_failure loader_check_object(const char *path, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    if (!object_check(path, &problem))
        return LOAD_OK;
    const char *cause = memories_error_cause(problem);
    return refuse(LOAD_LINK, path, "install a build of the plugin for this machine, or rebuild the plugin here", error,
                  "it is %s%s%s", memories_error_message(problem), cause ? ": " : "", cause ? cause : "");
}

static lt_dlhandle open_with_libltdl(const char *path)
{
    static bool started;
    if (!started && lt_dlinit())
        return NULL;
    started = true;
    lt_dladvise advise;
    if (lt_dladvise_init(&advise))
        return NULL;
    lt_dlhandle handle = NULL;
    if (!lt_dladvise_local(&advise) && !lt_dladvise_resident(&advise))
        handle = lt_dlopenadvise(path, advise);
    lt_dladvise_destroy(&advise);
    return handle;
}

static enum load_failure load_code(const char *path, memories_plugin_query_fn **query, memories_error **error)
{
    void *preflight = dlopen(path, RTLD_NOW | RTLD_LOCAL);
    if (!preflight)
        return refuse_link(path, without_path(dlerror(), path), error);
    lt_dlhandle handle = open_with_libltdl(path);
    if (!handle) {
        const char *cause = lt_dlerror();
        return refuse_link(path, cause ? cause : "libltdl gave no reason", error);
    }
    dlclose(preflight);
    /* libltdl first looks for provider_NAME_LTX_memories_plugin_query. */
    *query = (memories_plugin_query_fn *)lt_dlsym(handle, ENTRY_POINT);
    return LOAD_OK;
}

/* ---- From code to plugin ----------------------------------------------------------------------------------------- */

static enum load_failure query_module(struct module *module, const struct plugin_file_name *file,
                                      memories_error **error)
{
    const char *path = module->plugin.path;
    static const char hint[] = "define the plugin's entry function with the macro MEMORIES_PLUGIN from "
                               "memories/plugin.h; if this file is not a plugin, remove it from the plugin directory";
    if (!module->query)
        return refuse(LOAD_NOT_A_PLUGIN, path, hint, error,
                      "the file has no function %s_%s_LTX_" ENTRY_POINT " or " ENTRY_POINT,
                      plugin_kind_name(file->kind), file->name);
    const struct memories_plugin_descriptor *descriptor = module->query();
    if (!descriptor)
        return refuse(LOAD_NOT_A_PLUGIN, path, hint, error, "its function " ENTRY_POINT " returned no descriptor");
    descriptor_clear(&module->plugin);
    return descriptor_take(descriptor, file, &module->plugin, error);
}

static enum load_failure check_duplicate(const struct module *module, memories_error **error)
{
    const struct plugin *plugin = &module->plugin;
    for (const struct module *other = modules; other; other = other->next)
        if (other->ready && other->isolated == module->isolated && other->plugin.kind == plugin->kind &&
            !strcmp(other->plugin.name, plugin->name))
            return refuse(LOAD_DUPLICATE, plugin->path, "remove one of the two files that contain this plugin", error,
                          "%s \"%s\" was already loaded from %s", plugin_kind_name(plugin->kind), plugin->name,
                          other->plugin.path);
    return LOAD_OK;
}

static enum load_failure refuse_init(const struct plugin *plugin, const char *what, const memories_error *reason,
                                     memories_error **error)
{
    const char *place = memories_error_where(reason), *cause = memories_error_cause(reason);
    bool elsewhere = place && strcmp(place, plugin->path);
    const char *hint = memories_error_hint(reason);
    refuse(LOAD_INIT_FAILED, plugin->path, hint ? hint : "see the plugin's documentation for its requirements", error,
           "%s: %s%s%s%s%s", what, elsewhere ? place : "", elsewhere ? ": " : "", memories_error_message(reason),
           cause ? ": " : "", cause ? cause : "");
    if (memories_error_output(reason))
        error_output(error, "%s", memories_error_output(reason));
    return LOAD_INIT_FAILED;
}

static int check_document(const char *text, json_object *value, const char *root, memories_error **error)
{
    AUTO_JSON json_object *document = json_parse(text, "the schema for plugin descriptions", error);
    AUTO_SCHEMA struct schema *schema =
        document ? schema_compile(document, "the schema for plugin descriptions", error) : NULL;
    return schema ? schema_require(schema, value, root, error) : MEMORIES_INTERNAL;
}

static int check_actions(const struct plugin *plugin, json_object *actions, memories_error **error)
{
    if (actions && check_document(schema_actions, actions, "description.actions", error))
        return MEMORIES_INVALID;
    json_each_member(actions, name, action) {
        json_object *document = json_get(action, "schema");
        if (!plugin->ops.topology.act)
            return error_set(
                error, MEMORIES_INVALID,
                "the plugin declares the action %s, but does not implement the callback \"act\", which runs "
                "actions",
                name);
        AUTO_SCHEMA struct schema *schema = document ? schema_compile(document, name, error) : NULL;
        if (document && !schema)
            return MEMORIES_INVALID;
    }
    return 0;
}

static int check_description(const struct plugin *plugin, json_object *description, memories_error **error)
{
    if (!description)
        return error_set(error, MEMORIES_INTERNAL, "the plugin's \"describe\" callback returned no result");
    if (plugin->kind == MEMORIES_PLUGIN_PROVIDER)
        return check_document(schema_provider_description, description, "description", error);
    if (plugin->abi_minor < 4) /* the plugin's own member */
        json_object_object_del(description, "needs");
    int failed = check_document(schema_topology_description, description, "description", error);
    if (failed || plugin->abi_minor < 3) /* "actions" had no meaning yet */
        return failed;
    return check_actions(plugin, json_get(description, "actions"), error);
}

/* Whether a name of the form "NAME" or "provider-NAME" means the plugin. */
static bool is_called(const struct plugin *plugin, const char *name)
{
    const char *rest = text_after(name, plugin_kind_name(plugin->kind));
    return !strcmp(name, plugin->name) || text_equals(text_after(rest, "-"), plugin->name);
}

static int decorate(struct module *module, memories_error **error)
{
    struct plugin *plugin = &module->plugin;
    plugin->decorator = module->innermost;
    for (const struct decoration *decoration = decorations; decoration; decoration = decoration->next) {
        if (decoration->name && !is_called(plugin, decoration->name))
            continue;
        struct decorator *decorator = decoration->make(plugin, decoration->data, error);
        if (!decorator)
            return MEMORIES_FAILED;
        decorator->inner = plugin->decorator;
        plugin->decorator = decorator;
    }
    return 0;
}

static enum load_failure start_plugin(struct module *module, memories_error **error)
{
    struct plugin *plugin = &module->plugin;
    AUTO_ERROR memories_error *reason = NULL;
    plugin->lock = plugin->thread_model == MEMORIES_THREADS_CONCURRENT ? NULL : &module->lock;
    if (!module->decorated && decorate(module, &reason))
        return refuse_init(plugin, "the plugin could not be wrapped for tracing or fault injection", reason, error);
    module->decorated = true;
    if (!module->initialised && call_init(plugin, &reason))
        return refuse_init(plugin, "the plugin could not be initialised", reason, error);
    module->initialised = true;
    AUTO_JSON json_object *description = NULL;
    if (call_describe(plugin, &description, &reason) || check_description(plugin, description, &reason))
        return refuse_init(plugin, "the plugin's description is invalid", reason, error);
    plugin->description = STEAL(description);
    module->ready = true;
    return LOAD_OK;
}

static enum load_failure make_ready(struct module *module, const struct plugin_file_name *file, memories_error **error)
{
    const struct plugin *plugin = &module->plugin;
    enum load_failure failure = module->isolated
                                    ? descriptor_check_name(plugin->path, plugin->kind, plugin->name, file, error)
                                    : query_module(module, file, error);
    if (!failure)
        failure = FIRST_FAILURE(check_duplicate(module, error), start_plugin(module, error));
    if (failure)
        isolate_end_unused(plugin);
    return failure;
}

/* ---- Opening ----------------------------------------------------------------------------------------------------- */

static struct module *module_of_file(const struct stat *info, bool isolated)
{
    for (struct module *module = modules; module; module = module->next)
        if (module->inode == info->st_ino && module->device == info->st_dev && module->inode &&
            module->isolated == isolated)
            return module;
    return NULL;
}

/* The plugin that was loaded from this path. The file may have been replaced since then, but the loaded code stays. */
static struct module *module_of_path(const char *path, bool isolated)
{
    for (struct module *module = modules; module; module = module->next)
        if (module->ready && module->isolated == isolated && !strcmp(module->plugin.path, path))
            return module;
    return NULL;
}

static enum load_failure load_module(const char *path, const struct plugin_file_name *file, const struct stat *info,
                                     bool isolated, struct module **module, memories_error **error)
{
    memories_plugin_query_fn *query = NULL;
    enum load_failure failure = loader_check_metadata(path, file, error);
    if (!failure && !plugin_is_program(path))
        failure = loader_check_object(path, error);
    if (!failure && !isolated)
        failure = load_code(path, &query, error);
    if (failure)
        return failure;
    *module = module_new(path, error);
    if (!*module)
        return LOAD_LINK;
    (*module)->isolated = isolated;
    if (isolated && (failure = isolate_start(&(*module)->plugin, &(*module)->innermost, error))) {
        descriptor_clear(&(*module)->plugin); /* it gets no inode, so the next call tries again */
        return failure;
    }
    (*module)->device = info->st_dev;
    (*module)->inode = info->st_ino;
    (*module)->query = query;
    return LOAD_OK;
}

/* What is done with a file. */
enum opening { OPEN_MAPPED, OPEN_READY, OPEN_ISOLATED };

static enum load_failure open_file(const char *path, enum opening opening, struct module **module, memories_error **error)
{
    struct stat info;
    struct plugin_file_name file;
    enum load_failure failure = loader_check_path(path, &info, error);
    if (failure)
        return failure;
    if (!plugin_file_name_parse(path, &file))
        return refuse(LOAD_NAME_MISMATCH, path,
                      "rename the file to match the plugin's kind and name; the name of an executable "
                      "plugin ends in .exec",
                      error, "the plugin's file is not named provider-NAME.so or topology-NAME.so");
    bool isolated = opening == OPEN_ISOLATED || plugin_is_program(path);
    *module = module_of_file(&info, isolated);
    if (!*module)
        *module = module_of_path(path, isolated);
    if (!*module) {
        failure = load_module(path, &file, &info, isolated, module, error);
        if (failure)
            return failure;
    }
    if (opening == OPEN_MAPPED)
        return query_module(*module, &file, error);
    if (!(*module)->ready)
        return make_ready(*module, &file, error);
    return descriptor_check_name(path, (*module)->plugin.kind, (*module)->plugin.name, &file, error);
}

static const struct plugin *opened(const struct module *module, enum load_failure result, enum load_failure *failure)
{
    if (failure)
        *failure = result;
    return result ? NULL : &module->plugin;
}

static const struct plugin *open_as(const char *path, enum opening opening, enum load_failure *failure,
                                    memories_error **error)
{
    struct module *module = NULL;
    LOCK_SCOPE(&loader_lock);
    enum load_failure result = open_file(path, opening, &module, error);
    return opened(module, result, failure);
}

const struct plugin *loader_open_file(const char *path, enum load_failure *failure, memories_error **error)
{
    return open_as(path, OPEN_READY, failure, error);
}

const struct plugin *loader_open_isolated_file(const char *path, enum load_failure *failure, memories_error **error)
{
    return open_as(path, OPEN_ISOLATED, failure, error);
}

const struct plugin *loader_map_file(const char *path, enum load_failure *failure, memories_error **error)
{
    return open_as(path, OPEN_MAPPED, failure, error);
}

const struct builtin_plugin *loader_builtins(void)
{
    static const struct builtin_plugin none[] = { { 0, NULL, NULL } };
    return builtin_plugins ? builtin_plugins : none;
}

static enum load_failure open_builtin(const struct builtin_plugin *builtin, struct module **module,
                                      memories_error **error)
{
    struct plugin_file_name name = { .kind = builtin->kind };
    snprintf(name.name, sizeof name.name, "%s", builtin->name);
    for (*module = modules; *module; *module = (*module)->next)
        if ((*module)->query == builtin->query)
            break;
    if (!*module) {
        *module = module_new(BUILT_IN_PATH, error);
        if (!*module)
            return LOAD_LINK;
        (*module)->query = builtin->query;
    }
    return (*module)->ready ? LOAD_OK : make_ready(*module, &name, error);
}

const struct plugin *loader_open_builtin(const struct builtin_plugin *builtin, enum load_failure *failure,
                                         memories_error **error)
{
    struct module *module = NULL;
    LOCK_SCOPE(&loader_lock);
    enum load_failure result = open_builtin(builtin, &module, error);
    return opened(module, result, failure);
}

/* ---- Decorators -------------------------------------------------------------------------------------------------- */

static int check_not_loaded(const char *name, memories_error **error)
{
    for (const struct module *module = modules; module; module = module->next)
        if (module->decorated && (!name || is_called(&module->plugin, name)))
            return error_with_hint(error, MEMORIES_CONFLICT,
                                   "configure the plugin before the first call to the library that uses the plugin",
                                   "%s %s is already in use", plugin_kind_name(module->plugin.kind),
                                   module->plugin.name);
    return 0;
}

static int append_decoration(const char *name, decorator_maker *make, void *data, memories_error **error)
{
    struct decoration *decoration = calloc(1, sizeof *decoration);
    char *copy = name ? strdup(name) : NULL;
    if (!decoration || (name && !copy)) {
        free(decoration);
        return error_no_memory(error);
    }
    *decoration = (struct decoration){ NULL, copy, make, data };
    struct decoration **end = &decorations;
    while (*end)
        end = &(*end)->next;
    *end = decoration;
    return 0;
}

int loader_decorate(const char *name, decorator_maker *make, void *data, memories_error **error)
{
    LOCK_SCOPE(&loader_lock);
    return FIRST_FAILURE(check_not_loaded(name, error), append_decoration(name, make, data, error));
}
