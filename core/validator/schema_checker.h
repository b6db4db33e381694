/* schema_checker.h - the state of one check, shared by schema_check.c, schema_containers.c and schema_alternatives.c */
#ifndef CORE_VALIDATOR_SCHEMA_CHECKER_H
#define CORE_VALIDATOR_SCHEMA_CHECKER_H

#include <json-c/json.h>
#include <stddef.h>

#include "common/base/buffer.h"
#include "core/base/error.h"
#include "core/validator/schema_node.h"
#include "core/validator/schema_problem.h"

/* How many times schemas may be applied in one check. A configuration with a thousand nodes needs about ten thousand.
 * Without a limit, a schema with nested alternatives could take for ever. */
#define SCHEMA_STEPS_MAX 10000000u

/* The author's title, description and examples. If a schema refers to another one, its own words are used first. */
struct words {
    const char *title, *description;
    json_object *examples;
};

struct checker {
    struct buffer path;
    struct words words;            /* of the present schema, and of those that refer to it */
    bool is_secret;                /* the present value is a secret, which no message may contain */
    json_object *secrets;          /* an array that gets all secrets, or NULL */
    json_object *bundles;          /* an array that gets the places of schema_bundles, or NULL */
    struct problem_list *problems; /* NULL: only find out whether the value fits */
    bool fits;                     /* if problems is NULL: whether the value has fitted so far */
    unsigned steps;
    bool no_memory; /* memory ran out, so something was not checked */
};

/* ---- schema_check.c ---------------------------------------------------------------------------------------------- */

/* Checks a value against a schema, and reports what does not fit. */
void schema_apply(struct checker *checker, const struct node *node, json_object *value);
/* Whether the value fits. Reports nothing. */
bool schema_fits(struct checker *checker, const struct node *node, json_object *value);

/* Whether the text matches the pattern. */
bool schema_matches(struct checker *checker, const regex_t *pattern, const char *text);

/* ---- schema_bundles.c -------------------------------------------------------------------------------------------- */

/* Notes the present value if its format, which may be NULL, says that it names files. */
void checker_note_bundle(struct checker *checker, const struct format *format, json_object *value);

/* ---- schema_containers.c ----------------------------------------------------------------------------------------- */

void schema_check_object(struct checker *checker, const struct node *node, json_object *object);
void schema_check_array(struct checker *checker, const struct node *node, json_object *array);

/* ---- schema_alternatives.c --------------------------------------------------------------------------------------- */

void schema_check_any(struct checker *checker, const struct node *node, json_object *value);
void schema_check_one(struct checker *checker, const struct node *node, json_object *value);
void schema_check_not(struct checker *checker, const struct node *node, json_object *value);

/* ---- schema_report.c --------------------------------------------------------------------------------------------- */

/* Whether the rest need not be checked any more. */
bool checker_finished(const struct checker *checker);
/* Whether a message is wanted. If not, only notes that the value does not fit. */
bool checker_wants_message(struct checker *checker);

/* The present path. New string; NULL without memory. */
char *checker_path(const struct checker *checker);
/* Report a problem at the present path. Except for checker_report, call checker_wants_message first. message, expected
 * and hint (may be NULL) are taken over. */
void checker_report(struct checker *checker, json_object *value, const char *format, ...) PRINTF_LIKE(3, 4);
void checker_add(struct checker *checker, json_object *value, struct buffer *message, char *hint);
/* Like describe_value, but of a secret only the type is named. */
void checker_describe(const struct checker *checker, struct buffer *out, json_object *value);
/* Reports `"x" WHAT`. what: NULL if there was no memory for it. */
void checker_report_value(struct checker *checker, json_object *value, const char *what, char *hint);
/* Reports "expected a string, found 5". of_choice: whether enum or const says what is expected. */
void checker_report_expected(struct checker *checker, json_object *value, struct buffer *expected, bool of_choice,
                             char *hint);
/* The same at another path, which is taken over. */
void checker_report_expected_at(struct checker *checker, char *path, json_object *value, struct buffer *expected,
                                bool of_choice, char *hint);

/* Add a step to the path. They return the length before, for checker_leave. */
size_t checker_enter_key(struct checker *checker, const char *key);
size_t checker_enter_item(struct checker *checker, size_t index);
void checker_leave(struct checker *checker, size_t length);

struct words words_add(struct words words, const struct node *node);
/* The author's words as a hint, or NULL. */
char *words_hint(const struct words *words);
/* The same for another schema. */
char *schema_hint(const struct node *node);

static inline bool value_is_number(json_object *value)
{
    return json_object_is_type(value, json_type_int) || json_object_is_type(value, json_type_double);
}

static inline const char *plural(long count)
{
    return count == 1 ? "" : "s";
}

#endif
