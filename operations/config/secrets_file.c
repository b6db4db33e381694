/*
 * secrets_file.c - reads the values of secrets from a dotenv file
 *
 * The format has no specification, so python-dotenv, Docker Compose and Node's dotenv decide:
 *
 *     all three agree                                      the value is taken
 *     two agree, and the third's value could be meant      the value of the two is taken, with a warning
 *     the writer may well have meant something else        the entry is refused, as for $NAME
 *
 * Such a file also has entries for other programs. So an entry only notes its warning or refusal, which counts if the
 * configuration uses the entry (operations/packing/secret_entries.c). No text here quotes the file.
 */
#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/encoding.h"
#include "common/base/path.h"
#include "common/base/utf8.h"
#include "core/base/argument.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "operations/config/config.h"
#include "operations/config/dotenv.h"
#include "operations/config/notation.h"

#define FILE_BYTES_MAX (256u << 10)
#define EXPANSION_BYTES_MAX (4 * FILE_BYTES_MAX) /* of all values that variables insert */
#define DIGITS "0123456789"
#define UPPER_CASE "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define LOWER_CASE "abcdefghijklmnopqrstuvwxyz"
#define BASE64_LINE_MIN 16
#define NO_BREAK_SPACE "\xC2\xA0"

#define UNKNOWN_NOTATION "contains a ${ that is neither ${NAME} nor ${NAME:-DEFAULT}"
#define QUOTE_IT "to keep the value exactly as it is written, put it in single quotes"

struct reader {
    const char *file;
    unsigned line;         /* on which the present entry begins */
    json_object *entries;  /* as in struct memories_config */
    json_object *entry;    /* the present one, which is not among them yet */
    size_t inserted_bytes; /* by variables */
    bool lacks_memory;
};

/* Of each kind, an entry keeps the first. */
static void refuse_entry(struct reader *reader, const char *problem, const char *hint)
{
    if (!json_get(reader->entry, "problem"))
        reader->lacks_memory |= json_fill(reader->entry, JSON_TEXT("problem", problem), JSON_TEXT("hint", hint)) != 0;
}

static void warn_of_entry(struct reader *reader, const char *warning)
{
    if (!json_get(reader->entry, "warning"))
        reader->lacks_memory |= json_set_string(reader->entry, "warning", warning) != 0;
}

/* ---- Where programs differ ---- */

static void judge_single_quoted(struct reader *reader, const char *text)
{
    if (strstr(text, "\\'"))
        warn_of_entry(reader, "contains \\', which is read as a quotation mark; Node's dotenv keeps the backslash");
    if (strstr(text, "\\\\"))
        warn_of_entry(reader, "contains two backslashes in a row, which are both kept; python-dotenv keeps only one");
    if (strstr(text, "${"))
        warn_of_entry(reader, "contains ${ in single quotes, which is kept; python-dotenv inserts a variable there");
}

static void judge_double_quoted(struct reader *reader, const char *text)
{
    for (const char *at = text; (at = strchr(at, '\\')) && at[1]; at += 2) {
        if (strchr("abfv0'$", at[1]))
            refuse_entry(reader, "contains a backslash escape that different dotenv programs interpret differently",
                         QUOTE_IT);
        if (strchr("t\\\"", at[1]))
            warn_of_entry(reader, "contains \\t, \\\\ or \\\", which is read as one character; Node's dotenv keeps "
                                  "the backslash");
    }
}

static bool has_typographic_edge(const char *text)
{
    static const char *const quotes[] = { "\u201C", "\u201D", "\u201E", "\u2018", "\u2019", NO_BREAK_SPACE };
    for (size_t i = 0; i < ARRAY_COUNT(quotes); i++)
        if (text_begins_with(text, quotes[i]))
            return true;
    size_t length = strlen(text);
    return length >= strlen(NO_BREAK_SPACE) && text_equals(text + length - strlen(NO_BREAK_SPACE), NO_BREAK_SPACE);
}

