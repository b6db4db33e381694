/*
 * doctor.c - the command doctor: why a plugin is not found or not loaded, and what to do about it
 *
 * The loader stops at the first reason. The doctor looks for all of them, with the same checks. It runs the plugin's
 * code last, in a child process, and only if everything else is right.
 */
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cli/terminal/screen.h"
#include "common/base/entries.h"
#include "common/base/suggest.h"
#include "common/product/wrap.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/loader/loader.h"
#include "core/loader/open.h"
#include "core/loader/search.h"
#include "sdk/tool/child.h"
#include "sdk/tool/elf.h"
#include "sdk/tool/tool.h"

#define LOAD_TIMEOUT_MS 30000

/* Everything that is known about one plugin. --json prints the same document. */
struct diagnosis {
    const char *search_path;
    struct plugin_file_name wanted; /* kind 0: the file does not have the name of a plugin */
    char *file;                     /* the file that is used, or that was asked about */
    bool loads;
    json_object *directories; /* [{"path", "state", "file"}] */
    json_object *problems;    /* [{"failure", "message", "hint", "output"}] */
    bool no_memory;
};

static void diagnosis_clear(struct diagnosis *diagnosis)
{
    free(diagnosis->file);
    json_object_put(diagnosis->directories);
    json_object_put(diagnosis->problems);
}

static void add_problem(struct diagnosis *diagnosis, const char *failure, const char *message, const char *hint)
{
    diagnosis->no_memory |= json_add_object(diagnosis->problems, JSON_TEXT("failure", failure),
                                            JSON_TEXT("message", message), JSON_TEXT("hint", hint)) != 0;
}

/* Adds the result of one of the loader's checks, unless it passed. Frees the error. */
static bool add_refusal(struct diagnosis *diagnosis, enum load_failure failure, memories_error *error)
{
    AUTO_FREE char *message = error_reason(error);
    if (failure)
        diagnosis->no_memory |=
            json_add_object(diagnosis->problems, JSON_TEXT("failure", load_failure_name(failure)),
                            JSON_TEXT("message", message), JSON_TEXT("hint", memories_error_hint(error)),
                            JSON_OPTIONAL_TEXT("output", memories_error_output(error))) != 0;
    memories_error_free(error);
    return failure != LOAD_OK;
}

static bool healthy(const struct diagnosis *diagnosis)
{
    return json_count(diagnosis->problems) == 0;
}

/* ---- Foreign code, which runs in a child ------------------------------------------------------------------------- */

struct examination {
    void (*run)(struct diagnosis *diagnosis, const struct elf *elf);
    struct diagnosis *diagnosis;
    const struct elf *elf;
    const char *culprit, *hint; /* for a crash */
};

static int report_problems(int report, void *data)
{
    const struct examination *examination = data;
    examination->run(examination->diagnosis, examination->elf);
    AUTO_FREE char *text = examination->diagnosis->no_memory ? NULL : json_text(examination->diagnosis->problems);
    return text && dprintf(report, "%s", text) > 0 ? 0 : 1;
}

static void examine_in_child(struct examination examination)
{
    struct diagnosis *diagnosis = examination.diagnosis;
    AUTO_CHILD_END struct child_end end;
    memories_error *error = NULL;
    if (child_fork(report_problems, &examination, LOAD_TIMEOUT_MS, &end, &error)) {
        add_refusal(diagnosis, LOAD_LINK, error);
        return;
    }
    json_object *problems = end.exit_code ? NULL : json_parse(end.report, "the child's report", NULL);
    if (problems) {
        json_replace(&diagnosis->problems, problems);
    } else {
        AUTO_FREE char *ending = child_end_text(&end, LOAD_TIMEOUT_MS);
        AUTO_FREE char *text = text_format("loading failed in %s: %s", examination.culprit, ending ? ending : "");
        add_problem(diagnosis, "crash", text, examination.hint);
    }
}

/* ---- Libraries and symbols --------------------------------------------------------------------------------------- */

/* Opens a library as the linker would do for this plugin: first in the plugin's own search path, then as usual. */
static void *open_library(const struct elf *elf, const char *plugin, const char *library)
{
    const char *slash = strrchr(plugin, '/');
    const char *at = elf->search_path ? elf->search_path : "";
    for (char *directory; (directory = search_path_next(&at)); free(directory)) {
        bool beside = !strncmp(directory, "$ORIGIN", 7);
        AUTO_FREE char *path =
            text_format("%.*s%s/%s", beside ? (int)(slash - plugin) : 0, plugin, directory + (beside ? 7 : 0), library);
        void *handle = path ? dlopen(path, RTLD_LAZY | RTLD_LOCAL) : NULL;
        if (handle) {
            free(directory);
            return handle;
        }
    }
    return dlopen(library, RTLD_LAZY | RTLD_LOCAL);
}

