/* form.c - prints rows of a label and a value, see form.h */
#include "cli/terminal/form.h"

#include "common/base/cleanup.h"
#include "common/base/variadic.h"
#include "common/product/wrap.h"

static void print_label(FILE *out, struct form_label *label)
{
    unsigned used = 0;
    if (!label->is_shown) {
        fprintf(out, "%s%s:%s", screen_colour(stdout, COLOUR_BOLD), label->text, screen_colour(stdout, COLOUR_NONE));
        used = text_columns(label->text) + 1;
    }
    text_pad(out, used < FORM_MARGIN ? FORM_MARGIN - used : 1);
    label->is_shown = true;
}

void form_row(struct form_label *label, struct form_state state, const char *format, ...)
{
    AUTO_FREE char *text = VARIADIC_TEXT(format);
    struct wrap wrap;
    FILE *out = wrap_begin(&wrap, stdout, FORM_MARGIN);
    print_label(out, label);
    if (*state.text) {
        text_put_after(out, screen_colour(stdout, state.colour), state.text);
        fputs(screen_colour(stdout, COLOUR_NONE), out);
    }
    text_put(out, text ? text : "out of memory");
    fputc('\n', out);
    wrap_end(&wrap);
}