static void judge_unquoted(struct reader *reader, const char *text)
{
    if (strchr(text, '\n'))
        refuse_entry(reader, "spans several lines without quotes", "put the whole value in double quotes");
    if (has_typographic_edge(text))
        refuse_entry(reader, "begins with a typographic quotation mark, or begins or ends with a no-break space",
                     "remove that character; if it belongs to the value, put the value in single quotes");
    if (strstr(text, "\\$"))
        refuse_entry(reader, "contains \\$, which different dotenv programs interpret differently", QUOTE_IT);
    if (strchr(text, '#'))
        warn_of_entry(reader,
                      "contains #, which is kept in the value, although Node's dotenv begins a comment there. To "
                      "silence this warning, put the value in single quotes");
}

/* at: follows "${". Only Compose and shells know the other forms, such as ${NAME:+OTHER}. */
static bool is_common_notation(const char *at)
{
    at += strspn(at, UPPER_CASE LOWER_CASE DIGITS "_");
    return *at == '}' || text_begins_with(at, ":-");
}

/* Compose and shells replace $NAME and $$, Kamal runs $(COMMAND), and the others keep all three. */
static void judge_dollars(struct reader *reader, const char *text)
{
    for (const char *at = text; (at = strchr(at, '$')); at++)
        if (at[1] == '(')
            refuse_entry(reader, "contains $(, but commands in the file are not run",
                         "replace the $(...) command in the file with the command's output; or, " QUOTE_IT);
        else if (at[1] == '{' && !is_common_notation(at + 2))
            refuse_entry(reader, UNKNOWN_NOTATION, QUOTE_IT);
        else if (isalpha((unsigned char)at[1]) || at[1] == '_' || at[1] == '$')
            refuse_entry(reader, "contains a $ that some dotenv programs replace and others keep",
                         QUOTE_IT "; to insert a variable, write ${NAME}");
}

static void judge(struct reader *reader, char quote, const char *text)
{
    if (quote == '\'') {
        judge_single_quoted(reader, text);
        return;
    }

    if (quote == '`')
        refuse_entry(reader, "is in backticks, which only Node's dotenv reads as quotes", "use single quotes");
    else if (quote == '"')
        judge_double_quoted(reader, text);
    else
        judge_unquoted(reader, text);
    judge_dollars(reader, text);
}

/* ---- ${NAME} ---- */

/* What is doubtful about an entry is doubtful about those that insert it. */
static const char *take_earlier(struct reader *reader, json_object *earlier)
{
    if (json_get(earlier, "problem"))
        refuse_entry(reader, "refers to an earlier entry whose value can't be read", json_get_string(earlier, "hint"));
    if (json_get(earlier, "warning"))
        warn_of_entry(reader, json_get_string(earlier, "warning"));
    return json_get_string(earlier, "value");
}

static const char *take_from_environment(struct reader *reader, const char *name)
{
    const char *value = secure_getenv(name);
    if (value)
        warn_of_entry(reader,
                      "refers to a variable that no earlier line sets, so the value comes from the environment of "
                      "this process");
    return value;
}

static const char *look_up(void *context, const char *name)
{
    struct reader *reader = context;
    json_object *earlier = json_get(reader->entries, name);
    const char *value = earlier ? take_earlier(reader, earlier) : take_from_environment(reader, name);

    reader->inserted_bytes += value ? strlen(value) : 0;
    if (reader->inserted_bytes <= EXPANSION_BYTES_MAX)
        return value;

    refuse_entry(reader, "is too long: the variables that a file refers to may expand to at most 1 MiB in total",
                 "use fewer variables");
    return NULL;
}

static void refuse_missing(void *context, const char *name, bool is_required, struct buffer *result)
{
    refuse_entry(context, "refers to a variable that is set neither on an earlier line nor in the environment",
                 "set the variable that the value refers to; or, " QUOTE_IT);
}

static void refuse_notation(void *context, const char *name, enum notation_flaw flaw, struct buffer *result)
{
    refuse_entry(context, UNKNOWN_NOTATION, QUOTE_IT);
}

/* ---- An entry ---- */

