/* conditions.c - finds what a condition of rules.json asks for. README.md has their notation. */
#include <dirent.h>
#include <fnmatch.h>
#include <regex.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "common/base/cleanup.h"
#include "common/base/encoding.h"
#include "common/base/fs.h"
#include "operations/tools/init/project.h"

/* These bound time and memory, whatever the directory holds. */
#define PATHS_MAX 20000
#define PATHS_OF_FOLDER_MAX 2000
#define FILES_OF_PATTERN_MAX 500
#define FILES_OF_PATTERN_LATE_MAX 5 /* after ALL_SOURCES_BYTES_MAX */
#define LINE_BYTES_MAX 1000
#define MATCHES_MAX 64
#define GROUPS_MAX 64

struct search {
    struct project *project;
    json_object *matches; /* [{variable: text}] */
    size_t most;
    bool has_regex;
    regex_t regex;
    const char *names[GROUPS_MAX]; /* of its groups */
    const char *text, *lines;      /* of a file: what is searched, and the same before long lines were broken */
};

/* Only such text gets from a project into a variable, so none needs quoting: for sh, a specifier or a pattern. */
static bool is_plain(const char *text)
{
    return *text != '-' && strlen(text) < LINE_BYTES_MAX && !text[strspn(text, WORD_CHARACTERS "./@:-")];
}

/* ---- The project's paths ---- */

