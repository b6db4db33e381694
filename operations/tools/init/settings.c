/* settings.c - reads names and values line by line, from YAML, TOML, INI, JSON, files of variables and code alike */
#include <ctype.h>
#include <string.h>

#include "operations/tools/init/project.h"

#define DEPTH_MAX 8
#define NAME_BYTES_MAX 100
#define VALUE_BYTES_MAX 300
#define SETTINGS_MAX 1000
#define QUOTES "\"'`"

/* The section, and the keys that the current line lies below. */
struct nesting {
    const char *names[DEPTH_MAX];
    int indents[DEPTH_MAX];
    int depth;
};

const char *settings_normalize(struct project *project, const char *name)
{
    char result[2 * NAME_BYTES_MAX + 1];
    int length = 0;
    for (const char *at = name; *at && at - name < NAME_BYTES_MAX; at++) {
        bool is_letter = isalnum((unsigned char)*at);
        bool begins_word = at > name && isupper((unsigned char)*at) && islower((unsigned char)at[-1]);
        if ((!is_letter || begins_word) && length && result[length - 1] != '_')
            result[length++] = '_';
        if (is_letter)
            result[length++] = (char)toupper((unsigned char)*at);
    }
    return project_format(project, "%.*s", length, result);
}

/* Moves past what comes before a name: a list's dash, a keyword, or a call such as define(. */
static const char *skip_to_name(const char *at)
{
    static const char *const words[] = { "- ", "export ", "const ", "var ", "let ", "Environment=", "$", NULL };
    for (const char *const *word = words; *word; word++)
        at = text_after(at, *word) ?: at;

    const char *end = at + strspn(at, WORD_CHARACTERS ".");
    if (end > at && strchr("([", *end) && *end && end[1] && strchr(QUOTES, end[1]))
        at = end + 1;
    return at + strspn(at, QUOTES " ");
}

/* What follows the sign after a name; NULL if there is none. */
static const char *skip_sign(const char *at)
{
    bool is_quoted = *at && strchr(QUOTES, *at);
    at += strspn(at, QUOTES "] \t");
    if (*at == ':' && at[1] && !strchr(" \t=" QUOTES, at[1]) && !is_quoted)
        return NULL;
    if (*at != ':' && *at != '=' && !(*at == ',' && is_quoted))
        return NULL;

    at += 1 + (at[1] == '>' || at[1] == '=');
    return at + strspn(at, " \t");
}

static const char *read_value(struct project *project, const char *at)
{
    if (*at && strchr(QUOTES, *at))
        return project_format(project, "%.*s", (int)strcspn(at + 1, (char[]){ *at, '\0' }), at + 1);

    const char *comment = *at == '#' ? at : strstr(at, " #");
    size_t length = comment ? (size_t)(comment - at) : strlen(at);
    while (length && strchr(" \t,;)\\" QUOTES, at[length - 1]))
        length--;
    return project_format(project, "%.*s", (int)length, at);
}

/* NULL if the line sets nothing. */
static json_object *read_line(struct project *project, const char *line)
{
    const char *name = skip_to_name(line);
    size_t length = strspn(name, WORD_CHARACTERS ".-");
    const char *rest = isalpha((unsigned char)*name) && length < NAME_BYTES_MAX ? skip_sign(name + length) : NULL;
    if (!rest || name[length - 1] == '.' || strlen(rest) > VALUE_BYTES_MAX)
        return NULL;

    return project_keep(project, json_build(JSON_TEXT("key", project_format(project, "%.*s", (int)length, name)),
                                            JSON_TEXT("value", read_value(project, rest)),
                                            JSON_BOOL("is_quoted", *rest && strchr(QUOTES, *rest))));
}

/* Returns the key with those above it, as in "server.port". */
static const char *nest(struct project *project, struct nesting *nesting, int indent, const char *key, bool opens)
{
    while (nesting->depth && nesting->indents[nesting->depth - 1] >= indent)
        nesting->depth--;
    const char *name = key;
    if (nesting->depth)
        name = project_format(project, "%s.%s", nesting->names[nesting->depth - 1], key);

    if (opens && nesting->depth < DEPTH_MAX) {
        nesting->names[nesting->depth] = name;
        nesting->indents[nesting->depth++] = indent;
    }
    return name;
}

json_object *settings_read(struct project *project, const char *text)
{
    json_object *settings = project_new_array(project);
    struct nesting nesting = { 0 };

    while (*text && json_count(settings) < SETTINGS_MAX) {
        int indent = (int)strspn(text, " \t");
        const char *line = project_next_line(project, &text);
        if (*line == '[' && rules_match(project, line, "^\\[+[[:alnum:]_.-]+\\]+$")) {
            line += strspn(line, "[");
            nest(project, &nesting, -1, project_format(project, "%.*s", (int)strcspn(line, "]"), line), true);
            continue;
        }

        json_object *setting = read_line(project, line);
        if (!setting)
            continue;
        const char *value = json_get_string(setting, "value");
        bool is_bracket = !strcmp(value, "{") || !strcmp(value, "[");
        const char *name = nest(project, &nesting, indent, json_get_string(setting, "key"), is_bracket || !*value);
        if (!is_bracket)
            project->no_memory |= json_set_string(setting, "name", name) || json_add(settings, json_ref(setting));
    }
    return settings;
}
