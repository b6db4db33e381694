/*
 * schema_alternatives.c - the keywords anyOf, oneOf and not
 *
 * First the alternatives are only tried. If none fits, they are tried again to get the messages, and those of the
 * alternative that was probably meant are reported.
 */
#include <stdlib.h>
#include <string.h>

#include "common/base/array.h"
#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "core/base/json.h"
#include "core/validator/schema_checker.h"

/* The problems that a value has under one alternative, and how close it is to fitting. */
struct attempt {
    struct problem_list problems;
    bool wrong_kind; /* the value has a type that the alternative does not allow */
    bool other_tag;  /* a member that tells alternatives apart ({"type": "…"}) has another value */
    size_t depth;    /* the length of the first problem's path: the longer it is, the more of the value was right */
};

static void judge(const struct checker *checker, struct attempt *attempt)
{
    array_each(attempt->problems.items, attempt->problems.count, problem) {
        const char *below = problem->path + checker->path.length;
        if (problem->expected && !*below)
            attempt->wrong_kind = true;
        else if (problem->of_choice && *below == '.' && !strpbrk(below + 1, ".["))
            attempt->other_tag = true;
    }
    attempt->depth = attempt->problems.count ? strlen(attempt->problems.items[0].path) : 0;
}

/* Whether the value is closer to alternative `a` than to `b`. */
static bool is_nearer(const struct attempt *a, const struct attempt *b)
{
    if (a->wrong_kind != b->wrong_kind)
        return b->wrong_kind;
    if (a->other_tag != b->other_tag)
        return b->other_tag;
    if (a->problems.count != b->problems.count)
        return a->problems.count < b->problems.count;
    return a->depth > b->depth;
}

/* If all alternatives expect another type at the same place: "expected a string or a list, found 5". */
static void report_kinds(struct checker *checker, struct attempt *attempts, size_t count)
{
    struct schema_problem *first = &attempts[0].problems.items[0];
    struct buffer expected = { 0 };
    char *hint = NULL;
    for (size_t i = 0; i < count; i++) {
        struct schema_problem *problem = &attempts[i].problems.items[0];
        buffer_printf(&expected, "%s%s", i ? " or " : "", problem->expected);
        if (!hint)
            hint = STEAL(problem->hint);
    }
    checker_report_expected_at(checker, STEAL(first->path), first->value, &expected, first->of_choice, hint);
}

/* If each alternative has one problem at this place: "the key `a` is missing, or: the key `b` is missing". */
static void report_each(struct checker *checker, json_object *value, struct attempt *attempts, size_t count)
{
    struct buffer message = { 0 };
    for (size_t i = 0; i < count; i++)
        buffer_printf(&message, "%s%s", i ? ", or: " : "", attempts[i].problems.items[0].message);
    checker_add(checker, value, &message, NULL);
}

static bool all_at_this_place(const struct checker *checker, const struct attempt *attempts, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (attempts[i].wrong_kind || attempts[i].problems.count != 1 ||
            strlen(attempts[i].problems.items[0].path) != checker->path.length)
            return false;
    return true;
}

static bool all_expect_other(const struct attempt *attempts, size_t count)
{
    const char *path = attempts[0].problems.count ? attempts[0].problems.items[0].path : NULL;
    for (size_t i = 0; i < count; i++) {
        const struct schema_problem *first = &attempts[i].problems.items[0];
        if (!attempts[i].problems.count || !(attempts[i].wrong_kind || attempts[i].other_tag) || !first->expected ||
            strcmp(first->path, path))
            return false;
    }
    return true;
}

static void report_attempts(struct checker *checker, json_object *value, struct attempt *attempts, size_t count)
{
    struct attempt *nearest = &attempts[0];
    for (size_t i = 1; i < count; i++)
        if (is_nearer(&attempts[i], nearest))
            nearest = &attempts[i];
    if (all_expect_other(attempts, count))
        report_kinds(checker, attempts, count);
    else if (all_at_this_place(checker, attempts, count))
        report_each(checker, value, attempts, count);
    else
        problem_move_all(checker->problems, &nearest->problems);
}

/* No alternative fits: reports the problems of the one that was probably meant. */
static void explain_alternatives(struct checker *checker, const struct node_list *list, json_object *value)
{
    struct problem_list *problems = checker->problems;
    AUTO_FREE struct attempt *attempts = calloc(list->count, sizeof *attempts);
    if (!attempts) {
        problems->failed = true;
        return;
    }
    for (size_t i = 0; i < list->count; i++) {
        checker->problems = &attempts[i].problems;
        schema_apply(checker, list->items[i], value);
        judge(checker, &attempts[i]);
    }
    checker->problems = problems;
    if (checker->steps < SCHEMA_STEPS_MAX)
        report_attempts(checker, value, attempts, list->count);
    for (size_t i = 0; i < list->count; i++) {
        problems->failed |= attempts[i].problems.failed;
        problem_clear(&attempts[i].problems);
    }
}

static size_t count_fitting(struct checker *checker, const struct node_list *list, json_object *value, size_t enough)
{
    size_t count = 0;
    for (size_t i = 0; i < list->count && count < enough; i++)
        count += schema_fits(checker, list->items[i], value);
    return count;
}

void schema_check_any(struct checker *checker, const struct node *node, json_object *value)
{
    if (count_fitting(checker, &node->any_of, value, 1) == 0 && checker_wants_message(checker))
        explain_alternatives(checker, &node->any_of, value);
}

static void report_ambiguous(struct checker *checker, const struct node *node, json_object *value)
{
    struct buffer message = { 0 };
    buffer_add(&message, "matches more than one of the allowed forms");
    for (size_t i = 0, shown = 0; i < node->one_of.count; i++) {
        const struct node *form = node->one_of.items[i];
        if (form->title && schema_fits(checker, form, value))
            buffer_printf(&message, "%s%s", shown++ ? ", " : ": ", form->title);
    }
    checker_add(checker, value, &message, strdup("the value must match exactly one form"));
}

void schema_check_one(struct checker *checker, const struct node *node, json_object *value)
{
    size_t count = count_fitting(checker, &node->one_of, value, 2);
    if (count == 1 || !checker_wants_message(checker))
        return;
    if (count == 0)
        explain_alternatives(checker, &node->one_of, value);
    else
        report_ambiguous(checker, node, value);
}

static void report_not(struct checker *checker, const struct node *node, json_object *value)
{
    const struct node *refused = node->not_schema;
    struct buffer message = { 0 };
    if (!checker_wants_message(checker))
        return;
    if (refused->title) {
        buffer_printf(&message, "must not be %s", refused->title);
    } else if (refused->has_constant) {
        buffer_add(&message, "must not be ");
        describe_value(&message, refused->constant);
    } else if (json_count(refused->required) == 1) {
        buffer_printf(&message, "must not have the key `%s`", json_string_at(refused->required, 0));
    } else {
        checker_describe(checker, &message, value);
        buffer_add(&message, " is not allowed here");
    }
    checker_add(checker, value, &message, schema_hint(refused));
}

void schema_check_not(struct checker *checker, const struct node *node, json_object *value)
{
    if (schema_fits(checker, node->not_schema, value))
        report_not(checker, node, value);
}