static void add_missing_library(struct diagnosis *diagnosis, const char *library)
{
    const char *reason = dlerror();
    AUTO_FREE char *message =
        text_format("library %s can't be loaded: %s", library, reason ? reason : "no reason given");
    AUTO_FREE char *hint =
        text_format("install the package that contains the library (on Debian, `apt-file search %s` shows its name), "
                    "or rebuild the plugin with the installed library",
                    library);
    add_problem(diagnosis, "link", message, hint);
}

static void add_missing_symbol(struct diagnosis *diagnosis, const char *symbol)
{
    bool ours = !strncmp(symbol, "memories_", 9);
    AUTO_FREE char *message =
        text_format("symbol %s is not defined in any library that the plugin is linked with", symbol);
    add_problem(diagnosis, "link", message,
                ours ? "a plugin must not call libmemories: use the core's services in struct memories_host instead"
                     : "link the plugin with the library that defines the symbol; with -Wl,-z,defs the linker "
                       "reports missing symbols at build time");
}

static void look_up_symbols(struct diagnosis *diagnosis, const struct elf *elf)
{
    AUTO_FREE void **handles = calloc(elf->needed_count + 1, sizeof *handles);
    bool complete = handles != NULL;
    diagnosis->no_memory |= !handles;
    for (size_t i = 0; handles && i < elf->needed_count; i++) {
        handles[i] = open_library(elf, diagnosis->file, elf->needed[i]);
        complete = complete && handles[i];
        if (!handles[i])
            add_missing_library(diagnosis, elf->needed[i]);
    }
    /* nobody knows which symbols a missing library has */
    for (size_t i = 0; complete && i < elf->undefined_count; i++) {
        bool found = dlsym(RTLD_DEFAULT, elf->undefined[i]) != NULL;
        for (size_t n = 0; !found && n < elf->needed_count; n++)
            found = dlsym(handles[n], elf->undefined[i]) != NULL;
        if (!found)
            add_missing_symbol(diagnosis, elf->undefined[i]);
    }
}

static void examine_entry_point(struct diagnosis *diagnosis, const struct elf *elf)
{
    const struct plugin_file_name *wanted = &diagnosis->wanted;
    AUTO_FREE char *entry =
        text_format("%s_%s_LTX_memories_plugin_query", plugin_kind_name(wanted->kind), wanted->name);
    if (!entry || text_is_among(entry, elf->exported, elf->exported_count) ||
        text_is_among("memories_plugin_query", elf->exported, elf->exported_count))
        return;
    AUTO_FREE char *message = text_format("the file exports neither %s nor memories_plugin_query", entry);
    add_problem(diagnosis, load_failure_name(LOAD_NOT_A_PLUGIN), message,
                "define the entry point with MEMORIES_PLUGIN from memories/plugin.h, and name the file after the "
                "plugin");
}

/* ---- One file ---------------------------------------------------------------------------------------------------- */

static void load(struct diagnosis *diagnosis, const struct elf *unused)
{
    memories_error *error = NULL;
    enum load_failure failure = LOAD_OK;
    loader_open_file(diagnosis->file, &failure, &error);
    add_refusal(diagnosis, failure, error);
}

static void examine_name(struct diagnosis *diagnosis)
{
    AUTO_JSON json_object *metadata = metadata_read(diagnosis->file, NULL);
    AUTO_FREE char *hint = metadata ? text_format("rename the file to %s-%s.so", json_get_string(metadata, "kind"),
                                                  json_get_string(metadata, "name"))
                                    : text_format("rename the file after the plugin's kind and name");
    add_problem(diagnosis, load_failure_name(LOAD_NAME_MISMATCH),
                "the file is not named provider-NAME.so or topology-NAME.so", hint);
}

static void examine_object(struct diagnosis *diagnosis)
{
    memories_error *error = NULL;
    enum load_failure failure = loader_check_object(diagnosis->file, &error);
    if (add_refusal(diagnosis, failure, error))
        return;
    error = NULL;
    struct elf *elf = elf_read(diagnosis->file, &error);
    if (!elf) {
        add_refusal(diagnosis, LOAD_LINK, error);
        return;
    }
    /* The constructors of libraries are code like that of the plugin. */
    examine_in_child(
        (struct examination){ look_up_symbols, diagnosis, elf, "a library that the plugin requires",
                              "the failure occurred while the library's constructor ran; `ldd FILE` lists the "
                              "libraries" });
    if (diagnosis->wanted.kind)
        examine_entry_point(diagnosis, elf);
    elf_free(elf);
}