/* New string; NULL without memory. */
static char *read_value(struct reader *reader, const struct dotenv_value *value)
{
    AUTO_FREE char *written = strndup(value->text, (size_t)value->length);
    if (!written)
        return NULL;
    judge(reader, value->quote, written);

    struct buffer unescaped = { 0 };
    dotenv_unescape(value, &unescaped);
    AUTO_FREE char *text = buffer_take(&unescaped);
    if (!text || value->quote == '\'')
        return STEAL(text);

    const struct notation_source source = { reader, look_up, refuse_missing, NULL, refuse_notation };
    struct buffer expanded = { 0 };
    notation_interpolate(&source, text, &expanded);
    return buffer_take(&expanded);
}

static int add_entry(struct reader *reader, const char *name, const struct dotenv_value *written)
{
    AUTO_FREE char *where = text_format("%s:%u", reader->file, reader->line);
    AUTO_JSON json_object *entry = where ? json_build(JSON_TEXT("where", where)) : NULL;
    reader->entry = entry;
    AUTO_FREE char *value = entry ? read_value(reader, written) : NULL;
    if (!value)
        return MEMORIES_NO_MEMORY;

    json_object *earlier = json_get(reader->entries, name);
    if (earlier && !json_says(earlier, "value", value))
        warn_of_entry(reader, "overrides a different value that an earlier line gives to the same name");
    if (!utf8_is_valid(value, strlen(value)))
        refuse_entry(reader, "refers to a variable that is not UTF-8 text", "encode binary data as base64");

    if (reader->lacks_memory || json_set_string(entry, "value", value))
        return MEMORIES_NO_MEMORY;
    return json_set(reader->entries, name, STEAL(entry));
}

/* ---- The file ---- */

static int fail_at_line(const struct reader *reader, const char *problem, const char *hint, memories_error **error)
{
    error_with_hint(error, MEMORIES_INVALID, hint, "%s", problem);
    error_where(error, "%s:%u", reader->file, reader->line);
    return MEMORIES_INVALID;
}

/* "https://host" and "user:password" are not entries. */
static bool is_assignment(const struct dotenv_entry *entry, const char *name)
{
    if (!*name || name[strspn(name, UPPER_CASE LOWER_CASE DIGITS "_.-")])
        return false;
    return entry->separator == '=' || (entry->separator == ':' && text_begins_with(entry->name + strlen(name), ": "));
}

/* The last line of wrapped base64 would pass for a name with an empty value, and warnings show names. */
static bool is_end_of_base64(const struct dotenv_value *value, const char *name)
{
    bool is_padding = !value->quote && (!value->length || (value->length == 1 && *value->text == '='));
    bool is_mixed = strpbrk(name, UPPER_CASE) && strpbrk(name, LOWER_CASE) && !strpbrk(name, "_.");
    return is_padding && (value->length || (is_mixed && strlen(name) >= BASE64_LINE_MIN));
}

/* After each of these faults it is unknown where the next entry begins, so the whole file is refused. */
static int check_syntax(const struct reader *reader, const struct dotenv_entry *entry, const char *name,
                        memories_error **error)
{
    const struct dotenv_value *value = &entry->value;
    if (!is_assignment(entry, name) || is_end_of_base64(value, name))
        return fail_at_line(reader, "this line is not of the form NAME=VALUE",
                            "put a value that spans several lines in quotes, and begin comments with #", error);
    if (!value->is_closed && value->quote)
        return fail_at_line(reader, "the value has no closing quotation mark", "add the quotation mark", error);
    if (!value->is_closed)
        return fail_at_line(reader, "the PEM block has no END line", "paste the whole block, in double quotes", error);

    if (!strchr("#\n", value->rest[strspn(value->rest, " \t")]))
        return fail_at_line(reader, "more text follows the quotation mark that ends the value",
                            "check that the value has its closing quotation mark. If the value contains double quotes, "
                            "enclose it in single quotes, and vice versa",
                            error);
    return 0;
}

/* Moves *at to the last line of the entry. */
static int read_entry(struct reader *reader, const char **at, memories_error **error)
{
    const struct dotenv_entry entry = dotenv_scan_entry(*at, DOTENV_GENERAL);
    AUTO_FREE char *name = strndup(entry.name, (size_t)entry.name_length);
    if (!name)
        return error_no_memory(error);
    if (check_syntax(reader, &entry, name, error))
        return MEMORIES_INVALID;
    if (add_entry(reader, name, &entry.value))
        return error_no_memory(error);

    for (; *at < entry.value.rest; ++*at)
        reader->line += **at == '\n';
    return 0;
}

