/* schema_secrets.c - finds and hides the values that a schema marks as secret (writeOnly) */
#include <stdlib.h>

#include "common/base/cleanup.h"
#include "common/base/json_walk.h"
#include "core/base/json.h"
#include "core/base/secret.h"
#include "core/validator/schema.h"
#include "core/validator/schema_checker.h"

static json_object *find(const struct schema *schema, json_object *value)
{
    AUTO_JSON json_object *secrets = json_object_new_array();
    AUTO_FREE struct problem_list *problems = calloc(1, sizeof *problems);
    struct checker checker = { .problems = problems, .fits = true, .secrets = secrets };
    if (secrets && problems)
        schema_apply(&checker, schema->root, value);
    bool is_whole = secrets && problems && !checker_finished(&checker) && !checker.no_memory;
    if (problems)
        problem_clear(problems);
    buffer_clear(&checker.path);
    return is_whole ? STEAL(secrets) : NULL;
}

static int add_text(json_object *text, void *texts)
{
    return json_add(texts, json_ref(text));
}

json_object *schema_secrets(const struct schema *schema, json_object *value)
{
    AUTO_JSON json_object *secrets = find(schema, value);
    AUTO_JSON json_object *texts = json_object_new_array();
    return secrets && texts && !json_each_text(secrets, NULL, add_text, texts) ? STEAL(texts) : NULL;
}

/* Replaces all values. The keys and the number of items stay. */
static void hide(json_object *value)
{
    switch (json_object_get_type(value)) {
    case json_type_string:
        if (!secret_name(json_object_get_string(value)))
            json_object_set_string(value, SCHEMA_SECRET);
        break;
    case json_type_int:
        json_object_set_int64(value, 0);
        break;
    case json_type_double:
        json_object_set_double(value, 0);
        break;
    case json_type_array:
        json_each(value, element)
            hide(element);
        break;
    case json_type_object: {
        json_each_member(value, name, member) {
            hide(member);
        }
        break;
    }
    default:
        break;
    }
}

json_object *schema_redact(const struct schema *schema, json_object *value)
{
    AUTO_JSON json_object *copy = json_copy(value);
    AUTO_JSON json_object *secrets = copy ? find(schema, copy) : NULL;
    json_each(secrets, secret)
        hide(secret);
    return secrets ? STEAL(copy) : NULL;
}
