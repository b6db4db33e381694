/* schema_problem.h - the list of problems of a check, and the descriptions of values in messages */
#ifndef CORE_VALIDATOR_SCHEMA_PROBLEM_H
#define CORE_VALIDATOR_SCHEMA_PROBLEM_H

#include <json-c/json.h>
#include <stddef.h>

#include "common/base/buffer.h"
#include "core/validator/schema.h"

/* More problems are not reported. */
#define SCHEMA_PROBLEMS_MAX 100

struct problem_list {
    struct schema_problem items[SCHEMA_PROBLEMS_MAX];
    size_t count;
    bool failed; /* memory ran out, so a problem may be missing */
};

/* Adds the problem, and takes over what it holds. A problem that is in the list already, or has no room, is dropped. */
void problem_add(struct problem_list *list, struct schema_problem *problem);
/* Moves all problems of `from` to the end of `list`. */
void problem_move_all(struct problem_list *list, struct problem_list *from);
void problem_clear(struct problem_list *list);

/* Writes a value for a message: text in quotes, cut if it is long; `a mapping`; `a list`. */
void describe_value(struct buffer *out, json_object *value);
/* `"a", "b" or 5` */
void describe_choices(struct buffer *out, json_object *choices);
/* Writes the types for TYPE_… bits: `a string or a list`. */
void describe_types(struct buffer *out, unsigned types);
/* Writes a list of names, cut if it is long: "`a`, `b`". */
void describe_names(struct buffer *out, const char *const *names, size_t count);

#endif
