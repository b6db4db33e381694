/* rules.c - applies rules.json, which has what init knows of languages and frameworks. See README.md. */
#include <stdlib.h>
#include <string.h>

#include "operations/tools/init/inventory.h"

extern const char schema_rules[]; /* rules.json */

static void apply_list(struct project *project, json_object *rules, bool only_first);

/* With the values of variables in place of {name}. */
static const char *expand(struct project *project, const char *text)
{
    for (const char *at = text; (at = strchr(at, '{')); at++) {
        int length = (int)strspn(at + 1, "abcdefghijklmnopqrstuvwxyz_");
        if (!length || at[length + 1] != '}')
            continue;
        const char *value = json_get_string(project->variables, project_format(project, "%.*s", length, at + 1));
        return project_format(project, "%.*s%s%s", (int)(at - text), text, value ? value : "",
                              expand(project, at + length + 2));
    }
    return text;
}

json_object *rules_find_all(struct project *project, const char *condition)
{
    return condition_find(project, expand(project, condition), true);
}

bool rules_hold(struct project *project, const char *condition)
{
    bool is_negated = *condition == '!';
    json_object *match = json_at(condition_find(project, expand(project, condition + is_negated), false), 0);
    project->no_memory |= !is_negated && json_set_all(project->variables, match);
    return is_negated == !match;
}

bool rules_match(struct project *project, const char *text, const char *pattern)
{
    if (!text || !*text)
        return false;

    /* This is called for each file and variable, so the texts of the expansion are not kept. */
    size_t kept = json_count(project->kept);
    bool matches = condition_matches(project, text, expand(project, pattern));
    if (!project->problem && json_count(project->kept) > kept)
        json_object_array_del_idx(project->kept, kept, json_count(project->kept) - kept);
    return matches;
}

static void set_scalar(struct project *project, json_object *target, const char *key, const char *text)
{
    if (!strcmp(key, "port"))
        project->no_memory |= json_set_int(target, key, strtol(text, NULL, 10)) != 0;
    else
        project->no_memory |= json_set_string(target, key, text) != 0;
}

/* The first value for a key counts, and lists grow. */
static void merge(struct project *project, json_object *target, json_object *fragment)
{
    json_each_member(fragment, pattern, value) {
        const char *key = expand(project, pattern);
        if (json_object_is_type(value, json_type_object) && !json_get_string(target, key))
            merge(project, json_ensure_object(target, key), value);
        if (json_object_is_type(value, json_type_string) && !json_get(target, key))
            set_scalar(project, target, key, expand(project, json_object_get_string(value)));
        if (json_object_is_type(value, json_type_array))
            project->no_memory |= !json_ensure_array(target, key);
        for (size_t i = 0; i < json_count(value); i++) {
            json_object *list = json_ensure_array(target, key), *element = json_at(value, i);
            const char *text = expand(project, json_string_at(value, i));
            if (json_object_is_type(element, json_type_string))
                element = project_keep(project, strcmp(key, "ports") ? json_object_new_string(text)
                                                                     : json_object_new_int64(strtol(text, NULL, 10)));
            project->no_memory |= !json_has(list, element) && json_add(list, json_ref(element));
        }
    }
}

static void load_settings_in_build(struct project *project)
{
    project->build_loads_settings = true;
}

static void use(struct project *project, const char *name)
{
    static const struct {
        const char *name;
        void (*apply)(struct project *project);
    } in_c[] = {
        { "declarations", guess_declarations },
        { "declared workload", guess_image },
        { "inventory", inventory_take },
        { "accounts", account_for_inventory },
        { "sentences", account_for_sentences },
        { "Django", guess_django },
        { "names of variables", collect_variables },
        { "known variables", state_variables },
        { "stand-ins", load_settings_in_build },
    };

    for (size_t i = 0; i < sizeof in_c / sizeof *in_c; i++) {
        if (!strcmp(name, in_c[i].name))
            in_c[i].apply(project);
    }
    apply_list(project, json_get(project->rules, name), false);
}

static void apply_effect(struct project *project, const char *effect, json_object *value)
{
    const char *text =
        json_object_is_type(value, json_type_string) ? expand(project, json_object_get_string(value)) : "";
    const char *colon = strstr(text, ": ");
    const char *file = colon ? project_format(project, "%.*s", (int)(colon - text), text) : NULL;
    const char *rest = colon ? colon + strlen(": ") : NULL;

    if (!strcmp(effect, "let")) {
        json_each_member(value, name, one)
            project->no_memory |=
                json_set_string(project->variables, name, expand(project, json_object_get_string(one))) != 0;
    } else if (!strcmp(effect, "set")) {
        merge(project, project->workload, value);
    } else if (!strcmp(effect, "step")) {
        project_add_step(project, text, NULL);
    } else if (!strcmp(effect, "extend")) {
        json_object *services = json_get(project->workload, "services");
        const char *longer = project_format(project, "%s%s", json_get_string(services, "web") ?: "", text);
        project->no_memory |= json_set_string(services, "web", longer) != 0;
    } else if (!strcmp(effect, "say") && rest) {
        project_say(project, file, "%s", rest);
    } else if (!strcmp(effect, "ask") && rest) {
        project_ask(project, file, "%s", rest);
    } else if (!strcmp(effect, "list")) {
        json_each_member(value, topic, name)
            topics_add_by_name(project, topic, expand(project, "{file}"),
                               expand(project, json_object_get_string(name)));
    } else if (!strcmp(effect, "refuse")) {
        merge(project, project->variables, value);
    } else if (!strcmp(effect, "forget")) {
        project_forget(project);
    } else if (!strcmp(effect, "all") || !strcmp(effect, "first")) {
        apply_list(project, value, !strcmp(effect, "first"));
    } else if (!strcmp(effect, "use")) {
        use(project, text);
    }
}

/* Returns whether its conditions have held. */
static bool apply_rule(struct project *project, json_object *rule)
{
    const char *each = json_get_string(rule, "each"), *only = json_get_string(rule, "if");
    json_object *matches = each ? rules_find_all(project, each) : NULL;
    json_object *conditions = json_get(rule, "if");
    bool has_held = false;
    for (size_t i = 0; i < (each ? json_count(matches) : 1); i++) {
        project->no_memory |= json_set_all(project->variables, json_at(matches, i)) != 0;
        bool holds = !only || rules_hold(project, only);
        json_each_string_while(conditions, condition, holds)
            holds = rules_hold(project, condition);
        json_each_member(holds ? rule : NULL, effect, value)
            apply_effect(project, effect, value);
        has_held |= holds;
    }
    return has_held;
}

static void apply_list(struct project *project, json_object *rules, bool only_first)
{
    json_each_while(rules, rule, !project->problem)
        if (apply_rule(project, rule) && only_first)
            return;
}

void guess_gaps(struct project *project)
{
    json_object *lines = project_new_array(project);
    json_each(project->decisions, decision) {
        const char *file = json_get_string(decision, "file");
        project->no_memory |= json_add_format(lines, "%s: %s", file, json_get_string(decision, "text")) != 0;
    }

    project_state(project, "asked", syntax_join(project, lines, "\n", SIZE_MAX));
    use(project, "gaps");
}

void guess_by_rules(struct project *project)
{
    project->rules = project_keep(project, json_tokener_parse(schema_rules));
    project_list(project);
    apply_list(project, json_get(project->rules, "project"), false);
    const char *problem = json_get_string(project->variables, "problem");
    if (problem)
        project_fail(project, json_get_string(project->variables, "hint"), "%s", problem);
}
