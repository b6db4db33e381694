/* syntax.c - the notations that Dockerfiles, Compose files and files of variables share */
#include <stdio.h>
#include <string.h>

#include "operations/config/dotenv.h"
#include "operations/config/notation.h"
#include "operations/tools/init/project.h"

/* Longer results are cut. */
#define TEXT_BYTES_MAX 4096
#define WORDS_MAX 256

/* Empties `text`. */
static const char *finish(struct project *project, struct buffer *text)
{
    AUTO_FREE char *whole = buffer_take(text);
    project->no_memory |= !whole;
    return project_format(project, "%.*s", TEXT_BYTES_MAX, whole ?: "");
}

json_object *syntax_words(struct project *project, const char *text)
{
    json_object *list = *text == '[' ? json_tokener_parse(text) : NULL;
    if (list)
        return project_keep(project, list);

    json_object *words = project_keep(project, json_object_new_array());
    for (text = notation_skip_spaces(text); *text && json_count(words) < WORDS_MAX;) {
        struct buffer word = { 0 };
        notation_scan_word(&text, &word);
        project->no_memory |= json_add_string(words, finish(project, &word)) != 0;
    }
    return words;
}

const char *syntax_join(struct project *project, json_object *words, const char *separator, size_t most)
{
    AUTO_FREE char *text = json_count(words) ? json_join(words, NULL, separator, most) : NULL;
    project->no_memory |= json_count(words) && !text;
    return project_format(project, "%s", text ? text : "");
}

struct substitution {
    struct project *project;
    json_object *values;
    size_t bytes;        /* of the values that have been inserted */
    const char *missing; /* the last variable without a value, or NULL */
};

/* An example leaves a variable empty to have it filled in, so that counts as not set. */
static const char *look_up(void *context, const char *name)
{
    struct substitution *substitution = context;
    const char *value = text_or_null(json_get_string(substitution->values, name));
    if (!value || substitution->bytes > TEXT_BYTES_MAX)
        return NULL;

    substitution->bytes += strlen(value);
    return value;
}

static void note_missing(void *context, const char *name, bool is_required, struct buffer *result)
{
    struct substitution *substitution = context;
    substitution->missing = project_format(substitution->project, "%s", name);
}

/* A form such as ${NAME%.*} edits the value, which is close enough for a guess. */
static void insert_unedited(void *context, const char *name, enum notation_flaw flaw, struct buffer *result)
{
    const char *value = look_up(context, name);
    if (value)
        buffer_add(result, value);
    else if (*name)
        note_missing(context, name, false, result);
}

const char *syntax_substitute(struct project *project, const char *text, json_object *values, const char **missing)
{
    struct substitution substitution = { .project = project, .values = values };
    struct notation_source source = { &substitution, look_up, note_missing, .note_flaw = insert_unedited };
    struct buffer result = { 0 };
    notation_interpolate(&source, text, &result);

    if (missing && substitution.missing)
        *missing = substitution.missing;
    return finish(project, &result);
}

const char *syntax_path(struct project *project, const char *folder, const char *path)
{
    const char *whole = *path == '/' ? path : project_format(project, "%s/%s", text_or_null(folder) ?: ".", path);
    char result[TEXT_BYTES_MAX] = "";
    size_t length = 0;

    for (const char *at = whole; *(at += strspn(at, "/")); at += strcspn(at, "/")) {
        int part = (int)strcspn(at, "/");
        if (part == 2 && text_begins_with(at, "..")) {
            if (!length)
                return "..";
            length = (size_t)(strrchr(result, '/') - result);
            result[length] = '\0';
        } else if (part != 1 || *at != '.') {
            snprintf(result + length, sizeof result - length, "/%.*s", part, at);
            length = strlen(result);
        }
    }

    if (!length)
        return *whole == '/' ? "/" : ".";
    return project_format(project, "%s", result + (*whole != '/'));
}

const char *syntax_folder(struct project *project, const char *path)
{
    const char *slash = strrchr(path, '/');
    return slash ? project_format(project, "%.*s", (int)(slash - path), path) : ".";
}

const char *syntax_fixed_part(struct project *project, const char *pattern)
{
    int length = (int)strcspn(pattern, "*?[");
    return pattern[length] ? syntax_folder(project, project_format(project, "%.*s", length, pattern)) : pattern;
}

const char *syntax_last_name(const char *path)
{
    const char *slash = strrchr(path, '/');
    return slash ? slash + 1 : path;
}

const char *syntax_field(struct project *project, const char *fields, const char *key)
{
    const char *at = strstr(project_format(project, ",%s", fields), project_format(project, ",%s=", key));
    if (!at)
        return NULL;

    at += strlen(key) + strlen(",=");
    return project_format(project, "%.*s", (int)strcspn(at, ","), at);
}

int syntax_line_number(const char *text, const char *at)
{
    int line = 1;
    for (const char *next = text; (next = memchr(next, '\n', (size_t)(at - next))); next++)
        line++;
    return line;
}

bool syntax_is_within(const char *path, const char *folder)
{
    const char *rest = text_after(path, folder);
    return rest && (!*rest || *rest == '/' || rest[-1] == '/');
}

bool syntax_lies_in(const char *path, json_object *folders)
{
    json_each_string(folders, folder) {
        if (syntax_is_within(path, folder))
            return true;
    }
    return false;
}

/* ---- Files of variables ---- */

/* Its first line. */
static const char *read_value(struct project *project, const struct dotenv_value *value)
{
    int length = (int)strcspn(value->text, (char[]){ '\n', value->quote, '\0' });
    return project_format(project, "%.*s", length < value->length ? length : value->length, value->text);
}

static bool is_assignment(const struct dotenv_entry *entry)
{
    return entry->separator == '=' && strspn(entry->name, WORD_CHARACTERS ".-") == (size_t)entry->name_length;
}

/* A value in quotes, or a pasted key, may have further lines, which can look like assignments. */
static const char *end_of_entry(const char *at, const struct dotenv_entry *entry)
{
    if (*at != '#')
        at = is_assignment(entry) ? entry->value.rest : dotenv_scan_value(at, DOTENV_GENERAL).rest;
    return strchrnul(at, '\n');
}

json_object *syntax_assignments(struct project *project, const char *file)
{
    json_object *assignments = project_keep(project, json_object_new_array());
    const char *at = project_read(project, file);
    const char *remark = at;

    for (struct dotenv_entry entry; *(at += strspn(at, " \t\n")); at = end_of_entry(at, &entry)) {
        entry = dotenv_scan_entry(at + strspn(at, "# \t"), DOTENV_GENERAL);
        if (!is_assignment(&entry))
            continue;

        const char *end = strchrnul(at, '\n');
        const char *name = project_format(project, "%.*s", entry.name_length, entry.name);
        const char *text = project_format(project, "%.*s", (int)(end - remark), remark);
        project->no_memory |=
            json_add_object(assignments, JSON_TEXT("name", name), JSON_TEXT("value", read_value(project, &entry.value)),
                            JSON_TEXT("remark", text), JSON_BOOL("is_comment", *at == '#')) != 0;
        remark = end;
    }
    return assignments;
}
