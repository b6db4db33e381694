/* import_options.c - parses an import's parameters, see import_options.h */
#include "server/api/import_options.h"

#include <ctype.h>
#include <string.h>

static const char *const policy_names[] = {
    [EXISTING_REPLACE] = "replace",
    [EXISTING_KEEP] = "keep",
    [EXISTING_BOTH] = "both",
};

static int read_charset(struct request *request, const char **charset)
{
    const char *type = request_header(request, "Content-Type"), *at = type ? strcasestr(type, "charset=") : NULL;
    if (!at)
        return 0;

    at += strlen("charset=");
    at += *at == '"';
    char *name = arena_copy(&request->arena, at, strcspn(at, "\"; "));
    if (!name)
        return problem_no_memory(&request->problem);

    for (*charset = name; *name; name++)
        *name = (char)tolower((unsigned char)*name);
    return 0;
}

static int read_number_style(struct request *request, enum bulk_format format, enum number_style *style)
{
    static const char *const names[] = {
        [NUMBERS_POINT] = "point", [NUMBERS_COMMA] = "comma", [NUMBERS_TEXT] = "text"
    };
    const char *name = request_parameter(request, "numbers");
    if (!name)
        return 0;
    if (format != BULK_CSV)
        return problem_invalid(&request->problem, "numbers",
                               "this parameter applies only to a CSV table; leave it out");

    for (*style = NUMBERS_POINT; *style < NUMBER_STYLES; ++*style)
        if (!strcmp(name, names[*style]))
            return 0;
    return problem_invalid(&request->problem, "numbers",
                           "\"%.60s\" is not valid as a number format; use `point`, `comma` or `text`", name);
}

int import_read_options(struct import *import)
{
    static const char *const names[] = { "text",     "date_column", "time_column", "dates",  "zone", "numbers",
                                         "existing", "id_prefix",   "dry_run",     "advice", NULL };
    struct request *request = import->request;
    struct input_options *options = &import->bulk.input.options;
    const char *policy = request_parameter(request, "existing");
    bool gives_advice = true;
    if (api_check_parameters(request, names) || read_charset(request, &options->charset) ||
        read_number_style(request, import->bulk.format, &options->numbers) ||
        api_read_flag(request, "dry_run", &import->is_dry_run) || api_read_flag(request, "advice", &gives_advice))
        return request->problem.status;

    const struct api *api = request->context;
    options->converts_numbers = api->import_converts_numbers;
    options->gives_no_advice = !gives_advice;
    options->has_spaces = request->is_for_all_spaces;
    options->text_name = request_parameter(request, "text");
    if (options->has_spaces && (import->bulk.format != BULK_JSON_LINES || options->text_name))
        return problem_invalid(
            &request->problem, "space",
            "an import with space=* accepts only an export of all spaces, sent as application/x-ndjson "
            "and without the parameter `text`");

    options->date_name = request_parameter(request, "date_column");
    options->time_name = request_parameter(request, "time_column");
    if ((options->date_name || options->time_name) && import->bulk.format != BULK_CSV)
        return problem_invalid(
            &request->problem, NULL,
            "`date_column` and `time_column` apply only to a CSV table; in JSON, put the time in a field "
            "named \"time\"");

    import->id_prefix = text_or_null(request_parameter(request, "id_prefix"));
    while (import->policy < EXISTING_DEFAULT && !text_equals(policy, policy_names[import->policy]))
        import->policy++;
    if (policy && import->policy == EXISTING_DEFAULT)
        return problem_invalid(&request->problem, "existing",
                               "\"%.60s\" is not valid as a policy for existing notes; use `replace`, `keep` or `both`",
                               policy);
    if (text_equals(options->text_name, ""))
        return problem_invalid(
            &request->problem, "text",
            "set the parameter `text` to the name of the column or property that contains the text of "
            "the notes");

    return date_style_parse(request_parameter(request, "dates"), request_parameter(request, "zone"), &options->dates,
                            &request->problem);
}
