/* sources.c - finds the variables that a project's code reads, its signing keys, and the directories that it creates */
#include <ctype.h>
#include <fnmatch.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/fs.h"
#include "operations/tools/init/inventory.h"

#define LINE_BYTES_MAX 300
#define LOOKBEHIND_BYTES 24
#define LITERAL_KEYS_MAX 3
#define STRUCT_DEPTH_MAX 8
#define FINDS_MAX 20000

struct source {
    struct project *project;
    const char *file, *text;
    bool is_schema; /* it declares variables as the members of a class or object */
    bool is_settings;
    bool lists_names;             /* its constants are the names of variables */
    const char *prefix;           /* that a library puts before the names of such members and of tags */
    json_object *struct_prefixes; /* see list_struct_prefixes */
};

static bool ends_with(const char *start, const char *end, const char *ending)
{
    size_t length = strlen(ending);
    return (size_t)(end - start) >= length && !strncasecmp(end - length, ending, length);
}

static const char *skip_spaces_back(const char *start, const char *at)
{
    while (at > start && isspace((unsigned char)at[-1]))
        at--;
    return at;
}

/* Whether `call`, which ends before a parenthesis or bracket, is one such as os.environ.get or ENV.fetch. */
static bool is_accessor(const char *start, const char *end)
{
    const char *call = end;
    while (call > start && end - call < LOOKBEHIND_BYTES && strchr(WORD_CHARACTERS ".:!<>$", call[-1]))
        call--;
    char name[LOOKBEHIND_BYTES + 1] = "";
    memcpy(name, call, (size_t)(end - call));
    return strcasestr(name, "env") || strcasestr(name, "configService") || !strcmp(name, "config") ||
           !strncasecmp(name, "must", strlen("must"));
}

static bool is_read(const struct source *source, const char *word, const char *end)
{
    const char *text = source->text;
    const char *before = skip_spaces_back(text, word);

    if (ends_with(text, word, "env.") || (source->is_settings && ends_with(text, word, "${")))
        return true;
    if (source->is_schema && *end == ':' && memchr(before, '\n', (size_t)(word - before)))
        return true;
    if (ends_with(text, word, "env:\"") || ends_with(text, word, "env: '") || ends_with(text, word, "env = \""))
        return true; /* the tag of a field in Go, a setting of convict, or an argument of clap */
    if (word == text || !strchr("\"'", word[-1]) || *end != word[-1])
        return false;

    bool is_listed = source->lists_names && memchr(word, '_', (size_t)(end - word)) &&
                     ends_with(text, skip_spaces_back(text, word - 1), " =");
    if (is_listed || text_begins_with(end + 1, " in os.environ"))
        return true;

    const char *opening = skip_spaces_back(text, word - 1);
    return opening > text && strchr("([", opening[-1]) && is_accessor(text, opening - 1);
}

static const char *line_start(const struct source *source, const char *at)
{
    const char *start = at;
    while (start > source->text && start[-1] != '\n' && at - start < LINE_BYTES_MAX)
        start--;
    return start;
}

static const char *line_at(const struct source *source, const char *at)
{
    const char *start = line_start(source, at);
    size_t length = strnlen(start, 2 * LINE_BYTES_MAX);
    const char *end = memchr(start, '\n', length);
    if (end && end > start && end[-1] == '\r')
        end--;
    return project_format(source->project, "%.*s", (int)(end ? (size_t)(end - start) : length), start);
}

/* Whether the nearest line above with less indentation is one such as `if` or `case`. */
static bool is_in_branch(const struct source *source, const char *at)
{
    size_t indentation = strspn(line_at(source, at), " \t");
    while ((at = memrchr(source->text, '\n', (size_t)(at - source->text)))) {
        const char *previous = memrchr(source->text, '\n', (size_t)(at - source->text));
        const char *start = previous ? previous + 1 : source->text;
        size_t spaces = strspn(start, " \t\r");
        if (spaces < indentation && start + spaces < at)
            return rules_match(source->project, line_at(source, start), "{branch}");
    }
    return false;
}

