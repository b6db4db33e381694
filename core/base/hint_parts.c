/* hint_parts.c - finds the commands and options that a hint names, see hint_parts.h */
#include "core/base/hint_parts.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/product/names.h"
#include "core/base/hint_options.h"
#include "core/base/json.h"

#define LOWER "abcdefghijklmnopqrstuvwxyz"
#define UPPER "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define PROGRAM "memories"
#define ARGUMENTS_MAX 2

/* In lists like this, each word stands between spaces. */
static const char words_before_options[] = " add and another give if or out use with without ";

/* ---- Words ---- */

/* Its length is 0 where a clause ends. */
struct word {
    const char *at;
    size_t length;
};

static const char *end_of(struct word word)
{
    return word.at + word.length;
}

static struct word word_at(const char *at)
{
    size_t length = strcspn(at, " \n`\"(");
    while (length && strchr(",;.:)", at[length - 1]))
        length--;
    return (struct word){ at, length };
}

static struct word word_after(struct word word)
{
    return *end_of(word) == ' ' ? word_at(end_of(word) + 1) : (struct word){ end_of(word), 0 };
}

static bool is_one_of(struct word word, const char *list)
{
    for (const char *space = list; word.length && space; space = strchr(space + 1, ' '))
        if (!strncmp(space + 1, word.at, word.length) && space[1 + word.length] == ' ')
            return true;
    return false;
}

static bool consists_of(struct word word, const char *characters)
{
    return strspn(word.at, characters) >= word.length;
}

static bool has_dashes(struct word word)
{
    return word.length >= 2 && !strncmp(word.at, "--", 2);
}

static struct word option_name(struct word word)
{
    return has_dashes(word) ? (struct word){ word.at + 2, word.length - 2 } : (struct word){ word.at, 0 };
}

static const struct hint_option *find_option(struct word word)
{
    struct word name = option_name(word);
    return hint_option_find(name.at, name.length, NULL);
}

static bool is_option(struct word word)
{
    return find_option(word) != NULL;
}

/* Ids, paths and placeholders don't look like ordinary words. A name may: then no ordinary word follows it. */
static bool is_argument(struct word word, bool may_be_name)
{
    if (!word.length || has_dashes(word))
        return false;
    if (!consists_of(word, LOWER "'"))
        return true;
    return may_be_name && (has_dashes(word_after(word)) || consists_of(word_after(word), UPPER));
}

/* ---- Parts ---- */

struct reader {
    const char *hint;
    const char *rest; /* what is in no part yet */
    json_object *parts;
    bool failed;
};

static json_object *string_of(struct word word)
{
    return json_object_new_string_len(word.at, (int)word.length);
}

static void set_word(struct reader *reader, json_object *object, const char *key, struct word word)
{
    reader->failed |= json_set_new(object, key, string_of(word)) != 0;
}

static json_object *add_object(struct reader *reader, json_object *array)
{
    json_object *object = array ? json_object_new_object() : NULL;
    if (object && !json_add(array, object))
        return object;
    reader->failed = true;
    return NULL;
}

/* Gives the part the text up to `end`. */
static void end_part(struct reader *reader, json_object *part, const char *end)
{
    set_word(reader, part, "text", (struct word){ reader->rest, (size_t)(end - reader->rest) });
    reader->rest = end;
}

static void read_text(struct reader *reader, const char *end)
{
    if (end > reader->rest)
        end_part(reader, add_object(reader, reader->parts), end);
}

/* This function and the next two return the last word that they have read. */
static struct word read_option(struct reader *reader, json_object *options, struct word word)
{
    json_object *option = add_object(reader, options);
    struct word value = word_after(word);
    set_word(reader, option, "name", option_name(word));
    if (!find_option(word)->argument)
        return word;
    if (!value.length || has_dashes(value)) {
        reader->failed |= json_set(option, "value", NULL) != 0;
        return word;
    }
    set_word(reader, option, "value", value);
    return value;
}

