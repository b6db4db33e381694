/*
 * search.c - finds plugins by their names, and lists them
 *
 * Built-in plugins come first, then the directories of the path in their order. The first file with the right name is
 * used, even if it is refused: to go on to the next directory would hide what is wrong with the first one.
 */
#include <errno.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "common/product/installation.h"
#include "common/product/omission.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "core/loader/descriptor.h"
#include "core/loader/isolate.h"
#include "core/loader/name.h"
#include "core/loader/open.h"
#include "core/loader/search.h"

#define PATH_HINT                                                                                        \
    "the search path comes from MEMORIES_PLUGIN_PATH, or from the plugin path that the calling program " \
    "set"

static struct installed_directory installed;

static void find_installed(void)
{
    installed = installed_plugins();
}

/* Found once: plugins stay loaded, and are known by their paths. */
static const char *plugin_directory(void)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, find_installed);
    return installed.path;
}

const char *search_path_or_default(const char *search_path)
{
    if (search_path)
        return search_path;
    const char *from_environment = text_of_variable("MEMORIES_PLUGIN_PATH");
    return from_environment ? from_environment : plugin_directory();
}

char *search_path_next(const char **at)
{
    *at += strspn(*at, ":");
    if (!**at)
        return NULL;
    const char *start = *at;
    *at += strcspn(*at, ":");
    return strndup(start, (size_t)(*at - start));
}

json_object *search_path_files(const char *search_path)
{
    json_object *paths = json_object_new_array();
    for (char *directory; (directory = search_path_next(&search_path)); free(directory)) {
        AUTO_JSON json_object *names = directory_names(directory);
        json_each_string(names, name)
            json_add_format(paths, "%s/%s", directory, name);
    }
    return paths;
}

static enum load_failure refuse_relative(const char *directory, memories_error **error)
{
    return refuse(LOAD_UNTRUSTED_PATH, directory, PATH_HINT "; write every directory as an absolute path", error,
                  "the plugin search path contains a relative directory, expected an absolute path");
}

static enum load_failure check_search_path(const char *search_path, memories_error **error)
{
    if (strchr(installed.path, ':') && text_equals(search_path, installed.path))
        return refuse(LOAD_UNTRUSTED_PATH, search_path, "move the installation to a directory without a colon", error,
                      "the path of the installation contains a colon, which separates the directories of plugins");

    enum load_failure failure = LOAD_OK;
    for (char *directory; !failure && (directory = search_path_next(&search_path)); free(directory))
        failure = directory[0] == '/' ? LOAD_OK : refuse_relative(directory, error);
    return failure;
}

/* ---- One plugin by name ------------------------------------------------------------------------------------------ */

/* New string, or NULL if no directory has such a file. */
static char *find_file(uint32_t kind, const char *name, const char *search_path)
{
    for (char *directory; (directory = search_path_next(&search_path));) {
        AUTO_FREE char *path = plugin_path_in(directory, kind, name);
        struct stat info;
        free(directory);
        if (path && (!lstat(path, &info) || (errno != ENOENT && errno != ENOTDIR)))
            return STEAL(path);
    }
    return NULL;
}

const struct builtin_plugin *loader_find_builtin(uint32_t kind, const char *name)
{
    for (const struct builtin_plugin *builtin = loader_builtins(); builtin->name; builtin++)
        if (builtin->kind == kind && !strcmp(builtin->name, name))
            return builtin;
    return NULL;
}

static bool is_searched(const char *wanted, const char *search_path)
{
    bool found = false;
    for (char *directory; (directory = search_path_next(&search_path)); free(directory))
        found |= !strcmp(directory, wanted);
    return found;
}

/* Says that the installed plugins are not searched for, if a path for the user's own plugins replaces theirs. Otherwise
 * NULL. */
static char *what_is_left_out(uint32_t kind, const char *name, const char *search_path)
{
    const char *directory = plugin_directory();
    AUTO_FREE char *file = plugin_path_in(directory, kind, name);
    struct stat info;
    if (!file || is_searched(directory, search_path) || !plugin_name_is_valid(name) || lstat(file, &info))
        return NULL;
    return text_format("the plugin is in %s, which is not in the search path: export MEMORIES_PLUGIN_PATH=%s:%s",
                       directory, search_path, directory);
}

/* The names of the plugins that were found: "found there: fake, local". */
static char *what_there_is(uint32_t kind, const char *search_path)
{
    AUTO_JSON json_object *paths = search_path_files(search_path), *names = json_object_new_array();
    struct plugin_file_name file;
    for (const struct builtin_plugin *builtin = loader_builtins(); builtin->name; builtin++)
        if (builtin->kind == kind)
            json_add_string(names, builtin->name);
    json_each_string(paths, path)
        if (plugin_file_name_parse(path, &file) && file.kind == kind)
            json_add_string(names, file.name);
    AUTO_FREE char *list = json_join(names, NULL, ", ", SIZE_MAX);
    if (list && *list)
        return text_format("available: %s", list);
    return text_format("no such plugins were found; set MEMORIES_PLUGIN_PATH to the directory of the plugins");
}