static void examine_file(struct diagnosis *diagnosis)
{
    memories_error *error = NULL;
    struct stat info;
    enum load_failure failure = loader_check_path(diagnosis->file, &info, &error);
    bool readable = failure == LOAD_OK || failure == LOAD_UNTRUSTED_PATH;
    add_refusal(diagnosis, failure, error);
    if (!readable)
        return;
    error = NULL;
    failure = LOAD_OK;
    if (!diagnosis->wanted.kind)
        examine_name(diagnosis);
    else
        failure = loader_check_metadata(diagnosis->file, &diagnosis->wanted, &error);
    add_refusal(diagnosis, failure, error);
    if (!plugin_is_program(diagnosis->file))
        examine_object(diagnosis);
    if (!healthy(diagnosis))
        return;
    examine_in_child((struct examination){
        load, diagnosis, NULL, "the plugin's code",
        "the failure is in the plugin's constructors, its query function, `init` or `describe`; `gdb "
        "-ex 'set follow-fork-mode child' --args memories-plugin doctor FILE` shows where" });
    diagnosis->loads = healthy(diagnosis);
}

/* ---- The search -------------------------------------------------------------------------------------------------- */

static void add_directory(struct diagnosis *diagnosis, const char *directory, const char *state, const char *file)
{
    diagnosis->no_memory |= json_add_object(diagnosis->directories, JSON_TEXT("path", directory),
                                            JSON_TEXT("state", state), JSON_TEXT("file", file)) != 0;
}

static void search_directory(struct diagnosis *diagnosis, const char *directory)
{
    const struct plugin_file_name *wanted = &diagnosis->wanted;
    AUTO_FREE char *path = plugin_path_in(directory, wanted->kind, wanted->name);
    struct stat info;
    AUTO_DIR DIR *entries = directory[0] == '/' ? opendir(directory) : NULL;
    int number = errno;
    if (!path)
        diagnosis->no_memory = true;
    else if (directory[0] != '/')
        add_directory(diagnosis, directory, "relative", NULL);
    else if (!lstat(path, &info)) {
        add_directory(diagnosis, directory, diagnosis->file ? "shadowed" : "used", path);
        diagnosis->file = diagnosis->file ? diagnosis->file : STEAL(path);
    } else if (!entries)
        add_directory(diagnosis, directory, number == ENOENT ? "missing" : strerror(number), NULL);
    else
        add_directory(diagnosis, directory, "without", NULL);
}

static void search_all(struct diagnosis *diagnosis)
{
    const char *at = diagnosis->search_path;
    for (char *directory; (directory = search_path_next(&at)); free(directory))
        search_directory(diagnosis, directory);
    json_each(diagnosis->directories, directory) {
        if (json_says(directory, "state", "relative"))
            add_problem(diagnosis, load_failure_name(LOAD_UNTRUSTED_PATH),
                        "the plugin path contains a relative directory, so the whole path is refused and no plugin "
                        "is loaded from it",
                        "use only absolute paths in MEMORIES_PLUGIN_PATH or --plugin-path");
    }
}

/* Looks for the wanted plugin in a file with another name. */
static void look_for_misnamed(struct diagnosis *diagnosis, const char *path)
{
    const struct plugin_file_name *wanted = &diagnosis->wanted;
    AUTO_JSON json_object *metadata = text_equals(strrchr(path, '.'), ".so") ? metadata_read(path, NULL) : NULL;
    if (!metadata || strcmp(json_get_string(metadata, "name"), wanted->name) ||
        strcmp(json_get_string(metadata, "kind"), plugin_kind_name(wanted->kind)))
        return;
    AUTO_FREE char *message =
        text_format("the plugin is in the file %s, but memories can't find it under that file name", path);
    AUTO_FREE char *hint = text_format("rename the file: mv %s %.*s/%s-%s.so", path, (int)(strrchr(path, '/') - path),
                                       path, plugin_kind_name(wanted->kind), wanted->name);
    add_problem(diagnosis, load_failure_name(LOAD_NAME_MISMATCH), message, hint);
}

