/* input.c - a file that is imported, see input.h */
#include "server/bulk/input.h"

#include <stdio.h>
#include <string.h>

#include "common/base/variadic.h"

static const struct {
    const char *name, *advice;
} options[] = {
    [OPTION_TEXT] = { "text", "add text=NAME to the URL to name the column or field that contains the text" },
    [OPTION_DATES] = { "dates", "add dates=dmy or dates=mdy to the URL, or write dates as 2026-05-03" },
    [OPTION_ZONE] = { "zone", "add a time zone to the URL, such as zone=Europe/Vienna, zone=UTC or zone=-07:00" },
    [OPTION_EXISTING] = { "existing",
                          "add existing=keep or existing=both to the URL to keep the stored note, or add dry_run=true "
                          "to preview the import" },
    [OPTION_MARK] = { "numbers", "add numbers=comma or numbers=point to the URL to set the decimal mark, so that range "
                                 "filters work" },
    [OPTION_NO_NUMBERS] = { "numbers", "add numbers=text to the URL to keep cells as they are written" },
};

static const enum input_option option_of_warning[WARNING_KINDS] = {
    [WARNING_TEXT_NAME] = OPTION_TEXT,
    [WARNING_NO_TEXT] = OPTION_TEXT,
    [WARNING_NUMBERS_CONVERTED] = OPTION_NO_NUMBERS,
    [WARNING_NUMBERS_DOUBTFUL] = OPTION_MARK,
    [WARNING_NUMBERS_STORED] = OPTION_MARK,
    [WARNING_REPLACED] = OPTION_EXISTING,
};

int input_ask(const struct input *input, enum input_option option, struct problem *problem)
{
    size_t length = strlen(problem->message);
    problem->option = options[option].name;
    if (option && !input->options.gives_no_advice)
        snprintf(problem->message + length, sizeof problem->message - length, "; %s", options[option].advice);
    return problem->status;
}

void input_warn(struct input *input, enum warning kind, const char *format, ...)
{
    if (input->warnings[kind].count++)
        return;
    struct problem *first = &input->warnings[kind].first;
    char message[sizeof first->message];
    VARIADIC_WRITE(message, sizeof message, format);
    problem_invalid(first, NULL, "%s", message);
    input_ask(input, option_of_warning[kind], first);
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
    problem->option = inner.option;
    return problem_within(problem, "%s", inner.where);
}

void input_clear(struct input *input)
{
    text_window_clear(&input->window);
}