/* Says how to get a plugin that is a part of memories. Otherwise NULL. */
static char *what_to_install(uint32_t kind, const char *name, const char *there)
{
    struct omission omission;
    if (there && omission_of_plugin(plugin_kind_name(kind), name, &omission))
        return text_format("%s: %s; %s", omission.problem, omission.hint, there);

    AUTO_FREE char *module = text_format("%s-%s", plugin_kind_name(kind), name);
    for (size_t i = 0; module && there && packaged_plugins[i]; i++)
        if (!strcmp(module, packaged_plugins[i]))
            return text_format("install it: apt-get install memories-%s; %s", module, there);
    return NULL;
}

static enum load_failure refuse_unknown(uint32_t kind, const char *name, const char *search_path,
                                        memories_error **error)
{
    AUTO_FREE char *left_out = what_is_left_out(kind, name, search_path);
    AUTO_FREE char *there = left_out ? NULL : what_there_is(kind, search_path);
    AUTO_FREE char *to_install = what_to_install(kind, name, there);
    const char *hint = left_out ? left_out : to_install ? to_install : there;
    return refuse(LOAD_NOT_FOUND, NULL, hint, error, "there is no %s \"%.64s\": looked for %s-%.64s.so in %s",
                  plugin_kind_name(kind), name, plugin_kind_name(kind), name, search_path);
}

static enum load_failure find(uint32_t kind, const char *name, const char *search_path, char **path,
                              memories_error **error)
{
    enum load_failure failure = check_search_path(search_path, error);
    if (failure)
        return failure;
    *path = plugin_name_is_valid(name) ? find_file(kind, name, search_path) : NULL;
    return *path ? LOAD_OK : refuse_unknown(kind, name, search_path, error);
}

/* name: "NAME" means either kind, "provider-NAME" one of this kind. */
enum load_failure loader_find(const char *name, const char *search_path, memories_error **error)
{
    static const uint32_t kinds[] = { MEMORIES_PLUGIN_PROVIDER, MEMORIES_PLUGIN_TOPOLOGY };
    AUTO_FREE char *file_name = text_format("%s.so", name);
    struct plugin_file_name file;
    bool has_kind = file_name && plugin_file_name_parse(file_name, &file);
    AUTO_ERROR memories_error *problem = NULL;
    for (size_t i = 0; i < ARRAY_COUNT(kinds); i++) {
        const char *bare = has_kind ? file.name : name;
        AUTO_FREE char *path = NULL;
        if (has_kind && file.kind != kinds[i])
            continue;
        if (loader_find_builtin(kinds[i], bare) ||
            !find(kinds[i], bare, search_path_or_default(search_path), &path, &problem))
            return LOAD_OK;
    }
    error_move(error, STEAL(problem));
    return LOAD_NOT_FOUND;
}

const struct plugin *loader_open(uint32_t kind, const char *name, const char *search_path, enum load_failure *failure,
                                 memories_error **error)
{
    const struct builtin_plugin *builtin = loader_find_builtin(kind, name);
    if (builtin)
        return loader_open_builtin(builtin, failure, error);
    AUTO_FREE char *path = NULL;
    enum load_failure result = find(kind, name, search_path_or_default(search_path), &path, error);
    if (!result)
        return loader_open_file(path, failure, error);
    if (failure)
        *failure = result;
    return NULL;
}

const struct plugin *loader_open_isolated(uint32_t kind, const char *name, const char *search_path,
                                          memories_error **error)
{
    AUTO_FREE char *path = NULL;
    if (loader_find_builtin(kind, name))
        refuse(LOAD_NOT_FOUND, NULL,
               "use a build of memories in which the plugins are separate files instead of being built in", error,
               "%s %s is built into the library, so it can't run in a separate process", plugin_kind_name(kind), name);
    else if (!find(kind, name, search_path_or_default(search_path), &path, error))
        return loader_open_isolated_file(path, NULL, error);
    return NULL;
}

/* ---- All plugins ------------------------------------------------------------------------------------------------- */

struct listing {
    json_object *entries;
    json_object *first; /* {"provider-NAME": the path of the first file with this name} */
};

static char *module_name(uint32_t kind, const char *name)
{
    return text_format("%s-%s", plugin_kind_name(kind), name);
}

static json_object *new_entry(const char *path, enum load_failure failure, const memories_error *error)
{
    AUTO_JSON json_object *entry = json_object_new_object();
    AUTO_FREE char *text = error ? error_reason(error) : NULL;
    if (!entry || (error && !text) || json_set_string(entry, "path", path) ||
        json_set_string(entry, "status", failure ? "failed" : "ok") ||
        json_set_string(entry, "failure", failure ? load_failure_name(failure) : NULL) ||
        json_set_string(entry, "error", text) || json_set_string(entry, "hint", memories_error_hint(error)))
        return NULL;
    return STEAL(entry);
}

