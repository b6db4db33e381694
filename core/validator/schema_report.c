/* schema_report.c - adds problems at the present path, with hints from the schema's author */
#include <string.h>

#include "common/base/buffer.h"
#include "common/base/variadic.h"
#include "core/base/json.h"
#include "core/validator/schema_checker.h"

bool checker_finished(const struct checker *checker)
{
    return checker->steps >= SCHEMA_STEPS_MAX ||
           (checker->problems ? checker->problems->count == SCHEMA_PROBLEMS_MAX : !checker->fits);
}

char *checker_path(const struct checker *checker)
{
    return checker->path.failed ? NULL : strdup(checker->path.data);
}

void checker_add(struct checker *checker, json_object *value, struct buffer *message, char *hint)
{
    struct schema_problem problem = { .value = json_ref(value), .hint = hint };
    problem.message = buffer_take(message);
    problem.path = checker_path(checker);
    problem_add(checker->problems, &problem);
}

bool checker_wants_message(struct checker *checker)
{
    checker->fits = false;
    return checker->problems != NULL;
}

void checker_report(struct checker *checker, json_object *value, const char *format, ...)
{
    struct buffer message = { 0 };
    if (!checker_wants_message(checker))
        return;
    VARIADIC_CALL(format, buffer_vprintf, &message);
    checker_add(checker, value, &message, NULL);
}

void checker_describe(const struct checker *checker, struct buffer *out, json_object *value)
{
    json_type type = json_object_get_type(value);
    if (!checker->is_secret || !value || type == json_type_object || type == json_type_array)
        describe_value(out, value);
    else
        buffer_add(out, type == json_type_string    ? "a string"
                        : type == json_type_boolean ? "true or false"
                                                    : "a number");
}

void checker_report_value(struct checker *checker, json_object *value, const char *what, char *hint)
{
    struct buffer message = { 0 };
    if (checker->is_secret)
        buffer_add(&message, "the value");
    else
        describe_value(&message, value);
    buffer_printf(&message, " %s", what ? what : "");
    message.failed |= !what;
    checker_add(checker, value, &message, hint);
}

void checker_report_expected_at(struct checker *checker, char *path, json_object *value, struct buffer *expected,
                                bool of_choice, char *hint)
{
    struct schema_problem problem = { .path = path, .value = json_ref(value), .hint = hint, .of_choice = of_choice };
    struct buffer message = { 0 };
    problem.expected = buffer_take(expected);
    buffer_printf(&message, "expected %s, found ", problem.expected ? problem.expected : "");
    checker_describe(checker, &message, value);
    message.failed |= !problem.expected;
    problem.message = buffer_take(&message);
    problem_add(checker->problems, &problem);
}

void checker_report_expected(struct checker *checker, json_object *value, struct buffer *expected, bool of_choice,
                             char *hint)
{
    checker_report_expected_at(checker, checker_path(checker), value, expected, of_choice, hint);
}

struct words words_add(struct words words, const struct node *node)
{
    return (struct words){
        .title = words.title ? words.title : node->title,
        .description = words.description ? words.description : node->description,
        .examples = words.examples ? words.examples : node->examples,
    };
}

static void describe_example(struct buffer *out, json_object *example)
{
    if (json_object_is_type(example, json_type_array) || json_object_is_type(example, json_type_object))
        buffer_add(out,
                   json_object_to_json_string_ext(example, JSON_C_TO_STRING_PLAIN | JSON_C_TO_STRING_NOSLASHESCAPE));
    else
        describe_value(out, example);
}

char *words_hint(const struct words *words)
{
    struct buffer hint = { 0 };
    if (!words->description && !json_count(words->examples))
        return NULL;
    if (words->description)
        buffer_add(&hint, words->description);
    if (json_count(words->examples)) {
        buffer_add(&hint, words->description ? "; for example " : "for example ");
        describe_example(&hint, json_object_array_get_idx(words->examples, 0));
    }
    return buffer_take(&hint);
}

char *schema_hint(const struct node *node)
{
    struct words words = { 0 };
    for (; node; node = node->reference)
        words = words_add(words, node);
    return words_hint(&words);
}

size_t checker_enter_key(struct checker *checker, const char *key)
{
    static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-$";
    size_t length = checker->path.length;
    if (*key && !key[strspn(key, plain)]) {
        buffer_add(&checker->path, ".");
        buffer_add(&checker->path, key);
    } else {
        buffer_printf(&checker->path, "[\"%s\"]", key);
    }
    return length;
}

size_t checker_enter_item(struct checker *checker, size_t index)
{
    size_t length = checker->path.length;
    buffer_printf(&checker->path, "[%zu]", index);
    return length;
}

void checker_leave(struct checker *checker, size_t length)
{
    buffer_truncate(&checker->path, length);
}