static struct word read_options(struct reader *reader, json_object *options, struct word last)
{
    while (is_option(word_after(last)))
        last = read_option(reader, options, word_after(last));
    return last;
}

/* Reads "-- true" as the option "command". */
static struct word read_program(struct reader *reader, json_object *options, struct word last)
{
    struct word dashes = word_after(last), first = word_after(dashes);
    if (!is_one_of(dashes, " -- ") || !first.length)
        return last;
    for (last = first; word_after(last).length;)
        last = word_after(last);
    json_object *option = add_object(reader, options);
    reader->failed |= json_set_string(option, "name", "command") != 0;
    set_word(reader, option, "value", (struct word){ first.at, (size_t)(end_of(last) - first.at) });
    return last;
}

static json_object *add_array(struct reader *reader, json_object *part, const char *key)
{
    json_object *array = json_set_new_array(part, key);
    reader->failed |= !array;
    return array;
}

static void read_command(struct reader *reader, struct word verb)
{
    if (is_one_of(verb, " state ") && is_one_of(word_after(verb), " forget init join leave pull push rekey reset "))
        verb.length += 1 + word_after(verb).length;
    json_object *part = add_object(reader, reader->parts);
    set_word(reader, part, "command", verb);
    json_object *arguments = add_array(reader, part, "arguments"), *options = add_array(reader, part, "options");
    struct word last = verb;
    for (size_t count = 0; count < ARGUMENTS_MAX && is_argument(word_after(last), !count); count++) {
        last = word_after(last);
        json_object *string = string_of(last);
        reader->failed |= !string || json_add(arguments, string);
    }
    end_part(reader, part, end_of(read_program(reader, options, read_options(reader, options, last))));
}

static void read_lone_options(struct reader *reader, struct word first)
{
    json_object *part = add_object(reader, reader->parts), *options = add_array(reader, part, "options");
    end_part(reader, part, end_of(read_options(reader, options, read_option(reader, options, first))));
}

/* ---- Where they begin ---- */

/* The verb of "memories stop" or "memories_stop". What a shell is to substitute, as in $(memories env), stays. */
static struct word verb_at(const char *hint, const char *at)
{
    size_t length = strlen(PROGRAM);
    bool is_for_shell = at - hint >= 2 && !strncmp(at - 2, "$(", 2);
    if (is_for_shell || strncmp(at, PROGRAM, length) || (at[length] != ' ' && at[length] != '_'))
        return (struct word){ at, 0 };
    return word_at(at + length + 1);
}

static bool may_be_lone_option(const char *hint, const char *at)
{
    if (at - hint < 2 || at[-1] != ' ' || strchr(",;:", at[-2]))
        return true;
    const char *before = at - 1;
    while (before > hint && before[-1] != ' ')
        before--;
    return is_one_of(word_at(before), words_before_options);
}

static void read_at(struct reader *reader, const char *at)
{
    struct word verb = verb_at(reader->hint, at);
    if (is_one_of(verb, LIBRARY_VERBS)) {
        read_text(reader, at);
        read_command(reader, verb);
    } else if (is_option(word_at(at)) && may_be_lone_option(reader->hint, at)) {
        read_text(reader, at);
        read_lone_options(reader, word_at(at));
    }
}

json_object *hint_parts(const char *hint)
{
    AUTO_JSON json_object *parts = json_object_new_array();
    struct reader reader = { .hint = hint, .rest = hint, .parts = parts, .failed = !parts };
    for (const char *at = hint; *at; at++)
        if (at >= reader.rest && (at == hint || strchr(" \n`\"(", at[-1])))
            read_at(&reader, at);
    read_text(&reader, hint + strlen(hint));
    return reader.failed ? NULL : STEAL(parts);
}

char *memories_hint_parts(const char *hint)
{
    AUTO_JSON json_object *parts = hint ? hint_parts(hint) : NULL;
    return parts ? json_text(parts) : NULL;
}
