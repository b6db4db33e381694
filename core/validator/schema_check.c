/*
 * schema_check.c - checks a value against a compiled schema: types, scalars, and the order of all checks
 *
 * Problems are collected with the path of the value. If a typing error is likely, they get a hint.
 */
#include <errno.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "common/base/buffer.h"
#include "common/base/suggest.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/validator/schema.h"
#include "core/validator/schema_checker.h"

/* ---- Types, constants -------------------------------------------------------------------------------------------- */

static unsigned type_of(json_object *value)
{
    switch (json_object_get_type(value)) {
    case json_type_string:
        return TYPE_STRING;
    case json_type_int:
        return TYPE_INTEGER;
    case json_type_double:
        return rint(json_object_get_double(value)) == json_object_get_double(value) ? TYPE_INTEGER : TYPE_NUMBER;
    case json_type_boolean:
        return TYPE_BOOLEAN;
    case json_type_object:
        return TYPE_OBJECT;
    case json_type_array:
        return TYPE_ARRAY;
    default:
        return TYPE_NULL;
    }
}

static bool is_one_of(const char *text, const char *const *words)
{
    for (; *words; words++)
        if (!strcasecmp(text, *words))
            return true;
    return false;
}

/* The value that was probably meant when YAML has read a number or truth value as text, or the other way round; or
 * NULL. */
static json_object *correct_type(unsigned types, json_object *value)
{
    static const char *const yes[] = { "yes", "on", "y", "true", NULL };
    static const char *const no[] = { "no", "off", "n", "false", NULL };
    if ((types & TYPE_STRING) && type_of(value) & (TYPE_INTEGER | TYPE_NUMBER | TYPE_BOOLEAN)) {
        const char *written = json_object_to_json_string(value);
        return written ? json_object_new_string(written) : NULL;
    }
    if (!json_object_is_type(value, json_type_string))
        return NULL;
    const char *text = json_object_get_string(value);
    if ((types & TYPE_BOOLEAN) && (is_one_of(text, yes) || is_one_of(text, no)))
        return json_object_new_boolean(is_one_of(text, yes));
    char *end;
    double number = strtod(text, &end);
    return (types & (TYPE_INTEGER | TYPE_NUMBER)) && *text && !*end ? json_object_new_double(number) : NULL;
}

/* The hint for it. NULL also if the corrected value would be refused for another reason. */
static char *advise_type(struct checker *checker, const struct node *node, json_object *value)
{
    AUTO_JSON json_object *corrected = correct_type(node->types, value);
    if (!corrected || !schema_fits(checker, node, corrected))
        return NULL;
    if (json_object_is_type(corrected, json_type_double))
        return text_format("write the number without quotes");
    const char *written = json_object_to_json_string(corrected);
    if (!written)
        return NULL;
    if (checker->is_secret)
        return text_format(json_object_is_type(corrected, json_type_string) ? "put the value in quotes"
                                                                            : "write the value without quotes");
    return text_format(json_object_is_type(corrected, json_type_string) ? "put the value in quotes: %s"
                                                                        : "write %s without quotes",
                       written);
}

/* Whether a value described by this schema is a secret or contains some: somebody may have written a list of secrets as
 * one text. */
static bool may_hide(const struct node *node)
{
    return node && (node->write_only || may_hide(node->items) || may_hide(node->additional));
}

static bool check_type(struct checker *checker, const struct node *node, json_object *value)
{
    if (!node->types || (node->types & type_of(value)))
        return true;
    if (checker_wants_message(checker)) {
        struct buffer expected = { 0 };
        describe_types(&expected, node->types);
        bool is_secret = checker->is_secret;
        checker->is_secret |= may_hide(node);
        char *hint = advise_type(checker, node, value);
        checker_report_expected(checker, value, &expected, false, hint ? hint : words_hint(&checker->words));
        checker->is_secret = is_secret;
    }
    return false;
}

static char *advise_choice(const struct node *node, json_object *value)
{
    size_t count = json_count(node->choices), strings = 0;
    if (!json_object_is_type(value, json_type_string))
        return NULL;
    AUTO_FREE const char **names = calloc(count, sizeof *names);
    for (size_t i = 0; names && i < count; i++) {
        json_object *choice = json_object_array_get_idx(node->choices, i);
        if (json_object_is_type(choice, json_type_string))
            names[strings++] = json_object_get_string(choice);
    }
    const char *meant = names ? suggest_name(json_object_get_string(value), names, strings) : NULL;
    return meant ? text_format("did you mean \"%s\"?", meant) : NULL;
}

static bool check_choices(struct checker *checker, const struct node *node, json_object *value)
{
    if (json_has(node->choices, value))
        return true;
    if (checker_wants_message(checker)) {
        struct buffer expected = { 0 };
        describe_choices(&expected, node->choices);
        checker_report_expected(checker, value, &expected, true, advise_choice(node, value));
    }
    return false;
}