static void list_folder(struct project *project, const char *folder)
{
    static const char *const skipped[] = { "node_modules", "vendor", "venv",   "site-packages", "__pycache__", "target",
                                           "dist",         "build",  "test",   "tests",         "testdata",    "spec",
                                           "e2e",          "deps",   "_build", "examples",      NULL };
    int fd = openat(project->directory, *folder ? folder : ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    DIR *directory = fd < 0 ? NULL : fdopendir(fd);
    AUTO_JSON json_object *paths = json_object_new_array();
    struct dirent *entry;
    for (int left = *folder ? PATHS_OF_FOLDER_MAX : PATHS_MAX; directory && left-- && (entry = readdir(directory));) {
        const char *name = entry->d_name;
        struct stat info;
        if (!is_plain(name) || fstatat(dirfd(directory), name, &info, AT_SYMLINK_NOFOLLOW) ||
            (S_ISDIR(info.st_mode) && ((*name == '.' && strcmp(name, ".docker")) || text_is_listed(name, skipped))))
            continue;
        AUTO_FREE char *path = text_format("%s%s%s", folder, name, S_ISDIR(info.st_mode) ? "/" : "");
        project->no_memory |= !path || (is_plain(path) && json_add_string(paths, path));
    }
    if (directory)
        closedir(directory);
    else
        cleanup_fd(&fd);
    if (json_count(paths))
        json_sort_strings(paths);
    project->no_memory |= json_add_all(project->paths, paths) != 0;
}

void project_list(struct project *project)
{
    list_folder(project, "");
    for (size_t i = 0; i < json_count(project->paths) && json_count(project->paths) < PATHS_MAX; i++) {
        const char *path = json_string_at(project->paths, i);
        if (path[strlen(path) - 1] == '/')
            list_folder(project, path);
    }
}

/* ---- Searching ---- */

/* POSIX has no names for groups, so they are taken out. */
static bool compile(struct search *search, const char *pattern, int flags)
{
    AUTO_FREE char *bare = calloc(strlen(pattern) + 1, 1);
    size_t length = 0, group = 0;
    for (const char *at = pattern; bare && *at; at++) {
        bare[length++] = *at;
        if (*at == '\\' && at[1]) {
            bare[length++] = *++at;
        } else if (*at == '(' && ++group < GROUPS_MAX && text_begins_with(at, "(?<") && strchr(at, '>')) {
            search->names[group] = project_format(search->project, "%.*s", (int)strcspn(at + 3, ">"), at + 3);
            at = strchr(at, '>');
        }
    }
    search->has_regex = bare && !regcomp(&search->regex, bare, REG_EXTENDED | REG_NEWLINE | flags);
    if (!search->has_regex)
        project_fail(search->project, NULL, "can't compile the pattern %s", pattern);
    return search->has_regex;
}

static int note_line(const struct search *search, json_object *match, const char *at)
{
    int number = 1;
    for (const char *passed = search->lines; passed < search->lines + (at - search->text); passed++)
        number += *passed == '\n';
    return json_set_format(match, "line_number", "%d", number);
}

/* file: where the text is from, or NULL. */
static void search_text(struct search *search, const char *text, const char *file)
{
    regmatch_t groups[GROUPS_MAX] = { 0 };
    for (int tries = 0; text && tries < MATCHES_MAX && json_count(search->matches) < search->most; tries++) {
        int flags = tries && text[-1] != '\n' ? REG_NOTBOL : 0;
        if (search->has_regex && regexec(&search->regex, text, GROUPS_MAX, groups, flags))
            return;
        AUTO_JSON json_object *match = json_object_new_object();
        bool is_usable = true;
        for (size_t i = 0; i < GROUPS_MAX; i++) {
            if (!search->names[i] || groups[i].rm_so < 0)
                continue;
            AUTO_FREE char *part = strndup(text + groups[i].rm_so, (size_t)(groups[i].rm_eo - groups[i].rm_so));
            search->project->no_memory |= !part || json_set_string(match, search->names[i], part);
            is_usable &= part && is_plain(part);
        }
        AUTO_FREE char *folder = file ? strndup(file, (size_t)(syntax_last_name(file) - file)) : NULL;
        search->project->no_memory |=
            (file && (!folder || json_set_string(match, "file", file) || json_set_string(match, "folder", folder))) ||
            (search->lines && note_line(search, match, text + groups[0].rm_so)) ||
            (is_usable && json_add(search->matches, json_ref(match)));
        text = groups[0].rm_eo ? text + groups[0].rm_eo : NULL;
    }
}

/* "a.b" is the member b of a. The text of an object is its keys, and that of an array its elements, one on each line.
 */
static void search_member(struct search *search, json_object *value, const char *path, const char *file)
{
    AUTO_FREE char *keys = strdup(path);
    for (char *rest = keys, *key; (key = strsep(&rest, ".")) && *key;)
        value =
            strcmp(key, "*") || !json_first_entry(value) ? json_get(value, key) : lh_entry_v(json_first_entry(value));
    AUTO_JSON json_object *names = json_count(value) ? json_ref(value) : NULL;
    if (json_object_is_type(value, json_type_object))
        names = json_keys(value);

    AUTO_FREE char *lines = names ? json_join(names, NULL, "\n", SIZE_MAX) : NULL;
    search->project->no_memory |= !keys || (names && !lines);
    search_text(search, names ? lines : json_object_get_string(value), file);
}

/* A file that is too large or can't be read is taken for empty. Returns how many bytes were read. */
static size_t search_file(struct search *search, const char *file, const char *member, size_t bytes_max)
{
    size_t count = 0;
    bool is_read = (search->has_regex || member) && project_has(search->project, file);
    AUTO_FREE char *bytes = is_read ? fs_read(search->project->directory, file, bytes_max, &count) : NULL;
    AUTO_FREE char *text = bytes ? encoding_read_lines(bytes, &count) : NULL;
    if (member) {
        AUTO_JSON json_object *document = text ? json_tokener_parse(text) : NULL;
        search_member(search, json_object_is_type(document, json_type_object) ? document : NULL, member, file);
        return count;
    }
    AUTO_FREE char *lines = text ? strdup(text) : NULL;
    for (size_t i = 0, column = 0; text && text[i]; i++) { /* regexec's time grows with the square of a line's length */
        if (++column > LINE_BYTES_MAX)
            text[i] = '\n';
        else if (text[i] & 0x80)
            text[i] = '?';
        column *= text[i] != '\n';
    }

    search->text = text;
    search->lines = lines;
    search_text(search, text ? text : "", file);
    search->lines = NULL;
    return count;
}

static void search_files(struct search *search, const char *pattern, const char *member)
{
    struct project *project = search->project;
    if (!strpbrk(pattern, "*(")) {
        struct stat info;
        if (!fstatat(project->directory, pattern, &info, 0))
            search_file(search, pattern, member, FILE_BYTES_MAX);
        return;
    }
    int flags = FNM_EXTMATCH | (strstr(pattern, "**") ? 0 : FNM_PATHNAME), files = 0;
    for (size_t i = 0; i < json_count(project->paths) && json_count(search->matches) < search->most; i++) {
        const char *path = json_string_at(project->paths, i);
        if (fnmatch(pattern, path, flags))
            continue;
        if (++files >
            (project->source_bytes < ALL_SOURCES_BYTES_MAX ? FILES_OF_PATTERN_MAX : FILES_OF_PATTERN_LATE_MAX))
            return;
        project->source_bytes += search_file(search, path, member, SOURCE_BYTES_MAX);
    }
}

json_object *condition_find(struct project *project, const char *condition, bool wants_all)
{
    struct search search = { project, project_keep(project, json_object_new_array()),
                             .most = wants_all ? MATCHES_MAX : 1 };
    AUTO_FREE char *subjects = strdup(condition);
    char *sign = subjects ? strstr(subjects, " ~") : NULL;
    project->no_memory |= !subjects;
    if (sign && !compile(&search, sign + strlen(" ~ ") + (sign[2] == 'i'), sign[2] == 'i' ? REG_ICASE : 0))
        return NULL;
    if (sign)
        *sign = '\0';
    for (char *rest = subjects, *subject; json_count(search.matches) < search.most && (subject = strsep(&rest, " "));) {
        const char *name = text_after(subject, "$"), *value = name ? json_get_string(project->variables, name) : NULL;
        if (value) {
            search_text(&search, *value ? value : NULL, NULL);
        } else if (name) {
            search_member(&search, project->workload, name, NULL);
        } else {
            const char *pattern = strsep(&subject, "#");
            search_files(&search, pattern, subject);
        }
    }
    if (search.has_regex)
        regfree(&search.regex);
    return search.matches;
}

/* ---- Patterns for names and values, of which few are tried on many texts ---- */

static void free_regex(json_object *holder, void *regex)
{
    regfree(regex);
    free(regex);
}

static regex_t *find_regex(struct project *project, const char *pattern)
{
    json_object *holder = json_get(project->patterns, pattern);
    if (holder)
        return json_object_get_userdata(holder);

    holder = json_set_new_object(project->patterns, pattern);
    AUTO_FREE regex_t *regex = holder ? malloc(sizeof *regex) : NULL;
    project->no_memory |= !regex;
    if (!regex || regcomp(regex, pattern, REG_EXTENDED | REG_NEWLINE | REG_ICASE | REG_NOSUB)) {
        project_fail(project, NULL, "can't compile the pattern %s", pattern);
        return NULL;
    }
    json_object_set_userdata(holder, regex, free_regex);
    return STEAL(regex);
}

bool condition_matches(struct project *project, const char *text, const char *pattern)
{
    regex_t *regex = find_regex(project, pattern);
    return regex && !regexec(regex, text, 0, NULL, 0);
}
