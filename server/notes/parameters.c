/* parameters.c - the parameters of a query that several routes have, see filter.h */
#include "server/notes/filter.h"

#include <stdlib.h>
#include <string.h>

#include "common/base/text.h"
#include "server/notes/members.h"

#define TAG_PREFIX "tag."

static bool is_tag(const char *name)
{
    return !strncmp(name, TAG_PREFIX, strlen(TAG_PREFIX));
}

static bool is_of_filter(const char *name)
{
    return is_tag(name) || text_is_listed(name, (const char *[]){ "bbox", "datetime", "created", "updated", "filter",
                                                                  "revision", NULL });
}

static int unknown_parameter(struct request *request, const char *name, bool with_filter, const char *const *others)
{
    AUTO_BUFFER struct buffer known = { 0 };
    buffer_add(&known, with_filter ? "bbox, datetime, created, updated, " TAG_PREFIX "NAME, filter, revision, " : "");
    for (; others && *others; others++)
        buffer_printf(&known, "%s, ", *others);
    if (known.failed)
        return problem_no_memory(&request->problem);
    return problem_invalid(&request->problem, name, "this route has no parameter \"%.60s\"; it accepts %sspace", name,
                           known.data);
}

static int check_parameters(struct request *request, bool with_filter, const char *const *others)
{
    for (size_t i = 0; i < request->parameter_count; i++) {
        const char *name = request->parameters[i].name;
        if (!text_is_listed(name, others) && !(with_filter && is_of_filter(name)))
            return unknown_parameter(request, name, with_filter, others);
        for (size_t earlier = 0; earlier < i && !is_tag(name); earlier++)
            if (!strcmp(name, request->parameters[earlier].name))
                return problem_invalid(&request->problem, name, "this parameter appears twice; give it once");
    }
    return 0;
}

int api_check_parameters(struct request *request, const char *const *known)
{
    return check_parameters(request, false, known);
}

int api_read_number(struct request *request, const char *name, int64_t least, int64_t *number)
{
    const char *text = request_parameter(request, name);
    if (!text)
        return 0;
    int64_t value = strtoll(text, NULL, 10);
    if (!*text || text[strspn(text, "0123456789")] || value < least)
        return problem_invalid(&request->problem, name, "\"%.60s\" is not a whole number of at least %lld", text,
                               (long long)least);
    *number = value;
    return 0;
}

int api_read_flag(struct request *request, const char *name, bool *flag)
{
    const char *text = request_parameter(request, name);
    if (text && strcmp(text, "true") && strcmp(text, "false"))
        return problem_invalid(&request->problem, name, "\"%.60s\" is neither true nor false", text);
    *flag = text ? !strcmp(text, "true") : *flag;
    return 0;
}

int api_read_limit(struct request *request, size_t otherwise, size_t *limit)
{
    int64_t number = (int64_t)otherwise;
    int status = api_read_number(request, "limit", 1, &number);
    *limit = number < LIMIT_MAX ? (size_t)number : LIMIT_MAX;
    return status;
}

/* ---- The filter ---- */

static int read_period(struct request *request, const char *text, const struct period **condition)
{
    struct period *period = arena_take(&request->arena, 1, sizeof *period);
    *condition = period;
    return period ? period_parse(text, period, &request->problem) : problem_no_memory(&request->problem);
}

static int read_json(struct request *request, const char *json, struct filter *filter)
{
    struct clause *clause = arena_take(&request->arena, 1, sizeof *clause);
    struct filter *inner = arena_take(&request->arena, 1, sizeof *inner);
    if (!clause || !inner)
        return problem_no_memory(&request->problem);
    *clause = (struct clause){ inner, .filter_count = 1 };
    filter->clauses = clause;
    filter->clause_count = 1;
    return filter_parse((struct json_span){ json, strlen(json) }, NULL, &request->arena, inner, &request->problem);
}

static int read_condition(struct request *request, const struct parameter *parameter, struct filter *filter,
                          struct tag_list *tags)
{
    struct problem *problem = &request->problem;
    if (!strcmp(parameter->name, "bbox")) {
        struct box *box = arena_take(&request->arena, 1, sizeof *box);
        filter->box = box;
        return box ? box_parse(parameter->value, box, problem) : problem_no_memory(problem);
    }
    if (!strcmp(parameter->name, "datetime"))
        return read_period(request, parameter->value, &filter->period);
    if (!strcmp(parameter->name, "created"))
        return read_period(request, parameter->value, &filter->created);
    if (!strcmp(parameter->name, "updated"))
        return read_period(request, parameter->value, &filter->updated);
    if (is_tag(parameter->name))
        return tag_list_add_item(tags, parameter->name + strlen(TAG_PREFIX), parameter->value, problem);
    return strcmp(parameter->name, "filter") ? 0 : read_json(request, parameter->value, filter);
}

int api_read_filter(struct request *request, const char *const *others, struct filter *filter)
{
    struct tag_list tags = { 0 };
    *filter = (struct filter){ .space = request->space };
    if (check_parameters(request, true, others))
        return request->problem.status;
    for (size_t i = 0; i < request->parameter_count; i++)
        if (read_condition(request, &request->parameters[i], filter, &tags))
            return problem_within(&request->problem, "%s", request->parameters[i].name);

    filter->empties = filter->clause_count ? filter->clauses->filters->empties : NULL;
    for (size_t i = 0; i < tags.count; i++)
        if (!*tags.tags[i].value && empties_add(&filter->empties, EMPTY_COMPARED, TAG_PREFIX, tags.tags[i].name,
                                                &request->arena, &request->problem))
            return request->problem.status;
    return tag_list_keep(&tags, &request->arena, &filter->tags, &filter->tag_count, &request->problem);
}

/* ---- Links ---- */

static void add_parameter(struct buffer *url, const char **separator, const char *name, const char *value)
{
    buffer_add(url, *separator);
    buffer_add_encoded(url, name, strlen(name), "");
    buffer_add(url, "=");
    buffer_add_encoded(url, value, strlen(value), ",:");
    *separator = "&";
}

/* `space` and `changed` may be NULL. */
static void add_target(struct buffer *url, const struct request *request, const char *space,
                       const struct parameter *changed)
{
    const char *separator = "?", *argument = request->argument ? request->argument : "";
    buffer_add_encoded(url, request->path, strlen(request->path) - strlen(argument), "/");
    buffer_add_encoded(url, argument, strlen(argument), "");
    if (space)
        add_parameter(url, &separator, "space", space);
    for (size_t i = 0; i < request->parameter_count; i++)
        if (!changed || strcmp(request->parameters[i].name, changed->name))
            add_parameter(url, &separator, request->parameters[i].name, request->parameters[i].value);
    if (changed)
        add_parameter(url, &separator, changed->name, changed->value);
}

void api_add_link(struct buffer *buffer, const struct request *request, const char *name, const char *value)
{
    AUTO_BUFFER struct buffer url = { 0 };
    const struct parameter changed = { name, value };
    buffer_add(&url, request->base_url);
    add_target(&url, request, request->is_space_parameter ? request->space : NULL, name && value ? &changed : NULL);
    buffer->failed |= url.failed;
    buffer_add_string(buffer, url.data);
}

void api_add_target(struct buffer *target, const struct request *request)
{
    add_target(target, request, NULL, NULL);
}
