/* warnings.c - what an answer says of its filter: empty values, and notes for which it is unknown; see api.h */
#include <inttypes.h>
#include <string.h>

#include "common/base/variadic.h"
#include "server/api/api.h"

int api_accept_filter(struct request *request, struct filter *filter)
{
    const struct api *api = request->context;
    for (const struct empty_value *empty = filter->empties; empty && api->refuses_empty_filters; empty = empty->next)
        if (empty->kind != EMPTY_ARGUMENT)
            return problem_invalid(
                &request->problem, empty->name,
                "this filter value is empty, perhaps because a variable is unset; give it a value, or leave "
                "it out (with the setting `defaults: \"1.1\"`, this is only a warning)");

    if (!(filter->unknowns = arena_take(&request->arena, 1, sizeof *filter->unknowns)))
        return problem_no_memory(&request->problem);
    filter->unknowns->count = 0;
    return 0;
}

void api_warn(struct warnings *warnings, const char *format, ...)
{
    if (warnings->count == WARNINGS_MAX)
        return;
    VARIADIC_WRITE(warnings->texts[warnings->count], sizeof warnings->texts[0], format);
    warnings->count++;
}

static void warn_of_empties(struct warnings *warnings, const struct filter *filter, bool are_compared)
{
    struct problem names = { 0 }; /* its message is cut to valid UTF-8 */
    for (const struct empty_value *empty = filter->empties; empty; empty = empty->next)
        if ((empty->kind == EMPTY_COMPARED) == are_compared)
            problem_invalid(&names, NULL, "%s%s%s", empty->name, names.status ? ", " : "", names.message);

    if (names.status && are_compared)
        api_warn(warnings,
                 "the filter has an empty text for %s; that condition matches only an empty value. Is a "
                 "variable unset in your script?",
                 names.message);
    else if (names.status)
        api_warn(warnings,
                 "the filter has no value for %s; that condition is ignored, so it does not narrow the results",
                 names.message);
}

void api_warn_of_filter(struct warnings *warnings, const struct filter *filter, const char *outcome)
{
    warn_of_empties(warnings, filter, false);
    warn_of_empties(warnings, filter, true);

    int64_t count = filter->unknowns ? filter->unknowns->count : 0;
    if (count)
        api_warn(warnings, "the filter can't be evaluated for %" PRId64 " %s %s: %s", count,
                 count == 1 ? "memory, which is" : "memories, which are", outcome, filter->unknowns->reason.message);
}

void api_add_warnings(struct buffer *answer, const struct warnings *warnings)
{
    for (size_t i = 0; i < warnings->count; i++)
        buffer_add_member(answer, i ? "," : ",\"warnings\":[", warnings->texts[i]);
    if (warnings->count)
        buffer_add(answer, "]");
}

/* Clients disagree on the charset of a header. */
void api_add_warning_header(struct request *request, const struct warnings *warnings)
{
    AUTO_BUFFER struct buffer header = { 0 };
    for (size_t i = 0; i < warnings->count; i++) {
        buffer_add(&header, i ? ". " : "");
        buffer_add_encoded(&header, warnings->texts[i], strlen(warnings->texts[i]), " !\"#$&'()*+,/:;<=>?@[]{|}");
    }

    request->answer.failed |= header.failed;
    if (header.length && !header.failed)
        request_add_header(request, "Memories-Warning", "%s", header.data);
}