static bool check_constant(struct checker *checker, const struct node *node, json_object *value)
{
    if (json_equal(value, node->constant))
        return true;
    if (checker_wants_message(checker)) {
        struct buffer expected = { 0 };
        describe_value(&expected, node->constant);
        checker_report_expected(checker, value, &expected, true, NULL);
    }
    return false;
}

/* ---- Numbers ----------------------------------------------------------------------------------------------------- */

static int compare_numbers(json_object *a, json_object *b)
{
    if (json_object_is_type(a, json_type_int) && json_object_is_type(b, json_type_int)) {
        int64_t x = json_object_get_int64(a), y = json_object_get_int64(b);
        return (x > y) - (x < y);
    }
    double x = json_object_get_double(a), y = json_object_get_double(b);
    return (x > y) - (x < y);
}

static bool is_multiple(json_object *value, json_object *of)
{
    if (json_object_is_type(value, json_type_int) && json_object_is_type(of, json_type_int))
        return json_object_get_int64(value) % json_object_get_int64(of) == 0;
    /* For people 0.0075 is a multiple of 0.0001, but not for a computer with binary fractions. */
    double quotient = json_object_get_double(value) / json_object_get_double(of);
    return isfinite(quotient) && fabs(quotient - rint(quotient)) <= 1e-12 * fmax(1, fabs(quotient));
}

static void report_bound(struct checker *checker, json_object *value, const char *relation, json_object *bound)
{
    struct buffer message = { 0 };
    if (!checker_wants_message(checker))
        return;
    buffer_printf(&message, "must be %s ", relation);
    describe_value(&message, bound);
    buffer_add(&message, ", found ");
    checker_describe(checker, &message, value);
    checker_add(checker, value, &message, words_hint(&checker->words));
}

static void check_number(struct checker *checker, const struct node *node, json_object *value)
{
    if (node->minimum && compare_numbers(value, node->minimum) < 0)
        report_bound(checker, value, "at least", node->minimum);
    if (node->maximum && compare_numbers(value, node->maximum) > 0)
        report_bound(checker, value, "at most", node->maximum);
    if (node->above && compare_numbers(value, node->above) <= 0)
        report_bound(checker, value, "greater than", node->above);
    if (node->below && compare_numbers(value, node->below) >= 0)
        report_bound(checker, value, "less than", node->below);
    if (node->multiple_of && !is_multiple(value, node->multiple_of))
        report_bound(checker, value, "a multiple of", node->multiple_of);
}

/* ---- Strings ----------------------------------------------------------------------------------------------------- */

static long count_characters(const char *text)
{
    long count = 0;
    for (; *text; text++)
        count += ((unsigned char)*text & 0xC0) != 0x80;
    return count;
}

static void check_length(struct checker *checker, const struct node *node, json_object *value, const char *text)
{
    long length = node->min_length >= 0 || node->max_length >= 0 ? count_characters(text) : 0;
    if (node->min_length >= 0 && length < node->min_length)
        checker_report(checker, value, "must have at least %ld character%s, found %ld", node->min_length,
                       plural(node->min_length), length);
    if (node->max_length >= 0 && length > node->max_length)
        checker_report(checker, value, "must have at most %ld character%s, found %ld", node->max_length,
                       plural(node->max_length), length);
}

bool schema_matches(struct checker *checker, const regex_t *pattern, const char *text)
{
    errno = 0;
    bool matches = regexec(pattern, text, 0, NULL, 0) == 0;
    /* glibc also returns REG_NOMATCH if memory runs out. */
    checker->no_memory |= !matches && errno == ENOMEM;
    return matches;
}

static void check_pattern(struct checker *checker, const struct node *node, json_object *value, const char *text)
{
    if (!node->has_pattern || schema_matches(checker, &node->pattern, text) || !checker_wants_message(checker))
        return;
    const char *title = checker->words.title;
    AUTO_FREE char *what =
        title ? text_format("is not valid as the %s", title) : text_format("does not match %s", node->pattern_text);
    char *hint = words_hint(&checker->words);
    if (!hint && title)
        hint = text_format("it must match %s", node->pattern_text);
    checker_report_value(checker, value, what, hint);
}

static void check_format(struct checker *checker, const struct node *node, json_object *value, const char *text)
{
    if (!node->format || node->format->fits(text) || !checker_wants_message(checker))
        return;
    AUTO_FREE char *what = text_format("is not %s", node->format->noun);
    char *hint = node->format->advise ? node->format->advise(text) : NULL;
    checker_report_value(checker, value, what, hint ? hint : strdup(node->format->usage));
}