/* The value that follows the variable @@ as its default, or else an address in the line; or NULL. */
static const char *find_fallback(struct project *project, const char *marked)
{
    const char *at = strstr(marked, "@@") + strlen("@@");
    if (*at == ':' && rules_match(project, marked, "\\$\\{@@:")) {
        at += 1 + (at[1] == '-');
        return project_format(project, "%.*s", (int)strcspn(at, "}"), at);
    }
    if (rules_match(project, marked, "{literal_fallback}")) {
        at += 1 + strcspn(at + 1, "\"'`");
        at += *at != '\0';
        return project_format(project, "%.*s", (int)strcspn(at, "\"'`"), at);
    }

    const char *tag = strcasestr(marked, "default:\"") ?: strstr(marked, "default_value = \"");
    if (tag) {
        tag = strchr(tag, '"') + 1;
        return project_format(project, "%.*s", (int)strcspn(tag, "\""), tag);
    }

    at = strstr(marked, "http://localhost");
    return at ? project_format(project, "%.*s", (int)strspn(at, WORD_CHARACTERS ":/.-"), at) : NULL;
}

/* The name of the Go type whose declaration is the last before `at`; "" if there is none. */
static const char *find_enclosing_type(const struct source *source, const char *at)
{
    const char *type = "";
    for (const char *next = source->text; (next = strstr(next, "\ntype ")) && next < at; next++)
        type = next + strlen("\ntype ");
    return project_format(source->project, "%.*s", (int)strspn(type, WORD_CHARACTERS), type);
}

/* {type: {"prefix", "parent"}} of the first field of each Go type that has a tag such as `envPrefix:"A_"`. */
static json_object *list_struct_prefixes(const struct source *source)
{
    struct project *project = source->project;
    json_object *prefixes = project_new_object(project);
    for (const char *at = source->text; (at = strstr(at, "envPrefix:\""));) {
        at += strlen("envPrefix:\"");
        const char *type = json_string_at(syntax_words(project, line_at(source, at)), 1) ?: "";
        type += strspn(type, "*");
        if (json_get(prefixes, type))
            continue;

        const char *prefix = project_format(project, "%.*s", (int)strspn(at, WORD_CHARACTERS), at);
        project->no_memory |= json_set_new(prefixes, type,
                                           json_build(JSON_TEXT("prefix", prefix),
                                                      JSON_TEXT("parent", find_enclosing_type(source, at)))) != 0;
    }
    return prefixes;
}

/* The prefixes of all structs around a field, the outermost first. */
static const char *find_struct_prefix(const struct source *source, const char *field)
{
    const char *whole = "";
    json_object *entry = json_get(source->struct_prefixes, find_enclosing_type(source, field));
    for (int depth = 0; entry && depth < STRUCT_DEPTH_MAX; depth++) {
        whole = project_format(source->project, "%s%s", json_get_string(entry, "prefix"), whole);
        entry = json_get(source->struct_prefixes, json_get_string(entry, "parent"));
    }
    return whole;
}

/* django-environ takes defaults from a scheme, as in Env(DEBUG=(bool, False)). */
static bool is_demanded_by_environ(const struct source *source, const char *name, const char *marked)
{
    struct project *project = source->project;
    return rules_match(project, source->file, "\\.py$") && rules_match(project, marked, "{demanded_in_python}") &&
           !strstr(source->text, project_format(project, "%s=(", name));
}