static int describe_plugin(json_object *entry, const struct plugin *plugin)
{
    const char *summary = json_get_string(plugin->description, "summary");
    return json_fill(entry, JSON_TEXT("kind", plugin_kind_name(plugin->kind)), JSON_TEXT("name", plugin->name),
                     JSON_TEXT("version", plugin->version), JSON_TEXT("licence", plugin->licence),
                     JSON_TEXT("homepage", plugin->homepage), JSON_TEXT("summary", summary)) ||
           json_set_format(entry, "abi", "%u.%u", plugin->abi_major, plugin->abi_minor) ||
           json_set_format(entry, "needs", "%u.%u", plugin->abi_major, plugin->abi_minor_needed);
}

/* Describes a file that was not loaded, by its name and metadata. */
static int describe_file(json_object *entry, const char *path)
{
    static const char *const from_metadata[] = { "version", "licence", "abi", "needs" };
    struct plugin_file_name file = { 0 };
    bool named = plugin_file_name_parse(path, &file);
    AUTO_JSON json_object *metadata = named ? metadata_read(path, NULL) : NULL;
    int failed = json_set_string(entry, "kind", named ? plugin_kind_name(file.kind) : NULL) ||
                 json_set_string(entry, "name", named ? file.name : NULL) || json_set_string(entry, "homepage", NULL) ||
                 json_set_string(entry, "summary", NULL);
    for (size_t i = 0; !failed && i < ARRAY_COUNT(from_metadata); i++)
        failed = json_set_string(entry, from_metadata[i], json_get_string(metadata, from_metadata[i]));
    return failed;
}

static int add_entry(struct listing *listing, const char *path, const struct plugin *plugin, enum load_failure failure,
                     const memories_error *error)
{
    AUTO_JSON json_object *entry = new_entry(path, failure, error);
    if (!entry || (plugin ? describe_plugin(entry, plugin) : describe_file(entry, path)))
        return MEMORIES_NO_MEMORY;
    return json_add(listing->entries, STEAL(entry));
}

static int list_file(struct listing *listing, const char *path, const char *module, const char *preferred)
{
    AUTO_ERROR memories_error *error = NULL;
    enum load_failure failure = LOAD_OK;
    const char *first = json_get_string(listing->first, module);
    if (first || strcmp(path, preferred)) {
        failure =
            refuse(LOAD_DUPLICATE, path,
                   "remove one of the two files of this plugin, or change the order of the search path", &error,
                   "this plugin file is ignored, because %s comes first and is used", first ? first : preferred);
        return add_entry(listing, path, NULL, failure, error);
    }
    if (json_set_string(listing->first, module, path))
        return MEMORIES_NO_MEMORY;
    const struct plugin *plugin = loader_open_file(path, &failure, &error);
    if (plugin)
        isolate_end_unused(plugin);
    return add_entry(listing, path, plugin, failure, error);
}

static int list_entry(struct listing *listing, const char *directory, const char *file_name)
{
    struct plugin_file_name file;
    if (!plugin_file_name_parse(file_name, &file))
        return 0;
    AUTO_FREE char *path = text_format("%s/%s", directory, file_name);
    AUTO_FREE char *module = module_name(file.kind, file.name);
    AUTO_FREE char *preferred = plugin_path_in(directory, file.kind, file.name);
    return path && module && preferred ? list_file(listing, path, module, preferred) : MEMORIES_NO_MEMORY;
}

static int list_refused_directory(struct listing *listing, const char *directory, int number)
{
    AUTO_ERROR memories_error *error = NULL;
    enum load_failure failure = LOAD_NOT_FOUND;
    if (directory[0] != '/')
        failure = refuse_relative(directory, &error);
    else
        refuse(failure, directory, PATH_HINT, &error, "the directory can't be read: %s", strerror(number));
    return add_entry(listing, directory, NULL, failure, error);
}

static int list_directory(struct listing *listing, const char *directory)
{
    if (directory[0] != '/')
        return list_refused_directory(listing, directory, 0);
    AUTO_JSON json_object *names = directory_names(directory);
    if (!names)
        return errno == ENOENT ? 0 : list_refused_directory(listing, directory, errno);
    int failed = 0;
    json_each_string_while(names, name, !failed)
        failed = list_entry(listing, directory, name);
    return failed;
}

static int list_builtins(struct listing *listing)
{
    int failed = 0;
    for (const struct builtin_plugin *builtin = loader_builtins(); !failed && builtin->name; builtin++) {
        AUTO_ERROR memories_error *error = NULL;
        enum load_failure failure = LOAD_OK;
        const struct plugin *plugin = loader_open_builtin(builtin, &failure, &error);
        AUTO_FREE char *module = module_name(builtin->kind, builtin->name);
        failed = !module || json_set_string(listing->first, module, "the built-in plugin") ||
                 add_entry(listing, plugin ? plugin->path : module, plugin, failure, error);
    }
    return failed;
}

json_object *loader_list(const char *search_path, memories_error **error)
{
    AUTO_JSON json_object *entries = json_object_new_array();
    AUTO_JSON json_object *first = json_object_new_object();
    struct listing listing = { entries, first };
    int failed = !entries || !first || list_builtins(&listing);
    search_path = search_path_or_default(search_path);
    for (char *directory; !failed && (directory = search_path_next(&search_path)); free(directory))
        failed = list_directory(&listing, directory);
    return failed ? error_null(error) : STEAL(entries);
}
