/* input.c - a file that is imported, see input.h */
#include "server/bulk/input.h"

#include "common/base/variadic.h"

void input_warn(struct input *input, enum warning kind, const char *format, ...)
{
    if (input->warnings[kind].count++)
        return;
    struct problem *first = &input->warnings[kind].first;
    char message[sizeof first->message];
    VARIADIC_WRITE(message, sizeof message, format);
    problem_invalid(first, NULL, "%s", message);
    input_locate(input, first);
}

void input_write_warnings(const struct input *input, struct buffer *answer)
{
    size_t written = 0;
    for (enum warning kind = 0; kind < WARNING_KINDS; kind++) {
        size_t count = input->warnings[kind].count;
        if (!count)
            continue;
        AUTO_BUFFER struct buffer text = { 0 };
        buffer_add(&text, input->warnings[kind].first.message);
        if (count > 1)
            buffer_printf(&text, " (and %zu more like it)", count - 1);
        answer->failed |= text.failed;
        buffer_add_member(answer, written++ ? "," : ",\"warnings\":[", text.data);
    }
    if (written)
        buffer_add(answer, "]");
}

int input_locate(const struct input *input, struct problem *problem)
{
    struct problem inner = *problem;
    problem_set(problem, inner.status, inner.code, "line %zu%s%s: %s", input->line, *inner.where ? ", " : "",
                inner.where, inner.message);
    return problem_within(problem, "%s", inner.where);
}

void input_clear(struct input *input)
{
    text_window_clear(&input->window);
}