static void explain_absence(struct diagnosis *diagnosis)
{
    const struct plugin_file_name *wanted = &diagnosis->wanted;
    AUTO_JSON json_object *paths = search_path_files(diagnosis->search_path);
    struct plugin_file_name files[64];
    const char *names[ARRAY_COUNT(files)];
    size_t count = 0;
    json_each_string(paths, path) {
        if (*path != '/')
            continue;
        look_for_misnamed(diagnosis, path);
        if (count < ARRAY_COUNT(files) && plugin_file_name_parse(path, &files[count]) &&
            files[count].kind == wanted->kind) {
            names[count] = files[count].name;
            count++;
        }
    }
    const char *meant = count ? suggest_name(wanted->name, names, count) : NULL;
    if (healthy(diagnosis)) {
        AUTO_FREE char *message = text_format("no directory in the plugin path contains a file %s-%s.so",
                                              plugin_kind_name(wanted->kind), wanted->name);
        AUTO_FREE char *hint =
            meant ? text_format("did you mean \"%s\"?", meant)
                  : text_format("install the plugin in one of these directories, or add its directory: export "
                                "MEMORIES_PLUGIN_PATH=DIR:%s",
                                diagnosis->search_path);
        add_problem(diagnosis, load_failure_name(LOAD_NOT_FOUND), message, hint);
    }
}

static bool is_same_file(const char *one, const char *other)
{
    struct stat a, b;
    return !stat(one, &a) && !stat(other, &b) && a.st_ino == b.st_ino && a.st_dev == b.st_dev;
}

/* For a file that the user has named by its path: whether memories would find it, or another one, by the plugin's name. */
static void explain_shadow(struct diagnosis *diagnosis, const char *found)
{
    const char *slash = strrchr(diagnosis->file, '/');
    if (found && is_same_file(found, diagnosis->file))
        return;
    AUTO_FREE char *message =
        found ? text_format("the plugin's name resolves to %s, which is used instead of this file", found)
              : text_format("the plugin can't be found by name, because its directory is not in the plugin "
                            "path");
    AUTO_FREE char *hint = text_format("put the plugin's directory first: export MEMORIES_PLUGIN_PATH=%.*s:%s",
                                       (int)(slash - diagnosis->file), diagnosis->file, diagnosis->search_path);
    add_problem(diagnosis, found ? load_failure_name(LOAD_DUPLICATE) : load_failure_name(LOAD_NOT_FOUND), message,
                hint);
}

static void diagnose_name(struct diagnosis *diagnosis)
{
    if (loader_find_builtin(diagnosis->wanted.kind, diagnosis->wanted.name)) {
        diagnosis->loads = true;
        diagnosis->file = strdup("(built in)");
        return;
    }
    search_all(diagnosis);
    if (diagnosis->file)
        examine_file(diagnosis);
    else
        explain_absence(diagnosis);
}

static void diagnose_file(struct diagnosis *diagnosis)
{
    char *file = STEAL(diagnosis->file);
    if (plugin_file_name_parse(file, &diagnosis->wanted))
        search_all(diagnosis);
    else
        diagnosis->wanted.kind = 0;
    AUTO_FREE char *found = diagnosis->file;
    diagnosis->file = file;
    examine_file(diagnosis);
    if (diagnosis->loads)
        explain_shadow(diagnosis, found);
}

/* ---- Telling it -------------------------------------------------------------------------------------------------- */

static const char *state_text(const char *state)
{
    static const struct {
        const char *state, *text;
    } texts[] = { { "used", "contains the plugin and is the first such directory, so its file is used" },
                  { "shadowed", "also contains the plugin, but an earlier directory takes precedence" },
                  { "without", "has no such file" },
                  { "missing", "does not exist" },
                  { "relative", "is relative: refused" } };
    for (size_t i = 0; i < ARRAY_COUNT(texts); i++)
        if (!strcmp(texts[i].state, state))
            return texts[i].text;
    return state;
}

static void print_problems(json_object *problems)
{
    json_each(problems, problem) {
        const char *lead = SHORT_TEXT(80, "  %s%s%s: ", screen_colour(stdout, COLOUR_RED),
                                      json_get_string(problem, "failure"), screen_colour(stdout, COLOUR_NONE));
        text_put_line(stdout, lead, json_get_string(problem, "message"));
        tool_print_lines("    ", json_get_string(problem, "output"));
        if (json_get_string(problem, "hint"))
            text_put_line(stdout, "    ", json_get_string(problem, "hint"));
    }
}

static void print_diagnosis(const struct diagnosis *diagnosis)
{
    const struct plugin_file_name *wanted = &diagnosis->wanted;
    if (wanted->kind)
        printf("%s%s \"%s\"%s\n", screen_colour(stdout, COLOUR_BOLD), plugin_kind_name(wanted->kind), wanted->name,
               screen_colour(stdout, COLOUR_NONE));
    json_each(diagnosis->directories, directory)
        printf("  %s %s\n", json_get_string(directory, "path"), state_text(json_get_string(directory, "state")));
    if (diagnosis->file)
        printf("%s: %s\n", diagnosis->file, diagnosis->loads ? "loads" : "does not load");
    print_problems(diagnosis->problems);
}