static void check_string(struct checker *checker, const struct node *node, json_object *value)
{
    const char *text = json_object_get_string(value);
    /* Patterns and formats would only check the text before a NUL. */
    if ((node->has_pattern || node->format) && strlen(text) != (size_t)json_object_get_string_len(value)) {
        checker_report(checker, value, "must not contain a NUL character");
        return;
    }
    check_length(checker, node, value, text);
    check_pattern(checker, node, value, text);
    check_format(checker, node, value, text);
    checker_note_bundle(checker, node->format, value);
}

/* ---- Entry ------------------------------------------------------------------------------------------------------- */

static void check_in_place(struct checker *checker, const struct node *node, json_object *value)
{
    if (node->reference)
        schema_apply(checker, node->reference, value);
    for (size_t i = 0; i < node->all_of.count; i++)
        schema_apply(checker, node->all_of.items[i], value);
    if (node->any_of.count)
        schema_check_any(checker, node, value);
    if (node->one_of.count)
        schema_check_one(checker, node, value);
    if (node->not_schema)
        schema_check_not(checker, node, value);
    if (node->if_schema) {
        const struct node *next = schema_fits(checker, node->if_schema, value) ? node->then_schema : node->else_schema;
        if (next)
            schema_apply(checker, next, value);
    }
}

/* If the type is wrong, this is the only problem: the other keywords would only repeat it. */
static void check_rules(struct checker *checker, const struct node *node, json_object *value)
{
    if (!check_type(checker, node, value) || (node->choices && !check_choices(checker, node, value)) ||
        (node->has_constant && !check_constant(checker, node, value)))
        return;
    if (value_is_number(value))
        check_number(checker, node, value);
    else if (json_object_is_type(value, json_type_string))
        check_string(checker, node, value);
    else if (json_object_is_type(value, json_type_object))
        schema_check_object(checker, node, value);
    else if (json_object_is_type(value, json_type_array))
        schema_check_array(checker, node, value);
    check_in_place(checker, node, value);
}

void schema_apply(struct checker *checker, const struct node *node, json_object *value)
{
    if (checker_finished(checker) || ++checker->steps >= SCHEMA_STEPS_MAX)
        return;
    if (node->never) {
        checker_report(checker, value, "is not allowed here");
        return;
    }
    struct words words = checker->words;
    bool is_secret = checker->is_secret;
    checker->words = words_add(words, node);
    checker->is_secret |= node->write_only;
    if (node->write_only && checker->secrets && value)
        checker->no_memory |= json_add(checker->secrets, json_ref(value)) != 0;
    check_rules(checker, node, value);
    checker->words = words;
    checker->is_secret = is_secret;
}

bool schema_fits(struct checker *checker, const struct node *node, json_object *value)
{
    struct problem_list *problems = checker->problems;
    bool before = checker->fits;
    checker->problems = NULL;
    checker->fits = true;
    size_t bundles = json_count(checker->bundles);
    schema_apply(checker, node, value);
    bool answer = checker->fits;
    if (!answer && json_count(checker->bundles) > bundles) /* an alternative that does not apply names no files */
        json_object_array_del_idx(checker->bundles, bundles, json_count(checker->bundles) - bundles);
    checker->problems = problems;
    checker->fits = before;
    return answer;
}

unsigned schema_check(const struct schema *schema, json_object *value, const char *root, schema_problem_fn *on_problem,
                      void *user_data)
{
    AUTO_FREE struct problem_list *problems = calloc(1, sizeof *problems);
    struct checker checker = { .problems = problems, .fits = true };
    buffer_add(&checker.path, root);
    if (!problems || checker.path.failed) {
        buffer_clear(&checker.path);
        return SCHEMA_UNCHECKED;
    }
    schema_apply(&checker, schema->root, value);
    bool unchecked = checker.path.failed || checker.no_memory || problems->failed;
    unsigned count = 0;
    for (; !unchecked && count < problems->count; count++)
        on_problem(&problems->items[count], user_data);
    if (!unchecked && checker.steps >= SCHEMA_STEPS_MAX) {
        char message[] = "is too complex to be checked against the schema";
        on_problem(&(struct schema_problem){ .path = checker.path.data, .value = value, .message = message },
                   user_data);
        count++;
    }
    problem_clear(problems);
    buffer_clear(&checker.path);
    return unchecked ? SCHEMA_UNCHECKED : count;
}

static void keep_first(const struct schema_problem *problem, void *user_data)
{
    memories_error **first = user_data;
    if (*first)
        return;
    error_set(first, MEMORIES_INVALID, "%s", problem->message);
    error_where(first, "%s", problem->path);
    if (problem->hint)
        error_hint(first, "%s", problem->hint);
}

int schema_require(const struct schema *schema, json_object *value, const char *root, memories_error **error)
{
    memories_error *first = NULL;
    unsigned count = schema_check(schema, value, root, keep_first, &first);
    if (count == SCHEMA_UNCHECKED)
        return error_no_memory(error);
    return count ? error_move(error, first) : 0;
}