static void note_variable(const struct source *source, const char *word, const char *end)
{
    struct project *project = source->project;
    const char *name = project_format(project, "%.*s", (int)(end - word), word);
    const char *line = line_at(source, word);
    bool is_attribute = rules_match(project, source->file, "\\.rs$") && strstr(line, "#[");
    if (rules_match(project, line, is_attribute ? "^\\s*//" : "^\\s*(#|//|\\*)"))
        return;

    const char *found = line + (word - line_start(source, word));
    const char *marked = project_format(project, "%.*s@@%s", (int)(found - line), line, text_after(found, name) ?: "");
    bool is_required = (rules_match(project, marked, "{demanded}") || is_demanded_by_environ(source, name, marked)) &&
                       !rules_match(project, marked, "{has_default}");
    const char *next = end + strcspn(end, "\n");
    const char *both = project_format(project, "%s %s", marked, *next ? line_at(source, next + 1) : "");

    if (*end == ':')
        name = project_format(project, "%s%s", source->prefix, name);
    else if (ends_with(source->text, word, "env:\""))
        name = project_format(project, "%s%s%s", source->prefix, find_struct_prefix(source, word), name);

    bool is_fatal = rules_match(project, both, "{fatal_guard}");
    if (is_fatal || (is_required && *end == ':'))
        variables_note_read(project, source->file, name, "is_required");
    else if (rules_match(project, marked, "{guarded}"))
        variables_note_read(project, source->file, name, "is_guarded");
    else if (rules_match(project, marked, "process\\.env\\.@@!([^=]|$)"))
        variables_note_read(project, source->file, name, "is_asserted");
    else
        variables_note_read(project, source->file, name, is_required ? "is_demanded" : "is_read");

    variables_note_line(project, source->file, name, syntax_line_number(source->text, word));
    if (is_fatal || is_required)
        variables_note_demand(project, source->file, name, syntax_line_number(source->text, word),
                              is_in_branch(source, word));

    const char *after =
        project_format(project, "%.*s", next - end < LINE_BYTES_MAX ? (int)(next - end) : LINE_BYTES_MAX, end);
    if (rules_match(project, after, "{empty_fallback}"))
        variables_note_read(project, source->file, name, "may_be_empty");

    const char *fallback = find_fallback(project, rules_match(project, both, "{literal_fallback}") ? both : marked);
    if (fallback)
        variables_note_default(project, name, fallback);
}

static void note_literal_key(const struct source *source, const char *word)
{
    struct project *project = source->project;
    const char *line = line_at(source, word);
    if (json_count(project->literal_keys) >= LITERAL_KEYS_MAX || json_find(project->literal_keys, "file", source->file))
        return;
    if (!rules_match(project, line, "{literal_key}") &&
        !(strstr(source->text, "session(") && rules_match(project, line, "\\bsecret *: *{q}[^\"'`$]+{q}")))
        return;

    if (rules_match(project, line, "{named_key}"))
        return;

    const char *name = project_format(project, "%.*s", (int)strspn(word, WORD_CHARACTERS), word);
    project->no_memory |=
        json_add_object(project->literal_keys, JSON_TEXT("file", source->file), JSON_TEXT("name", name)) != 0;
}

/* call: a function such as mkdir. Only a path that is written out counts, also after the project's root. */
static void note_directory(const struct source *source, const char *call)
{
    struct project *project = source->project;
    const char *rest = project_format(project, "%.*s", (int)strnlen(call, LINE_BYTES_MAX), call);
    rest = project_format(project, "%.*s", (int)strcspn(rest, "\n"), rest);
    if (!rules_match(project, rest, "{created_directory}") || rules_match(project, source->file, "{build_script}"))
        return;

    const char *literal = rest + strcspn(rest, "\"'`") + 1;
    const char *path = project_format(project, "%.*s", (int)strspn(literal, WORD_CHARACTERS "./-"), literal);
    const char *folder =
        rules_hold(project, "$image") ? text_or_null(project->declared->dockerfile.workdir) ?: "/" : "";
    if (rules_hold(project, "$image") && !project->declared->dockerfile.file && *path != '/')
        return; /* its working directory is not known */

    inventory_add(project, (struct item){ ITEM_DIRECTORY, SOURCE_IN_FORCE, source->file,
                                          .name = syntax_path(project, folder, path),
                                          .line = syntax_line_number(source->text, call) });
}