static json_object *diagnosis_json(const struct diagnosis *diagnosis)
{
    const struct plugin_file_name *wanted = &diagnosis->wanted;
    return json_build(JSON_TEXT("kind", wanted->kind ? plugin_kind_name(wanted->kind) : NULL),
                      JSON_TEXT("name", wanted->kind ? wanted->name : NULL), JSON_TEXT("file", diagnosis->file),
                      JSON_BOOL("loads", diagnosis->loads), JSON_REF("directories", diagnosis->directories),
                      JSON_REF("problems", diagnosis->problems));
}

/* ---- The command ------------------------------------------------------------------------------------------------- */

/* Adds the result to `documents`, or prints it. Returns the exit code. */
static int tell(const struct tool_request *request, const struct diagnosis *diagnosis, json_object *documents)
{
    if (diagnosis->no_memory)
        return tool_report_no_memory(request);
    if (!tool_has(request, TOOL_OPTION_JSON))
        print_diagnosis(diagnosis);
    else if (json_add(documents, diagnosis_json(diagnosis)))
        return tool_report_no_memory(request);
    return healthy(diagnosis) ? TOOL_OK : TOOL_PROBLEM;
}

static struct diagnosis diagnosis_new(const struct tool_request *request)
{
    struct diagnosis diagnosis = { .search_path = search_path_or_default(request->values[TOOL_OPTION_PLUGIN_PATH]),
                                   .directories = json_object_new_array(),
                                   .problems = json_object_new_array() };
    diagnosis.no_memory = !diagnosis.directories || !diagnosis.problems;
    return diagnosis;
}

static int doctor_file(const struct tool_request *request, const char *path, json_object *documents)
{
    __attribute__((cleanup(diagnosis_clear))) struct diagnosis diagnosis = diagnosis_new(request);
    diagnosis.file = realpath(path, NULL);
    if (diagnosis.file) {
        diagnose_file(&diagnosis);
    } else {
        AUTO_FREE char *message = text_format("%s: %s", path, strerror(errno));
        add_problem(&diagnosis, load_failure_name(LOAD_NOT_FOUND), message, NULL);
    }
    return tell(request, &diagnosis, documents);
}

/* Handles a name without a kind. If only one kind has such a plugin, that one is meant. */
static int doctor_name(const struct tool_request *request, uint32_t kind, const char *name, json_object *documents)
{
    static const uint32_t kinds[] = { MEMORIES_PLUGIN_PROVIDER, MEMORIES_PLUGIN_TOPOLOGY };
    struct diagnosis diagnoses[ARRAY_COUNT(kinds)];
    int code = TOOL_OK;
    bool found = false;
    for (size_t i = 0; i < ARRAY_COUNT(kinds); i++) {
        diagnoses[i] = diagnosis_new(request);
        diagnoses[i].wanted.kind = kinds[i];
        snprintf(diagnoses[i].wanted.name, sizeof diagnoses[i].wanted.name, "%s", name);
        if (!kind || kind == kinds[i])
            diagnose_name(&diagnoses[i]);
        found |= diagnoses[i].file != NULL;
    }
    for (size_t i = 0; i < ARRAY_COUNT(kinds); i++) {
        bool asked = (!kind || kind == kinds[i]) && (!found || diagnoses[i].file);
        int one = asked ? tell(request, &diagnoses[i], documents) : TOOL_OK;
        code = one > code ? one : code;
        diagnosis_clear(&diagnoses[i]);
    }
    return code;
}

int tool_doctor(const struct tool_request *request)
{
    const char *subject = request->arguments[0];
    AUTO_JSON json_object *documents = json_object_new_array();
    if (!documents)
        return tool_report_no_memory(request);
    /* A name can contain the kind: "provider-local", "topology-pair". */
    struct plugin_file_name file;
    uint32_t kind = plugin_file_name_parse(SHORT_TEXT(128, "%s.so", subject), &file) ? file.kind : 0;
    const char *name = kind ? file.name : subject;
    int code;
    if (strpbrk(subject, "/."))
        code = doctor_file(request, subject, documents);
    else if (!plugin_name_is_valid(name))
        return tool_report_usage(request,
                                 "\"%s\" is not a valid plugin name: use lower-case letters, digits and _, and begin "
                                 "with a letter",
                                 subject);
    else
        code = doctor_name(request, kind, name, documents);
    if (tool_has(request, TOOL_OPTION_JSON))
        tool_print_json(request, documents);
    return code;
}