static int read_entries(struct reader *reader, const char *text, memories_error **error)
{
    for (const char *at = text; *at; reader->line++) {
        at += strspn(at, " \t");
        int failed = strchr("#\n", *at) ? 0 : read_entry(reader, &at, error);
        if (failed)
            return failed;

        at = strchrnul(at, '\n');
        at += *at == '\n';
    }
    return 0;
}

static int check_encoding(struct reader reader, const char *text, size_t count, memories_error **error)
{
    size_t valid = utf8_valid_bytes(text, strcspn(text, "\r"));
    if (valid == count)
        return 0;

    for (size_t i = 0; i < valid; i++)
        reader.line += text[i] == '\n';
    if (!text[valid])
        return fail_at_line(&reader, "the file contains NUL characters, as UTF-16 without a byte order mark does",
                            "save the file as UTF-8", error);
    if (text[valid] == '\r')
        return fail_at_line(&reader, "the file contains a carriage return without a line feed",
                            "save the file with LF or CR LF line endings", error);
    return fail_at_line(&reader, "this line is not UTF-8 text", "save the file as UTF-8", error);
}

/* path: absolute, or NULL. */
static int keep(memories_config *config, json_object *entries, const char *text, const char *path)
{
    if (!config->secret_entries)
        config->secret_entries = json_object_new_object();
    if (!config->secret_files)
        config->secret_files = json_object_new_array();
    if (!config->secret_entries || !config->secret_files)
        return MEMORIES_NO_MEMORY;

    return FIRST_FAILURE(json_add_object(config->secret_files, JSON_TEXT("text", text), JSON_TEXT("path", path)),
                         json_set_all(config->secret_entries, entries));
}

static int parse(memories_config *config, const char *bytes, size_t count, const char *name, const char *path,
                 memories_error **error)
{
    if (count > FILE_BYTES_MAX)
        return error_set(error, MEMORIES_INVALID, "%s is larger than 256 KiB, the limit for a file of secrets", name);

    AUTO_FREE char *text = encoding_read_lines(bytes, &count);
    AUTO_JSON json_object *entries = json_object_new_object();
    if (!text || !entries)
        return error_no_memory(error);

    struct reader reader = { .file = name, .line = 1, .entries = entries };
    int failed = FIRST_FAILURE(check_encoding(reader, text, count, error), read_entries(&reader, text, error));
    if (failed)
        return failed;

    if (!json_first_entry(entries))
        return error_with_hint(error, MEMORIES_INVALID, "write NAME=VALUE on each line", "%s contains no secrets",
                               name);
    return keep(config, entries, text, path) ? error_no_memory(error) : 0;
}

int memories_config_parse_secrets(memories_config *config, const void *bytes, size_t count, const char *name,
                                  memories_error **error)
{
    if (argument_given(config, "config", error) || argument_given(bytes, "bytes", error) ||
        argument_given(name, "name", error))
        return MEMORIES_INVALID;
    return parse(config, bytes, count, name, NULL, error);
}

int memories_config_load_secrets(memories_config *config, const char *path, memories_error **error)
{
    if (argument_given(config, "config", error) || argument_given(path, "path", error))
        return MEMORIES_INVALID;

    /* As in --secrets-file "$(cat .env)". */
    if (strchr(path, '=') && !path_may_be_shown(path))
        return error_with_hint(error, MEMORIES_INVALID, "give the path of a dotenv file, or - for standard input",
                               "the file of secrets does not exist");

    size_t count = 0;
    AUTO_ERROR memories_error *problem = NULL;
    AUTO_FREE char *bytes = file_read(path, FILE_BYTES_MAX, &count, &problem);
    if (!bytes)
        return error_move(error, STEAL(problem));

    bool is_input = !strcmp(path, "-");
    AUTO_FREE char *whole_path = is_input ? NULL : realpath(path, NULL);
    return parse(config, bytes, count, is_input ? "standard input" : path, whole_path, error);
}
