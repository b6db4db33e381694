/* answers.c - holds the answers of plugins to their schemas, see answers.h */
#include "operations/context/answers.h"

#include <string.h>

#include "common/base/array.h"
#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "common/base/suggest.h"
#include "common/base/variadic.h"
#include "core/base/json.h"
#include "core/base/secret.h"
#include "core/loader/name.h"
#include "core/validator/schema.h"
#include "operations/pki/tokens.h"

#define PROBLEMS_MAX 5

extern const char schema_answers[], schema_choices[], schema_enter[], schema_resources[], schema_spec[];
extern const char schema_provider_description[], schema_topology_description[];

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER; /* protects the schemas, which are read at their first use */
static struct schema *answers;
/* Who takes one of these documents validates it. A description goes by the plugin's kind. */
static struct own_schema {
    const char *slot, *text;
    json_object *document;
} own_schemas[] = {
    { "provider", schema_provider_description, NULL },
    { "topology", schema_topology_description, NULL },
    { "plan", schema_spec, NULL },
    { "prepare", schema_choices, NULL },
    { "lower", schema_resources, NULL },
    { "enter", schema_enter, NULL },
    { "tunnel", schema_enter, NULL },
};

struct review {
    json_object *problems;
    json_object *definitions; /* of the schema */
    struct buffer path;       /* without indexes, so that a mistake in each node is told once */
};

/* Returns the new entry, borrowed; NULL if none was added. */
PRINTF_LIKE(2, 3)
static json_object *add_problem(struct review *review, const char *format, ...)
{
    AUTO_FREE char *text = json_count(review->problems) < PROBLEMS_MAX ? VARIADIC_TEXT(format) : NULL;
    if (!text || json_find(review->problems, "text", text))
        return NULL;

    json_object *problem = json_build(JSON_TEXT("text", text));
    if (!problem || json_add(review->problems, problem))
        return NULL;
    return problem;
}

/* A plugin may add members of its own, so only a known name that the object lacks can have been meant. */
static void find_meant(struct review *review, json_object *properties, json_object *object, const char *key)
{
    json_each_member(text_begins_with(key, "x_") ? NULL : properties, known, schema)
        if (!json_object_object_get_ex(object, known, NULL) && suggest_is_misspelt(key, known)) {
            json_object *problem = add_problem(review, "%s is unknown: did you mean `%s`?", review->path.data, known);
            json_set_bool(problem, "is_misspelt", true);
        }
}

static void find_misspelt(struct review *review, json_object *schema, json_object *value)
{
    const char *definition = text_after(json_get_string(schema, "$ref"), "#/$defs/");
    if (definition)
        schema = json_get(review->definitions, definition);
    json_object *properties = json_get(schema, "properties"), *others = json_get(schema, "additionalProperties");
    json_each(schema ? value : NULL, element)
        find_misspelt(review, json_get(schema, "items"), element);
    size_t length = review->path.length;
    json_each_member(properties || others ? value : NULL, key, member) {
        json_object *known = json_get(properties, key);
        buffer_printf(&review->path, ".%.64s", key);
        if (known || others)
            find_misspelt(review, known ? known : others, member);
        else if (!review->path.failed)
            find_meant(review, properties, value, key);
        buffer_truncate(&review->path, length);
    }
}

static void on_misfit(const struct schema_problem *problem, void *user_data)
{
    if (problem->value)
        add_problem(user_data, "%s: %s", problem->path + strspn(problem->path, "."), problem->message);
}

/* A variable with a token that does not exist is left unset, as if this machine lacked it. nodes: a set, or NULL. */
static void review_reference(struct review *review, json_object *spec, json_object *nodes, const char *variable,
                             const char *reference)
{
    const char *token = text_after(reference, SECRET_TOKEN);
    AUTO_FREE char *name = token ? strndup(token, strcspn(token, "/:}")) : strndup(reference, strcspn(reference, ":}"));
    if (name && token && !json_has_string(json_get(spec, "tokens"), name))
        add_problem(review, "status.environment.%.64s: the spec's `tokens` have no %.64s", variable, name);
    else if (name && nodes && !secret_looks_like_one(reference) && !json_get(nodes, name))
        add_problem(review, "status.environment.%.64s: there is no node %.64s", variable, name);
}

static void review_variables(struct review *review, json_object *request, json_object *variables)
{
    json_object *spec = json_get(request, "spec"), *nodes = json_get(request, "nodes");
    bool is_steady = json_count(nodes) == json_count(json_get(spec, "nodes")); /* no node comes or goes */
    AUTO_JSON json_object *names = is_steady ? json_name_set(nodes, "name") : NULL;
    json_each_member(variables, variable, value) {
        const char *text = json_get_string_or(variables, variable, "");
        if (secret_looks_like_one(text))
            review_reference(review, spec, names, variable, text);
        for (const char *at = strchr(text, '%'); at && at[1]; at = strchr(at + 2, '%'))
            if (at[1] == '{')
                review_reference(review, spec, names, variable, at + 2);
    }
}

static void review_by_schema(struct review *review, const char *slot, json_object *answer)
{
    LOCK_SCOPE(&lock);
    struct own_schema *own = ARRAY_FIND(own_schemas, ARRAY_COUNT(own_schemas), slot, slot);
    if (own) {
        own->document = own->document ? own->document : json_parse(own->text, slot, NULL);
        review->definitions = json_get(own->document, "$defs");
        find_misspelt(review, own->document, answer);
        return;
    }
    AUTO_JSON json_object *source = answers ? NULL : json_parse(schema_answers, "answers", NULL);
    AUTO_JSON json_object *by_slot = json_object_new_object();
    if (source)
        answers = schema_compile(source, "answers", NULL);
    if (!answers || json_set(by_slot, slot, json_ref(answer)))
        return;
    review->definitions = json_get(schema_document(answers), "$defs");
    find_misspelt(review, json_get(json_get(schema_document(answers), "properties"), slot), answer);
    schema_check(answers, by_slot, "", on_misfit, review);
}

json_object *answers_review(uint32_t kind, const char *slot, json_object *request, json_object *answer)
{
    struct review review = { .problems = json_object_new_array() };
    buffer_add(&review.path, slot);
    review_by_schema(&review, text_equals(slot, "describe") ? plugin_kind_name(kind) : slot, answer);
    if (json_get(request, "spec") && text_equals(slot, "status"))
        review_variables(&review, request, json_get(answer, "environment"));
    buffer_clear(&review.path);
    return review.problems;
}

void answers_warn(const struct plugin *plugin, const struct call_environment *environment, const char *slot,
                  json_object *request, json_object *answer)
{
    /* Most members of choices are the provider's own, and are on record: it could not rename them. */
    if (!environment || !environment->on_log || text_equals(slot, "prepare"))
        return;
    AUTO_JSON json_object *problems = answers_review(plugin->kind, slot, request, answer);
    json_each(problems, entry) {
        const char *problem = json_get_string(entry, "text");
        AUTO_FREE char *text =
            text_format("the %s %s seems to have a defect: %s", plugin_kind_name(plugin->kind), plugin->name, problem);
        if (text)
            environment->on_log(plugin->name, MEMORIES_LOG_WARNING, text, environment->user_data);
    }
}