static bool may_create_directory(const char *word)
{
    static const char *const beginnings[] = { "mkdir", "makedirs", "create_dir", "createDirector", "ensureDir" };
    for (size_t i = 0; i < ARRAY_COUNT(beginnings); i++) {
        if (!strncasecmp(word, beginnings[i], strlen(beginnings[i])))
            return true;
    }
    return false;
}

static bool may_name_key(const char *word, const char *end)
{
    static const char *const endings[] = { "secret", "secret_key", "secretkey", "secret_key_base", "secret_token" };
    for (size_t i = 0; i < ARRAY_COUNT(endings); i++) {
        if (ends_with(word, end, endings[i]))
            return true;
    }
    return false;
}

/* Returns how many places it has looked at closely. */
static size_t scan(const struct source *source)
{
    size_t finds = 0;
    for (const char *at = source->text; *(at += strcspn(at, WORD_CHARACTERS));) {
        const char *word = at;
        at += strspn(at, WORD_CHARACTERS);
        size_t length = (size_t)(at - word);

        if (length > 1 && isupper((unsigned char)*word) && strspn(word, UPPER_CASE DIGITS "_") == length &&
            is_read(source, word, at)) {
            note_variable(source, word, at);
            finds++;
        }

        if (may_create_directory(word)) {
            note_directory(source, word);
            finds++;
        }

        const char *next = at + strspn(at, "\"'] ");
        bool is_assigned = *next == '=' || *next == ':';
        if (is_assigned && may_name_key(word, at)) {
            note_literal_key(source, word);
            finds++;
        }
    }
    return finds;
}

/* "SHOP_" of env_prefix="shop_" or PrefixLookuper("SHOP_"); "" if there is none. */
static const char *find_prefix(struct project *project, const char *text)
{
    static const char *const signs[] = { "env_prefix", "PrefixLookuper", "env.Options{Prefix", NULL };
    for (const char *const *sign = signs; *sign; sign++) {
        const char *at = strstr(text, *sign);
        if (!at)
            continue;
        at += strlen(*sign);
        at += strspn(at, " =:(");
        if (*at != '"' && *at != '\'')
            continue;

        char prefix[LOOKBEHIND_BYTES + 1] = "";
        for (size_t i = 0; i < LOOKBEHIND_BYTES && i < strspn(at + 1, WORD_CHARACTERS); i++)
            prefix[i] = at[1 + i] >= 'a' ? at[1 + i] - ('a' - 'A') : at[1 + i];
        return project_format(project, "%s", prefix);
    }
    return "";
}

void guess_from_sources(struct project *project)
{
    const char *code = json_get_string_or(project->variables, "code_files", "");
    const char *settings = json_get_string_or(project->variables, "settings_files", "");
    size_t bytes = 0;
    size_t finds = 0;

    json_each_string_while(project->paths, file, bytes < ALL_SOURCES_BYTES_MAX && finds < FINDS_MAX) {
        bool is_settings = !fnmatch(settings, syntax_last_name(file), FNM_EXTMATCH);
        if (!is_settings && fnmatch(code, syntax_last_name(file), FNM_EXTMATCH))
            continue;
        if (!project_has(project, file) || rules_match(project, file, "{side_file}"))
            continue;

        size_t count = 0;
        AUTO_FREE char *text = fs_read(project->directory, file, SOURCE_BYTES_MAX, &count);
        if (!text)
            continue;
        bytes += count;

        bool is_schema = strstr(text, "BaseSettings") || strstr(text, "envalid") || strstr(text, "createEnv") ||
                         (strstr(text, "process.env") && (strstr(text, "z.object") || strstr(text, "Joi.object")));
        struct source source = { project, file, text, is_schema, is_settings, .prefix = find_prefix(project, text) };
        source.lists_names = rules_match(project, file, "(^|/)env(ironment)?(_?(var(iable)?s?|keys|names))?\\.[a-z]+$");
        source.struct_prefixes = strstr(text, "envPrefix") ? list_struct_prefixes(&source) : NULL;
        finds += scan(&source);
    }
}
