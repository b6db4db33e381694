/* shell_line.c - reads a line for sh far enough to do without the shell, see workload.h */
#include "plugins/common/workload/workload.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"

#define BLANKS " \t\n"
#define NAME_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_"
#define PLAIN_CHARACTERS NAME_CHARACTERS "./-+,:@%$~"

static bool is_separator(const char *line, const char *at)
{
    bool is_redirection = at > line && strchr("<>", at[-1]);
    return strchr(";&|\n", *at) && !is_redirection && at[1 + strspn(at + 1, BLANKS)];
}

/* Substitutions, groups, comments and here-documents are not parsed: after one of them, a separator may be none. */
static const char *find_last_command(const char *line)
{
    const char *last = line;
    bool is_certain = true;
    char quote = 0;
    for (const char *at = line; *at; at++) {
        if (!is_certain && is_separator(line, at))
            return NULL;
        if (*at == quote)
            quote = 0;
        else if (quote == '\'')
            continue;
        else if (*at == '\\' && at[1])
            at++;
        else if (strchr("`({#", *at) || !strncmp(at, "<<", 2))
            is_certain = false;
        else if (!quote && strchr("'\"", *at))
            quote = *at;
        else if (!quote && is_separator(line, at))
            last = at + 1;
    }
    return last + strspn(last, BLANKS);
}

static const char *skip_assignments(const char *word)
{
    while (word[strspn(word, NAME_CHARACTERS)] == '=') {
        const char *end = word + strspn(word, PLAIN_CHARACTERS "=");
        if (*end != ' ')
            return NULL;
        word = end + strspn(end, BLANKS);
    }
    return word;
}

static bool names_program(const char *word)
{
    static const char *const of_shell[] = { ".",      ":",    "cd",     "command", "done",   "echo", "esac", "eval",
                                            "exec",   "exit", "export", "fi",      "kill",   "read", "set",  "shift",
                                            "source", "type", "umask",  "wait",    "ulimit", "unset" };
    size_t length = strspn(word, PLAIN_CHARACTERS "\"'");
    for (size_t i = 0; i < ARRAY_COUNT(of_shell); i++)
        if (strlen(of_shell[i]) == length && !strncmp(word, of_shell[i], length))
            return false;
    return length > 0;
}

const char *shell_line_exec_place(const char *line)
{
    for (const char *trap = line; (trap = strstr(trap, "trap ")); trap++)
        if (trap == line || strchr(BLANKS ";&|", trap[-1]))
            return NULL;
    const char *command = find_last_command(line);
    const char *word = command ? skip_assignments(command) : NULL;
    return word && names_program(word) ? word : NULL;
}

/* ---- A line without shell syntax ---- */

/* Adds the text of the word at `at`. Returns its end, or NULL if only a shell can read it. */
static const char *read_word(const char *at, struct buffer *word)
{
    while (*at && *at != ' ') {
        bool is_quoted = *at == '\'' || *at == '"';
        size_t length = strspn(at, NAME_CHARACTERS "@%+=:,./-");
        if (is_quoted)
            length = strcspn(at + 1, *at == '"' ? "\"$`\\" : "'");
        if (is_quoted ? at[length + 1] != *at : !length)
            return NULL;

        buffer_add_bytes(word, at + is_quoted, length);
        at += is_quoted ? length + 2 : length;
    }
    return at;
}

static bool needs_shell(const char *first_word)
{
    static const char *const builtins[] = { ".", ":", "cd", "exit", "export", "set", "ulimit", "umask", NULL };
    size_t name_length = strspn(first_word, NAME_CHARACTERS);
    return text_is_listed(first_word, builtins) || (name_length && first_word[name_length] == '=');
}

bool shell_line_split(struct spec *spec, const char *line, json_object *words)
{
    const char *at = text_begins_with(line, "exec ") ? line + strlen("exec ") : line;
    while (*(at += strspn(at, " "))) {
        struct buffer word = plugin_buffer(spec->call);
        at = read_word(at, &word);
        if (!at)
            return false;
        spec->failed |= !buffer_text(&word) || json_add_string(words, buffer_text(&word));
    }
    return json_string_at(words, 0) && !needs_shell(json_string_at(words, 0));
}
