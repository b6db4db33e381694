/* syntax.c - the notations that Dockerfiles, Compose files and files of variables share */
#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "operations/tools/init/project.h"

/* Longer results are cut. */
#define TEXT_BYTES_MAX 4096
#define WORDS_MAX 256

json_object *syntax_words(struct project *project, const char *text)
{
    json_object *list = *text == '[' ? json_tokener_parse(text) : NULL;
    if (list)
        return project_keep(project, list);

    json_object *words = project_keep(project, json_object_new_array());
    while (*(text += strspn(text, " \t\n")) && json_count(words) < WORDS_MAX) {
        char word[TEXT_BYTES_MAX];
        size_t length = 0;
        for (char quote = 0; *text && (quote || !strchr(" \t\n", *text)); text++) {
            if (*text == quote)
                quote = 0;
            else if (!quote && strchr("\"'", *text))
                quote = *text;
            else if (length < sizeof word - 1)
                word[length++] = *text;
        }
        word[length] = '\0';
        project->no_memory |= json_add_string(words, word) != 0;
    }
    return words;
}

const char *syntax_join(struct project *project, json_object *words, const char *separator, size_t most)
{
    AUTO_FREE char *text = json_count(words) ? json_join(words, NULL, separator, most) : NULL;
    project->no_memory |= json_count(words) && !text;
    return project_format(project, "%s", text ? text : "");
}

/* The brace that closes the one before `text`, or the end. */
static const char *find_closing_brace(const char *text)
{
    for (int depth = 1; *text; text++) {
        depth += (*text == '{') - (*text == '}');
        if (!depth)
            break;
    }
    return text;
}

const char *syntax_substitute(struct project *project, const char *text, json_object *values, const char **missing)
{
    char result[TEXT_BYTES_MAX] = "";
    size_t length = 0;
    int open_defaults = 0;

    while (*text && length < sizeof result - 1) {
        bool has_braces = text_begins_with(text, "${");
        const char *start = text + 1 + has_braces;
        int name_length = *text == '$' && !isdigit((unsigned char)*start) ? (int)strspn(start, WORD_CHARACTERS) : 0;
        if (*text == '}' && open_defaults) {
            open_defaults--;
            text++;
            continue;
        }
        if (!name_length) {
            result[length++] = *text;
            text += 1 + text_begins_with(text, "$$");
            continue;
        }

        const char *name = project_format(project, "%.*s", name_length, start);
        const char *value = text_or_null(json_get_string(values, name));
        text = start + name_length;
        const char *otherwise = has_braces ? text_after(text + (*text == ':'), "-") : NULL;
        if (!value && otherwise) {
            open_defaults++;
            text = otherwise;
            continue;
        }

        if (has_braces) {
            text = find_closing_brace(text);
            text += *text == '}';
        }
        if (!value && missing)
            *missing = name;
        snprintf(result + length, sizeof result - length, "%s", value ? value : "");
        length = strlen(result);
    }
    return project_format(project, "%.*s", (int)length, result);
}

const char *syntax_path(struct project *project, const char *folder, const char *path)
{
    const char *whole = *path == '/' ? path : project_format(project, "%s/%s", *folder ? folder : ".", path);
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

const char *syntax_last_name(const char *path)
{
    const char *slash = strrchr(path, '/');
    return slash ? slash + 1 : path;
}

/* ---- Files of variables ---- */

/* A value in quotes, or a pasted key, may have further lines, which can look like assignments. */
static const char *end_of_value(const char *at)
{
    if (*at && strchr("\"'`", *at)) {
        for (char quote = *at++; *at && *at != quote; at++)
            at += *at == '\\' && at[1];
    } else if (text_begins_with(at, "-----BEGIN")) {
        const char *end = strstr(at, "-----END");
        at = end ? end : at + strlen(at);
    }
    return at + strcspn(at, "\n");
}

/* Its first line, without quotes and a comment. */
static const char *read_value(struct project *project, const char *at)
{
    if (*at && strchr("\"'`", *at))
        return project_format(project, "%.*s", (int)strcspn(at + 1, (char[]){ *at, '\n', '\0' }), at + 1);

    int length = 0;
    while (at[length] && at[length] != '\n' && !(at[length] == '#' && strchr(" \t", at[length - 1])))
        length++;
    while (length && strchr(" \t", at[length - 1]))
        length--;
    return project_format(project, "%.*s", length, at);
}

json_object *syntax_assignments(struct project *project, const char *file)
{
    json_object *assignments = project_keep(project, json_object_new_array());
    const char *at = project_read(project, file);
    const char *remark = at;

    for (; *(at += strspn(at, " \t\n")); at = end_of_value(at)) {
        bool is_comment = *at == '#';
        const char *word = at + strspn(at, "# \t");
        word = text_after(word, "export ") ?: word;
        word += strspn(word, " ");
        size_t length = strspn(word, WORD_CHARACTERS ".-");
        const char *value = text_after(word + length + strspn(word + length, " \t"), "=");
        if (!value)
            continue;

        value += strspn(value, " \t");
        const char *end = value + strcspn(value, "\n");
        const char *name = project_format(project, "%.*s", (int)length, word);
        const char *text = project_format(project, "%.*s", (int)(end - remark), remark);
        project->no_memory |=
            json_add_object(assignments, JSON_TEXT("name", name), JSON_TEXT("value", read_value(project, value)),
                            JSON_TEXT("remark", text), JSON_BOOL("is_comment", is_comment)) != 0;

        remark = end;
        if (!is_comment)
            at = value;
    }
    return assignments;
}
