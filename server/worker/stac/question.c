/* question.c - the parameters that the routes have in common, see findings.h */
#include "server/worker/stac/findings.h"

#include <stdio.h>
#include <string.h>

#include "common/base/clock.h"

static int read_box(const char *text, struct box *box, struct problem *problem)
{
    return box_or_point_parse(text, box, problem) ? problem_within(problem, "bbox") : 0;
}

/* It is written "TIME,ID" or "TIME". */
static int read_bookmark(const char *text, struct bookmark *bookmark, struct problem *problem)
{
    char time[INSTANT_BYTES] = "";
    size_t length = strcspn(text, ",");
    struct period period;
    if (length < sizeof time)
        memcpy(time, text, length);
    if (strchr(time, '/') || period_parse(time, &period, problem) || period.begins_us != period.ends_us)
        return problem_invalid(problem, "after", "\"%.60s\" is not an `after` value from a previous response", text);
    *bookmark = (struct bookmark){ period.begins_us, text[length] ? text + length + 1 : NULL };
    return 0;
}

int question_read(struct request *request, const char *const *known, int64_t timeout_ms, struct question *question)
{
    struct problem *problem = &request->problem;
    const char *box = request_parameter(request, "bbox"), *period = request_parameter(request, "datetime");
    const char *after = request_parameter(request, "after");
    int64_t now_ms = clock_monotonic_ms();
    *question = (struct question){
        .has_box = box != NULL,
        .period = { .begins_us = INT64_MIN, .ends_us = INT64_MAX },
        .id = request_parameter(request, "item"),
        .after = { INT64_MAX, NULL },
        .client_fd = request_socket(request),
        .deadline_ms = now_ms + timeout_ms,
        .late_ms = now_ms + timeout_ms / 2,
    };
    if (api_check_parameters(request, known) || api_read_limit(request, QUERY_LIMIT_DEFAULT, &question->limit) ||
        (box && read_box(box, &question->box, problem)) || (after && read_bookmark(after, &question->after, problem)))
        return problem->status;
    if (period && period_parse(period, &question->period, problem))
        return problem_within(problem, "datetime");
    return 0;
}

void question_add_links(struct request *request, const struct bookmark *next)
{
    struct buffer *answer = &request->answer;
    char time[INSTANT_BYTES], after[sizeof time + sizeof "," + ITEM_ID_BYTES_MAX];
    if (!next || !instant_write(next->time_us, time)) {
        buffer_add(answer, ",\"links\":[]");
        return;
    }
    snprintf(after, sizeof after, "%s%s%s", time, next->id ? "," : "", next->id ? next->id : "");
    buffer_add_member(answer, ",\"after\":", after);
    buffer_printf(answer, ",\"links\":[{\"rel\":\"next\",\"type\":\"%s\",\"href\":", request->content_type);
    api_add_link(answer, request, "after", after);
    buffer_add(answer, "}]");
}
